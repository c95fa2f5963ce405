//! The steps of a script that need no types of the system. They add its faults to the plan of the run.

use std::sync::Arc;

use stormglass_core::facts::Facts;
use stormglass_core::id::NodeId;
use stormglass_core::random::{CausalId, Purpose};
use stormglass_core::system::Role;
use stormglass_core::time::{Duration, Time};
use stormglass_plan::fault::Fault;
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::{Plan, PlannedFault};
use stormglass_plan::points::Point;
use stormglass_plan::script::{CHECK, REPEATED, SCRIPTED, block_of, check_fault, check_point};
use stormglass_plan::trigger::{NodeEvent, Trigger};

use super::control::Control;
use crate::points::Waiter;
use crate::schedule::ControlEvent;
use crate::script::{Begun, Phase, ScriptState};

/// A script begins at most this many faults and storms.
const MOST_STEPS: usize = 10_000;

/// What a script can do to its run. An error is a sentence for its author.
pub struct Steps<'w> {
    pub(super) world: &'w mut dyn Control,
    pub(super) facts: Facts,
}

impl Steps<'_> {
    /// Begins a fault, now or `after` a point. `name` is what warnings call it. Returns its number among the faults and storms of the script.
    pub fn inject(&mut self, inject: Fault, after: Option<Trigger>, name: String) -> Result<usize, String> {
        let (now, heal) = (self.world.now(), self.world.plan().timeline.heal);
        check_fault(&self.world.plan(), self.facts, &inject).map_err(|it| it.to_string())?;
        after.iter().try_for_each(|it| check_point(self.facts, it)).map_err(|it| it.to_string())?;
        let (number, is_brief) = (self.next_number()?, inject.kind().lasts().is_none());
        let mut fault =
            PlannedFault::new(SCRIPTED + number as u64, now, if is_brief { now } else { heal }, inject);
        fault.after = after;
        let (index, id) = (self.add_to_plan(None, fault.clone()), self.id_of(fault.id));
        self.state().begun.push(Begun {
            name,
            faults: vec![index],
            until: None,
            has_ended: false,
            block: None,
        });
        self.world.fault_due(index, self.world.salted(id));
        if self.world.parts().faults.active(index).is_some_and(|it| it.on.is_empty()) {
            return Err(format!("`{}` has no target now", fault.inject));
        }
        if is_brief {
            self.world.end_fault(index, id.child(0));
        }
        Ok(number)
    }

    /// Lets the next part of the drawn storm happen.
    pub fn storm(&mut self, span: Duration, name: String) -> Result<usize, String> {
        let (number, now, plan) = (self.next_number()?, self.world.now(), self.state().original.clone());
        if span > plan.timeline.heal.since(now) {
            let limit = plan.timeline.heal.since(plan.timeline.warm_up);
            return Err(format!("a storm of {span} would outlast the script's time limit of {limit}"));
        }
        let (from, until) = (self.state().stormed, now + span);
        let period = plan.script.as_ref().expect("the plan has a script").storm;
        self.announce(&format!("a storm of {span} begins"));
        let mut faults = Vec::new();
        for round in from.as_nanos() / period.as_nanos()..=(from + span).as_nanos() / period.as_nanos() {
            for (index, drawn) in plan.faults.iter().enumerate().filter(|(_, it)| it.timed().is_none()) {
                let offset = period * round + drawn.at.since(plan.timeline.warm_up.min(drawn.at));
                if (from..from + span).contains(&offset) {
                    let (mut fault, at) = (drawn.clone(), now + (offset - from));
                    (fault.at, fault.until) = (at, until.min(at + drawn.until.since(drawn.at)));
                    fault.id += round * REPEATED;
                    faults.push(self.schedule_fault((round == 0).then_some(index), &fault));
                }
            }
        }
        self.state().stormed += span;
        self.state().begun.push(Begun { name, faults, until: Some(until), has_ended: false, block: None });
        self.set_buggify();
        self.call_at(until);
        Ok(number)
    }

    /// Begins a block at whose points the search tries each fault. A tried fault begins and ends within its block.
    pub fn each_fault(&mut self, name: String) -> Result<usize, String> {
        let (number, now, plan) = (self.next_number()?, self.world.now(), self.world.plan());
        let block = Some(self.state().blocks);
        let faults =
            (0..plan.faults.len()).filter(|&index| block_of(plan.faults[index].id) == block).collect();
        self.state().blocks += 1;
        self.state().begun.push(Begun { name, faults, until: None, has_ended: false, block });
        for (index, id) in std::mem::take(&mut self.state().early) {
            let fault = &plan.faults[index];
            let is_over =
                fault.until <= now && fault.after.is_none() && fault.inject.kind().lasts().is_some();
            if !is_over {
                self.world.fault_due(index, id);
            }
        }
        Ok(number)
    }

    /// Ends a fault or a storm, unless it has ended. It is an error if a fault still waits for its point.
    pub fn end(&mut self, number: usize) -> Result<(), String> {
        let begun =
            self.state().begun.get_mut(number).ok_or_else(|| format!("the script has no fault {number}"))?;
        if std::mem::replace(&mut begun.has_ended, true) {
            return Ok(());
        }
        let Begun { name, faults, until, block, .. } = begun.clone();
        faults.iter().for_each(|&index| self.withdraw(index));
        if let Some(block) = block {
            self.end_listing_of(block);
            return Ok(());
        }
        if until.is_some() {
            self.set_buggify();
            self.announce("the storm ends");
            return Ok(());
        }
        let plan = self.world.plan();
        match self.world.parts().faults.all().iter().rfind(|it| it.fault == faults[0]) {
            Some(injected) if injected.on.is_empty() => Err(format!("{name} had no target")),
            Some(_) => Ok(()),
            None => {
                let point = plan.faults[faults[0]]
                    .after
                    .as_ref()
                    .map_or("with the next leader".to_owned(), Trigger::to_string);
                Err(format!("{name} never began; it was due {point}"))
            }
        }
    }

    /// Ends all faults and storms of the script.
    pub fn heal(&mut self) -> Result<(), String> {
        let results = Vec::from_iter((0..self.state().begun.len()).map(|number| self.end(number)));
        results.into_iter().collect()
    }

    /// Whether this fault or storm has ended.
    pub fn has_ended(&mut self, number: usize) -> bool {
        self.state().begun[number].has_ended
    }

    /// Begins to wait for a point. Returns the number of this wait.
    pub fn watch(&mut self, trigger: &Trigger) -> Result<u32, String> {
        check_point(self.facts, trigger).map_err(|it| it.to_string())?;
        self.state().watches += 1;
        let (number, id) = (self.state().watches, self.new_id());
        self.world.wait(trigger, Waiter::Script(number), id);
        Ok(number)
    }

    /// The node that has reached the point of this wait, if one has.
    pub fn reached(&mut self, watch: u32) -> Option<NodeId> {
        let (now, waiter) = (self.world.now(), Waiter::Script(watch));
        let index = self.world.parts().points.filter(|it| it.is_released(waiter, now))?.node_of(waiter)?;
        Some(self.world.plan().cluster.nodes()[index])
    }

    /// The role of a node; `None` while it is down.
    #[must_use]
    pub fn role_of(&self, node: NodeId) -> Option<Role> {
        self.world.role(self.world.plan().cluster.index_of(node.into())?)
    }

    /// The node that has taken this role last, of those that have it. Without a list, isolated and paused nodes do not count.
    pub fn holder(&mut self, role: &str, among: Option<&[NodeId]>) -> Option<NodeId> {
        let plan = self.world.plan();
        let mut holders = among.unwrap_or(plan.cluster.nodes()).to_vec();
        holders.retain(|&node| {
            self.role_of(node).is_some_and(|it| it.0 == role) && (among.is_some() || !self.is_away(node))
        });
        let reached = self.world.parts().points?.reached.as_deref()?;
        holders.into_iter().rev().max_by_key(|&node| {
            let index = plan.cluster.index_of(node.into());
            reached.iter().rposition(|it| {
                it.node == index && matches!(it.point, Point::Event(NodeEvent::RoleChange, _))
            })
        })
    }

    /// `n1 is leader but isolated or paused, n2 is down`.
    pub fn describe_roles(&mut self) -> String {
        let plan = self.world.plan();
        let describe = |&node: &NodeId| match self.role_of(node) {
            None => format!("{node} is down"),
            Some(role) if self.is_away(node) => format!("{node} is {} but isolated or paused", role.0),
            Some(role) => format!("{node} is {}", role.0),
        };
        Vec::from_iter(plan.cluster.nodes().iter().map(describe)).join(", ")
    }

    /// Adds a line to the story.
    pub fn announce(&mut self, text: &str) {
        let id = self.new_id();
        self.world.announce(id, &format!("{CHECK}: {text}"));
    }

    /// Makes sure that the system is called at this time.
    pub fn call_at(&mut self, at: Time) {
        let id = self.new_id();
        self.world.schedule(at, id, ControlEvent::Script);
    }

    /// The time limit, if the script has reached it.
    pub fn exceeded_limit(&mut self) -> Option<Duration> {
        let timeline = self.state().original.timeline;
        (self.world.now() >= timeline.heal).then(|| timeline.heal.since(timeline.warm_up))
    }

    /// The script starts, or one of its storms may be over.
    pub(super) fn on_time(&mut self) {
        let (now, state) = (self.world.now(), self.state());
        if state.phase == Phase::Waiting {
            state.phase = Phase::Running;
        }
        for number in 0..state.begun.len() {
            if self.state().begun[number].until.is_some_and(|until| until <= now) {
                _ = self.end(number);
            }
        }
    }

    /// Ends the chaos phase now. The later phases and their operations move up. Operations from the index `next` on are not due yet.
    pub(super) fn end_chaos(&mut self, next: usize) {
        self.state().phase = Phase::Ended;
        (0..self.state().blocks).for_each(|block| self.end_listing_of(block));
        (0..self.world.plan().faults.len()).for_each(|index| self.withdraw(index));
        let (now, plan) = (self.world.now(), self.plan_mut());
        let old = plan.timeline;
        let moved = |at: Time| now + at.since(old.heal.min(at));
        let later = plan.operations.split_off(next.min(plan.operations.len()));
        for mut operation in later.into_iter().filter(|it| it.at >= old.heal) {
            operation.at = moved(operation.at);
            plan.operations.push(operation);
        }
        (plan.timeline.chaos, plan.timeline.heal) = (old.chaos.min(now), now);
        (plan.timeline.settle, plan.timeline.end) = (moved(old.settle), moved(old.end));

        let id = self.new_id();
        self.world.schedule(now, id, ControlEvent::Heal);
    }

    /// An id that depends only on the time, and on what the script has done at that time.
    pub(super) fn new_id(&mut self) -> CausalId {
        let (now, (at, count)) = (self.world.now(), self.state().last_id);
        let count = if at == now { count + 1 } else { 0 };
        self.state().last_id = (now, count);
        self.id_of(SCRIPTED - 1).child(now.as_nanos()).child(count)
    }

    fn end_listing_of(&mut self, block: u64) {
        let now = self.world.now();
        if let Some(listing) = self.world.parts().points.and_then(|points| points.listing.as_deref_mut()) {
            listing.end_block(block, now);
        }
    }

    fn next_number(&mut self) -> Result<usize, String> {
        let number = self.state().begun.len();
        (number < MOST_STEPS)
            .then_some(number)
            .ok_or_else(|| format!("a script can begin at most {MOST_STEPS} faults"))
    }

    fn schedule_fault(&mut self, index: Option<usize>, fault: &PlannedFault) -> usize {
        let (id, index) = (self.id_of(fault.id), self.add_to_plan(index, fault.clone()));
        self.world.schedule(fault.at, id, ControlEvent::BeginFault { fault: index as u32 });
        if !fault.inject.waits_for_leader() && fault.after.is_none() {
            self.world.schedule(fault.until, id.child(0), ControlEvent::EndFault { fault: index as u32 });
        }
        index
    }

    /// Replaces the fault with this index, or appends one.
    fn add_to_plan(&mut self, index: Option<usize>, fault: PlannedFault) -> usize {
        let faults = &mut self.plan_mut().faults;
        match index {
            Some(index) => faults[index] = fault,
            None => faults.push(fault),
        }
        let count = faults.len();
        self.world.parts().faults.resize(count);
        index.unwrap_or(count - 1)
    }

    /// The fault ends if it is active, and never begins otherwise.
    fn withdraw(&mut self, index: usize) {
        let (now, id) = (self.world.now(), self.id_of(self.world.plan().faults[index].id));
        self.world.end_fault(index, self.world.salted(id.child(0)));
        self.world.parts().faults.withdrawn.insert(index);
        self.world.parts().points.into_iter().for_each(|points| points.forget(Waiter::Fault(index as u32)));
        let fault = &mut self.plan_mut().faults[index];
        (fault.at, fault.until) = (fault.at.min(now), fault.until.min(now));
    }

    /// The `buggify` points fire only in storms.
    fn set_buggify(&mut self) {
        let (now, plan) = (self.world.now(), self.world.plan());
        let until = self.state().begun.iter().filter(|it| !it.has_ended).filter_map(|it| it.until).max();
        for (point, &rate) in &plan.buggify {
            self.world.parts().hosts.reach().turn_on(point, rate, now, until.unwrap_or(now));
        }
    }

    fn is_away(&mut self, node: NodeId) -> bool {
        let (plan, faults) = (self.world.plan(), self.world.parts().faults);
        let has = |kind| faults.latest(&plan, plan.cluster.index_of(node.into())? as u32, kind);
        has(Kind::Isolate).or_else(|| has(Kind::Pause)).is_some()
    }

    fn id_of(&self, fault: u64) -> CausalId {
        CausalId::root(self.world.plan().seed, Purpose::Nemesis).child(fault)
    }

    fn plan_mut(&mut self) -> &mut Plan {
        Arc::make_mut(self.world.parts().plan)
    }

    pub(super) fn state(&mut self) -> &mut ScriptState {
        self.world.parts().faults.script.as_deref_mut().expect("the plan has a script")
    }
}
