//! A backup stores the log of its primary, removes entries that the primary does not have, and acknowledges durable entries.

use stormglass_core::context::Context;
use stormglass_core::cost;
use stormglass_core::id::NodeId;
use stormglass_kit::{Embeds, StateMachine};

use super::Passive;
use super::bugs::PassiveBug;
use super::conditions;
use super::event::Event;
use super::message::Message;
use super::replica::{Replica, RoleState, replay};
use super::types::{Entry, Epoch, Lsn, Position};
use crate::common::common_at_most;

impl<M: StateMachine> Replica<M> {
    pub(super) fn on_append<S: Embeds<Passive<M>>>(
        &mut self,
        from: NodeId,
        epoch: Epoch,
        previous: Position,
        entries: &[Entry<M::Command>],
        cx: &mut Context<'_, S>,
    ) {
        if self.is_outdated(epoch) {
            cx.sometimes(conditions::OLD_EPOCH_REFUSED, true);
            return cx.send(from, S::message(Message::Outdated { epoch: self.epoch() }));
        }
        self.enter_epoch(epoch, cx);
        let RoleState::Backup(backup) = &mut self.role else { return };
        backup.primary = Some(from);
        if self.files.log.term_at(previous.lsn) != Some(previous.epoch) {
            let until = common_at_most(&self.files.log, previous.lsn);
            let previous = previous.lsn;
            return cx.send(from, S::message(Message::Mismatched { epoch, previous, until }));
        }
        let verified = self.store(previous.lsn, entries, cx);
        if let RoleState::Backup(backup) = &mut self.role {
            backup.pending_ack = backup.pending_ack.max(Some(verified));
        }
    }

    /// Whether a message belongs to an earlier epoch.
    fn is_outdated(&self, epoch: Epoch) -> bool {
        if self.has(PassiveBug::StaleEpochAccept) {
            return false;
        }
        epoch < self.epoch()
    }

    /// Stores entries after `previous`, and returns the position up to which the log now matches the primary's log. If the log already
    /// has all the entries, it stays unchanged, with everything after them: the message may be old.
    fn store<S: Embeds<Passive<M>>>(
        &mut self,
        previous: Lsn,
        entries: &[Entry<M::Command>],
        cx: &mut Context<'_, S>,
    ) -> Lsn {
        let verified = previous.plus(entries.len() as u64);
        let matching = self.count_matching(previous, entries);
        let missing = &entries[matching..];
        if missing.is_empty() {
            return verified;
        }
        let kept = previous.plus(matching as u64);
        if kept < self.files.log.last_index() {
            self.rewind(kept, cx);
        }
        for &entry in missing {
            self.append(entry);
        }
        cx.work(cost::COMMAND * missing.len() as u64);
        self.emit_appended(cx);
        cx.point("stored");
        verified
    }

    /// How many of the entries after `previous` are already in the log.
    fn count_matching(&self, previous: Lsn, entries: &[Entry<M::Command>]) -> usize {
        if self.has(PassiveBug::NoRewind) {
            return entries.len().min((self.files.log.last_index().0 - previous.0) as usize);
        }
        let holds =
            |(entry, lsn): (&Entry<M::Command>, u64)| self.files.log.term_at(Lsn(lsn)) == Some(entry.epoch);
        entries.iter().zip(previous.next().0..).take_while(|&pair| holds(pair)).count()
    }

    /// Removes the end of the log, which the primary does not have, and its effects on the state.
    fn rewind<S: Embeds<Passive<M>>>(&mut self, kept: Lsn, cx: &mut Context<'_, S>) {
        let from = self.files.log.last();
        self.files.log.truncate(kept.next());
        if !self.has(PassiveBug::StateNotRewound) {
            self.machine = replay(&self.files.log);
        }
        cx.emit(S::event(Event::Rewound { kept: self.files.log.last(), from }));
        cx.sometimes(conditions::LOG_REWOUND, true);
        cx.point("rewound");
    }

    /// Acknowledges entries to the primary when they are durable.
    pub(super) fn acknowledge_entries<S: Embeds<Passive<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let (epoch, durable) = (self.epoch(), self.acknowledgeable());
        if let RoleState::Backup(backup) = &mut self.role
            && let (Some(primary), Some(matched)) = (backup.primary, backup.pending_ack)
            && matched <= durable
        {
            backup.pending_ack = None;
            cx.send(primary, S::message(Message::Appended { epoch, matched }));
        }
    }

    /// The position up to which entries may be acknowledged: only durable entries count.
    fn acknowledgeable(&self) -> Lsn {
        if self.has(PassiveBug::AckBeforeFsync) {
            return self.files.log.last_index();
        }
        self.files.durable()
    }
}
