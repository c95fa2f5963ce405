//! A server that has read its disk: "each process plays the role of proposer, acceptor, and learner" (§2.5).

use std::mem;

use stormglass_core::journal::RecoveryError;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{DISK_RETRY, DurableOutbox};

use super::Paxos;
use super::acceptor::{Acceptor, Proposal};
use super::bugs::PaxosBug;
use super::conditions;
use super::event::Event;
use super::message::{Message, Step, Timer};
use super::operation::{Chosen, Propose};
use super::proposer::Proposer;
use crate::Ballot;

/// The file of the acceptors. Each record is a decree and the state of its acceptor.
pub(super) const ACCEPTOR_FILE: &str = "acceptors";

/// The acceptors and proposers of one server, by decree.
#[derive(Clone, Debug)]
pub(super) struct Server {
    paxos: Paxos,
    me: NodeId,
    cluster: Cluster,
    pub(super) acceptors: SortedMap<u64, Acceptor>,
    proposers: SortedMap<u64, Proposer>,
    outbox: DurableOutbox<4, Message>,
}

impl Server {
    /// Reads the acceptors from disk. Proposers do not survive a crash.
    pub(super) fn recover(
        paxos: Paxos,
        me: NodeId,
        cluster: Cluster,
        cx: &mut Context<'_, Paxos>,
    ) -> Result<Server, RecoveryError> {
        let mut acceptors = SortedMap::new();
        let outbox = DurableOutbox::<4, Message>::open(ACCEPTOR_FILE, cx, |&[decree, state @ ..]| {
            acceptors.insert(decree, Acceptor::decode(state));
            Some(())
        })?;
        if acceptors.values().any(|acceptor| acceptor.accepted.is_none()) {
            cx.sometimes(conditions::RESTART_WITH_PROMISE, true);
        }
        cx.point("recovered");
        let mut server = Server { paxos, me, cluster, acceptors, proposers: SortedMap::new(), outbox };
        server.persist_and_respond(cx);
        Ok(server)
    }

