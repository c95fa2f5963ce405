//! `fleet report`: the merged results of a sweep, printed as `run` prints them.

use std::io::Write;
use std::path::PathBuf;

use crate::fleet::{Folder, Status, SweepRequest};
use clap::Args;
use stormglass_core::random::Seed;
use stormglass_core::verdict::Violation;
use stormglass_explore::audited;
use stormglass_explore::report::ALERTS;
use stormglass_files::variables::concealed;
use stormglass_plan::scenario::Scenario;
use stormglass_runner::single_run::diagnosed;
use stormglass_runner::surveying::{Extent, Surveying};

use crate::app::App;
use crate::args::cores;
use crate::correct_version;
use crate::exit::{ExitStatus, UsageError};
use crate::file_option;
use crate::invocation::quoted;
use crate::output::notice;
use crate::side_failure::{Cause, SideFailure};
use crate::sweep_report::{ReportOptions, Rows, SweepReport, SweepResult, recorded_tally};

/// Print the report that `run` would print after the same seeds
#[derive(Debug, Args)]
#[command(after_help = "
    # Show the results, and minimize the failures.
    fleet report night
    # Write the results for a CI system.
    fleet report night --format junit --html target/pages
")]
pub(crate) struct Report {
    /// Give the folder of the sweep
    #[arg(value_name = "DIR")]
    sweep: PathBuf,
    #[command(flatten)]
    options: ReportOptions,
}

impl Report {
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        self.options.check()?;
        let folder = Folder::open(&self.sweep)?;
        let replayable = folder.is_of_this_build()?;
        let status = Status::read(&folder)?;
        let mut results = Vec::new();
        for (sweep, planned) in status.sweeps.into_iter().zip(&folder.manifest().sweeps) {
            let SweepRequest { scenario, file, .. } = planned.request.clone();
            let called =
                if replayable { called_here(app, &planned.request) } else { planned.request.called.clone() };
            let tally = if replayable {
                let invalid = |problem| UsageError::new(format!("{}: {problem}", scenario.name));
                let case = app.system(&scenario.system)?.case(&scenario).map_err(invalid)?;
                sweep.summary.tally(|seed| diagnosed(&case, seed)).map_err(invalid)?
            } else {
                recorded_tally(sweep.summary)
            };
            let mut result = SweepResult { tally, ..SweepResult::new(scenario, called, file) };
            if replayable && !result.tally.settled() {
                add_beside_storms(app, &mut result)?;
            }
            results.push(result);
        }
        let (options, rows) = (&self.options, Rows::Scenarios { faults: false });
        let report = SweepReport { app, options, rows, jobs: cores(), log: None, stopped: None };
        let mut side_failures = conflicts(app, &folder, &results)?;
        if replayable {
            side_failures.extend(correct_version::failures(app, &results)?);
            report.print(&side_failures, &results, out)?;
        } else {
            report.print_recorded(&side_failures, &results, &folder.manifest().build, out)?;
        }

        let least = if side_failures.is_empty() { ExitStatus::Ok } else { ExitStatus::Violated };
        Ok(results.iter().map(SweepResult::exit_status).fold(least, ExitStatus::max))
    }
}

/// Runs what workers leave out: the cells of a stack, and one test of the alerts.
fn add_beside_storms(app: &App, result: &mut SweepResult) -> Result<(), UsageError> {
    let SweepResult { scenario, called, tally, resilience, .. } = result;
    let name = scenario.name.clone();
    let invalid = |problem| UsageError::new(format!("{name}: {problem}"));
    if scenario.params.contains_key("stack") {
        let case = app.system(&scenario.system)?.case(scenario).map_err(invalid)?;
        if let Some(extent) = Extent::beside_storms(scenario, &case, tally.runs) {
            let surveying = Surveying { name: &name, case: &case, extent, jobs: cores(), stop: None };
            *resilience =
                surveying.run(&mut |_, report| tally.add(report, &scenario.expect)).map_err(invalid)?;
        }
    }

    let here = || app.library.load(shlex::split(called)?.first()?, &app.registry).ok();
    let Some(mut loaded) =
        scenario.alerts.as_ref().and_then(|_| here()).filter(|it| it.scenario.alerts == scenario.alerts)
    else {
        return Ok(());
    };
    loaded.scenario = scenario.clone();
    let (case, first) = (loaded.case(&app.registry)?, scenario.first_seed);
    app.settle_alerts(&mut loaded, case.engine(), &(first..first + 1))?;
    *scenario = loaded.scenario;
    match audited(&case, Seed(first)).map_err(invalid)? {
        report if report.verdict.check() == ALERTS => tally.add(report, &scenario.expect),
        report => tally.alerts_checked += u64::from(report.alerts_checked),
    }
    Ok(())
}

/// The ranges for which two machines had different results. Each is named `repeated/SCENARIO/RANGE`.
fn conflicts(app: &App, folder: &Folder, results: &[SweepResult]) -> Result<Vec<SideFailure>, UsageError> {
    let mut failures = Vec::new();
    for (index, SweepResult { scenario, called, file, .. }) in results.iter().enumerate() {
        for seeds in folder.conflicts(index)? {
            let alarm = folder.conflict(index, &seeds);
            let page = format!("ALARM  {alarm}");
            let named =
                Scenario::named(format!("repeated/{}/{seeds:?}", scenario.name)).system(&scenario.system);
            let violation = Violation::new("determinism", alarm);
            let failure = SideFailure::new(Cause::RepeatedRange, named, Seed(seeds.start), violation);
            failures.push(failure.shown(
                page,
                file.clone(),
                app.line(&format!("run {called} --seeds {seeds:?}")),
            ));
        }
    }
    Ok(failures)
}

/// The word that selects the scenario of a sweep in printed commands. Here, its name may select another scenario than where the
/// sweep began.
fn called_here(app: &App, request: &SweepRequest) -> String {
    let is_same = |word: &String| {
        app.library
            .load(word, &app.registry)
            .is_ok_and(|loaded| concealed(&loaded.scenario) == concealed(&request.scenario))
    };
    let words = shlex::split(&request.called).unwrap_or_default();
    let listed = file_option::name_in(&words);
    if let Some(name) = listed.iter().chain(&words).chain(&request.file).find(|word| is_same(word)) {
        return file_option::called(name);
    }
    let file = request.file.as_deref().filter(|_| listed.is_none());
    let called = file.map_or_else(|| request.called.clone(), quoted);
    notice(&format!(
        "note: {called} is missing here or has changed, so `replay` and `keep` cannot repeat these runs; \
         the manifest of the sweep has the text of the scenario"
    ));
    called
}
