//! The files that the commands in `prepare` leave. The commands run outside of any run, so all nodes and seeds share their result.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use stormglass_core::time::{Duration, Time};
use stormglass_linux::{Command, Config, Exit, Host, Machine, Notice, Snapshot};

use super::errors::{not_written, with_cure};
use super::member::Member;
use crate::system::output::evidence::{Cures, Log};
use crate::system::output::text::printable;
use crate::system::sandbox::{Sandbox, Stuck};
use crate::system::settings::given_files::HostFile;
use crate::system::settings::launch::Launch;
use crate::system::software::lookup::RealFiles;

/// The commands begin this long before every run, and must have ended by then.
const HEAD_START: Duration = Duration::from_secs(600);

type Outcome = Result<Arc<Prepared>, String>;

/// The outcome of each recipe that this process has seen. It depends on nothing else, so it does not matter which run computes it.
static KNOWN: Mutex<BTreeMap<String, Arc<OnceLock<Outcome>>>> = Mutex::new(BTreeMap::new());

struct Prepared {
    snapshot: Snapshot,
    opened: RealFiles,
}

/// All that decides the outcome, apart from real files.
#[derive(Debug)]
struct Recipe {
    config: Config,
    files: Vec<HostFile>,
    commands: Vec<Command>,
}

/// Writes the prepared files to the empty disk of a node. The inner error is one of that disk.
pub(super) fn restore(
    member: &Member,
    launch: &Launch,
    machine: &mut Machine,
    host: &mut Host<'_>,
) -> Result<std::io::Result<()>, String> {
    if launch.prepare.is_empty() {
        return Ok(Ok(()));
    }
    let recipe = Recipe::new(member, launch, machine);
    let key = format!("{} {recipe:?}", launch.table);
    let known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner).entry(key).or_default().clone();
    let prepared = known.get_or_init(|| recipe.follow(launch).map(Arc::new)).clone()?;
    if let Some(opened) = &member.opened {
        opened.lock().unwrap_or_else(PoisonError::into_inner).extend(prepared.opened.clone());
    }
    Ok(machine.restore(&prepared.snapshot, host))
}

impl Recipe {
    /// Placeholders have the values of the first node of the group.
    fn new(member: &Member, launch: &Launch, machine: &Machine) -> Recipe {
        let (group, _) = member.layout.position(member.address.node().expect("only nodes have a disk"));
        let first =
            Member { address: member.layout.nodes_of(group)[0].into(), container_id: None, ..member.clone() };
        let mut config = launch.config(&first);
        config.hosts.retain(|&(address, _)| address == config.address);
        (config.traces_calls, config.host.neighbourhood) = (false, Default::default());
        // The files serve audits too.
        config.host.visits_after = None;
        let mut files = launch.files_for(&first);
        files.retain(|file| !machine.is_on_disk(&file.path));
        Recipe {
            config,
            files,
            commands: launch.prepare.iter().map(|line| launch.command_for(line, &first)).collect(),
        }
    }

    fn follow(&self, launch: &Launch) -> Result<Prepared, String> {
        let date = Time::from_nanos(self.config.host.date.as_nanos() - HEAD_START.as_nanos());
        let mut sandbox =
            Sandbox::boot(self.config.clone(), date, 0).map_err(|failure| with_cure(&failure, launch))?;
        for HostFile { path, bytes, permissions } in &self.files {
            let written =
                sandbox.with(|machine, host| machine.write_file_with(path, bytes, *permissions, host));
            written.map_err(|error| not_written((path.clone(), error)))?;
        }
        let mut opened = RealFiles::new();
        for (command, line) in self.commands.iter().zip(&launch.prepare) {
            execute(command, launch, &mut sandbox, &mut opened)
                .map_err(|why| format!("the command `{}` in `prepare` {why}", line.name))?;
        }
        let snapshot = sandbox.with(|machine, host| {
            machine.kill(None, host);
            machine.snapshot(host)
        });
        let snapshot =
            snapshot.map_err(|error| format!("the files of `prepare` cannot be copied: {error}"))?;
        Ok(Prepared { snapshot, opened })
    }
}

/// Runs a command to its end. The error says what the command has done instead of succeeding.
fn execute(
    command: &Command,
    launch: &Launch,
    sandbox: &mut Sandbox,
    opened: &mut RealFiles,
) -> Result<(), String> {
    let mut output = Vec::new();
    let result = sandbox.run(command, HEAD_START, &mut |_, _, notices| {
        for notice in notices {
            match notice {
                Notice::Output(_, _, bytes) | Notice::Logged(_, bytes) => output.extend(bytes),
                Notice::Opened(path, real) => drop(opened.insert(path, real)),
                _ => {}
            }
        }
        true
    });
    let why = match result {
        Ok(Exit::Status(0)) => return Ok(()),
        Ok(exit) => exit.to_string(),
        Err(Stuck::Failed(failure)) => format!("fails: {}", with_cure(&failure, launch)),
        Err(_) => format!("does not end within {HEAD_START}; it reaches no other host"),
    };
    let mut log = Log::default();
    output.split_inclusive(|&byte| byte == b'\n').for_each(|line| log.push(printable(line)));
    Err(format!(
        "{why}\n{}",
        sandbox.with(|machine, _| log.evidence(machine.obstacles().collect(), Cures::Scenario)).text()
    ))
}
