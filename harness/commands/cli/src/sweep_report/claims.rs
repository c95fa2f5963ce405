//! The beginning of a report: the findings and the claims of each scenario, the tables that were asked for, and the results.

use std::cmp::Reverse;
use std::io::Write;

use stormglass_core::numbered::sort_by_key;
use stormglass_plan::boot;
use stormglass_report::figures::with_unit;
use stormglass_report::needs::beyond_promise;
use stormglass_report::reach::Reached;
use stormglass_report::results::fault_table;

use super::result::SweepResult;
use super::summary::scenario_table;
use crate::app::App;
use crate::exit::UsageError;
use crate::output::print;

/// The lines for claims and figures. With its title, result and totals, the report of a pass then has at most 25.
const LINES: usize = 16;

/// A report shows this many findings that leave the verdict alone. They take their lines from the claims.
const FINDINGS: usize = 8;
/// Each kind of failure beyond the promise takes this many of them, but the claims keep a few.
const BEYOND_LINES: usize = 5;
const SEARCH_LINES: usize = 3;
const FEWEST_LINES: usize = 8;

/// What the user has asked for beyond the short list of claims.
#[derive(Clone, Copy)]
pub(super) struct Shown {
    pub(super) faults: bool,
    pub(super) details: bool,
}

/// Prints the verdicts with their reasons, the worst first. A tour has only those that are not as expected, and of many scenarios, a plain pass has only its row.
pub(super) fn print_findings(
    results: &[SweepResult],
    has_passes: bool,
    details: bool,
    out: &mut dyn Write,
) -> Result<(), UsageError> {
    let mut all = Vec::from_iter(results.iter().filter(|it| has_passes || !it.is_expected()));
    sort_by_key(&mut all, |it| Reverse(it.exit_status()));
    for result in all {
        let findings = result.findings();
        if results.len() == 1 || findings.iter().next().is_some() {
            let (before, after) = if has_passes { ("", "\n") } else { ("\n", "") };
            print(
                out,
                &format!("{before}{}{after}", findings.text(if details { usize::MAX } else { FINDINGS })),
            )?;
        }
    }
    Ok(())
}

pub(super) fn print_scenarios(
    results: &[SweepResult],
    app: &App,
    shown: Shown,
    out: &mut dyn Write,
) -> Result<(), UsageError> {
    for result in results {
        for (title, table) in tables(result, app, shown) {
            print(out, &format!("{title} of {}\n{table}\n", result.scenario.name))?;
        }
    }
    print(out, &scenario_table(results))
}

/// The tables about a scenario, with their titles.
fn tables(result: &SweepResult, app: &App, Shown { faults, details }: Shown) -> Vec<(&'static str, String)> {
    let SweepResult { scenario, tally, .. } = result;
    let (claims, figures) = (tally.claims(scenario), tally.figures.clone());
    let others = BEYOND_LINES * beyond_promise(&tally.totals).len()
        + SEARCH_LINES * usize::from(tally.searched().is_some());
    let lines = LINES.saturating_sub(others + result.findings().iter().count()).max(FEWEST_LINES);
    let short = claims.short_table(lines);
    // The figures are the result of a calculation, which has no checks.
    let shows_figures = details
        || tally.availability.is_some()
        || tally.checked().is_empty()
        || result.resilience.is_none() && short.lines().count() + figures.0.len() + 3 <= lines;
    let mut tables = Vec::new();
    // A sweep that ended when it found its bug has not injected all of its faults.
    if !tally.settled() && details {
        tables.push(("claims", claims.table_beside_checks()));
        tables.extend(further_tables(result, app));
    } else if !tally.settled() && !short.is_empty() {
        let main = ["RTO", "RPO"].into_iter().filter_map(|name| {
            let figure = figures.0.get(name).filter(|it| it.at_most.is_none())?;
            Some(format!("; the worst {name} is {}", with_unit(figure.max, figure.unit)))
        });
        let more = if shows_figures || figures.is_empty() {
            String::new()
        } else {
            format!(" and figure{}", String::from_iter(main))
        };
        tables.push(("claims", format!("{short}\n `--details` shows every claim{more}")));
    }
    tables
        .extend(tally.searched().filter(|_| !tally.settled()).map(|counts| ("search", format!(" {counts}"))));
    if faults && !tally.effects.is_empty() {
        tables.push(("faults", fault_table(scenario, tally)));
    }
    tables.extend(tally.availability.as_ref().map(|availability| ("availability", availability.page())));
    if shows_figures && !figures.is_empty() && !scenario.must_find_bug() {
        tables.push(("figures", figures.table()));
    }
    tables.retain(|(_, table)| !table.is_empty());
    tables
}

fn further_tables(
    SweepResult { scenario, tally, .. }: &SweepResult,
    app: &App,
) -> Vec<(&'static str, String)> {
    let (checked, reached, facts) = (tally.checked(), Reached::of(scenario, tally), app.facts_of(scenario));
    let mut tables = Vec::from_iter((!checked.is_empty()).then(|| ("checks", checked.table())));
    // A drill is not meant to reach the conditions of its system. Those of programs are written in the scenario.
    let is_drill = scenario.nemesis.is_none() && !facts.has_operating_system;
    if !reached.is_empty() {
        tables.push(("reach", if is_drill { reached.table_of_drill() } else { reached.table() }));
    }
    tables.extend(tally.totals.code_table().map(|table| ("code", table)));
    let shares = scenario.nemesis.as_ref().is_some_and(|it| it.shares_boots != Some(false))
        && !scenario.phases.warm_up.is_zero();
    if tally.runs > 1 && boot::are_shared(facts) && shares {
        let note = format!(
            " each {} seeds share one first start; `--set nemesis.shares-boots=false` tests one for each seed",
            boot::GROUP
        );
        tables.push(("boots", note));
    }
    tables
}
