//! A node of the coordinator. The leader drives every transaction in the replicated state to its end.
//!
//! Votes and acknowledgements are only in the leader's memory. The next leader asks for them again.

use stormglass_consensus::raft::{Raft, Term};
use stormglass_core::context::Context;
use stormglass_core::id::{ClientId, NodeId};
use stormglass_core::numbered::sort_by;
use stormglass_core::op::bank::{BankOp, BankRet};
use stormglass_core::sorted::SortedMap;
use stormglass_core::system::Awaited;
use stormglass_core::time::Time;
use stormglass_kit::{Protocol, StateMachine};
use stormglass_state_machines::Transaction;

use super::bugs::ReplicatedCommitBug;
use super::conditions;
use super::decisions::{DecisionCommand, Decisions, Record};
use super::event::Event;
use super::layout::Layout;
use super::message::{Message, Timer};
use super::settings::Settings;
use super::shard::ShardCommand;
use super::system::ReplicatedCommit;
use super::types::{Operation, Status};
use crate::bank::{ParticipantSet, Refusal, Vote};

/// A node of the coordinator.
#[derive(Clone, Debug)]
pub(super) struct Coordinator {
    system: ReplicatedCommit,
    me: NodeId,
    layout: Layout,
    pub(super) raft: Raft<Decisions>,
    /// The term in which this node leads.
    term: Option<Term>,
    /// The digest of the replicated state that the leader has last acted on.
    handled: Option<u64>,
    rounds: SortedMap<Transaction, Round>,
    /// The node of each shard that has answered last.
    leaders: SortedMap<usize, NodeId>,
}

/// One phase of a transaction: a command for its shards, and their answers.
#[derive(Clone, Debug)]
struct Round {
    command: ShardCommand,
    began: Time,
    /// The shards that have not answered.
    missing: ParticipantSet,
    /// The balances in the yes votes.
    balances: Vec<(u64, Option<i64>)>,
}

impl Coordinator {
    pub(super) fn new(system: ReplicatedCommit, me: NodeId, group: &[NodeId], layout: Layout) -> Coordinator {
        let raft = Raft::new(system.coordinator_setup(), me, group).starting_from(Decisions::new(&system));
        Coordinator {
            system,
            me,
            layout,
            raft,
            term: None,
            handled: None,
            rounds: SortedMap::new(),
            leaders: SortedMap::new(),
        }
    }

    pub(super) fn on_request(
        &mut self,
        client: ClientId,
        sequence: u64,
        op: BankOp,
        cx: &mut Context<'_, ReplicatedCommit>,
    ) {
        let (Some(_), Some(decisions)) = (self.term, self.raft.machine()) else { return };
        let Some(op) = Operation::new(op, self.system.settings().accounts) else {
            return cx
                .send(client, Message::Reply { sequence, leader: self.me, ret: Some(BankRet::Declined) });
        };
        match decisions.known(client, sequence) {
            Some(record) => {
                if record.sequence == sequence && record.status != Status::Open {
                    cx.sometimes(conditions::RETRY_ANSWERED, true);
                }
                self.reply(record, Vec::new(), cx);
            }
            None => self.raft.propose(DecisionCommand::Begin { client, sequence, op }, cx),
        }
    }

    pub(super) fn on_vote(
        &mut self,
        from: NodeId,
        txn: Transaction,
        vote: Vote,
        cx: &mut Context<'_, ReplicatedCommit>,
    ) {
        let shard = self.heard_from(from);
        let Some(round @ Round { command: ShardCommand::Prepare { .. }, .. }) = self.rounds.get_mut(&txn)
        else {
            return;
        };
        if !round.missing.contains(shard) {
            return;
        }
        let outcome = match vote {
            Vote::Yes(balances) => {
                round.missing.remove(shard);
                round
                    .balances
                    .extend(balances.into_iter().map(|(account, balance)| (account, Some(balance))));
                if !round.missing.is_empty() {
                    return;
                }
                cx.point("votes collected");
                Status::Committed
            }
            Vote::No(Refusal::Busy) => Status::Aborted,
            Vote::No(Refusal::Declined) => Status::Declined,
        };
        self.raft.propose(DecisionCommand::Decide { txn, outcome }, cx);
        if self.system.has(ReplicatedCommitBug::DecisionNotReplicated)
            && let Some(record) = self.records().get(&txn)
        {
            self.announce(txn, Record { status: outcome, ..*record }, cx);
        }
    }

    pub(super) fn on_finished(&mut self, from: NodeId, txn: Transaction) {
        let shard = self.heard_from(from);
        if let Some(Round { command: ShardCommand::Finish { .. }, missing, .. }) = self.rounds.get_mut(&txn) {
            missing.remove(shard);
        }
    }

    /// Aborts transactions that take too long, repeats unanswered commands, and forgets finished transactions.
    pub(super) fn on_resend_timer(&mut self, cx: &mut Context<'_, ReplicatedCommit>) {
        if self.term.is_none() {
            return;
        }
        let Settings { vote_timeout, resend_interval, .. } = *self.system.settings();
        cx.set_timer(Timer::Resend, resend_interval);
        for (&txn, round) in &self.rounds {
            let waited = cx.elapsed().since(round.began);
            if matches!(round.command, ShardCommand::Prepare { .. }) && waited >= vote_timeout {
                match round.missing.is_empty() {
                    true => cx.sometimes(conditions::TIMEOUT_AFTER_VOTES, true),
                    false => cx.sometimes(conditions::VOTE_TIMEOUT, true),
                }
                // A commit may be in the log already. Then this abort changes nothing.
                self.raft.propose(DecisionCommand::Decide { txn, outcome: Status::Aborted }, cx);
            } else if waited >= resend_interval {
                if !self.system.has(ReplicatedCommitBug::LeaderCachedForever) {
                    round.missing.iter().for_each(|shard| _ = self.leaders.remove(&shard));
                }
                self.send(round, cx);
            }
        }
        if let Some(through) = self.finished_through() {
            self.raft.propose(DecisionCommand::Forget { through }, cx);
        }
    }

