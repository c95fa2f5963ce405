//! The world for engines that have their own scheduler, clock and network.
//!
//! ```text
//!  engine's task of host 3 ──run_due_events(3, now)──▶ ExternalWorld ──messages──▶ engine's network ──receive──▶ ExternalWorld
//!  engine's main task ──run_due_events(nemesis, now)──▶     └──next_event_at(lane)──▶ when to wake the task
//! ```
//!
//! The world simulates faults, the network, clocks and disks, and records the history, so a plan means the same on every engine. The
//! engine decides when each host runs, transmits messages, and provides the time. Each host has its own queue of events, called a
//! lane. The nemesis has one too.

use std::cmp::{Ordering, Reverse};
use std::collections::BinaryHeap;
use std::mem;
use std::sync::Arc;

use stormglass_core::id::Address;
use stormglass_core::random::CausalId;
use stormglass_core::system::System;
use stormglass_core::time::Time;
use stormglass_plan::engine::{Run, Tracing};
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::Plan;
use stormglass_plan::probe::{Observed, Probe};

use crate::encoding::{decode, encode};
use crate::monitored_run::MonitoredRun;
use crate::network::Reset;
use crate::queue::Key;
use crate::schedule::{ControlEvent, Event};
use crate::world::Observation;

pub use applications::ByteFate;
use in_flight::{InFlight, MessageId};

mod applications;
mod in_flight;
mod probing;

/// A message for the engine to transmit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OutgoingMessage {
    /// The index of the sender in the cluster.
    pub from: u32,
    /// The index of the receiver in the cluster.
    pub to: u32,
    /// When it arrives in the simulated network. If the engine is faster, the message waits.
    pub due: Time,
    /// The id of its arrival.
    pub id: CausalId,
    /// The encoded message.
    pub bytes: Vec<u8>,
}

/// A run whose events an engine processes.
pub struct ExternalWorld<S: System> {
    run: MonitoredRun<S>,
    /// The events of each host, then those of the nemesis.
    lanes: Vec<BinaryHeap<Reverse<Entry<S>>>>,
    outgoing: Vec<OutgoingMessage>,
    /// `None` if the plan has no connection resets.
    in_flight: Option<InFlight>,
    resets: Vec<Reset>,
    /// Lanes whose next event is now earlier.
    rescheduled: Vec<usize>,
    crashed: Vec<usize>,
    restarting: Vec<usize>,
    /// For each host: whether the engine was told to restart it, and has not done so yet.
    is_restarting: Vec<bool>,
    /// For each host: the number of steps and messages of its application.
    application_steps: Vec<u64>,
    probe: Probe,
    /// What the observer of the probe has not seen yet.
    observed: Observed,
}

struct Entry<S: System> {
    key: Key,
    event: Event<S>,
}

impl<S: System> ExternalWorld<S> {
    /// A run of the plan, before its first event.
    #[must_use]
    pub fn new(system: &S, plan: &Arc<Plan>, tracing: Tracing) -> ExternalWorld<S> {
        let hosts = plan.cluster.len();
        let has_resets = plan.faults.iter().any(|fault| fault.inject.kind() == Kind::Reset);
        let mut world = ExternalWorld {
            run: MonitoredRun::new(system, plan, tracing),
            lanes: (0..=hosts).map(|_| BinaryHeap::new()).collect(),
            outgoing: Vec::new(),
            in_flight: has_resets.then(InFlight::default),
            resets: Vec::new(),
            rescheduled: Vec::new(),
            crashed: Vec::new(),
            restarting: Vec::new(),
            is_restarting: vec![false; hosts],
            application_steps: vec![0; hosts],
            probe: Probe::default(),
            observed: Observed::default(),
        };
        world.distribute_events(hosts);
        world
    }

    /// The number of hosts. Nodes come first, then clients.
    #[must_use]
    pub const fn hosts(&self) -> usize {
        self.lanes.len() - 1
    }

    /// The lane of the nemesis, which injects faults.
    #[must_use]
    pub const fn nemesis(&self) -> usize {
        self.hosts()
    }

    /// The name of a lane: `n2`, `c0`, or `the nemesis`.
    #[must_use]
    pub fn name(&self, lane: usize) -> String {
        if lane == self.nemesis() {
            "the nemesis".to_owned()
        } else {
            self.run.world().address(lane as u32).to_string()
        }
    }

