//! Log matching: if two logs have an entry with the same epoch and position, they are equal up to this position.

use stormglass_core::coverage::Coverage;
use stormglass_core::id::NodeId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_kit::{GroupView, PartMonitor, StateMachine};

use super::violated;
use crate::passive::types::Position;
use crate::passive::{Event, Passive};

const NAME: &str = "log-matching";

/// For each position: the digest of the log up to there, and the first node that had it.
#[derive(Clone, Debug, Default)]
pub(super) struct LogMatching {
    seen: SortedMap<Position, (u64, NodeId)>,
    judged: u64,
}

impl<M: StateMachine> PartMonitor<Passive<M>> for LogMatching {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "if two logs have an entry with the same epoch and position, they are equal up to this position"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event<M::Command>,
        _group: &dyn GroupView<Passive<M>>,
    ) -> Verdict {
        let Event::Appended { last, digest, .. } = *event else {
            return Verdict::Ok;
        };
        self.judged += u64::from(self.seen.contains_key(&last));
        let &mut (first, owner) = self.seen.entry(last).or_insert((digest, node));
        if first == digest {
            return Verdict::Ok;
        }
        let Position { epoch, lsn } = last;
        let summary = format!("{node} and {owner} hold different logs up to entry {lsn} of epoch {epoch}");
        violated(NAME, at, format!("lsn {lsn}"), summary, Vec::new())
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("entries", self.judged, 0))
    }
}
