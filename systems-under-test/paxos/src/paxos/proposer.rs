//! The proposer (§2.2).

use stormglass_core::id::{ClientId, NodeId};
use stormglass_core::time::Time;
use stormglass_kit::Votes;

use super::Paxos;
use super::acceptor::Proposal;
use super::bugs::PaxosBug;
use crate::Ballot;

/// One proposal on its way through the two phases.
#[derive(Clone, Debug)]
pub(super) struct Proposer {
    pub(super) ballot: Ballot,
    /// The clients that wait for the chosen value.
    pub(super) clients: Vec<ClientId>,
    /// When the proposer started, by the monotonic clock.
    pub(super) since: Time,
    /// The value that the first client wants.
    pub(super) wanted: u64,
    phase: Phase,
}

#[derive(Clone, Debug)]
enum Phase {
    /// Phase 1: who has promised, and the accepted proposals that they reported.
    Prepare { promises: Votes, reported: Vec<Proposal> },
    /// Phase 2: the proposed value, and who has accepted it.
    Accept { value: u64, acceptors: Votes },
}

impl Proposer {
    /// Phase 1a: "A proposer selects a proposal number n and sends a prepare request with number n to a majority of acceptors."
    pub(super) fn new(ballot: Ballot, wanted: u64, clients: Vec<ClientId>, since: Time) -> Proposer {
        let phase = Phase::Prepare { promises: Votes::default(), reported: Vec::new() };
        Proposer { ballot, clients, since, wanted, phase }
    }

    /// Phase 2a: "If the proposer receives a response to its prepare requests (numbered n) from a majority of acceptors, then it sends an
    /// accept request to each of those acceptors for a proposal numbered n with a value v". Returns v when the majority is complete.
    pub(super) fn on_promise(
        &mut self,
        acceptor: NodeId,
        ballot: Ballot,
        accepted: Option<Proposal>,
        majority: usize,
        paxos: Paxos,
    ) -> Option<u64> {
        let Phase::Prepare { promises, reported } = &mut self.phase else {
            return None;
        };
        if ballot != self.ballot || promises.contains(acceptor) {
            return None;
        }
        reported.extend(accepted);
        if promises.add(acceptor, false) < majority {
            return None;
        }
        let value = adopt(reported, paxos).unwrap_or(self.wanted);
        self.phase = Phase::Accept { value, acceptors: Votes::default() };
        Some(value)
    }

    /// Counts an acceptor. Returns the value when a majority has accepted it: then it is chosen.
    pub(super) fn on_accepted(
        &mut self,
        acceptor: NodeId,
        ballot: Ballot,
        majority: usize,
        paxos: Paxos,
    ) -> Option<u64> {
        let Phase::Accept { value, acceptors } = &mut self.phase else {
            return None;
        };
        if ballot != self.ballot && !paxos.has(PaxosBug::CountAcrossBallots) {
            return None;
        }
        let count = acceptors.add(acceptor, paxos.has(PaxosBug::AcceptedCountedTwice));
        (count >= majority).then_some(*value)
    }

    /// Whether the proposer is in phase 1, and a promise has reported another value than this one.
    pub(super) fn knows_other_than(&self, value: u64) -> bool {
        matches!(&self.phase, Phase::Prepare { reported, .. } if reported.iter().any(|one| one.value != value))
    }

    /// What the proposer waits for.
    pub(super) fn awaits(&self, majority: usize) -> String {
        let (votes, what) = match &self.phase {
            Phase::Prepare { promises, .. } => (promises, "promises"),
            Phase::Accept { acceptors, .. } => (acceptors, "acceptors"),
        };
        format!("has {} of {majority} {what} for ballot {}", votes.count(), self.ballot)
    }
}

/// "v is the value of the highest-numbered proposal among the responses, or is any value if the responses reported no proposals."
fn adopt(reported: &[Proposal], paxos: Paxos) -> Option<u64> {
    if paxos.has(PaxosBug::KeepOwnValue) {
        return None;
    }
    if paxos.has(PaxosBug::AdoptFirst) {
        return reported.first().map(|proposal| proposal.value);
    }
    if paxos.has(PaxosBug::AdoptMostCommon) {
        let count = |value| reported.iter().filter(|proposal| proposal.value == value).count();
        return reported.iter().map(|proposal| proposal.value).max_by_key(|&value| count(value));
    }
    reported.iter().max_by_key(|proposal| proposal.ballot).map(|proposal| proposal.value)
}
