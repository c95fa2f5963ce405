//! The coordinator collects votes, decides, and remembers a commit until all participants have acknowledged it.
//!
//! A transaction is *running* until the decision. It is *committed* from the time when the commit record is on disk
//! until the last acknowledgement. The coordinator keeps no record of an aborted transaction: it answers every inquiry
//! about a transaction that is neither running nor committed with an abort (Mohan, Lindsay and Obermarck 1986, §3.1,
//! "presumed abort").

use std::collections::VecDeque;

use stormglass_core::journal::{Position, RecoveryError};
use stormglass_core::numbered::sort_by;
use stormglass_core::op::bank::{BankOp, BankRet};
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::DISK_RETRY;

use super::TwoPhaseCommit;
use super::bugs::CommitBug;
use super::conditions;
use super::event::Event;
use super::message::Message;
use super::record::Record;
use super::session::{RequestStatus, Sessions};
use super::types::{Purpose, Sequence, TxnId};
use crate::bank::{Decision, ParticipantSet, Placement, Refusal, Timer, Vote};
use crate::journal::{JOURNAL_FILE, Journal};

mod reminders;

/// The state of the coordinator.
#[derive(Clone, Debug)]
pub(super) struct Coordinator {
    bank: TwoPhaseCommit,
    placement: Placement,
    journal: Journal,
    pub(super) incarnation: u64,
    /// The number of transactions that this incarnation has begun.
    begun: u64,
    /// Whether the record of this incarnation is on disk. The coordinator accepts messages from then on.
    ready: bool,
    ticking: bool,
    running: SortedMap<TxnId, Running>,
    committed: SortedMap<TxnId, Committed>,
    sessions: Sessions,
    /// The first transaction of each client's latest operation.
    ages: SortedMap<ClientId, TxnId>,
    /// Actions that wait until the journal is on disk up to a position.
    waiting: VecDeque<(Position, AfterSync)>,
}

/// A client's request.
#[derive(Clone, Copy, Debug)]
struct Request {
    client: ClientId,
    sequence: Sequence,
    op: BankOp,
    again: bool,
}

/// A transaction before its decision.
#[derive(Clone, Debug)]
struct Running {
    request: Request,
    /// The first transaction that was tried for the same operation.
    age: TxnId,
    participants: ParticipantSet,
    yes: ParticipantSet,
    /// The balances that participants have read for it.
    balances: Vec<(u64, i64)>,
    since: Time,
    /// When PREPARE was last sent.
    prepared: Time,
    /// Whether its commit record is being written. From then on only a crash can abort it.
    deciding: bool,
}

impl Running {
    /// Sends PREPARE to the participants that have not voted.
    fn send_prepare(&self, txn: TxnId, placement: &Placement, cx: &mut Context<'_, TwoPhaseCommit>) {
        let age = self.age;
        for (index, work) in placement.work_by_participant(&self.request.op).into_iter().flatten() {
            if let Some(participant) = placement.participant(index).filter(|_| !self.yes.contains(index)) {
                cx.send(participant, Message::Prepare { txn, age, work });
            }
        }
    }
}

/// A commit that has not been acknowledged by all participants.
#[derive(Clone, Copy, Debug)]
struct Committed {
    unacknowledged: ParticipantSet,
    sent: Time,
}

/// An action that must wait for a record to be on disk.
#[derive(Clone, Copy, Debug)]
enum AfterSync {
    StartServing,
    Commit(TxnId),
}

