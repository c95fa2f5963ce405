//! A restarted node knows its votes and decisions, and holds the locks of its undecided transactions.
//!
//! Other monitors check that these are in the journal before the node speaks of them.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::Restarts;

use super::{Commitment, Journals};
use crate::journal::Words;

const NAME: &str = "records-kept";

/// Compares the memory of a restarted node with the durable records of its journal.
#[derive(Clone, Debug, Default)]
pub(crate) struct RecordsKept {
    journals: Journals,
    records: SortedMap<NodeId, Vec<Words>>,
    restarts: Restarts,
}

impl<S: Commitment> Monitor<S> for RecordsKept {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "a restarted node knows the votes, promises and decisions on its disk, and holds the locks of undecided transactions"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &S::Event, world: &dyn View<S>) -> Verdict {
        if !S::is_start(event) {
            return Verdict::Ok;
        }
        let records = self.records.entry(node).or_default();
        records.extend(self.journals.new_records(node, world, |&words| Some(words)));
        let recovered = |id| world.node(id).filter(|_| id == node);
        self.restarts.check(NAME, at, recovered, |_, state| {
            (0..records.len()).find_map(|place| S::forgotten(state, &records[place], &records[place + 1..]))
        })
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, _world: &dyn View<S>) -> Verdict {
        self.restarts.on_crash(node);
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.restarts.coverage())
    }
}
