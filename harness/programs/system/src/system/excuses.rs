//! When a fault of its disk explains that a program exits, or logs a forbidden line.

use std::collections::BTreeMap;

use stormglass_core::coverage::Coverage;
use stormglass_core::excuse::end_of_reaction;
use stormglass_core::id::NodeId;
use stormglass_core::monitor::View;
use stormglass_core::time::{Duration, Time};

use super::event::{Event, Explanation};
use super::programs::Programs;

/// A program may react to an error of its disk for this long.
const REACTION: Duration = Duration::from_secs(5);

/// The errors of disks so far, and the events that one check has judged and excused.
#[derive(Clone)]
pub(super) struct Excuses {
    last_errors: BTreeMap<NodeId, Time>,
    pub(super) coverage: Coverage,
}

impl Excuses {
    pub(super) const fn new() -> Excuses {
        Excuses { last_errors: BTreeMap::new(), coverage: Coverage::new(Coverage::EVENTS, 0, 0) }
    }

    /// Takes each event of a node. `offence` is what may explain it, if the check forbids it. Returns whether it is a violation.
    pub(super) fn judge(
        &mut self,
        (at, node, event): (Time, NodeId, &Event),
        offence: Option<Explanation>,
        world: &dyn View<Programs>,
    ) -> bool {
        if matches!(event, Event::DiskFailed) {
            self.last_errors.insert(node, at);
        }
        let is_excused = offence.is_some_and(|explanation| match explanation {
            _ if world.is_damaged(node) => true,
            Explanation::Setting | Explanation::Policy => true,
            Explanation::DiskError => at <= self.end_of_reaction(node, world),
            Explanation::None => false,
        });
        self.coverage.count(!is_excused) && offence.is_some()
    }

    fn end_of_reaction(&self, node: NodeId, world: &dyn View<Programs>) -> Time {
        let end = |&error| end_of_reaction(&world.disturbances(), node, error, REACTION);
        self.last_errors.get(&node).map_or(Time::ZERO, end)
    }
}
