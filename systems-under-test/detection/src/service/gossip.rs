//! Gossip with suspicion and incarnations. In each round a member probes one other, and every message carries the sender's list.
//!
//! ```text
//! origin              relay              target
//!   │── ping ───────────┼───────✗          │
//!   │── ping ──────────▶│── ping ─────────▶│   after a third of the period
//!   │◀────────── ack ───│◀───────── ack ───│   no ack in this round: suspect
//! ```
//!
//! **Promises.** A member is declared dead only after it was suspected for `suspicion`. Only the member itself refutes, with a new
//! incarnation. Probes go round in a fixed order, so each observer finds a crash even without the others. **Assumptions.** Disks keep the
//! number of boots. Four messages take less than two thirds of a period; otherwise there are more suspicions.
//!
//! Source: Das, Gupta and Motivala, *SWIM* (DSN 2002). Unlike there, dead members are still probed and can refute, so that partitions heal.

use stormglass_core::prelude::*;

use super::message::{Event, Message, News, Probe, Stamp, Status, Timer};
use super::{Detection, NORMAL_WEIGHT, conditions};
use crate::DetectionBug;

#[derive(Clone, Debug)]
pub(super) struct Gossip {
    system: Detection,
    /// The place of this member in the list.
    me: usize,
    round: Stamp,
    /// All members, in the order of their ids.
    list: Vec<News>,
    /// For each suspected member, the round in which it is declared dead.
    deadlines: Vec<Option<u64>>,
    /// The probe of this round until it is acknowledged, and what was known of its target when it began.
    open: Option<(Probe, News)>,
}

impl Gossip {
    pub(super) fn new(system: Detection, id: NodeId, members: &[NodeId], boot: u64) -> Gossip {
        let alive = |&member| News {
            member,
            incarnation: Stamp::default(),
            status: Status::Alive,
            weight: NORMAL_WEIGHT,
        };
        let mut list: Vec<News> = members.iter().map(alive).collect();
        let (me, round) = (members.partition_point(|&member| member < id), Stamp { boot, count: 0 });
        list[me].incarnation = round;
        Gossip { system, me, round, list, deadlines: vec![None; members.len()], open: None }
    }

    pub(super) fn opinion(&self, member: NodeId) -> Option<u64> {
        let news = self.list[self.place(member)];
        (news.status != Status::Dead).then_some(news.weight)
    }

    pub(super) fn weigh(&mut self, weight: u64) {
        self.list[self.me].weight = weight;
        if !self.system.has(DetectionBug::WeightWithoutIncrement) {
            self.list[self.me].incarnation.count += 1;
        }
    }

    pub(super) fn on_round(&mut self, cx: &mut Context<'_, Detection>) {
        self.round.count += 1;
        if let Some((_, target)) = self.open.take() {
            if self.list[self.place(target.member)].incarnation > target.incarnation {
                cx.sometimes(conditions::FAILED_PROBE_OUTDATED, true);
            }
            self.update(
                self.place(target.member),
                News { status: Status::Suspect, ..target },
                Event::Concluded,
                cx,
            );
        }
        for place in 0..self.list.len() {
            if self.deadlines[place] == Some(self.round.count) {
                self.update(place, News { status: Status::Dead, ..self.list[place] }, Event::Concluded, cx);
            }
        }
        let Some(turn) = (self.round.count as usize).checked_rem(self.list.len() - 1) else { return };
        let target = self.list[(self.me + 1 + turn) % self.list.len()];
        if target.status == Status::Dead && self.system.has(DetectionBug::DeadNotProbed) {
            return;
        }
        let probe = Probe { origin: self.list[self.me].member, target: target.member, stamp: self.round };
        self.open = Some((probe, target));
        cx.send(probe.target, Message::Ping(probe, self.list.clone()));
        cx.set_timer(Timer::Relay, self.system.settings.period / 3);
    }

