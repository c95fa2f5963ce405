//! Every server is a learner: it learns which commands are chosen, and executes them in order (§2.3, §3).

use serde::{Deserialize, Serialize};
use stormglass_core::random::mix;
use stormglass_kit::{Configuration, ExactlyOnce};

use super::conditions;
use super::prelude::*;
use super::reconfiguration::Configurations;

/// The result of the commands that a server has executed. A snapshot contains all of it.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(bound = "")]
pub(super) struct Learner<M: StateMachine> {
    pub(super) applied: Index,
    pub(super) machine: ExactlyOnce<M>,
    pub(super) configurations: Configurations,
    /// A hash of the executed commands.
    commands_digest: u64,
}

impl<M: StateMachine> Learner<M> {
    pub(super) fn new(servers: &[NodeId], settings: &Settings) -> Learner<M> {
        let configuration = Configuration::new(servers, settings.spares as usize);
        let configurations = Configurations::new(configuration.voters().collect());
        let machine = ExactlyOnce::new(M::default().with_configuration(configuration));
        Learner { applied: Index::ZERO, machine, configurations, commands_digest: 0 }
    }

    /// Decodes the state in a snapshot; `None` if it is invalid.
    pub(super) fn restore(state: &[u8]) -> Option<Learner<M>> {
        postcard::from_bytes(state).ok()
    }

    pub(super) fn digest(&self) -> u64 {
        mix(mix(self.commands_digest, self.machine.digest()), self.configurations.latest().0.0)
    }
}

impl<M: StateMachine> Replica<M> {
    /// Handles a heartbeat. It promises nothing, so the response need not wait for the disk.
    pub(super) fn on_heartbeat(
        &mut self,
        leader: NodeId,
        ballot: Ballot,
        chosen: Index,
        cx: &mut impl Cx<M>,
    ) {
        if ballot < self.acceptor.memory.promised {
            return self.refuse(leader, cx);
        }
        self.follow(leader, cx);
        self.learn(ballot, chosen, cx);
        let known = self.acceptor.memory.chosen;
        let missing = (known < chosen).then(|| known.next());
        if missing.is_some_and(|index| self.acceptor.memory.accepted.contains_key(&index)) {
            cx.sometimes(conditions::OTHER_BALLOT_HELD, true);
        }
        cx.send(leader, Message::Following { ballot, missing });
    }

    /// The leader of `ballot` knows that the commands up to `chosen` are chosen. This server knows such a command if it has accepted it
    /// from this leader: an older proposal for the same instance can have another command.
    pub(super) fn learn(&mut self, ballot: Ballot, chosen: Index, cx: &mut impl Cx<M>) {
        while self.acceptor.memory.chosen < chosen && self.knows_next(ballot) {
            self.acceptor.memory.chosen = self.acceptor.memory.chosen.next();
        }
        self.apply(cx);
    }

    /// Whether this server knows the next chosen command.
    fn knows_next(&self, ballot: Ballot) -> bool {
        match self.acceptor.memory.accepted.get(&self.acceptor.memory.chosen.next()) {
            None => self.has(MultiPaxosBug::LearnOverGap),
            Some(_) if self.has(MultiPaxosBug::LearnOldProposal) => true,
            Some(proposal) => proposal.ballot == ballot,
        }
    }

    /// Executes the chosen commands in order. The leader replies to their clients, and sends the notices of the state machine.
    pub(super) fn apply(&mut self, cx: &mut impl Cx<M>) {
        while self.learner.applied < self.acceptor.memory.chosen {
            self.learner.applied = self.learner.applied.next();
            // Only with a planted bug is there no command.
            let accepted = self.acceptor.memory.accepted.get(&self.learner.applied);
            let command = accepted.map_or(Command::Noop, |proposal| proposal.command);
            cx.work(cost::COMMAND);
            let answer = self.execute(command);
            if M::ADMINISTERED && self.learner.machine.executed() {
                self.administer(command, cx);
            }
            if let (Command::Client { client, sequence, .. }, Some(ret)) = (command, answer)
                && matches!(self.role, RoleState::Leader(_))
            {
                cx.point("before-reply");
                cx.send(client, Message::Reply { sequence, ret });
            }
            self.learner.commands_digest =
                command.encode(0).into_iter().fold(self.learner.commands_digest, mix);
            cx.emit(Event::Applied { index: self.learner.applied, digest: self.learner.digest() });
            if self.learner.machine.executed() {
                let notices = self.learner.machine.machine().notices();
                cx.executed(self.learner.applied, command, answer, notices);
                if let RoleState::Leader(_) = self.role {
                    notices.iter().for_each(|&(to, notice)| cx.send(to, Message::Notice(notice)));
                }
            }
        }
    }

    /// Executes a client's operation only once, even if it was chosen in several instances.
    fn execute(&mut self, command: Command<M::Command>) -> Option<M::Answer> {
        if self.has(MultiPaxosBug::NoDedupe)
            && let Command::Client { op, .. } = command
        {
            return Some(self.learner.machine.apply_again(op));
        }
        self.learner.machine.apply(self.learner.applied, command)
    }
}
