//! The answers that a takeover has taken back: they came from a state that it lost, or from the primary that it replaced.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use stormglass_core::history::{Answer, Retractions};
use stormglass_core::op::kv::KvOp;
use stormglass_core::prelude::*;

use super::packed::Packed;
use crate::{Acknowledgement, Epoch, Request};

#[derive(Clone, Default)]
pub(super) struct Superseded {
    standing: Packed<Answered>,
    stale: Vec<(Time, Acknowledgement)>,
    /// For each of these, when the state that it came from stopped being the latest one.
    superseded_at: Vec<Time>,
    /// When each epoch was replaced.
    replaced: BTreeMap<Epoch, Time>,
    /// The latest epoch that has answered.
    epoch: Epoch,
}

/// Times are encoded as long texts, so this has a number instead, and leaves the clock of the leader out.
#[derive(Clone, Copy, Serialize, Deserialize)]
struct Answered {
    nanos: u64,
    ack: Acknowledgement,
}

impl Answered {
    const fn new(at: Time, ack: Acknowledgement) -> Answered {
        Answered { nanos: at.as_nanos(), ack: Acknowledgement { clock: Time::ZERO, ..ack } }
    }

    const fn parts(self) -> (Time, Acknowledgement) {
        (Time::from_nanos(self.nanos), self.ack)
    }
}

impl Superseded {
    /// A region has answered, while `latest` is the latest epoch that has served.
    pub(super) fn answered(&mut self, at: Time, ack: Acknowledgement, latest: Epoch) {
        if ack.appointment.epoch < latest {
            self.stale.push((at, ack));
            // An epoch that never answered as the latest one may have been forced on a state of any age.
            self.superseded_at.push(self.replaced.get(&ack.appointment.epoch).copied().unwrap_or(Time::ZERO));
        } else {
            self.epoch = self.epoch.max(ack.appointment.epoch);
            self.standing.push(Answered::new(at, ack));
        }
    }

    /// The state from which the selected answers came is gone.
    pub(super) fn take_back(&mut self, at: Time, selects: impl Fn(&Acknowledgement) -> bool) {
        self.stale.extend(self.standing.extract(|it| selects(&it.ack)).into_iter().map(Answered::parts));
        self.superseded_at.resize(self.stale.len(), at);
        self.replaced.entry(self.epoch).or_insert(at);
    }

    /// The lost answers whose requests the primary that serves now has not executed again.
    pub(super) fn not_repeated(&self, mut lost: Vec<(Time, Acknowledgement)>) -> Vec<Answer> {
        let id = |request: Request| (request.client, request.sequence);
        let mut latest = BTreeMap::new();
        latest.extend(lost.iter().map(|&(_, ack)| (id(ack.request), None)));
        for (at, ack) in self.standing() {
            latest.entry(id(ack.request)).and_modify(|known| *known = Some((at, ack.request)));
        }
        lost.retain(|(at, ack)| {
            latest[&id(ack.request)].is_none_or(|(again, request)| again <= *at || request != ack.request)
        });
        lost.iter().map(|(at, ack)| answer(*at, ack)).collect()
    }

    /// The answers that no takeover has taken back.
    pub(super) fn standing(&self) -> impl Iterator<Item = (Time, Acknowledgement)> {
        self.standing.iter().map(Answered::parts)
    }

    /// The stale answers. Those of one epoch that were taken back together form a branch, and so do the standing ones that an operator has
    /// `undone`. A request that two epochs have answered is in no branch, because its client may have accepted either answer. Neither
    /// is one for an `edited` key, because the history lacks what operators write.
    pub(super) fn retractions(
        &self,
        edited: &BTreeSet<u64>,
        undone: Option<&dyn Fn(&Acknowledgement) -> bool>,
    ) -> Retractions {
        let mut retractions = Retractions::default();
        if self.stale.is_empty() && undone.is_none() {
            return retractions;
        }
        let id = |ack: &Acknowledgement| (ack.request.client, ack.request.sequence);
        // The line that has answered each request; `None` if several have.
        let mut lines: BTreeMap<_, Option<(Epoch, Time)>> = BTreeMap::new();
        for ((_, ack), &superseded) in self.stale.iter().zip(&self.superseded_at) {
            let line = Some((ack.appointment.epoch, superseded));
            lines
                .entry(id(ack))
                .and_modify(|known| *known = known.filter(|_| *known == line))
                .or_insert(line);
        }
        let mut branches: BTreeMap<(Epoch, Time), Vec<(Time, Acknowledgement)>> = BTreeMap::new();
        for (at, ack) in self.standing() {
            match lines.get_mut(&id(&ack)) {
                Some(line) => *line = None,
                None if undone.is_some_and(|undone| undone(&ack)) => {
                    branches.entry((ack.appointment.epoch, Time::MAX)).or_default().push((at, ack));
                }
                None => {}
            }
        }
        // A read that was repeated after a restore has two answers too.
        if let Some(undone) = undone {
            let valid: BTreeSet<_> = self
                .standing()
                .filter(|(_, ack)| !undone(ack) && matches!(ack.request.op, KvOp::Read { .. }))
                .map(|(_, ack)| id(&ack))
                .collect();
            branches.values_mut().for_each(|answers| answers.retain(|(_, ack)| !valid.contains(&id(ack))));
        }
        for &(at, ack) in &self.stale {
            match lines[&id(&ack)].filter(|_| !edited.contains(&ack.request.op.key())) {
                Some(line) => branches.entry(line).or_default().push((at, ack)),
                None => retractions.add_stale(answer(at, &ack)),
            }
        }
        let taken_back = self.stale.iter().chain(branches.values().flatten());
        self.add_equal_reads(taken_back.map(|(_, ack)| ack), &mut retractions);
        for ((_, superseded), answers) in branches {
            let forked = answers.iter().map(|&(at, _)| at).fold(superseded, Time::min);
            retractions.add_branch(forked, answers.iter().map(|(at, ack)| answer(*at, ack)).collect());
        }
        retractions
    }

    /// Adds the standing reads for which one of the `taken_back` answers could be mistaken. No two writes are equal.
    fn add_equal_reads<'a>(
        &self,
        taken_back: impl Iterator<Item = &'a Acknowledgement>,
        retractions: &mut Retractions,
    ) {
        let read = |Request { client, op, .. }| matches!(op, KvOp::Read { .. }).then(|| (client, op.key()));
        let reads: BTreeSet<_> = taken_back.filter_map(|ack| read(ack.request)).collect();
        for (at, ack) in
            self.standing().filter(|(_, ack)| read(ack.request).is_some_and(|it| reads.contains(&it)))
        {
            retractions.add_standing(answer(at, &ack));
        }
    }
}

pub(super) fn answer(at: Time, ack: &Acknowledgement) -> Answer {
    Answer::of(&ack.request.op, at).by(ack.request.client).numbered(ack.request.sequence.0)
}
