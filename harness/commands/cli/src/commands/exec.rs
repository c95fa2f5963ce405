//! `exec`: one command in the simulation, without a scenario.

mod cargo;

use std::collections::BTreeMap;
use std::io::{self, IsTerminal, Read, Write};
use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, OnceLock};
use std::thread;

use clap::Args;
use stormglass_core::time::Duration;
use stormglass_programs::{Ending, Execution, Surroundings};
use toml::{Table, Value};

use crate::app::App;
use crate::args::{Jobs, number, seeds};
use crate::exit::{ExitStatus, PASSED_ON, UsageError};
use crate::output::{not_printed, notice};
use crate::stop::{self, Stoppable};
use cargo::CargoRun;

/// Test suites need more than the nodes of a scenario.
const LIMITS: &str = "threads = 4096\nmemory = 8192\noutput = 1024\nfiles = 4096\ncomputing = '60s'";

/// Run one command in the simulation, or search for a seed with which it fails
///
/// The command starts in the working directory, which it sees as /project. It has virtual time, no network, and none of your environment variables. Its
/// changes to files are discarded. Its output and its exit status are passed on; the status is 3 if it hangs or exceeds a limit.
///
/// As the runner of Cargo or nextest, `exec` also passes on their variables, and keeps the real paths of the workspace.
#[derive(Debug, Args)]
#[command(after_help = "
    # Sleep for ten virtual minutes, which takes no real time.
    exec -- sleep 600
    # Search for an order of threads in which a test fails.
    exec --seeds 100 -- python3 test_cache.py
")]
pub(crate) struct Exec {
    /// Use this seed, which decides the order and the delays of threads, and all random numbers [default: 0]
    #[arg(long, value_name = "N", value_parser = number::<u64>(), help_heading = "Seed options")]
    seed: Option<u64>,
    /// Try this number of seeds, or a range such as 100..200, and show the first one that fails
    #[arg(long, value_name = "N|A..B", value_parser = seeds, allow_negative_numbers = true, conflicts_with_all = ["seed", "calls"], help_heading = "Seed options")]
    seeds: Option<Range<u64>>,
    #[command(flatten)]
    jobs: Jobs,
    /// Add the files of a package that `unpack` has downloaded, such as debian:python3
    #[arg(long = "package", short, value_name = "PACKAGE", help_heading = "Host options")]
    packages: Vec<String>,
    /// Set an environment variable, or pass on your own variable with this name
    #[arg(long, short, value_name = "NAME[=VALUE]", help_heading = "Host options")]
    env: Vec<String>,
    /// Run as this user: root, an account of a package, or a number
    #[arg(long, default_value = "user", help_heading = "Host options")]
    user: String,
    /// Start the wall clock at this date, such as 2026-03-01 [default: 2020-09-13]
    #[arg(long, help_heading = "Host options")]
    date: Option<String>,
    /// Give the host this number of processor cores
    #[arg(long, value_name = "N", default_value = "2", help_heading = "Host options")]
    cores: u32,
    /// Treat the command as hanging after this virtual time
    #[arg(long = "for", value_name = "DURATION", default_value = "1h", help_heading = "Execution options")]
    most: Duration,
    /// Change a limit: threads=4096, memory=8192, output=1024 or files=4096 (in MiB), computing=60s
    #[arg(long = "limit", value_name = "NAME=VALUE", help_heading = "Execution options")]
    limits: Vec<String>,
    /// Do not delay or preempt threads. Without this option, every seed except 0 does that
    #[arg(long, help_heading = "Seed options")]
    no_delays: bool,
    /// Print every system call to standard error
    #[arg(long, help_heading = "Output options")]
    calls: bool,
    /// The program and its arguments
    #[arg(required = true, last = true, value_name = "COMMAND")]
    command: Vec<String>,
}

/// What one run prints: whether it is for standard error, and the bytes.
type Printed = Vec<(bool, Vec<u8>)>;

/// The result of a search.
#[derive(Default)]
struct Searched {
    /// The smallest seed that fails.
    failure: Option<(u64, Ending, Printed)>,
    /// What the first seed prints if it succeeds.
    first: Printed,
    refused: Vec<String>,
}

/// The world of one run.
struct Terminal<'t> {
    print: &'t mut dyn FnMut(bool, &[u8]) -> bool,
    is_needed: &'t dyn Fn() -> bool,
    input: &'t OnceLock<Vec<u8>>,
    is_closed: bool,
}

