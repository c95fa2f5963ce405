//! The results of a sweep as text.

use std::io::Write;
use std::path::Path;
use std::time::Duration;

use stormglass_core::sorted::SortedMap;
use stormglass_plan::boot;
use stormglass_plan::scenario::OpenScenario;
use stormglass_plan::scenario::Scenario;
use stormglass_report::reach::Reached;
use stormglass_report::table::{fault_table, long_time};
use stormglass_report::{Outcome, results_table};

use super::failures::FailurePages;
use super::result::{FirstFailure, SweepResult};
use crate::app::App;
use crate::exit::UsageError;
use crate::library::KERNEL;
use crate::output::{count, print};
use crate::side_failure::{Cause, SideFailure};

/// The folder for the page of the example, if the user specified none.
const EXAMPLE_PAGES: &str = "target/pages";

/// Prints a row for each scenario of a tour that is not as expected, or not fully checked.
pub(super) fn print_unexpected(results: &[SweepResult], out: &mut dyn Write) -> Result<(), UsageError> {
    let unexpected: Vec<&SweepResult> =
        results.iter().filter(|result| !result.is_expected() || result.is_partly_checked()).collect();
    match unexpected.is_empty() {
        true => Ok(()),
        false => print(out, &format!("\n{}", scenario_table(unexpected))),
    }
}

/// Prints a row for each scenario, and details. The row of a single scenario comes after them. `faults` adds the effects of all faults.
pub(super) fn print_scenarios(
    results: &[SweepResult],
    app: &App,
    faults: bool,
    out: &mut dyn Write,
) -> Result<(), UsageError> {
    let mut parts: Vec<String> =
        results.iter().flat_map(|result| details(result, app, faults, results.len() == 1)).collect();
    match results {
        [_] => parts.push(format!("\n{}", scenario_table(results))),
        _ => parts.insert(0, scenario_table(results)),
    }
    print(out, parts.join("\n").trim_start_matches('\n'))
}

/// The tables and remarks about a scenario, the figures last. Only a scenario that is alone has tables of its checks and conditions.
fn details(
    SweepResult { scenario, tally, .. }: &SweepResult,
    app: &App,
    faults: bool,
    is_alone: bool,
) -> Vec<String> {
    let (name, checked, reached) = (&scenario.name, tally.checked(), Reached::of(scenario, tally));
    let (mut tables, mut remarks) = (Vec::new(), Vec::new());
    remarks.extend(
        tally.first_loss.as_ref().map(|(seed, loss)| format!("expected loss: {name} seed {seed}: {loss}")),
    );
    // A sweep that ended when it found its bug has not injected all of its faults.
    if !tally.settled() {
        if is_alone && !checked.is_empty() {
            tables.push(("checks", checked.table()));
        } else if !checked.idle().is_empty() {
            remarks.push(format!("judged nothing in {name}: {}", checked.idle().join(", ")));
        }
        // A drill is not meant to reach the conditions of its system. Those of programs are written in the scenario.
        let is_drill = scenario.nemesis.is_none() && !app.facts_of(scenario).has_operating_system;
        if is_alone && !reached.is_empty() {
            tables.push(("reach", if is_drill { reached.table_of_drill() } else { reached.table() }));
        } else if !is_drill && !reached.never().is_empty() {
            remarks.push(format!("never reached in {name}: {}", reached.never().join("; ")));
        }
        tables.extend(tally.figures.code_table().filter(|_| is_alone).map(|table| ("code", table)));
        let shares = |it: OpenScenario| {
            it.nemesis.is_some_and(|it| it.shares_boots != Some(false)) && !it.phases.warm_up.is_zero()
        };
        if is_alone
            && tally.runs > 1
            && boot::are_shared(app.facts_of(scenario))
            && scenario.open().is_ok_and(shares)
        {
            remarks.push(format!(
                "note: each {} seeds of {name} share one first start; `--set nemesis.shares-boots=false` tests one for each seed",
                boot::GROUP
            ));
        }
        remarks.extend(tally.warnings(scenario).iter().map(|warning| format!("warning: {name}: {warning}")));
    }
    if faults && !tally.all_effects().is_empty() {
        tables.push(("faults", fault_table(tally)));
    }
    tables.extend(tally.availability.as_ref().map(|availability| ("availability", availability.page())));
    if !tally.figures.measurements().is_empty() && !scenario.must_find_bug() {
        tables.push(("figures", tally.figures.table()));
    }
    tables.into_iter().map(|(title, table)| format!("\n{title} of {name}\n{table}")).chain(remarks).collect()
}

/// An expected violation has no page. This prints the command that shows it.
pub(super) fn print_replay(result: &SweepResult, app: &App, out: &mut dyn Write) -> Result<(), UsageError> {
    let Some(found) = &result.tally.found else { return Ok(()) };
    let replay = app.line(&format!("replay {} --seed {}", result.called, found.seed));
    print(out, &format!("\n replay   {replay}"))
}

fn scenario_table<'r>(results: impl IntoIterator<Item = &'r SweepResult>) -> String {
    results_table(results.into_iter().map(|result| (&result.scenario, &result.tally)))
}

