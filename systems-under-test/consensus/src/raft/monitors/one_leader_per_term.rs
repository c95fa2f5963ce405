//! Election Safety: "at most one leader can be elected in a given term" (Figure 3). A lease promises more: while a leader uses it, no
//! later term has a leader, and none could get one.

use stormglass_core::coverage::Coverage;
use stormglass_core::id::NodeId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_kit::{GroupView, PartMonitor, StateMachine};

use super::violated;
use crate::raft::message::Ballot;
use crate::raft::replica::RoleState;
use crate::raft::types::Term;
use crate::raft::{Event, Raft};

const NAME: &str = "one-leader-per-term";

/// The winner of each term, and the time of its election.
#[derive(Clone, Debug, Default)]
pub(super) struct OneLeaderPerTerm {
    leaders: SortedMap<Term, (NodeId, Time)>,
    judged: u64,
}

impl<M: StateMachine> PartMonitor<Raft<M>> for OneLeaderPerTerm {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "each term has at most one leader, and no earlier leader still uses a lease"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(
            event,
            Event::BecameLeader { .. }
                | Event::LeaseRead { .. }
                | Event::Voted { .. }
                | Event::Started { .. }
        )
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, group: &dyn GroupView<Raft<M>>) -> Verdict {
        match *event {
            Event::BecameLeader { term } => {
                self.on_elected(at, node, term)
                    .and(no_earlier_lease(at, term, group, || format!("{node} won term {term}")))
            }
            Event::Voted { term, candidate } if candidate == node && overrides_leases(node, group) => {
                no_earlier_lease(at, term, group, || {
                    format!("{node} asks for votes in term {term} that ignore leases")
                })
            }
            Event::Started { term, .. } if !M::ADMINISTERED && majority_would_vote(at, group) => {
                no_earlier_lease(at, term.next(), group, || {
                    format!("after the restart of {node}, a majority would vote")
                })
            }
            Event::LeaseRead { term } => self.on_lease_read(at, node, term),
            _ => Verdict::Ok,
        }
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("elections and lease reads", self.judged, 0))
    }
}

impl OneLeaderPerTerm {
    #[inline(never)]
    fn on_lease_read(&mut self, at: Time, node: NodeId, term: Term) -> Verdict {
        self.judged += 1;
        let Some((later, (leader, won))) = self.leaders.range(term.next()..).next() else {
            return Verdict::Ok;
        };
        let summary =
            format!("{node} read under its lease of term {term}, but {leader} won term {later} at {won}");
        violated(NAME, at, format!("term {later}"), summary, Vec::new())
    }

    #[cold]
    fn on_elected(&mut self, at: Time, node: NodeId, term: Term) -> Verdict {
        self.judged += 1;
        let Some((first, won)) = self.leaders.insert(term, (node, at)) else {
            return Verdict::Ok;
        };
        let summary = if first == node {
            format!("{node} became leader of term {term} twice, at {won} and at {at}")
        } else {
            format!("{first} and {node} both became leader of term {term}, at {won} and at {at}")
        };
        violated(NAME, at, format!("term {term}"), summary, Vec::new())
    }
}

/// A client notices a lease that lasts too long only if it reads in the milliseconds after an election.
#[cold]
fn no_earlier_lease<M: StateMachine>(
    at: Time,
    term: Term,
    group: &dyn GroupView<Raft<M>>,
    danger: impl FnOnce() -> String,
) -> Verdict {
    let holder = group.nodes().iter().find_map(|&node| {
        let replica = group.part(node)?.replica()?;
        (replica.term() < term && replica.would_read_alone(group.clock(node)?, at))
            .then(|| (node, replica.term()))
    });
    let Some((node, earlier)) = holder else { return Verdict::Ok };
    let summary = format!("{}, but {node} would still read under its lease of term {earlier}", danger());
    violated(NAME, at, format!("term {term}"), summary, Vec::new())
}

fn overrides_leases<M: StateMachine>(node: NodeId, group: &dyn GroupView<Raft<M>>) -> bool {
    let replica = group.part(node).and_then(Raft::replica);
    replica.is_some_and(|it| matches!(it.role, RoleState::Candidate { ballot: Ballot::Transfer, .. }))
}

fn majority_would_vote<M: StateMachine>(at: Time, group: &dyn GroupView<Raft<M>>) -> bool {
    let is_bound =
        |node: NodeId| Some(group.part(node)?.replica()?.has_live_leader(group.clock(node)?.elapsed(at)));
    group.nodes().iter().filter(|&&node| is_bound(node) == Some(false)).count() * 2 > group.nodes().len()
}
