//! Every replica executes the log in order, and replies to the clients.
//!
//! A reply says: "while I was in view v, my disk had this entry of view v, and all before it". If a majority says so, then every later
//! view change hears from a replica with the entry. Replies of different views prove nothing together.

use stormglass_core::prelude::*;
use stormglass_kit::monitors::{Claim, Disks};
use stormglass_kit::{Command, Digest, Embeds, Index, Sequence, StateMachine, TentativeReply};

use super::replica::{Replica, Status};
use super::view_change::Suspicion;
use super::{Active, ActiveBug, Event, Message, conditions};
use crate::common::{Change, Transfer};

/// A reply that waits until its entry is durable.
#[derive(Clone, Debug)]
pub(super) struct PendingReply<A> {
    index: Index,
    client: ClientId,
    sequence: Sequence,
    ret: A,
}

impl<M: StateMachine> Replica<M> {
    pub(super) fn on_order<S: Embeds<Active<M>>>(
        &mut self,
        mut transfer: Transfer<M::Command>,
        stable: Index,
        cx: &mut Context<'_, S>,
    ) {
        let mut pending_ack = match self.status {
            Status::Following { pending_ack } => pending_ack,
            _ => None,
        };
        self.suspicion = Suspicion::new(cx.elapsed());
        if self.setup.has(ActiveBug::GapIgnored) && transfer.previous.lsn > self.store.log().last_index() {
            transfer.previous = self.store.log().last();
        }
        let (previous, verified) = (transfer.previous.lsn, transfer.last().lsn);
        match self.accept(transfer, cx) {
            Ok(()) => {
                pending_ack = pending_ack.max(Some(verified));
                // Later entries of this log may not be those of the sequencer.
                self.stabilize(stable.min(verified), cx);
                self.execute(cx);
            }
            Err(until) => cx.send(
                self.sequencer(),
                S::message(Message::Mismatched { view: self.view(), previous, until }),
            ),
        }
        if self.setup.has(ActiveBug::StableUnverified) {
            self.stabilize(stable, cx);
        }
        self.status = Status::Following { pending_ack };
    }

    /// Stores a piece of another log. If it replaces entries, their effects are rolled back.
    pub(super) fn accept<S: Embeds<Active<M>>>(
        &mut self,
        transfer: Transfer<M::Command>,
        cx: &mut Context<'_, S>,
    ) -> Result<(), Index> {
        let change = self.store.accept(transfer)?;
        let stable = &mut self.store.committed;
        match (change, self.setup.bug) {
            (Change::Extended, _) | (Change::Rewound, Some(ActiveBug::NoRollback)) => return Ok(()),
            (Change::Installed, Some(ActiveBug::TransferOffByOne)) => stable.applied = stable.applied.next(),
            (Change::Installed, Some(ActiveBug::TransferWithoutSessions)) => {
                stable.state = stable.state.clone().without_sessions();
            }
            _ => {}
        }
        self.tentative = stable.clone();
        cx.emit(S::event(Event::Restored { stable: stable.applied }));
        cx.sometimes(conditions::ROLLED_BACK, change == Change::Rewound);
        cx.sometimes(conditions::SNAPSHOT_INSTALLED, change == Change::Installed);
        cx.point("restored");
        Ok(())
    }

    /// Executes the rest of the log on the tentative state. A stable entry needs no reply: a majority has sent one.
    pub(super) fn execute<S: Embeds<Active<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let (log, before) = (self.store.log(), self.tentative.applied);
        while let Some(command) = self.tentative.next(log, log.last_index()) {
            cx.work(cost::COMMAND);
            let answer = self.tentative.apply(command);
            let index = self.tentative.applied;
            if let (Command::Client { client, sequence, op }, Some(mut ret)) = (command, answer)
                && index > self.store.committed.applied
                && log.term_at(index) == Some(self.view())
            {
                if !self.tentative.state.executed() {
                    cx.sometimes(conditions::RETRY_FROM_SESSION, true);
                }
                if self.setup.has(ActiveBug::RetryExecutedAgain) && !self.tentative.state.executed() {
                    ret = self.tentative.state.apply_again(op);
                }
                self.replies.push(PendingReply { index, client, sequence, ret });
            }
        }
        if self.tentative.applied > before {
            cx.emit(S::event(Event::Claimed(Claim::Tentative(self.tentative.digests(log)))));
        }
    }

    /// Executes the log up to `stable` on the stable state. The sequencer sends the notices.
    pub(super) fn stabilize<S: Embeds<Active<M>>>(&mut self, stable: Index, cx: &mut Context<'_, S>) {
        if stable <= self.store.committed.applied {
            return;
        }
        let sequencing = matches!(self.status, Status::Sequencing(_));
        while let Some(command) = self.store.committed.next(self.store.log(), stable) {
            cx.work(cost::COMMAND);
            let notice = |answer| sequencing.then_some(Message::Notice(answer));
            self.store.committed.commit::<Active<M>, S>(command, notice, cx);
        }
        cx.emit(S::event(Event::Claimed(Claim::Applied(self.store.committed.digests(self.store.log())))));
        // The tentative state must not need entries that a snapshot replaces.
        self.execute(cx);
        self.store.compact_after(self.setup.settings.snapshot_after);
    }

    /// Replies to the clients and to the sequencer, for the entries that are durable.
    pub(super) fn acknowledge<S: Embeds<Active<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let (view, durable) = (self.view(), self.store.files.durable());
        let early = self.setup.has(ActiveBug::ReplyBeforeDurable);
        let due = self.replies.partition_point(|reply| reply.index <= durable || early);
        if due > 0 {
            self.claim(self.replies[due - 1].index, Disks::Own, cx);
            cx.point("before-reply");
            self.send_replies(due, cx);
        }
        let early = self.setup.has(ActiveBug::TransferAcknowledgedEarly) && !self.store.log().can_compact();
        if let Status::Following { pending_ack } = &mut self.status
            && let Some(matched) = pending_ack.take_if(|matched| *matched <= durable || early)
        {
            cx.send(self.sequencer(), S::message(Message::Stored { view, matched }));
        }
    }

    fn send_replies<S: Embeds<Active<M>>>(&mut self, count: usize, cx: &mut Context<'_, S>) {
        let quorum = if self.setup.has(ActiveBug::FirstReply) { 1 } else { self.majority() as u32 };
        let view = if self.setup.has(ActiveBug::RepliesOfAnyView) { 0 } else { self.view().0 };
        let leader = self.sequencer();
        for PendingReply { client, sequence, ret, .. } in self.replies.drain(..count) {
            let reply = TentativeReply { sequence, ret, digest: ret.digest(), view, quorum, leader };
            cx.send(client, S::message(Message::Reply(reply)));
        }
    }
}
