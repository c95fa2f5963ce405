//! Entries travel from the head to the tail, and acknowledgements travel back.
//!
//! A replica forwards only durable entries. So the paper's *Update Propagation Invariant* also holds after a power failure: the log of a
//! member is a prefix of its predecessor's. A new successor reports where its log ends, and gets the rest.

use stormglass_core::prelude::*;
use stormglass_kit::monitors::{Claim, Disks};
use stormglass_kit::{Command, Embeds, Index, StateMachine};

use super::replica::Replica;
use super::{Chain, ChainBug, Event, Message, conditions};
use crate::common::{Change, Stream, Transfer};

impl<M: StateMachine> Replica<M> {
    /// Sends the log on each stream that is `due`. The epoch must be durable, so that a former tail never acts as the tail again.
    pub(super) fn forward<S: Embeds<Chain<M>>>(
        &mut self,
        due: fn(&Stream, Index) -> bool,
        cx: &mut Context<'_, S>,
    ) {
        let Some(configuration) = self.place.configuration.filter(|_| self.store.files.epoch_is_durable())
        else {
            return;
        };
        // The log of a new tail may still have entries that were replaced, and a spare would confirm them.
        if self.is_tail() && !self.caught_up() {
            return;
        }
        let last = match self.setup.has(ChainBug::ForwardBeforeDurable) {
            true => self.store.log().last_index(),
            false => self.store.files.durable(),
        };
        let committed = self.store.committed.applied;
        for stream in self.place.streams.iter_mut().filter(|stream| due(stream, last)) {
            // The own log may have been rewound since the stream began.
            let own = self.store.log().last_index();
            (stream.next, stream.matched) = (stream.next.min(own.next()), stream.matched.min(own));
            let transfer =
                self.store.transfer(stream.next, last, self.setup.settings.max_entries_per_message);
            let end = transfer.last().lsn;
            if end > transfer.previous.lsn
                && let Some(claim) = self.store.files.claim(end, Disks::Own)
            {
                cx.emit(S::event(Event::Claimed(claim)));
            }
            stream.on_sent(end);
            cx.send(stream.id, S::message(Message::Forward { configuration, transfer, committed }));
        }
    }

    /// Stores a piece of the predecessor's log. A replica that was removed may have to replace entries that never reached the tail.
    pub(super) fn on_forward<S: Embeds<Chain<M>>>(
        &mut self,
        from: NodeId,
        mut transfer: Transfer<M::Command>,
        committed: Index,
        cx: &mut Context<'_, S>,
    ) {
        self.place.predecessor = Some(from);
        let (previous, verified, log) = (transfer.previous.lsn, transfer.last().lsn, self.store.log());
        match (self.setup.bug, log.term_at(previous)) {
            (Some(ChainBug::NoResend), _) if self.is_member() && previous > log.last_index() => {
                transfer.previous = log.last();
            }
            (Some(ChainBug::RejoinKeepsEntries), Some(epoch)) => transfer.previous.epoch = epoch,
            (Some(ChainBug::SnapshotIgnored), _) => transfer.snapshot = None,
            _ => {}
        }
        match self.store.accept(transfer) {
            Ok(Change::Extended) => {}
            Ok(change @ (Change::Rewound | Change::Installed)) => {
                cx.sometimes(conditions::LOG_REWOUND, change == Change::Rewound);
                cx.sometimes(conditions::SNAPSHOT_INSTALLED, change == Change::Installed);
                cx.point("restored");
            }
            Err(until) => {
                return cx
                    .send(from, S::message(Message::Mismatched { epoch: self.epoch(), previous, until }));
            }
        }
        self.place.pending_ack = self.place.pending_ack.max(Some(verified));
        self.apply(committed.min(verified), cx);
    }

    /// Tells the predecessor what this replica has stored, and what the tail has committed.
    pub(super) fn acknowledge<S: Embeds<Chain<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let Some(predecessor) = self.place.predecessor else { return };
        let (durable, committed) = (self.store.files.durable(), self.store.committed.applied);
        let stored = self.place.pending_ack.take_if(|matched| *matched <= durable);
        if stored.is_some() || committed > self.place.acknowledged && self.is_member() {
            self.place.acknowledged = committed;
            let matched = stored.unwrap_or_default();
            cx.send(predecessor, S::message(Message::Ack { epoch: self.epoch(), matched, committed }));
        }
    }

    pub(super) fn on_ack<S: Embeds<Chain<M>>>(
        &mut self,
        from: NodeId,
        matched: Index,
        committed: Index,
        cx: &mut Context<'_, S>,
    ) {
        let Some(stream) = self.place.streams.iter_mut().find(|stream| stream.id == from) else { return };
        stream.on_acknowledged(matched);
        self.apply(if self.setup.has(ChainBug::CommitBeforeTail) { matched } else { committed }, cx);
    }

    pub(super) fn on_mismatched(&mut self, from: NodeId, previous: Index, until: Index) {
        let is_tail = self.is_tail();
        if let Some(stream) = self.place.streams.iter_mut().find(|stream| stream.id == from) {
            // A spare may have acknowledged entries that a new tail has replaced since.
            if is_tail && previous == stream.matched {
                stream.matched = stream.matched.min(until);
            }
            stream.on_mismatched(previous, until);
        }
    }

    /// The tail commits what is on its disk.
    pub(super) fn commit_at_tail<S: Embeds<Chain<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let last = match self.setup.has(ChainBug::CommitBeforeDurable) {
            true => self.store.log().last_index(),
            false => self.store.files.durable(),
        };
        if last > self.store.committed.applied
            && self.is_tail()
            && self.caught_up()
            && let Some(configuration) = self.place.configuration
        {
            if let Some(claim) = self.store.files.claim(last, Disks::Each(configuration.places())) {
                cx.emit(S::event(Event::Claimed(claim)));
            }
            cx.point("committed");
            self.apply(last, cx);
        }
    }

    /// Makes the entries up to `committed` clean, and replies to the clients that wait here. The head sends the notices.
    pub(super) fn apply<S: Embeds<Chain<M>>>(&mut self, committed: Index, cx: &mut Context<'_, S>) {
        if committed <= self.store.committed.applied {
            return;
        }
        let head = self.is_head();
        while let Some(command) = self.store.committed.next(self.store.log(), committed) {
            cx.work(cost::COMMAND);
            let notice = |answer| head.then_some(Message::Notice(answer));
            let answer = self.store.committed.commit::<Chain<M>, S>(command, notice, cx);
            if let (Command::Client { client, sequence, .. }, Some(answer)) = (command, answer) {
                self.reply(client, sequence, answer, cx);
            }
        }
        cx.emit(S::event(Event::Claimed(Claim::Applied(self.store.committed.digests(self.store.log())))));
        let usual = self.setup.settings.snapshot_after;
        self.store.compact_after(if cx.buggify(conditions::EARLY_SNAPSHOT) {
            usual.div_ceil(4)
        } else {
            usual
        });
    }
}
