//! The state of a replica, and the handling of its messages, timers and completed syncs.

use stormglass_core::prelude::*;
use stormglass_kit::monitors::Disks;
use stormglass_kit::{DISK_RETRY, Embeds, Index, RecoveryError, StateMachine};

use super::delivery::PendingReply;
use super::message::MessageOf;
use super::part::ActiveSetup;
use super::sequencer::Sequencer;
use super::view_change::{Suspicion, ViewChange};
use super::{Active, ActiveBug, Event, Message, conditions};
use crate::common::{Epoch, Execution, Storage, Store, Timer};

/// A replica that has read its disk.
#[derive(Clone, Debug)]
pub(super) struct Replica<M: StateMachine> {
    pub(super) setup: ActiveSetup,
    pub(super) me: NodeId,
    pub(super) group: Vec<NodeId>,
    /// The view, the log and the stable state.
    pub(super) store: Store<M>,
    /// The state after the whole log.
    pub(super) tentative: Execution<M>,
    /// Replies of this view whose entries are not durable yet, in the order of the log.
    pub(super) replies: Vec<PendingReply<M::Answer>>,
    pub(super) status: Status,
    pub(super) suspicion: Suspicion,
}

/// What a replica does in its view.
#[derive(Clone, Debug)]
pub(super) enum Status {
    /// It has restarted or resigned. It must not order anything in this view: it may have forgotten entries that others have.
    Waiting,
    ViewChange(ViewChange),
    /// It follows the sequencer, and may owe it an acknowledgement.
    Following {
        pending_ack: Option<Index>,
    },
    Sequencing(Sequencer),
}

impl<M: StateMachine> Replica<M> {
    pub(super) fn recover<S: Embeds<Active<M>>>(
        setup: ActiveSetup,
        me: NodeId,
        group: Vec<NodeId>,
        cx: &mut Context<'_, S>,
    ) -> Result<Replica<M>, RecoveryError> {
        let files = Storage::open(S::FOLDER, |view, last| S::event(Event::Started { view, last }), cx)?;
        let store = Store::new(files)?;
        let (tentative, suspicion) = (store.committed.clone(), Suspicion::new(cx.elapsed()));
        let mut replica = Replica {
            setup,
            me,
            group,
            store,
            tentative,
            replies: Vec::new(),
            status: Status::Waiting,
            suspicion,
        };
        if replica.view() == Epoch(0) {
            replica.enter_view(Epoch(1), cx.elapsed());
        } else if setup.has(ActiveBug::SequencerResumes) && replica.sequencer() == me {
            replica.start_view(cx);
        }
        replica.on_heartbeat(cx.first_period(replica.setup.settings.heartbeat_interval), cx);
        replica.persist_and_respond(cx);
        Ok(replica)
    }

    pub(super) fn on_message<S: Embeds<Active<M>>>(
        &mut self,
        from: Address,
        message: MessageOf<M>,
        cx: &mut Context<'_, S>,
    ) {
        self.hear(from, cx.elapsed());
        match (from, message) {
            (Address::Client(client), Message::Request { sequence, op }) => {
                self.on_request(client, sequence, op, cx);
            }
            (Address::Node(peer), message) => self.on_peer_message(peer, message, cx),
            _ => {}
        }
        self.persist_and_respond(cx);
    }

    fn on_peer_message<S: Embeds<Active<M>>>(
        &mut self,
        from: NodeId,
        message: MessageOf<M>,
        cx: &mut Context<'_, S>,
    ) {
        let Some(view) = message.view() else { return };
        if view > self.view() {
            self.enter_view(view, cx.elapsed());
        }
        let unchecked = match message {
            Message::Order { .. } => self.setup.has(ActiveBug::OrderOfOldView),
            Message::ViewChange { .. } => self.setup.has(ActiveBug::ReportOfOldView),
            _ => false,
        };
        if view < self.view() && !unchecked {
            cx.sometimes(conditions::OLD_VIEW_IGNORED, matches!(message, Message::Order { .. }));
            return;
        }
        match message {
            Message::Order { transfer, stable, .. } => self.on_order(transfer, stable, cx),
            Message::Stored { matched, .. } => self.on_stored(from, matched),
            Message::Mismatched { previous, until, .. } => self.on_mismatched(from, previous, until),
            Message::Suspect { .. } => self.on_suspect(from, cx.elapsed()),
            Message::ViewChange { last, .. } => self.on_view_change(from, last, cx),
            Message::Fetch { stable, .. } => self.on_fetch(from, stable, cx),
            Message::Fetched { transfer, .. } => self.on_fetched(transfer, cx),
            _ => {}
        }
    }

    pub(super) fn on_timer<S: Embeds<Active<M>>>(&mut self, timer: Timer, cx: &mut Context<'_, S>) {
        if timer == Timer::Heartbeat {
            self.on_heartbeat(self.setup.settings.heartbeat_interval, cx);
        }
        self.persist_and_respond(cx);
    }

    fn on_heartbeat<S: Embeds<Active<M>>>(&mut self, next: Duration, cx: &mut Context<'_, S>) {
        cx.set_timer(S::timer(Timer::Heartbeat), next);
        match self.status {
            Status::Sequencing(_) => self.send_heartbeats(cx),
            _ => self.watch_sequencer(cx),
        }
    }

    pub(super) fn on_synced<S: Embeds<Active<M>>>(
        &mut self,
        sync: SyncId,
        result: &Result<(), DiskError>,
        cx: &mut Context<'_, S>,
    ) {
        self.store.files.on_synced(sync, result, cx);
        self.persist_and_respond(cx);
    }

    /// Runs after every input: sends the messages whose data is durable, and writes changes to disk.
    fn persist_and_respond<S: Embeds<Active<M>>>(&mut self, cx: &mut Context<'_, S>) {
        if self.store.files.epoch_is_durable() || self.setup.has(ActiveBug::ViewNotDurable) {
            self.report_log(cx);
            self.acknowledge(cx);
        }
        self.lead(cx);
        if self.store.files.flush(cx).is_err() {
            cx.set_timer(S::timer(Timer::Disk), DISK_RETRY);
        }
    }

    /// Tells the monitors that this replica relies on these disks to have its log up to `index`.
    pub(super) fn claim<S: Embeds<Active<M>>>(&self, index: Index, on: Disks, cx: &mut Context<'_, S>) {
        if let Some(claim) = self.store.files.claim(index, on) {
            cx.emit(S::event(Event::Claimed(claim)));
        }
    }

    pub(super) fn view(&self) -> Epoch {
        self.store.files.epoch()
    }

    pub(super) fn sequencer(&self) -> NodeId {
        self.group[(self.view().0 % self.group.len() as u64) as usize]
    }

    pub(super) fn peers(&self) -> impl Iterator<Item = NodeId> {
        self.group.iter().copied().filter(|&id| id != self.me)
    }

    pub(super) fn majority(&self) -> usize {
        self.group.len() / 2 + 1
    }

    pub(super) fn role(&self) -> Role {
        match self.status {
            Status::Sequencing(_) => Role::LEADER,
            Status::ViewChange(_) if self.sequencer() == self.me => Role::CANDIDATE,
            _ => Role::FOLLOWER,
        }
    }

    pub(super) fn awaits(&self) -> Option<Awaited> {
        matches!(self.status, Status::Waiting | Status::ViewChange(_)).then(|| Awaited {
            what: format!("waits for {}, the sequencer of view {}", self.sequencer(), self.view()),
            since: self.suspicion.heard,
        })
    }
}
