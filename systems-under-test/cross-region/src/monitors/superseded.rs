//! The answers that a takeover has taken back: they came from a state that it lost, or from the primary that it replaced.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use stormglass_core::history::{Answer, Retractions};
use stormglass_core::prelude::*;

use super::packed::Packed;
use crate::{Acknowledgement, Epoch, Request};

#[derive(Clone, Default)]
pub(super) struct Superseded {
    standing: Packed<Answered>,
    stale: Vec<(Time, Acknowledgement)>,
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
        } else {
            self.standing.push(Answered::new(at, ack));
        }
    }

    /// The state from which the selected answers came is gone.
    pub(super) fn take_back(&mut self, selects: impl Fn(&Acknowledgement) -> bool) {
        self.stale.extend(self.standing.extract(|it| selects(&it.ack)).into_iter().map(Answered::parts));
    }

    /// The lost answers whose requests the primary that serves now has not executed again.
    pub(super) fn not_repeated(&self, mut lost: Vec<(Time, Acknowledgement)>) -> Vec<Answer> {
        let id = |request: Request| (request.client, request.sequence);
        let mut latest: BTreeMap<_, _> = lost.iter().map(|&(_, ack)| (id(ack.request), None)).collect();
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

    pub(super) fn retractions(&self) -> Retractions {
        let mut retractions = Retractions::default();
        self.stale.iter().for_each(|(at, ack)| retractions.add_stale(answer(*at, ack)));
        retractions
    }
}

pub(super) fn answer(at: Time, ack: &Acknowledgement) -> Answer {
    Answer::of(&ack.request.op, at).by(ack.request.client)
}
