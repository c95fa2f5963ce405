//! Finds the run that a command replays, explains or minimizes.

use stormglass_core::random::Seed;
pub(crate) use stormglass_runner::single_run::{SingleRun, minimized_case};

use crate::app::App;
use crate::args::RunId;
use crate::exit::UsageError;
use crate::plan_file;

/// Finds the scenario or the saved plan.
///
/// # Errors
/// If there is none, it is invalid, or the seed is missing.
pub(crate) fn find(app: &App, id: &RunId) -> Result<SingleRun, UsageError> {
    let RunId { scenario: name, seed, set } = id;
    if let Some(source) = plan_file::open(name)? {
        if seed.is_some() {
            return Err(UsageError::new(format!(
                "`{name}` is a saved plan, which contains its seed: remove --seed"
            )));
        }
        if !set.is_empty() {
            return Err(UsageError::new(format!("`{name}` is a saved plan: edit it, and remove --set")));
        }
        return SingleRun::saved(app.console(), name, &source);
    }
    let loaded = app.library.load(&app.scenario(name)?, &app.registry)?.overridden(set, &app.registry)?;
    let Some(seed) = *seed else {
        return Err(UsageError::new(format!(
            "`{name}` has many seeds: add --seed with a number that `run` printed, or 0 for the first one"
        )));
    };
    let case = loaded.case(&app.registry)?;
    Ok(SingleRun::of_seed(app.console().caller, loaded.scenario, &loaded.called, case, Seed(seed)))
}