impl Coordinator {
    /// Recovers from the journal. Commits without an `End` record are sent again.
    pub(super) fn recover(
        bank: TwoPhaseCommit,
        cluster: &Cluster,
        cx: &mut Context<'_, TwoPhaseCommit>,
    ) -> Result<Coordinator, RecoveryError> {
        let now = cx.elapsed();
        let (mut incarnation, mut committed) = (0, SortedMap::new());
        let mut sessions = Sessions::default();
        let journal = Journal::open(JOURNAL_FILE, cx, |words| {
            match Record::from_words(words)? {
                Record::Incarnation(found) => incarnation = found,
                Record::Commit { txn, participants, client, sequence, purpose } => {
                    committed.insert(txn, Committed { unacknowledged: participants, sent: now });
                    sessions.recover(client, sequence, purpose);
                }
                Record::End { txn } => {
                    committed.remove(&txn);
                }
                Record::Prepared { .. } | Record::Done { .. } => return None,
            }
            Some(())
        })?;
        let mut coordinator = Coordinator {
            bank,
            placement: Placement::new(cluster, bank.settings().accounts),
            journal,
            incarnation: incarnation + 1,
            begun: 0,
            ready: false,
            ticking: false,
            running: SortedMap::new(),
            committed,
            sessions,
            ages: SortedMap::new(),
            waiting: VecDeque::new(),
        };
        coordinator.append_then(Record::Incarnation(coordinator.incarnation), AfterSync::StartServing);
        coordinator.advance(cx);
        Ok(coordinator)
    }

    pub(super) fn on_message(
        &mut self,
        from: Address,
        message: Message,
        cx: &mut Context<'_, TwoPhaseCommit>,
    ) {
        if !self.ready {
            return;
        }
        match (from, message) {
            (Address::Client(client), Message::Request { sequence, incarnation, op, again }) => {
                let request = Request { client, sequence, op, again };
                self.on_request(request, incarnation, cx);
            }
            (Address::Node(from), Message::Voted { txn, vote }) => self.on_vote(from, txn, vote, cx),
            (Address::Node(from), Message::Acknowledged { txn }) => self.on_acknowledged(from, txn),
            (Address::Node(from), Message::Inquire { txn }) => self.on_inquiry(from, txn, cx),
            _ => {}
        }
        self.advance(cx);
    }

    fn on_request(&mut self, request: Request, incarnation: u64, cx: &mut Context<'_, TwoPhaseCommit>) {
        let Request { client, sequence, .. } = request;
        match self.sessions.status(client, sequence) {
            RequestStatus::Unknown
                if incarnation != self.incarnation
                    && !self.bank.has(CommitBug::RequestOutlivesCoordinator) =>
            {
                // This may be an old copy of a request that was already reported as aborted.
                let incarnation = self.incarnation;
                cx.send(client, Message::Restarted { sequence, incarnation });
            }
            RequestStatus::Unknown => self.begin(request, cx),
            RequestStatus::Committed(_) if self.bank.has(CommitBug::AmbiguousRetry) => {
                self.reply(client, sequence, Err(Refusal::Busy), cx);
            }
            RequestStatus::Committed(ret) => {
                cx.sometimes(conditions::RETRY_ANSWERED, true);
                self.reply(client, sequence, Ok(ret), cx);
            }
            RequestStatus::Aborted(refusal) => self.reply(client, sequence, Err(refusal), cx),
            RequestStatus::Running | RequestStatus::Superseded => {}
        }
    }

    /// Phase one: sends PREPARE to the participants.
    fn begin(&mut self, request: Request, cx: &mut Context<'_, TwoPhaseCommit>) {
        let Request { client, sequence, op, again } = request;
        let Some(work_by_participant) = self.placement.work_by_participant(&op) else {
            self.sessions.aborted(client, sequence, Refusal::Declined);
            return self.reply(client, sequence, Err(Refusal::Declined), cx);
        };
        self.begun += 1;
        let txn = TxnId { incarnation: self.incarnation, number: self.begun };
        let age = *self.ages.get(&client).filter(|_| again).unwrap_or(&txn);
        self.ages.insert(client, age);
        let mut participants = ParticipantSet::default();
        work_by_participant.keys().for_each(|&index| participants.insert(index));
        self.sessions.running(client, sequence);
        let nodes = self.placement.participants(participants).collect();
        cx.emit(Event::Begun { txn, client, sequence, participants: nodes });
        let (yes, balances, since) = (ParticipantSet::default(), Vec::new(), cx.elapsed());
        let running =
            Running { request, age, participants, yes, balances, since, prepared: since, deciding: false };
        running.send_prepare(txn, &self.placement, cx);
        self.running.insert(txn, running);
    }

