//! Any member serves clients (CRAQ §2.3). It relays updates to the head, and answers reads from its clean state.
//!
//! Every committed entry has passed every member. So if none of a member's dirty entries affects a read, its clean state has the latest
//! answer. Only a lease proves that it still is a member. Without one, the read travels down the chain like an update.

use stormglass_core::prelude::*;
use stormglass_kit::{Command, Embeds, Index, OperationStatus, Sequence, StateMachine};

use super::replica::Replica;
use super::{Chain, ChainBug, Event, Message, Operation, conditions};
use crate::common::Entry;

/// Sends a client to a random member, which spreads the reads over the chain.
pub(super) fn redirect<M: StateMachine, S: Embeds<Chain<M>>>(
    client: ClientId,
    sequence: Sequence,
    chain: &[NodeId],
    cx: &mut Context<'_, S>,
) {
    let member = chain.get(cx.rng().below(chain.len().max(1) as u64) as usize).copied();
    cx.send(client, S::message(Message::NotMember { sequence, member }));
}

impl<M: StateMachine> Replica<M> {
    pub(super) fn on_request<S: Embeds<Chain<M>>>(
        &mut self,
        operation: Operation<M::Command>,
        cx: &mut Context<'_, S>,
    ) {
        let Operation { client, sequence, op } = operation;
        let Some(&tail) = self.place.chain.last().filter(|_| self.is_member()) else {
            return redirect(client, sequence, &self.place.chain, cx);
        };
        let waiting = self.waiting.entry(client).or_default();
        *waiting = sequence.max(*waiting);
        let clean = &self.store.committed;
        match clean.state.status(client, sequence) {
            OperationStatus::Done(_, answer) => return self.reply(client, sequence, answer, cx),
            OperationStatus::Superseded => return,
            OperationStatus::New => {}
        }
        // If the state machine reacts to silent clients, the head must also see their reads.
        let Some(answer) = clean.state.machine().read(op).filter(|_| !M::PROPOSES && self.may_read(cx))
        else {
            return self.relay(operation, cx);
        };
        if self.is_tail() || !(self.is_dirty(op) || cx.buggify(conditions::NEEDLESS_QUERY)) {
            let up_to = if self.is_tail() { clean.applied } else { self.store.log().last_index() };
            cx.emit(S::event(Event::UsedLease { up_to }));
            self.reply(client, sequence, answer, cx);
        } else if self.setup.has(ChainBug::DirtyRead) {
            let mut dirty = clean.clone();
            while let Some(command) = dirty.next(self.store.log(), self.store.log().last_index()) {
                dirty.apply(command);
            }
            self.reply(client, sequence, dirty.state.apply_again(op), cx);
        } else {
            cx.send(tail, S::message(Message::VersionQuery { epoch: self.epoch(), read: operation }));
        }
    }

    /// Whether an entry that may be committed affects a read.
    fn is_dirty(&self, read: M::Command) -> bool {
        let (log, mut first) = (self.store.log(), self.store.committed.applied.next());
        if self.setup.has(ChainBug::OnlyLastEntryDirty) {
            first = first.max(log.last_index());
        }
        (first.0..).map_while(|index| log.entry(Index(index))).any(|entry| match entry.command {
            Command::Client { op, .. } | Command::Leader(op) => M::affects(op, read),
            Command::Noop => false,
        })
    }

    pub(super) fn on_version_query<S: Embeds<Chain<M>>>(
        &mut self,
        from: NodeId,
        read: Operation<M::Command>,
        cx: &mut Context<'_, S>,
    ) {
        if !self.is_tail() || !self.may_read(cx) {
            cx.sometimes(conditions::QUERY_RELAYED, true);
            return self.relay(read, cx);
        }
        let committed = self.store.committed.applied;
        cx.emit(S::event(Event::UsedLease { up_to: committed }));
        cx.send(from, S::message(Message::Version { epoch: self.epoch(), read, committed }));
    }

    /// Answers a dirty read with the tail's version, or with a later one that is committed too.
    pub(super) fn on_version<S: Embeds<Chain<M>>>(
        &mut self,
        read: Operation<M::Command>,
        committed: Index,
        cx: &mut Context<'_, S>,
    ) {
        if !self.setup.has(ChainBug::VersionNotApplied) {
            self.apply(committed, cx);
        }
        if let Some(answer) = self.store.committed.state.machine().read(read.op) {
            self.reply(read.client, read.sequence, answer, cx);
        }
    }

    /// Replies if the client waits here for this operation.
    pub(super) fn reply<S: Embeds<Chain<M>>>(
        &mut self,
        client: ClientId,
        sequence: Sequence,
        answer: M::Answer,
        cx: &mut Context<'_, S>,
    ) {
        if self.waiting.get(&client) == Some(&sequence) {
            self.waiting.remove(&client);
            cx.point("before-reply");
            cx.send(client, S::message(Message::Reply { sequence, answer }));
        }
    }

    /// Brings an operation into the log of the head. The client's session makes a second entry for it harmless.
    pub(super) fn relay<S: Embeds<Chain<M>>>(
        &mut self,
        operation: Operation<M::Command>,
        cx: &mut Context<'_, S>,
    ) {
        let Operation { client, sequence, op } = operation;
        if self.is_head() {
            self.hear(client.into(), cx.elapsed());
            self.append(Command::Client { client, sequence, op });
        } else if let Some(&head) = self.place.chain.first() {
            cx.send(head, S::message(Message::Relay(operation)));
        }
    }

    pub(super) fn append(&mut self, command: Command<M::Command>) -> Index {
        self.store.files.log.append(Entry { epoch: self.epoch(), command })
    }

    /// Records a message from a client or a node, for [`StateMachine::due`].
    pub(super) fn hear(&mut self, from: Address, now: Time) {
        if M::PROPOSES && self.is_head() {
            self.place.contacts.hear(from, now);
        }
    }

    /// The head proposes what the state machine wants by itself, once its last such entry is in the clean state.
    pub(super) fn propose_due_command(&mut self, now: Time) {
        if M::PROPOSES && self.is_head() && self.store.committed.applied >= self.place.own_entry {
            self.place.contacts.advance(now);
            if let Some(command) = self.store.committed.state.machine().due(&self.place.contacts) {
                self.place.own_entry = self.append(Command::Leader(command));
            }
        }
    }

    fn may_read<S: System>(&self, cx: &Context<'_, S>) -> bool {
        (self.caught_up() || self.setup.has(ChainBug::NewTailReadsEarly))
            && (self.lease_clock(cx) < self.lease_until || self.setup.has(ChainBug::NoLease))
    }

    /// The lease ends before the master thinks so, even if this clock is slow and the master's is fast.
    pub(super) fn extend_lease(&mut self, requested: Time, now: Time) {
        let began = if self.setup.has(ChainBug::LeaseFromReceipt) { now } else { requested };
        let (lease, drift) = (self.setup.settings.lease, u64::from(self.setup.settings.max_drift_ppm));
        self.lease_until = self.lease_until.max(began + lease / (1_000_000 + drift) * (1_000_000 - drift));
    }

    pub(super) fn lease_clock<S: System>(&self, cx: &Context<'_, S>) -> Time {
        if self.setup.has(ChainBug::LeaseOnWallClock) { cx.wall_clock() } else { cx.elapsed() }
    }
}
