//! Begins a sweep in a folder, or continues the one that is there.
//!
//! `fleet run` itself runs the first few seeds here, so one of them that ends its process also ends that command.

use std::num::NonZero;
use std::ops::{ControlFlow, Range};
use std::path::Path;
use std::thread;
use std::time::{Duration, Instant};

use stormglass_explore::survey::has_survey;
use stormglass_explore::{Case, Registry, Subject, Sweep};
use stormglass_runner::surveying::seeds_of_tries;

use crate::fleet::canary::Canary;
use crate::fleet::manifest::{Manifest, PlannedSweep, SweepRequest};
use crate::fleet::{FleetError, Folder, build, inputs};

/// How long a task takes: long enough that starting it costs nothing, short enough that losing it costs little.
const TASK_SECONDS: f64 = 600.0;
/// Each task becomes a file, and every worker lists them all.
const MAX_TASKS: u64 = 10_000_000;
/// How many seeds are run to find out how long the others take, and for how long at most.
const SAMPLE: u64 = 64;
const SAMPLE_TIME: Duration = Duration::from_secs(1);

/// Opens the folder if it has this sweep already; otherwise plans the sweep and creates the folder. A task has `task_seeds` seeds, or
/// as many as a machine like this one runs in ten minutes.
///
/// # Errors
/// If the folder has another sweep, tasks of another size, another build, or other programs or files; if it cannot be written; or if the sweep has more
/// than ten million tasks.
pub fn begin(
    folder: &Path,
    registry: &Registry,
    requests: Vec<SweepRequest>,
    task_seeds: Option<u64>,
) -> Result<Folder, FleetError> {
    if Folder::exists(folder) {
        let folder = Folder::open(folder)?;
        folder.check_build()?;
        return match folder.manifest().difference(&requests) {
            None => {
                check_task_seeds(&folder, task_seeds)?;
                for (index, PlannedSweep { request, .. }) in folder.manifest().sweeps.iter().enumerate() {
                    inputs::check(&folder.inputs(index)?, &case(registry, request)?.1, request)?;
                }
                Ok(folder)
            }
            Some(difference) => Err(FleetError::new(format!(
                "`{}` has another sweep: {difference}; name another folder to begin a new one",
                folder.path().display()
            ))),
        };
    }
    let sweeps = requests.into_iter().map(|request| plan(registry, request, task_seeds));
    let sweeps = sweeps.collect::<Result<Vec<PlannedSweep>, FleetError>>()?;
    let mut manifest = Manifest { build: build_identity()?, sweeps };
    check_task_count(&manifest)?;
    // The search takes longest, so it comes after everything that can refuse the sweep.
    let mut inputs = Vec::new();
    for planned in &mut manifest.sweeps {
        let (subject, case) = case(registry, &planned.request)?;
        planned.canary = Canary::find(subject, &planned.request.scenario, cores());
        inputs.push(inputs::of(&case, &planned.request));
    }
    let folder = Folder::create(folder, &manifest)?;
    folder.write_inputs(&inputs).map(|()| folder)
}

/// Running workers know tasks by their numbers, so the size of tasks cannot change.
fn check_task_seeds(folder: &Folder, task_seeds: Option<u64>) -> Result<(), FleetError> {
    let Some(asked) = task_seeds else { return Ok(()) };
    match folder.manifest().sweeps.iter().find(|planned| planned.task_seeds != asked) {
        None => Ok(()),
        Some(planned) => Err(FleetError::new(format!(
            "the sweep in `{}` has tasks of {} seeds, not {asked}; leave out --task-seeds to continue it, or name another folder",
            folder.path().display(),
            planned.task_seeds
        ))),
    }
}

fn check_task_count(manifest: &Manifest) -> Result<(), FleetError> {
    let tasks = manifest.task_count();
    if tasks <= MAX_TASKS {
        return Ok(());
    }
    let seeds: u128 = manifest.sweeps.iter().map(|planned| u128::from(planned.seed_count())).sum();
    // The last task of each scenario may be almost empty.
    let full_tasks = (MAX_TASKS + 1).saturating_sub(manifest.sweeps.len() as u64).max(1);
    Err(FleetError::new(format!(
        "the sweep would have {tasks} tasks, each with a file, and at most {MAX_TASKS} are allowed; use fewer seeds, or \
         --task-seeds {} or more",
        seeds.div_ceil(full_tasks.into())
    )))
}

fn plan(
    registry: &Registry,
    request: SweepRequest,
    task_seeds: Option<u64>,
) -> Result<PlannedSweep, FleetError> {
    let scenario = &request.scenario;
    let (_, case) = case(registry, &request)?;
    if !case.repeats() {
        return Err(FleetError::new(format!(
            "{}: runs on the engine {} are not repeatable, so their failures could not be shown later; use `run`",
            scenario.name,
            case.engine()
        )));
    }
    let usual = || seeds_in(TASK_SECONDS, &case, &request.seeds).next_multiple_of(request.group());
    let task_seeds = task_seeds.unwrap_or_else(usual);
    let has_tries = has_survey(&case) && request.seeds.end - request.seeds.start >= scenario.seeds;
    let tries = has_tries.then(|| seeds_of_tries(&case)).transpose();
    let tries = tries.map_err(|problem| FleetError::new(format!("{}: {problem}", scenario.name)))?;
    Ok(PlannedSweep { request, task_seeds, tries: tries.unwrap_or_default(), canary: None })
}

/// The system and the prepared scenario of a request.
pub(crate) fn case<'r>(
    registry: &'r Registry,
    request: &SweepRequest,
) -> Result<(&'r Subject, Case), FleetError> {
    let scenario = &request.scenario;
    let subject = registry.get(&scenario.system);
    let subject = subject
        .ok_or_else(|| FleetError::new(format!("this command has no system `{}`", scenario.system)))?;
    let case = subject.case(scenario);
    Ok((subject, case.map_err(|problem| FleetError::new(format!("{}: {problem}", scenario.name)))?))
}

/// How many seeds this machine runs in so many seconds, measured with the first few and rounded to one digit.
#[expect(
    clippy::disallowed_methods,
    reason = "measures real time; it decides how seeds are grouped, not what they do"
)]
fn seeds_in(seconds: f64, case: &Case, seeds: &Range<u64>) -> u64 {
    let sample = seeds.start..seeds.end.min(seeds.start.saturating_add(SAMPLE));
    let (start, mut runs) = (Instant::now(), 0);
    // A seed whose plan cannot be drawn is reported by the task that contains it.
    let _ = Sweep { seeds: sample, jobs: cores() }.run(case, |_| {
        runs += 1;
        if start.elapsed() < SAMPLE_TIME { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    });
    let count = (f64::from(runs) / start.elapsed().as_secs_f64() * seconds) as u64;
    let unit = 10_u64.pow(count.max(1).ilog10());
    (count / unit * unit).max(1)
}

/// How many seeds run at once: a task has the whole machine.
pub(crate) fn cores() -> usize {
    thread::available_parallelism().map_or(1, NonZero::get)
}

pub(crate) fn build_identity() -> Result<String, FleetError> {
    build::identity()
        .map_err(|error| FleetError::new(format!("this program cannot read its own file: {error}")))
}