    fn on_vote(&mut self, from: NodeId, txn: TxnId, vote: Vote, cx: &mut Context<'_, TwoPhaseCommit>) {
        let index = self.placement.index_of(from);
        let (Some(index), Some(running)) = (index, self.running.get_mut(&txn)) else {
            return;
        };
        if running.deciding || running.yes.contains(index) && matches!(vote, Vote::Yes(_)) {
            return;
        }
        match vote {
            Vote::No(refusal) => self.abort(txn, refusal, cx),
            Vote::Yes(balances) => {
                running.yes.insert(index);
                running.balances.extend(balances);
                if running.yes == running.participants {
                    self.decide_commit(txn, cx);
                }
            }
        }
    }

    /// Writes the commit record, which is the decision. It is not announced before it is on disk.
    fn decide_commit(&mut self, txn: TxnId, cx: &mut Context<'_, TwoPhaseCommit>) {
        let Some(running) = self.running.get_mut(&txn) else {
            return;
        };
        running.deciding = true;
        let (participants, Request { client, sequence, op, .. }) = (running.participants, running.request);
        let record = Record::Commit { txn, participants, client, sequence, purpose: Purpose::of(&op) };
        self.append_then(record, AfterSync::Commit(txn));
        if self.bank.has(CommitBug::DecisionNotDurable) {
            self.commit(txn, cx);
        }
    }

    /// Phase two of a commit.
    fn commit(&mut self, txn: TxnId, cx: &mut Context<'_, TwoPhaseCommit>) {
        let Some(running) = self.running.remove(&txn) else {
            return;
        };
        cx.emit(Event::Decided { txn, decision: Decision::Commit, unanimous: true });
        let mut balances = running.balances;
        sort_by(&mut balances, Ord::cmp);
        let Request { client, sequence, op, .. } = running.request;
        let ret = match op {
            BankOp::Transfer { .. } => BankRet::Transferred,
            BankOp::Read => BankRet::Balances(
                balances.iter().map(|&(account, balance)| (account, Some(balance))).collect(),
            ),
        };
        self.sessions.committed(client, sequence, ret.clone());
        self.reply(client, sequence, Ok(ret), cx);
        let committed = Committed { unacknowledged: running.participants, sent: cx.elapsed() };
        self.committed.insert(txn, committed);
        self.send_outcome(txn, running.participants, Decision::Commit, cx);
    }

    /// Phase two of an abort: the outcome is sent once and then forgotten.
    fn abort(&mut self, txn: TxnId, refusal: Refusal, cx: &mut Context<'_, TwoPhaseCommit>) {
        let Some(running) = self.running.remove(&txn) else {
            return;
        };
        let Request { client, sequence, .. } = running.request;
        let unanimous = running.yes == running.participants;
        cx.emit(Event::Decided { txn, decision: Decision::Abort, unanimous });
        self.sessions.aborted(client, sequence, refusal);
        self.reply(client, sequence, Err(refusal), cx);
        self.send_outcome(txn, running.participants, Decision::Abort, cx);
    }

    fn on_acknowledged(&mut self, from: NodeId, txn: TxnId) {
        let index = self.placement.index_of(from);
        let (Some(index), Some(committed)) = (index, self.committed.get_mut(&txn)) else {
            return;
        };
        committed.unacknowledged.remove(index);
        if committed.unacknowledged.is_empty() || self.bank.has(CommitBug::ForgetEarly) {
            self.committed.remove(&txn);
            self.journal.append(&Record::End { txn }.words());
        }
    }

