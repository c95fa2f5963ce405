//! The claims of checks, and what a scenario exempts from them.

use stormglass_core::coverage::Coverage;
use stormglass_core::evidence::Topic;
use stormglass_explore::report::{ALERTS, LATE_OPERATIONS, WITHIN_BOUNDS};
use stormglass_plan::scenario::Scenario;

use super::Claims;
use super::claim::{Weight, counted};
use crate::coverage::{Checked, Counts};
use crate::needs::beyond_promise;
use crate::result::Tally;
use crate::similar_warnings;

/// Adds a claim for each check, and the warnings of the system.
pub(super) fn add(claims: &mut Claims, checked: &Checked, scenario: Option<&Scenario>) {
    let all_excused = checked.all_excused();
    for (check, kinds) in &checked.checks {
        let claim = claims.entry(Topic::Check, check);
        claim.weight = Weight::Optional;
        for (of, counts) in kinds {
            claim.judge(counts.judged, of).excuse(counts.excused, of);
        }
        if all_excused.contains(&&check[..]) {
            // A check with the name of a setting judges what the scenario has written there.
            let is_written =
                claim.judged.is_empty() && scenario.is_some_and(|it| it.params.contains_key(check));
            claim.doubt(
                if is_written { Weight::Required } else { Weight::Expected },
                format!("{check} was NOT CHECKED: it excused all of its cases"),
            );
        }
        if let Some(&Counts { judged, excused: excused @ 1.. }) = kinds.get(LATE_OPERATIONS) {
            let all = judged + excused;
            claims.warn(format!(
                "{excused} of {all} {LATE_OPERATIONS} failed; with `params.recovers-within`, such a run fails"
            ));
        }
    }
    if let Some(named) = scenario.and_then(|it| it.checks.as_ref()) {
        add_selection(claims, checked, named);
    }
    let warned = checked.warned.iter().filter(|(_, runs)| runs.judged == 0 && runs.excused > 0);
    for text in similar_warnings::bounded(warned.map(|(text, _)| &text[..])) {
        claims.warn(text);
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
            claim.doubt(Weight::Required, format!("{} judged nothing", idle.join(", ")));
        }
        Some(off) => claim.doubt(Weight::Optional, format!("the scenario turns off {}", off.join(", "))),
        None => claim.doubt(Weight::Optional, format!("the scenario turns off all but {}", named.join(", "))),
    }
}

/// Adds the failures that the scenario accepts, and the alerts, which need a tool.
pub(super) fn add_exemptions(claims: &mut Claims, scenario: &Scenario, tally: &Tally, checked: &Checked) {
    for (name, shown, runs) in checked.known() {
        for check in checked.checks.keys().filter(|check| shown > 0 && name.contains(&format!(" ({check}, ")))
        {
            claims.entry(Topic::Check, check).doubt(Weight::Notable, "a known failure has violated it");
        }
        let claim = claims.push(Topic::Run, name);
        match shown {
            0 => claim.doubt(
                Weight::Notable,
                format!("{name} matched none of {runs} runs; remove it when its bug is gone"),
            ),
            _ => claim.doubt(
                Weight::Expected,
                format!("{name} occurred in {shown} of {runs} runs; with `--set known=[]` they fail"),
            ),
        }
    }
    let beyond: u64 = beyond_promise(&tally.totals).iter().map(|group| group.seeds).sum();
    if beyond > 0 {
        claims.push(Topic::Run, "promises").doubt(
            Weight::Optional,
            format!("{} failed beyond them; the counts are those of gentler runs", counted(beyond, "seeds")),
        );
    }
    if let Some((seed, loss)) = &tally.first_loss {
        let sentence =
            format!("in {} of {} runs, first at seed {seed}: {loss}", tally.expected_losses, tally.runs);
        claims.push(Topic::Run, "expected loss").doubt(Weight::Optional, sentence);
    }
    if scenario.alerts.is_some() {
        let failure = claims.find(Topic::Check, ALERTS).and_then(|it| it.failure);
        let claim = claims.push(Topic::Objective, ALERTS).judge(tally.alerts_checked, "runs");
        claim.without_cases(Weight::Optional, "no run has tested the alerting rules");
        claim.failure = failure;
    }
}
