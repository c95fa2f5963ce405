//! What a tool needs that looks inside a run.

use stormglass_core::id::NodeId;
use stormglass_core::random::CausalId;
use stormglass_core::system::{HostEvent, System};

use super::World;
use crate::trace_buffer::Tap;

impl<S: System> World<S> {
    /// `None` while its host is down, or if there is no such node.
    #[doc(hidden)]
    pub fn node_mut(&mut self, node: NodeId) -> Option<&mut S::Node> {
        self.hosts.node_mut(self.plan.cluster.index_of(node.into())?)
    }

    /// Lets a node with an operating system take a step, so that it acts on what a tool has changed.
    #[doc(hidden)]
    pub fn wake(&mut self, node: NodeId) {
        self.notify(self.index_of(node.into()), CausalId::from_u64(self.events()), HostEvent::ClockChanged);
    }

    /// Starts a new trace, whose messages `tap` sees.
    #[doc(hidden)]
    pub fn tap_messages(&mut self, tap: Tap) {
        self.start_trace();
        if let Some(trace) = &mut self.trace {
            trace.tap = Some(tap);
        }
    }
}
