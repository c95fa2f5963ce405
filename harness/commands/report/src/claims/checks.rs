//! The claims of checks, and what a scenario exempts from them.

use stormglass_core::coverage::Coverage;
use stormglass_core::evidence::Topic;
use stormglass_core::finding::Class;
use stormglass_explore::report::{AFTER_LOSS, ALERTS, WITHIN_BOUNDS};
use stormglass_plan::scenario::Scenario;

use super::Claims;
use super::claim::counted;
use crate::coverage::Checked;
use crate::needs::beyond_promise;
use crate::result::Tally;

/// Adds a claim for each check.
pub(super) fn add(claims: &mut Claims, checked: &Checked, scenario: &Scenario) {
    let all_excused = checked.all_excused();
    for (check, kinds) in &checked.checks {
        let claim = claims.entry(Topic::Check, check);

        for (of, counts) in kinds {
            claim.judge(counts.judged, of).excuse(counts.excused, of);
        }
        if all_excused.contains(&&check[..]) {
            // The project has allowed these: an excess under an excuse, and a loss beyond the budget.
            let is_waived = check == WITHIN_BOUNDS || kinds.get(AFTER_LOSS).is_some_and(|it| it.excused > 0);
            // A drill tests one thing, and most checks of a system in Rust are about others.
            let is_beside_drill = scenario.nemesis.is_none()
                && !scenario.params.contains_key("program")
                && check != "recovers"
                && !scenario.checks.iter().flatten().any(|it| it == check);
            // This check is undecided by itself if the set-up outlasts the faults.
            let class = match (is_waived, is_beside_drill || check == "faults-follow-set-up") {
                (true, _) => Class::Figure,
                (_, true) => Class::Advice,
                _ => Class::Undecided,
            };
            claim.doubt(class, format!("`{check}` has excused all of its cases of one kind; run more seeds, or lengthen the phases"));
        }
    }
    if let Some(named) = &scenario.checks {
        // A `Sim` without clients turns these off by itself.
        if scenario.system != "sim" || scenario.workload.is_some() || named != &["-vacuity", "-recovers"] {
            add_selection(claims, checked, named);
        }
    }
}

/// A scenario lists checks to turn the others off, so one idle check among others is no mistake. A monitor that saw no event may still
/// judge the end of the run.
fn add_selection(claims: &mut Claims, checked: &Checked, named: &[String]) {
    let idle = checked
        .idle_where(&|check, (of, _)| of != Coverage::EVENTS && named.iter().any(|name| name == check));
    let is_other =
        |check: &str| !["vacuity", "limits", WITHIN_BOUNDS].contains(&check) && !idle.contains(&check);
    let off: Option<Vec<&str>> = named.iter().map(|name| name.strip_prefix('-')).collect();

    let claim = claims.push(Topic::Run, "checks");
    match off {
        _ if !idle.is_empty() && !checked.checks.keys().any(|check| is_other(check)) => {
            claim.doubt(Class::Undecided, format!("{} judged nothing", idle.join(", ")));
        }
        Some(off) => claim.doubt(Class::Accepted, format!("the scenario turns off {}", off.join(", "))),
        None => claim.doubt(Class::Accepted, format!("the scenario turns off all but {}", named.join(", "))),
    }
}

/// Adds the failures that the scenario accepts, and the alerts, which need a tool.
pub(super) fn add_exemptions(claims: &mut Claims, scenario: &Scenario, tally: &Tally, checked: &Checked) {
    for (name, shown, runs) in checked.known() {
        for check in checked.checks.keys().filter(|check| shown > 0 && name.contains(&format!(" ({check}, ")))
        {
            claims.entry(Topic::Check, check).doubt(Class::Idle, "a known failure has violated it");
        }
        let claim = claims.push(Topic::Run, name);
        match shown {
            0 => claim.doubt(
                Class::Advice,
                format!("{name} matched none of {runs} runs; remove it when its bug is gone"),
            ),
            _ => claim.doubt(
                Class::Accepted,
                format!("{name} occurred in {shown} of {runs} runs; with `--set known=[]` they fail"),
            ),
        }
    }
    let beyond: u64 = beyond_promise(&tally.totals).iter().map(|group| group.seeds).sum();
    if beyond > 0 {
        claims.push(Topic::Run, "promises").doubt(
            Class::Idle,
            format!("{} failed beyond them; the counts are those of gentler runs", counted(beyond, "seeds")),
        );
    }
    if let Some((seed, loss)) = &tally.first_loss {
        let sentence = format!(
            "data was lost as expected in {} of {} runs, first at seed {seed}: {loss}",
            tally.expected_losses, tally.runs
        );
        claims.push(Topic::Run, "expected loss").doubt(Class::Figure, sentence);
    }
    if scenario.alerts.is_some() {
        let failure = claims.find(Topic::Check, ALERTS).and_then(|it| it.failure);
        let claim = claims.push(Topic::Objective, ALERTS).judge(tally.alerts_checked, "runs");
        claim.without_cases(
            Class::Undecided,
            "no run has tested the alerting rules; the command `alerts` does",
        );
        claim.failure = failure;
    }
}
