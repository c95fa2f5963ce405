//! A coordinator leads a transaction from phase to phase. It has nothing on disk: what it has achieved is on the disks of
//! the sites.
//!
//! Every node can coordinate. A coordinator that does not get enough answers gives up without a decision. The
//! participants notice the silence, and one of them becomes the backup coordinator.

use stormglass_core::cluster::Cluster;
use stormglass_core::id::{Address, NodeId};
use stormglass_core::numbered::sort_by;
use stormglass_core::op::bank::{BankOp, BankRet};
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;

use super::bugs::ThreePhaseBug;
use super::conditions;
use super::event::Event;
use super::message::Message;
use super::termination::Sites;
use super::types::{Election, Report, SiteState, Transaction, TxnId};
use super::{Cx, ThreePhaseCommit};
use crate::bank::{Decision, Refusal, Vote};

/// The transactions that a node coordinates.
#[derive(Clone, Debug)]
pub(super) struct Coordinator {
    bank: ThreePhaseCommit,
    me: NodeId,
    sites: Sites,
    running: SortedMap<TxnId, Running>,
}

/// A transaction before the decision.
#[derive(Clone, Debug)]
struct Running {
    transaction: Transaction,
    election: Election,
    phase: Phase,
    /// When the phase began.
    since: Time,
    /// The participants that have voted yes, with the balances that they have read.
    yes: SortedMap<NodeId, Vec<(u64, i64)>>,
    /// The answers of this phase.
    answers: SortedMap<NodeId, Report>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    /// Phase 1: participants vote.
    Voting,
    /// The termination protocol: sites report their states to this backup coordinator.
    Collecting,
    /// Phase 2: sites get ready for a decision.
    Proposing(Decision),
}

impl Coordinator {
    pub(super) fn new(bank: ThreePhaseCommit, me: NodeId, cluster: &Cluster) -> Coordinator {
        Coordinator { bank, me, sites: Sites::new(bank, cluster), running: SortedMap::new() }
    }

    pub(super) fn is_idle(&self) -> bool {
        self.running.is_empty()
    }

    pub(super) fn on_message(&mut self, from: Address, message: Message, cx: &mut Cx<'_>) {
        match (from, message) {
            (Address::Client(_), Message::Request(transaction)) => self.begin(transaction, cx),
            (Address::Node(from), Message::Voted { txn, vote }) => self.on_vote(from, txn, vote, cx),
            (Address::Node(from), Message::State { txn, report }) => self.on_state(from, txn, report, cx),
            _ => {}
        }
    }

    /// Phase 1. If another node coordinates this transaction already, or did, the sites say so.
    fn begin(&mut self, transaction: Transaction, cx: &mut Cx<'_>) {
        let Transaction { id: txn, op, .. } = transaction;
        if self.running.contains_key(&txn) {
            return;
        }
        let participants = self.sites.participants(&op);
        if participants.is_empty() {
            return cx.send(txn.client, Message::Completed { txn, result: Err(Refusal::Declined) });
        }
        for &participant in &participants {
            cx.send(participant, Message::Prepare(transaction));
        }
        cx.emit(Event::Begun { txn, participants });
        self.run(transaction, Election::FIRST, Phase::Voting, cx.elapsed());
    }

    fn run(&mut self, transaction: Transaction, election: Election, phase: Phase, since: Time) {
        let (yes, answers) = (SortedMap::new(), SortedMap::new());
        let running = Running { transaction, election, phase, since, yes, answers };
        self.running.insert(transaction.id, running);
    }

    fn on_vote(&mut self, from: NodeId, txn: TxnId, vote: Vote, cx: &mut Cx<'_>) {
        let Some(running) = self.running.get_mut(&txn).filter(|running| running.phase == Phase::Voting)
        else {
            return;
        };
        match vote {
            Vote::No(refusal) => self.follow(txn, Decision::Abort, refusal, cx),
            Vote::Yes(balances) => {
                running.yes.insert(from, balances);
                if running.yes.len() == self.sites.participants(&running.transaction.op).len() {
                    self.propose(txn, Decision::Commit, cx);
                }
            }
        }
    }

    /// The termination protocol: this node was elected, and the sites were asked for their states.
    pub(super) fn take_over(&mut self, transaction: Transaction, election: Election, now: Time) {
        self.run(transaction, election, Phase::Collecting, now);
    }

    fn on_state(&mut self, from: NodeId, txn: TxnId, report: Report, cx: &mut Cx<'_>) {
        let Some(running) = self.running.get_mut(&txn) else {
            return;
        };
        if let SiteState::Decided(decision) = report.state {
            return self.follow(txn, decision, Refusal::Busy, cx);
        }
        if report.elected > running.election {
            cx.sometimes(conditions::COORDINATOR_YIELDS, true);
            // The coordinator that was elected later continues.
            self.running.remove(&txn);
            return;
        }
        let attempt = running.election;
        let answers_this_phase = match running.phase {
            Phase::Voting => false,
            Phase::Proposing(decision) if !self.bank.has(ThreePhaseBug::LateAnswerCounts) => {
                report.state == SiteState::Ready { decision, attempt }
            }
            Phase::Collecting | Phase::Proposing(_) => report.elected == attempt,
        };
        if answers_this_phase {
            running.answers.insert(from, report);
            self.advance(txn, false, cx);
        }
    }

