//! Monitors for the invariants. They read the events and the disks of all servers, including the disks of crashed servers.

mod on_disk;

use stormglass_core::coverage::Coverage;
use stormglass_core::id::NodeId;
use stormglass_core::monitor::{Monitor, View};
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;

use super::Paxos;
use super::event::Event;
use crate::chosen_is_final::{self, Proposals, Step};

/// New monitors for one run.
pub(super) fn all() -> Vec<Box<dyn Monitor<Paxos>>> {
    vec![
        Box::new(on_disk::PromisesOnDisk::default()),
        Box::new(on_disk::ChosenOnMajority::default()),
        Box::new(ChosenIsFinal::default()),
    ]
}

/// Compares all proposals for a decree.
#[derive(Clone, Debug, Default)]
struct ChosenIsFinal(Proposals<u64>);

impl Monitor<Paxos> for ChosenIsFinal {
    fn name(&self) -> &'static str {
        chosen_is_final::NAME
    }

    fn about(&self) -> &'static str {
        chosen_is_final::ABOUT
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, _world: &dyn View<Paxos>) -> Verdict {
        let (instance, proposal, chosen) = match *event {
            Event::Proposed { decree, proposal } => (decree, proposal, false),
            Event::Chosen { decree, proposal } => (decree, proposal, true),
            _ => return Verdict::Ok,
        };
        self.0.check(at, node, Step { instance, ballot: proposal.ballot, value: proposal.value, chosen })
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("proposals", self.0.judged(), 0))
    }
}
