//! One command that runs without a scenario, in the working directory.

use std::collections::{BTreeMap, VecDeque};
use std::env;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use stormglass_core::cluster::Cluster;
use stormglass_core::id::NodeId;
use stormglass_core::random::{CausalId, Draws, Purpose, Seed};
use stormglass_core::time::Duration;
use stormglass_linux::{
    Command, Config, EndlessTurns, Exit, Listings, Notice, Obstacle, Stream, start_jitter,
};
use stormglass_plan::problem::Problem;

use crate::ending::{Ending, Surroundings};
use crate::system::host::errors::with_advice;
use crate::system::host::member::Member;
use crate::system::output::evidence::{Cures, Log};
use crate::system::sandbox::{Sandbox, Stuck};
use crate::system::settings::system::SystemSettings;
use crate::system::software::lookup::PROJECT;

/// A report names at most this many threads that wait, and this many functions of each.
const THREADS_MAX: usize = 10;
const FUNCTIONS_MAX: usize = 12;
/// It also names this many of the last delays of threads.
const DELAYS_MAX: usize = 5;

/// One command that runs without a scenario.
pub struct Execution {
    config: Config,
    command: Command,
    member: Member,
    most: Duration,
    delays_threads: bool,
}

/// The surroundings of all attempts of one run. Each attempt begins like the one before, so it gets the same input, and prints only what is new.
struct Repeating<'s> {
    outside: &'s mut dyn Surroundings,
    /// How many pieces of output all attempts have printed, and how many the present one has had.
    printed: u64,
    position: u64,
    input: Option<Vec<u8>>,
}

impl Surroundings for Repeating<'_> {
    fn print(&mut self, is_error: bool, bytes: &[u8]) {
        self.position += 1;
        if self.position > self.printed {
            self.printed = self.position;
            self.outside.print(is_error, bytes);
        }
    }

    fn input(&mut self) -> Vec<u8> {
        self.input.get_or_insert_with(|| self.outside.input()).clone()
    }

    fn is_cancelled(&self) -> bool {
        self.outside.is_cancelled()
    }
}

/// The delays of threads in a run.
#[derive(Default)]
struct Delays {
    count: u64,
    last: VecDeque<String>,
}

impl Delays {
    fn push(&mut self, text: String) {
        self.count += 1;
        self.last.push_back(text);
        if self.last.len() > DELAYS_MAX {
            self.last.pop_front();
        }
    }

    fn hint(self) -> Option<String> {
        let heading = match self.count {
            0 => return None,
            count if count > DELAYS_MAX as u64 => {
                format!("this seed has delayed threads {count} times, last")
            }
            _ => "this seed has delayed".to_owned(),
        };
        Some(self.last.iter().fold(heading + ":", |text, delay| text + "\n  " + delay))
    }
}

impl Execution {
    /// `params` have one group, whose command is only the program. `arguments` and `env` have no placeholders.
    pub fn new(
        params: &toml::Table,
        arguments: &[String],
        env: BTreeMap<String, String>,
        most: Duration,
    ) -> Result<Execution, Problem> {
        let member =
            Member::new(&Arc::new(SystemSettings::read(params)?), NodeId(1).into(), &Cluster::dense(1, 0));
        let launch = member.settings.groups[0].launch();
        let (mut config, mut command) =
            (launch.config(&member), launch.command_for(&launch.command, &member));
        // Scripts and virtual environments can have the real path of the working directory in them.
        let own = env::current_dir()
            .ok()
            .filter(|own| !stormglass_linux::is_visible(own) && own.components().count() > 2);
        config.mounts.extend(own.map(|own| (own.display().to_string(), own)));
        (config.host.logs, config.host.listings) = (Vec::new(), Listings::default());
        command.environment.retain(|(name, _)| !env.contains_key(name));
        command.environment.extend(env);
        command.arguments.extend_from_slice(arguments);
        (command.folder, command.has_input) = (PROJECT.to_owned(), true);
        Ok(Execution { config, command, member, most, delays_threads: false })
    }

    /// Runs the command until its first process ends.
    pub fn run(&self, seed: u64, outside: &mut dyn Surroundings) -> Ending {
        let mut outside = Repeating { outside, printed: 0, position: 0, input: None };
        EndlessTurns::settle(|| {
            outside.position = 0;
            self.attempt(seed, &mut outside)
        })
    }

