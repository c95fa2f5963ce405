//! Measures the recovery point and the recovery time of each takeover, and checks them against their objectives.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_subject::Measures;

use super::epochs::{Acknowledged, Epochs, Takeover, describe};
use crate::archive::verdict;
use crate::service::{Backup, ServiceEvent, Settings};

/// The figure for the time without a primary.
pub(crate) const TAKEOVER_TIME: &str = "takeover time";
/// The figure for the further time until all lost writes were redone. It follows the [`TAKEOVER_TIME`] of its takeover.
pub(crate) const REDO_TIME: &str = "redo time";

#[derive(Clone)]
pub(super) struct RecoveryPoint {
    settings: Settings,
    epochs: Epochs,
    replies: u64,
    /// The longest span of acknowledged writes that the vault has lacked.
    copy_age: Duration,
}

impl RecoveryPoint {
    pub(super) fn new(settings: &Settings) -> RecoveryPoint {
        RecoveryPoint { settings: *settings, epochs: Epochs::default(), replies: 0, copy_age: Duration::ZERO }
    }

    fn exceeded(&self, what: &str, writes: &[Acknowledged], node: NodeId) -> Option<String> {
        let Settings { rpo, rpo_writes, .. } = self.settings;
        let exceeded = span(writes) > rpo || writes.len() > rpo_writes as usize;
        exceeded.then(|| {
            let count =
                self.settings.write_limit().map(|most| format!(" or {most} writes")).unwrap_or_default();
            format!("{what} {}, and the RPO is {rpo}{count}", describe(writes, node))
        })
    }
}

fn span(writes: &[Acknowledged]) -> Duration {
    writes.first().zip(writes.last()).map_or(Duration::ZERO, |(first, last)| last.clock.since(first.clock))
}

impl Monitor<Backup> for RecoveryPoint {
    fn name(&self) -> &'static str {
        "rpo"
    }

    fn about(&self) -> &'static str {
        "the acknowledged writes that the vault lacks at any moment, and those that a takeover loses, are within the RPO"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &ServiceEvent,
        world: &dyn View<Backup>,
    ) -> Verdict {
        self.epochs.observe(at, node, event, world.cluster());
        match event {
            ServiceEvent::Serving(_) => self.on_end(at, world),
            ServiceEvent::Replied { point, .. } => {
                let unsaved = self.epochs.get(point.epoch).map(|epoch| epoch.writes_after(epoch.saved));
                self.copy_age = self.copy_age.max(span(unsaved.unwrap_or_default()));
                self.replies += u64::from(unsaved.is_some());
                verdict(
                    self.name(),
                    at,
                    self.exceeded("no confirmed backup has", unsaved.unwrap_or_default(), node),
                )
            }
            _ => Verdict::Ok,
        }
    }

    fn on_end(&mut self, at: Time, _world: &dyn View<Backup>) -> Verdict {
        let exceeded =
            |takeover: &Takeover<'_>| self.exceeded("a takeover lost", takeover.lost, takeover.old.node);
        verdict(self.name(), at, self.epochs.takeovers().iter().find_map(exceeded))
    }

    fn figures(&self) -> Vec<Figure> {
        let longest = self.epochs.takeovers().iter().map(|takeover| span(takeover.lost)).max();
        let figure = |span| {
            Figure::time("RPO", span)
                .at_most(self.settings.rpo)
                .about("from the first lost write to the last")
        };
        let age = Figure::time(Measures::COPY_AGE, self.copy_age).at_most(self.settings.rpo);
        longest.map(figure).into_iter().chain([age.about("of the newest backup in the vault")]).collect()
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("replies and takeovers", self.replies + self.epochs.takeovers().len() as u64, 0))
    }
}

#[derive(Clone)]
pub(super) struct RecoveryTime {
    settings: Settings,
    epochs: Epochs,
    /// The primary that has not crashed since it began to serve.
    primary: Option<NodeId>,
}

impl RecoveryTime {
    pub(super) fn new(settings: &Settings) -> RecoveryTime {
        RecoveryTime { settings: *settings, epochs: Epochs::default(), primary: None }
    }
}

/// How long there was no primary, and the same as text.
fn outage(takeover: &Takeover<'_>) -> (Duration, String) {
    let Takeover { old, new, resumed, .. } = takeover;
    let [from, until] = [old.last_seen, *resumed].map(|at| at.since(Time::ZERO).rounded());
    (
        resumed.since(old.last_seen),
        format!("{} served until {from}, and {} resumed from a backup at {until}", old.node, new.node),
    )
}

/// How long the new primary served until it had acknowledged all lost writes again; `None` if it never did.
fn redo_time(takeover: &Takeover<'_>) -> Option<Duration> {
    takeover.lost.iter().try_fold(Duration::ZERO, |longest, lost| {
        let again = takeover.new.writes.iter().find(|write| write.id == lost.id)?;
        Some(longest.max(again.at.since(takeover.resumed)))
    })
}

impl Monitor<Backup> for RecoveryTime {
    fn name(&self) -> &'static str {
        "rto"
    }

    fn about(&self) -> &'static str {
        "if the scenario sets `rto`, a lost primary is replaced within this time"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &ServiceEvent,
        world: &dyn View<Backup>,
    ) -> Verdict {
        self.epochs.observe(at, node, event, world.cluster());
        if !matches!(event, ServiceEvent::Serving(_)) {
            return Verdict::Ok;
        }
        self.primary = self.epochs.current().map(|epoch| epoch.node);
        let Some(rto) = self.settings.rto else { return Verdict::Ok };
        let slow = self.epochs.takeovers().iter().map(outage).find(|(down, _)| *down > rto);
        verdict(self.name(), at, slow.map(|(_, outage)| format!("{outage}, but the RTO is {rto}")))
    }

    fn coverage(&self) -> Option<Coverage> {
        let takeovers = self.settings.rto.map_or(0, |_| self.epochs.takeovers().len() + 1);
        Some(Coverage::new("primaries", takeovers as u64, 0))
    }

    /// A primary whose renewals were on schedule has served until its crash.
    fn on_crash(&mut self, at: Time, node: NodeId, _world: &dyn View<Backup>) -> Verdict {
        if self.primary.take_if(|primary| *primary == node).is_some()
            && let Some(epoch) = self.epochs.current()
            && at.since(epoch.last_seen) <= self.settings.renewal_interval()
        {
            epoch.last_seen = at;
        }
        Verdict::Ok
    }

    fn on_end(&mut self, at: Time, _world: &dyn View<Backup>) -> Verdict {
        let last_seen = self.epochs.current().map_or(Time::ZERO, |epoch| epoch.last_seen);
        let missed =
            self.settings.rto.filter(|&rto| at.since(last_seen) > rto + self.settings.renewal_interval());
        verdict(
            self.name(),
            at,
            missed.map(|rto| format!("no primary has served since {last_seen}, but the RTO is {rto}")),
        )
    }

    fn figures(&self) -> Vec<Figure> {
        let mut figures = Vec::new();
        for takeover in self.epochs.takeovers() {
            let (down, about) = outage(&takeover);
            figures.push(Figure {
                at_most: self.settings.rto.map(Duration::as_secs_f64),
                ..Figure::time(TAKEOVER_TIME, down).about(about)
            });
            if let Some(redo) = redo_time(&takeover).filter(|_| self.settings.redo) {
                figures
                    .push(Figure::time(REDO_TIME, redo).about("until clients had repeated the lost writes"));
            }
        }
        figures
    }
}
