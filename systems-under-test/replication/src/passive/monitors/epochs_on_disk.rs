//! An epoch is on disk before the arbiter announces it or its primary.
//!
//! An epoch that is not on disk does harm only if a node loses power at that moment. This monitor needs no crash.

use stormglass_core::coverage::Coverage;
use stormglass_core::id::NodeId;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_kit::{GroupView, PartMonitor, StateMachine};

use super::violated;
use crate::passive::configuration::{durable_configuration, recoverable_configuration};
use crate::passive::types::Epoch;
use crate::passive::{Event, Passive};

const NAME: &str = "epochs-on-disk";

/// Compares the events of the arbiter with its disk.
#[derive(Clone, Debug, Default)]
pub(super) struct EpochsOnDisk {
    judged: u64,
}

/// Describes the difference between an announcement of the arbiter and its disk; `None` if they match.
fn check_appointment<M: StateMachine>(
    arbiter: NodeId,
    epoch: Epoch,
    primary: Option<NodeId>,
    group: &dyn GroupView<Passive<M>>,
) -> Option<String> {
    let stored = durable_configuration(group.disk(arbiter), group.folder());
    // After a crash in the same step, the disk can have a later epoch that was being written.
    if stored.epoch > epoch || stored.epoch == epoch && (primary.is_none() || stored.primary == primary) {
        return None;
    }
    let did = match primary {
        Some(primary) => format!("{arbiter} appointed {primary} in epoch {epoch}"),
        None => format!("{arbiter} sealed epoch {epoch}"),
    };
    let on_disk = match stored.primary {
        Some(primary) => format!("epoch {} with {primary} as its primary", stored.epoch),
        None => format!("epoch {} without a primary", stored.epoch),
    };
    Some(format!("{did}, but its disk has {on_disk}"))
}

/// Describes the configuration on the disk of a restarted arbiter, unless the arbiter has it or a later one.
fn check_recovery<M: StateMachine>(arbiter: NodeId, group: &dyn GroupView<Passive<M>>) -> Option<String> {
    let known = group.part(arbiter)?.arbiter()?.stored.current();
    let stored = recoverable_configuration(group.disk(arbiter), group.folder())?;
    let is_kept = known == stored || (known.epoch, known.version) > (stored.epoch, stored.version);
    (!is_kept).then(|| format!("{arbiter} restarted with {known:?}, but its disk has {stored:?}"))
}

impl<M: StateMachine> PartMonitor<Passive<M>> for EpochsOnDisk {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "epochs and appointments are on disk before a node announces them, and a restarted arbiter has its configuration"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event<M::Command>,
        group: &dyn GroupView<Passive<M>>,
    ) -> Verdict {
        let wrong = match *event {
            Event::Started { .. } if node == group.nodes()[0] => check_recovery(node, group),
            Event::Sealing { epoch } => check_appointment(node, epoch, None, group),
            Event::Appointed { epoch, primary, .. } => check_appointment(node, epoch, Some(primary), group),
            _ => return Verdict::Ok,
        };
        self.judged += 1;
        match wrong {
            None => Verdict::Ok,
            Some(summary) => violated(NAME, at, node.to_string(), summary, Vec::new()),
        }
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("announcements", self.judged, 0))
    }
}
