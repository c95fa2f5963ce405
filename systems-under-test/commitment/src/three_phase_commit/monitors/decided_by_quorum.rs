//! In the quorum variant, a coordinator decides only if a majority of the disks hold its proposal. A later coordinator
//! asks a majority too, so it finds the proposal at one of them at least.

use stormglass_core::coverage::Coverage;
use stormglass_core::journal::latest_first;
use stormglass_core::prelude::*;

use crate::journal::JOURNAL_FILE;
use crate::three_phase_commit::record::{Fact, Record};
use crate::three_phase_commit::settings::Variant;
use crate::three_phase_commit::{Event, ThreePhaseCommit};

/// Compares decisions with the journals on disk.
#[derive(Clone, Debug)]
pub(super) struct DecidedByQuorum {
    variant: Variant,
    judged: u64,
}

impl DecidedByQuorum {
    pub(super) const fn new(variant: Variant) -> DecidedByQuorum {
        DecidedByQuorum { variant, judged: 0 }
    }
}

impl Monitor<ThreePhaseCommit> for DecidedByQuorum {
    fn name(&self) -> &'static str {
        "decided-by-quorum"
    }

    fn about(&self) -> &'static str {
        "in the quorum variant, a coordinator decides only after a majority of the disks hold its proposal"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event,
        world: &dyn View<ThreePhaseCommit>,
    ) -> Verdict {
        let &Event::Chose { txn, decision, election } = event else {
            return Verdict::Ok;
        };
        if self.variant == Variant::Textbook {
            return Verdict::Ok;
        }
        self.judged += 1;
        let proposal = Record { txn, fact: Fact::Ready(decision, election) };
        let (nodes, majority) = (world.cluster().nodes(), world.cluster().majority());
        let journal =
            |&site: &NodeId| latest_first(world.disk(site).durable(JOURNAL_FILE).unwrap_or_default());
        // The proposal is near the end of a journal, or not in it. So the journals are read side by side.
        let (mut journals, mut ready): (Vec<_>, usize) = (nodes.iter().map(journal).collect(), 0);
        while ready < majority && !journals.is_empty() {
            journals.retain_mut(|records| {
                let holds = records.next().map(|words| words == proposal.words());
                ready += usize::from(holds == Some(true));
                holds == Some(false)
            });
        }
        if ready >= majority {
            return Verdict::Ok;
        }
        let summary = format!(
            "{node} decided {decision} in {election}, but only {ready} of {} disks hold its proposal",
            nodes.len()
        );
        stormglass_kit::monitors::violation(self.name(), at, txn, summary)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("decisions", self.judged, 0))
    }
}
