//! A site holds some of the accounts, votes on transactions, and remembers the state of each.
//!
//! ```text
//!                 Prepare: vote yes     PRECOMMIT            COMMIT
//!            q ────────────────────▶ w ───────────▶ pc ───────────▶ c
//!            │                       │              ▲│
//!   vote no, │                       │ PREABORT     ││ only in a later election
//!   Elected  │                       ▼              │▼     ABORT
//!            └───────────────▶ a ◀──────────────── pa
//! ```
//!
//! Everything that a site says waits until the journal is on disk up to this point. So a site never takes back a vote, a
//! state or a promise to a coordinator after a power failure.

use std::collections::VecDeque;

use stormglass_core::journal::{Position, RecoveryError};
use stormglass_core::op::bank::BankOp;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::DISK_RETRY;

use super::bugs::ThreePhaseBug;
use super::conditions;
use super::event::Event;
use super::message::Message;
use super::record::{Fact, Record};
use super::termination::Sites;
use super::types::{Election, Report, SiteState, Transaction, TxnId};
use super::{Cx, ThreePhaseCommit};
use crate::bank::{Accounts, Admission, Decision, LockRequest, Timer, Vote};
use crate::journal::{JOURNAL_FILE, Journal};

/// The state of a site.
#[derive(Clone, Debug)]
pub(super) struct Site {
    bank: ThreePhaseCommit,
    me: NodeId,
    sites: Sites,
    journal: Journal,
    accounts: Accounts<TxnId>,
    /// `q`: transactions that wait for locks before the vote, with the coordinators that want it.
    asked: SortedMap<TxnId, (NodeId, Transaction)>,
    /// `w`, `pc` and `pa`.
    undecided: SortedMap<TxnId, Undecided>,
    /// `c` and `a`: all known decisions.
    decided: SortedMap<TxnId, Decision>,
    /// Messages that wait until the journal is on disk up to a position.
    outbox: VecDeque<(Position, NodeId, Message)>,
}

/// A transaction whose outcome this site does not know.
#[derive(Clone, Copy, Debug)]
struct Undecided {
    /// The transaction on which this site has voted yes. `None` if it is no participant, and only takes part in the
    /// decision.
    vote: Option<Transaction>,
    report: Report,
    since: Time,
    /// The time of the last message of a coordinator.
    heard: Time,
}

impl Undecided {
    fn new(vote: Option<Transaction>, now: Time) -> Undecided {
        let report = Report { elected: Election::FIRST, state: SiteState::Waiting, operational: true };
        Undecided { vote, report, since: now, heard: now }
    }
}

impl Site {
    /// Recovers from the journal. Transactions with a yes vote get their locks again.
    pub(super) fn recover(
        bank: ThreePhaseCommit,
        me: NodeId,
        cluster: &Cluster,
        cx: &mut Cx<'_>,
    ) -> Result<Site, RecoveryError> {
        let (now, sites) = (cx.elapsed(), Sites::new(bank, cluster));
        let mut accounts = Accounts::new(sites.accounts_of(me), bank.settings().initial_balance);
        let mut undecided: SortedMap<TxnId, Undecided> = SortedMap::new();
        let mut decided = SortedMap::new();
        let journal = Journal::open(JOURNAL_FILE, cx, |words| {
            let Record { txn, fact } = Record::from_words(words)?;
            if let Fact::Decided(decision) = fact {
                accounts.finish(txn, decision);
                undecided.remove(&txn);
                decided.insert(txn, decision);
                return Some(());
            }
            let one = undecided.entry(txn).or_insert_with(|| Undecided::new(None, now));
            one.report.operational = false;
            match fact {
                Fact::VotedYes(op) => {
                    // A transaction with a vote never waits for locks again, so its real age does not matter.
                    accounts.lock(txn, LockRequest { age: txn, work: sites.work_at(me, &op)? });
                    one.vote = Some(Transaction { id: txn, age: txn, op });
                }
                Fact::Elected(election) => one.report.elected = election,
                Fact::Ready(decision, attempt) => {
                    one.report.elected = attempt;
                    one.report.state = SiteState::Ready { decision, attempt };
                }
                Fact::Decided(_) => {}
            }
            Some(())
        })?;
        if undecided.values().any(|one| matches!(one.report.state, SiteState::Ready { .. })) {
            cx.sometimes(conditions::RESTART_READY, true);
        }
        let (asked, outbox) = (SortedMap::new(), VecDeque::new());
        let mut site = Site { bank, me, sites, journal, accounts, asked, undecided, decided, outbox };
        cx.emit(Event::Started);
        if bank.has(ThreePhaseBug::RecoversAlone) {
            site.commit_what_is_ready(cx);
        }
        site.advance(cx);
        Ok(site)
    }

