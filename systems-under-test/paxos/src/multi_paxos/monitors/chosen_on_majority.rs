//! A chosen command is on the disks of a majority of its acceptors, and stays there until a snapshot replaces it. This includes the disks
//! of crashed servers.
//!
//! A client notices a lost command late, and only if certain servers fail. This monitor detects the danger at once.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{GroupView, Index, MachineCommand, PartMonitor, StateMachine};

use super::{Acceptors, Disks, violation};
use crate::multi_paxos::{Event, MultiPaxos, Proposal, Settings};

const NAME: &str = "chosen-on-majority";

/// The chosen proposals.
#[derive(Clone, Debug)]
pub(super) struct ChosenOnMajority<C> {
    chosen: SortedMap<Index, Proposal<C>>,
    disks: Disks<C>,
    acceptors: Acceptors,
}

impl<C: MachineCommand> ChosenOnMajority<C> {
    pub(super) fn new(settings: &Settings) -> ChosenOnMajority<C> {
        ChosenOnMajority {
            chosen: SortedMap::new(),
            disks: Disks::default(),
            acceptors: Acceptors::new(settings),
        }
    }

    /// Checks the chosen proposals from `first` on.
    fn check<M: StateMachine<Command = C>>(
        &mut self,
        first: Index,
        at: Time,
        group: &dyn GroupView<MultiPaxos<M>>,
    ) -> Verdict {
        for (&index, chosen) in self.chosen.range(first..) {
            let servers = self.acceptors.at(index, group.nodes());
            let (mut holders, majority) = (0, servers.len() / 2 + 1);
            for &server in servers {
                let memory = self.disks.memory(server, group);
                let holds = memory
                    .accepted
                    .get(&index)
                    .is_some_and(|held| held.command == chosen.command && held.ballot >= chosen.ballot);
                holders += usize::from(holds || index <= memory.trimmed);
            }
            if holders < majority {
                let summary = format!(
                    "`{chosen}` was chosen, but is on {holders} of {} disks; it takes {}",
                    servers.len(),
                    majority
                );
                return violation(NAME, at, format!("index {index}"), summary);
            }
        }
        Verdict::Ok
    }
}

impl<M: StateMachine> PartMonitor<MultiPaxos<M>> for ChosenOnMajority<M::Command> {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "chosen commands are on the disks of a majority, and stay there"
    }

    fn on_event(
        &mut self,
        at: Time,
        _node: NodeId,
        event: &Event<M::Command>,
        group: &dyn GroupView<MultiPaxos<M>>,
    ) -> Verdict {
        self.acceptors.observe(event);
        let Event::Chosen { index, proposal } = *event else {
            return Verdict::Ok;
        };
        self.chosen.entry(index).or_insert(proposal);
        self.check(index, at, group)
    }

    fn on_end(&mut self, at: Time, group: &dyn GroupView<MultiPaxos<M>>) -> Verdict {
        self.check(Index::ZERO, at, group)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("chosen commands", self.chosen.len() as u64, 0))
    }
}
