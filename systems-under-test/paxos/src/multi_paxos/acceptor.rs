//! The acceptor (§2.2, phases 1b and 2b). "An acceptor needs to remember only the highest-numbered proposal that it has ever accepted and
//! the number of the highest-numbered prepare request to which it has responded. … An acceptor must remember this information even if it
//! fails and then restarts."

use stormglass_kit::{DurableOutbox, MachineCommand, RecoveryError, bytes_as_records};

use super::conditions;
use super::prelude::*;

/// The file of the acceptor, in the folder of its part.
pub(super) fn acceptor_file(folder: &str) -> String {
    format!("{folder}acceptor")
}

/// A record of the file: an instance, or 0 for a promise; the index up to which commands are known to be chosen; and a proposal.
pub(super) type Record = [u64; 8];

/// Marks the index in the records of a snapshot, with which a trimmed file begins. Their other words are the state.
const SNAPSHOT: u64 = 1 << 63;

/// What an acceptor remembers.
#[derive(Clone, Debug)]
pub(super) struct Memory<C> {
    /// The acceptor accepts no proposal with a lower ballot, in any instance.
    pub(super) promised: Ballot,
    /// The latest accepted proposal of each instance.
    pub(super) accepted: SortedMap<Index, Proposal<C>>,
    /// The accepted commands up to this index are the chosen ones. The file contains this index so that a restarted server need not learn
    /// all commands again.
    pub(super) chosen: Index,
    /// A snapshot has replaced the instances up to this index.
    pub(super) trimmed: Index,
}

impl<C> Default for Memory<C> {
    fn default() -> Memory<C> {
        Memory {
            promised: Ballot::ZERO,
            accepted: SortedMap::new(),
            chosen: Index::ZERO,
            trimmed: Index::ZERO,
        }
    }
}

impl<C: MachineCommand> Memory<C> {
    /// Adds what a record says; `None` if the record is invalid.
    pub(super) fn remember(&mut self, record: &Record) -> Option<()> {
        let [index, chosen, proposal @ ..] = *record;
        if index & SNAPSHOT != 0 {
            self.trim(Index(index ^ SNAPSHOT));
            return Some(());
        }
        let (index, proposal) = (Index(index), Proposal::decode(proposal)?);
        self.promised = self.promised.max(proposal.ballot);
        self.chosen = self.chosen.max(Index(chosen));
        if index > Index::ZERO {
            self.accepted.insert(index, proposal);
        }
        Some(())
    }

    fn trim(&mut self, last: Index) {
        (self.trimmed, self.chosen) = (last, last);
        self.accepted.retain(|&index, _| index > last);
    }
}

fn encode<C: MachineCommand>(index: Index, chosen: Index, proposal: Proposal<C>) -> Record {
    let [ballot, kind, sequence, first, second, third] = proposal.encode();
    [index.0, chosen.0, ballot, kind, sequence, first, second, third]
}

/// The acceptor of one server.
#[derive(Clone, Debug)]
pub(super) struct Acceptor<M: StateMachine> {
    pub(super) memory: Memory<M::Command>,
    pub(super) outbox: DurableOutbox<8, MessageOf<M>>,
}

impl<M: StateMachine> Acceptor<M> {
    /// Reads the file. Also returns the state in its snapshot, which is empty if there is none.
    pub(super) fn open<S: Embeds<MultiPaxos<M>>>(
        cx: &mut Context<'_, S>,
    ) -> Result<(Acceptor<M>, Vec<u8>), RecoveryError> {
        let (mut memory, mut state) = (Memory::default(), Vec::new());
        let outbox = DurableOutbox::open(&acceptor_file(S::FOLDER), cx, |record: &Record| {
            if record[0] & SNAPSHOT != 0 {
                record[1..].iter().for_each(|word| state.extend(word.to_le_bytes()));
            }
            memory.remember(record)
        })?;
        Ok((Acceptor { memory, outbox }, state))
    }

    fn record(&mut self, index: Index, proposal: Proposal<M::Command>) {
        let record = encode(index, self.memory.chosen, proposal);
        self.outbox.record(&record);
        self.memory.remember(&record).expect("an encoded proposal can be decoded");
    }

    /// Promises a ballot, if it is higher than all promised ones. It is always safe to promise more.
    pub(super) fn promise(&mut self, ballot: Ballot) {
        if ballot > self.memory.promised {
            self.record(Index::ZERO, Proposal { ballot, command: Command::Noop });
        }
    }

    /// Starts a new file with the snapshot, the promise, and the proposals of later instances. An error changes nothing.
    pub(super) fn trim<S: Embeds<MultiPaxos<M>>>(
        &mut self,
        snapshot: &Snapshot,
        setup: &MultiPaxosSetup,
        cx: &mut Context<'_, S>,
    ) -> Result<(), RecoveryError> {
        let last = snapshot.index;
        let mut records = bytes_as_records(last.0 | SNAPSHOT, snapshot.state.as_slice());
        if !setup.has(MultiPaxosBug::TrimDropsPromise) {
            let promise = Proposal::<M::Command> { ballot: self.memory.promised, command: Command::Noop };
            records.push(encode(Index::ZERO, last, promise));
        }
        if !setup.has(MultiPaxosBug::TrimDropsOpen) {
            let open = self.memory.accepted.range(last.next()..);
            records.extend(open.map(|(&index, &proposal)| encode(index, last, proposal)));
        }
        self.outbox.replace(&records, cx)?;
        if setup.has(MultiPaxosBug::RenameBeforeSync) {
            self.outbox.rename_before_sync();
        }
        self.memory.trim(last);
        Ok(())
    }
}

