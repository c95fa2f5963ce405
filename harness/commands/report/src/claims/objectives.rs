//! The objectives that a scenario writes, and the bounds that its system states.

use stormglass_availability::Measures;
use stormglass_core::evidence::Topic;
use stormglass_core::figure::Unit;
use stormglass_core::finding::Class;
use stormglass_core::time::Duration;
use stormglass_explore::evidence::each_bound;
use stormglass_explore::report::{OUTAGE_OF_ONE_KIND, WITHIN_BOUNDS};
use stormglass_plan::scenario::Scenario;

use super::claim::counted;
use super::{Claim, Claims, Status};

use crate::figures::{Statistics, bounds, with_unit};
use crate::result::Tally;

const OBJECTIVES: &str = "objectives";
const RECOVERS_WITHIN: &str = "recovers-within";

/// Lists the written objectives, before any evidence.
pub(super) fn list(claims: &mut Claims, scenario: &Scenario) {
    for bound in scenario.availability.iter().flat_map(each_bound) {
        let limit = bound
            .limit
            .parse()
            .ok()
            .filter(|_| bound.figure != Measures::LOST_WRITES)
            .map_or(bound.limit, time);
        claims.push(Topic::Objective, bound.key).bound = Some(format!("{} {limit}", bound.sign));
    }
    if let Some(within) = setting(scenario, RECOVERS_WITHIN) {
        let claim = claims.push(Topic::Objective, RECOVERS_WITHIN);
        (claim.bound, claim.class) = (Some(format!("≤ {}", time(within))), Class::Undecided);
        if !is_on(scenario, "recovers") {
            claim.doubt(
                Class::Undecided,
                "nothing judges `recovers-within`, because `checks` turns `recovers` off; remove one of them",
            );
        }
    }
}

/// Only the cells of a resilience report have the figures that the objectives of a stack bound.
pub(super) fn add_cells(claims: &mut Claims, scenario: &Scenario) {
    let written = scenario.params.get("stack").and_then(|it| it.get(OBJECTIVES)?.as_array());
    if written.is_some_and(|it| !it.is_empty())
        && is_on(scenario, OBJECTIVES)
        && !claims.iter().any(|it| it.failure.is_some())
    {
        let sentence = "no cell has judged the `objectives` of the stack; `run` does, unless the scenario has faults at fixed times";
        claims.entry(Topic::Check, OBJECTIVES).without_cases(Class::Undecided, sentence);
    }
}

/// Adds the worst values to the written objectives, and a claim for each other figure with a bound.
pub(super) fn add_figures(claims: &mut Claims, scenario: &Scenario, tally: &Tally) {
    let mut written = Vec::from_iter(scenario.availability.iter().flat_map(each_bound));
    written.retain(|bound| claims.find(Topic::Objective, bound.key).is_some());
    for (name, figure) in tally.figures.0.iter().filter(|(_, it)| it.is_within_bounds().is_some()) {
        let bound = written.iter().find(|it| name.split(" of the worst ").next() == Some(it.figure));
        let value = if figure.at_most.is_some() { figure.max } else { figure.min };
        let value = if bound.is_some_and(|it| it.figure == Measures::ERRORS) { 1.0 - value } else { value };
        let claim = claims.entry(Topic::Objective, bound.map_or(name, |it| it.key));
        claim.worst = Some(with_unit(value, figure.unit));
        if bound.is_none() {
            add_stated(claims, name, figure, scenario);
        }
    }
    let is_about_losses = |figure: &str| [Measures::RPO, Measures::LOST_WRITES].contains(&figure);
    if scenario.nemesis.is_some() && !written.iter().any(|it| is_about_losses(it.figure)) {
        rely_on_drawn_faults(claims);
    }
    let unread = claims.unjudged(Class::Undecided).find(|it| it.topic == Topic::Data).map(Claim::sentence);
    for bound in &written {
        // The written bound has the same exemptions as that of the system.
        claims
            .0
            .retain(|it| (it.topic, &it.name[..]) != (Topic::Objective, bound.figure) || it.bound.is_some());
        let claim = claims.entry(Topic::Objective, bound.key);
        claim.class = Class::Undecided;
        if let Some(why) = unread.as_ref().filter(|_| is_about_losses(bound.figure)) {
            claim.worst = None;
            claim.doubt(Class::Undecided, why);
        }
    }
    for (key, name) in [("rto", Measures::RTO), ("rpo", Measures::RPO)] {
        if written.iter().all(|it| it.key != key) {
            add_setting(claims, scenario, key, tally.figures.0.get(name));
        }
    }
    if let Some(outage) = tally.figures.0.get(OUTAGE_OF_ONE_KIND) {
        claims.push(Topic::Objective, "rto of each kind").doubt(Class::Figure, format!(
            "one kind of operation failed for {}, longer than `rto`, while others succeeded; `unavailable-at-most` with `of = \"each-kind\"` bounds that",
            with_unit(outage.max, Unit::Seconds)
        ));
    }
}