    pub(super) fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Paxos>) {
        match (from, message) {
            (Address::Client(client), Message::Propose(propose)) => self.on_propose(client, propose, cx),
            (Address::Node(server), Message::Synod { decree, step }) => {
                self.on_step(server, decree, step, cx);
            }
            _ => {}
        }
        self.persist_and_respond(cx);
    }

    /// A client that repeats its request has waited for too long: then the server tries again with a higher number. Other clients wait for
    /// the proposal in progress.
    fn on_propose(&mut self, client: ClientId, propose: Propose, cx: &mut Context<'_, Paxos>) {
        let Propose { decree, value } = propose;
        let clients = match self.proposers.get_mut(&decree) {
            Some(proposer) if !proposer.clients.contains(&client) => {
                proposer.clients.push(client);
                // The clients of an older ballot have gone elsewhere, so they will not start it again.
                if cx.elapsed().since(proposer.since) <= self.paxos.settings().retry_max {
                    return;
                }
                mem::take(&mut proposer.clients)
            }
            Some(proposer) => {
                cx.sometimes(conditions::PROPOSER_STARTS_AGAIN, true);
                mem::take(&mut proposer.clients)
            }
            None => vec![client],
        };
        self.prepare(decree, value, clients, cx);
    }

    /// Phase 1a, with a number that this server has not used.
    fn prepare(&mut self, decree: u64, value: u64, clients: Vec<ClientId>, cx: &mut Context<'_, Paxos>) {
        let ballot = self.next_ballot(decree);
        self.proposers.insert(decree, Proposer::new(ballot, value, clients, cx.elapsed()));
        // The server must not use the number again after a crash, so it promises it to itself before others see it.
        self.acceptor(decree, cx, |acceptor| acceptor.on_prepare(ballot));
        for acceptor in self.cluster.nodes().to_vec() {
            self.send_when_durable(acceptor, decree, Step::Prepare(ballot), cx);
        }
    }

    /// A number that is higher than all that this server knows.
    fn next_ballot(&self, decree: u64) -> Ballot {
        let promised = self.acceptors.get(&decree).map_or(Ballot::ZERO, |acceptor| acceptor.promised);
        if self.paxos.has(PaxosBug::BallotWithoutServer) {
            return promised.next(NodeId(0));
        }
        promised.next(self.me)
    }

    fn on_step(&mut self, from: NodeId, decree: u64, step: Step, cx: &mut Context<'_, Paxos>) {
        let (paxos, majority) = (self.paxos, self.majority());
        match step {
            Step::Prepare(ballot) => {
                let response = self.acceptor(decree, cx, |acceptor| acceptor.on_prepare(ballot));
                self.send_when_durable(from, decree, response, cx);
            }
            Step::Accept(proposal) => {
                let response = self.acceptor(decree, cx, |acceptor| acceptor.on_accept(proposal, paxos));
                if matches!(response, Step::Refused(_)) {
                    cx.sometimes(conditions::PROPOSAL_REFUSED, true);
                }
                cx.point("accepted");
                self.send_when_durable(from, decree, response, cx);
            }
            Step::Promise(ballot, accepted) => {
                self.note_response(decree, step, cx);
                if let Some(proposer) = self.proposers.get_mut(&decree)
                    && let Some(value) = proposer.on_promise(from, ballot, accepted, majority, paxos)
                {
                    let proposal = Proposal { ballot, value };
                    cx.emit(Event::Proposed { decree, proposal });
                    for &acceptor in self.cluster.nodes() {
                        cx.point("proposing");
                        cx.send(acceptor, Message::Synod { decree, step: Step::Accept(proposal) });
                    }
                }
            }
            Step::Accepted(ballot) => {
                self.note_response(decree, step, cx);
                if let Some(proposer) = self.proposers.get_mut(&decree)
                    && let Some(value) = proposer.on_accepted(from, ballot, majority, paxos)
                {
                    let proposal = Proposal { ballot: proposer.ballot, value };
                    cx.emit(Event::Chosen { decree, proposal });
                    cx.point("chosen");
                    for &client in &proposer.clients {
                        cx.send(client, Message::Chosen { decree, value: Chosen(value) });
                    }
                    self.proposers.remove(&decree);
                }
            }
            // The next number of this server will be higher. It waits until the client tries again, so that the other proposer can finish.
            Step::Refused(promised) => {
                self.acceptor(decree, cx, |acceptor| acceptor.on_prepare(promised));
                if paxos.has(PaxosBug::RetryAtOnce)
                    && self.proposers.get(&decree).is_some_and(|proposer| proposer.ballot < promised)
                    && let Some(proposer) = self.proposers.remove(&decree)
                {
                    self.prepare(decree, proposer.wanted, proposer.clients, cx);
                }
            }
        }
    }

    /// Records the conditions that the response of an acceptor shows, before the proposer handles it.
    fn note_response(&self, decree: u64, response: Step, cx: &mut Context<'_, Paxos>) {
        let Some(proposer) = self.proposers.get(&decree) else { return };
        let condition = match response {
            Step::Promise(ballot, _) if ballot < proposer.ballot => conditions::OLD_PROMISE,
            Step::Promise(_, Some(accepted)) if proposer.knows_other_than(accepted.value) => {
                conditions::VALUES_DIFFER
            }
            Step::Accepted(ballot) if ballot < proposer.ballot => conditions::OLD_ACCEPTANCE,
            _ => return,
        };
        cx.sometimes(condition, true);
    }

    /// Gives a request to an acceptor, and adds its new state to the journal. Returns the response.
    fn acceptor(
        &mut self,
        decree: u64,
        cx: &mut Context<'_, Paxos>,
        request: impl FnOnce(&mut Acceptor) -> Step,
    ) -> Step {
        let acceptor = self.acceptors.entry(decree).or_default();
        let before = *acceptor;
        let response = request(acceptor);
        if *acceptor != before {
            if let Some(accepted) = acceptor.accepted {
                if accepted.ballot > before.promised {
                    cx.sometimes(conditions::ACCEPTED_WITHOUT_PROMISE, true);
                }
                if before.accepted.is_some_and(|old| old.value != accepted.value) {
                    cx.sometimes(conditions::VALUE_REPLACED, true);
                }
            }
            let [promised, ballot, value] = acceptor.encode();
            if self.paxos.has(PaxosBug::AcceptedInTwoWrites) {
                let [.., old_value] = before.encode();
                self.outbox.record(&[decree, promised, ballot, old_value]);
                self.persist_and_respond(cx);
            }
            self.outbox.record(&[decree, promised, ballot, value]);
        }
        response
    }

    /// Sends a message as soon as the state of all acceptors is on disk.
    fn send_when_durable(&mut self, to: NodeId, decree: u64, step: Step, cx: &mut Context<'_, Paxos>) {
        let volatile = match step {
            Step::Prepare(_) => false,
            Step::Promise(..) => self.paxos.has(PaxosBug::PromiseNotDurable),
            Step::Accepted(_) => self.paxos.has(PaxosBug::AcceptedNotDurable),
            // This promises nothing.
            Step::Refused(_) | Step::Accept(_) => true,
        };
        let message = Message::Synod { decree, step };
        if volatile { send(to, message, cx) } else { self.outbox.send(to, message) }
    }

    /// Runs after every input: sends the messages that are durable, and writes new records.
    pub(super) fn persist_and_respond(&mut self, cx: &mut Context<'_, Paxos>) {
        while let Some((to, message)) = self.outbox.next_durable() {
            send(to, message, cx);
        }
        if self.outbox.flush(cx).is_err() {
            cx.set_timer(Timer::Disk, DISK_RETRY);
        }
    }

    pub(super) fn on_synced(
        &mut self,
        sync: SyncId,
        result: &Result<(), DiskError>,
        cx: &mut Context<'_, Paxos>,
    ) {
        self.outbox.on_synced(sync, result, cx);
        self.persist_and_respond(cx);
    }

    /// How many acceptors are a majority. Any two majorities have an acceptor in common.
    fn majority(&self) -> usize {
        if self.paxos.has(PaxosBug::HalfIsEnough) {
            return self.cluster.nodes().len().div_ceil(2);
        }
        self.cluster.majority()
    }

    /// Whether a proposal of this server is in progress.
    pub(super) fn proposes(&self) -> bool {
        !self.proposers.is_empty()
    }

    /// What the latest proposer waits for.
    pub(super) fn awaits(&self) -> Option<Awaited> {
        let (decree, proposer) = self.proposers.iter().max_by_key(|(_, proposer)| proposer.since)?;
        let what = format!("{} in decree {decree}", proposer.awaits(self.majority()));
        Some(Awaited { what, since: proposer.since })
    }
}

/// Sends a message, and reports what it promises.
fn send(to: NodeId, message: Message, cx: &mut Context<'_, Paxos>) {
    match message {
        Message::Synod { decree, step: Step::Promise(ballot, _) } => {
            cx.emit(Event::Promised { decree, ballot });
        }
        Message::Synod { decree, step: Step::Accepted(ballot) } => {
            cx.emit(Event::Accepted { decree, ballot });
        }
        _ => {}
    }
    cx.send(to, message);
}
