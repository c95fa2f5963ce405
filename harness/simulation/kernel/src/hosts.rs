//! The hosts: their nodes and clients, clocks, timers, disks and inboxes.
//!
//! A host is identified by its index in the cluster: nodes first, then clients. Each kind of state has its own list. Most messages
//! read only a gate and a node, and with ten thousand hosts memory accesses decide the speed.

use std::collections::VecDeque;
use std::ops::{Deref, DerefMut};
use std::sync::Arc;

use stormglass_core::clock::LocalClock;
use stormglass_core::commons::Commons;
use stormglass_core::context::{Context, Effect};
use stormglass_core::disk::Disk;
use stormglass_core::operating_system::HasOperatingSystem;
use stormglass_core::random::{CausalId, Draws, Purpose};
use stormglass_core::reach::Reach;
use stormglass_core::real::Real;
use stormglass_core::system::System;
use stormglass_core::time::{Duration, Time};
use stormglass_plan::plan::Plan;

use crate::compiled_once::CompiledOnce;
use crate::confinement::Confinement;
use crate::queue::Key;
use crate::timers::{Popped, Timers};
use crate::user_values::UserValues;
use operating_system::OperatingSystem;

pub(crate) use client::ClientState;
pub(crate) use clock::HostClock;
pub(crate) use disk_faults::{DiskFaults, draws_of_failure};
pub(crate) use inbox::{Inbox, Input, NextInput};
pub(crate) use pending_crash::{CrashTrigger, PendingCrash};
pub(crate) use repeated_crash::{RecoveryPosition, RepeatedCrash};

use inbox::WaitingInput;

mod client;
mod clock;
mod disk_faults;
mod ending;
mod inbox;
mod operating_system;
mod pending_crash;
mod repeated_crash;

#[derive(Clone)]
pub(crate) struct Hosts<S: System> {
    timers: Vec<Timers<S::Timer>>,
    /// `None` while a node is down.
    nodes: UserValues<Option<S::Node>>,
    clients: UserValues<ClientState<S>>,
    /// Empty if the system has none.
    operating_systems: UserValues<OperatingSystem<S>>,
    /// The inputs that wait in the inbox of each host.
    inputs: Vec<VecDeque<WaitingInput<S>>>,
    common: CompiledOnce<Machines>,
}

/// What hosts have whatever their system is. Its code is compiled only once.
#[derive(Clone)]
pub(crate) struct Machines {
    activity: Vec<Activity>,
    machines: Vec<Machine>,
    /// Whether any clock has ever changed its pace. Before that, timers need no conversion to true time.
    clocks_changed: bool,
    /// Whether a fault has ever slowed down any host. Before that, work takes as long as the host reports.
    slowed: bool,
    /// The number of hosts with a pending crash, plus one if the run has triggers. If it is 0, steps need not check for either.
    watchers: u32,
    /// Whether the nodes stand for applications, which do in many steps what a state machine does in one.
    applications: bool,

    /// The conditions and points of all hosts.
    reach: Reach,
    pub(crate) commons: Commons,
    confinement: Confinement,
}

/// What every input needs to know about its host.
#[derive(Clone, Copy)]
struct Activity {
    gate: Gate,
    /// When the host has finished its work. For most hosts this is in the past.
    busy_until: Time,
}

/// Whether a host accepts inputs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Gate {
    /// The host processes an input immediately, unless it is busy.
    Open,
    /// Inputs wait in the inbox: the host is paused, busy, or has older inputs in its inbox.
    Shut,
    /// The host is down. Inputs are lost.
    Down,
}

/// The state of a host that most messages do not need.
#[derive(Clone)]
struct Machine {
    clock: HostClock,
    disk: Disk,
    disk_faults: DiskFaults,
    inbox: Inbox,
    /// The faults that keep it down. It restarts when the last of them ends.
    kept_down_by: Vec<usize>,
    /// The fault that stopped it last.
    stopped_by: usize,
    pending_crash: Option<PendingCrash>,
    repeated_crash: Option<RepeatedCrash>,
}

