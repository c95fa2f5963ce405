//! The monitors of active replication: those of every replicated log, and one for view changes.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::{self, Claim, Disks, Monitored, violated};
use stormglass_kit::{Embeds, Group, GroupView, Index, PartMonitor, StateMachine};

use super::{Active, Event, Settings};
use crate::common::{Epoch, Log, epoch_on_disk};

/// New monitors for one run.
pub(super) fn all<M: StateMachine, S: Embeds<Active<M>>>(
    settings: &Settings,
    group: &Group,
) -> Vec<Box<dyn Monitor<S>>> {
    let mut all = monitors::all(settings.view_timeout * 4, group);
    all.push(ViewsContinue::default().lift(group));
    all.push(
        monitors::log_kept(durable_log::<M>, |event| matches!(event, Event::Restored { .. })).lift(group),
    );
    all
}

impl<M: StateMachine> Monitored for Active<M> {
    fn claim(event: &Event) -> Option<Claim> {
        match *event {
            Event::Claimed(claim) => Some(claim),
            _ => None,
        }
    }

    fn promise_on_disk(node: NodeId, group: &dyn GroupView<Self>) -> u64 {
        epoch_on_disk(group.disk(node), group.folder())
    }

    fn promise_in_memory(&self) -> Option<u64> {
        Some(self.replica()?.view().0)
    }

    fn applied(&self) -> Option<Index> {
        self.replica().map(|replica| replica.store.committed.applied)
    }
}

const NAME: &str = "views-continue";

/// Each view continues the order of the views before it.
#[derive(Clone, Debug, Default)]
struct ViewsContinue {
    /// The last view that each replica has started.
    started: SortedMap<NodeId, Epoch>,
    /// The view and the index of the last stable entry.
    stable: (Epoch, Index),
    judged: u64,
}

impl<M: StateMachine> PartMonitor<Active<M>> for ViewsContinue {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "each view starts once, after all stable entries of earlier views"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event,
        _group: &dyn GroupView<Active<M>>,
    ) -> Verdict {
        if let Event::Claimed(Claim::Durable { index, on: Disks::Majority, .. }) = *event
            && let Some(&view) = self.started.get(&node)
        {
            self.stable = self.stable.max((view, index));
        }
        let Event::BecameSequencer { view, last } = *event else { return Verdict::Ok };
        self.judged += 1;
        let (earlier, stable) = self.stable;
        let summary = match self.started.insert(node, view) {
            Some(before) if before >= view => {
                format!("{node} started view {view} after it had started view {before}")
            }
            _ if view > earlier && (last.epoch < earlier || last.lsn < stable) => {
                format!("{node} started view {view} without the stable entry {stable} of view {earlier}")
            }
            _ => return Verdict::Ok,
        };
        violated(NAME, at, format!("view {view}"), summary, Vec::new())
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("views", self.judged, 0))
    }
}

/// The log of a running replica, and the index up to which it must keep it.
fn durable_log<M: StateMachine>(node: &Active<M>) -> Option<(&Log<M::Command>, Index)> {
    let files = &node.replica()?.store.files;
    Some((&files.log, files.durable()))
}
