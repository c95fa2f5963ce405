//! Clients do not notice a replica that stays behind, until the group needs it.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;

use super::{Claim, Monitored, StateAt, violated};
use crate::{GroupView, Index, PartMonitor};

const NAME: &str = "replicas-catch-up";

/// At the end of a run, all running replicas have applied all committed entries, except for the latest ones.
#[derive(Clone, Debug)]
pub struct ReplicasCatchUp {
    lag: Duration,
    /// When the committed log grew, and up to which entry.
    committed: Vec<(Time, Index)>,
    judged: u64,
    excused: u64,
}

impl ReplicasCatchUp {
    /// Entries that were committed less than `lag` before the end may still be in flight.
    #[must_use]
    pub const fn within(lag: Duration) -> ReplicasCatchUp {
        ReplicasCatchUp { lag, committed: Vec::new(), judged: 0, excused: 0 }
    }
}

impl<P: Monitored> PartMonitor<P> for ReplicasCatchUp {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "at the end of a run, long after the last fault, all replicas have applied the committed entries"
    }

    fn on_event(&mut self, at: Time, _node: NodeId, event: &P::Event, _group: &dyn GroupView<P>) -> Verdict {
        if let Some(Claim::Applied(StateAt { index, .. })) = P::claim(event)
            && self.committed.last().is_none_or(|&(_, last)| last < index)
        {
            self.committed.push((at, index));
        }
        Verdict::Ok
    }

    fn on_end(&mut self, at: Time, group: &dyn GroupView<P>) -> Verdict {
        let Some(&(since, due)) = self.committed.iter().rfind(|&&(since, _)| since + self.lag <= at) else {
            if !self.committed.is_empty() {
                let is_replica =
                    |&&node: &&NodeId| group.part(node).is_none_or(|part| part.applied().is_some());
                self.excused += group.nodes().iter().filter(is_replica).count() as u64;
            }
            return Verdict::Ok;
        };
        for &node in group.nodes() {
            let Some(part) = group.part(node) else {
                self.excused += 1;
                continue;
            };
            let Some(applied) = part.applied() else { continue };
            self.judged += 1;
            if applied < due {
                let summary =
                    format!("entry {due} was committed at {since}, but {node} ends at entry {applied}");
                let verdict = violated(NAME, at, node.to_string(), summary, Vec::new());
                return verdict.after_settling(at, self.lag, &group.faults());
            }
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("replicas", self.judged, self.excused))
    }
}
