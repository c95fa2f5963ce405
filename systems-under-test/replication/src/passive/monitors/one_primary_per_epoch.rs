//! Each epoch has at most one primary, which starts to serve only once.

use stormglass_core::coverage::Coverage;
use stormglass_core::id::NodeId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_kit::{GroupView, PartMonitor, StateMachine};

use super::violated;
use crate::passive::types::Epoch;
use crate::passive::{Event, Passive};

const NAME: &str = "one-primary-per-epoch";

/// The primary of each epoch, and the time when it started to serve.
#[derive(Clone, Debug, Default)]
pub(super) struct OnePrimaryPerEpoch {
    primaries: SortedMap<Epoch, (NodeId, Time)>,
    judged: u64,
}

impl<M: StateMachine> PartMonitor<Passive<M>> for OnePrimaryPerEpoch {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "each epoch has at most one primary, and only this node acknowledges operations"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event<M::Command>,
        _group: &dyn GroupView<Passive<M>>,
    ) -> Verdict {
        self.judged += u64::from(matches!(event, Event::BecamePrimary { .. } | Event::Acknowledged { .. }));
        let (epoch, summary) = match *event {
            Event::BecamePrimary { epoch } => match self.primaries.insert(epoch, (node, at)) {
                None => return Verdict::Ok,
                Some((first, since)) if first == node => {
                    (epoch, format!("{node} became primary of epoch {epoch} twice, at {since} and at {at}"))
                }
                Some((first, since)) => {
                    (epoch, format!("{first} became primary of epoch {epoch} at {since}, and {node} at {at}"))
                }
            },
            Event::Acknowledged { epoch, op, .. } => match self.primaries.get(&epoch) {
                Some(&(primary, _)) if primary == node => return Verdict::Ok,
                Some(&(primary, since)) => {
                    let serves = format!("whose primary is {primary} (since {since})");
                    (epoch, format!("{node} acknowledged `{op}` in epoch {epoch}, {serves}"))
                }
                None => (epoch, format!("{node} acknowledged `{op}` in epoch {epoch}, which has no primary")),
            },
            _ => return Verdict::Ok,
        };
        violated(NAME, at, format!("epoch {epoch}"), summary, Vec::new())
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("actions", self.judged, 0))
    }
}
