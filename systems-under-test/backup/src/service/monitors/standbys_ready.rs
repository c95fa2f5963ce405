//! A replaced primary becomes a standby. Otherwise clients notice nothing until the next takeover is needed.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::violation;

use crate::service::system::Layout;
use crate::service::{Backup, ServiceEvent, Settings};

#[derive(Clone, Debug)]
pub(super) struct StandbysReady {
    /// A primary learns with its next backup that it is fenced.
    within: Duration,
    /// The last epoch that each server has claimed, and when.
    claims: SortedMap<NodeId, (u64, Time)>,
    /// The latest epoch that has served, and since when.
    serving: (u64, Time),
    cases: Coverage,
}

impl StandbysReady {
    pub(super) fn new(settings: &Settings) -> StandbysReady {
        StandbysReady {
            within: settings.recovery() + settings.interval,
            claims: SortedMap::new(),
            serving: (0, Time::ZERO),
            cases: Coverage::new("replaced primaries", 0, 0),
        }
    }
}

impl Monitor<Backup> for StandbysReady {
    fn name(&self) -> &'static str {
        "standbys-ready"
    }

    fn about(&self) -> &'static str {
        "after faults have ended, every replaced primary stands by again"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &ServiceEvent, _: &dyn View<Backup>) -> Verdict {
        match *event {
            ServiceEvent::TakingOver(epoch) => _ = self.claims.insert(node, (epoch, at)),
            ServiceEvent::Serving(epoch) => self.serving = self.serving.max((epoch, at)),
            _ => {}
        }
        Verdict::Ok
    }

    fn on_end(&mut self, at: Time, world: &dyn View<Backup>) -> Verdict {
        let (latest, since) = self.serving;
        // A vault that has lost its data cannot fence an old primary.
        let calm = world.calm_since().filter(|_| !world.is_damaged(Layout::of(world.cluster()).vault));
        for (&node, &(epoch, claimed)) in self.claims.iter().filter(|(_, (epoch, _))| *epoch < latest) {
            let stands_by = world.node(node).is_none_or(|node| node.role() == Role::FOLLOWER);
            let had_time = calm.is_some_and(|calm| at.since(calm.max(since).max(claimed)) > self.within);
            if self.cases.count(stands_by || had_time) && !stands_by {
                let summary =
                    format!("{node} still claims epoch {epoch}, but epoch {latest} has served since {since}");
                return violation(self.name(), at, node, summary);
            }
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.cases)
    }
}
