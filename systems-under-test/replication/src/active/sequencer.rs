//! The sequencer gives each operation its place in the log, sends the log to all replicas, and tells them what is stable.

use stormglass_core::prelude::*;
use stormglass_kit::monitors::Disks;
use stormglass_kit::{Command, Contacts, Embeds, Index, Sequence, StateMachine};

use super::replica::{Replica, Status};
use super::view_change::{MAX_WAIT_FACTOR, Suspicion};
use super::{Active, ActiveBug, Event, Message, conditions};
use crate::common::{Entry, Progress, Stream};

/// The state that only the sequencer needs. It is new in every view.
#[derive(Clone, Debug)]
pub(super) struct Sequencer {
    /// The first entry of the view. Earlier entries become stable only together with it: until then, a log without them but with a later
    /// view can win a view change.
    opening: Index,
    streams: Vec<Stream>,
    stability: Progress,
    contacts: Contacts,
}

impl<M: StateMachine> Replica<M> {
    /// Starts to order operations. The log has all stable entries of earlier views.
    pub(super) fn start_view<S: Embeds<Active<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let last = self.store.log().last();
        let opening = last.lsn.next();
        let streams = self.peers().map(|id| Stream::new(id, opening)).collect();
        let contacts = Contacts::new(cx.elapsed());
        self.status =
            Status::Sequencing(Sequencer { opening, streams, stability: Progress::default(), contacts });
        self.suspicion = Suspicion::new(cx.elapsed());
        cx.emit(S::event(Event::BecameSequencer { view: self.view(), last }));
        cx.point("view-started");
        self.order(Command::Noop, cx);
    }

    /// Orders a request. A retry gets an entry too, so that all replicas reply again, from the client's session.
    pub(super) fn on_request<S: Embeds<Active<M>>>(
        &mut self,
        client: ClientId,
        sequence: Sequence,
        op: M::Command,
        cx: &mut Context<'_, S>,
    ) {
        let sequencer = match self.status {
            Status::Sequencing(_) => return self.order(Command::Client { client, sequence, op }, cx),
            Status::Following { .. } => Some(self.sequencer()),
            Status::Waiting | Status::ViewChange(_) => None,
        };
        cx.send(client, S::message(Message::NotSequencer { sequence, sequencer }));
    }

    fn order<S: Embeds<Active<M>>>(&mut self, command: Command<M::Command>, cx: &mut Context<'_, S>) {
        self.store.files.log.append(Entry { epoch: self.view(), command });
        self.execute(cx);
    }

    /// Records a message from a client or a replica, for [`StateMachine::due`].
    pub(super) fn hear(&mut self, from: Address, now: Time) {
        if M::PROPOSES
            && let Status::Sequencing(sequencer) = &mut self.status
        {
            sequencer.contacts.hear(from, now);
        }
    }

    /// Does the sequencer's work after an input.
    pub(super) fn lead<S: Embeds<Active<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let Status::Sequencing(sequencer) = &mut self.status else { return };
        if M::PROPOSES {
            sequencer.contacts.advance(cx.elapsed());
            if let Some(command) = self.tentative.state.machine().due(&sequencer.contacts) {
                self.order(Command::Leader(command), cx);
            }
        }
        if let Some(stable) = self.newly_stable() {
            self.claim(stable, Disks::Majority, cx);
            self.stabilize(stable, cx);
        }
        self.send_orders(Stream::is_due, cx);
    }

    /// The last entry of this view that a majority has stored, unless it is already known to be stable.
    fn newly_stable(&self) -> Option<Index> {
        let Status::Sequencing(sequencer) = &self.status else { return None };
        let own = match self.setup.has(ActiveBug::SequencerCountsItself) {
            true => self.store.log().last_index(),
            false => self.store.files.durable(),
        };
        let first = sequencer.opening.max(self.store.committed.applied.next());
        let mut stable = None;
        for index in (first.0..=self.store.log().last_index().0).map(Index) {
            let others = sequencer.streams.iter().filter(|stream| stream.matched >= index).count();
            if others + usize::from(own >= index) < self.majority() {
                break;
            }
            stable = Some(index);
        }
        stable
    }

    /// Repeats all unacknowledged entries. A sequencer that can send but not receive would prevent a view change, so it resigns.
    pub(super) fn send_heartbeats<S: Embeds<Active<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let Status::Sequencing(sequencer) = &mut self.status else { return };
        let (stable, last) = (self.store.committed.applied, self.store.log().last_index());
        if sequencer.stability.stalled_for(stable, last, cx.elapsed())
            > self.setup.settings.view_timeout * MAX_WAIT_FACTOR
        {
            self.status = Status::Waiting;
            cx.sometimes(conditions::SEQUENCER_RESIGNED, true);
            return cx.emit(S::event(Event::Resigned { view: self.view() }));
        }
        self.send_orders(|_, _| true, cx);
    }

    fn send_orders<S: Embeds<Active<M>>>(
        &mut self,
        due: fn(&Stream, Index) -> bool,
        cx: &mut Context<'_, S>,
    ) {
        let (view, stable, last) = (self.view(), self.store.committed.applied, self.store.log().last_index());
        let Status::Sequencing(sequencer) = &mut self.status else { return };
        for stream in sequencer.streams.iter_mut().filter(|stream| due(stream, last)) {
            let transfer =
                self.store.transfer(stream.next, last, self.setup.settings.max_entries_per_message);
            stream.on_sent(transfer.last().lsn);
            cx.send(stream.id, S::message(Message::Order { view, transfer, stable }));
        }
    }

    pub(super) fn on_stored(&mut self, from: NodeId, matched: Index) {
        if let Some(stream) = self.stream(from) {
            stream.on_acknowledged(matched);
        }
    }

    pub(super) fn on_mismatched(&mut self, from: NodeId, previous: Index, until: Index) {
        if let Some(stream) = self.stream(from) {
            stream.on_mismatched(previous, until);
        }
    }

    fn stream(&mut self, id: NodeId) -> Option<&mut Stream> {
        let Status::Sequencing(sequencer) = &mut self.status else { return None };
        sequencer.streams.iter_mut().find(|stream| stream.id == id)
    }
}
