//! A promise that is not on disk does harm only if its node loses power at that moment. This monitor needs no crash.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;

use super::{Claim, Monitored, violated};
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
        "a view or epoch is on the disk of a node before other nodes rely on it"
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
        PartMonitor::<P>::lift(Counting(0), group)
    }
}

/// The same monitor with the number of promises that it has judged. The public type cannot gain a field.
#[derive(Clone)]
struct Counting(u64);

impl<P: Monitored> PartMonitor<P> for Counting {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        PartMonitor::<P>::about(&PromisesOnDisk)
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &P::Event, group: &dyn GroupView<P>) -> Verdict {
        self.0 += u64::from(matches!(P::claim(event), Some(Claim::Promised(_))));
        PromisesOnDisk.on_event(at, node, event, group)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("promises", self.0, 0))
    }
}
