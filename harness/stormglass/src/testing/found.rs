//! The pages of a run with an unexpected result.

use stormglass_explore::shrink::Effort;
use stormglass_explore::{Registry, Report};
use stormglass_plan::scenario::Scenario;
use stormglass_report::{Failure, failure_page};
use stormglass_runner::invocation::{Caller, failures_folder, of_test, of_tested_package, quoted};
use stormglass_runner::minimizing::{Minimizer, shrink_options};
use stormglass_runner::single_run::SingleRun;
use stormglass_runner::test_sweep::Found;

/// The page of the original run. `minimized_in` is the place where the minimized run is shown, if there is one.
pub(super) fn page(Found { scenario, report, seeds }: &Found, minimized_in: Option<&str>) -> String {
    let shrinks = minimized_in.is_some() && of_tested_package().is_some();
    let replay =
        replay(scenario, report) + &if shrinks { shrink_options(Effort::DEFAULT) } else { String::new() };
    failure_page(&Failure { seeds: *seeds, minimized_in, ..Failure::new(scenario, report, &replay) })
}

/// The page of the minimized run, whose plan is saved; `None` if the run cannot be minimized.
pub(super) fn minimized(
    Found { scenario, report, seeds }: &Found,
    registry: &Registry,
    effort: Effort,
    jobs: usize,
) -> Option<String> {
    let caller = &of_tested_package().map_or_else(|| Caller::Test(of_test(None)), Caller::Command);
    let (case, called) = (registry.get(&scenario.system)?.case(scenario).ok()?, quoted(&scenario.name));
    let run = SingleRun::of_seed(caller, scenario.clone(), &called, case, report.seed);
    // The command may be started in another folder than the test.
    let file = run.file_in(&failures_folder(), report.seed);
    let mut minimized = Minimizer { caller, effort, jobs }
        .run(&run, report.seed, run.check_to_minimize(report)?, &file)
        .ok()??;
    let keep = match caller {
        Caller::Command(_) => caller.line(&format!("keep {called} --seed {}", report.seed)),
        Caller::Test(_) => {
            minimized.repeat = replay(scenario, report);
            caller.line_for("keep", &file)
        }
    };
    Some(minimized.page(Failure { seeds: *seeds, keep: Some(&keep), ..Failure::new(scenario, report, "") }))
}

/// The command that replays the seed if the tested package has one, and otherwise the command line that tests only this seed.
pub(super) fn replay(scenario: &Scenario, Report { seed, .. }: &Report) -> String {
    match of_tested_package() {
        Some(command) => format!("{command} replay {} --seed {seed}", quoted(&scenario.name)),
        None => format!("STORMGLASS_SEED={seed} {}", of_test(Some(&scenario.name))),
    }
}
