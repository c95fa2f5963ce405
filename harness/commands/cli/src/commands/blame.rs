//! `blame`: when a failure became inevitable, and which faults it needs.

use std::io::Write;

use clap::Args;
use stormglass_explore::Case;
use stormglass_explore::blame::Forks;
use stormglass_explore::shrink::Effort;
use stormglass_report::{Failure, blame_page, failure_page};
use stormglass_runner::invocation::failures_folder;

use crate::app::App;
use crate::args::{RunId, cores};
use crate::exit::{ExitStatus, UsageError};
use crate::minimizing::Minimizer;
use crate::output::print;
use crate::single_run::{self, minimized_case};
use crate::stop;

/// Find the event that made a failure inevitable, and the faults that it needs
///
/// This command minimizes the failure, and then repeats the run from several moments with other random choices.
#[derive(Debug, Args)]
#[command(after_help = "
    # Find the decisive event of a failing seed.
    blame raft/bug-even-quorum --seed 0
    # Spend more work on a saved plan.
    blame plan.toml --effort more
")]
pub(crate) struct Blame {
    #[command(flatten)]
    run: RunId,
    /// Repeat the run this many times from each moment, with other random choices. The number must be at least 64 [default: 64, or 8 for real programs]
    #[arg(long, value_name = "N", value_parser = crate::args::Grouped(clap::value_parser!(u64).range(64..)), help_heading = "Minimizing options")]
    forks: Option<u64>,
    /// Spend this multiple of the default work on the search. The word `more` means ten times the default
    #[arg(long, value_name = "EFFORT", help_heading = "Minimizing options")]
    effort: Option<Effort>,
}

impl Blame {
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        let run = single_run::find(app, &self.run)?;
        let report = run.report_to_minimize()?;
        let check = run.check_to_minimize(&report).ok_or_else(|| {
            let (name, seed, verdict) = (&run.scenario.name, report.seed, &report.verdict);
            UsageError::new(format!(
                "`{name}` seed {seed} does not fail ({verdict}): there is nothing to blame"
            ))
        })?;
        let effort = self.effort.unwrap_or_default();
        let minimizer = Minimizer { caller: app.console().caller, effort, jobs: cores() };
        let minimized =
            minimizer.run(&run, report.seed, check, &run.file_in(&failures_folder(), report.seed))?;
        let failure = Failure::new(&run.scenario, &report, &run.replay);
        print(
            out,
            &format!(
                "{}\n",
                minimized.as_ref().map_or_else(|| failure_page(&failure), |it| it.page(failure))
            ),
        )?;
        let minimized = minimized.map(|it| minimized_case(&app.registry, &it.minimized)).transpose()?;
        let case: &Case = minimized.as_ref().unwrap_or(&run.case);
        let stoppable = stop::stoppable();
        let min = self.forks.unwrap_or(if case.is_costly() { 8 } else { 64 });
        let forks = Forks { min, effort, jobs: cores(), stop: stoppable.flag() };
        match case.blame(run.seed, check, &forks).map_err(|problem| run.error(&problem))? {
            Some(blame) => print(out, &case.host_names(run.seed).text(&blame_page(&run.scenario, &blame)))?,
            None => print(out, "this run has no plan that could be blamed")?,
        }
        Ok(ExitStatus::Violated)
    }
}
