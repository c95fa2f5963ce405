//! The invariants of atomic commitment, checked against the commands that the groups have committed.
//!
//! The monitors of Raft check that committed commands are durable, in every group.

mod locks_released;

use stormglass_consensus::raft::Raft;
use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::violation;
use stormglass_kit::{Group, Protocol, merge_monitors};
use stormglass_state_machines::Transaction;

use super::decisions::{DecisionCommand, Decisions};
use super::event::Event;
use super::layout::{COORDINATORS, Layout};
use super::settings::Settings;
use super::shard::{Shard, ShardCommand};
use super::system::ReplicatedCommit;
use super::types::Status;
use crate::bank::ParticipantSet;

/// New monitors for one run.
pub(super) fn all(settings: &Settings) -> Vec<Box<dyn Monitor<ReplicatedCommit>>> {
    let Settings { shards, raft, .. } = *settings;
    let mut monitors = Raft::<Decisions>::monitors(&raft, &COORDINATORS);
    for shard in 0..shards {
        monitors.extend(Raft::<Shard>::monitors(&raft, &Group::shard(shard, shards)));
    }
    let mut monitors = merge_monitors(monitors);
    monitors.push(Box::new(AtomicCommitment { shards, ..AtomicCommitment::default() }));
    monitors.push(Box::new(BegunOnce::default()));
    monitors.push(Box::new(locks_released::LocksReleased::new(settings)));
    monitors
}

/// Tracks the votes and the decision of every transaction.
#[derive(Clone, Default)]
struct AtomicCommitment {
    shards: usize,
    layout: Option<Layout>,
    transactions: SortedMap<Transaction, Progress>,
    forgotten: Transaction,
    judged: u64,
}

#[derive(Clone, Default)]
struct Progress {
    participants: ParticipantSet,
    /// The shards whose log has a `Prepare`.
    prepared: ParticipantSet,
    voted_yes: ParticipantSet,
    /// The shards whose log has a `Finish`.
    finished: ParticipantSet,
    /// The first decision in the log of the coordinator.
    decision: Option<Status>,
}

impl Progress {
    fn vote_yes(&mut self, shard: usize) -> Option<String> {
        self.voted_yes.insert(shard);
        (!self.prepared.contains(shard))
            .then(|| format!("shard {shard} voted yes before it had replicated its vote"))
    }

    fn decide(&mut self, outcome: Status) -> Option<String> {
        if *self.decision.get_or_insert(outcome) != Status::Committed {
            return None;
        }
        let shard = first_missing(self.participants, self.voted_yes)?;
        Some(format!("AC3: the coordinator committed, but shard {shard} has not voted yes"))
    }

    fn act_on(&self, node: NodeId, outcome: Status) -> Option<String> {
        let decision = self.decision.unwrap_or(Status::Open);
        (decision != outcome).then(|| {
format!("AC1: {node} treats the transaction as {outcome}, but in the coordinator's log it is {decision}")
})
    }

    /// The violation if the coordinator has forgotten this transaction.
    fn orphaned(&self) -> Option<String> {
        let shard = first_missing(self.voted_yes, self.finished)?;
        Some(format!("AC5: the coordinator has forgotten the transaction, but shard {shard} holds its locks"))
    }
}

impl Monitor<ReplicatedCommit> for AtomicCommitment {
    fn name(&self) -> &'static str {
        "atomic-commitment"
    }

    fn about(&self) -> &'static str {
        "each transaction has one replicated decision, commits only after a replicated yes of all its shards, and is not forgotten while it holds locks"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event,
        world: &dyn View<ReplicatedCommit>,
    ) -> Verdict {
        let layout = self.layout.get_or_insert_with(|| Layout::new(self.shards, world.cluster()));
        let transactions = &mut self.transactions;
        let (txn, wrong) = match *event {
            Event::Preparing { txn, op, .. } => {
                transactions.entry(txn).or_default().participants = layout.participants(op);
                return Verdict::Ok;
            }
            Event::ShardExecuted(ShardCommand::Prepare { txn, .. }) => {
                transactions.entry(txn).or_default().prepared.insert(layout.shard_of(node));
                return Verdict::Ok;
            }
            Event::VotedYes { txn } => {
                let progress = transactions.entry(txn).or_default();
                let early = progress.vote_yes(layout.shard_of(node));
                (txn, if txn <= self.forgotten { progress.orphaned() } else { early })
            }
            Event::CoordinatorExecuted(DecisionCommand::Decide { txn, outcome }) => {
                (txn, transactions.entry(txn).or_default().decide(outcome))
            }
            Event::Announced { txn, outcome } => {
                (txn, transactions.entry(txn).or_default().act_on(node, outcome))
            }
            Event::ShardExecuted(ShardCommand::Finish { txn, outcome }) => {
                let progress = transactions.entry(txn).or_default();
                progress.finished.insert(layout.shard_of(node));
                (txn, progress.act_on(node, outcome))
            }
            Event::CoordinatorExecuted(DecisionCommand::Forget { through }) if through > self.forgotten => {
                let mut forgotten =
                    transactions.range(std::mem::replace(&mut self.forgotten, through)..=through);
                let orphan = forgotten.find(|(_, progress)| progress.orphaned().is_some());
                orphan.map_or((through, None), |(&txn, progress)| (txn, progress.orphaned()))
            }
            _ => return Verdict::Ok,
        };
        self.judged += 1;
        wrong.map_or(Verdict::Ok, |summary| violation(self.name(), at, format!("transaction {txn}"), summary))
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("transaction steps", self.judged, 0))
    }
}

/// Tracks the transaction of every request.
#[derive(Clone, Default)]
struct BegunOnce {
    begun: SortedMap<(u64, ClientId), Transaction>,
    judged: u64,
}

impl Monitor<ReplicatedCommit> for BegunOnce {
    fn name(&self) -> &'static str {
        "begun-once"
    }

    fn about(&self) -> &'static str {
        "a request has one transaction, however often its client repeats it"
    }

    fn on_event(
        &mut self,
        at: Time,
        _node: NodeId,
        event: &Event,
        _world: &dyn View<ReplicatedCommit>,
    ) -> Verdict {
        let Event::Preparing { txn, client, sequence, op } = *event else { return Verdict::Ok };
        self.judged += 1;
        let first = *self.begun.entry((sequence, client)).or_insert(txn);
        if first == txn {
            return Verdict::Ok;
        }
        violation(
            self.name(),
            at,
            format!("transaction {txn}"),
            format!("`{op}` of {client} has already begun as transaction {first}"),
        )
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("requests", self.judged, 0))
    }
}

/// The first shard of `expected` that is not in `found`.
fn first_missing(expected: ParticipantSet, found: ParticipantSet) -> Option<u32> {
    let missing = expected.0 & !found.0;
    (missing != 0).then(|| missing.trailing_zeros())
}
