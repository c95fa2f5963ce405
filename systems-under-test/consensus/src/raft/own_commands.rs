//! Commands that the leader proposes by itself, such as the expiry of a silent session. Followers apply them like all others, so they need
//! no clock.

use stormglass_core::context::Context;
use stormglass_core::id::Address;
use stormglass_core::time::Time;
use stormglass_kit::{Contacts, Embeds, StateMachine};

use super::event::Event;
use super::part::Raft;
use super::replica::{Replica, RoleState};
use super::types::{Command, Entry, Index};

/// What a leader needs to know to propose commands by itself.
#[derive(Clone, Debug)]
pub(super) struct OwnCommands {
    contacts: Contacts,
    /// The last of these commands. The next one is due after it has been applied.
    last: Index,
}

impl OwnCommands {
    /// Nothing has been proposed. `now` is when leadership began.
    pub(super) const fn new(now: Time) -> OwnCommands {
        OwnCommands { contacts: Contacts::new(now), last: Index::ZERO }
    }

    /// The index of the last of these commands; zero if there is none.
    pub(super) const fn last(&self) -> Index {
        self.last
    }
}

impl<M: StateMachine> Replica<M> {
    /// Records a message from a client or a server.
    #[inline]
    pub(super) fn hear<S: Embeds<Raft<M>>>(&mut self, from: Address, cx: &Context<'_, S>) {
        if M::PROPOSES
            && let RoleState::Leader(leader) = &mut self.role
        {
            leader.own_commands.contacts.hear(from, cx.elapsed());
        }
    }

    /// Proposes the next command that is due.
    #[inline]
    pub(super) fn propose_due_command<S: Embeds<Raft<M>>>(&mut self, cx: &mut Context<'_, S>) {
        if !M::PROPOSES {
            return;
        }
        let RoleState::Leader(leader) = &mut self.role else {
            return;
        };
        // Until the first entry of the term is applied, the state may lack committed entries.
        if self.last_applied < leader.term_start.max(leader.own_commands.last) {
            return;
        }
        leader.own_commands.contacts.advance(cx.elapsed());
        if let Some(command) = self.machine.machine().due(&leader.own_commands.contacts) {
            leader.own_commands.last = self.log.last_index().next();
            self.propose(Command::Leader(command), cx);
        }
    }

    /// Proposes a command of the system that embeds this Raft.
    pub(super) fn on_host_command<S: Embeds<Raft<M>>>(
        &mut self,
        command: M::Command,
        cx: &mut Context<'_, S>,
    ) {
        if self.is_leader() {
            self.submit(Command::Leader(command), command, cx);
            self.persist_and_respond(cx);
        }
    }

    /// Proposes several commands of the system that embeds this Raft.
    pub(super) fn on_host_commands<S: Embeds<Raft<M>>>(
        &mut self,
        commands: &[M::Command],
        cx: &mut Context<'_, S>,
    ) {
        if M::ADMINISTERED {
            commands.iter().for_each(|&command| self.on_host_command(command, cx));
        } else if self.is_leader() && !commands.is_empty() {
            let (term, first) = (self.term(), self.log.last_index().next());
            for &command in commands {
                self.log.append(Entry { term, command: Command::Leader(command) });
            }
            cx.emit(S::event(Event::Appended { first, last: self.log.last_index() }));
            self.replicate(cx);
            self.persist_and_respond(cx);
        }
    }
}
