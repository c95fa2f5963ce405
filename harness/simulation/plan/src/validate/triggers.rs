//! Checks the points for which steps wait, and the names of nodes.

use stormglass_core::id::Address;

use crate::fault::{Fault, TargetNode};
use crate::plan::Plan;
use crate::problem::Problem;
use crate::scenario::Scenario;
use crate::trigger::{NodeEvent, Stage, Trigger};

impl Scenario {
    pub(super) fn check_triggers(&self, problems: &mut Vec<Problem>) {
        let names = Vec::from_iter(self.faults.iter().filter_map(|it| it.after.as_ref()?.node_name()));
        for (index, fault) in self.faults.iter().enumerate() {
            let problem = of_fault(&fault.inject, fault.after.as_ref(), &names, None);
            problems.extend(problem.map(|it| inside("fault", index, it)));
        }
    }
}

impl Plan {
    pub(super) fn check_triggers(&self, problems: &mut Vec<Problem>) {
        let given = self.triggers().filter_map(Trigger::node_name);
        let names = Vec::from_iter(given.chain(self.names.keys().map(String::as_str)));
        for (index, fault) in self.faults.iter().enumerate() {
            let problem = of_fault(&fault.inject, fault.after.as_ref(), &names, Some(self));
            let problem = problem.or_else(|| self.of_circle(fault.after.as_ref()?));
            let problem = problem.or_else(|| {
                let problem = of_trigger(fault.ends_after.as_ref()?, Some(self))?;
                Some(Problem { path: format!("ends-{}", problem.path), ..problem })
            });
            problems.extend(problem.map(|it| inside("faults", index, it)));
        }
        for (id, trigger) in &self.waits {
            problems.extend(match self.operations.iter().position(|it| it.id == *id) {
                Some(index) => of_trigger(trigger, Some(self))
                    .or_else(|| self.of_circle(trigger))
                    .map(|it| inside("operations", index, it)),
                None => Some(Problem::new("operations", format!("operation {id} waits, but does not exist"))),
            });
        }
        for (name, choice) in &self.names {
            let absent = |&node: &_| self.absent(format!("names.{name}.among"), Address::Node(node));
            problems.extend(choice.among.iter().filter_map(absent));
        }
    }

    fn of_circle(&self, trigger: &Trigger) -> Option<Problem> {
        let earlier = |it: &&Trigger| match it.operation() {
            Some(operation) => self.waits.get(&operation),
            None => it.fault().and_then(|id| self.faults.iter().find(|fault| fault.id == id))?.after.as_ref(),
        };
        std::iter::successors(Some(trigger), earlier).nth(self.faults.len() + self.waits.len())?;
        Some(Problem::new(
            "after",
            "this point is never reached, because steps wait for each other in a circle",
        ))
    }
}

fn inside(list: &str, index: usize, problem: Problem) -> Problem {
    Problem { path: format!("{list}[{index}].{}", problem.path), ..problem }
}

fn of_fault(fault: &Fault, after: Option<&Trigger>, names: &[&str], plan: Option<&Plan>) -> Option<Problem> {
    for (field, target) in fault.fields() {
        for node in target.listed().iter().cloned() {
            if let TargetNode::Named(name) = node
                && !names.contains(&&name[..])
            {
                let problem = Problem::new(
                    format!("inject.{}.{field}", fault.name()),
                    format!("no node is ever named `{name}`"),
                );
                return Some(problem.help(format!("give a point `by = \"{name}\"`")));
            }
        }
    }
    if after.is_some() && matches!(fault, Fault::Surge(_) | Fault::HotKey(_)) {
        let what = format!("{} cannot wait, because its operations have fixed times", fault.name());
        return Some(Problem::new("after", what).help("remove `after`"));
    }
    of_trigger(after?, plan)
}

/// Only a plan has ids.
pub(super) fn of_trigger(trigger: &Trigger, plan: Option<&Plan>) -> Option<Problem> {
    let (variant, id_key) = match trigger {
        Trigger::Answer { .. } => ("answer", "operation"),
        Trigger::Event { .. } => ("event", "since"),
        Trigger::Step { .. } => ("step", "id"),
    };
    let at = |key: &str, what: &str| Problem::new(format!("after.{variant}.{key}"), what);
    let missing = |what: &str, id: u64| {
        at(id_key, &format!("the plan has no {what} with the id {id}"))
            .help("remove `after`, so that the fault begins at its own time")
    };
    if let Some(id) =
        trigger.operation().filter(|id| plan.is_none_or(|plan| plan.operations.iter().all(|it| it.id != *id)))
    {
        return Some(missing("operation", id).expected("the id of an operation"));
    }
    if let Some(id) =
        trigger.fault().filter(|id| plan.is_none_or(|plan| plan.faults.iter().all(|it| it.id != *id)))
    {
        return Some(missing("fault", id).expected("the id of a fault"));
    }
    Some(match *trigger {
        _ if trigger.node_name().is_some_and(|name| !TargetNode::is_name(name)) => {
            at("by", "this is no name for a node").expected("letters, digits, `-` and `_`")
        }
        Trigger::Event { nth: 0, .. } => at("nth", "events are counted from 1").expected("at least 1"),
        Trigger::Event {
            kind:
                NodeEvent::Condition
                | NodeEvent::RoleChange
                | NodeEvent::Acknowledged
                | NodeEvent::Request
                | NodeEvent::Answer,
            ..
        } => return None,
        Trigger::Event { name: Some(_), .. } => {
            at("name", "only `condition`, `role-change`, `acknowledged`, `request` and `answer` have a name")
                .help("remove it")
        }
        Trigger::Step { kind, by: Some(_), .. } if kind != Stage::Acknowledged => {
            at("by", "only `acknowledged` has a node").help("remove it")
        }
        Trigger::Answer { message: 0, .. } => {
            at("message", "messages are counted from 1").expected("at least 1")
        }
        _ => return None,
    })
}
