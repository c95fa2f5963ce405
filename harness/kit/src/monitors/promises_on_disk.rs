//! A promise that is not on disk does harm only if its node loses power at that moment. This monitor needs no crash.

use stormglass_core::prelude::*;

use super::{Claim, Monitored, violated};
use crate::{GroupView, PartMonitor};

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
}
