//! Atomic commitment as defined by Bernstein, Hadzilacos and Goodman (*Concurrency Control and Recovery in Database
//! Systems*, 1987, section 7.3). It covers decisions that are on disk or that a node acts on.
//!
//! ```text
//! AC1  All processes that reach a decision reach the same one.
//! AC2  A process cannot reverse its decision after it has reached one.
//! AC3  Commit can only be decided if all processes voted yes.
//! AC4  If all voted yes and nothing failed, the decision is commit.
//! AC5  Once all failures are repaired for long enough, all processes decide.
//! ```
//!
//! AC4 is checked at the coordinator: it must not abort a transaction after a yes from every participant. AC5 is
//! checked at the end, and only if the coordinator is up, because participants that have voted yes may be blocked
//! without it.

use std::fmt::Display;

use stormglass_core::coverage::Coverage;
use stormglass_core::id::NodeId;
use stormglass_core::monitor::{Monitor, View};
use stormglass_core::sorted::{SortedMap, SortedSet};
use stormglass_core::system::{Node, Role};
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::{Verdict, Violation};

use super::{Commitment, Journals, Step};
use crate::bank::Decision;

/// Tracks the votes and decisions of every transaction. `T` is the id of a transaction.
#[derive(Clone, Debug)]
pub(crate) struct AtomicCommitment<T> {
    recovery: Duration,
    journals: Journals,
    transactions: SortedMap<T, Transaction>,
    judged: u64,
    excused: u64,
}

#[derive(Clone, Debug, Default)]
struct Transaction {
    participants: Vec<NodeId>,
    /// The participants whose disk holds a prepared record.
    prepared: SortedSet<NodeId>,
    /// Since when each participant may be blocked. A delayed PREPARE can cause a vote long after the others.
    voted: SortedMap<NodeId, Time>,
    decisions: SortedMap<NodeId, Decision>,
}

impl<T: Copy + Ord + Display> AtomicCommitment<T> {
    /// Once all faults are over, no participant may stay blocked for longer than `recovery`.
    pub(crate) fn new(recovery: Duration) -> AtomicCommitment<T> {
        AtomicCommitment {
            recovery,
            journals: Journals::default(),
            transactions: SortedMap::new(),
            judged: 0,
            excused: 0,
        }
    }

    /// Processes the records that have reached the disk of a node.
    fn read<S: Commitment<TxnId = T>>(&mut self, at: Time, node: NodeId, world: &dyn View<S>) -> Verdict {
        let mut verdict = Verdict::Ok;
        for step in self.journals.new_records(node, world, S::recorded) {
            verdict = verdict.and(match step {
                Step::VotedYes(txn) => {
                    let transaction = self.transactions.entry(txn).or_default();
                    transaction.prepared.insert(node);
                    // A participant that crashes before it sends the vote is in doubt too.
                    transaction.voted.entry(node).or_insert(at);
                    Verdict::Ok
                }
                Step::Decided(txn, decision) | Step::DecidedUnanimously(txn, decision) => {
                    self.decided(at, node, txn, decision)
                }
                Step::Begun(..) => Verdict::Ok,
            });
        }
        verdict
    }

    /// AC1 and AC2.
    fn decided(&mut self, at: Time, node: NodeId, txn: T, decision: Decision) -> Verdict {
        self.judged += 1;
        let transaction = self.transactions.entry(txn).or_default();
        if let Some(before) = transaction.decisions.insert(node, decision)
            && before != decision
        {
            return violated(
                at,
                txn,
                format!("AC2: {node} decided {before}, and {decision} after that"),
                transaction,
            );
        }
        match transaction.decisions.iter().find(|(_, other)| **other != decision) {
            Some((other, theirs)) => {
                let summary = format!("AC1: {node} decided {decision}, but {other} decided {theirs}");
                violated(at, txn, summary, transaction)
            }
            None => Verdict::Ok,
        }
    }

