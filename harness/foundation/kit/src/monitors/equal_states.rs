//! State machine safety. A wrong state may do harm only much later, when its replica becomes the leader.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;

use super::{Claim, Monitored, StateAt, violated};
use crate::{GroupView, PartMonitor};

const NAME: &str = "equal-states";

/// Replicas with the same log have the same state, and all replicas commit the same log.
#[derive(Clone, Debug, Default)]
pub struct EqualStates {
    /// For each index: the committed state, or else the tentative state of the latest log.
    seen: Vec<Option<Seen>>,
    judged: u64,
}

#[derive(Clone, Copy, Debug)]
struct Seen {
    state: StateAt,
    node: NodeId,
    committed: bool,
}

impl EqualStates {
    fn compare(&mut self, at: Time, new: Seen) -> Verdict {
        let index = new.state.index;
        let slot = index.0 as usize;
        if self.seen.len() <= slot {
            self.seen.resize(slot + 1, None);
        }
        let comparable = |old: Seen| old.state.log == new.state.log || old.committed && new.committed;
        self.judged += u64::from(self.seen[slot].is_some_and(comparable));
        let old = self.seen[slot].get_or_insert(new);
        let difference = if old.state.log == new.state.log && old.state != new.state {
            format!("have the same log up to entry {index}, but different states")
        } else if old.committed && new.committed && old.state != new.state {
            format!("have committed different logs up to entry {index}")
        } else {
            if !old.committed {
                *old = new;
            }
            return Verdict::Ok;
        };
        let summary = format!("{} and {} {difference}", old.node, new.node);
        violated(NAME, at, format!("entry {index}"), summary, Vec::new())
    }
}

impl<P: Monitored> PartMonitor<P> for EqualStates {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "replicas with the same log, or the same number of committed entries, have the same state"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &P::Event, _group: &dyn GroupView<P>) -> Verdict {
        match P::claim(event) {
            Some(Claim::Applied(state)) => self.compare(at, Seen { state, node, committed: true }),
            Some(Claim::Tentative(state)) => self.compare(at, Seen { state, node, committed: false }),
            _ => Verdict::Ok,
        }
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("states", self.judged, 0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Index;

    fn accepts(claims: &[(u64, u64, bool)]) -> bool {
        let mut monitor = EqualStates::default();
        claims.iter().all(|&(log, state, committed)| {
            let state = StateAt { index: Index(4), log, state };
            monitor.compare(Time::ZERO, Seen { state, node: NodeId(1), committed }) == Verdict::Ok
        })
    }

    #[test]
    fn only_tentative_logs_may_differ() {
        assert!(accepts(&[(1, 1, false), (2, 2, true), (3, 3, false), (2, 2, true)]));
        assert!(!accepts(&[(2, 2, true), (3, 3, false), (3, 3, true)]));
    }

    #[test]
    fn equal_logs_need_equal_states() {
        assert!(!accepts(&[(1, 1, false), (1, 2, false)]));
    }
}