    /// When the next event of a lane is due.
    #[must_use]
    pub fn next_event_at(&self, lane: usize) -> Option<Time> {
        let next = self.lanes[lane].peek().map(|Reverse(entry)| entry.key.at());
        if lane == self.nemesis() { next.into_iter().chain(self.run.recovers_by()).min() } else { next }
    }

    /// Whether the host is a node that is down. The engine can stop its tasks and sockets, and does not run its events. It continues
    /// to run the events of dead clients.
    #[must_use]
    pub fn is_down(&self, host: usize) -> bool {
        self.run.world().hosts().is_node(host as u32) && self.is_gone(host)
    }

    /// Whether the run has reached its limit of events.
    #[must_use]
    pub const fn is_stopped(&self) -> bool {
        self.run.is_stopped()
    }

    /// Runs the events of a lane that are due by `now`.
    pub fn run_due_events(&mut self, lane: usize, now: Time) {
        if lane != self.nemesis() {
            return self.run_lane(lane, now);
        }
        if let Some(by) = self.run.recovers_by().filter(|by| *by <= now) {
            self.run.world_mut().advance_to(now);
            self.run.check_recovery(by);
        }
        self.run_crashed_hosts(now);
        self.run_lane(lane, now);
        self.run_crashed_hosts(now);
    }

    fn run_lane(&mut self, lane: usize, now: Time) {
        while !self.run.is_stopped()
            && let Some((key, event)) = self.take_due(lane, now, |_| true)
        {
            if let Event::Control(ControlEvent::Restart { host }) = event {
                self.is_restarting[host as usize] = false;
                if let Some(in_flight) = &mut self.in_flight {
                    in_flight.host_restarted(host, now);
                }
            }
            self.process(lane, key, event, now);
        }
    }

    /// Runs the events of nodes that are down, because the engine does not. Their inputs are lost. A restart is different: the engine
    /// first starts the host, which then runs this event.
    fn run_crashed_hosts(&mut self, now: Time) {
        for host in 0..self.run.world().hosts().nodes().len() {
            while self.is_down(host) && !self.is_restarting[host] {
                let is_restart =
                    |event: &Event<S>| matches!(event, Event::Control(ControlEvent::Restart { .. }));
                match self.take_due(host, now, |event| !is_restart(event)) {
                    Some((key, event)) => self.process(host, key, event, now),
                    None if self.next_event_at(host).is_some_and(|next| next <= now) => {
                        self.is_restarting[host] = true;
                        self.restarting.push(host);
                    }
                    None => break,
                }
            }
        }
    }

    /// Removes the next event of a lane, if it is due by `now` and `is_wanted`.
    fn take_due(
        &mut self,
        lane: usize,
        now: Time,
        is_wanted: impl Fn(&Event<S>) -> bool,
    ) -> Option<(Key, Event<S>)> {
        let Reverse(next) = self.lanes[lane].peek()?;
        if next.key.at() > now || !is_wanted(&next.event) {
            return None;
        }
        self.lanes[lane].pop().map(|Reverse(Entry { key, event })| (key, event))
    }

    /// The engine has transmitted a message. The receiver processes it when it next runs its events, but not before it is due. A message
    /// that cannot be decoded is lost.
    pub fn receive(&mut self, message: &OutgoingMessage, now: Time) {
        let hosts = self.hosts() as u32;
        let Some(content) = decode::<S::Message>(&message.bytes).filter(|_| message.to < hosts) else {
            return self.run.world_mut().count_invalid_message();
        };
        let from = self.run.world().address(message.from.min(hosts - 1));
        let key = Key::new(message.due.max(now), message.id);
        let event = Event::Deliver { to: message.to, from, message: content };
        self.lanes[message.to as usize].push(Reverse(Entry { key, event }));
    }

    /// The messages that hosts have sent since the last call.
    pub fn take_outgoing(&mut self) -> Vec<OutgoingMessage> {
        mem::take(&mut self.outgoing)
    }

    /// The lanes whose next event has become earlier since the last call.
    pub fn take_rescheduled(&mut self) -> Vec<usize> {
        mem::take(&mut self.rescheduled)
    }

    /// Whether [`ExternalWorld::take_crashed`] would return any host.
    #[must_use]
    pub const fn has_crashed(&self) -> bool {
        !self.crashed.is_empty()
    }

    /// The hosts that have crashed since the last call.
    pub fn take_crashed(&mut self) -> Vec<usize> {
        mem::take(&mut self.crashed)
    }

    /// The hosts that must restart. The engine starts them, and then runs their events again.
    pub fn take_restarting(&mut self) -> Vec<usize> {
        mem::take(&mut self.restarting)
    }

