//! Hosts that run applications: ordinary programs with their own tasks and sockets, instead of state machines.
//!
//! The world still has a node or client for each host. It stores inputs until the application reads them. When the application uses
//! its disk or completes an operation, this is a step of the node or client. The engine transmits the application's
//! bytes, and asks here for their fate.

use std::mem;

use stormglass_core::clock::LocalClock;
use stormglass_core::context::Context;
use stormglass_core::operating_system::HasOperatingSystem;
use stormglass_core::random::{CausalId, Purpose};
use stormglass_core::system::System;
use stormglass_core::time::{Duration, Time};
use stormglass_core::trace::Record;
use stormglass_core::verdict::Verdict;

use super::ExternalWorld;
use crate::network::{Fate, Reset};
use crate::world::{World, key_of};

/// Takes the place of the key of a host in the ids of passive steps. No host has this key.
const PASSIVE_STEPS: u64 = 1 << 44;

/// What the network does to bytes that an application sends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ByteFate {
    /// They arrive after this time.
    After(Duration),
    /// They arrive twice, after these times.
    Twice(Duration, Duration),
    /// They are lost.
    Lost,
    /// The fault with this index in the plan holds them while it [is active](ExternalWorld::is_fault_active).
    Held(usize),
}

impl<S: System> ExternalWorld<S> {
    /// Declares that hosts run applications. Call it before the first event.
    #[must_use]
    pub fn for_applications(mut self) -> ExternalWorld<S> {
        self.run.world_mut().hosts_mut().run_applications();
        self
    }

    /// The connection resets since the last call. The engine must break the affected connections of applications.
    pub fn take_resets(&mut self) -> Vec<Reset> {
        mem::take(&mut self.resets)
    }

    /// Records how many connections a reset has broken.
    pub fn record_reset(&mut self, reset: &Reset, connections: u64) {
        self.run.world_mut().count_dropped(reset.fault, connections);
    }

