//! A participant holds some of the accounts, votes on transactions, and applies the coordinator's decisions.
//!
//! After its yes vote is on disk, a participant cannot decide alone. While the coordinator does not answer, the
//! participant is *blocked*, and the accounts of the transaction stay locked. It repeats its inquiry until it learns
//! the outcome (Bernstein, Hadzilacos and Goodman 1987, §7.4).

use std::collections::VecDeque;

use stormglass_core::journal::{Position, RecoveryError};
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::DISK_RETRY;

use super::TwoPhaseCommit;
use super::bugs::CommitBug;
use super::conditions;
use super::event::Event;
use super::message::Message;
use super::record::Record;
use super::types::TxnId;
use crate::bank::{Accounts, Admission, Decision, LockRequest, Placement, Refusal, Timer, Vote, Work};
use crate::journal::{JOURNAL_FILE, Journal};

/// After this many unanswered inquiries a participant reports that it is blocked.
const INQUIRIES_UNTIL_BLOCKED: u32 = 2;

/// The state of a participant.
#[derive(Clone, Debug)]
pub(super) struct Participant {
    bank: TwoPhaseCommit,
    coordinator: NodeId,
    journal: Journal,
    accounts: Accounts<TxnId>,
    /// Transactions that are prepared and not decided. They hold locks.
    prepared: SortedMap<TxnId, Prepared>,
    /// All known outcomes. A late copy of a PREPARE is compared with them.
    done: SortedMap<TxnId, Decision>,
    ready: bool,
    ticking: bool,
    /// Actions that wait until the journal is on disk up to a position.
    waiting: VecDeque<(Position, AfterSync)>,
}

/// A transaction between the vote and the outcome.
#[derive(Clone, Copy, Debug)]
struct Prepared {
    since: Time,
    /// Whether the prepared record is on disk and the vote was sent.
    voted: bool,
    /// The time of the last inquiry.
    last_inquiry: Time,
    inquiries: u32,
}

impl Prepared {
    fn new(now: Time) -> Prepared {
        Prepared { since: now, voted: false, last_inquiry: now, inquiries: 0 }
    }
}

/// An action that must wait for a record to be on disk.
#[derive(Clone, Copy, Debug)]
enum AfterSync {
    StartServing,
    VoteYes(TxnId),
    Report(TxnId, Decision),
    Acknowledge(TxnId),
}

impl Participant {
    /// Recovers from the journal. Prepared transactions get their locks again.
    pub(super) fn recover(
        bank: TwoPhaseCommit,
        me: NodeId,
        cluster: &Cluster,
        cx: &mut Context<'_, TwoPhaseCommit>,
    ) -> Result<Participant, RecoveryError> {
        let now = cx.elapsed();
        let settings = bank.settings();
        let here = Placement::new(cluster, settings.accounts).accounts_of(me);
        let mut accounts = Accounts::new(here, settings.initial_balance);
        let (mut prepared, mut done) = (SortedMap::new(), SortedMap::new());
        let journal = Journal::open(JOURNAL_FILE, cx, |words| {
            match Record::from_words(words)? {
                Record::Prepared { txn, work } => {
                    // A transaction with a vote never waits for locks again, so its real age does not matter.
                    accounts.lock(txn, LockRequest { age: txn, work });
                    prepared.insert(txn, Prepared::new(now));
                }
                Record::Done { txn, decision } => {
                    accounts.finish(txn, decision);
                    prepared.remove(&txn);
                    done.insert(txn, decision);
                }
                Record::Incarnation(_) | Record::Commit { .. } | Record::End { .. } => return None,
            }
            Some(())
        })?;
        let waiting = VecDeque::from([(journal.end(), AfterSync::StartServing)]);
        let coordinator = cluster.nodes()[0];
        let mut participant = Participant {
            bank,
            coordinator,
            journal,
            accounts,
            prepared,
            done,
            ready: false,
            ticking: false,
            waiting,
        };
        participant.advance(cx);
        Ok(participant)
    }

    pub(super) fn on_message(&mut self, message: &Message, cx: &mut Context<'_, TwoPhaseCommit>) {
        if !self.ready {
            return;
        }
        match *message {
            Message::Prepare { txn, age, work } => self.on_prepare(txn, LockRequest { age, work }, cx),
            Message::Outcome { txn, decision } => self.on_outcome(txn, decision, cx),
            _ => {}
        }
        self.advance(cx);
    }