/// If reads have followed the drawn faults of a storm, a pass does not also need them after each written one.
fn rely_on_drawn_faults(claims: &mut Claims) {
    if claims.find(Topic::Data, "reads after drawn faults").is_some_and(|it| it.status() == Status::Held) {
        for claim in claims.0.iter_mut().filter(|it| it.topic == Topic::Data) {
            claim.class = Class::Idle;
        }
    }
}

/// A bound that the system states. The runs have decided whether an excess fails.
fn add_stated(claims: &mut Claims, name: &str, figure: &Statistics, scenario: &Scenario) {
    let failed = claims.iter().filter(|it| it.topic == Topic::Check && is_strict(scenario));
    let failed = failed
        .filter(|it| it.name == WITHIN_BOUNDS || it.status() == Status::Violated)
        .max_by_key(|it| it.status());
    let failure = failed.and_then(|it| it.failure);
    let claim = claims.entry(Topic::Objective, name);
    claim.judge(figure.samples, "samples").bound = Some(bounds(figure.at_least, figure.at_most, figure.unit));
    if figure.beyond > 0 {
        claim.doubt(
            Class::Figure,
            format!(
                "the bound on `{name}` is EXCEEDED by {} of {}",
                figure.beyond,
                counted(figure.samples, "samples")
            ),
        );
        claim.failure = failure.or(claim.failure);
    }
}

/// An objective among the settings of the system. With some other settings, the system does not bound its figure.
fn add_setting(claims: &mut Claims, scenario: &Scenario, key: &str, figure: Option<&Statistics>) {
    let Some(objective) = setting(scenario, key) else { return };
    let is_kept = |it: &Statistics| it.max <= objective.as_secs_f64();
    if figure.is_some_and(|it| it.at_most.is_some_and(|most| it.max <= most || it.beyond > 0)) {
        return;
    }
    // An operator may ask for an older state on purpose.
    let class = if is_strict(scenario) && scenario.changes.steps.is_empty() {
        Class::Undecided
    } else {
        Class::Figure
    };
    let claim = claims.push(Topic::Objective, &format!("params.{key}"));
    claim.bound = Some(format!("≤ {}", time(objective)));
    let Some(figure) = figure else { return claim.doubt(Class::Idle, "no run has measured it") };
    claim.judge(figure.samples, "samples").worst = Some(with_unit(figure.max, figure.unit));
    if !is_kept(figure) {
        claim.doubt(
            class,
            format!("`params.{key}` is exceeded, but bounds nothing with these settings; write the objective as `availability.{key}`"),
        );
    }
}

fn time(span: Duration) -> String {
    with_unit(span.as_secs_f64(), Unit::Seconds)
}

/// The duration with this key among the settings of the system, or of one of its parts.
fn setting(scenario: &Scenario, key: &str) -> Option<Duration> {
    let of_part = || scenario.params.values().find_map(|part| part.get(key));
    scenario.params.get(key).or_else(of_part)?.as_str()?.parse().ok()
}

/// Whether a figure beyond its bound keeps the scenario from passing.
fn is_strict(scenario: &Scenario) -> bool {
    scenario.nemesis.is_none() && scenario.outages.is_none() && !is_excepted(scenario, WITHIN_BOUNDS)
}

fn is_on(scenario: &Scenario, check: &str) -> bool {
    let is_listed = |names: &Vec<String>| {
        names.iter().any(|it| it == check) || names.iter().all(|it| it.starts_with('-'))
    };
    scenario.checks.as_ref().is_none_or(is_listed) && !is_excepted(scenario, check)
}

fn is_excepted(scenario: &Scenario, check: &str) -> bool {
    scenario.checks.iter().flatten().any(|name| name.strip_prefix('-') == Some(check))
}
