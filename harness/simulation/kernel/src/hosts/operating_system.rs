//! The state of hosts that have an [operating system](System::OPERATING_SYSTEM), which keeps running while their process is killed
//! or paused.

use stormglass_core::operating_system::HasOperatingSystem;
use stormglass_core::random::CausalId;
use stormglass_core::system::System;
use stormglass_core::time::Time;

use super::{Hosts, Input};

/// It exists once for each node, if the system has operating systems.
#[derive(Clone)]
pub(super) struct OperatingSystem<S: System> {
    /// The node while its process is dead.
    pub(super) killed: Option<S::Node>,
    /// The faults that pause its process.
    paused_by: Vec<usize>,
}

impl<S: System> OperatingSystem<S> {
    pub(super) const fn new() -> OperatingSystem<S> {
        OperatingSystem { killed: None, paused_by: Vec::new() }
    }
}

impl<S: System> Hosts<S> {
    /// Stops a host, but keeps its node. Returns the inputs that were in its inbox.
    pub(crate) fn kill(&mut self, host: u32, fault: usize) -> Vec<(CausalId, Input<S>)> {
        self.operating_systems[host as usize].killed = self.nodes[host as usize].take();
        let waiting = self.take_inputs(host);
        self.stop(host, fault);
        waiting
    }

    /// Whether the host is down, and its node still gets inputs.
    pub(crate) fn is_killed(&self, host: u32) -> bool {
        self.operating_systems.get(host as usize).is_some_and(|system| system.killed.is_some())
    }

    /// Whether only the process of the host is dead, and its operating system finishes the syncs that have begun.
    pub(crate) fn finishes_syncs(&self, host: u32) -> bool {
        S::HAS_OS && self.is_killed(host)
    }

    /// What the monotonic clock of a host shows.
    pub(crate) fn elapsed(&self, host: usize, now: Time) -> Time {
        self.common.0.machines[host].clock.local().elapsed(now)
    }

    pub(crate) fn take_disturbed_calls(&mut self, host: u32) -> u64 {
        S::OPERATING_SYSTEM
            .zip(self.nodes[host as usize].as_mut())
            .map_or(0, |(os, node)| os.take_disturbed_calls(node))
    }

    /// Removes and returns the node of a killed host. Its timers stay.
    pub(crate) fn take_killed(&mut self, host: u32) -> Option<S::Node> {
        self.operating_systems[host as usize].killed.take()
    }

    /// A host that is down loses power. If it was killed, it now loses its node and its timers.
    pub(crate) fn cut_power(&mut self, host: u32) {
        self.timers[host as usize].clear();
        self.take_killed(host);
    }

    /// Begins a pause of the process. Returns whether it is the only one.
    pub(crate) fn pause_process(&mut self, host: u32, fault: usize) -> bool {
        let faults = &mut self.operating_systems[host as usize].paused_by;
        faults.push(fault);
        faults.len() == 1
    }

    /// Ends a pause of the process. Returns whether it was the last one.
    pub(crate) fn resume_process(&mut self, host: u32, fault: usize) -> bool {
        let faults = &mut self.operating_systems[host as usize].paused_by;
        faults.retain(|&other| other != fault);
        faults.is_empty()
    }

    /// The last fault that pauses the process of a node.
    pub(crate) fn process_paused_by(&self, host: u32) -> Option<usize> {
        self.operating_systems.get(host as usize)?.paused_by.last().copied()
    }

    /// What the node or client adds to the digest of the run.
    pub(crate) fn digest(&self, host: u32) -> u64 {
        let (Some(os), host) = (S::OPERATING_SYSTEM, host as usize) else { return 0 };
        match self.client(host) {
            Some(state) => os.client_digest(&state.client),
            None => {
                let node = self.nodes[host].as_ref().or(self.operating_systems[host].killed.as_ref());
                node.map_or(0, |node| os.node_digest(node))
            }
        }
    }
}
