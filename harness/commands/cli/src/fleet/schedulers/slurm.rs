//! Slurm: workers are the elements of one array job, each with a whole node.
//!
//! `docs/reference/fleet.md` has the rules.

pub(crate) mod commands;

pub use commands::requeue;

use super::worker_command;
use crate::fleet::{FleetError, Folder, Workers};

/// The default time of a partition may be shorter than a task. With a minimum, Slurm also accepts less than it is asked for.
const TIME: [&str; 2] = ["--time=12:00:00", "--time-min=1:00:00"];
/// Slurm warns the worker a minute before its time ends.
const WARNING: &str = "--signal=B:USR1@60";

/// What was submitted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Submitted {
    /// The number of new tasks.
    pub new: usize,
    /// The number of tasks that were already waiting or running.
    pub queued: usize,
}

/// Submits those workers that have unfinished tasks and are neither waiting nor running. Options such as the partition come from the
/// variables of `sbatch`.
///
/// Without `workers`, a sweep that is in the queue keeps its number of workers. Any other gets the default, or fewer if the cluster
/// allows only fewer.
///
/// # Errors
/// If Slurm is not installed, cannot be reached, or rejects the job; or if the sweep is in the queue with another number of workers.
pub fn submit_workers(folder: &Folder, workers: Option<Workers>) -> Result<Submitted, FleetError> {
    let prefix = commands::job_prefix(folder) + "workers-";
    let queue = commands::queued(&prefix)?;
    let workers = match (queue.first(), workers) {
        (Some(&(count, _)), Some(workers)) if count != workers.count() => {
            return Err(FleetError::new(format!(
                "the sweep has {count} workers in the queue, not {}; leave out --workers, or first end them with `scancel --me \
                 --name={prefix}{count}`",
                workers.count()
            )));
        }
        (Some(&(count, _)), _) => Workers::new(count)?,
        (None, workers) => within_limits(workers)?,
    };
    let (mut submitted, mut new) = (Submitted { new: 0, queued: 0 }, Vec::new());
    for (worker, tasks) in workers.unfinished(folder)? {
        if queue.contains(&(workers.count(), worker)) {
            submitted.queued += tasks;
        } else {
            submitted.new += tasks;
            new.push(worker);
        }
    }
    if new.is_empty() {
        return Ok(submitted);
    }
    let mut options = vec![WARNING];
    if std::env::var_os("SBATCH_TIMELIMIT").is_none() {
        options.extend(TIME);
    }
    // Not SLURM_JOB_ID: for one element, that is the id of the whole array.
    let work = worker_command(folder, "$SLURM_ARRAY_TASK_ID", workers)?
        + " --slurm-job ${SLURM_ARRAY_JOB_ID}_$SLURM_ARRAY_TASK_ID";
    commands::submit_array(folder, &format!("{prefix}{}", workers.count()), &new, &options, &work).map_err(|error| {
        FleetError::new(format!(
            "{error}; nothing was submitted. If Slurm allows you fewer than {} more jobs, choose a smaller number with --workers",
            new.len()
        ))
    })?;
    Ok(submitted)
}

/// Checks the number first, because `sbatch` tries for minutes before it says that the cluster has too many jobs.
fn within_limits(workers: Option<Workers>) -> Result<Workers, FleetError> {
    match (workers, commands::largest_array().unwrap_or(u64::MAX)) {
        (_, 0) => Err(FleetError::new(
            "this Slurm allows no array jobs; `--on command --workers N` prints commands to submit",
        )),
        (Some(workers), limit) if workers.count() > limit => Err(FleetError::new(format!(
            "{} workers exceed MaxArraySize or half of MaxJobCount of this Slurm; use --workers {limit} or fewer",
            workers.count()
        ))),
        (workers, limit) => Ok(workers.unwrap_or_default().at_most(limit)),
    }
}