    /// Ends the phase if enough sites have answered.
    fn advance(&mut self, txn: TxnId, waited: bool, cx: &mut Cx<'_>) {
        let Some(Running { transaction, election, phase, answers, .. }) = self.running.get(&txn) else {
            return;
        };
        let own_is_enough = self.bank.has(ThreePhaseBug::OwnStateOnly)
            && *phase == Phase::Collecting
            && answers.contains_key(&self.me);
        if !own_is_enough && !self.sites.enough(&transaction.op, answers, waited) {
            return;
        }
        if waited {
            cx.sometimes(conditions::SILENT_SITES_SKIPPED, true);
        }
        if *phase == Phase::Collecting {
            self.note_reports(answers, cx);
        }
        match *phase {
            Phase::Voting => {}
            Phase::Collecting => match self.sites.proposal(answers) {
                Decision::Commit if self.bank.has(ThreePhaseBug::SkipsPreCommit) => {
                    self.choose(txn, Decision::Commit, *election, cx);
                }
                decision => self.propose(txn, decision, cx),
            },
            Phase::Proposing(decision) => self.choose(txn, decision, *election, cx),
        }
    }

    /// Records the conditions that a backup coordinator finds in the states of the sites.
    fn note_reports(&self, answers: &SortedMap<NodeId, Report>, cx: &mut Cx<'_>) {
        let proposal = self.sites.proposal(answers);
        match proposal {
            Decision::Commit => cx.sometimes(conditions::BACKUP_PROPOSES_COMMIT, true),
            Decision::Abort => cx.sometimes(conditions::BACKUP_PROPOSES_ABORT, true),
        }
        let differs = |report: &Report| match report.state {
            SiteState::Ready { decision, .. } => decision != proposal,
            SiteState::Waiting | SiteState::Decided(_) => false,
        };
        if answers.values().any(differs) {
            cx.sometimes(conditions::PROPOSALS_DIFFER, true);
        }
    }

    /// Phase 2, PRECOMMIT or PREABORT.
    fn propose(&mut self, txn: TxnId, decision: Decision, cx: &mut Cx<'_>) {
        let Some(running) = self.running.get_mut(&txn) else {
            return;
        };
        running.phase = Phase::Proposing(decision);
        running.since = cx.elapsed();
        running.answers.clear();
        let Running { transaction, election, .. } = *running;
        for site in self.sites.of(&transaction.op) {
            cx.send(site, Message::PreDecide { transaction, election, decision });
            cx.point("pre-decision sent");
        }
    }

    /// Phase 3: enough sites are ready, so every later coordinator would decide the same.
    fn choose(&mut self, txn: TxnId, decision: Decision, election: Election, cx: &mut Cx<'_>) {
        cx.emit(Event::Chose { txn, decision, election });
        self.finish(txn, decision, Refusal::Busy, cx);
    }

    /// Phase 3: a site knows the decision.
    fn follow(&mut self, txn: TxnId, decision: Decision, refusal: Refusal, cx: &mut Cx<'_>) {
        cx.emit(Event::Decided { txn, decision });
        self.finish(txn, decision, refusal, cx);
    }

    /// Sends the decision once and forgets it. A site that misses the message asks the others.
    fn finish(&mut self, txn: TxnId, decision: Decision, refusal: Refusal, cx: &mut Cx<'_>) {
        let Some(running) = self.running.remove(&txn) else {
            return;
        };
        let op = running.transaction.op;
        for site in self.sites.of(&op) {
            cx.send(site, Message::Decide { txn, decision });
            cx.point("decision sent");
        }
        let result = match (decision, op) {
            (Decision::Abort, _) => Err(refusal),
            (Decision::Commit, BankOp::Transfer { .. }) => Ok(BankRet::Transferred),
            // What was read is lost with the coordinator that had the votes. The client can read again.
            (Decision::Commit, BankOp::Read) if running.yes.len() < self.sites.participants(&op).len() => {
                cx.sometimes(conditions::READ_LOST, true);
                Err(Refusal::Busy)
            }
            (Decision::Commit, BankOp::Read) => {
                let mut balances: Vec<_> = running.yes.into_values().flatten().collect();
                sort_by(&mut balances, Ord::cmp);
                Ok(BankRet::Balances(
                    balances.into_iter().map(|(account, balance)| (account, Some(balance))).collect(),
                ))
            }
        };
        cx.send(txn.client, Message::Completed { txn, result });
    }

    /// Continues without the sites that have not answered in time, or gives up. Before that, asks them again.
    pub(super) fn on_tick(&mut self, cx: &mut Cx<'_>) {
        let (now, timeout) = (cx.elapsed(), self.bank.settings().timeout);
        let is_late = |running: &Running| now.since(running.since) >= timeout;
        let late: Vec<TxnId> =
            self.running.iter().filter(|(_, running)| is_late(running)).map(|(&txn, _)| txn).collect();
        for txn in late {
            self.advance(txn, true, cx);
        }
        self.running.retain(|_, running| !is_late(running));
        for running in self.running.values() {
            self.remind(running, cx);
        }
    }

    /// Repeats the request of the current phase to the sites that have not answered. Then a lost message does not cost a
    /// whole timeout.
    fn remind(&self, running: &Running, cx: &mut Cx<'_>) {
        let Running { transaction, election, .. } = *running;
        match running.phase {
            Phase::Voting => {
                let mut silent = self.sites.participants(&transaction.op);
                silent.retain(|participant| !running.yes.contains_key(participant));
                for participant in silent {
                    cx.send(participant, Message::Prepare(transaction));
                }
            }
            Phase::Proposing(decision) => {
                let mut silent = self.sites.of(&transaction.op);
                silent.retain(|site| !running.answers.contains_key(site));
                for site in silent {
                    cx.send(site, Message::PreDecide { transaction, election, decision });
                }
            }
            // The site of this node has sent the request, because that must wait for its disk.
            Phase::Collecting => {}
        }
    }
}
