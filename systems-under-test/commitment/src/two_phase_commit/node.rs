//! A node: the coordinator or a participant, once it has read its disk.

use stormglass_core::prelude::*;
use stormglass_kit::Boot;

use super::TwoPhaseCommit;
use super::coordinator::Coordinator;
use super::event::Event;
use super::message::Message;
use super::participant::Participant;
use crate::bank::Timer;

/// A node of the bank.
#[derive(Clone, Debug)]
pub struct CommitNode {
    bank: TwoPhaseCommit,
    id: NodeId,
    cluster: Cluster,
    state: Boot<State>,
}

#[derive(Clone, Debug)]
enum State {
    Coordinator(Coordinator),
    Participant(Participant),
}

impl CommitNode {
    pub(super) fn new(bank: TwoPhaseCommit, id: NodeId, cluster: &Cluster) -> CommitNode {
        CommitNode { bank, id, cluster: cluster.clone(), state: Boot::Unread }
    }

    /// The participant's state, for monitors.
    pub(super) fn participant(&self) -> Option<&Participant> {
        match &self.state {
            Boot::Running(State::Participant(participant)) => Some(participant),
            _ => None,
        }
    }

    fn recover(&mut self, cx: &mut Context<'_, TwoPhaseCommit>) {
        let recovered = if self.id == self.cluster.nodes()[0] {
            Coordinator::recover(self.bank, &self.cluster, cx).map(State::Coordinator)
        } else {
            Participant::recover(self.bank, self.id, &self.cluster, cx).map(State::Participant)
        };
        self.state = Boot::after(recovered, Timer::Disk, Event::Unreadable, cx);
    }

    /// The coordinator's state, for monitors.
    pub(super) fn coordinator(&self) -> Option<&Coordinator> {
        match &self.state {
            Boot::Running(State::Coordinator(coordinator)) => Some(coordinator),
            _ => None,
        }
    }
}

impl Node<TwoPhaseCommit> for CommitNode {
    fn on_start(&mut self, cx: &mut Context<'_, TwoPhaseCommit>) {
        self.recover(cx);
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, TwoPhaseCommit>) {
        cx.work(cost::MESSAGE);
        match &mut self.state {
            Boot::Running(State::Coordinator(coordinator)) => coordinator.on_message(from, message, cx),
            Boot::Running(State::Participant(participant)) => participant.on_message(&message, cx),
            Boot::Unread | Boot::Unreadable => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, TwoPhaseCommit>) {
        match &mut self.state {
            Boot::Running(State::Coordinator(coordinator)) => coordinator.on_timer(timer, cx),
            Boot::Running(State::Participant(participant)) => participant.on_timer(timer, cx),
            Boot::Unread => self.recover(cx),
            Boot::Unreadable => {}
        }
    }

    fn on_synced(
        &mut self,
        sync: SyncId,
        result: Result<(), DiskError>,
        cx: &mut Context<'_, TwoPhaseCommit>,
    ) {
        match &mut self.state {
            Boot::Running(State::Coordinator(coordinator)) => coordinator.on_synced(sync, &result, cx),
            Boot::Running(State::Participant(participant)) => participant.on_synced(sync, &result, cx),
            Boot::Unread | Boot::Unreadable => {}
        }
    }

    /// The coordinator is the leader, so faults can target it.
    fn role(&self) -> Role {
        match &self.state {
            Boot::Unreadable => Role::STOPPED,
            _ if self.id == self.cluster.nodes()[0] => Role::LEADER,
            _ => Role::FOLLOWER,
        }
    }

    fn awaits(&self) -> Option<Awaited> {
        match &self.state {
            Boot::Running(State::Coordinator(coordinator)) => coordinator.awaits(),
            Boot::Running(State::Participant(participant)) => participant.awaits(),
            Boot::Unread | Boot::Unreadable => None,
        }
    }
}