    /// AC3.
    fn unanimous(&self, at: Time, node: NodeId, txn: T) -> Verdict {
        let Some(transaction) = self.transactions.get(&txn) else {
            return Verdict::Ok;
        };
        match transaction.participants.iter().find(|name| !transaction.prepared.contains(name)) {
            Some(missing) => {
                let summary =
                    format!("AC3: {node} decided commit, but the disk of {missing} holds no yes vote");
                violated(at, txn, summary, transaction)
            }
            None => Verdict::Ok,
        }
    }
}

impl<S: Commitment> Monitor<S> for AtomicCommitment<S::TxnId> {
    fn name(&self) -> &'static str {
        "atomic-commitment"
    }

    fn about(&self) -> &'static str {
        "AC1 to AC5: each transaction has one final decision, commits only after a durable yes of all participants, and blocks none forever"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &S::Event, world: &dyn View<S>) -> Verdict {
        let verdict = self.read(at, node, world);
        verdict.and(match S::reported(event) {
            Some(Step::Begun(txn, participants)) => {
                self.transactions.entry(txn).or_default().participants = participants.to_vec();
                Verdict::Ok
            }
            Some(Step::VotedYes(txn)) => {
                self.transactions.entry(txn).or_default().voted.entry(node).or_insert(at);
                Verdict::Ok
            }
            Some(Step::Decided(txn, decision)) => self.decided(at, node, txn, decision),
            Some(Step::DecidedUnanimously(txn, Decision::Abort)) => {
                self.judged += 1;
                let transaction = self.transactions.entry(txn).or_default();
                violated(
                    at,
                    txn,
                    format!("AC4: {node} decided abort, although every participant had voted yes"),
                    transaction,
                )
            }
            Some(Step::DecidedUnanimously(txn, Decision::Commit)) => {
                let verdict = self.decided(at, node, txn, Decision::Commit);
                let peers: Vec<NodeId> = world.cluster().peers(node).collect();
                let verdict =
                    peers.into_iter().fold(verdict, |verdict, peer| verdict.and(self.read(at, peer, world)));
                verdict.and(self.unanimous(at, node, txn))
            }
            None => Verdict::Ok,
        })
    }

    fn on_end(&mut self, at: Time, world: &dyn View<S>) -> Verdict {
        let nodes = world.cluster().nodes().to_vec();
        let mut verdict = Verdict::Ok;
        for &node in &nodes {
            verdict = verdict.and(self.read(at, node, world));
        }
        let serves = |node: NodeId| world.node(node).is_some_and(|node| node.role() != Role::STOPPED);
        let coordinator_serves = serves(nodes[0]);
        for &node in &nodes {
            for txn in world.node(node).map(S::undecided).unwrap_or_default() {
                let Some(transaction) = self.transactions.get(&txn) else { continue };
                let Some(&voted) = transaction.voted.get(&node) else { continue };
                if coordinator_serves && at.since(voted) > self.recovery {
                    self.judged += 1;
                    let summary = format!("AC5: all faults are over, but {node} never decided");
                    let blocked = violated(at, txn, summary, transaction);
                    verdict = verdict.and(blocked.after_settling(at, self.recovery, &world.faults()));
                } else {
                    self.excused += 1;
                }
            }
        }
        verdict
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("decisions", self.judged, self.excused))
    }
}

fn violated(at: Time, txn: impl Display, summary: String, transaction: &Transaction) -> Verdict {
    let mut evidence: Vec<String> = Vec::new();
    for name in &transaction.participants {
        let vote = if transaction.prepared.contains(name) {
            "a yes is on its disk"
        } else {
            "no yes is on its disk"
        };
        let decision =
            transaction.decisions.get(name).map_or("undecided".to_owned(), |one| format!("decided {one}"));
        evidence.push(format!("{name}: {vote}; {decision}"));
    }
    let subject = Some(txn.to_string());
    Violation { subject, at: Some(at), evidence, ..Violation::new("atomic-commitment", summary) }.into()
}