impl<S: System> Hosts<S> {
    pub(crate) fn new(system: &S, plan: &Arc<Plan>, has_triggers: bool) -> Hosts<S> {
        let common = Machines::new(
            plan,
            &|real| system.allows(real),
            &system.conditions(),
            &system.buggify_points(),
            has_triggers,
        );
        let (cluster, confinement, hosts) = (&plan.cluster, &common.confinement, plan.cluster.len());
        let mut nodes = UserValues(Vec::with_capacity(cluster.nodes().len()));
        for &id in cluster.nodes() {
            confinement.create(nodes.len(), &mut || nodes.push(Some(system.node(id, cluster))));
        }
        let mut clients = UserValues(Vec::with_capacity(hosts - nodes.len()));
        for id in cluster.clients() {
            confinement.create(nodes.len() + clients.len(), &mut || {
                clients.push(ClientState::new(id, system.client(id, cluster)));
            });
        }
        let mut operating_systems = UserValues(Vec::new());
        if S::HAS_OS {
            operating_systems.resize_with(nodes.len(), OperatingSystem::new);
        }
        let (mut timers, mut inputs) = (Vec::with_capacity(hosts), Vec::with_capacity(hosts));
        while timers.len() < hosts {
            timers.push(Timers::new());
            inputs.push(VecDeque::new());
        }
        Hosts { timers, nodes, clients, operating_systems, inputs, common: CompiledOnce(common) }
    }

    /// All nodes; `None` for those that are down.
    #[inline(always)]
    pub(crate) fn nodes(&self) -> &[Option<S::Node>] {
        &self.nodes
    }

    pub(crate) fn node_mut(&mut self, host: usize) -> Option<&mut S::Node> {
        self.nodes.get_mut(host)?.as_mut()
    }

    /// `None` if the host is a node.
    pub(crate) fn client(&self, host: usize) -> Option<&ClientState<S>> {
        self.clients.get(host.checked_sub(self.nodes.len())?)
    }

    /// `None` if the host is a node.
    pub(crate) fn client_mut(&mut self, host: usize) -> Option<&mut ClientState<S>> {
        self.clients.get_mut(host.checked_sub(self.nodes.len())?)
    }

    #[inline(always)]
    pub(crate) const fn is_node(&self, host: u32) -> bool {
        (host as usize) < self.nodes.0.len()
    }

