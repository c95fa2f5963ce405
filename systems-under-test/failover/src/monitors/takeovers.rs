//! A new primary starts with every store that an earlier primary acknowledges, before or after the takeover.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;

use super::violation;
use crate::Failover;
use crate::event::Event;
use crate::message::{Epoch, Version};

/// Tracks the version that each epoch started with, and the last one that it acknowledged.
#[derive(Clone, Debug, Default)]
pub(super) struct TakeoverComplete {
    started: SortedMap<Epoch, Version>,
    acknowledged: SortedMap<Epoch, Version>,
}

impl Monitor<Failover> for TakeoverComplete {
    fn name(&self) -> &'static str {
        "takeover-complete"
    }

    fn about(&self) -> &'static str {
        "a primary starts with every store that the primaries of earlier epochs acknowledge"
    }

    fn on_event(&mut self, at: Time, _node: NodeId, event: &Event, _world: &dyn View<Failover>) -> Verdict {
        let lost = match *event {
            Event::Serving { epoch, from } => {
                self.started.insert(epoch, from);
                let lost = self.acknowledged.values().find(|store| store.epoch < epoch && **store > from);
                lost.map(|&store| (epoch, from, store))
            }
            Event::Acknowledged(store) => {
                self.acknowledged.insert(store.epoch, store);
                let later = self.started.iter().find(|&(&epoch, &from)| store.epoch < epoch && store > from);
                later.map(|(&epoch, &from)| (epoch, from, store))
            }
            _ => None,
        };
        let Some((epoch, from, store)) = lost else { return Verdict::Ok };
        let summary = format!("{store} was acknowledged, but epoch {epoch} started from {from}");
        violation(self.name(), at, format!("epoch {epoch}"), summary)
    }

    fn coverage(&self) -> Option<Coverage> {
        let inherits = |epoch: Epoch| self.acknowledged.values().any(|store| store.epoch < epoch);
        let takeovers = self.started.iter().filter(|&(&epoch, _)| inherits(epoch));
        Some(Coverage::new("takeovers", takeovers.count() as u64, 0))
    }
}
