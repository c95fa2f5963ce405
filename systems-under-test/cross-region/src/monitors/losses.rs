//! Lost writes: how many, over what time, and because of which fault.
//!
//! An acknowledged write is lost if the primary of a later epoch serves without its record. This also finds lost writes that no client
//! notices, because the key is written again. In active–active mode, it is lost if a client moves to a region that lacks it, even if it
//! arrives there later.

mod moves;
mod wipes;

use std::collections::BTreeMap;

use stormglass_core::coverage::Coverage;
use stormglass_core::excuse::{Disturbance, Harm};
use stormglass_core::history::Retractions;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::PartMonitor;

use super::loss::{Loss, Write};
use super::packed::Packed;
use super::superseded::{Superseded, answer};
use super::undone::{AllRecords, Undone};
use super::{Nodes, TAKEOVERS, regions_of, state_of, violation};
use crate::{
    Acknowledgement, Appointment, Epoch, Lineage, Mode, Region, Store, StoreEvent, StoreSettings, Takeover,
};
use moves::Moves;

#[derive(Clone)]
pub(super) struct Losses {
    settings: StoreSettings,
    /// A fault can cause a failover for this long after it has ended.
    aftermath: Duration,
    promotions: Vec<Promotion>,
    /// The latest epoch in which a primary has served, and its stream at that time.
    latest: (Epoch, Lineage),
    /// When each later epoch began to serve.
    takeovers: Vec<(Time, Epoch)>,
    /// Up to which position each region has stored the stream of an epoch, during this epoch.
    stored: SortedMap<(Epoch, Region), u64>,
    kept: Packed<Write>,
    /// By the time of the takeover or wipe that lost the writes, and by the epoch in which they were acknowledged.
    lost: SortedMap<(Time, Epoch), Loss>,
    superseded: Superseded,
    records: AllRecords,
    moves: Moves,
    /// Known at the end of the run.
    undone: Undone,
}

#[derive(Clone)]
struct Promotion {
    at: Time,
    appointment: Appointment,
    fenced: Vec<Region>,
    /// Whether it was forced without a quorum.
    unbounded: bool,
}

impl Losses {
    pub(super) fn new(settings: &StoreSettings, aftermath: Duration) -> Losses {
        Losses {
            settings: *settings,
            aftermath,
            superseded: Superseded::default(),
            records: AllRecords::default(),
            moves: Moves::default(),
            undone: Undone::default(),
            promotions: Vec::new(),
            latest: (Appointment::FIRST.epoch, Lineage::default()),
            takeovers: Vec::new(),
            stored: SortedMap::new(),
            kept: Packed::default(),
            lost: SortedMap::new(),
        }
    }

    /// The longest time and the most writes that a failover may lose.
    const fn bounds(&self) -> (Duration, u32) {
        match self.settings.mode {
            Mode::Asynchronous => (self.settings.rpo, self.settings.rpo_writes),
            Mode::Synchronous | Mode::ActiveActive => (Duration::ZERO, 0),
        }
    }

    /// Sorts the writes of a key by their execution.
    fn order(&self, write: &Write) -> impl Ord + Copy {
        let record = (self.settings.mode != Mode::ActiveActive).then_some(write.ack.record);
        (record, write.at)
    }

