//! `fleet run`: begins a sweep, or continues it.

use std::io::Write;
use std::num::NonZero;
use std::ops::Range;
use std::path::PathBuf;

use crate::fleet::schedulers::{self, kubernetes, slurm};
use crate::fleet::{Folder, Status, SweepRequest, Workers, planning, supervisor};
use clap::builder::NonEmptyStringValueParser;
use clap::{Args, ValueEnum};
use stormglass_runner::alerts::needs_promtool;

use crate::app::App;
use crate::args::seeds;
use crate::exit::{ExitStatus, UsageError};
use crate::output::{notice, print};
use crate::{slow_build, stop};

/// Begin a sweep, or continue it
#[derive(Debug, Args)]
#[command(after_help = "
    # Run a sweep on this machine. The same command continues it after an interruption.
    fleet run raft/storm --seeds 500 --out night
    # Print a Job for Kubernetes.
    fleet run raft/storm --out /shared/night --on kubernetes --image storms --claim shared
")]
pub(crate) struct Run {
    /// Name scenarios from `list scenarios`, systems or folders (raft), or patterns ('raft/bug-*'), or give the paths of scenario files or Compose files
    #[arg(value_name = "SCENARIO", required = true)]
    scenarios: Vec<String>,
    /// Run this number of seeds, or a range such as 100..200 [default: the number in each scenario]
    #[arg(long, value_name = "N|A..B", value_parser = seeds, allow_negative_numbers = true, help_heading = "Scenario options")]
    seeds: Option<Range<u64>>,
    /// Write the results into this folder. All machines must be able to write to it
    #[arg(long, value_name = "DIR", help_heading = "Output options")]
    out: PathBuf,
    /// Choose what starts the workers
    #[arg(long, value_enum, default_value_t, help_heading = "Scheduler options")]
    on: Scheduler,
    /// Put this many seeds into each task [default: as many as this machine runs in ten minutes]
    #[arg(long, value_name = "N", value_parser = crate::args::Grouped(clap::value_parser!(u64).range(1..)), help_heading = "Scheduler options")]
    task_seeds: Option<u64>,
    /// Share the tasks among this many jobs [default: up to 100; with `--on command`, one for each task]
    #[arg(long, value_name = "N", value_parser = super::workers, help_heading = "Scheduler options")]
    workers: Option<Workers>,
    /// Run this image, which must contain this command
    #[arg(long, value_name = "IMAGE", value_parser = NonEmptyStringValueParser::new(), required_if_eq("on", "kubernetes"), help_heading = "Kubernetes options")]
    image: Option<String>,
    /// Mount this persistent volume claim, which must contain the folder
    #[arg(long, value_name = "CLAIM", value_parser = NonEmptyStringValueParser::new(), required_if_eq("on", "kubernetes"), help_heading = "Kubernetes options")]
    claim: Option<String>,
    /// Let each pod reserve and use this many cores [default: it reserves one, and uses all that are idle]
    #[arg(long, value_name = "N", value_parser = crate::args::number::<NonZero<u32>>(), help_heading = "Kubernetes options")]
    cpus: Option<NonZero<u32>>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
enum Scheduler {
    /// This machine, until all seeds are done
    #[default]
    Local,
    /// Slurm, with an array job
    Slurm,
    /// Kubernetes: prints an Indexed Job for `kubectl create`
    Kubernetes,
    /// Any other scheduler: prints one command for each task, or for each worker
    Command,
}

impl Run {
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        self.check_options()?;
        let requests = self.requests(app)?;
        slow_build::warn(app, requests.iter().map(|request| (&request.scenario, &request.seeds)));
        let continues_programs = Folder::open(&self.out).is_ok()
            && requests.iter().any(|request| app.facts_of(&request.scenario).has_operating_system);
        let folder = planning::begin(&self.out, &app.registry, requests, self.task_seeds)?;
        if continues_programs {
            notice(
                "note: earlier results are kept, and files that only later seeds read were NOT CHECKED for changes; \
                 after editing one, name another folder",
            );
        }
        warn_without_canary(&folder);
        match self.on {
            Scheduler::Local => return run_here(&folder, out),
            Scheduler::Slurm => {
                let slurm::Submitted { new, queued } = slurm::submit_workers(&folder, self.workers)?;
                print(out, &format!("{new} tasks submitted; {queued} were waiting or running already"))?;
            }
            Scheduler::Kubernetes => {
                let (image, claim) = (self.image.as_deref(), self.claim.as_deref());
                let pods =
                    kubernetes::Pods { image: image.unwrap_or_default(), claim: claim.unwrap_or_default() };
                let mut job = kubernetes::Job::new(pods);
                job.workers = self.workers.unwrap_or_default();
                job.cpus = self.cpus;
                print(out, &job.json(&folder)?)?;
            }
            Scheduler::Command => print_commands(&folder, self.workers, out)?,
        }
        Ok(ExitStatus::Ok)
    }