    fn on_inquiry(&mut self, from: NodeId, txn: TxnId, cx: &mut Context<'_, TwoPhaseCommit>) {
        if self.running.get(&txn).is_some_and(|running| running.deciding) {
            cx.sometimes(conditions::INQUIRY_WHILE_DECIDING, true);
        }
        let decision = if self.committed.contains_key(&txn) {
            Decision::Commit
        } else if self.is_undecided(txn) {
            return;
        } else {
            cx.sometimes(conditions::ABORT_PRESUMED, true);
            cx.emit(Event::Presumed { txn });
            Decision::Abort
        };
        cx.send(from, Message::Outcome { txn, decision });
    }

    /// Whether the transaction is undecided. It is while its commit record is being written.
    fn is_undecided(&self, txn: TxnId) -> bool {
        if self.bank.has(CommitBug::PresumeWhileDeciding) {
            return self.running.get(&txn).is_some_and(|running| !running.deciding);
        }
        self.running.contains_key(&txn)
    }

    pub(super) fn on_synced(
        &mut self,
        sync: SyncId,
        result: &Result<(), DiskError>,
        cx: &mut Context<'_, TwoPhaseCommit>,
    ) {
        self.journal.on_synced(sync, result);
        self.advance(cx);
    }

    /// Runs the actions whose records are on disk, and writes new records.
    fn advance(&mut self, cx: &mut Context<'_, TwoPhaseCommit>) {
        while let Some((_, action)) =
            self.waiting.pop_front_if(|(position, _)| *position <= self.journal.durable())
        {
            match action {
                AfterSync::StartServing => self.start_serving(cx),
                AfterSync::Commit(txn) => self.commit(txn, cx),
            }
        }
        if self.journal.flush(cx).is_err() {
            cx.set_timer(Timer::Disk, DISK_RETRY);
        }
        self.keep_ticking(cx);
    }

    fn start_serving(&mut self, cx: &mut Context<'_, TwoPhaseCommit>) {
        self.ready = true;
        cx.emit(Event::Started);
        cx.point("coordinator recovered");
        if !self.committed.is_empty() {
            cx.sometimes(conditions::RESTART_WITH_COMMIT, true);
        }
        let unfinished: Vec<_> = self.committed.iter().map(|(&txn, one)| (txn, one.unacknowledged)).collect();
        for &(txn, unacknowledged) in &unfinished {
            self.send_outcome(txn, unacknowledged, Decision::Commit, cx);
        }
    }

    fn append_then(&mut self, record: Record, action: AfterSync) {
        let position = self.journal.append(&record.words());
        self.waiting.push_back((position, action));
    }

    fn send_outcome(
        &self,
        txn: TxnId,
        to: ParticipantSet,
        decision: Decision,
        cx: &mut Context<'_, TwoPhaseCommit>,
    ) {
        for participant in self.placement.participants(to) {
            cx.send(participant, Message::Outcome { txn, decision });
            cx.point("outcome sent");
        }
    }

    fn reply(
        &self,
        client: ClientId,
        sequence: Sequence,
        result: Result<BankRet, Refusal>,
        cx: &mut Context<'_, TwoPhaseCommit>,
    ) {
        let decision = if result.is_ok() { Decision::Commit } else { Decision::Abort };
        cx.emit(Event::Told { client, sequence, decision });
        cx.send(
            client,
            match result {
                Ok(ret) => Message::Committed { sequence, ret },
                Err(refusal) => Message::Aborted { sequence, refusal },
            },
        );
    }

    /// Whether an inquiry about this transaction gets a commit, for monitors.
    pub(super) fn is_committed(&self, txn: TxnId) -> bool {
        self.committed.contains_key(&txn)
    }

    /// Whether this request would be executed, for monitors.
    pub(super) fn is_new_request(&self, client: ClientId, sequence: Sequence) -> bool {
        matches!(self.sessions.status(client, sequence), RequestStatus::Unknown)
    }
}
