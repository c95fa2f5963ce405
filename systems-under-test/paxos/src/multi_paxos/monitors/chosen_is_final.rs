//! If a command is chosen, later leaders propose the same command in this instance (§2.2, condition P2b).

use stormglass_core::coverage::Coverage;
use stormglass_core::id::NodeId;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_kit::{Command, GroupView, PartMonitor, StateMachine};

use crate::chosen_is_final::{self, Proposals, Step};
use crate::multi_paxos::{Event, MultiPaxos};

/// Compares all proposals in an instance.
#[derive(Clone, Debug)]
pub(super) struct ChosenIsFinal<C>(Proposals<Command<C>>);

impl<C> Default for ChosenIsFinal<C> {
    fn default() -> ChosenIsFinal<C> {
        ChosenIsFinal(Proposals::default())
    }
}

impl<M: StateMachine> PartMonitor<MultiPaxos<M>> for ChosenIsFinal<M::Command> {
    fn name(&self) -> &'static str {
        chosen_is_final::NAME
    }

    fn about(&self) -> &'static str {
        chosen_is_final::ABOUT
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event<M::Command>,
        _group: &dyn GroupView<MultiPaxos<M>>,
    ) -> Verdict {
        let (index, proposal, chosen) = match *event {
            Event::Proposed { index, proposal } => (index, proposal, false),
            Event::Chosen { index, proposal } => (index, proposal, true),
            _ => return Verdict::Ok,
        };
        let step = Step { instance: index.0, ballot: proposal.ballot, value: proposal.command, chosen };
        self.0.check(at, node, step)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("proposals", self.0.judged(), 0))
    }
}
