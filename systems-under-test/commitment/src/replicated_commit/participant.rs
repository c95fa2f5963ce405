//! A node of a shard. The leader puts the coordinator's commands into the log, and answers when they are committed.
//!
//! Requests are only in the leader's memory. The coordinator repeats them to the next leader.

use stormglass_consensus::raft::{Raft, Term};
use stormglass_core::context::Context;
use stormglass_core::id::NodeId;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::Protocol;
use stormglass_state_machines::Transaction;

use super::bugs::ReplicatedCommitBug;
use super::conditions;
use super::event::Event;
use super::layout::Layout;
use super::message::Message;
use super::shard::{Shard, ShardCommand};
use super::system::ReplicatedCommit;
use super::types::Status;
use crate::bank::{Refusal, Vote};

/// A node of a shard.
#[derive(Clone, Debug)]
pub(super) struct Participant {
    system: ReplicatedCommit,
    pub(super) raft: Raft<Shard>,
    /// The unanswered request of each transaction.
    requests: SortedMap<Transaction, Request>,
}

#[derive(Clone, Copy, Debug)]
struct Request {
    from: NodeId,
    command: ShardCommand,
    /// The term in which this node has proposed the command.
    proposed: Option<Term>,
}

impl Participant {
    pub(super) fn new(system: ReplicatedCommit, me: NodeId, layout: &Layout) -> Participant {
        let shard = layout.shard_of(me);
        let initial = Shard::new(&system, layout.accounts_of(shard, system.settings().accounts));
        let raft = Raft::new(system.shard_setup(), me, layout.nodes(shard)).starting_from(initial);
        Participant { system, raft, requests: SortedMap::new() }
    }

    pub(super) fn on_request(&mut self, from: NodeId, command: ShardCommand) {
        let (ShardCommand::Prepare { txn, .. } | ShardCommand::Finish { txn, .. }) = command;
        let new = Request { from, command, proposed: None };
        let request = self.requests.entry(txn).or_insert(new);
        if request.command == command {
            request.from = from;
        } else if let ShardCommand::Finish { .. } = command {
            *request = new;
        }
    }

    /// Runs after every input: proposes the requests that wait for no lock, and answers those that are committed.
    pub(super) fn advance(&mut self, cx: &mut Context<'_, ReplicatedCommit>) {
        if self.requests.is_empty() {
            return;
        }
        let mut requests = std::mem::take(&mut self.requests);
        let Some(term) = self.raft.leads() else { return };
        requests.retain(|_, request| {
            if self.answer(*request, cx) {
                return false;
            }
            if request.proposed != Some(term) && !self.waits_for_lock(request.command) {
                request.proposed = Some(term);
                self.raft.propose(request.command, cx);
            }
            true
        });
        self.requests = requests;
    }

    fn waits_for_lock(&self, command: ShardCommand) -> bool {
        let ShardCommand::Prepare { op, .. } = command else { return false };
        self.raft.machine().is_some_and(|shard| shard.is_locked(op))
    }

    /// Answers a request from the committed state. Returns false if that has no answer yet.
    fn answer(&self, request: Request, cx: &mut Context<'_, ReplicatedCommit>) -> bool {
        let Some(shard) = self.raft.machine() else { return false };
        let early = |bug| request.proposed.is_some() && self.system.has(bug);
        match request.command {
            ShardCommand::Prepare { txn, op } => {
                let vote = match shard.status(txn) {
                    None if early(ReplicatedCommitBug::VoteNotReplicated) => Vote::Yes(shard.balances(op)),
                    None => return false,
                    Some(Status::Open) => Vote::Yes(shard.balances(op)),
                    Some(Status::Aborted) => {
                        if request.proposed.is_none() {
                            cx.sometimes(conditions::PREPARE_AFTER_ABORT, true);
                        }
                        Vote::No(Refusal::Busy)
                    }
                    Some(Status::Declined) => Vote::No(Refusal::Declined),
                    // The coordinator needs no vote any more, and the balances may have changed.
                    Some(Status::Committed) => {
                        cx.sometimes(conditions::PREPARE_AFTER_COMMIT, true);
                        return true;
                    }
                };
                if let Vote::Yes(_) = vote {
                    cx.emit(Event::VotedYes { txn });
                }
                cx.send(request.from, Message::Voted { txn, vote });
                cx.point("voted");
            }
            ShardCommand::Finish { txn, outcome } => {
                let finished = match shard.status(txn) {
                    None => {
                        cx.sometimes(conditions::UNKNOWN_FINISH, true);
                        outcome != Status::Committed && self.system.has(ReplicatedCommitBug::ZombiePrepare)
                    }
                    Some(Status::Open) => early(ReplicatedCommitBug::FinishNotReplicated),
                    Some(_) => true,
                };
                if !finished {
                    return false;
                }
                cx.send(request.from, Message::Finished { txn });
            }
        }
        true
    }
}
