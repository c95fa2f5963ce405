//! A promise on disk is worth nothing if the code that recovers a node does not read it.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;

use super::violation;

/// The crashed nodes whose recovered state a monitor has not checked yet.
#[derive(Clone, Debug, Default)]
pub struct Restarts {
    unchecked: Vec<NodeId>,
    judged: u64,
}

impl Restarts {
    /// Records a crash.
    pub fn on_crash(&mut self, node: NodeId) {
        if !self.unchecked.contains(&node) {
            self.unchecked.push(node);
        }
    }

    /// Checks each crashed node once, as soon as `recovered` returns its state. `forgotten` describes a promise that this state lacks.
    ///
    /// Call it for every event. A node that reports no event when it starts may have taken further steps by then.
    #[inline]
    pub fn check<T>(
        &mut self,
        name: &str,
        at: Time,
        recovered: impl Fn(NodeId) -> Option<T>,
        mut forgotten: impl FnMut(NodeId, T) -> Option<String>,
    ) -> Verdict {
        for place in (0..self.unchecked.len()).rev() {
            let node = self.unchecked[place];
            let Some(state) = recovered(node) else { continue };
            self.unchecked.swap_remove(place);
            self.judged += 1;
            if let Some(promise) = forgotten(node, state) {
                return violation(name, at, node, format!("{node} restarted without {promise}"));
            }
        }
        Verdict::Ok
    }

    /// How many restarts were checked.
    #[must_use]
    pub const fn coverage(&self) -> Coverage {
        Coverage::new("restarts", self.judged, 0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_is_checked_once_after_each_recovery() {
        let mut restarts = Restarts::default();
        for round in 1..=2 {
            restarts.on_crash(NodeId(1));
            restarts.on_crash(NodeId(1));
            let passes = |state| {
                restarts.check("kept", Time::ZERO, |_| state, |_, ()| Some("its vote".to_owned())).is_ok()
            };
            assert_eq!([None, Some(()), Some(())].map(passes), [true, false, true]);
            assert_eq!(restarts.coverage().judged, round);
        }
    }
}
