//! Election Safety: "at most one leader can be elected in a given term" (Figure 3). A lease promises more: while a leader uses it, no
//! later term has a leader.

use stormglass_core::coverage::Coverage;
use stormglass_core::id::NodeId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_kit::{GroupView, PartMonitor, StateMachine};

use super::violated;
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
        matches!(event, Event::BecameLeader { .. } | Event::LeaseRead { .. })
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, group: &dyn GroupView<Raft<M>>) -> Verdict {
        match *event {
            Event::BecameLeader { term } => {
                self.on_elected(at, node, term).and(no_earlier_lease(at, node, term, group))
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
    winner: NodeId,
    term: Term,
    group: &dyn GroupView<Raft<M>>,
) -> Verdict {
    let holder = group.nodes().iter().find_map(|&node| {
        let replica = group.part(node)?.replica()?;
        (replica.term() < term && replica.would_read_alone(group.clock(node)?, at))
            .then(|| (node, replica.term()))
    });
    let Some((node, earlier)) = holder else { return Verdict::Ok };
    let summary =
        format!("{winner} won term {term}, but {node} would still read under its lease of term {earlier}");
    violated(NAME, at, format!("term {term}"), summary, Vec::new())
}