    fn on_prepare(&mut self, txn: TxnId, request: LockRequest<TxnId>, cx: &mut Context<'_, TwoPhaseCommit>) {
        if self.handle_repeated_prepare(txn, cx) {
            return;
        }
        let admission = match cx.buggify(conditions::VOTE_NO) {
            true => Admission::Refused(Refusal::Busy),
            false => self.accounts.request(txn, request),
        };
        match admission {
            Admission::Waits => {}
            Admission::Refused(refusal) => {
                self.finish(txn, Decision::Abort);
                self.vote(txn, Vote::No(refusal), cx);
            }
            Admission::Granted => {
                cx.work(cost::COMMAND);
                self.prepared.insert(txn, Prepared::new(cx.elapsed()));
                self.append_then(Record::Prepared { txn, work: request.work }, AfterSync::VoteYes(txn));
                if self.bank.has(CommitBug::PrepareNotDurable) {
                    self.vote_yes(txn, cx);
                }
            }
        }
    }

    /// Returns true if this PREPARE was seen before, and repeats the vote. Each transaction gets one vote.
    fn handle_repeated_prepare(&mut self, txn: TxnId, cx: &mut Context<'_, TwoPhaseCommit>) -> bool {
        if self.bank.has(CommitBug::VoteAgain) {
            return false;
        }
        if self.prepared.get(&txn).is_some_and(|prepared| !prepared.voted) {
            cx.sometimes(conditions::PREPARE_BEFORE_SYNC, true);
        }
        if self.prepared.get(&txn).is_some_and(|prepared| self.may_repeat_yes(prepared)) {
            self.vote_yes(txn, cx);
        }
        if self.done.get(&txn) == Some(&Decision::Abort) {
            self.vote(txn, Vote::No(Refusal::Busy), cx);
        }
        self.prepared.contains_key(&txn) || self.accounts.is_waiting(txn) || self.done.contains_key(&txn)
    }

    /// Whether a yes may be repeated: only after the first one was sent, because then the record is on disk.
    fn may_repeat_yes(&self, prepared: &Prepared) -> bool {
        if self.bank.has(CommitBug::RetryVotedEarly) {
            return true;
        }
        prepared.voted
    }

    /// Tries the waiting transactions again after locks were released, oldest first.
    fn admit_waiting(&mut self, cx: &mut Context<'_, TwoPhaseCommit>) {
        for txn in self.accounts.waiting() {
            if let Some(request) = self.accounts.stop_waiting(txn) {
                self.on_prepare(txn, request, cx);
            }
        }
    }

    /// Votes yes. The prepared record is on disk, and from here on the coordinator decides.
    fn vote_yes(&mut self, txn: TxnId, cx: &mut Context<'_, TwoPhaseCommit>) {
        let now = cx.elapsed();
        let Some(prepared) = self.prepared.get_mut(&txn) else {
            return;
        };
        prepared.voted = true;
        prepared.last_inquiry = now;
        let read = self.accounts.read(txn);
        let reads = !read.is_empty();
        cx.emit(Event::VotedYes { txn });
        self.vote(txn, Vote::Yes(read), cx);
        cx.point("voted yes");
        if self.bank.has(CommitBug::ReaderReleasesEarly) && reads {
            self.accounts.finish(txn, Decision::Abort);
            self.prepared.remove(&txn);
        }
    }

    fn vote(&self, txn: TxnId, vote: Vote, cx: &mut Context<'_, TwoPhaseCommit>) {
        cx.send(self.coordinator, Message::Voted { txn, vote });
    }

    fn on_outcome(&mut self, txn: TxnId, decision: Decision, cx: &mut Context<'_, TwoPhaseCommit>) {
        if !self.done.contains_key(&txn) && (decision == Decision::Abort || self.prepared.contains_key(&txn))
        {
            if !self.prepared.contains_key(&txn) && !self.accounts.is_waiting(txn) {
                cx.sometimes(conditions::UNKNOWN_ABORT, true);
            }
            self.finish(txn, decision);
        }
        if decision == Decision::Commit {
            self.acknowledge(txn, cx);
        }
    }

    /// Applies an outcome: the work is committed or dropped, and its locks are released. Later records in the journal
    /// may depend on this one.
    fn finish(&mut self, txn: TxnId, decision: Decision) {
        self.accounts.finish(txn, decision);
        self.prepared.remove(&txn);
        self.done.insert(txn, decision);
        self.append_then(Record::Done { txn, decision }, AfterSync::Report(txn, decision));
    }

