//! Servers apply committed entries in order, each one once (§5.3). Then the leader replies to the client.

use stormglass_core::context::Context;
use stormglass_core::cost;
use stormglass_core::random::mix;
use stormglass_kit::{Embeds, StateMachine};

use super::bugs::RaftBug;
use super::event::Event;
use super::message::Message;
use super::part::Raft;
use super::replica::{Replica, RoleState};
use super::types::{Command, Entry, Index};

impl<M: StateMachine> Replica<M> {
    /// "If commitIndex > lastApplied: increment lastApplied, apply log[lastApplied] to state machine"
    /// (Figure 2, "All Servers").
    #[inline]
    pub(super) fn apply<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        while self.last_applied < self.commit_index {
            let index = self.last_applied.next();
            let (Some(&entry), Some(log_digest)) = (self.log.entry(index), self.log.digest(index)) else {
                break;
            };
            let result = self.execute(index, entry.command);
            cx.work(cost::COMMAND);
            self.last_applied = index;
            cx.emit(S::event(Event::Applied { index, digest: mix(log_digest, self.machine.digest()) }));
            if self.machine.executed()
                && let Some(event) =
                    S::executed(index, entry.command, result, self.machine.machine().notices())
            {
                cx.emit(event);
            }
            self.reply(&entry, result, cx);
            self.send_notices(cx);
            if M::ADMINISTERED {
                self.start_handover(&entry, cx.elapsed());
            }
        }
        if self.setup.settings.snapshot_after > 0 {
            self.compact_log(cx);
        }
        if matches!(&self.role, RoleState::Leader(leader) if !leader.reads.is_empty()) {
            self.serve_reads(cx);
        }
    }

    /// Executes a client's operation only once, even if the log contains it several times (§8).
    fn execute(&mut self, index: Index, command: Command<M::Command>) -> Option<M::Answer> {
        if let (Command::Client { op, .. }, true) = (command, self.has(RaftBug::NoDedupe)) {
            return Some(self.machine.apply_again(op));
        }
        self.machine.apply(index, command)
    }

    /// Sends the notices of the state machine.
    #[inline]
    fn send_notices<S: Embeds<Raft<M>>>(&self, cx: &mut Context<'_, S>) {
        if self.machine.executed() && self.is_leader() {
            for &(to, answer) in self.machine.machine().notices() {
                cx.send(to, S::message(Message::Notice { answer }));
            }
        }
    }

    /// Replies to the client if this leader added the entry in the current term. Otherwise the client retries, and a later leader
    /// finds the result in the client's session.
    fn reply<S: Embeds<Raft<M>>>(
        &self,
        entry: &Entry<M::Command>,
        result: Option<M::Answer>,
        cx: &mut Context<'_, S>,
    ) {
        if let (Command::Client { client, sequence, .. }, Some(ret)) = (entry.command, result)
            && matches!(self.role, RoleState::Leader(_))
            && entry.term == self.term()
        {
            cx.point("before-reply");
            cx.send(client, S::message(Message::Reply { sequence, ret }));
        }
    }
}
