//! The tour: a short test of every system, with a row for each family of systems.

use std::io::Write;
use std::ops::Range;

use stormglass_core::numbered::sort_by_key;
use stormglass_core::sorted::{SortedMap, SortedSet};
use stormglass_plan::scenario::{Expect, Scenario};

use crate::app::App;
use crate::exit::UsageError;
use crate::output::{count, print};
use crate::stop::Stoppable;
use crate::sweep_report::SweepResult;
use crate::sweeps::{PreparedSweep, Until, run_announcing};

/// How many planted bugs of each system a tour of samples shows.
const BUGS: usize = 2;

/// Removes the shipped scenarios of planted bugs that show no other check of their system than an earlier one, and those that the app leaves
/// out. Returns their number.
pub(super) fn shorten(app: &App, sweeps: &mut Vec<PreparedSweep>) -> usize {
    let mut shown = SortedSet::new();
    let is_repeated = |sweep: &mut PreparedSweep| {
        let Scenario { name, system, bug: Some(_), expect: Expect::ViolatedBy(checks), .. } =
            &sweep.loaded.scenario
        else {
            return false;
        };
        name.contains("/bug-")
            && app.library.is_original(name)
            && !shown.insert((system.clone(), checks.first().cloned()))
            && app.example() != Some(name)
    };
    let repeated = sweeps.extract_if(.., is_repeated).count();
    let is_beyond = |name: &str| app.beyond_tour.contains(&name) && app.library.is_original(name);
    let beyond = sweeps.extract_if(.., |sweep| is_beyond(&sweep.loaded.scenario.name)).count();
    repeated + beyond + if app.tours_samples { keep_samples(app, sweeps) } else { 0 }
}

/// Of the shipped scenarios of each system in a family, keeps the storm and the first planted bugs. The example and the drill stay, too.
/// Returns the number of the others.
fn keep_samples(app: &App, sweeps: &mut Vec<PreparedSweep>) -> usize {
    let mut bugs: SortedMap<String, usize> = SortedMap::new();
    let is_left_out = |sweep: &mut PreparedSweep| {
        let scenario @ Scenario { name, system, .. } = &sweep.loaded.scenario;
        let is_shown =
            app.example() == Some(name) || app.drill.as_ref().is_some_and(|it| it.scenario == *name);
        if is_shown || name.ends_with("/storm") || family_of(app, scenario).is_none() {
            return false;
        }
        let bugs = bugs.entry(system.clone()).or_default();
        *bugs += usize::from(scenario.must_find_bug());
        !scenario.must_find_bug() || *bugs > BUGS
    };
    sweeps.extract_if(.., is_left_out).count()
}

/// A tenth of the seeds of a scenario that must pass. An expected violation is searched for until it is found.
pub(super) fn seeds(scenario: &Scenario) -> Range<u64> {
    let all = scenario.seed_range();
    match scenario.expect.is_ok() {
        false => all,
        true => all.start..all.end.min(all.start + scenario.seeds.div_ceil(10).max(5)),
    }
}

/// What the sweep is going to do, in one sentence.
pub(super) fn introduction(sweeps: &[PreparedSweep]) -> String {
    let (mut systems, mut passing, mut planted) = (Vec::new(), 0, 0);
    for PreparedSweep { loaded, .. } in sweeps {
        let scenario = &loaded.scenario;
        if !systems.contains(&&scenario.system) {
            systems.push(&scenario.system);
        }
        *if scenario.must_find_bug() { &mut planted } else { &mut passing } += 1;
    }
    let systems = count(systems.len(), "system");
    let scenarios = count(passing, "scenario");
    let bugs = if planted == 0 { String::new() } else { format!(", and {planted} must find a planted bug") };
    format!("Testing {systems} under random faults: {scenarios} must pass{bugs}.")
}

/// Runs the sweeps row by row, and prints each row when it is complete.
pub(super) fn run(
    app: &App,
    mut sweeps: Vec<PreparedSweep>,
    (until, jobs): (Until, usize),
    stoppable: &Stoppable,
    out: &mut dyn Write,
) -> Result<Vec<SweepResult>, UsageError> {
    sort_by_key(&mut sweeps, |sweep| row_of(app, sweep));
    let width = sweeps.iter().map(|sweep| row_of(app, sweep).1.chars().count()).fold(7, usize::max);
    let line = |[name, passed, found, runs, operations, faults]: [&str; 6]| {
        format!(" {name:<width$}  {passed:<10}  {found:<10}  {runs:>6}  {operations:>10}  {faults:>7}")
    };
    print(out, &line(["systems", "passed", "bugs found", "runs", "operations", "faults"]))?;
    let mut all = Vec::new();
    while let Some(row) = sweeps.first().map(|first| row_of(app, first)).filter(|_| !stoppable.requested()) {
        let of_row = sweeps.extract_if(.., |sweep| row_of(app, sweep) == row).collect();
        let results =
            run_announcing(of_row, (until, jobs), stoppable, app.console().caller, (None, &|_| {}))?;
        let expected = |planted: bool| {
            let all = || results.iter().filter(|result| result.scenario.must_find_bug() == planted);
            match all().count() {
                0 => String::new(),
                count => format!("{} of {count}", all().filter(|result| result.is_expected()).count()),
            }
        };
        let sum = |of: fn(&SweepResult) -> u64| results.iter().map(of).sum::<u64>().to_string();
        let (runs, operations, faults) =
            (sum(|it| it.tally.runs), sum(|it| it.tally.operations), sum(|it| it.tally.faults));
        print(out, &line([&row.1, &expected(false), &expected(true), &runs, &operations, &faults]))?;
        all.extend(results);
    }
    Ok(all)
}

/// The place and the name of its row: the family of a shipped scenario, and otherwise its system.
fn row_of(app: &App, sweep: &PreparedSweep) -> (usize, String) {
    match family_of(app, &sweep.loaded.scenario) {
        Some(index) => (index, app.families[index].0.to_owned()),
        None => (usize::MAX, sweep.loaded.scenario.system.clone()),
    }
}

/// The index of the family of a shipped scenario.
fn family_of(app: &App, Scenario { name, system, .. }: &Scenario) -> Option<usize> {
    let family = app.families.iter().position(|(_, systems)| systems.contains(&&system[..]));
    family.filter(|_| app.library.is_original(name))
}

/// What to try after a tour of the shipped scenarios.
pub(super) fn print_next_steps(app: &App, out: &mut dyn Write) -> Result<(), UsageError> {
    let steps = [
        ("test your Rust code", app.line("init my-tests")),
        ("test real programs", format!("{} && {}", app.line("unpack etcd"), app.line("run etcd/storm"))),
        ("study a design", app.line("run deployment/region-loss --availability")),
    ];
    print(out, "\nNext steps:")?;
    steps.iter().try_for_each(|(what, line)| print(out, &format!(" {what:<20}  {line}")))
}
