//! Rewrites the steps of a failing run at the points and roles that they met in it.

use stormglass_core::id::NodeId;
use stormglass_core::system::Role;
use stormglass_core::time::{Duration, Time};
use stormglass_files::plan_file::OperationLine;
use stormglass_plan::fault::{Fault, Target, TargetNode};
use stormglass_plan::plan::PlannedFault;
use stormglass_plan::points::{Point, Reached};
use stormglass_plan::trigger::{NodeChoice, NodeEvent, Stage, Trigger};

use super::form::{Form, is_bounded};
use super::ground::Ground;
use super::runner::Outcome;

/// A fault that began at most this long after a point of an operation, or after a change of its node's role, waits for that point.
const SOON: Duration = Duration::from_millis(50);
/// More operations than this are a workload rather than steps, so they keep their times.
const OPERATIONS: usize = 16;
/// The last read is repeated this much later, because the first one after a fault often meets a broken connection or an election.
const RETRIES: [Duration; 3] =
    [Duration::from_millis(150), Duration::from_secs(1), Duration::from_millis(2500)];

/// Which parts of a plan follow the system. Only runs can show which of them help.
#[derive(Clone, Copy)]
struct Style {
    roles: bool,
    elections: bool,
    operations: bool,
}

/// The forms of the exact run, the most promising one first.
pub(super) fn forms(ground: &Ground, run: &Outcome) -> Vec<Form> {
    let mut forms = Vec::new();
    for bits in [0b111, 0b101, 0b100, 0b110, 0b001, 0b000] {
        let style = Style { roles: bits & 4 > 0, elections: bits & 2 > 0, operations: bits & 1 > 0 };
        let form = Rewriter { ground, run, style, form: Form::of(ground.plan()) }.rewrite();
        if !forms.contains(&form) && ground.unvaried(&form).is_ok() {
            forms.push(form);
        }
    }
    let inside: Vec<Form> = forms
        .first()
        .into_iter()
        .flat_map(|first| (0..6).filter_map(|place| inside_operation(first, place)))
        .collect();
    forms.extend(inside.into_iter().filter(|form| ground.unvaried(form).is_ok()));
    forms
}

/// A crash during an operation may have to fall between two system calls, which no delay finds again. This form has it at the first sync of
/// the operation, or after so many effects.
fn inside_operation(form: &Form, effects: u32) -> Option<Form> {
    let mut form = form.clone();
    let is_inside = |it: &&mut PlannedFault| {
        matches!((&it.after, &it.inject), (Some(Trigger::Step { kind: Stage::Invoked, .. }), Fault::Crash(_)))
    };
    let fault = form.faults.iter_mut().rfind(is_inside)?;
    let Fault::Crash(crash) = &mut fault.inject else { return None };
    crash.after_effects = (effects > 0).then_some(effects);
    fault.after = Some(if effects > 0 {
        fault.after.take()?.delayed(Duration::ZERO)
    } else {
        Trigger::event(NodeEvent::UnsyncedWrite, 1)
    });
    Some(form)
}

struct Rewriter<'r> {
    ground: &'r Ground,
    run: &'r Outcome,
    style: Style,
    form: Form,
}