    fn attempt(&self, seed: u64, outside: &mut dyn Surroundings) -> Ending {
        let (mut refused, mut log) = (Vec::new(), Log::default());
        // Many programs take their random numbers from the clock.
        let fraction =
            Draws::new(CausalId::root(Seed(seed), Purpose::Node), Purpose::Node).next() % 1_000_000_000;
        let mut sandbox = match Sandbox::boot(
            self.config.clone(),
            self.config.host.date + Duration::from_nanos(fraction),
            seed,
        ) {
            Ok(sandbox) => sandbox,
            Err(failure) => {
                return Ending { status: Err(failure.message), refused, hints: Vec::new(), digest: 0 };
            }
        };
        let launch = self.member.settings.groups[0].launch();
        for file in launch.files_for(&self.member) {
            _ = sandbox.with(|machine, host| {
                machine.write_file_with(&file.path, &file.bytes, file.permissions, host)
            });
        }
        if self.delays_threads && seed != 0 {
            sandbox.with(start_jitter);
        }
        let (mut has_input, mut delays) = (true, Delays::default());
        let result = sandbox.run(&self.command, self.most, &mut |machine, job, notices| {
            for notice in notices {
                match notice {
                    Notice::Output(_, stream, bytes) => {
                        outside.print(stream == Stream::Error, &bytes);
                        String::from_utf8_lossy(&bytes[bytes.len().saturating_sub(1_024)..])
                            .lines()
                            .for_each(|it| log.push(it.to_owned()));
                    }
                    Notice::WantsInput(_) if std::mem::take(&mut has_input) => {
                        machine.write_input(job, &outside.input());
                        machine.close_input(job);
                    }
                    Notice::Refused(what) => refused.push(what),
                    Notice::Preempted(_, _, text) => delays.push(text),
                    Notice::Stack(stack) => log.stack = Some(stack),
                    Notice::Call(call) => outside.print(true, format!("{call}\n").as_bytes()),
                    _ => {}
                }
            }
            !outside.is_cancelled()
        });
        sandbox.with(|machine, _| {
            let threads = || Vec::from_iter(machine.describe_threads(FUNCTIONS_MAX).take(THREADS_MAX));
            let status = match result {
                Ok(Exit::Status(status)) => Ok(status),
                Ok(Exit::Signal(signal)) => Ok(128 + signal),
                Err(Stuck::Failed(failure)) => Err(match failure.limit {
                    Some(limit) => with_advice(&failure.message, &format!("use `--limit {limit}=…`")),
                    None => failure.message,
                }),
                Err(Stuck::Forever) => {
                    Err(format!("all threads wait for ever:\n  {}", threads().join("\n  ")))
                }
                Err(Stuck::TooLong) => Err(format!(
                    "the command still runs after {}; `--for` allows more:\n  {}",
                    self.most,
                    threads().join("\n  ")
                )),
                Err(Stuck::Cancelled) => Err("the command was stopped".to_owned()),
            };
            let obstacles = machine.obstacles().filter(|it| !matches!(it, Obstacle::Unsupported(_)));
            Ending {
                status,
                refused,
                hints: log
                    .stack
                    .iter()
                    .cloned()
                    .chain(log.hints(obstacles.collect(), Cures::Options))
                    .chain(delays.hint())
                    .collect(),
                digest: machine.digest(),
            }
        })
    }

    /// Shows real folders at their own paths, and lets the command start in the real path of the working directory. A `program` in
    /// these folders keeps its path too.
    pub fn keep_paths(&mut self, folders: &[PathBuf], program: &Path) {
        let own = env::current_dir().ok();
        // A mount hides what lies below it, so outer folders come first, and none may replace a folder such as `/tmp`.
        let mut shown: Vec<_> = folders.iter().chain(&own).filter(|it| can_be_shown(it)).collect();
        shown.sort();
        shown.dedup_by(|inner, outer| inner.starts_with(outer));
        let is_shown = |path: &Path| shown.iter().any(|folder| path.starts_with(folder));
        self.config.mounts.retain(|(at, _)| at == PROJECT || !is_shown(Path::new(at)));
        self.config.mounts.extend(shown.iter().map(|&real| (real.display().to_string(), real.clone())));
        if let Some(own) = own.as_ref().filter(|own| is_shown(own)) {
            self.command.folder = own.display().to_string();
        }
        if is_shown(program) {
            self.command.path = program.display().to_string();
            self.command.arguments[0].clone_from(&self.command.path);
        }
    }

    /// From now on, each seed except 0 also stalls and preempts threads.
    pub const fn delay_threads(&mut self) {
        self.delays_threads = true;
    }

    /// From now on, each system call is a line of standard error.
    pub const fn trace_calls(&mut self) {
        self.config.traces_calls = true;
    }
}

/// Whether a real folder can be mounted at its own path without hiding one that every host has.
fn can_be_shown(folder: &Path) -> bool {
    let depth = folder.components().count();
    depth > 2 || depth == 2 && stormglass_linux::is_visible(folder) && folder != Path::new(PROJECT)
}