    /// Lets a node execute a step. Does nothing if it is down, unless it has outlived its process.
    #[inline(always)]
    pub(crate) fn step_node(
        &mut self,
        host: u32,
        now: Time,
        id: CausalId,
        effects: &mut Vec<Effect<S>>,
        step: impl FnOnce(&mut S::Node, &mut Context<'_, S>),
    ) {
        let mut node = &mut self.nodes[host as usize];
        if S::HAS_OS && node.is_none() {
            node = &mut self.operating_systems[host as usize].killed;
        }
        if let Some(node) = node {
            let machine = &mut self.common.0.machines[host as usize];
            self.common.0.confinement.enter(host, now);
            let draws = Draws::new(id, Purpose::Node);
            let cx = Context::new(now, machine.clock.local(), draws, &mut machine.disk, effects);
            let mut cx = cx.with_reach(&mut self.common.0.reach);
            if S::HAS_OS {
                cx = cx.with_commons(&mut self.common.0.commons);
            }
            step(node, &mut cx);
            let work = cx.worked();
            self.occupy(host, now, work);
        }
    }

    /// Lets a client execute a step.
    pub(crate) fn step_client(
        &mut self,
        host: u32,
        now: Time,
        id: CausalId,
        effects: &mut Vec<Effect<S>>,
        step: impl FnOnce(&mut S::Client, &mut Context<'_, S>),
    ) {
        if let Some(state) = self.clients.get_mut(host as usize - self.nodes.len()) {
            let machine = &mut self.common.0.machines[host as usize];
            self.common.0.confinement.enter(host, now);
            let draws = Draws::new(id, Purpose::Node);
            let cx = Context::new(now, machine.clock.local(), draws, &mut machine.disk, effects);
            let mut cx = cx.with_reach(&mut self.common.0.reach);
            if S::HAS_OS {
                cx = cx.with_commons(&mut self.common.0.commons);
            }
            step(&mut state.client, &mut cx);
            let work = cx.worked();
            self.occupy(host, now, work);
        }
    }

    /// Sets a timer. Returns the event to schedule, if one is needed.
    #[inline(always)]
    pub(crate) fn set_timer(
        &mut self,
        host: u32,
        timer: S::Timer,
        after: Duration,
        now: Time,
        id: CausalId,
    ) -> Option<Key> {
        let due = match self.common.0.clocks_changed {
            true => self.common.0.machines[host as usize].clock.after(after, now),
            false => now + after,
        };
        self.timers[host as usize].set(timer, Key::new(due, id))
    }

    pub(crate) fn cancel_timer(&mut self, host: u32, timer: S::Timer) {
        self.timers[host as usize].cancel(timer);
    }

    /// A queued timer event is due.
    #[inline(always)]
    pub(crate) fn timer_popped(&mut self, host: u32, timer: S::Timer, key: Key, now: Time) -> Popped {
        self.timers[host as usize].popped(timer, key, now)
    }

    /// The timers that are set, and when they fire.
    pub(crate) fn armed_timers(&self, host: usize) -> impl Iterator<Item = (S::Timer, Time)> {
        self.timers[host].armed()
    }

    /// Reads the node that a message or timer event needs, so that it is in the processor's cache. The result has no meaning.
    #[inline(always)]
    pub(crate) fn prefetch_node(&self, host: u32) -> bool {
        self.nodes.get(host as usize).is_some_and(Option::is_some)
    }

    /// Reads the timer that a timer event needs, so that it is in the processor's cache. The result has no meaning.
    #[inline(always)]
    pub(crate) fn prefetch_timer(&self, host: u32) -> Option<Key> {
        self.timers[host as usize].first()
    }

    /// Changes the clock of a host. `change` returns whether the pace has changed. Timers follow the clock, so this returns the
    /// timer events to schedule.
    pub(crate) fn change_clock(
        &mut self,
        host: u32,
        change: &dyn Fn(&mut HostClock) -> bool,
    ) -> Vec<(S::Timer, Key)> {
        let clock = &mut self.common.0.machines[host as usize].clock;
        let before = *clock.local();
        let has_new_pace = change(clock);
        self.common.0.confinement.set_clock(host, clock.local());
        if !has_new_pace {
            return Vec::new();
        }
        self.common.0.clocks_changed = true;
        self.timers[host as usize].retime(&before, clock.local())
    }

    /// Stops a host: it loses its memory, its timers and its inbox. Its disk stays.
    pub(crate) fn stop(&mut self, host: u32, fault: usize) {
        self.disarm_crash(host);
        if let Some(node) = self.nodes.get_mut(host as usize) {
            *node = None;
            self.common.0.commons.stopped.extend(S::HAS_OS.then_some(host as usize));
        }
        self.common.0.activity[host as usize].gate = Gate::Down;
        self.timers[host as usize].clear();
        let finishes_syncs = self.finishes_syncs(host);
        let machine = &mut self.common.0.machines[host as usize];
        self.inputs[host as usize].clear();
        if !finishes_syncs {
            machine.disk_faults.forget_syncs();
        }
        machine.stopped_by = fault;
    }

    pub(crate) fn replace_node(&mut self, host: u32, node: S::Node) {
        self.nodes[host as usize] = Some(node);
    }
}

impl<S: System> Deref for Hosts<S> {
    type Target = Machines;

    #[inline(always)]
    fn deref(&self) -> &Machines {
        &self.common
    }
}

impl<S: System> DerefMut for Hosts<S> {
    #[inline(always)]
    fn deref_mut(&mut self) -> &mut Machines {
        &mut self.common
    }
}

impl Machines {
    fn new(
        plan: &Arc<Plan>,
        allows: &dyn Fn(Real) -> bool,
        conditions: &[&str],
        points: &[&str],
        has_triggers: bool,
    ) -> Machines {
        let machine = Machine {
            clock: HostClock::new(LocalClock::new()),
            disk: Disk::new(),
            disk_faults: DiskFaults::new(),
            inbox: Inbox::new(),
            kept_down_by: Vec::new(),
            stopped_by: 0,
            pending_crash: None,
            repeated_crash: None,
        };
        Machines {
            activity: vec![Activity { gate: Gate::Open, busy_until: Time::ZERO }; plan.cluster.len()],
            machines: vec![machine; plan.cluster.len()],
            clocks_changed: false,
            slowed: false,
            watchers: u32::from(has_triggers),
            applications: false,

            reach: nothing_reached(conditions, points, plan),
            commons: Commons::default(),
            confinement: Confinement::new(plan, allows),
        }
    }

    #[inline]
    pub(crate) const fn confinement(&self) -> &Confinement {
        &self.confinement
    }

    #[inline]
    pub(crate) const fn reach(&mut self) -> &mut Reach {
        &mut self.reach
    }

    pub(crate) const fn run_applications(&mut self) {
        self.applications = true;
    }

    #[inline]
    pub(crate) const fn are_applications(&self) -> bool {
        self.applications
    }

    #[inline]
    pub(crate) fn is_down(&self, host: u32) -> bool {
        self.activity[host as usize].gate == Gate::Down
    }

    /// Whether the host processes an input immediately.
    #[inline(always)]
    pub(crate) fn is_free(&self, host: u32, now: Time) -> bool {
        self.activity[host as usize].gate == Gate::Open && self.activity[host as usize].busy_until <= now
    }

    #[inline]
    pub(crate) fn clock(&self, host: usize) -> &LocalClock {
        self.machines[host].clock.local()
    }

    #[inline]
    pub(crate) fn disk(&self, host: usize) -> &Disk {
        &self.machines[host].disk
    }

    #[inline]
    pub(crate) fn disk_mut(&mut self, host: u32) -> &mut Disk {
        &mut self.machines[host as usize].disk
    }

    pub(crate) fn inbox(&self, host: usize) -> &Inbox {
        &self.machines[host].inbox
    }

    /// The disk of a host and its faults.
    #[inline]
    pub(crate) fn disk_and_faults(&mut self, host: u32) -> (&mut Disk, &mut DiskFaults) {
        let machine = &mut self.machines[host as usize];
        (&mut machine.disk, &mut machine.disk_faults)
    }

    /// Lets a fault keep a host down until [`Hosts::end_downtime`].
    pub(crate) fn begin_downtime(&mut self, host: u32, fault: usize) {
        self.machines[host as usize].kept_down_by.push(fault);
    }

    /// The fault no longer keeps the host down. Returns whether it was the last one.
    pub(crate) fn end_downtime(&mut self, host: u32, fault: usize) -> bool {
        let faults = &mut self.machines[host as usize].kept_down_by;
        let before = faults.len();
        faults.retain(|&other| other != fault);
        before > 0 && faults.is_empty()
    }

    /// Opens the gate of a host that is down, unless a fault still keeps it down. Returns the fault that stopped it.
    pub(crate) fn restart(&mut self, host: u32, now: Time) -> Option<usize> {
        let machine = &mut self.machines[host as usize];
        if self.activity[host as usize].gate != Gate::Down || !machine.kept_down_by.is_empty() {
            return None;
        }
        self.activity[host as usize].gate = if machine.inbox.is_paused() { Gate::Shut } else { Gate::Open };
        machine.inbox.reset_delay();
        self.activity[host as usize].busy_until = now;
        Some(machine.stopped_by)
    }
}

/// The conditions and points of a system before its first step.
fn nothing_reached(conditions: &[&str], points: &[&str], plan: &Plan) -> Reach {
    let mut reach = Reach::default();
    conditions.iter().for_each(|condition| reach.sometimes(condition, false));
    points.iter().for_each(|point| reach.list_point(point));
    turn_on_points(&mut reach, points, plan);
    reach
}

/// Points fire only while faults can be active.
pub(crate) fn turn_on_points(reach: &mut Reach, listed: &[&str], plan: &Plan) {
    for (point, &rate) in plan.buggify.iter().filter(|(point, _)| listed.contains(&&point[..])) {
        // A script turns them on for its storms.
        let until = if plan.script.is_some() { Time::ZERO } else { plan.timeline.heal };
        reach.turn_on(point, rate, plan.timeline.warm_up, until);
    }
}