    /// Lets the application on a node execute a step. Returns `None` if the node is down or the run has stopped.
    pub fn step_node<T>(
        &mut self,
        host: usize,
        now: Time,
        step: impl FnOnce(&mut S::Node, &mut Context<'_, S>) -> T,
    ) -> Option<T> {
        let mut result = None;
        self.step(host, now, |world, id| {
            world.step_node(host as u32, id, |node, cx| result = Some(step(node, cx)));
        });
        result
    }

    /// Lets the application on a client execute a step. Returns `None` if the client is dead or the run has stopped.
    pub fn step_client<T>(
        &mut self,
        host: usize,
        now: Time,
        step: impl FnOnce(&mut S::Client, &mut Context<'_, S>) -> T,
    ) -> Option<T> {
        let mut result = None;
        self.step(host, now, |world, id| {
            world.step_client(host as u32, id, |client, cx| result = Some(step(client, cx)));
        });
        result
    }

    fn step(&mut self, host: usize, now: Time, step: impl FnOnce(&mut World<S>, CausalId)) {
        if !self.is_gone(host) && !self.run.is_stopped() {
            let id = self.next_id(host, Purpose::Node, now);
            self.run.world_mut().step_application(host as u32, now, id, |world| step(world, id));
            self.end_step(host);
        }
    }

    /// Reports an event of an application, unless its host is gone or the run has stopped. From format 4 on, this changes no delay and no draw.
    pub fn emit(&mut self, host: usize, now: Time, event: S::Event) {
        self.step_passively(host, now, Some(event));
    }

    /// What the monotonic clock and the wall clock show to an application. Returns `None` if its host is gone or the run has stopped. From
    /// format 4 on, this changes no delay and no draw, so events and log lines can contain the time.
    pub fn read_clocks(&mut self, host: usize, now: Time) -> Option<(Time, Time)> {
        self.step_passively(host, now, None)?;
        let (clock, now) = (self.clock(host), self.run.world().now());
        Some((clock.elapsed(now), clock.wall(now)))
    }

    fn step_passively(&mut self, host: usize, now: Time, event: Option<S::Event>) -> Option<()> {
        let world = self.run.world();
        if S::HAS_OS {
            let emit = |cx: &mut Context<'_, S>| event.into_iter().for_each(|event| cx.emit(event));
            return match world.hosts().is_node(host as u32) {
                true => self.step_node(host, now, |_, cx| emit(cx)),
                false => self.step_client(host, now, |_, cx| emit(cx)),
            };
        }
        if self.is_gone(host) || self.run.is_stopped() {
            return None;
        }
        // Only the trace uses this id.
        let id = CausalId::root(world.plan().seed, Purpose::Node).child(PASSIVE_STEPS).child(world.events());
        self.run.world_mut().observe_application(host as u32, now, id, event);
        self.end_step(host);
        Some(())
    }

    /// The node of a host, to read its inputs. `None` if it is down.
    pub fn node_mut(&mut self, host: usize) -> Option<&mut S::Node> {
        self.run.world_mut().hosts_mut().node_mut(host)
    }

    /// The client of a host, to read its inputs. `None` if it is dead.
    pub fn client_mut(&mut self, host: usize) -> Option<&mut S::Client> {
        if self.is_gone(host) {
            return None;
        }
        self.run.world_mut().hosts_mut().client_mut(host).map(|state| &mut state.client)
    }

    /// The clocks of a host.
    #[must_use]
    pub fn clock(&self, host: usize) -> LocalClock {
        *self.run.world().hosts().clock(host)
    }

    /// Whether the node is down or the client is dead.
    #[must_use]
    pub fn is_gone(&self, host: usize) -> bool {
        self.run.world().hosts().is_down(host as u32)
    }

    /// Decides the fate of bytes that one host sends to another now. Bytes are never corrupted, because transport protocols have
    /// checksums.
    pub fn byte_fate(&mut self, from: usize, to: usize, bytes: u64, now: Time) -> ByteFate {
        let id = self.next_id(from, Purpose::Network, now);
        match self.run.world_mut().send_bytes(from as u32, to as u32, id, bytes, now) {
            Fate::Arrives(delay) | Fate::Corrupted(delay, _) => ByteFate::After(delay),
            Fate::ArrivesTwice(first, second) => ByteFate::Twice(first, second),
            Fate::Held(fault) => ByteFate::Held(fault),
            Fate::Lost(_) => ByteFate::Lost,
        }
    }

    /// Adds something that only the engine sees to the trace, such as a packet. This has no effect on the run.
    pub fn add_record(&mut self, record: Record) {
        self.run.world_mut().add_record(record);
    }

    /// Whether a fault blocks all traffic from one host to another.
    #[must_use]
    pub fn is_cut(&self, from: usize, to: usize) -> bool {
        self.run.world().network().is_cut(from as u32, to as u32)
    }

    /// Whether a fault currently pauses the host. The engine that asks must then pause the application.
    pub fn is_paused(&mut self, host: usize) -> bool {
        self.run.world_mut().pause_application(host)
    }

    /// Whether the fault with this index in the plan is active.
    #[must_use]
    pub fn is_fault_active(&self, fault: usize) -> bool {
        self.run.world().is_fault_active(fault)
    }

    /// Records whether a condition holds, as [`Context::sometimes`] does. This is no step, so it has no effect on the run.
    pub fn sometimes(&mut self, name: &str, holds: bool) {
        self.run.world_mut().hosts_mut().reach().sometimes(name, holds);
    }

    /// Adds a verdict that the engine has found during the run.
    pub fn report_verdict(&mut self, verdict: Verdict) {
        self.run.report_verdict(verdict);
    }

    /// The id of the next step or message of an application.
    fn next_id(&mut self, host: usize, purpose: Purpose, now: Time) -> CausalId {
        self.fork_if_due(now);
        self.application_steps[host] += 1;
        let world = self.run.world();
        let id = CausalId::root(world.plan().seed, purpose)
            .child(key_of(world.address(host as u32)))
            .child(self.application_steps[host]);
        world.salted(id)
    }
}