    pub(super) fn ask_relays(&self, cx: &mut Context<'_, Detection>) {
        let Some((probe, _)) = self.open else { return };
        let alive = self.list.iter().filter(|news| news.status == Status::Alive).map(|news| news.member);
        let mut relays: Vec<NodeId> =
            alive.filter(|&member| member != probe.origin && member != probe.target).collect();
        cx.sometimes(conditions::NO_RELAY, relays.is_empty());
        cx.rng().shuffle(&mut relays);
        for &relay in relays.iter().take(self.system.settings.relays as usize) {
            cx.send(relay, Message::Ping(probe, self.list.clone()));
        }
    }

    pub(super) fn on_ping(
        &mut self,
        from: Address,
        probe: Probe,
        list: &[News],
        cx: &mut Context<'_, Detection>,
    ) {
        self.merge(list, cx);
        match probe.target == self.list[self.me].member {
            true => cx.send(from, Message::Ack(probe, self.list.clone())),
            false => cx.send(probe.target, Message::Ping(probe, self.list.clone())),
        }
    }

    pub(super) fn on_ack(&mut self, probe: Probe, list: &[News], cx: &mut Context<'_, Detection>) {
        self.merge(list, cx);
        if probe.origin == self.list[self.me].member {
            if self.open.is_some_and(|(open, _)| probe.stamp < open.stamp) {
                cx.sometimes(conditions::WRONG_ACK, true);
            }
            self.open.take_if(|(open, _)| *open == probe || self.system.has(DetectionBug::AnyAckCounts));
        } else if !self.system.has(DetectionBug::RelayDropsAck) {
            cx.send(probe.origin, Message::Ack(probe, self.list.clone()));
        }
    }

    fn merge(&mut self, list: &[News], cx: &mut Context<'_, Detection>) {
        for (place, &news) in list.iter().enumerate() {
            if place != self.me {
                self.update(place, news, Event::Learned, cx);
            } else if news.rank() > self.list[place].rank()
                && !self.system.has(DetectionBug::RefutedWithoutIncrement)
            {
                cx.sometimes(conditions::SUSPICION_REFUTED, news.status == Status::Suspect);
                cx.sometimes(conditions::DEATH_REFUTED, news.status == Status::Dead);
                // The refutation: this member is alive in a later incarnation.
                self.list[place].incarnation =
                    Stamp { count: news.incarnation.count + 1, ..news.incarnation };
            }
        }
    }

    /// Enters news about another member, unless it is outdated.
    fn update(
        &mut self,
        place: usize,
        news: News,
        event: fn(News) -> Event,
        cx: &mut Context<'_, Detection>,
    ) {
        let known = self.list[place];
        let overrides = match (self.system.bug, known.status, news.status) {
            (Some(DetectionBug::AliveOverrides), Status::Suspect, Status::Alive)
            | (Some(DetectionBug::SuspicionRestarts), Status::Suspect, Status::Suspect) => {
                news.incarnation >= known.incarnation
            }
            _ => news.rank() > known.rank(),
        };
        if !overrides {
            return;
        }
        if news.status == Status::Alive && self.deadlines[place] == Some(self.round.count + 1) {
            cx.sometimes(conditions::REFUTED_IN_LAST_ROUND, true);
        }
        self.list[place] = news;
        cx.emit(event(news));
        cx.point("before-spreading");
        match news.status {
            Status::Suspect => {
                self.deadlines[place] = Some(self.round.count + self.system.settings.fewest_rounds());
            }
            Status::Alive if self.system.has(DetectionBug::SuspicionNotCancelled) => {}
            Status::Alive | Status::Dead => self.deadlines[place] = None,
        }
        match (known.status == Status::Dead, news.status == Status::Dead) {
            (false, true) => cx.emit(Event::DeclaredFailed { peer: news.member }),
            (true, false) => cx.emit(Event::TrustedAgain { peer: news.member }),
            _ => {}
        }
    }

    fn place(&self, member: NodeId) -> usize {
        self.list.partition_point(|news| news.member < member)
    }
}
