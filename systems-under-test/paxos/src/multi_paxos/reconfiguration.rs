//! Reconfiguration (§3): "The current set of servers can be made part of the state and can be changed with ordinary state-machine
//! commands. We can allow a leader to get α commands ahead by letting the set of servers that execute instance i + α of the consensus
//! algorithm be specified by the state after execution of the i-th state machine command." α is the setting `window`.
//!
//! ```text
//!  instance     7           8       9       10      11                       α = 3
//!  command      remove n1   write   no-op   write   …
//!  acceptors    ╰───── n1, n2, n3 ─────╯    ╰─ n2, n3, after a new phase 1
//! ```
//!
//! The acceptors are the voters in the [`Configuration`](stormglass_kit::Configuration) of the state machine. Its learners catch up with each
//! heartbeat. Spare servers receive only heartbeats, so that they can redirect clients.

use serde::{Deserialize, Serialize};
use stormglass_kit::AdminAction;

use super::conditions;
use super::prelude::*;

/// Sets of acceptors, each with its first instance, in ascending order.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Configurations(Vec<(Index, Vec<NodeId>)>);

impl Configurations {
    pub(super) fn new(acceptors: Vec<NodeId>) -> Configurations {
        Configurations(vec![(Index::ZERO, acceptors)])
    }

    /// The acceptors of an instance that is not executed yet.
    pub(super) fn at(&self, index: Index) -> &[NodeId] {
        &self.0.iter().rfind(|(first, _)| *first <= index).expect("the current configuration is kept").1
    }

    /// The latest configuration. It may not be in effect yet.
    pub(super) fn latest(&self) -> &(Index, Vec<NodeId>) {
        self.0.last().expect("the current configuration is kept")
    }
}

impl<M: StateMachine> Replica<M> {
    /// The acceptors of the first instance that this server has not executed.
    pub(super) fn acceptors(&self) -> &[NodeId] {
        self.learner.configurations.at(self.learner.applied.next())
    }

    /// Whether a server should learn the chosen commands.
    pub(super) fn is_member(&self, server: NodeId) -> bool {
        let configuration = self.learner.machine.machine().configuration();
        configuration.is_none_or(|configuration| configuration.members().any(|member| member == server))
    }

    /// Acts on a command that was just executed, if it is an administrative one.
    pub(super) fn administer(&mut self, command: Command<M::Command>, cx: &mut impl Cx<M>) {
        let (Command::Client { op, .. } | Command::Leader(op)) = command else { return };
        let (Some(op), Some(configuration)) =
            (M::admin_op(op), self.learner.machine.machine().configuration())
        else {
            return;
        };
        if let (AdminAction::Transfer, RoleState::Leader(_), Some(successor)) =
            (op.action, &self.role, configuration.target(op))
            && successor != self.me
        {
            self.servers.iter().for_each(|&server| cx.send(server, Message::Resign { successor }));
        }
        let (index, acceptors) = (self.learner.applied, configuration.voters().collect::<Vec<_>>());
        if acceptors != self.learner.configurations.latest().1 {
            let delay =
                if self.has(MultiPaxosBug::ReconfigureAtOnce) { 1 } else { self.setup.settings.window };
            let configurations = &mut self.learner.configurations.0;
            configurations.drain(..configurations.partition_point(|(first, _)| *first <= index) - 1);
            configurations.push((index.plus(delay.into()), acceptors.clone()));
            cx.emit(Event::Reconfigured { index, acceptors });
        }
    }

    /// The leader and its followers stop ignoring candidates, and its successor does not wait for a timeout.
    pub(super) fn on_resign(&mut self, leader: NodeId, successor: NodeId, cx: &mut impl Cx<M>) {
        if self.leader == Some(leader) {
            self.become_follower(None, cx);
            if successor == self.me {
                self.take_over(cx);
            }
        }
    }

    /// A leader has promises of one set of acceptors. When it has executed all their instances, it starts again with phase 1.
    pub(super) fn enter_next_configuration(&mut self, cx: &mut impl Cx<M>) {
        if M::ADMINISTERED
            && let RoleState::Leader(leader) = &mut self.role
            && let acceptors = self.learner.configurations.at(self.learner.applied.next())
            && leader.acceptors != acceptors
        {
            if self.setup.has(MultiPaxosBug::KeepOldPromises) {
                return leader.acceptors = acceptors.to_vec();
            }
            cx.sometimes(conditions::ACCEPTORS_CHANGE, true);
            self.become_follower(None, cx);
            self.take_over(cx);
        }
    }

    /// A server that is no acceptor does not try to lead. But it may be the only one that knows who the acceptors are, so it tells them.
    pub(super) fn hand_over(&mut self, cx: &mut impl Cx<M>) {
        self.become_follower(None, cx);
        for &acceptor in self.acceptors() {
            self.send_snapshot(acceptor, cx);
        }
    }
}
