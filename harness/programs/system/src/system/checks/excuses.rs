//! Completes the facts of an exit or a forbidden line with what only a monitor knows: the faults, and what other nodes have done.

use stormglass_core::coverage::Coverage;
use stormglass_core::excuse::end_of_reaction;
use stormglass_core::id::NodeId;
use stormglass_core::monitor::View;
use stormglass_core::sorted::SortedSet;
use stormglass_core::time::{Duration, Time};

use super::system::CheckedSystem;
use crate::system::host::event::Event;
use crate::system::host::exits::{Excuse, ExitFacts, LastDiskError, Meaning};
use crate::system::settings::container::TIME_TO_STOP;

/// A program may react to an error of its disk for this long.
const REACTION: Duration = Duration::from_secs(5);

/// What has happened so far, and the events that one check has judged and excused.
#[derive(Clone)]
pub(crate) struct Excuses {
    is_set_up: bool,
    has_changes: bool,
    exited: SortedSet<NodeId>,
    pub(crate) coverage: Coverage,
}

impl Excuses {
    pub(crate) const fn new() -> Excuses {
        Excuses {
            is_set_up: false,
            has_changes: false,
            exited: SortedSet::new(),
            coverage: Coverage::new(Coverage::EVENTS, 0, 0),
        }
    }

    /// Takes each event of a node. `offence` has its facts, if the check forbids it. Returns whether it is a violation.
    pub(crate) fn judge(
        &mut self,
        seen: (Time, NodeId, &Event),
        offence: Option<ExitFacts>,
        world: &dyn View<impl CheckedSystem>,
    ) -> bool {
        let is_excused = self.excuse(seen, offence, world).is_some();
        self.coverage.count(!is_excused) && offence.is_some()
    }

    /// The same, but returns what excuses the offence.
    pub(crate) fn excuse(
        &mut self,
        (at, node, event): (Time, NodeId, &Event),
        offence: Option<ExitFacts>,
        world: &dyn View<impl CheckedSystem>,
    ) -> Option<Excuse> {
        match event {
            Event::SetUp => self.is_set_up = true,
            Event::Change(..) => self.has_changes = true,
            Event::Exited { .. } if self.is_set_up => _ = self.exited.insert(node),
            _ => {}
        }
        let (facts, faults) = (offence?, world.disturbances());
        let is_old =
            facts.disk_error_at.is_some_and(|error| at > end_of_reaction(&faults, node, error, REACTION));
        let facts = ExitFacts {
            is_disk_damaged: world.is_damaged(node),
            disk_error: if is_old { Some(LastDiskError::Old) } else { facts.disk_error },
            shortage: facts
                .shortage
                .filter(|&(_, since)| at <= end_of_reaction(&faults, node, since, TIME_TO_STOP)),
            is_undisturbed: self.is_set_up
                && !self.has_changes
                && faults.is_empty()
                && !world.loses_messages()
                && self.exited.iter().all(|&other| other == node),
            ..facts
        };
        if let Meaning::Excused(excuse) = facts.meaning() { Some(excuse) } else { None }
    }
}