    /// The planted bug `recovers-alone`.
    fn commit_what_is_ready(&mut self, cx: &mut Cx<'_>) {
        let is_ready =
            |one: &Undecided| matches!(one.report.state, SiteState::Ready { decision: Decision::Commit, .. });
        let ready: Vec<TxnId> =
            self.undecided.iter().filter(|(_, one)| is_ready(one)).map(|(&txn, _)| txn).collect();
        for txn in ready {
            self.decide(txn, Decision::Commit, cx);
        }
    }

    pub(super) fn on_message(&mut self, from: Address, message: &Message, cx: &mut Cx<'_>) {
        let Address::Node(from) = from else {
            return;
        };
        match *message {
            Message::Prepare(transaction) => self.on_prepare(from, transaction, cx),
            Message::Elected { transaction, election } => self.on_elected(from, &transaction, election, cx),
            Message::PreDecide { transaction, election, decision } => {
                self.on_pre_decide(from, &transaction, election, decision, cx);
            }
            Message::Decide { txn, decision } if !self.decided.contains_key(&txn) => {
                self.decide(txn, decision, cx);
            }
            Message::Inquire { txn } => {
                if let Some(&decision) = self.decided.get(&txn) {
                    self.tell(from, Message::Decide { txn, decision });
                }
            }
            _ => {}
        }
        self.advance(cx);
    }

    /// Phase 1. A repeated request gets the same vote, until another coordinator was elected.
    fn on_prepare(&mut self, from: NodeId, transaction: Transaction, cx: &mut Cx<'_>) {
        let txn = transaction.id;
        match self.undecided.get(&txn) {
            Some(one) if one.report.elected == Election::FIRST => self.vote_yes(from, txn),
            None if !self.decided.contains_key(&txn) => {
                self.asked.insert(txn, (from, transaction));
                if !self.accounts.is_waiting(txn) {
                    self.admit(txn, cx);
                }
            }
            _ => self.answer(from, txn),
        }
    }

    /// Votes on a transaction, unless it must wait for locks.
    fn admit(&mut self, txn: TxnId, cx: &mut Cx<'_>) {
        let Some(&(coordinator, transaction)) = self.asked.get(&txn) else {
            return;
        };
        let Some(work) = self.sites.work_at(self.me, &transaction.op) else {
            return;
        };
        match self.accounts.request(txn, LockRequest { age: transaction.age, work }) {
            Admission::Waits => {}
            Admission::Refused(refusal) => {
                self.refuse(txn);
                self.tell(coordinator, Message::Voted { txn, vote: Vote::No(refusal) });
            }
            Admission::Granted => {
                cx.work(cost::COMMAND);
                self.asked.remove(&txn);
                self.undecided.insert(txn, Undecided::new(Some(transaction), cx.elapsed()));
                self.append(txn, Fact::VotedYes(transaction.op));
                self.vote_yes(coordinator, txn);
            }
        }
    }

    fn vote_yes(&mut self, coordinator: NodeId, txn: TxnId) {
        let vote = Vote::Yes(self.accounts.read(txn));
        self.tell(coordinator, Message::Voted { txn, vote });
    }

    /// The termination protocol. From now on this site ignores the coordinators of earlier elections.
    fn on_elected(&mut self, from: NodeId, transaction: &Transaction, election: Election, cx: &mut Cx<'_>) {
        let txn = transaction.id;
        if let Some(one) = self.undecided_or_abort(transaction, election, cx)
            && election > one.report.elected
        {
            one.report.elected = election;
            self.append(txn, Fact::Elected(election));
        }
        if self.bank.has(ThreePhaseBug::ElectionNotDurable) {
            return self.say(from, self.state(txn), cx);
        }
        self.answer(from, txn);
    }

