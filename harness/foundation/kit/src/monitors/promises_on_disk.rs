//! A promise that is not on disk does harm only if its node loses power at that moment. This monitor needs no crash.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;

use super::{Claim, Monitored, Restarts, violated};
use crate::{Embeds, Group, GroupView, PartMonitor};

const NAME: &str = "promises-on-disk";

/// A term, view or epoch is on a node's disk before other nodes rely on it.
#[derive(Clone, Debug)]
pub struct PromisesOnDisk;

impl<P: Monitored> PartMonitor<P> for PromisesOnDisk {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "a view or epoch is on the disk of a node before other nodes rely on it, and a restart keeps it"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &P::Event, group: &dyn GroupView<P>) -> Verdict {
        let Some(Claim::Promised(promised)) = P::claim(event) else { return Verdict::Ok };
        let stored = P::promise_on_disk(node, group);
        if stored >= promised {
            return Verdict::Ok;
        }
        let summary = format!("{node} promised view or epoch {promised}, but its disk has {stored}");
        violated(NAME, at, node.to_string(), summary, Vec::new())
    }

    fn lift<S: Embeds<P>>(self, group: &Group) -> Box<dyn Monitor<S>> {
        PartMonitor::<P>::lift(Remembering::default(), group)
    }
}

/// The same monitor with a state, so that it also checks restarts. The public type cannot gain a field.
#[derive(Clone, Default)]
struct Remembering {
    promised: SortedMap<NodeId, u64>,
    restarts: Restarts,
    judged: u64,
}

impl<P: Monitored> PartMonitor<P> for Remembering {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        PartMonitor::<P>::about(&PromisesOnDisk)
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &P::Event, group: &dyn GroupView<P>) -> Verdict {
        let recovered = |id| group.part(id)?.promise_in_memory();
        let kept = self.restarts.check(NAME, at, recovered, |id, known| {
            let promised = self.promised.get(&id).filter(|&&promised| known < promised)?;
            Some(format!("its promise of view or epoch {promised}: it has {known}"))
        });
        let Some(Claim::Promised(promised)) = P::claim(event) else { return kept };
        self.judged += 1;
        self.promised.insert(node, promised);
        kept.and(PromisesOnDisk.on_event(at, node, event, group))
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, _group: &dyn GroupView<P>) -> Verdict {
        if self.promised.contains_key(&node) {
            self.restarts.on_crash(node);
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("promises", self.judged, 0).plus(self.restarts.coverage()))
    }
}
