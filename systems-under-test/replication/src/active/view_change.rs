//! The replicas replace a silent sequencer (*Viewstamped Replication Revisited*, §4.2).
//!
//! A replica leaves its view only if a majority suspects the sequencer, so an isolated replica disturbs no other. Replicas report only
//! the ends of their logs, and the new sequencer fetches what it lacks (§5.3).

use stormglass_core::prelude::*;
use stormglass_kit::monitors::Claim;
use stormglass_kit::{Embeds, Index, StateMachine, Votes};

use super::replica::{Replica, Status};
use super::{Active, ActiveBug, Event, Message, conditions};
use crate::common::{Epoch, Position, Transfer};

/// Each view that does not start gets more time than the one before. This is the maximum factor.
pub(super) const MAX_WAIT_FACTOR: u64 = 3;

/// What speaks against the sequencer, since it was last heard.
#[derive(Clone, Debug)]
pub(super) struct Suspicion {
    pub(super) heard: Time,
    suspecting: Votes,
    /// How many views the replica has entered without hearing a sequencer.
    views: u64,
}

impl Suspicion {
    pub(super) fn new(now: Time) -> Suspicion {
        Suspicion { heard: now, suspecting: Votes::default(), views: 0 }
    }
}

/// A view that has not started yet.
#[derive(Clone, Debug, Default)]
pub(super) struct ViewChange {
    /// Whether this replica has reported its log since the last heartbeat.
    reported: bool,
    /// For the new sequencer: the replicas that have reported, and the most advanced of their logs.
    reports: Votes,
    best: Option<(Position, NodeId)>,
}

impl<M: StateMachine> Replica<M> {
    /// Suspects a silent sequencer, and repeats the report of a view change.
    pub(super) fn watch_sequencer<S: Embeds<Active<M>>>(&mut self, cx: &mut Context<'_, S>) {
        if let Status::ViewChange(change) = &mut self.status {
            change.reported = false;
        }
        let patience = self.setup.settings.view_timeout * self.suspicion.views.clamp(1, MAX_WAIT_FACTOR);
        if cx.elapsed().since(self.suspicion.heard) > patience {
            for peer in self.peers() {
                cx.send(peer, S::message(Message::Suspect { view: self.view() }));
            }
            self.on_suspect(self.me, cx.elapsed());
        }
    }

    /// Counts a suspicion. The sequencer does not count: it could not tell which suspicions are over.
    pub(super) fn on_suspect(&mut self, from: NodeId, now: Time) {
        if !matches!(self.status, Status::Sequencing(_))
            && self.suspicion.suspecting.add(from, false) >= self.majority()
        {
            self.enter_view(self.view().next(), now);
        }
    }

    pub(super) fn enter_view(&mut self, view: Epoch, now: Time) {
        self.store.files.set_epoch(view);
        self.replies.clear();
        self.status = Status::ViewChange(ViewChange::default());
        self.suspicion = Suspicion { views: self.suspicion.views + 1, ..Suspicion::new(now) };
    }

    /// Reports the end of the log to the new sequencer. The other replicas learn of the view from the same message.
    pub(super) fn report_log<S: Embeds<Active<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let Status::ViewChange(ViewChange { reported: reported @ false, .. }) = &mut self.status else {
            return;
        };
        *reported = true;
        cx.sometimes(conditions::SECOND_VIEW_CHANGE, self.suspicion.views > 1);
        let (view, last) = (self.view(), self.store.log().last());
        cx.emit(S::event(Event::Claimed(Claim::Promised(view.0))));
        for peer in self.peers() {
            cx.send(peer, S::message(Message::ViewChange { view, last }));
        }
        cx.point("view-reported");
        self.on_view_change(self.me, last, cx);
    }

    /// With reports of a majority, the new sequencer starts its view, or fetches a more advanced log. Its own report must be one of them:
    /// then the view is on its disk, and it cannot start it twice.
    pub(super) fn on_view_change<S: Embeds<Active<M>>>(
        &mut self,
        from: NodeId,
        last: Position,
        cx: &mut Context<'_, S>,
    ) {
        let (view, majority, sequencer) = (self.view(), self.majority(), self.sequencer());
        let Status::ViewChange(change) = &mut self.status else { return };
        let by_length = self.setup.has(ActiveBug::LongestLogWins);
        let ahead =
            |one: Position, other: Position| if by_length { one.lsn > other.lsn } else { one > other };
        let (best, holder) = change.best.filter(|&(best, _)| ahead(best, last)).unwrap_or((last, from));
        change.best = Some((best, holder));
        let reports = change.reports.add(from, self.setup.has(ActiveBug::ReportCountedTwice));
        if sequencer != self.me || reports < majority || !change.reports.contains(self.me) {
            return;
        }
        if ahead(best, self.store.log().last()) && !self.setup.has(ActiveBug::OwnLogWins) {
            cx.send(holder, S::message(Message::Fetch { view, stable: self.store.committed.applied }));
        } else {
            self.start_view(cx);
        }
    }

    pub(super) fn on_fetch<S: Embeds<Active<M>>>(
        &self,
        from: NodeId,
        stable: Index,
        cx: &mut Context<'_, S>,
    ) {
        let transfer = self.store.transfer(stable.next(), self.store.log().last_index(), u32::MAX);
        cx.send(from, S::message(Message::Fetched { view: self.view(), transfer }));
    }

    /// Adopts a fetched log, unless its sender has lost the end of it in a crash since its report.
    pub(super) fn on_fetched<S: Embeds<Active<M>>>(
        &mut self,
        transfer: Transfer<M::Command>,
        cx: &mut Context<'_, S>,
    ) {
        let Status::ViewChange(ViewChange { best: Some((best, _)), .. }) = self.status else { return };
        if transfer.last() < best {
            cx.sometimes(conditions::FETCHED_LOG_BEHIND, true);
        } else if self.accept(transfer, cx).is_ok() {
            cx.sometimes(conditions::LOG_FETCHED, true);
            self.start_view(cx);
        }
    }
}