impl Surroundings for Terminal<'_> {
    fn print(&mut self, is_error: bool, bytes: &[u8]) {
        self.is_closed |= !(self.print)(is_error, bytes);
    }

    /// What a person types would make the run depend on more than its seed.
    fn input(&mut self) -> Vec<u8> {
        let read = || {
            let mut bytes = Vec::new();
            _ = (!io::stdin().is_terminal()).then(|| io::stdin().read_to_end(&mut bytes));
            bytes
        };
        self.input.get_or_init(read).clone()
    }

    fn is_cancelled(&self) -> bool {
        self.is_closed || !(self.is_needed)()
    }
}

impl Exec {
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        let mut env = self.variables()?;
        let cargo = CargoRun::recognize(&self.command[0], &env);
        env.extend(cargo.iter().flat_map(|cargo| cargo.variables.clone()));
        let execution = Execution::new(&self.params(&env)?, &self.command[1..], env, self.most);
        let mut execution = execution.map_err(|problem| {
            let help = problem.help.map(|help| format!("; {}", help.replace("`packages`", "`--package`")));
            UsageError::new(problem.message + &help.unwrap_or_default())
        })?;
        if let Some(cargo) = &cargo {
            execution.keep_paths(&cargo.folders, &cargo.program);
        }
        if !self.no_delays {
            execution.delay_threads();
        }
        if self.calls {
            execution.trace_calls();
        }
        let (input, mut print) =
            (OnceLock::new(), |is_error, bytes: &[u8]| print(out, is_error, bytes).is_ok());
        let lists_tests = cargo.is_some() && self.command.iter().any(|word| word == "--list");
        let Some(seeds) = self.seeds.clone().filter(|_| !lists_tests) else {
            let terminal =
                &mut Terminal { print: &mut print, is_needed: &|| true, input: &input, is_closed: false };
            return Ok(conclude(&execution.run(self.seed.unwrap_or(0), terminal)));
        };
        let task = stop::stoppable();
        let Searched { failure, first, refused } = self.search(&execution, &seeds, &input, &task);
        let Some((seed, ending, printed)) = failure.filter(|_| !task.requested()) else {
            let status = if task.requested() { Err("the search was stopped".to_owned()) } else { Ok(0) };
            if status.is_ok() {
                // The results of tests are worth seeing also when they pass.
                cargo.map_or(Ok(()), |_| print_all(out, &first))?;
                notice(&format!("the command succeeds with all {} seeds", seeds.end - seeds.start));
            }
            return Ok(conclude(&Ending { status, refused, hints: Vec::new(), digest: 0 }));
        };
        drop(task);
        print_all(out, &printed)?;
        let status = conclude(&ending);
        let again = execution.run(
            seed,
            &mut Terminal { print: &mut |_, _| true, is_needed: &|| true, input: &input, is_closed: false },
        );
        if again.digest != ending.digest {
            notice(
                "note:  a second run of this seed differs; a file that the command reads may have changed",
            );
        }
        notice(&format!("seed {seed} fails; to repeat it: {}", self.line_for(seed, cargo.as_ref(), app)));
        Ok(status)
    }

    fn search(
        &self,
        execution: &Execution,
        seeds: &Range<u64>,
        input: &OnceLock<Vec<u8>>,
        task: &Stoppable,
    ) -> Searched {
        let (next, end, results) =
            (AtomicU64::new(seeds.start), AtomicU64::new(seeds.end), Mutex::new(Searched::default()));
        let work = || loop {
            let (seed, mut printed) = (next.fetch_add(1, Ordering::Relaxed), Printed::new());
            let is_needed = || seed < end.load(Ordering::Relaxed) && !task.requested();
            if !is_needed() {
                return;
            }
            let print = &mut |is_error, bytes: &[u8]| {
                printed.push((is_error, bytes.to_vec()));
                true
            };
            let ending =
                execution.run(seed, &mut Terminal { print, is_needed: &is_needed, input, is_closed: false });
            let Ok(mut results) = results.lock() else { return };
            results.refused.extend(ending.refused.iter().cloned());
            if ending.status != Ok(0) && seed < end.fetch_min(seed, Ordering::Relaxed) {
                results.failure = Some((seed, ending, printed));
            } else if seed == seeds.start {
                results.first = printed;
            }
        };
        thread::scope(|scope| (0..self.jobs.get()).for_each(|_| drop(scope.spawn(work))));
        let mut results = results.into_inner().unwrap_or_default();
        results.refused.sort();
        results.refused.dedup();
        results
    }

    fn variables(&self) -> Result<BTreeMap<String, String>, UsageError> {
        let read = |variable: &String| match variable.split_once('=') {
            Some(("", _)) => Err(UsageError::new(format!("--env: `{variable}` has no name"))),
            Some((name, value)) => Ok((name.to_owned(), value.to_owned())),
            None => match std::env::var(variable) {
                Ok(value) => Ok((variable.clone(), value)),
                Err(_) => Err(UsageError::new(format!("--env: you have no variable `{variable}`"))),
            },
        };
        self.env.iter().map(read).collect()
    }

    /// The settings of a scenario with one node.
    fn params(&self, env: &BTreeMap<String, String>) -> Result<Table, UsageError> {
        let mut limits = LIMITS.parse::<Table>().unwrap_or_default();
        for limit in &self.limits {
            let known = limit.split_once('=').and_then(|(name, value)| Some((limits.get_mut(name)?, value)));
            let unknown = || {
                UsageError::new(format!(
                    "--limit: `{limit}` sets none of threads, memory, output, files and computing"
                ))
            };
            let (old, value) = known.ok_or_else(unknown)?;
            *old = value.parse::<i64>().map_or_else(|_| value.into(), Value::from);
        }
        let table = |entries: Vec<(&str, Value)>| {
            Table::from_iter(entries.into_iter().map(|(key, value)| (key.to_owned(), value)))
        };
        let group = [
            ("nodes", Value::from(1)),
            ("command", self.command[..1].to_vec().into()),
            ("packages", self.packages.clone().into()),
            // The program is looked up there.
            (
                "env",
                table(env.get("PATH").map(|path| ("PATH", path.clone().into())).into_iter().collect()).into(),
            ),
            ("user", self.user.clone().into()),
            ("cores", self.cores.into()),
            ("limits", limits.into()),
        ];
        let program = ("program", table(vec![("command", table(group.into()).into())]).into());
        Ok(table(self.date.iter().map(|date| ("date", date.clone().into())).chain([program]).collect()))
    }

    /// The command line that runs one seed.
    fn line_for(&self, seed: u64, cargo: Option<&CargoRun>, app: &App) -> String {
        let (cores, most) = (self.cores.to_string(), self.most.to_string());
        let changed = [
            ("--user", &self.user, "user"),
            ("--cores", &cores, "2"),
            ("--for", &most, &Duration::from_secs(3_600).to_string()),
        ];
        let changed = changed
            .into_iter()
            .filter(|(_, value, usual)| value != usual)
            .map(|(option, value, _)| (option, value));
        let of_cargo = cargo.iter().flat_map(|cargo| &cargo.variables);
        let env = of_cargo.map(|(name, value)| format!("{name}={value}")).chain(self.env.clone()).collect();
        let lists = [("--package", &self.packages), ("--env", &env), ("--limit", &self.limits)];
        let listed =
            lists.into_iter().flat_map(|(option, values)| values.iter().map(move |value| (option, value)));
        let options = listed.chain(changed).chain(self.date.iter().map(|date| ("--date", date)));
        let words = options
            .flat_map(|(option, value)| [option, value])
            .chain(self.no_delays.then_some("--no-delays"))
            .chain(["--"])
            .chain(self.command.iter().map(String::as_str));
        let line =
            format!("{} exec --seed {seed} {}", app.called(), shlex::try_join(words).unwrap_or_default());
        // Cargo starts a test in the folder of its package, and not where the user is.
        let folder = cargo.and_then(|_| std::env::current_dir().ok());
        match folder.and_then(|folder| Some(shlex::try_quote(folder.to_str()?).ok()?.into_owned())) {
            Some(folder) => format!("(cd {folder} && {line})"),
            None => line,
        }
    }
}

fn print_all(out: &mut dyn Write, printed: &Printed) -> Result<(), UsageError> {
    let result = printed.iter().try_for_each(|(is_error, bytes)| print(out, *is_error, bytes));
    result.map_err(|error| not_printed(&error))
}

pub(super) fn print(out: &mut dyn Write, is_error: bool, bytes: &[u8]) -> io::Result<()> {
    if is_error { io::stderr().write_all(bytes) } else { out.write_all(bytes).and_then(|()| out.flush()) }
}

/// Says what the simulation has lacked, and what else may explain a failure.
pub(super) fn conclude(ending: &Ending) -> ExitStatus {
    if !ending.refused.is_empty() {
        notice(&format!("note: the simulation has refused {}", ending.refused.join("; ")));
    }
    if ending.status != Ok(0) {
        ending.hints.iter().for_each(|hint| notice(&format!("note: {hint}")));
    }
    match &ending.status {
        Ok(0) => ExitStatus::Ok,
        &Ok(status) => {
            _ = PASSED_ON.set(status);
            ExitStatus::Violated
        }
        Err(why) => {
            notice(&format!("error: {why}"));
            ExitStatus::Undecided
        }
    }
}
