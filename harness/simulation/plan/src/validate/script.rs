//! Checks the script of a scenario or plan, and the steps that it takes during a run.

use stormglass_core::facts::Facts;
use stormglass_core::time::{Duration, Time};

use super::triggers::of_trigger;
use crate::fault::{Fault, Target};
use crate::kind::{Family, Kind};
use crate::plan::{Plan, PlannedFault};
use crate::problem::Problem;
use crate::scenario::Scenario;
use crate::script::host_of;
use crate::trigger::{NodeEvent, Trigger};

const SHORTEST_STORM: Duration = Duration::from_millis(10);
const LONGEST: Duration = Duration::from_secs(86_400);

impl Scenario {
    pub(super) fn check_script(&self, problems: &mut Vec<Problem>) {
        let Some(script) = &self.script else { return };
        if !(SHORTEST_STORM..=LONGEST).contains(&script.limit) {
            let problem = Problem::new(
                "script.time-limit",
                format!("a script cannot have a limit of {}", script.limit),
            );
            problems.push(problem.expected(format!("from {SHORTEST_STORM} to {LONGEST}")));
        }
        if self.phases.chaos < SHORTEST_STORM {
            let problem = Problem::new("phases.chaos", "this is too short for the storms of a script");
            problems.push(problem.expected(format!("at least {SHORTEST_STORM}")));
        }
        let kinds = self.nemesis.iter().flat_map(|it| it.faults.iter().flatten());
        let unfit = [
            ("outages", self.outages.is_some()),
            ("alerts", self.alerts.is_some()),
            ("promises", !self.promises.is_empty()),
            ("engine", self.engine.as_ref().is_some_and(|name| name != "kernel")),
        ];
        for (key, _) in unfit.into_iter().filter(|&(_, is_set)| is_set) {
            problems.push(
                Problem::new(key, format!("a scenario with a script cannot have `{key}`")).help("remove it"),
            );
        }
        problems.extend(kinds.filter_map(|&kind| of_load("nemesis.faults", kind)));
    }
}

impl Plan {
    pub(super) fn check_script(&self, problems: &mut Vec<Problem>) {
        let Some(script) = &self.script else { return };
        if script.storm < SHORTEST_STORM {
            let problem = Problem::new("script.storm", "the storm is too short");
            problems.push(problem.expected(format!("at least {SHORTEST_STORM}")));
        }
        let Some(host) = host_of(self) else {
            return problems.push(Problem::new(
                "cluster.clients",
                "a script runs on the last client, and there is none",
            ));
        };
        if let Some(index) = self.operations.iter().position(|it| host == it.client.into()) {
            let what = format!("{host} runs the script, so it invokes no operations");
            problems.push(Problem::new(format!("operations[{index}].client"), what));
        }
    }
}

/// Checks a fault that the script of a running plan injects.
///
/// # Errors
/// The first thing that is wrong with it.
pub fn check_fault(plan: &Plan, facts: Facts, fault: &Fault) -> Result<(), Problem> {
    let (name, kind) = (fault.name(), fault.unlimited().kind());
    let mut problems = Vec::from_iter(of_load(name, kind));
    problems.extend(
        fault.unfit(facts).map(|why| Problem::new(name, format!("the system cannot have it: {why}"))),
    );
    if kind == Kind::Corrupt && !plan.wire {
        problems
            .push(Problem::new(name, "only encoded messages can be corrupted, which needs `wire = true`"));
    }
    if plan.topology.is_none()
        && (kind.family() == Family::Region || fault.targets().iter().any(Target::needs_regions))
    {
        problems.push(Problem::new(name, "this fault needs regions, and the scenario has none"));
    }
    let hits_script =
        |target: &Target| target.listed_clients().into_iter().any(|it| Some(it) == host_of(plan));
    if kind.family() != Family::Network && fault.targets().iter().any(hits_script) {
        problems.push(Problem::new(name, "only faults of the network can target the script"));
    }
    fault.check("inject", &mut problems);
    plan.check_targets(name, &PlannedFault::new(0, Time::ZERO, Time::ZERO, fault.clone()), &mut problems);
    problems.into_iter().next().map_or(Ok(()), Err)
}

/// Checks a point for which a script waits.
///
/// # Errors
/// Why it can never be reached.
pub fn check_point(facts: Facts, trigger: &Trigger) -> Result<(), Problem> {
    match trigger.node_event().is_some_and(NodeEvent::needs_operating_system) && !facts.has_operating_system {
        true => Err(Problem::new("after", "only real programs reach this point")),
        false => of_trigger(trigger, None).map_or(Ok(()), Err),
    }
}

fn of_load(path: &str, kind: Kind) -> Option<Problem> {
    matches!(kind, Kind::Surge | Kind::HotKey).then(|| {
        Problem::new(
            path,
            format!("a script cannot begin a {kind}, because operations are drawn before the run"),
        )
        .help("let the script send these requests")
    })
}
