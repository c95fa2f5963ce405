//! A node: a member of one shard, and perhaps of the coordinator. Each has its own Raft, with its own folder on the disk.

use stormglass_consensus::raft::Raft;
use stormglass_core::prelude::*;
use stormglass_kit::{Command, Embeds, Index, Protocol};
use stormglass_state_machines::Transaction;

use super::coordinator::Coordinator;
use super::decisions::{DecisionCommand, Decisions};
use super::event::Event;
use super::layout::{COORDINATORS, Layout};
use super::message::{Message, Timer};
use super::participant::Participant;
use super::shard::{Shard, ShardCommand};
use super::system::ReplicatedCommit;
use super::types::Status;

/// The role of a node that leads its shard, but not the coordinator.
pub(super) const SHARD_LEADER: Role = Role("shard-leader");

/// A node of the bank.
#[derive(Clone, Debug)]
pub struct GroupNode {
    participant: Participant,
    coordinator: Option<Coordinator>,
}

impl GroupNode {
    pub(super) fn new(system: ReplicatedCommit, id: NodeId, cluster: &Cluster) -> GroupNode {
        let (layout, group) = (Layout::new(system.settings().shards, cluster), COORDINATORS.nodes(cluster));
        GroupNode {
            participant: Participant::new(system, id, &layout),
            coordinator: group.contains(&id).then(|| Coordinator::new(system, id, group, layout)),
        }
    }

    fn advance(&mut self, cx: &mut Context<'_, ReplicatedCommit>) {
        self.participant.advance(cx);
        if let Some(coordinator) = &mut self.coordinator {
            coordinator.advance(cx);
        }
    }
}

impl Node<ReplicatedCommit> for GroupNode {
    fn on_start(&mut self, cx: &mut Context<'_, ReplicatedCommit>) {
        self.participant.raft.on_start(cx);
        if let Some(coordinator) = &mut self.coordinator {
            coordinator.raft.on_start(cx);
        }
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, ReplicatedCommit>) {
        // Raft reports its own work.
        if !matches!(message, Message::Shard(_) | Message::Coordinator(_)) {
            cx.work(cost::MESSAGE);
        }
        match (message, from, &mut self.coordinator) {
            (Message::Shard(message), ..) => self.participant.raft.on_message(from, message, cx),
            (Message::Execute(command), Address::Node(from), _) => self.participant.on_request(from, command),
            (Message::Coordinator(message), _, Some(coordinator)) => {
                coordinator.raft.on_message(from, message, cx);
            }
            (Message::Request { sequence, op }, Address::Client(client), Some(coordinator)) => {
                coordinator.on_request(client, sequence, op, cx);
            }
            (Message::Voted { txn, vote }, Address::Node(from), Some(coordinator)) => {
                coordinator.on_vote(from, txn, vote, cx);
            }
            (Message::Finished { txn }, Address::Node(from), Some(coordinator)) => {
                coordinator.on_finished(from, txn);
            }
            _ => {}
        }
        self.advance(cx);
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, ReplicatedCommit>) {
        match (timer, &mut self.coordinator) {
            (Timer::Shard(timer), _) => self.participant.raft.on_timer(timer, cx),
            (Timer::Coordinator(timer), Some(coordinator)) => coordinator.raft.on_timer(timer, cx),
            (Timer::Resend, Some(coordinator)) => coordinator.on_resend_timer(cx),
            _ => {}
        }
        self.advance(cx);
    }

    fn on_synced(
        &mut self,
        sync: SyncId,
        result: Result<(), DiskError>,
        cx: &mut Context<'_, ReplicatedCommit>,
    ) {
        self.participant.raft.on_synced(sync, &result, cx);
        if let Some(coordinator) = &mut self.coordinator {
            coordinator.raft.on_synced(sync, &result, cx);
        }
        self.advance(cx);
    }

    fn awaits(&self) -> Option<Awaited> {
        self.participant.raft.awaits().or_else(|| {
            let coordinator = self.coordinator.as_ref()?;
            coordinator.raft.awaits().or_else(|| coordinator.awaits())
        })
    }

    /// Leaders and candidates are those of the coordinator.
    fn role(&self) -> Role {
        let coordinator =
            self.coordinator.as_ref().map_or(Role::FOLLOWER, |coordinator| coordinator.raft.role());
        match (coordinator, self.participant.raft.role()) {
            (_, Role::STOPPED) => Role::STOPPED,
            (Role::FOLLOWER, Role::LEADER) => SHARD_LEADER,
            _ => coordinator,
        }
    }
}

impl Embeds<Raft<Decisions>> for ReplicatedCommit {
    const FOLDER: &'static str = "coordinator/";

    stormglass_kit::embed!(Raft<Decisions>: Message::Coordinator, Timer::Coordinator, Event::Coordinator);

    fn part_of(node: &GroupNode) -> Option<&Raft<Decisions>> {
        Some(&node.coordinator.as_ref()?.raft)
    }

    fn executed(
        _index: Index,
        command: Command<DecisionCommand>,
        _answer: Option<Transaction>,
        _notices: &[(Address, Transaction)],
    ) -> Option<Event> {
        let Command::Leader(command) = command else { return None };
        Some(Event::CoordinatorExecuted(command))
    }
}

impl Embeds<Raft<Shard>> for ReplicatedCommit {
    const FOLDER: &'static str = "shard/";

    stormglass_kit::embed!(Raft<Shard>: Message::Shard, Timer::Shard, Event::Shard);

    fn part_of(node: &GroupNode) -> Option<&Raft<Shard>> {
        Some(&node.participant.raft)
    }

    fn executed(
        _index: Index,
        command: Command<ShardCommand>,
        _answer: Option<Status>,
        _notices: &[(Address, Status)],
    ) -> Option<Event> {
        let Command::Leader(command) = command else { return None };
        Some(Event::ShardExecuted(command))
    }
}
