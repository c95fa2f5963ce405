//! What faults do to hosts that have an [operating system](System::OPERATING_SYSTEM). Other systems never call this code.
//!
//! ```text
//!  up ──── crash of the process ────▶ killed ── restart ──▶ up, with the same node
//!   └───── power loss ──▶ down ◀── power loss ──┘
//!                          └───────── restart ──▶ up, with a new node
//! ```

use stormglass_core::commons::Commons;
use stormglass_core::id::Address;
use stormglass_core::random::CausalId;
use stormglass_core::system::{Client as _, HostEvent, Node as _, System};
use stormglass_plan::kind::Kind;

use super::{World, key_of};
use crate::hosts::Input;
use crate::network::Reset;
use crate::schedule::ControlEvent;

/// Derives the id of a host event from the id of its cause. No step has this many effects.
const HOST_EVENT: u64 = 1 << 40;

impl<S: System> World<S> {
    /// Tells a host what a fault has done to it. The event waits in the inbox like any other input.
    pub(super) fn notify(&mut self, host: u32, cause: CausalId, event: HostEvent) {
        self.accept(host, cause.child(HOST_EVENT), Input::Host(event));
    }

    pub(super) fn process_host_event(&mut self, host: u32, id: CausalId, event: HostEvent) {
        self.record_step(host, id);
        if self.hosts.is_node(host) {
            self.step_node(host, id, |node, cx| node.on_host_event(event, cx));
        } else {
            self.step_client(host, id, |client, cx| client.on_host_event(event, cx));
        }
    }

    /// Tells a node that its process was killed. Then it gets the inputs in its inbox that were not meant for the process.
    pub(super) fn notify_killed(&mut self, host: u32, cause: CausalId, waiting: Vec<(CausalId, Input<S>)>) {
        self.notify(host, cause, HostEvent::Killed);
        for (id, input) in waiting {
            let is_sync = matches!(input, Input::Synced(..)) && self.hosts.finishes_syncs(host);
            if matches!(input, Input::Message { .. } | Input::Host(_)) || is_sync {
                self.accept(host, self.schedule.salted(id), input);
            }
        }
    }

    /// Each connection that a reset breaks is an effect of it, also an idle one.
    pub(super) fn count_broken_connections(&mut self, reset: &Reset) {
        let Some(os) = S::OPERATING_SYSTEM else { return };
        let seen_by = |host: usize, peer: usize| {
            let node = self.hosts.nodes().get(host).and_then(Option::as_ref);
            node.filter(|_| reset.affects(host, peer))
                .map_or(0, |node| os.connections(node, self.address(peer as u32)))
        };
        let pairs = (0..self.plan.cluster.len()).flat_map(|one| (0..one).map(move |other| (one, other)));
        let broken: usize = pairs.map(|(one, other)| seen_by(one, other).max(seen_by(other, one))).sum();
        self.faults.effect(reset.fault).dropped += broken as u64;
    }

    /// Tells each host which of its connections a fault has broken.
    pub(super) fn notify_reset(&mut self, reset: &Reset, cause: CausalId) {
        let hosts = self.plan.cluster.len();
        for host in 0..hosts {
            let peers = (0..hosts).filter(|&peer| reset.affects(host, peer));
            let peers: Vec<Address> = peers.map(|peer| self.address(peer as u32)).collect();
            if !peers.is_empty() {
                let id = self.control().child_for(cause, host);
                self.notify(host as u32, id, HostEvent::Reset(peers));
            }
        }
    }

    /// Schedules what a step has asked for in the commons.
    pub(super) fn serve_commons(&mut self, host: u32, step: CausalId) {
        if !self.hosts.commons.has_requests() {
            return;
        }
        self.notice_programs(host);
        let (now, id) = (self.now(), step.child(HOST_EVENT + 1));
        for address in std::mem::take(&mut self.hosts.commons.woken) {
            let event = ControlEvent::Woken { host: self.index_of(address) };
            self.schedule.push_control(now, id.child(key_of(address)), event);
        }
        self.control().take_outcomes(step.child(HOST_EVENT + 2));
        if let Some(span) = self.hosts.commons.quiet.take() {
            self.faults.quiet_until = self.faults.quiet_until.max(now + span);
            self.schedule.push_control(now, id, ControlEvent::Quiet);
        }
        if self.hosts.commons.ends_run {
            self.schedule.clear(self.plan.cluster.len());
        }
    }

    /// What all hosts of the run have in common.
    #[doc(hidden)]
    pub fn commons(&mut self) -> &mut Commons {
        &mut self.hosts.commons
    }

    /// A node has taken a step. The calls that it has disturbed are an effect of its fault.
    pub(super) fn count_disturbed_calls(&mut self, host: u32) {
        let calls = self.hosts.take_disturbed_calls(host);
        if calls > 0
            && let Some(fault) = self.faults.latest(&self.plan, host, Kind::ShortIo)
        {
            self.faults.effect(fault).disturbed += calls;
        }
    }

    /// An input reaches a node. If its process is paused, this counts as an effect of the pause.
    pub(super) fn count_paused_input(&mut self, host: u32) {
        if let Some(fault) = self.hosts.process_paused_by(host).filter(|_| !self.hosts.is_down(host)) {
            self.faults.effect(fault).inputs += 1;
        }
    }
}
