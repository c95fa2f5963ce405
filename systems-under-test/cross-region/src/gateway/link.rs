//! What a leader knows about another region.

use stormglass_core::id::Address;
use stormglass_core::time::Time;

use super::Step;
use crate::{Lineage, Region, StoreMessage};

/// The link to another region, in the current epoch.
#[derive(Clone, Debug, Default)]
pub(super) struct Link {
    pub(super) region: Region,
    /// The sender of its latest message, and when that arrived.
    pub(super) leader: Option<(Address, Time)>,
    /// The stream that it reported last, and when that arrived.
    pub(super) report: Option<(Lineage, Time)>,
    /// The position up to which it has confirmed the stream of this region.
    pub(super) cursor: u64,
    /// The position up to which records were sent to it.
    pub(super) sent: u64,
    /// The position up to which this leader has proposed copies of its records.
    pub(super) copied: u64,
}

impl Link {
    pub(super) fn new(region: Region) -> Link {
        Link { region, ..Link::default() }
    }

    pub(super) fn enter_epoch(&mut self) {
        *self = Link { leader: self.leader, ..Link::new(self.region) };
    }

    /// The leader of the region, unless it is silent.
    pub(super) fn live_leader(&self, step: &Step<'_>) -> Option<Address> {
        let (leader, heard) = self.leader?;
        (step.elapsed.since(heard) <= step.setup.settings.link_timeout).then_some(leader)
    }

    /// Sends a message to the leader of the region, or else to all its nodes.
    pub(super) fn send(&self, message: StoreMessage, step: &mut Step<'_>) {
        if let Some(leader) = self.live_leader(step) {
            return step.messages.push((leader, message));
        }
        for &node in step.regions.nodes(self.region) {
            step.messages.push((node.into(), message.clone()));
        }
    }
}
