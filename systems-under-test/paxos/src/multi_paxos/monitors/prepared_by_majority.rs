//! A leader proposes only in instances whose acceptors are decided, and only after a majority of them has promised its ballot (§2.2, §3).

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedSet;
use stormglass_kit::{GroupView, Index, PartMonitor, StateMachine};

use super::{Acceptors, violation};
use crate::Ballot;
use crate::multi_paxos::{Event, MultiPaxos, Settings};

const NAME: &str = "prepared-by-majority";

/// The promises that were sent.
#[derive(Clone, Debug)]
pub(super) struct PreparedByMajority {
    acceptors: Acceptors,
    promises: SortedSet<(Ballot, NodeId)>,
    /// The highest index that a server has executed.
    applied: Index,
    judged: u64,
}

impl PreparedByMajority {
    pub(super) fn new(settings: &Settings) -> PreparedByMajority {
        PreparedByMajority {
            acceptors: Acceptors::new(settings),
            promises: SortedSet::new(),
            applied: Index::ZERO,
            judged: 0,
        }
    }

    fn check(&self, at: Time, index: Index, ballot: Ballot, servers: &[NodeId]) -> Verdict {
        let acceptors = self.acceptors.at(index, servers);
        let promised =
            acceptors.iter().filter(|&&acceptor| self.promises.contains(&(ballot, acceptor))).count();
        let decided = self.applied.plus(self.acceptors.window);
        let problem = if index > decided {
            format!("the acceptors are decided only up to index {decided}")
        } else if promised <= acceptors.len() / 2 {
            format!("only {promised} of its acceptors {acceptors:?} have promised this ballot")
        } else {
            return Verdict::Ok;
        };
        violation(
            NAME,
            at,
            format!("index {index}"),
            format!("{} proposed at index {index} with ballot {ballot}, but {problem}", ballot.server),
        )
    }
}

impl<M: StateMachine> PartMonitor<MultiPaxos<M>> for PreparedByMajority {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "a leader proposes in an instance only after a majority of its acceptors has promised the ballot"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event<M::Command>,
        group: &dyn GroupView<MultiPaxos<M>>,
    ) -> Verdict {
        self.acceptors.observe(event);
        match *event {
            Event::Promised { ballot } => _ = self.promises.insert((ballot, node)),
            Event::Applied { index, .. } => self.applied = self.applied.max(index),
            Event::Proposed { index, proposal } => {
                self.judged += 1;
                return self.check(at, index, proposal.ballot, group.nodes());
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("proposals", self.judged, 0))
    }
}
