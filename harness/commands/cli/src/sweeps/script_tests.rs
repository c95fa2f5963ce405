//! `run --script-test`: a sweep for each test of a script. They run together, so that they share their boots.

use std::ops::ControlFlow;

use stormglass_explore::{Registry, Sweep, start_tests};
use stormglass_files::Override;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::script;
use stormglass_report::Tally;
use stormglass_runner::sweeping::follow;

use super::PreparedSweep;
use crate::exit::UsageError;
use crate::library::Loaded;
use crate::progress::SweepProgress;
use crate::stop::Stoppable;
use crate::sweep_report::SweepResult;

type Finished<'f> = &'f mut dyn FnMut(&SweepResult) -> Result<(), UsageError>;

/// The scenario once for each test.
///
/// # Errors
/// If it has no script.
pub(crate) fn load(
    loaded: &Loaded,
    tests: &[String],
    registry: &Registry,
) -> Result<Vec<Loaded>, UsageError> {
    if loaded.scenario.script.is_none() {
        let name = &loaded.scenario.name;
        return Err(UsageError::new(format!(
            "`{name}` has no table `[script]`, which `--script-test` needs"
        )));
    }
    let load = |test: &String| {
        // An override trims its value, and reads it as TOML if it can.
        let is_plain = test.starts_with(char::is_alphabetic)
            && !test.contains(|it: char| it.is_whitespace() || it.is_control())
            && test.parse::<toml::Value>().is_err();
        let value = if is_plain { test.clone() } else { toml::Value::from(&test[..]).to_string() };
        loaded.overridden(&[Override { key: "script.test".to_owned(), value }], registry)
    };
    tests.iter().map(load).collect()
}

/// Runs the sweeps, of which each `tests` in a row belong to one scenario. `finished` gets each result as soon as all its seeds have run.
/// If the user stops the command, the later results lack seeds.
///
/// # Errors
/// If no plan can be drawn for a seed, or `finished` fails.
pub(crate) fn run(
    mut sweeps: Vec<PreparedSweep>,
    tests: usize,
    jobs: usize,
    stoppable: &Stoppable,
    finished: Finished<'_>,
) -> Result<Vec<SweepResult>, UsageError> {
    let mut results = Vec::new();
    while !sweeps.is_empty() && !stoppable.requested() {
        let sweep = Sweep { seeds: sweeps[0].seeds.clone(), jobs };
        results.extend(run_together(sweeps.drain(..tests).collect(), &sweep, stoppable, finished)?);
    }
    Ok(results)
}

fn run_together(
    tests: Vec<PreparedSweep>,
    sweep: &Sweep,
    stoppable: &Stoppable,
    finished: Finished<'_>,
) -> Result<Vec<SweepResult>, UsageError> {
    let seeds = sweep.seeds.end - sweep.seeds.start;
    let mut progress = SweepProgress::new(seeds.saturating_mul(tests.len() as u64));
    let mut results = Vec::from_iter(tests.iter().map(|test| not_begun(&test.loaded, seeds)));
    let first = tests[0].loaded.clone();
    let (mut latest, mut printed) = (0, Ok(()));
    let running = start_tests(sweep, tests.into_iter().map(|test| test.case).collect());
    let swept = follow(running, Some(stoppable.flag()), &mut |next| {
        if let Some((test, report)) = next {
            let result = &mut results[test];
            result.tally.add(report, &result.scenario.expect);
            (result.tally.skipped, latest) = (seeds - result.tally.runs, test);
            if result.tally.skipped == 0 {
                progress.add(&result.tally);
                printed = finished(result);
            }
        }
        if let Some(result) = results[latest..].iter().find(|result| result.tally.skipped > 0) {
            progress.show(&result.scenario.name, &result.tally);
        }
        if printed.is_ok() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    });
    swept.map_err(|problem| first.error(&problem))?;
    printed.map(|()| results)
}

/// The result of a test before its first run. Reports call it by the names of its scenario and its test.
fn not_begun(loaded: &Loaded, seeds: u64) -> SweepResult {
    let (scenario, test) = (&loaded.scenario, script::test_of(&loaded.scenario).unwrap_or_default());
    let named = Scenario { name: format!("{} {test}", scenario.name), ..scenario.clone() };
    SweepResult {
        written_name: Some(scenario.name.clone()),
        tally: Tally { skipped: seeds, ..Tally::default() },
        ..SweepResult::new(named, loaded.called.clone(), loaded.file().map(str::to_owned))
    }
}