/// Prints the pages of unexpected failures, each kind once.
pub(super) fn print_failures(
    results: &[SweepResult],
    pages: &mut FailurePages<'_>,
    out: &mut dyn Write,
) -> Result<(), UsageError> {
    let (mut shown, mut hidden) = (0, 0);
    let mut same: SortedMap<String, Vec<String>> = SortedMap::new();
    for result in results {
        for failure in result.failures() {
            let shown_by = pages.shown_by(result, failure).filter(|_| pages.html.is_none());
            if let Some(first) = shown_by {
                let other = format!("{} seed {}", result.scenario.name, failure.report.seed);
                same.entry(first).or_default().push(other);
            } else if shown < pages.limit() {
                shown += 1;
                print(out, &format!("\n{}", pages.page(result, failure)?.page))?;
            } else {
                hidden += 1;
            }
        }
    }
    for (first, others) in same {
        print(out, &format!("\nfailures like {first}: {}", others.join(", ")))?;
    }
    if hidden > 0 {
        let kinds = count(hidden, "more kind");
        print(out, &format!("\n{kinds} of failures not shown; run one scenario to see its failures"))?;
    }
    Ok(())
}

/// If everything is as expected, prints the failure of the planted bug in the app's example, minimized, and writes its HTML page.
pub(super) fn print_example(
    results: &[SweepResult],
    pages: &mut FailurePages<'_>,
    out: &mut dyn Write,
) -> Result<(), UsageError> {
    if !results.iter().all(SweepResult::is_expected) {
        return Ok(());
    }
    let example = results.iter().find(|result| Some(&result.scenario.name[..]) == pages.app.example());
    let Some((result, report)) = example.and_then(|result| Some((result, result.tally.found.as_ref()?)))
    else {
        return Ok(());
    };
    let Scenario { system, bug, .. } = &result.scenario;
    let bugs = pages.app.registry.get(system).map_or(&[][..], |subject| subject.bugs());
    let defect =
        bugs.iter().find(|planted| Some(planted.name) == bug.as_deref()).map_or("", |bug| bug.defect);
    print(
        out,
        &format!("\nExample: one of the planted bugs of {system}, found and minimized. The bug: {defect}.\n"),
    )?;
    let case = pages.app.registry.get(system).and_then(|subject| subject.case(&result.scenario).ok());
    if cfg!(feature = "report") && case.is_some_and(|case| case.engine() == KERNEL) {
        pages.html.get_or_insert(Path::new(EXAMPLE_PAGES));
    }
    print(out, &pages.page(result, FirstFailure { report, similar: (0, &[]) })?.page)
}

/// Prints the pages of failures outside the sweeps. Those of kept plans were printed before the sweeps began.
pub(super) fn print_side_failures(failures: &[SideFailure], out: &mut dyn Write) -> Result<(), UsageError> {
    let mut failures = failures.iter().filter(|failure| failure.cause != Cause::KeptPlan);
    failures.try_for_each(|failure| print(out, &format!("\n{}", failure.page)))
}

/// How much ran, and whether everything was as expected.
pub(super) fn totals(
    results: &[SweepResult],
    side_failures: &[SideFailure],
    omissions: &[String],
    is_stopped: bool,
) -> String {
    let runs: u64 = results.iter().map(|result| result.tally.runs).sum();
    let time = results.iter().fold(Duration::ZERO, |sum, result| sum + result.tally.virtual_time);
    let scenarios = count(results.len(), "scenario");
    let runs = count(runs as usize, "run");
    let mut totals = format!("{scenarios}, {runs}, {} of virtual time", long_time(time));
    let planted: Vec<_> = results.iter().filter(|result| result.scenario.must_find_bug()).collect();
    if !planted.is_empty() {
        let found = planted.iter().filter(|result| result.outcome() == Outcome::Found).count();
        totals += &format!("; planted bugs found: {found} of {}", planted.len());
    }
    let partly_checked = results.iter().filter(|result| result.is_partly_checked()).count();
    let interrupted = results.iter().filter(|result| is_stopped && result.is_interrupted()).count();
    totals += &match results.iter().filter(|result| !result.is_expected()).count() - interrupted {
        0 if !side_failures.is_empty() => String::new(),
        0 if partly_checked > 0 => {
            format!("; nothing failed, but {} NOT fully checked", count(partly_checked, "scenario"))
        }
        0 if is_stopped || !omissions.is_empty() => String::new(),
        0 => "; everything as expected".to_owned(),
        unexpected => format!("; {} NOT as expected", count(unexpected, "scenario")),
    };
    if interrupted > 0 {
        totals += &format!("; {} INTERRUPTED", count(interrupted, "scenario"));
    }
    for (cause, noun) in Cause::NOUNS {
        let failed = side_failures.iter().filter(|failure| failure.cause == cause).count();
        if failed > 0 {
            totals += &format!("; {} NOT as expected", count(failed, noun));
        }
    }
    totals.extend(omissions.iter().map(|omission| format!("; {omission}")));
    totals
}
