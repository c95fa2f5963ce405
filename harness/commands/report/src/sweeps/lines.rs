//! JSON lines, one object for each scenario: for scripts and dashboards.

use std::collections::BTreeMap;

use crate::claims::Claims;
use crate::findings::Finding;
use crate::totals::BeyondGroup;
use serde::Serialize;
use serde_json::{Value, json};
use stormglass_plan::effect::Effects;
use stormglass_plan::kind::Kind;
use stormglass_plan::script;

use super::{ReportedFailure, ScenarioResult};
use crate::coverage::Checked;
use crate::figures_json;
use crate::reach::Reached;
use crate::resilience::Surveyed;
use crate::result::Outcome;
use crate::summary::Summary;

/// The kinds from this one on are in `more-effects`.
const FIRST_OF_MORE_EFFECTS: Kind = Kind::Reject;

/// One line for each scenario, in order.
#[must_use]
pub fn json_lines(results: &[ScenarioResult<'_>]) -> String {
    json_lines_with(results, &[])
}

/// The same, with the survey of each of the first results.
#[must_use]
pub fn json_lines_with(results: &[ScenarioResult<'_>], surveys: &[Option<Surveyed<'_>>]) -> String {
    let lines = results.iter().enumerate().map(|(index, result)| {
        let checks = result.tally.checked();
        let reached = Reached::of(result.scenario, result.tally);
        let is_measured = result.tally.availability.is_some();
        let (test, claims) = (script::test_of(result.scenario), result.tally.claims(result.scenario));
        let mut effects = result.tally.effects.clone();
        let more_effects = effects.split_off(&FIRST_OF_MORE_EFFECTS);
        let line = Line {
            scenario: &result.scenario.name,
            warnings: test.as_ref().map(|_| {
                result
                    .findings
                    .iter()
                    .filter(|it| it.first_seed.is_none() || !it.is_reason())
                    .map(|it| &it.text[..])
                    .collect()
            }),
            test,
            system: &result.scenario.system,
            bug: result.scenario.bug.as_deref(),
            outcome: result.outcome,
            findings: result.findings.iter().collect(),
            claims,
            alerts_checked: result.scenario.alerts.as_ref().map(|_| result.tally.alerts_checked),
            not_checked: checks
                .all_excused()
                .into_iter()
                .chain(result.has_unchecked_alerts().then_some("alerts"))
                .collect(),
            summary: Summary { totals: Default::default(), effects, ..Summary::of(result.tally) },
            more_effects,
            measures: is_measured.then(|| figures_json::figures(&result.tally.common_figures)),
            distributions: is_measured.then(|| figures_json::distributions(result.tally)),
            checks: &checks,
            judged_nothing: checks.idle(),
            not_injected: checks.not_injected(),
            known_failures: checks.known().map(|(name, runs, _)| (name, runs)).collect(),
            resilience: surveys.get(index).and_then(Option::as_ref).map(Surveyed::json),
            search: result.tally.searched(),
            never_reached: reached.never(),
            reached,
            code: serde_json::to_value(result.tally.totals.code()).ok().filter(|code| *code != json!([])),
            virtual_seconds: result.tally.virtual_time.as_millis() as f64 / 1_000.0,
            failures: result.counted().map(|it| failure(result, it)).collect(),
            beyond_promise: result
                .beyond()
                .into_iter()
                .map(|(group, it)| Beyond { group, replay: it.map(|it| &it.replay[..]) })
                .collect(),
        };
        serde_json::to_string(&line).expect("a line has only keys that are text") + "\n"
    });
    lines.collect()
}

/// The result of one scenario.
#[derive(Serialize)]
struct Line<'r> {
    scenario: &'r str,
    /// The test that its script has run.
    #[serde(skip_serializing_if = "Option::is_none")]
    test: Option<String>,
    /// For a test, the texts of its findings that are no verdicts of runs.
    #[serde(skip_serializing_if = "Option::is_none")]
    warnings: Option<Vec<&'r str>>,
    system: &'r str,
    bug: Option<&'r str>,
    outcome: Outcome,
    findings: Vec<&'r Finding>,
    /// What the scenario claims, and what the runs have shown about each claim.
    claims: Claims,
    /// In how many runs alerts were checked, if the scenario asserts something about them.
    #[serde(rename = "alerts-checked", skip_serializing_if = "Option::is_none")]
    alerts_checked: Option<u64>,
    /// The checks that the outcome says nothing about.
    #[serde(rename = "not-checked", skip_serializing_if = "Vec::is_empty")]
    not_checked: Vec<&'r str>,
    #[serde(flatten)]
    summary: Summary,
    #[serde(rename = "more-effects", skip_serializing_if = "Effects::is_empty")]
    more_effects: Effects,
    /// The figures that every system has, if the sweep measured them.
    #[serde(skip_serializing_if = "Option::is_none")]
    measures: Option<Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    distributions: Option<Value>,
    /// For each check and each kind of its cases, how many were judged and excused.
    checks: &'r Checked,
    #[serde(rename = "judged-nothing")]
    judged_nothing: Vec<&'r str>,
    /// The written faults that never hit anything.
    #[serde(rename = "not-injected")]
    not_injected: Vec<&'r str>,
    /// For each known failure of the scenario, the number of runs that have shown it. They are among those that are ok.
    #[serde(rename = "known-failures", skip_serializing_if = "BTreeMap::is_empty")]
    known_failures: BTreeMap<&'r str, u64>,
    /// For each condition and `buggify` point, the number of runs that reached it.
    reached: Reached,
    #[serde(rename = "never-reached")]
    never_reached: Vec<String>,
    /// The resilience report of a stack.
    #[serde(skip_serializing_if = "Option::is_none")]
    resilience: Option<Value>,
    /// How much of the systematic search has run.
    #[serde(skip_serializing_if = "Option::is_none")]
    search: Option<stormglass_explore::report::SearchCounts>,
    /// How much of each real program the runs have reached.
    #[serde(skip_serializing_if = "Option::is_none")]
    code: Option<Value>,
    /// The same as `virtual-time`, for older scripts.
    #[serde(rename = "virtual-seconds")]
    virtual_seconds: f64,
    /// The failures that have a page.
    failures: Vec<Value>,
    /// The failures beyond the promise. Their seeds are among those that are ok.
    #[serde(rename = "beyond-promise", skip_serializing_if = "Vec::is_empty")]
    beyond_promise: Vec<Beyond<'r>>,
}

#[derive(Serialize)]
struct Beyond<'r> {
    #[serde(flatten)]
    group: &'r BeyondGroup,
    replay: Option<&'r str>,
}

fn failure(result: &ScenarioResult<'_>, failure: &ReportedFailure<'_>) -> Value {
    let group = result.tally.failure_groups.groups().iter().find(|it| it.first.seed == failure.seed);
    let (needs, known) =
        group.and_then(|it| it.first.diagnosis.clone()).map(|it| (it.needs, it.known)).unzip();
    json!({
        "seed": failure.seed.0,
        "check": failure.verdict.check(),
        "verdict": failure.verdict,
        "needs": needs,
        "known-entries": known.unwrap_or_default(),
        "replay": failure.replay,
        "page": failure.page,
    })
}