    /// Acknowledges a commit once it is on disk, because the coordinator may forget it then. This also applies to
    /// repeated messages.
    fn acknowledge(&mut self, txn: TxnId, cx: &mut Context<'_, TwoPhaseCommit>) {
        if self.bank.has(CommitBug::AcknowledgeNotDurable) {
            return cx.send(self.coordinator, Message::Acknowledged { txn });
        }
        self.waiting.push_back((self.journal.end(), AfterSync::Acknowledge(txn)));
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, TwoPhaseCommit>) {
        if timer == Timer::Tick {
            self.ticking = false;
            self.inquire(cx);
        }
        self.advance(cx);
    }

    /// Sends inquiries for transactions whose outcome is overdue.
    fn inquire(&mut self, cx: &mut Context<'_, TwoPhaseCommit>) {
        let (now, interval) = (cx.elapsed(), self.bank.settings().inquiry_interval);
        let late = |one: &Prepared| one.voted && now.since(one.last_inquiry) >= interval;
        let late: Vec<TxnId> =
            self.prepared.iter().filter(|(_, one)| late(one)).map(|(&txn, _)| txn).collect();
        for txn in late {
            if self.bank.has(CommitBug::UnilateralAbort) {
                self.finish(txn, Decision::Abort);
            } else if let Some(prepared) = self.prepared.get_mut(&txn) {
                prepared.inquiries += 1;
                prepared.last_inquiry = now;
                if prepared.inquiries == INQUIRIES_UNTIL_BLOCKED {
                    cx.sometimes(conditions::BLOCKED, true);
                    cx.emit(Event::Blocked { txn });
                }
                cx.send(self.coordinator, Message::Inquire { txn });
            }
        }
    }

    /// Sets the timer while there is something to wait for. A running timer is not restarted, because steady traffic
    /// would delay it forever.
    fn keep_ticking(&mut self, cx: &mut Context<'_, TwoPhaseCommit>) {
        if !self.ticking && !self.prepared.is_empty() {
            self.ticking = true;
            cx.set_timer(Timer::Tick, self.bank.settings().inquiry_interval / 4);
        }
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
                AfterSync::VoteYes(txn) => self.vote_yes(txn, cx),
                AfterSync::Report(txn, decision) => {
                    cx.emit(Event::Decided { txn, decision, unanimous: false });
                }
                AfterSync::Acknowledge(txn) => cx.send(self.coordinator, Message::Acknowledged { txn }),
            }
        }
        self.admit_waiting(cx);
        if self.journal.flush(cx).is_err() {
            cx.set_timer(Timer::Disk, DISK_RETRY);
        }
        self.keep_ticking(cx);
    }

    /// Starts to serve, and asks for the outcome of transactions that were prepared before the restart.
    fn start_serving(&mut self, cx: &mut Context<'_, TwoPhaseCommit>) {
        self.ready = true;
        cx.emit(Event::Started);
        if !self.prepared.is_empty() {
            cx.sometimes(conditions::RESTART_PREPARED, true);
        }
        for (&txn, prepared) in &mut self.prepared {
            prepared.voted = !self.bank.has(CommitBug::InquiresOnce);
            cx.send(self.coordinator, Message::Inquire { txn });
        }
    }

    fn append_then(&mut self, record: Record, action: AfterSync) {
        let position = self.journal.append(&record.words());
        self.waiting.push_back((position, action));
    }

    /// The transactions whose outcome this participant waits for.
    pub(super) fn undecided(&self) -> impl Iterator<Item = TxnId> + '_ {
        self.prepared.keys().copied()
    }

    pub(super) fn awaits(&self) -> Option<Awaited> {
        let (txn, oldest) = self.prepared.iter().min_by_key(|(_, prepared)| prepared.since)?;
        let blocked = if oldest.inquiries >= INQUIRIES_UNTIL_BLOCKED { ": it is blocked" } else { "" };
        let what = format!("{}'s decision on {txn}, having voted yes{blocked}", self.coordinator);
        Some(Awaited { what, since: oldest.since })
    }

    /// Whether a transaction is decided, or still prepared with the locks for its work, for monitors.
    pub(super) fn keeps_vote(&self, txn: TxnId, work: Work) -> bool {
        self.done.contains_key(&txn)
            || self.prepared.contains_key(&txn) && self.accounts.locked_for(txn) == Some(work)
    }

    /// Whether a transaction has this outcome and holds no locks, for monitors.
    pub(super) fn has_finished(&self, txn: TxnId, decision: Decision) -> bool {
        self.done.get(&txn) == Some(&decision) && self.accounts.locked_for(txn).is_none()
    }
}
