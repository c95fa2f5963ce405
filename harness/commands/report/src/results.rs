//! Tables of results, faults and lists.

use std::time::Duration;

use crate::table::aligned;
use stormglass_core::verdict::Verdict;
use stormglass_explore::report::Report;
use stormglass_plan::scenario::Scenario;

use crate::result::{Outcome, Tally};

use crate::table::columns;

pub(crate) const FAULT_HEADINGS: [&str; 4] = ["fault", "times", "operations during it", "effect"];

/// The results of several scenarios, one row for each.
#[must_use]
pub fn results_table<'r>(results: impl IntoIterator<Item = (&'r Scenario, &'r Tally)>) -> String {
    let mut rows = Vec::new();
    for (scenario, tally) in results {
        rows.push(vec![
            scenario.name.clone(),
            scenario.bug.clone().unwrap_or_default(),
            tally.runs.to_string(),
            tally.operations.to_string(),
            tally.faults.to_string(),
            result(scenario, tally),
        ]);
    }
    aligned(&["scenario", "bug", "seeds", "operations", "faults", "result"], &rows, 2..5)
}

/// The result of one scenario in a few words.
pub(crate) fn result(scenario: &Scenario, tally: &Tally) -> String {
    let alerts = match (&scenario.alerts, tally.alerts_checked) {
        (None, _) => String::new(),
        (Some(_), 0) => "; alerts NOT CHECKED".to_owned(),
        (Some(_), checked) => format!("; alerts checked in {checked} of {}", tally.runs),
    };
    let (checked, mut result) = (tally.checked(), outcome(scenario, tally));
    if tally.outcome(scenario) == Outcome::Ok {
        if checked.beyond_bounds() > 0 {
            result += &format!(
                "; a bound exceeded under an excuse in {} of {}",
                checked.beyond_bounds(),
                tally.runs
            );
        }
        let known = checked.known_shown();
        if !known.is_empty() {
            result += &format!("; accepted: {}", known.join(", "));
        }
    }
    result + &alerts
}

fn outcome(scenario: &Scenario, tally: &Tally) -> String {
    let by = |report: Option<&Report>| match report {
        Some(report) => format!("{} at seed {}", report.verdict.check(), report.seed),
        None => "nothing".to_owned(),
    };
    match tally.outcome(scenario) {
        Outcome::Ok if tally.expected_losses > 0 => {
            format!("ok, expected loss in {} of {}", tally.expected_losses, tally.runs)
        }
        Outcome::Ok => "ok".to_owned(),
        Outcome::Found => format!("found by {}", found_by(tally)),
        Outcome::NotFound if tally.violated > 0 => {
            format!("NOT FOUND by the expected check, but {}", by(tally.first_violation()))
        }
        Outcome::NotFound => "NOT FOUND".to_owned(),
        Outcome::Unknown if tally.unknown == 0 && tally.skipped == 0 => {
            format!(
                "UNDECIDED: {}",
                tally.missing(scenario).unwrap_or_default().split("; ").next().unwrap_or_default()
            )
        }
        Outcome::Unknown if tally.unknown == 0 => {
            format!("INTERRUPTED, {} seeds not run", tally.skipped)
        }
        Outcome::Unknown => {
            format!("UNDECIDED {} of {}: {}", tally.unknown, tally.runs, by(tally.first_unknown.as_ref()))
        }
        Outcome::Violated => {
            let unknown = tally.first_unknown.as_ref();
            let unknown = unknown.map(|it| format!("; UNDECIDED {}: {}", tally.unknown, by(Some(it))));
            let (violated, first) = (tally.violated, by(tally.first_violation()));
            format!("VIOLATED {violated} of {}: {first}{}", tally.runs, unknown.unwrap_or_default())
        }
    }
}

fn found_by(tally: &Tally) -> String {
    let Some(report) = &tally.found else { return "nothing".to_owned() };
    let mut checks: Vec<&str> = Vec::new();
    for verdict in report.verdicts.iter().filter(|verdict| matches!(verdict, Verdict::Violated(_))) {
        if !checks.contains(&verdict.check()) {
            checks.push(verdict.check());
        }
    }
    format!("{} at seed {}", checks.join(", "), report.seed)
}

/// The effects of all faults of a sweep, one row for each kind.
#[must_use]
pub fn fault_table(scenario: &Scenario, tally: &Tally) -> String {
    columns(FAULT_HEADINGS, fault_rows(scenario, tally))
}

/// The cells of this table.
pub(crate) fn fault_rows(scenario: &Scenario, tally: &Tally) -> impl Iterator<Item = [String; 4]> {
    // The requests of a stack's users are no operations.
    let has_users = scenario.params.contains_key("stack");
    let kinds = tally.effects.iter().map(move |(kind, (faults, effect))| {
        let during = if has_users { "not counted".to_owned() } else { effect.overlapped.to_string() };
        [kind.name().to_owned(), faults.to_string(), during, effect.to_string()]
    });
    let missed = tally.effects.values().map(|&(faults, _)| faults).sum::<u64>().saturating_sub(tally.faults);
    let why = "none, so the total of faults leaves them out";
    let missed =
        (missed > 0).then(|| ["of these, without a target", &missed.to_string(), "", why].map(String::from));
    kinds.chain(missed)
}

/// A long duration in two units: `1 h 12 min`, `38 s`.
#[must_use]
pub fn long_time(span: Duration) -> String {
    let secs = span.as_secs();
    match secs {
        0..60 => format!("{secs} s"),
        60..3_600 => format!("{} min {} s", secs / 60, secs % 60),
        3_600..86_400 => format!("{} h {} min", secs / 3_600, secs % 3_600 / 60),
        86_400..172_800 => format!("1 day {} h", secs % 86_400 / 3_600),
        _ => format!("{} days {} h", secs / 86_400, secs % 86_400 / 3_600),
    }
}