    /// Files a write as kept or as lost.
    fn judge(&mut self, at: Time, write: Write, nodes: Nodes<'_>) -> Verdict {
        let Acknowledgement { region, appointment, record, .. } = write.ack;
        let ((rpo, most), latest) = (self.bounds(), self.latest.0);
        if appointment.epoch >= latest || self.latest.1.contains(record) {
            self.kept.push(write);
            return Verdict::Ok;
        }
        let later = || {
            self.promotions
                .iter()
                .filter(|it| appointment.epoch < it.appointment.epoch && it.appointment.epoch <= latest)
        };
        // What a replaced primary still acknowledges belongs to the takeover that replaced it.
        let replaced = self.takeovers.iter().rev().take_while(|(_, epoch)| *epoch > appointment.epoch).last();
        let lost_at = replaced.filter(|_| write.at == at).map_or(at, |&(at, _)| at);
        let loss = self.lost.entry((lost_at, appointment.epoch)).or_insert_with(|| {
            let promoted = later().next().map_or(at, |promotion| promotion.at);
            let wipes_it = |it: &Disturbance| it.does_to(Harm::Wipes, write.node) && it.fault.at >= write.at;
            let wipe = nodes.disturbances().into_iter().find(wipes_it);
            Loss::new(write, wipe.or_else(|| cause(&write, promoted, at, self.aftermath, nodes)), nodes)
        });
        loss.add(write);
        loss.forced |= self.settings.is_forced(appointment) || later().any(|promotion| promotion.unbounded);
        let stored = self.stored.range((appointment.epoch, 0)..=(appointment.epoch, Region::MAX));
        let copies = stored.filter(|&(_, &position)| position >= record.position).count();
        let planned = Takeover::Switchover { from: region };
        let why = if later().all(|it| it.fenced.contains(&region) || it.appointment.takeover == planned)
            && !loss.is_wipe()
        {
            format!("it was a party to the takeover of epoch {latest}")
        } else if loss.cause.is_none() {
            "no fault explains it".to_owned()
        } else if !loss.forced && regions_of(nodes).is_some_and(|regions| copies >= regions.majority()) {
            format!("{copies} regions had {record:?}")
        } else if !loss.forced && loss.writes.len() > most as usize {
            format!("a failover may lose at most {most}")
        } else if !loss.forced && loss.span() > rpo {
            format!("the RPO is {rpo}")
        } else {
            return Verdict::Ok;
        };
        let summary = format!("{}, but {why}", loss.describe());
        violation(self.name(), at, format!("region {region}"), summary)
    }

    /// The writes that each takeover or wipe has lost, of all epochs.
    fn by_event(&self) -> impl Iterator<Item = Loss> {
        let mut merged: BTreeMap<Time, Loss> = BTreeMap::new();
        for (&(at, _), loss) in self.lost.iter() {
            merged
                .entry(at)
                .and_modify(|all| loss.writes.iter().for_each(|&write| all.add(write)))
                .or_insert_with(|| loss.clone());
        }
        merged.into_values()
    }
}

/// The likeliest cause of a loss. Of the faults at that time, one that hit the old primary comes first, then one of a whole region.
fn cause(
    write: &Write,
    promoted: Time,
    now: Time,
    aftermath: Duration,
    nodes: Nodes<'_>,
) -> Option<Disturbance> {
    let end = |it: &Disturbance| it.fault.until.unwrap_or(now);
    let is_recent = |it: &Disturbance| it.hinders() && end(it) + aftermath >= write.at.min(promoted);
    nodes.disturbances().into_iter().filter(is_recent).max_by_key(|it| {
        let overlap = end(it).min(promoted).since(it.fault.at.max(write.at));
        (it.fault.at <= promoted, it.fault.nodes.contains(&write.node), it.does(Harm::TakesRegion), overlap)
    })
}