    /// Phase 2.
    fn on_pre_decide(
        &mut self,
        from: NodeId,
        transaction: &Transaction,
        election: Election,
        decision: Decision,
        cx: &mut Cx<'_>,
    ) {
        let (txn, obeys_all) = (transaction.id, self.bank.has(ThreePhaseBug::OldCoordinatorReturns));
        if self.undecided.get(&txn).is_some_and(|one| election < one.report.elected) {
            cx.sometimes(conditions::OLD_PROPOSAL, true);
        }
        if let Some(one) = self.undecided_or_abort(transaction, election, cx)
            && (election >= one.report.elected || obeys_all)
        {
            one.report.elected = election;
            one.report.state = SiteState::Ready { decision, attempt: election };
            self.append(txn, Fact::Ready(decision, election));
        }
        if self.bank.has(ThreePhaseBug::PreCommitNotDurable) {
            return self.say(from, self.state(txn), cx);
        }
        self.answer(from, txn);
    }

    /// What this site knows of a transaction about which a coordinator asks; `None` if it is decided. A participant that
    /// has not voted aborts, so that it will never vote yes.
    fn undecided_or_abort(
        &mut self,
        transaction: &Transaction,
        election: Election,
        cx: &mut Cx<'_>,
    ) -> Option<&mut Undecided> {
        let txn = transaction.id;
        if !self.undecided.contains_key(&txn) && !self.decided.contains_key(&txn) {
            if self.sites.work_at(self.me, &transaction.op).is_some() {
                cx.sometimes(conditions::ABORT_BEFORE_VOTE, true);
                self.refuse(txn);
                return None;
            }
            self.undecided.insert(txn, Undecided::new(None, cx.elapsed()));
        }
        let one = self.undecided.get_mut(&txn)?;
        // A coordinator whose next election would still be too old must not keep this site from taking over.
        if election.number + 1 >= one.report.elected.number {
            one.heard = cx.elapsed();
        }
        Some(one)
    }

    /// Phase 3: the work is committed or dropped, and its locks are released.
    fn decide(&mut self, txn: TxnId, decision: Decision, cx: &mut Cx<'_>) {
        self.undecided.remove(&txn);
        self.accounts.finish(txn, decision);
        self.close(txn, decision);
        cx.emit(Event::Decided { txn, decision });
    }

    /// Aborts a transaction on which this site has not voted. The abort is final once it is on disk. After a crash before
    /// that, the site may still vote yes, because it has told no other node.
    fn refuse(&mut self, txn: TxnId) {
        self.accounts.stop_waiting(txn);
        self.close(txn, Decision::Abort);
    }

    fn close(&mut self, txn: TxnId, decision: Decision) {
        self.asked.remove(&txn);
        self.decided.insert(txn, decision);
        self.append(txn, Fact::Decided(decision));
    }

    /// Asks the other sites for overdue decisions. Otherwise one lost message would keep accounts locked until an election.
    pub(super) fn inquire(&self, cx: &mut Cx<'_>) {
        let (now, overdue) = (cx.elapsed(), self.bank.settings().timeout / 4);
        let silent = self.undecided.values().filter(|one| now.since(one.heard) >= overdue);
        for Transaction { id: txn, op, .. } in silent.filter_map(|one| one.vote) {
            for site in self.sites.of(&op).into_iter().filter(|&site| site != self.me) {
                cx.send(site, Message::Inquire { txn });
            }
        }
    }

    /// The termination protocol: elects this site for every transaction whose coordinator is silent, and asks the other
    /// sites for their states. Returns these transactions for the coordinator of this node.
    pub(super) fn take_over(&mut self, cx: &mut Cx<'_>) -> Vec<(Transaction, Election)> {
        let now = cx.elapsed();
        let silent = |one: &Undecided| {
            let transaction = one.vote?;
            let once = self.bank.has(ThreePhaseBug::ElectedOnce) && one.report.elected > Election::FIRST;
            (now.since(one.heard) >= self.patience(&transaction.op) && !once).then_some(transaction)
        };
        let silent: Vec<Transaction> = self.undecided.values().filter_map(silent).collect();
        let mut elected = Vec::new();
        for transaction in silent {
            let txn = transaction.id;
            let Some(one) = self.undecided.get_mut(&txn) else { continue };
            let election = Election { number: one.report.elected.number + 1, coordinator: self.me };
            one.report.elected = election;
            one.heard = now;
            self.append(txn, Fact::Elected(election));
            for site in self.sites.of(&transaction.op) {
                self.tell(site, Message::Elected { transaction, election });
            }
            cx.emit(Event::TookOver { txn, election });
            elected.push((transaction, election));
        }
        self.advance(cx);
        elected
    }

