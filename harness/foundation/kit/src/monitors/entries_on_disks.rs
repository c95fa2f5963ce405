//! Durability, checked against the disks. Unsynced writes do not count.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;

use super::{Claim, Disks, Monitored, violated};
use crate::{DurableLog, GroupView, Index, LOG_FILE, PartMonitor};

const NAME: &str = "entries-on-disks";

/// The logs that the nodes of a group would find after a power failure.
#[derive(Clone, Debug, Default)]
pub struct DurableLogs(SortedMap<NodeId, DurableLog>);

impl DurableLogs {
    /// Whether a node's disk has the log with this digest up to `index`, or a snapshot that has replaced it.
    pub fn has<P>(&mut self, node: NodeId, index: Index, digest: u64, group: &dyn GroupView<P>) -> bool {
        let log =
            self.0.entry(node).or_insert_with(|| DurableLog::in_file([group.folder(), LOG_FILE].concat()));
        log.update(group.disk(node));
        index <= log.last_index() && log.digest(index).is_none_or(|stored| stored == digest)
    }
}

/// An entry is on all disks on which a node claims it to be.
#[derive(Clone, Debug, Default)]
pub struct EntriesOnDisks {
    logs: DurableLogs,
    judged: u64,
}

impl<P: Monitored> PartMonitor<P> for EntriesOnDisks {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "an acknowledged or committed entry is on as many disks as the protocol promises"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &P::Event, group: &dyn GroupView<P>) -> Verdict {
        let Some(Claim::Durable { index, log, on }) = P::claim(event) else { return Verdict::Ok };
        self.judged += 1;
        check(at, node, index, on, group.nodes(), &mut |id| self.logs.has(id, index, log, group))
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("entries", self.judged, 0))
    }
}

fn check(
    at: Time,
    node: NodeId,
    index: Index,
    on: Disks,
    nodes: &[NodeId],
    has: &mut dyn FnMut(NodeId) -> bool,
) -> Verdict {
    let mut lacks = |&(place, &id): &(usize, &NodeId)| match on {
        Disks::Own => id == node && !has(id),
        Disks::Majority => !has(id),
        Disks::Each(set) => place < 64 && set >> place & 1 == 1 && !has(id),
    };
    let (may_lack, promised) = match on {
        Disks::Own => (0, "its own disk"),
        Disks::Majority => ((nodes.len() - 1) / 2, "a majority of disks"),
        Disks::Each(_) => (0, "the disks of all members"),
    };
    if nodes.iter().enumerate().filter(&mut lacks).count() <= may_lack {
        return Verdict::Ok;
    }
    let lacking: Vec<String> = nodes.iter().enumerate().filter(lacks).map(|(_, id)| id.to_string()).collect();
    let summary = format!(
        "{node} relies on entry {index} being on {promised}, but it is not durable on {}",
        lacking.join(", ")
    );
    violated(NAME, at, format!("entry {index}"), summary, Vec::new())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_claim_holds_if_the_promised_disks_have_the_entry() {
        let nodes = [1, 2, 3, 4].map(NodeId);
        let holds = |on, first| {
            check(Time::ZERO, NodeId(2), Index(1), on, &nodes, &mut |id| id.0 <= first) == Verdict::Ok
        };
        for (on, needed) in [(Disks::Own, 2), (Disks::Majority, 3), (Disks::Each(0b1001), 4)] {
            assert!(holds(on, needed) && !holds(on, needed - 1), "{on:?}");
        }
    }
}