    /// Runs after every input of Raft: starts the rounds that the replicated state requires.
    pub(super) fn advance(&mut self, cx: &mut Context<'_, ReplicatedCommit>) {
        if self.term != self.raft.leads() {
            if self.rounds.values().any(|round| !round.missing.is_empty()) {
                cx.sometimes(conditions::DEPOSED_IN_ROUND, true);
            }
            (self.term, self.handled) = (self.raft.leads(), None);
            self.rounds.clear();
            cx.set_timer(Timer::Resend, self.system.settings().resend_interval);
        }
        let digest = self.term.and(self.raft.machine()).map(Decisions::digest);
        if std::mem::replace(&mut self.handled, digest) == digest {
            return;
        }
        let records = self.records();
        self.rounds.retain(|txn, _| records.contains_key(txn));
        let mut undecided: Vec<Operation> = Vec::new();
        for (&txn, &record) in &records {
            let Record { client, sequence, op, status } = record;
            match (status, self.rounds.get(&txn).map(|round| round.command)) {
                (Status::Open, None) if !undecided.iter().any(|earlier| earlier.conflicts(op)) => {
                    cx.emit(Event::Preparing { txn, client, sequence, op });
                    self.begin_round(txn, op, ShardCommand::Prepare { txn, op }, cx);
                }
                (Status::Open, _) | (_, Some(ShardCommand::Finish { .. })) => {}
                (_, None) if self.system.has(ReplicatedCommitBug::OutcomeNotResumed) => {}
                _ => self.announce(txn, record, cx),
            }
            if status == Status::Open {
                undecided.push(op);
            }
        }
    }

    /// The oldest round that lacks an answer.
    pub(super) fn awaits(&self) -> Option<Awaited> {
        self.rounds.values().find_map(|round| {
            let what = format!("waits for shard {} to {}", round.missing.iter().next()?, round.command);
            Some(Awaited { what, since: round.began })
        })
    }

    fn records(&self) -> SortedMap<Transaction, Record> {
        self.raft.machine().map(|decisions| decisions.transactions().collect()).unwrap_or_default()
    }

    /// The last transaction up to which all shards have finished all transactions.
    fn finished_through(&self) -> Option<Transaction> {
        let finished = |txn: &Transaction| {
            self.rounds.get(txn).is_some_and(|round| {
                matches!(round.command, ShardCommand::Finish { .. }) && round.missing.is_empty()
            })
        };
        let transactions = self.raft.machine()?.transactions().map(|(txn, _)| txn);
        if self.system.has(ReplicatedCommitBug::ForgetSkipsGap) {
            return transactions.filter(finished).last();
        }
        transactions.take_while(finished).last()
    }

    /// Remembers the leader of a shard, and returns the shard.
    fn heard_from(&mut self, leader: NodeId) -> usize {
        let shard = self.layout.shard_of(leader);
        self.leaders.insert(shard, leader);
        shard
    }

    /// Sends the outcome to the client and the shards.
    fn announce(&mut self, txn: Transaction, record: Record, cx: &mut Context<'_, ReplicatedCommit>) {
        let outcome = record.status;
        cx.emit(Event::Announced { txn, outcome });
        if !self.rounds.contains_key(&txn) {
            cx.sometimes(conditions::OUTCOME_RESUMED, true);
        }
        let votes = self.rounds.remove(&txn).filter(|round| round.missing.is_empty());
        self.reply(record, votes.map(|round| round.balances).unwrap_or_default(), cx);
        cx.point("client told");
        self.begin_round(txn, record.op, ShardCommand::Finish { txn, outcome }, cx);
    }

    /// Replies if the transaction is decided. The balances of a read are not replicated: without them the client reads again.
    fn reply(
        &self,
        record: Record,
        mut balances: Vec<(u64, Option<i64>)>,
        cx: &mut Context<'_, ReplicatedCommit>,
    ) {
        sort_by(&mut balances, Ord::cmp);
        let ret = match (record.status, record.op) {
            (Status::Open, _) => return,
            (Status::Committed, Operation::Read) => {
                if balances.is_empty() {
                    cx.sometimes(conditions::READ_LOST, true);
                }
                (!balances.is_empty()).then_some(BankRet::Balances(balances))
            }
            (Status::Committed, Operation::Transfer { .. }) => Some(BankRet::Transferred),
            (Status::Declined, _) => Some(BankRet::Declined),
            (Status::Aborted, _) => None,
        };
        cx.send(record.client, Message::Reply { sequence: record.sequence, leader: self.me, ret });
    }

    fn begin_round(
        &mut self,
        txn: Transaction,
        op: Operation,
        command: ShardCommand,
        cx: &mut Context<'_, ReplicatedCommit>,
    ) {
        let round = Round {
            command,
            began: cx.elapsed(),
            missing: self.layout.participants(op),
            balances: Vec::new(),
        };
        self.send(&round, cx);
        self.rounds.insert(txn, round);
    }

    /// Sends the command to the shards that have not answered: to the leader if it is known, otherwise to all nodes.
    fn send(&self, round: &Round, cx: &mut Context<'_, ReplicatedCommit>) {
        for shard in round.missing.iter() {
            for &node in self.leaders.get(&shard).map_or(self.layout.nodes(shard), std::slice::from_ref) {
                cx.send(node, Message::Execute(round.command));
            }
        }
    }
}
