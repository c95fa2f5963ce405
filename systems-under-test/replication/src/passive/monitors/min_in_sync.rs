//! The in-sync set keeps its minimum size. A failover can begin with a smaller set, but the primary then acknowledges nothing.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_kit::monitors::violation;
use stormglass_kit::{GroupView, PartMonitor, StateMachine};

use crate::passive::types::Epoch;
use crate::passive::{Event, Passive};

const NAME: &str = "min-in-sync";

/// Reads the arbiter's in-sync set at each event.
#[derive(Clone, Debug)]
pub(super) struct MinInSync {
    minimum: usize,
    /// The latest epoch in which an operation was acknowledged.
    serving: Option<Epoch>,
    judged: u64,
}

impl MinInSync {
    pub(super) fn new(minimum: u8) -> MinInSync {
        MinInSync { minimum: minimum.into(), serving: None, judged: 0 }
    }
}

impl<M: StateMachine> PartMonitor<Passive<M>> for MinInSync {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "from the first acknowledgement of an epoch on, the in-sync set has at least `min-in-sync` replicas"
    }

    fn on_event(
        &mut self,
        at: Time,
        _node: NodeId,
        event: &Event<M::Command>,
        group: &dyn GroupView<Passive<M>>,
    ) -> Verdict {
        if let Event::Acknowledged { epoch, .. } = *event {
            self.serving = self.serving.max(Some(epoch));
        }
        let Some((&id, replicas)) = group.nodes().split_first() else { return Verdict::Ok };
        let recorded = group.part(id).and_then(Passive::arbiter).map(|arbiter| arbiter.stored.current());
        let Some(recorded) = recorded.filter(|it| Some(it.epoch) == self.serving) else { return Verdict::Ok };
        self.judged += 1;
        let (epoch, size, needed) =
            (recorded.epoch, recorded.in_sync.count(), self.minimum.min(replicas.len()));
        if size >= needed {
            return Verdict::Ok;
        }
        let summary = format!(
            "epoch {epoch} has acknowledged operations, but its in-sync set has only {size} of {needed} replicas"
        );
        violation(NAME, at, id, summary)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("in-sync sets", self.judged, 0))
    }
}
