//! A copy that loses a mount or a store is repaired by the primary. The loss shows only if the primary and another copy fail first.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::{Restarts, violation};

use crate::Failover;
use crate::event::Event;
use crate::log::{Log, Record};
use crate::members::{Members, majority};
use crate::message::Version;
use crate::resource::Resource;

/// Compares acknowledged stores and restarted copies with the disks.
#[derive(Clone, Debug, Default)]
pub(super) struct CopiesKept {
    members: Option<Members>,
    /// The durable records of each copy at its last crash.
    at_crash: SortedMap<NodeId, Vec<Record>>,
    restarts: Restarts,
    judged: u64,
}

impl CopiesKept {
    fn copies(&mut self, world: &dyn View<Failover>) -> &[NodeId] {
        &self.members.get_or_insert_with(|| Members::of(world.cluster())).copies
    }
}

impl Monitor<Failover> for CopiesKept {
    fn name(&self) -> &'static str {
        "copies-kept"
    }

    fn about(&self) -> &'static str {
        "an acknowledged store is on the disks of a majority of copies, and a restarted copy has its owner and its content"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Failover>) -> Verdict {
        if let Event::Acknowledged(version @ Version { epoch, number }) = *event {
            self.judged += 1;
            let copies = self.copies(world);
            let holders =
                copies.iter().filter(|&&id| Log::version_on_disk(world.disk(id)) >= Some(version)).count();
            if holders < majority(copies) {
                let summary = format!(
                    "{node} acknowledged store {number}, which is on {holders} of {} disks",
                    copies.len()
                );
                return violation(self.name(), at, format!("epoch {epoch}"), summary);
            }
        }
        let recovered = |id| world.node(id)?.resource();
        self.restarts
            .check(self.name(), at, recovered, |id, copy| forgotten(&self.at_crash.remove(&id)?, copy))
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, world: &dyn View<Failover>) -> Verdict {
        if self.copies(world).contains(&node) {
            self.at_crash.insert(node, Log::on_disk(world.disk(node)));
            self.restarts.on_crash(node);
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("stores and restarts", self.judged, 0).plus(self.restarts.coverage()))
    }
}

/// What a copy lacks of these records. It may have later ones.
fn forgotten(records: &[Record], copy: &Resource) -> Option<String> {
    let (mut version, mut content) = (Version::default(), SortedMap::new());
    for &record in records {
        match record {
            Record::Mount { epoch, boot } if copy.owner().0 <= epoch && copy.owner() != (epoch, boot) => {
                return Some(format!("its mount of epoch {epoch}"));
            }
            Record::Mount { .. } => {}
            Record::Clear => content.clear(),
            Record::Write(write) => _ = content.insert(write.key, write.value),
            Record::Store(stored) => version = stored,
        }
    }
    let is_lost = copy.version < version || copy.version == version && copy.content != content;
    is_lost.then(|| format!("the content of store {} of epoch {}", version.number, version.epoch))
}
