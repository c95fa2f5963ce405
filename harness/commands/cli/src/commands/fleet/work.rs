//! `fleet work`: one task of a sweep, or all tasks of a worker. Schedulers start it on each machine.

use std::io::Write;
use std::ops::Range;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use crate::fleet::schedulers::slurm;
use crate::fleet::{Folder, Task, Workers, supervisor, worker};
use clap::Args;
use stormglass_explore::watchdog;

use crate::app::App;
use crate::args::seeds;
use crate::exit::{ExitStatus, UsageError};
use crate::output::notice;
use crate::stop;

/// Run one task of a sweep, or all tasks of a worker
///
/// Schedulers start this command on each machine.
#[derive(Debug, Args)]
#[command(after_help = "
    # Run the first task.
    fleet work night 0
    # Run the tasks 7, 107, 207 and so on.
    fleet work night 7 --workers 100
")]
pub(crate) struct Work {
    /// Give the folder of the sweep
    #[arg(value_name = "DIR")]
    sweep: PathBuf,
    /// Give the number of the task, or with --workers the number of the worker
    #[arg(value_parser = crate::args::number::<u64>())]
    task: u64,
    /// Run every Nth task, as one of N workers
    #[arg(long, value_name = "N", value_parser = super::workers, conflicts_with = "seeds", help_heading = "Scheduler options")]
    workers: Option<Workers>,
    /// Return this job to the queue when Slurm announces the end of its time
    #[arg(long, hide = true, requires = "workers")]
    slurm_job: Option<String>,
    /// Run only these seeds, in this process, and print their outcome
    #[arg(long, hide = true, value_parser = seeds)]
    seeds: Option<Range<u64>>,
}

impl Work {
    /// Runs the task. Violations do not change the exit code, because a scheduler would start the task again.
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        let folder = Folder::open(&self.sweep)?;
        if let Some(workers) = self.workers {
            folder.check_build()?;
            let tasks = workers.tasks_of(self.task, &folder)?;
            return match &self.slurm_job {
                Some(job) => run_on_slurm(&folder, &tasks, job),
                None => run_tasks(&folder, &tasks, stop::stoppable().flag()).exit_status(),
            };
        }
        let manifest = folder.manifest();
        let task = manifest.task(self.task).ok_or_else(|| {
            let (task, tasks) = (self.task, manifest.task_count());
            UsageError::new(format!("the sweep has no task {task}: its {tasks} tasks are numbered from 0"))
        })?;
        if let Some(seeds) = &self.seeds {
            // The supervisor finds the seed that ends this process.
            watchdog::on_fatal(None);
            // An error means that the supervisor has ended, so nothing reads the outcome.
            let _ = worker::work(&folder, &app.registry, task.sweep, seeds.clone(), out);
            return Ok(ExitStatus::Ok);
        }
        folder.check_build()?;
        let finished = supervisor::run(&folder, &task, stop::stoppable().flag())?;
        Ok(if finished { ExitStatus::Ok } else { ExitStatus::Undecided })
    }
}

/// What became of the tasks of a worker.
struct TaskCounts {
    finished: usize,
    failed: usize,
    left: usize,
}

impl TaskCounts {
    fn exit_status(&self) -> Result<ExitStatus, UsageError> {
        let TaskCounts { finished, failed, left } = *self;
        match (failed, left) {
            (0, 0) => Ok(ExitStatus::Ok),
            (0, _) => Ok(ExitStatus::Undecided),
            _ => Err(UsageError::new(format!(
                "{failed} of the {} tasks of this worker failed",
                finished + failed + left
            ))),
        }
    }
}

/// Runs tasks until `stop` is set. It continues after an error, or the results would depend on which tasks share a worker.
fn run_tasks(folder: &Folder, tasks: &[Task], stop: &AtomicBool) -> TaskCounts {
    let mut counts = TaskCounts { finished: 0, failed: 0, left: tasks.len() };
    for task in tasks.iter().take_while(|_| !stop.load(Ordering::Relaxed)) {
        let scenario = &folder.manifest().sweeps[task.sweep].request.scenario.name;
        notice(&format!("task {}: {scenario}, seeds {}..{}", task.index, task.seeds.start, task.seeds.end));
        match supervisor::run(folder, task, stop) {
            Ok(true) => counts.finished += 1,
            Ok(false) => break,
            Err(error) => {
                notice(&format!("error: {error}"));
                counts.failed += 1;
            }
        }
        counts.left -= 1;
    }
    counts
}

/// Runs tasks until Slurm announces the end of the job's time with SIGUSR1. The job then returns to the queue.
fn run_on_slurm(folder: &Folder, tasks: &[Task], job: &str) -> Result<ExitStatus, UsageError> {
    let time_ends = Arc::new(AtomicBool::new(false));
    #[cfg(unix)]
    signal_hook::flag::register(signal_hook::consts::SIGUSR1, Arc::clone(&time_ends))
        .expect("any program may handle SIGUSR1");
    let counts = run_tasks(folder, tasks, &time_ends);
    if counts.left > 0 {
        if counts.finished == 0 {
            return Err(UsageError::new(
                "the job finished no task in its time; raise SBATCH_TIMELIMIT, or begin a sweep with a smaller --task-seeds",
            ));
        }
        notice("the time of this job ends, so it returns to the queue");
        slurm::requeue(job)?;
    }
    counts.exit_status()
}
