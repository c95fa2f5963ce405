//! Checks that each epoch has one writer, and that epochs increase.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;

use super::violation;
use crate::Failover;
use crate::event::Event;
use crate::message::Epoch;

/// Tracks the writer of each epoch, and the latest epoch of each copy of the resource.
#[derive(Clone, Debug, Default)]
pub(super) struct OneWriterPerEpoch {
    latest: SortedMap<NodeId, Epoch>,
    writers: SortedMap<Epoch, NodeId>,
    judged: u64,
}

impl Monitor<Failover> for OneWriterPerEpoch {
    fn name(&self) -> &'static str {
        "one-writer-per-epoch"
    }

    fn about(&self) -> &'static str {
        "in each epoch the resource accepts stores from one replica only, and none from an earlier epoch"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, _world: &dyn View<Failover>) -> Verdict {
        match *event {
            Event::Mounted { epoch, .. } => {
                let latest = self.latest.entry(node).or_default();
                *latest = epoch.max(*latest);
            }
            Event::Accepted { epoch, from } => {
                self.judged += 1;
                let writer = *self.writers.entry(epoch).or_insert(from);
                let latest = self.latest.get(&node).copied().unwrap_or_default();
                if epoch < latest || writer != from {
                    let summary = match writer == from {
                        true => {
                            format!("a store of epoch {} was accepted in epoch {}", epoch.0, latest.0)
                        }
                        false => format!("both {writer} and {from} wrote in epoch {}", epoch.0),
                    };
                    return violation(self.name(), at, format!("epoch {}", epoch.0), summary);
                }
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("stores", self.judged, 0))
    }
}

/// Tracks which incarnation has mounted each copy in each epoch.
#[derive(Clone, Debug, Default)]
pub(super) struct MountedOnce {
    mounted: SortedMap<(Epoch, NodeId), u64>,
    judged: u64,
}

impl Monitor<Failover> for MountedOnce {
    fn name(&self) -> &'static str {
        "mounted-once"
    }

    fn about(&self) -> &'static str {
        "in each epoch a copy of the resource belongs to one incarnation of one replica, because a restarted replica has forgotten what it sent"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, _world: &dyn View<Failover>) -> Verdict {
        let Event::Mounted { epoch, boot } = *event else { return Verdict::Ok };
        self.judged += 1;
        let first = *self.mounted.entry((epoch, node)).or_insert(boot.0);
        if first == boot.0 {
            return Verdict::Ok;
        }
        let summary = format!("the resource was mounted again in epoch {}, by another incarnation", epoch.0);
        violation(self.name(), at, format!("epoch {}", epoch.0), summary)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("mounts", self.judged, 0))
    }
}

/// Tracks the announced appointments, by the version of the directory. A deposed leader may announce an old one late.
#[derive(Clone, Debug, Default)]
pub(super) struct EpochsGrow {
    announced: SortedMap<u64, (Epoch, NodeId)>,
    judged: u64,
}

impl Monitor<Failover> for EpochsGrow {
    fn name(&self) -> &'static str {
        "epochs-grow"
    }

    fn about(&self) -> &'static str {
        "every appointment has a greater epoch than all earlier ones, also across restarts and changes of the controller"
    }

    fn on_event(&mut self, at: Time, _node: NodeId, event: &Event, _world: &dyn View<Failover>) -> Verdict {
        let Event::Appointed { epoch, primary, directory } = *event else { return Verdict::Ok };
        let earlier = self.announced.range(..=directory).next_back().map(|(_, earlier)| *earlier);
        self.announced.insert(directory, (epoch, primary));
        self.judged += u64::from(earlier.is_some());
        match earlier {
            Some((latest, other)) if latest >= epoch && (latest, other) != (epoch, primary) => {
                let summary =
                    format!("{primary} was appointed in epoch {epoch}, after {other} in epoch {latest}");
                violation(self.name(), at, format!("epoch {epoch}"), summary)
            }
            _ => Verdict::Ok,
        }
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("appointments", self.judged, 0))
    }
}
