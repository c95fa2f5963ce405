//! The world as [`System::SCRIPT`] sees it.

#![allow(missing_docs, reason = "only the crates of Stormglass use it")]

use std::any::Any;
use std::sync::Arc;

use stormglass_core::commons::Commons;
use stormglass_core::disk::Disk;
use stormglass_core::facts::Facts;
use stormglass_core::id::{Address, NodeId};
use stormglass_core::monitor::View;
use stormglass_core::operating_system::HasOperatingSystem;
use stormglass_core::random::CausalId;
use stormglass_core::system::{HostEvent, System};
use stormglass_core::time::Time;
use stormglass_core::trace::DropReason;
use stormglass_plan::plan::Plan;
use stormglass_plan::points::Point;
use stormglass_plan::trigger::NodeEvent;

use super::script::Steps;
use super::{Observation, World};
use crate::schedule::ControlEvent;
use crate::script::Phase;

/// Carries out the steps of a script.
pub struct Director<'w, S: System>(&'w mut World<S>);

/// A message that a fault of the script holds.
pub struct Held<M> {
    pub id: CausalId,
    pub from: Address,
    pub to: Address,
    pub message: M,
}

impl<S: System> World<S> {
    /// The plan with the faults and the phases that its script has chosen so far; `None` if it has no script.
    #[doc(hidden)]
    #[must_use]
    pub fn scripted_plan(&self) -> Option<Arc<Plan>> {
        self.plan.script.is_some().then(|| self.plan.clone())
    }

    /// Lets the system carry out the steps of its script, if that is running.
    #[inline(always)]
    pub(super) fn direct(&mut self, is_at_mark: bool) {
        if let Some(direct) = S::SCRIPT
            && let Some(script) = self.faults.script.as_mut().filter(|it| it.phase == Phase::Running)
        {
            script.is_at_mark = is_at_mark;
            direct(self);
        }
    }

    pub(super) fn script_steps(&mut self) -> Steps<'_> {
        Steps { world: self, facts: Facts::of::<S>() }
    }
}

impl<'w, S: System> Director<'w, S> {
    /// `world` is the argument of [`System::SCRIPT`].
    pub fn of(world: &'w mut dyn Any) -> Director<'w, S> {
        Director(world.downcast_mut().expect("a system directs its own world"))
    }

    pub fn steps(&mut self) -> Steps<'_> {
        self.0.script_steps()
    }

    /// Whether the script has passed a [mark](crate::STEP_MARK), and its further effects are still to come.
    pub fn is_at_mark(&mut self) -> bool {
        self.steps().state().is_at_mark
    }

    #[must_use]
    pub fn plan(&self) -> &Plan {
        &self.0.plan
    }

    #[must_use]
    pub const fn now(&self) -> Time {
        self.0.now()
    }

    #[must_use]
    pub const fn system(&self) -> &S {
        &self.0.system
    }

    pub fn commons(&mut self) -> &mut Commons {
        self.0.commons()
    }

    /// `None` while the node is down.
    #[must_use]
    pub fn node(&self, node: NodeId) -> Option<&S::Node> {
        View::node(self.0, node)
    }

    /// The client on which the script runs.
    pub fn client(&mut self) -> &mut S::Client {
        let host = self.host() as usize;
        &mut self.0.hosts.client_mut(host).expect("the plan is valid").client
    }

    /// The same, for as long as the world is borrowed.
    #[must_use]
    pub fn into_client(self) -> &'w mut S::Client {
        let host = self.host() as usize;
        &mut self.0.hosts.client_mut(host).expect("the plan is valid").client
    }

    /// What hosts have emitted during the current event of the run.
    pub fn emitted(&self) -> impl Iterator<Item = (Address, &S::Event)> {
        self.0.observations.iter().filter_map(|observation| match observation {
            Observation::Emitted(node, event) => Some(((*node).into(), event)),
            Observation::ClientEmitted(client, event) => Some(((*client).into(), event)),
            _ => None,
        })
    }

    /// Gives the client of the script [`HostEvent::Woken`].
    pub fn wake(&mut self) {
        let (host, id) = (self.host(), self.steps().new_id());
        let id = self.0.schedule.salted(id);
        match S::HAS_OS {
            true => self.0.schedule.push_control(self.now(), id, ControlEvent::Woken { host }),
            false => self.0.process_host_event(host, id, HostEvent::Woken),
        }
    }

    /// The condition with this name holds on a node.
    pub fn notice(&mut self, condition: &'static str, node: NodeId) {
        self.0
            .reach(Point::Event(NodeEvent::Condition, condition), self.0.plan.cluster.index_of(node.into()));
    }

    /// The messages that this fault of the script holds, in the order in which they were sent.
    pub fn held(&mut self, number: usize) -> impl Iterator<Item = Held<&S::Message>> {
        let faults = self.steps().state().begun.get(number).map(|it| it.faults.clone()).unwrap_or_default();
        let held = self.0.held.all().iter().filter(move |it| faults.contains(&it.fault));
        held.map(|it| Held { id: it.id, from: it.from, to: self.0.address(it.to), message: &it.message })
    }

    /// Delivers a held message after those that the script has released before, or loses it.
    pub fn settle(&mut self, id: CausalId, is_delivered: bool) -> Result<(), String> {
        let held = self.0.held.take(id).ok_or("this message is no longer held")?;
        let (verb, to) = (if is_delivered { "releases" } else { "discards" }, self.0.address(held.to));
        self.steps().announce(&format!("{verb} {} → {to}  {:?}", held.from, held.message));
        if is_delivered {
            self.0.deliver_in_order(held);
        } else {
            self.0.count_dropped(held.fault, 1);
            self.0.record_drop(held.from, held.to, id, id, DropReason::LinkCut);
        }
        Ok(())
    }

    /// The disk of a node that is down. An operating system that has outlived its process stops, and loses nothing.
    pub fn stopped_disk(&mut self, node: NodeId) -> Result<&mut Disk, String> {
        let host =
            self.plan().cluster.index_of(node.into()).ok_or_else(|| format!("there is no node {node}"))?
                as u32;
        if !self.0.hosts.is_down(host) {
            return Err(format!("{node} is running; kill it or power it off before you change its disk"));
        }
        if S::HAS_OS {
            self.0.hosts.cut_power(host);
        }
        self.0.faults.note_damage(host as usize);
        Ok(self.0.hosts.disk_mut(host))
    }

    /// The script has returned or failed. The system is not called again.
    pub fn finish(&mut self) {
        _ = self.steps().heal();
        let mut next = self.plan().operations.len() as u32;
        self.0.schedule.remove_controls(self.plan().cluster.len(), &mut |event| match event {
            ControlEvent::Operation { index } => {
                next = index;
                true
            }
            other => matches!(other, ControlEvent::Heal),
        });
        self.steps().end_chaos(next as usize);
        self.0.schedule_operation(next);
    }

    fn host(&self) -> u32 {
        self.plan().cluster.len() as u32 - 1
    }
}
