//! Epochs never decrease: a node never acts in an earlier epoch than before, even after a restart.

use stormglass_core::coverage::Coverage;
use stormglass_core::id::NodeId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_kit::{GroupView, PartMonitor, StateMachine};

use super::violated;
use crate::passive::types::Epoch;
use crate::passive::{Event, Passive};

const NAME: &str = "epochs-never-regress";

/// The latest epoch in which each node has acted.
#[derive(Clone, Debug, Default)]
pub(super) struct EpochsNeverRegress {
    acted: SortedMap<NodeId, Epoch>,
    judged: u64,
}

impl<M: StateMachine> PartMonitor<Passive<M>> for EpochsNeverRegress {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "the epoch of a node never decreases, even after a restart"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event<M::Command>,
        _group: &dyn GroupView<Passive<M>>,
    ) -> Verdict {
        let (epoch, what) = match *event {
            Event::Started { epoch, last } if epoch < last.epoch => {
                let summary =
                    format!("{node} restarted in epoch {epoch} with entries of epoch {}", last.epoch);
                return violated(NAME, at, node.to_string(), summary, Vec::new());
            }
            Event::Started { epoch, .. } => (epoch, "restarted in"),
            Event::Sealing { epoch } => (epoch, "sealed"),
            Event::Appointed { epoch, .. } => (epoch, "appointed a primary for"),
            Event::BecamePrimary { epoch } => (epoch, "became primary in"),
            Event::Acknowledged { epoch, .. } => (epoch, "acknowledged an operation in"),
            _ => return Verdict::Ok,
        };
        let acted = self.acted.entry(node).or_default();
        self.judged += u64::from(*acted > Epoch::default());
        if epoch < *acted {
            let summary = format!("{node} {what} epoch {epoch} after it had acted in epoch {acted}");
            return violated(NAME, at, node.to_string(), summary, Vec::new());
        }
        // A restarted node has not acted yet. The epoch that it read may be in the page cache alone.
        if !matches!(event, Event::Started { .. }) {
            *acted = epoch;
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("actions", self.judged, 0))
    }
}
