//! What all runs of a test together leave in doubt.

use stormglass_core::finding::{Note, Sign};
use stormglass_plan::scenario::Scenario;
use stormglass_report::Tally;
use stormglass_report::reach::Reached;

use super::conditions::ANSWERS;
use super::system::{SimSystem, Value};
use super::{Message, answers, exposure};

/// Forgets what the runs so far have shown.
pub(super) fn forget<M: Message, O: Value, R: Value>(system: &SimSystem<M, O, R>) {
    system.answers.dropouts.forget();
    system.monitors.iter().for_each(|monitor| monitor.standstill.forget());
    system.exposures.iter().for_each(|exposure| exposure.forget());
}

pub(super) fn of<M: Message, O: Value, R: Value>(
    system: &SimSystem<M, O, R>,
    scenario: &Scenario,
    tally: &Tally,
) -> Vec<Note> {
    let reached = Reached::of(scenario, tally);
    let (never, some): (Vec<_>, Vec<_>) =
        reached.counts().filter(|(name, _)| system.conditions.has(name)).partition(|&(_, runs)| runs == 0);
    // A client need not hear from each node, if both are served otherwise. A script says itself what must happen.
    let is_harmless = |name: &str| {
        let shares = |part: &dyn Fn(&str) -> Option<&str>| {
            part(name).is_some_and(|own| some.iter().any(|(other, _)| part(other) == Some(own)))
        };
        system.script.is_some()
            || shares(&|it| Some(it.split_once(ANSWERS)?.0)) && shares(&|it| Some(it.split_once(ANSWERS)?.1))
    };
    let never = never.into_iter().map(|(name, _)| name).filter(|name| !is_harmless(name));
    let unanswered = |name: String| {
        Sign::NoAnswer.note(&name, format!("no run reached: {name}; so the assertions behind that never ran"))
    };
    let mut all = Vec::from_iter(never.map(unanswered));

    if !scenario.checks.iter().flatten().any(|check| check.strip_prefix('-') == Some(answers::CHECK)) {
        all.extend(system.answers.dropouts.doubts());
    }
    if system.script.is_none() {
        let monitors = system.monitors.iter().filter(|_| system.clients.is_empty());
        all.extend(monitors.filter_map(|monitor| monitor.standstill.doubt(monitor.name)));
        all.extend(exposure::doubt(&system.exposures));
    }
    all
}