    /// Reports options that the scheduler does not use.
    fn check_options(&self) -> Result<(), UsageError> {
        if self.on == Scheduler::Local && self.workers.is_some() {
            return Err(UsageError::new(
                "--workers needs a scheduler, such as --on slurm: one worker uses all cores of this machine",
            ));
        }
        let for_pods = [
            ("--image", self.image.is_some()),
            ("--claim", self.claim.is_some()),
            ("--cpus", self.cpus.is_some()),
        ];
        for (option, given) in for_pods {
            if given && self.on != Scheduler::Kubernetes {
                return Err(UsageError::new(format!("{option} has no effect without --on kubernetes")));
            }
        }
        Ok(())
    }

    fn requests(&self, app: &App) -> Result<Vec<SweepRequest>, UsageError> {
        let request = |name: &String| {
            let loaded = app.library.load(name, &app.registry)?;
            // An error in the scenario is reported with its position in the file.
            loaded.case(&app.registry)?;
            let seeds = self.seeds.clone().unwrap_or(loaded.scenario.seed_range());
            let file = loaded.file().map(str::to_owned);
            Ok(SweepRequest { file, called: loaded.called, scenario: loaded.scenario, seeds })
        };
        let mut requests: Vec<SweepRequest> =
            app.scenarios_to_test(&self.scenarios)?.iter().map(request).collect::<Result<_, UsageError>>()?;
        app.skipped(&self.scenarios).iter().for_each(|note| notice(note));
        if requests.iter().any(|request| request.scenario.alerts.is_some()) {
            notice(super::ALERTS_UNCHECKED);
        }
        for request in requests.extract_if(.., |request| needs_promtool(&request.scenario)) {
            notice(&format!("note: {} is left out, because it tests only alerts", request.scenario.name));
        }
        if requests.is_empty() {
            return Err(UsageError::new("these scenarios test only alerts, so there is nothing to run"));
        }
        Ok(requests)
    }
}

/// Workers first find a planted bug, to show that their checks work. Warns about scenarios that find none quickly.
fn warn_without_canary(folder: &Folder) {
    for planned in &folder.manifest().sweeps {
        let scenario = &planned.request.scenario;
        if planned.canary.is_none() && scenario.expect.is_ok() {
            notice(&format!(
                "note: {} finds no planted bug of {} quickly, so workers cannot show that their checks work",
                scenario.name, scenario.system
            ));
        }
    }
}

/// Prints a command for each unfinished worker, or for each unfinished task.
fn print_commands(folder: &Folder, workers: Option<Workers>, out: &mut dyn Write) -> Result<(), UsageError> {
    if let Some(workers) = workers {
        for worker in workers.unfinished(folder)?.keys() {
            print(out, &schedulers::worker_command(folder, &worker.to_string(), workers)?)?;
        }
    } else {
        for task in folder.unfinished_tasks()? {
            print(out, &schedulers::command(folder, &task.index.to_string())?)?;
        }
    }
    Ok(())
}

/// Runs all tasks on this machine, and prints the status.
fn run_here(folder: &Folder, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
    let stoppable = stop::stoppable();
    let all = folder.unfinished_tasks()?.count();
    for (index, task) in folder.unfinished_tasks()?.enumerate() {
        let scenario = &folder.manifest().sweeps[task.sweep].request.scenario.name;
        let (number, seeds) = (index + 1, &task.seeds);
        notice(&format!("task {number} of {all}: {scenario}, seeds {}..{}", seeds.start, seeds.end));
        if !supervisor::run(folder, &task, stoppable.flag())? {
            notice("stopped; the same command continues");
            return Ok(ExitStatus::Undecided);
        }
    }
    print(out, &Status::read(folder)?.page())?;
    Ok(ExitStatus::Ok)
}
