//! Checks the modes of a scenario against its system, and tells which of them a seed has drawn.

use stormglass_core::figure::Figure;
use stormglass_core::random::Seed;
use stormglass_core::reach::Reach;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;
use stormglass_subject::AnySystem;

/// A mode that is invalid alone must be valid with the other modes of one of this many seeds.
const SEEDS: u64 = 200;

/// Checks the settings of each mode.
pub(crate) fn check(system: &dyn AnySystem, scenario: &Scenario, is_costly: bool) -> Result<(), Problem> {
    for (group, modes) in &scenario.modes() {
        for (name, mode) in modes {
            let name = format!("{group}.{name}");
            let is_valid_in = |seed| {
                let (drawn, names) = scenario.with_drawn_modes(Seed(seed), is_costly);
                names.contains(&name) && system.configure(&drawn.params, None).is_ok()
            };
            if let Some(Err(problem)) =
                scenario.with_only(mode).map(|alone| system.configure(&alone.params, None))
                && !(0..SEEDS).any(is_valid_in)
            {
                return Err(Problem { path: format!("modes.{name}.{}", problem.path), ..problem });
            }
        }
    }
    Ok(())
}

/// A problem of the settings that a seed has drawn, with the names of its modes.
pub(crate) fn in_modes(problem: Problem, modes: &[String], seed: Seed) -> Problem {
    let Some(last) = modes.last() else { return problem };
    let help = format!("seed {seed} draws the modes {}; every combination must be valid", modes.join(", "));
    Problem { path: format!("modes.{last}"), ..problem }.help(help)
}

/// Each mode is a condition, so a sweep counts its seeds, and names those that none has drawn.
pub(crate) fn figures(scenario: &Scenario, seed: Seed, is_costly: bool) -> Vec<Figure> {
    let (mut reach, (_, drawn)) = (Reach::default(), scenario.with_drawn_modes(seed, is_costly));
    for (group, modes) in &scenario.modes() {
        for name in modes.keys().map(|name| format!("{group}.{name}")) {
            reach.sometimes(&format!("the mode {name} is drawn"), drawn.contains(&name));
        }
    }
    reach.figures()
}

/// Adds the modes of a seed to the page of its plan, before the cluster.
pub(crate) fn add_to_page(page: String, scenario: &Scenario, seed: Seed, is_costly: bool) -> String {
    match &scenario.with_drawn_modes(seed, is_costly).1[..] {
        [] => page,
        drawn => page.replacen("\ncluster ", &format!("\nmodes     {}\ncluster ", drawn.join(", ")), 1),
    }
}
