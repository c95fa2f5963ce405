//! A run with an unexpected result, and its page.

use stormglass_cli::invocation::{of_test, of_tested_package, quoted};
use stormglass_cli::minimizing::{command_to_continue, minimize_failure, shrink_options};
use stormglass_explore::shrink::{Effort, EndReason};
use stormglass_explore::{Registry, Report};
use stormglass_plan::scenario::Scenario;
use stormglass_report::{Failure, failure_page};

/// A run with an unexpected result.
pub(super) struct Found {
    pub(super) scenario: Scenario,

    pub(super) report: Report,
    /// The number of seeds that were run.
    pub(super) seeds: u64,
}

impl Found {
    /// The page of the original run. `minimized_in` is the place where the minimized run is shown, if there is one.
    pub(super) fn page(&self, minimized_in: Option<&str>) -> String {
        let options = if minimized_in.is_some() { shrink_options(Effort::DEFAULT) } else { String::new() };
        let replay = self.command("replay").map_or_else(|| self.test(), |replay| replay + &options);
        failure_page(&Failure {
            seeds: self.seeds,
            minimized_in,
            ..Failure::new(&self.scenario, &self.report, &replay)
        })
    }

    /// The page of the minimized run, or of the original run if it cannot be minimized.
    pub(super) fn minimized(&self, registry: &Registry, effort: Effort, jobs: usize) -> String {
        let case = registry.get(&self.scenario.system).and_then(|subject| subject.case(&self.scenario).ok());
        let minimized =
            case.and_then(|case| minimize_failure(&*case, &self.report, &self.scenario.expect, effort, jobs));
        let Some(minimized) = minimized else { return self.page(None) };
        let (replay, command_to_continue) = match self.command("replay") {
            Some(replay) => (
                format!("{replay}{}", shrink_options(effort)),
                command_to_continue(&minimized, &replay, effort),
            ),
            None => {
                let more = || format!("STORMGLASS_EFFORT={} {}", effort.more(), self.test());
                (self.test(), (minimized.ended == EndReason::Spent).then(more))
            }
        };
        failure_page(&Failure {
            seeds: self.seeds,
            minimized: Some(&minimized),
            command_to_continue: command_to_continue.as_deref(),
            keep: self.command("keep").as_deref(),
            ..Failure::new(&self.scenario, &self.report, &replay)
        })
    }

    /// The command line that applies `verb` to this run, if the tested package has a command that knows the scenario.
    fn command(&self, verb: &str) -> Option<String> {
        let command = of_tested_package()?;
        Some(format!("{command} {verb} {} --seed {}", quoted(&self.scenario.name), self.report.seed))
    }

    /// The command line that tests only this seed.
    fn test(&self) -> String {
        format!("STORMGLASS_SEED={} {}", self.report.seed, of_test(Some(&self.scenario.name)))
    }
}