    /// Ends the run and returns its result.
    #[must_use]
    pub fn finish(self) -> Run<S::Op, S::Ret> {
        self.run.end()
    }

    fn process(&mut self, lane: usize, key: Key, event: Event<S>, now: Time) {
        if let Event::Deliver { to, from, .. } = event {
            let message = self.message_id(key, from, to);
            if self.in_flight.as_mut().is_some_and(|in_flight| !in_flight.remove(message)) {
                return;
            }
        }
        self.fork_if_due(now);
        let mut event = Some(event);
        self.run.world().hosts().confinement().shared().run(&mut || {
            self.run.world_mut().process_event(now, key, event.take().expect("this is called once"));
            self.end_step(lane);
        });
        if !self.run.world().hosts().are_applications() {
            self.observe();
        }
    }

    /// A step has ended: monitors check it, and its consequences are distributed.
    fn end_step(&mut self, lane: usize) {
        let world = self.run.world();
        let mut resets = Vec::new();
        for observation in world.observations() {
            match observation {
                Observation::Changed(..) | Observation::Emitted(..) | Observation::ClientEmitted(..) => {}
                Observation::Crashed(node) => {
                    self.crashed.extend(world.plan().cluster.index_of((*node).into()));
                }
                Observation::Reset(reset) => resets.push(reset.clone()),
            }
        }
        for reset in resets {
            if let Some(in_flight) = &mut self.in_flight {
                let world = self.run.world_mut();
                let dropped = in_flight.reset(&reset, world.now(), |host| world.hosts().is_down(host));
                world.count_dropped(reset.fault, dropped);
            }
            self.resets.push(reset);
        }
        self.note_milestones();
        self.run.check_step();
        self.distribute_events(lane);
    }

    /// Moves the events that a lane has scheduled to their own lanes. Messages from its host to other hosts leave through the engine.
    /// Messages of other hosts are there if the step has released them from a fault.
    fn distribute_events(&mut self, lane: usize) {
        while let Some((key, event)) = self.run.world_mut().take_event() {
            if let Event::Deliver { to, from, message } = &event {
                let id = self.message_id(key, *from, *to);
                if let Some(in_flight) = &mut self.in_flight {
                    in_flight.insert(id, key.at());
                }
                if id.from as usize == lane && id.to != id.from {
                    let (due, bytes) = (key.at(), encode(message));
                    self.outgoing.push(OutgoingMessage { from: id.from, to: id.to, due, id: id.id, bytes });
                    continue;
                }
            }
            let lane = self.lane_of(&event);
            if self.next_event_at(lane).is_none_or(|next| key.at() < next) {
                self.rescheduled.push(lane);
            }
            self.lanes[lane].push(Reverse(Entry { key, event }));
        }
    }

    fn message_id(&self, key: Key, from: Address, to: u32) -> MessageId {
        MessageId { id: key.id(), from: self.index_of(from) as u32, to }
    }

    fn index_of(&self, member: Address) -> usize {
        self.run.world().plan().cluster.index_of(member).expect("only members of the cluster act")
    }

    fn lane_of(&self, event: &Event<S>) -> usize {
        match event {
            Event::Deliver { to: host, .. } | Event::Timer { host, .. } => *host as usize,
            Event::Control(event) => match *event {
                ControlEvent::Boot { host }
                | ControlEvent::Restart { host }
                | ControlEvent::EndSync { host, .. }
                | ControlEvent::Wake { host }
                | ControlEvent::Woken { host }
                | ControlEvent::NextOperation { host } => host as usize,
                ControlEvent::Operation { index } => {
                    self.index_of(self.run.world().plan().operations[index as usize].client.into())
                }
                ControlEvent::BeginFault { .. }
                | ControlEvent::BeginWaitingFault { .. }
                | ControlEvent::EndFault { .. }
                | ControlEvent::Flap { .. }
                | ControlEvent::RollingRestart { .. }
                | ControlEvent::EndDowntime { .. }
                | ControlEvent::Removed
                | ControlEvent::Change { .. }
                | ControlEvent::EndBoot
                | ControlEvent::Quiet
                | ControlEvent::Script
                | ControlEvent::Heal => self.nemesis(),
            },
        }
    }
}

impl<S: System> PartialEq for Entry<S> {
    fn eq(&self, other: &Self) -> bool {
        self.key == other.key
    }
}

impl<S: System> Eq for Entry<S> {}

impl<S: System> PartialOrd for Entry<S> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<S: System> Ord for Entry<S> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.key.cmp(&other.key)
    }
}