impl Rewriter<'_> {
    fn rewrite(mut self) -> Form {
        let plan = self.ground.plan();
        for (place, reached) in self.run.reached.iter().enumerate() {
            match reached.point {
                Point::Step(Stage::FaultBegins, id) => {
                    plan.faults
                        .iter()
                        .position(|it| it.id == id)
                        .into_iter()
                        .for_each(|index| self.fault(index, place));
                }
                Point::Step(Stage::Invoked, id)
                    if reached.at < plan.timeline.chaos
                        && !self.ground.needs_time()
                        && plan.operations.len() <= OPERATIONS =>
                {
                    plan.operations
                        .iter()
                        .position(|it| it.id == id)
                        .into_iter()
                        .for_each(|index| self.operation(index, place));
                }
                _ => {}
            }
        }
        for fault in &mut self.form.faults {
            self.ground.restore_targets(fault);
        }
        let mut form = self.ground.with_slack(self.form);
        if self.ground.is_costly() && !self.ground.needs_time() {
            // After another start, the servers may be ready later.
            let (start, ready) = (
                self.ground.start(),
                self.ground.scenario().map_or(Time::ZERO, |it| it.phases.timeline().warm_up),
            );
            if start < ready && form.faults.is_empty() {
                form.insert(start, ready.since(start).rough());
            }
            repeat_last_read(&mut form);
        }
        form
    }

    /// `place` is the index of its beginning among the reached points.
    fn fault(&mut self, index: usize, place: usize) {
        let mut fault = self.form.faults[index].clone();
        let hit = self.run.faults.iter().find(|it| it.fault == index).map_or(&[][..], |it| &it.on);
        let mut node = None;
        if let Some(Trigger::Answer { operation, .. }) = fault.after {
            let whole =
                self.run.reached.iter().find(|it| it.point == Point::Step(Stage::Acknowledged, operation));
            if let Some(whole) = whole.filter(|_| self.style.operations) {
                (fault.after, node) = (Some(Trigger::step(Stage::Acknowledged, operation)), whole.node);
            }
        } else if fault.after.is_none()
            && !fault.inject.waits_for_leader()
            && !is_bounded(&fault.inject)
            && let Some((from, trigger, of_point)) = self.anchor(place, Some(hit))
        {
            if fault.until < self.ground.plan().timeline.heal {
                fault.until = from + fault.until.since(fault.at);
            }
            (fault.at, fault.after, node) = (from, Some(trigger), of_point);
        }
        let numbered = fault.inject.clone();
        let is_written = self.ground.restore_targets(&mut fault) && fault.inject != numbered;
        // Without its scenario, only the role tells which node a written fault has meant.
        if !is_written && (self.style.roles || fault.timed().is_some() && self.ground.scenario().is_none()) {
            self.name_nodes(&mut fault, hit, node, &self.run.reached[place].roles);
        }
        self.form.faults[index] = fault;
    }

    fn operation(&mut self, index: usize, place: usize) {
        let earliest = index.checked_sub(1).map_or(Time::ZERO, |before| self.form.operations[before].at);
        let (anchor, now) = (self.anchor(place, None), self.run.reached[place].at);
        let operation = &mut self.form.operations[index];
        // It may have been due earlier, while its client was busy.
        if let Some((from, trigger, _)) = anchor.filter(|_| operation.after.is_none())
            && (earliest <= from || trigger.node_event().is_none())
        {
            let delay = trigger.delay().saturating_sub(now.since(operation.at));
            (operation.at, operation.after) =
                (from.clamp(earliest, operation.at), Some(trigger.delayed(delay.rounded())));
        }
    }

    /// The latest point before a step whose time depends on the system: from when the step must wait, its trigger, and the node of the point.
    /// `hit` has the hosts of a fault, and is `None` for an operation.
    fn anchor(&self, place: usize, hit: Option<&[usize]>) -> Option<(Time, Trigger, Option<usize>)> {
        let (now, start) = (self.run.reached[place].at, self.ground.start());
        let earlier = &self.run.reached[self.run.reached[..place].partition_point(|it| it.at < start)..place];
        let fault = |id: u64| self.form.faults.iter().find(|it| it.id == id);
        earlier.iter().enumerate().rev().find_map(|(index, &Reached { at, point, node, .. })| {
            let close = hit.filter(|_| now.since(at) <= SOON);
            let (from, trigger) = match point {
                Point::Step(stage @ (Stage::FaultBegins | Stage::FaultEnds), id) => {
                    (fault(id).filter(|it| it.after.is_some())?.at, Trigger::step(stage, id))
                }
                Point::Step(stage, id) if self.style.operations && close.is_some() => {
                    (self.form.operations.iter().find(|it| it.id == id)?.at, Trigger::step(stage, id))
                }
                Point::Event(kind, role)
                    if self.style.elections && (role == Role::LEADER.0 || close?.contains(&node?)) =>
                {
                    let cause =
                        earlier[..index].iter().enumerate().rev().find_map(|(place, it)| match it.point {
                            Point::Step(Stage::FaultBegins, id) => Some((place, fault(id)?)),
                            _ => None,
                        });
                    let alike =
                        earlier[cause.map_or(0, |it| it.0)..=index].iter().filter(|it| it.point == point);
                    let mut trigger = named_event(kind, role, alike.count() as u32);
                    if let Trigger::Event { since, .. } = &mut trigger {
                        *since = cause.map(|it| it.1.id);
                    }
                    (cause.map_or(start, |it| it.1.at), trigger)
                }
                _ => return None,
            };
            Some((from, trigger.delayed(now.since(at).rounded()), node))
        })
    }

    /// Calls each node of a fault by a name, if its point or its role tells it from its peers.
    fn name_nodes(
        &mut self,
        fault: &mut PlannedFault,
        hit: &[usize],
        of_point: Option<usize>,
        roles: &[Option<Role>],
    ) {
        let all = self.ground.plan().cluster.nodes();
        let follows_event =
            of_point.is_none() && fault.after.as_ref().is_some_and(|it| it.node_event().is_some());
        for (position, target) in fault.inject.targets_mut().into_iter().enumerate() {
            let indexes: Vec<usize> = match &*target {
                Target::Nodes(nodes) => (0..all.len()).filter(|&index| nodes.contains(&all[index])).collect(),
                Target::One | Target::Minority | Target::Majority | Target::Random(_) | Target::AllButOne
                    if position == 0
                        && !follows_event
                        && !hit.is_empty()
                        && hit.iter().all(|&it| it < all.len()) =>
                {
                    hit.to_vec()
                }
                _ => continue,
            };
            let mut nodes = Vec::new();
            for index in indexes {
                let (name, peers) = (name_of(index), self.peers(all[index]));
                let differs = |other: usize| {
                    peers.contains(&all[other]) && roles[other].is_some() && roles[other] != roles[index]
                };
                let is_new = !self.form.names.contains_key(&name);
                if peers.len() < 2 || is_new && of_point != Some(index) && !(0..all.len()).any(differs) {
                    nodes.push(TargetNode::Numbered(all[index]));
                    continue;
                }
                if is_new
                    && of_point == Some(index)
                    && let Some(Trigger::Event { by, .. } | Trigger::Step { by, .. }) = &mut fault.after
                {
                    *by = Some(name.clone());
                }
                let mut choice = NodeChoice::default();
                choice.role = roles[index].map(|role| role.0.to_owned());
                choice.among = if peers.len() < all.len() { peers } else { Vec::new() };
                self.form.names.entry(name.clone()).or_insert(choice);
                nodes.push(TargetNode::Named(name));
            }
            if let listed @ Target::Listed(_) = Target::of_nodes(nodes) {
                *target = listed;
            }
        }
    }

    /// The nodes that run the same program as this one.
    fn peers(&self, node: NodeId) -> Vec<NodeId> {
        let names = self.ground.exact.host_names().0;
        let program = |node: NodeId| {
            names
                .iter()
                .find(|it| it.0.node() == Some(node))
                .map(|it| it.1.trim_end_matches(char::is_numeric))
        };
        self.ground
            .plan()
            .cluster
            .nodes()
            .iter()
            .copied()
            .filter(|&other| program(other) == program(node))
            .collect()
    }
}

pub(super) fn named_event(kind: NodeEvent, own: &str, nth: u32) -> Trigger {
    let mut trigger = Trigger::event(kind, nth);
    if let Trigger::Event { name, .. } = &mut trigger {
        *name = Some(own.to_owned());
    }
    trigger
}

fn name_of(index: usize) -> String {
    ('a'..='z').nth(index).map_or_else(|| format!("node-{index}"), String::from)
}

fn repeat_last_read(form: &mut Form) {
    let Some(last) = form
        .operations
        .last()
        .filter(|it| it.op.kind().starts_with("read") && !form.faults.is_empty())
        .cloned()
    else {
        return;
    };
    form.timeline.map(|it| it.end).into_iter().for_each(|end| form.insert(end, RETRIES[RETRIES.len() - 1]));
    let ids = form.operations.iter().map(|it| it.id + 1).max().unwrap_or_default()..;
    form.operations.extend(RETRIES.into_iter().zip(ids).map(|(later, id)| {
        let after = last.after.clone().map(|it| it.clone().delayed(it.delay() + later));
        OperationLine {
            id,
            at: if after.is_some() { last.at } else { last.at + later },
            after,
            ..last.clone()
        }
    }));
}
