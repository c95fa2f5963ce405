//! `keep`: a minimized failure as a regression test.

use std::io::Write;

use clap::Args;
use stormglass_core::time::Duration;
use stormglass_explore::keep::Origin;
use stormglass_explore::shrink::Effort;
use stormglass_files::Override;
use stormglass_runner::keep::Keeping;
use stormglass_runner::keep::forms::Keeper;

use crate::app::App;
use crate::args::{Jobs, RunId};
use crate::exit::{ExitStatus, UsageError};
use crate::minimizing::Minimizer;
use crate::{kept, single_run, stop};

/// Minimize a failure, and keep it as a regression test
///
/// The file goes into snapshots/regressions. Tests run it before everything else, and so does `run` without names.
#[derive(Debug, Args)]
#[command(after_help = "
    # Keep the failure of one seed.
    keep raft/bug-even-quorum --seed 0
    # Renew all kept failures that are stale.
    keep --renew
")]
pub(crate) struct Keep {
    /// Name a scenario, or give the path of a scenario file, a Compose file or a saved plan
    #[arg(required_unless_present = "renew")]
    scenario: Option<String>,
    /// Select this seed. A scenario needs one, and a saved plan contains its own
    #[arg(long, value_name = "SEED", allow_negative_numbers = true, value_parser = crate::args::number::<u64>(), help_heading = "Scenario options")]
    seed: Option<u64>,
    /// Select the experiment of a resilience report that has this name, such as db/killed
    #[arg(long, value_name = "NAME", conflicts_with_all = ["seed", "renew", "from"], help_heading = "Scenario options")]
    experiment: Option<String>,
    /// Change a value of the scenario, such as cluster.nodes=5. You can repeat this option
    #[arg(long, value_name = "KEY=VALUE", help_heading = "Scenario options")]
    set: Vec<Override>,
    /// Renew a kept failure that is stale or has only a plan. Without a file, renew all of them
    #[arg(long, conflicts_with_all = ["seed", "set", "name", "engine", "check"], help_heading = "Options for the kept file")]
    renew: bool,
    /// Use this scenario, by name or path, as the origin of a saved plan [default: the name in the plan]
    #[arg(
        long,
        value_name = "SCENARIO",
        requires = "scenario",
        conflicts_with = "seed",
        help_heading = "Scenario options"
    )]
    from: Option<String>,
    #[command(flatten)]
    jobs: Jobs,
    /// Give the file this name, without an extension [default: the scenario and the seed]
    #[arg(long, value_name = "NAME", help_heading = "Options for the kept file")]
    name: Option<String>,
    /// Run on this engine, and record it in the kept plan [default: the engine of the scenario]
    #[arg(long, value_name = "ENGINE", help_heading = "Execution options")]
    engine: Option<String>,
    /// Keep the violation of this check [default: the first one that the run violates]
    #[arg(long, value_name = "CHECK", help_heading = "Minimizing options")]
    check: Option<String>,
    /// Spend this multiple of the default work on minimizing and on the forms. The word `more` means ten times the default
    #[arg(long, value_name = "EFFORT", help_heading = "Minimizing options")]
    effort: Option<Effort>,
    /// End after this time, such as 90s or 10m, with the best file so far
    #[arg(long = "for", value_name = "TIME", value_parser = crate::args::time, help_heading = "Execution options")]
    time: Option<Duration>,
}

impl Keep {
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        self.time.into_iter().for_each(stop::limit_time);
        let effort = self.effort.unwrap_or_default();
        let minimizer = Minimizer { caller: app.console().caller, effort, jobs: self.jobs.get() };
        let named = self
            .from
            .as_ref()
            .or(self.scenario.as_ref().filter(|_| self.seed.is_some() || self.experiment.is_some()));
        let origin = named.map(|name| Origin {
            scenario: kept::portable(name),
            set: self.set.iter().map(ToString::to_string).collect(),
            experiment: None,
        });
        let find = |origin: &Origin| kept::scenario_of(app, origin);
        origin.as_ref().filter(|_| self.from.is_some()).map(find).transpose()?;
        let keeper = Keeper { registry: &app.registry, find: &find, origin };
        let scenario = match self.scenario.clone() {
            None => return keeper.renew(minimizer, &app.library.kept()?, out),
            Some(file) if self.renew => return keeper.renew(minimizer, &[file.into()], out),
            Some(scenario) => scenario,
        };
        let id =
            RunId { scenario, seed: self.seed, experiment: self.experiment.clone(), set: self.set.clone() };
        let run = single_run::find(app, &id)?.on(self.engine.as_deref())?;
        let engine = self.engine.as_ref().map(|engine| format!(" on {engine}")).unwrap_or_default();
        let values: String =
            self.set.iter().map(|value| format!(" with {value}").replace('\n', " ")).collect();

        let keeping = Keeping {
            minimizer,
            folder: &app.library.regressions(),
            name: self.name.as_deref(),
            check: self.check.as_deref(),
            variant: &(values + &engine),
        };
        keeper.keep(&keeping, &run, out)
    }
}
