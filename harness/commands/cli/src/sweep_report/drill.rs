//! The drill of the tour: one run in which a system survives its faults.

use std::io::Write;

use stormglass_core::numbered::sort_by_key;
use stormglass_core::random::Seed;
use stormglass_explore::{Case, milestones};
use stormglass_plan::engine::Tracing;
use stormglass_plan::problem::Problem;
use stormglass_report::failure::timeline_text;
use stormglass_report::figures::figures_table;
use stormglass_runner::alerts::Promtool;

use super::result::SweepResult;
use crate::app::{App, Drill};
use crate::exit::UsageError;
use crate::library::Loaded;
use crate::output::print;

/// If everything is as expected, prints the first run of the app's drill.
pub(super) fn print_drill(app: &App, results: &[SweepResult], out: &mut dyn Write) -> Result<(), UsageError> {
    let has_run = |drill: &&Drill| results.iter().any(|result| result.scenario.name == drill.scenario);
    let drill = app.drill.as_ref().filter(has_run).filter(|_| results.iter().all(SweepResult::is_expected));
    let Some(drill) = drill else { return Ok(()) };
    let loaded = app.library.load(&drill.scenario, &app.registry)?;
    let seed = Seed(loaded.scenario.first_seed);
    let case = loaded.case_without_alerts(&app.registry)?;
    let page = page(drill, &loaded, &case, seed).map_err(|problem| loaded.error(&problem))?;
    print(out, &format!("\nDrill: {}, seed {seed}. {}\n\n{page}\n", drill.scenario, loaded.scenario.about))?;
    print(out, &format!(" replay   {}", app.line(&format!("replay {} --seed {seed}", loaded.called))))
}

/// The timeline, and the figures that have bounds.
fn page(drill: &Drill, loaded: &Loaded, case: &Case, seed: Seed) -> Result<String, Problem> {
    let mut report = case.run(seed, Tracing::Overview)?;
    let (plan, simulation) = case.start(seed)?;
    let faults = simulation.finish().injected_faults;
    let mut lines = milestones(&report.trace.unwrap_or_default(), &plan, &faults, &drill.milestones);
    if let Some((check, promtool)) = loaded.alerts()?.zip(Promtool::find()) {
        lines.extend(check.changes(&promtool, &check.test(case, seed)?)?);
        sort_by_key(&mut lines, |line| line.at);
    }
    report.figures.retain(|figure| figure.at_least.or(figure.at_most).is_some());
    Ok(format!("{}\n{}", timeline_text(&lines), figures_table(&report.figures)))
}