impl<M: StateMachine> Replica<M> {
    /// Phase 1b: "If an acceptor receives a prepare request with number n greater than that of any prepare request to which it has already
    /// responded, then it responds to the request with a promise not to accept any more proposals numbered less than n and with the
    /// highest-numbered proposal (if any) that it has accepted."
    pub(super) fn on_prepare(&mut self, from: NodeId, ballot: Ballot, mut first: Index, cx: &mut impl Cx<M>) {
        if self.has_live_leader(from, cx) {
            return;
        }
        if ballot < self.acceptor.memory.promised {
            return self.refuse(from, cx);
        }
        if first <= self.acceptor.memory.trimmed && !self.has(MultiPaxosBug::PromiseOmitsTrimmed) {
            cx.sometimes(conditions::SNAPSHOT_FOR_PROMISE, true);
            return self.send_snapshot(from, cx);
        }
        if from != self.me {
            self.become_follower(None, cx);
        }
        self.acceptor.promise(ballot);
        if self.has(MultiPaxosBug::PromiseOmitsChosen) {
            first = first.max(self.acceptor.memory.chosen.next());
        }
        let accepted = self.acceptor.memory.accepted.range(first..);
        let accepted = Entries::new(accepted.map(|(&index, &proposal)| (index, proposal)));
        self.respond(from, Message::Promise { ballot, accepted }, MultiPaxosBug::PromiseNotDurable, cx);
    }

    /// Phase 2b: "If an acceptor receives an accept request for a proposal numbered n, it accepts the proposal unless it has already
    /// responded to a prepare request having a number greater than n."
    pub(super) fn on_accept(
        &mut self,
        leader: NodeId,
        ballot: Ballot,
        first: Index,
        commands: &Entries<Command<M::Command>>,
        chosen: Index,
        cx: &mut impl Cx<M>,
    ) {
        if !self.may_accept(ballot, first) {
            return self.refuse(leader, cx);
        }
        self.follow(leader, cx);
        let mut last = first;
        for (&command, index) in commands.as_slice().iter().zip(first.0..) {
            last = Index(index);
            let proposal = Proposal { ballot, command };
            let Memory { accepted, chosen, trimmed, .. } = &self.acceptor.memory;
            let held = accepted.get(&last);
            // Only a bug or a disk that loses promises leads here. A chosen command gets into a log from the leader that chose it, or from
            // a later leader that has it in its log. So its holder has promised at least the ballot that chose it, and all proposals from
            // that ballot on have this command (P2b). A leader with a lower ballot knows it only from a snapshot, and sends a snapshot.
            if last <= *chosen && held.is_some_and(|held| held.command != command) {
                return;
            }
            // A trimmed instance needs no record, because no promise of this acceptor will cover it again.
            if last > *trimmed && held != Some(&proposal) {
                self.acceptor.record(last, proposal);
            }
        }
        cx.point("accepted");
        let accepted = Message::Accepted { ballot, first, last };
        self.respond(leader, accepted, MultiPaxosBug::AcceptedNotDurable, cx);
        self.learn(ballot, chosen, cx);
    }

    /// Whether the acceptor may accept a proposal with this ballot.
    fn may_accept(&self, ballot: Ballot, index: Index) -> bool {
        if self.has(MultiPaxosBug::AcceptIgnoresPromise) {
            let accepted = self.acceptor.memory.accepted.get(&index);
            return accepted.is_none_or(|proposal| ballot >= proposal.ballot);
        }
        ballot >= self.acceptor.memory.promised
    }

    /// Sends a response that promises something, as soon as the promise is on disk. With `bug` it does not wait.
    fn respond(&mut self, to: NodeId, message: MessageOf<M>, bug: MultiPaxosBug, cx: &mut impl Cx<M>) {
        if self.has(bug) {
            return send_response(to, message, cx);
        }
        self.acceptor.outbox.send(to, message);
    }

    /// Sends the messages whose records are on disk.
    pub(super) fn send_durable(&mut self, cx: &mut impl Cx<M>) {
        while let Some((to, message)) = self.acceptor.outbox.next_durable() {
            send_response(to, message, cx);
        }
    }

    /// Tells a server that its ballot is too low.
    pub(super) fn refuse(&self, to: NodeId, cx: &mut impl Cx<M>) {
        cx.send(to, Message::Refused { promised: self.acceptor.memory.promised });
    }
}

/// Sends a message of the acceptor, and reports what it promises.
fn send_response<M: StateMachine>(to: NodeId, message: MessageOf<M>, cx: &mut impl Cx<M>) {
    match message {
        Message::Promise { ballot, .. } => cx.emit(Event::Promised { ballot }),
        Message::Accepted { ballot, first, last } => cx.emit(Event::Accepted { ballot, first, last }),
        _ => {}
    }
    cx.send(to, message);
}