    /// How long this site waits for a coordinator. Each participant waits a little longer than the one before it, so that
    /// they do not all take over at once.
    fn patience(&self, op: &BankOp) -> Duration {
        let (timeout, participants) = (self.bank.settings().timeout, self.sites.participants(op));
        let before = participants.iter().take_while(|&&participant| participant != self.me).count();
        timeout + timeout * before as u64 / participants.len().max(1) as u64
    }

    fn tell(&mut self, to: NodeId, message: Message) {
        self.outbox.push_back((self.journal.end(), to, message));
    }

    /// Tells a coordinator the state of a transaction once it is on disk.
    fn answer(&mut self, coordinator: NodeId, txn: TxnId) {
        self.tell(coordinator, self.state(txn));
    }

    fn state(&self, txn: TxnId) -> Message {
        let report = self.undecided.get(&txn).map(|one| one.report).unwrap_or_else(|| {
            let decision = self.decided.get(&txn).copied().unwrap_or(Decision::Abort);
            Report { elected: Election::FIRST, state: SiteState::Decided(decision), operational: true }
        });
        Message::State { txn, report }
    }

    fn say(&self, to: NodeId, message: Message, cx: &mut Cx<'_>) {
        match message {
            Message::Voted { txn, vote: Vote::Yes(_) } => cx.emit(Event::VotedYes { txn }),
            Message::State { txn, report } => cx.emit(Event::Reported { txn, report }),
            _ => {}
        }
        cx.send(to, message);
    }

    fn append(&mut self, txn: TxnId, fact: Fact) {
        self.journal.append(&Record { txn, fact }.words());
    }

    pub(super) fn on_synced(&mut self, sync: SyncId, result: &Result<(), DiskError>, cx: &mut Cx<'_>) {
        self.journal.on_synced(sync, result);
        self.advance(cx);
    }

    /// Sends what is on disk, tries the transactions that wait for locks, and writes new records.
    pub(super) fn advance(&mut self, cx: &mut Cx<'_>) {
        while let Some((_, to, message)) =
            self.outbox.pop_front_if(|(position, ..)| *position <= self.journal.durable())
        {
            self.say(to, message, cx);
        }
        for txn in self.accounts.waiting() {
            self.accounts.stop_waiting(txn);
            self.admit(txn, cx);
        }
        if self.journal.flush(cx).is_err() {
            cx.set_timer(Timer::Disk, DISK_RETRY);
        }
    }

    /// The transactions on which this site has voted yes and whose outcome it does not know.
    pub(super) fn votes(&self) -> impl Iterator<Item = TxnId> + '_ {
        self.undecided.iter().filter(|(_, one)| one.vote.is_some()).map(|(&txn, _)| txn)
    }

    pub(super) fn awaits(&self) -> Option<Awaited> {
        let votes = self.undecided.iter().filter(|(_, one)| one.vote.is_some());
        let (txn, oldest) = votes.min_by_key(|(_, one)| one.since)?;
        let what = format!("the decision on {txn}, having voted yes: it is {}", oldest.report.state);
        Some(Awaited { what, since: oldest.since })
    }

    /// Whether this site knows a fact, or a later one that replaces it, for monitors.
    pub(super) fn knows(&self, txn: TxnId, fact: Fact) -> bool {
        let (locks, decided) = (self.accounts.locked_for(txn), self.decided.get(&txn));
        match (fact, self.undecided.get(&txn)) {
            (Fact::Decided(decision), one) => decided == Some(&decision) && one.is_none() && locks.is_none(),
            (_, None) => decided.is_some(),
            (Fact::VotedYes(op), Some(one)) => {
                one.vote.is_some() && locks == self.sites.work_at(self.me, &op)
            }
            (Fact::Elected(election), Some(one)) => one.report.elected >= election,
            (Fact::Ready(ready, since), Some(one)) => {
                let SiteState::Ready { decision, attempt } = one.report.state else { return false };
                one.report.elected >= since && (attempt > since || (attempt, decision) == (since, ready))
            }
        }
    }
}
