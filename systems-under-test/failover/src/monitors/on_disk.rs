//! Epochs are on disk before they take effect: committed in the directory when a controller announces them, and on the
//! disk of a copy when it confirms a mount. The monitors of Raft check that committed entries are on a majority of disks.
//!
//! A missing epoch does harm only if a node loses power at that moment. This check finds the mistake without a crash.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_kit::{Index, StateMachine};
use stormglass_state_machines::Directory;

use super::violation;
use crate::Failover;
use crate::event::Event;
use crate::log::Log;
use crate::message::{Boot, Epoch};

/// Executes the committed commands of the directory, and reads the disks of the resource.
#[derive(Clone, Debug, Default)]
pub(super) struct EpochsOnDisk {
    directory: Directory,
    executed: Index,
    /// The committed appointments.
    appointments: Vec<(Epoch, Option<NodeId>)>,
    judged: u64,
}

/// If the node crashes in the same step, its disk may already hold a later epoch.
fn mounted(resource: NodeId, epoch: Epoch, boot: Boot, world: &dyn View<Failover>) -> Option<String> {
    let owner = Log::owner_on_disk(world.disk(resource));
    if owner.is_some_and(|(on_disk, _)| on_disk > epoch) || owner == Some((epoch, boot)) {
        return None;
    }
    let holds = owner.map_or("no mount".to_owned(), |(on_disk, _)| format!("a mount in epoch {}", on_disk.0));
    Some(format!("the resource confirmed a mount in epoch {}, but its disk holds {holds}", epoch.0))
}

/// A copy that has missed the mount must fence earlier epochs from the first store on.
fn accepted(resource: NodeId, epoch: Epoch, world: &dyn View<Failover>) -> Option<String> {
    let (owner, _) = world.node(resource)?.resource()?.owner();
    (owner < epoch)
        .then(|| format!("{resource} accepted a store of epoch {epoch}, but still belongs to epoch {owner}"))
}

impl Monitor<Failover> for EpochsOnDisk {
    fn name(&self) -> &'static str {
        "epochs-on-disk"
    }

    fn about(&self) -> &'static str {
        "an announced appointment is committed in the directory, and a confirmed mount is on the disk of its copy"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Failover>) -> Verdict {
        self.judged += u64::from(matches!(event, Event::Appointed { .. } | Event::Mounted { .. }));
        let (epoch, wrong) = match *event {
            Event::Executed { index, command } if index > self.executed => {
                self.executed = index;
                self.directory.apply(command);
                self.appointments.push((self.directory.view().epoch, self.directory.view().primary));
                return Verdict::Ok;
            }
            Event::Appointed { epoch, primary, .. }
                if !self.appointments.contains(&(epoch, Some(primary))) =>
            {
                (
                    epoch,
                    Some(format!(
                        "{primary} was appointed in epoch {epoch}, but the directory has not committed this"
                    )),
                )
            }
            Event::Mounted { epoch, boot } => (epoch, mounted(node, epoch, boot, world)),
            Event::Accepted { epoch, .. } => (epoch, accepted(node, epoch, world)),
            _ => return Verdict::Ok,
        };
        match wrong {
            None => Verdict::Ok,
            Some(summary) => violation(self.name(), at, format!("epoch {}", epoch.0), summary),
        }
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("appointments and mounts", self.judged, 0))
    }
}
