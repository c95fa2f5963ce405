//! What threads are doing: their calls and their stacks, as text. Looking changes nothing in the run.

use stormglass_core::sorted::SortedMap;
use stormglass_tracer::{Loaded, Module};

use super::{Id, State};
use crate::calls::{self, Pending, Wait};
use crate::fs::Ino;
use crate::os::Os;

/// The number of functions in a report of a failure, and the most that are ever looked at.
pub(crate) const REPORTED: usize = 16;
pub(crate) const DEEPEST: usize = 128;
/// A thread waits for a lock, and not for work, if one of its innermost functions has this in its name.
const LOCKS: [&str; 6] =
    ["mutex_lock", "rwlock_", "_contended", "lock_slow", "lock_exclusive_slow", "ObjectMonitor::enter"];
const INNERMOST: usize = 6;

/// Reads stacks, and keeps the symbols of each process that it has met.
#[derive(Default)]
pub(crate) struct Stacks(SortedMap<Id, Vec<Module>>);

impl Stacks {
    pub(crate) fn of(&mut self, os: &Os, id: Id, most: usize) -> Vec<String> {
        let thread = os.tasks.thread(id);
        let stack = thread.real.stack(self.0.entry(thread.process).or_insert_with(|| modules(os, id)), most);
        stack.into_iter().map(|name| name.replace(char::is_control, "?")).collect()
    }

    /// What a thread does, and then a line for each function.
    pub(crate) fn describe(&mut self, os: &Os, id: Id, most: usize) -> String {
        with_functions(activity(os, id), &self.of(os, id, most))
    }
}

/// The functions that a thread in an endless loop never leaves. A single look would depend on its real moment.
#[derive(Default)]
pub(crate) struct Loop {
    stacks: Stacks,
    common: Option<Vec<String>>,
}

impl Loop {
    pub(crate) fn sample(&mut self, os: &Os, id: Id) {
        let mut stack = self.stacks.of(os, id, DEEPEST);
        // The innermost address differs each time if its function has no name.
        stack.iter_mut().take(1).for_each(|name| name.truncate(name.find("+0x").unwrap_or(name.len())));
        let common = self.common.get_or_insert_with(|| stack.clone());
        let shared = common.iter().rev().zip(stack.iter().rev()).take_while(|(old, new)| old == new).count();
        if shared > 0 {
            common.drain(..common.len() - shared);
        }
    }

    pub(crate) fn added_to(self, message: String) -> String {
        let functions = self.common.unwrap_or_default();
        with_functions(message, &functions[..functions.len().min(REPORTED)])
    }
}

pub(crate) fn with_functions(heading: String, functions: &[String]) -> String {
    functions.iter().fold(heading, |text, function| text + "\n    " + function)
}

/// `thread 103 of etcd waits in fdatasync(fd=7</data/wal>)`.
pub(crate) fn activity(os: &Os, id: Id) -> String {
    let (thread, process) = (os.tasks.thread(id), os.tasks.process_of(id));
    let mut text = os.tasks.describe(id);
    let name = String::from_utf8_lossy(&thread.name);
    if !process.program.name().starts_with(&*name) {
        text += &format!(" ({name})");
    }
    let does = match &thread.state {
        State::Calling(pending) if pending.wait.is_some() => {
            format!("waits in {}", calls::text(os, id, pending))
        }
        State::Calling(pending) => format!("calls {}", calls::text(os, id, pending)),
        State::Parked { .. } => "spins".to_owned(),
        State::Held(_) => "is preempted".to_owned(),
        State::Ready | State::Resting(_) => "runs".to_owned(),
    };
    format!("{text} {does}").replace(char::is_control, "?")
}

/// The threads that wait for a lock without a time limit.
pub(crate) fn stuck(os: &Os) -> Vec<String> {
    let mut stacks = Stacks::default();
    let is_lock = |function: &String| LOCKS.iter().any(|lock| function.contains(lock));
    let describe = |(&id, thread): (&Id, &super::Thread)| {
        let State::Calling(Pending { wait: Some(wait), progress, .. }) = &thread.state else { return None };
        let is_stuck = match wait {
            Wait::Futex { .. } => {
                progress.deadline.is_none() && stacks.of(os, id, INNERMOST).iter().any(is_lock)
            }
            wait => matches!(wait, Wait::Lock(_)),
        };
        let heading = || format!("{} waits for a lock in", os.tasks.describe(id));
        is_stuck.then(|| with_functions(heading(), &stacks.of(os, id, REPORTED)))
    };
    os.tasks.threads.iter().filter_map(describe).collect()
}

/// The keys and values that the program of a thread has got from Linux, with the pair that ends them.
pub(crate) fn auxiliary_vector(os: &Os, id: Id) -> Vec<[u64; 2]> {
    let (memory, start) = (os.tasks.thread(id).real.memory(), os.tasks.process_of(id).program.auxiliary);
    let pairs = (start..).step_by(16).take(64).map_while(|at| memory.words(at).ok());
    pairs.take_while(|[key, _]| *key != libc::AT_NULL).chain([[0; 2]]).collect()
}

/// The executable, the loader and the libraries of a thread's process.
pub(crate) fn modules(os: &Os, id: Id) -> Vec<Module> {
    let program = &os.tasks.process_of(id).program;
    let loader = program.loader.map(|ino| (ino, Loaded::Base(auxiliary_value(os, id, libc::AT_BASE))));
    let others = loader.into_iter().chain(program.libraries.iter().copied());
    executable(os, id).into_iter().chain(others.filter_map(|(ino, loaded)| module(os, ino, loaded))).collect()
}

pub(crate) fn executable(os: &Os, id: Id) -> Option<Module> {
    module(os, os.tasks.process_of(id).program.file, Loaded::Entry(auxiliary_value(os, id, libc::AT_ENTRY)))
}

fn module(os: &Os, ino: Ino, loaded: Loaded) -> Option<Module> {
    Module::new(os.fs.path_text(ino).rsplit('/').next()?.to_owned(), os.fs.real_file(ino)?, loaded)
}

fn auxiliary_value(os: &Os, id: Id, key: u64) -> u64 {
    auxiliary_vector(os, id).iter().find(|pair| pair[0] == key).map_or(0, |pair| pair[1])
}