impl PartMonitor<Store> for Losses {
    fn name(&self) -> &'static str {
        "loss-within-rpo"
    }

    fn about(&self) -> &'static str {
        "only a failover after a fault loses acknowledged writes: within the RPO, and none that a majority of regions had"
    }

    fn reads(&self, event: &StoreEvent) -> bool {
        !matches!(event, StoreEvent::Raft(_))
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &StoreEvent, nodes: Nodes<'_>) -> Verdict {
        if let StoreEvent::Stored { .. } = event
            && let Some(state) = state_of(node, nodes)
        {
            self.records.add(state);
        }
        match event {
            &StoreEvent::Promoted(appointment, ref fenced) => {
                let has_quorum =
                    regions_of(nodes).is_some_and(|regions| fenced.len() >= regions.fencing_quorum());
                let unbounded = self.settings.is_forced(appointment) && !has_quorum;
                self.promotions.push(Promotion { at, appointment, fenced: fenced.clone(), unbounded });
                Verdict::Ok
            }
            &StoreEvent::Stored { region, epoch, last, .. } if last.epoch == epoch => {
                self.stored.insert((epoch, region), last.position);
                Verdict::Ok
            }
            &StoreEvent::Stored { region, origin, last, .. } if self.settings.mode == Mode::ActiveActive => {
                self.moves.on_stored(origin, region, last.position);
                Verdict::Ok
            }
            StoreEvent::Serving(appointment, lineage) if appointment.epoch > self.latest.0 => {
                self.latest = (appointment.epoch, lineage.clone());
                self.takeovers.push((at, appointment.epoch));
                self.superseded.take_back(at, |ack| !lineage.contains(ack.record));
                let writes = std::mem::take(&mut self.kept);
                // The last violation has the whole loss.
                writes.iter().fold(Verdict::Ok, |verdict, write| self.judge(at, write, nodes).and(verdict))
            }
            StoreEvent::Serving(appointment, lineage) => {
                self.serves_after_wipe(at, node, (appointment.epoch, lineage.clone()), nodes)
            }
            StoreEvent::Acknowledged(ack) => {
                let write = Write { at, node, ack: **ack };
                let verdict = match self.settings.mode {
                    Mode::ActiveActive => self.on_active_answer(write, nodes),
                    _ => Verdict::Ok,
                };
                self.superseded.answered(at, **ack, self.latest.0);
                if ack.is_write() { self.judge(at, write, nodes).and(verdict) } else { verdict }
            }
            _ => Verdict::Ok,
        }
    }

    fn on_end(&mut self, _at: Time, nodes: Nodes<'_>) -> Verdict {
        let states = nodes.nodes().iter().filter_map(|&node| state_of(node, nodes));
        let latest = states.max_by_key(|state| (state.own_stream().lineage.last().epoch, state.position()));
        self.undone = latest.map(|state| Undone::of(state, &self.records)).unwrap_or_default();
        Verdict::Ok
    }

    /// A write that a forced failover has lost is excused.
    fn coverage(&self) -> Option<Coverage> {
        let lost = |forced| {
            self.lost
                .values()
                .filter(|loss| loss.forced == forced)
                .map(|loss| loss.writes.len() as u64)
                .sum::<u64>()
        };
        let kept = if self.settings.mode == Mode::ActiveActive { 0 } else { self.kept.len() as u64 };
        Some(Coverage::new("writes", kept + lost(false), lost(true)))
    }

    fn retractions(&self) -> Option<Retractions> {
        let is_undone = |ack: &Acknowledgement| {
            self.undone.precedes_edits(ack) && (self.undone.is_lost(ack) || self.undone.is_stale(ack))
        };
        let mut retractions = self
            .superseded
            .retractions(&self.records.edited, (!self.undone.is_empty()).then_some(&is_undone));
        let (mut undone, mut times) = (Vec::new(), Time::MAX..=Time::ZERO);
        for (at, ack) in self.superseded.standing().take_while(|_| !self.undone.is_empty()) {
            if self.undone.is_lost(&ack) {
                undone.push(answer(at, &ack));
                times = at.min(*times.start())..=at.max(*times.end());
            } else if self.undone.is_stale(&ack) {
                retractions.add_stale(answer(at, &ack));
            }
        }
        for loss in self.by_event() {
            // A restored value also stands for the earlier writes of its key.
            let regained = loss.writes.iter().filter(|write| self.undone.is_regained(&write.ack));
            let regained: SortedMap<u64, _> =
                regained.map(|write| (write.ack.request.op.key(), self.order(write))).collect();
            let gone = loss.writes.iter().filter(|write| {
                regained.get(&write.ack.request.op.key()).is_none_or(|&last| last < self.order(write))
            });
            let gone = self.superseded.not_repeated(gone.map(|write| (write.at, write.ack)).collect());
            // Bounds judge each loss alone, so one gap in the data must not count as two.
            match loss.is_wipe() && !self.undone.is_empty() || times.contains(&loss.last.at) {
                true => undone.extend(gone),
                false => retractions.add_loss(gone),
            }
        }
        retractions.add_loss(undone);
        Some(retractions)
    }

    /// The worst loss of the run, because the bounds are for one failover.
    fn figures(&self) -> Vec<Figure> {
        let losses: Vec<Loss> = self.by_event().collect();
        let longest = losses.iter().map(Loss::span).max().unwrap_or_default();
        let largest = losses.iter().map(|loss| loss.writes.len()).max().unwrap_or(0);
        let details: Vec<String> = losses.iter().map(Loss::describe).collect();
        let mut rpo = Figure::time("RPO", longest);
        let mut writes = Figure::count("lost writes", largest as f64).about(details.join("; "));
        if !self.lost.values().any(|loss| loss.forced) && self.undone.is_empty() {
            (rpo, writes) = (rpo.at_most(self.bounds().0), writes.at_most(f64::from(self.bounds().1)));
        }
        match self.settings.mode {
            // The store does not enforce a bound in this mode: see `Mode::loss_figures`.
            Mode::ActiveActive if self.undone.is_empty() => Vec::new(),
            _ => vec![rpo, writes, Figure::count(TAKEOVERS, self.takeovers.len() as f64)],
        }
    }
}
