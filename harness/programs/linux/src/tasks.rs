//! Processes and threads. Programs see only these ids, so they can reach no other process.

mod exec;
mod lifecycle;
pub(crate) mod futex;
pub(crate) mod namespace;
pub(crate) mod signals;
pub(crate) mod stacks;

use std::collections::BTreeMap;
use std::ffi::CString;
use std::rc::Rc;

use stormglass_core::sorted::SortedMap;
use stormglass_tracer::{Copier, Error, Loaded, Tracer};

pub(crate) use exec::{load, replace_program, start_job};
pub(crate) use lifecycle::{close_input, end_process, end_thread, kill_job, signal_job, tell_parent};

use crate::calls::Pending;
use crate::clock::{Deadline, Nanos};
use crate::credentials::Credentials;
use crate::descriptors::{FileId, Table};
use crate::fs::Ino;
use crate::interface::{Exit, Job};
use crate::scheduler::Polling;
use signals::{ProcessSignals, ThreadSignals};

/// The id of a process or thread. A process has that of its first thread.
pub(crate) type Id = i32;

/// The parent of orphans. [`namespace::First`] says what it is.
pub(crate) const INIT: Id = 1;
const FIRST_ID: Id = 100;

#[derive(Debug, Default)]
pub(crate) struct Tasks {
    pub(crate) threads: BTreeMap<Id, Thread>,
    pub(crate) processes: BTreeMap<Id, Process>,
    /// Processes that have ended, until their parents wait for them.
    pub(crate) zombies: SortedMap<Id, (Family, Exit)>,
    /// In a container, the names of those and of some that are gone.
    pub(crate) zombie_names: SortedMap<Id, String>,
    /// The writing end of the standard input of jobs.
    pub(crate) inputs: SortedMap<Job, FileId>,
    /// How often a process has ended, stopped or continued.
    pub(crate) changes: u64,
    pub(crate) signals_sent: u64,
    pub(crate) has_accepted: bool,
    pub(crate) counts: crate::ThreadCounts,
    pub(crate) first: namespace::First,
    /// The last id that has been given out, less [`FIRST_ID`].
    ids: Id,
    /// Orders the waiters of futexes, and tells shared mappings apart.
    pub(crate) tickets: u64,
    /// The thread that makes the current call, or takes a signal.
    pub(crate) caller: Id,
}

#[derive(Debug)]
pub(crate) struct Thread {
    pub(crate) real: stormglass_tracer::Thread,
    pub(crate) process: Id,
    pub(crate) state: State,
    pub(crate) signals: ThreadSignals,
    pub(crate) name: Vec<u8>,
    /// The futex that is cleared when the thread ends, and the list of its robust futexes.
    pub(crate) id_address: u64,
    pub(crate) robust_list: u64,
    /// The virtual time that its calls have taken.
    pub(crate) time: Nanos,
    /// How often it has yielded in a row.
    pub(crate) yields: u32,
    pub(crate) polling: Polling,
    pub(crate) scheduling: Scheduling,
    /// The address of its `struct rseq`, or 0.
    pub(crate) sequences: u64,
    /// Whether it is older than the first connection that a program has accepted.
    pub(crate) is_early: bool,
}

/// What a thread has asked of the scheduler. It can read that again, but only the seed decides which thread runs.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Scheduling {
    pub(crate) policy: i32,
    pub(crate) priority: i32,
    pub(crate) nice: i32,
    /// The cores on which it must not run.
    pub(crate) avoided_cores: u64,
    pub(crate) io_priority: u64,
}

#[derive(Clone, Debug)]
pub(crate) enum State {
    /// It can compute.
    Ready,
    Calling(Pending),
    /// It has polled for long, and computes again at this moment.
    Resting(Deadline),
    /// It has been preempted, and computes again at this moment. Signals wait until then.
    Held(Deadline),
    /// It spins in this round of instructions.
    Parked {
        since: Nanos,
        until: Deadline,
        round: stormglass_tracer::Round,
    },
}

#[derive(Clone, Debug)]
pub(crate) struct Process {
    pub(crate) family: Family,
    pub(crate) program: Program,
    pub(crate) descriptors: Table,
    pub(crate) credentials: Rc<Credentials>,
    pub(crate) root: Ino,
    pub(crate) folder: Ino,
    pub(crate) umask: u32,
    /// The soft and the hard limit of each resource.
    pub(crate) limits: [[u64; 2]; 16],
    pub(crate) signals: ProcessSignals,
    pub(crate) is_stopped: bool,
    /// The signal that has stopped or continued it, until its parent waits for that.
    pub(crate) unreported: Option<i32>,
    /// What the monotonic clock showed when it was created.
    pub(crate) started: Nanos,
    /// The virtual time that the calls of its threads have taken, and those of its children that have ended.
    pub(crate) time: Nanos,
    pub(crate) children_time: Nanos,
    /// The settings of `prctl` that have no effect here, by the option that sets them.
    pub(crate) settings: SortedMap<i32, u64>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Family {
    pub(crate) job: Job,
    pub(crate) parent: Id,
    pub(crate) group: Id,
    pub(crate) session: Id,
    /// The signal that the parent gets when it ends, and the signal that it gets when the parent ends.
    pub(crate) exit_signal: i32,
    pub(crate) orphan_signal: i32,
    /// Whether it becomes the parent of orphans among its descendants.
    pub(crate) adopts_orphans: bool,
}

/// What `exec` replaces.
#[derive(Clone, Debug)]
pub(crate) struct Program {
    pub(crate) file: Ino,
    pub(crate) arguments: Vec<CString>,
    pub(crate) arguments_address: u64,
    pub(crate) environment: Rc<[CString]>,
    pub(crate) shared: Vec<futex::SharedMapping>,
    /// The address of its auxiliary vector.
    pub(crate) auxiliary: u64,
    pub(crate) loader: Option<Ino>,
    /// The files whose code it has mapped since its start.
    pub(crate) libraries: Vec<(Ino, Loaded)>,
    pub(crate) counted: crate::coverage::Counted,
    pub(crate) work: crate::scheduler::work::Work,
}

impl Program {
    /// The last part of its first argument.
    pub(crate) fn name(&self) -> String {
        let path = self.arguments.first().map(|path| path.to_string_lossy()).unwrap_or_default();
        path.rsplit('/').next().unwrap_or_default().to_owned()
    }
}

impl Thread {
    pub(crate) fn new(
        real: stormglass_tracer::Thread,
        process: Id,
        signals: ThreadSignals,
        name: Vec<u8>,
    ) -> Thread {
        Thread {
            real,
            process,
            state: State::Ready,
            signals,
            name,
            id_address: 0,
            robust_list: 0,
            time: 0,
            yields: 0,
            polling: Polling::default(),
            scheduling: Scheduling::default(),
            sequences: 0,
            is_early: true,
        }
    }
}

impl Tasks {
    /// A copy with real processes of its own.
    pub(crate) fn copy(&self, copier: Copier, tracer: &Tracer) -> Result<Tasks, Error> {
        let originals: Vec<_> = self.threads.values().map(|thread| &thread.real).collect();
        let mut threads = BTreeMap::new();
        for ((&id, thread), real) in self.threads.iter().zip(copier.threads(&originals, tracer)?) {
            let (state, signals, name) = (thread.state.clone(), thread.signals.clone(), thread.name.clone());
            threads.insert(id, Thread { real, state, signals, name, ..*thread });
        }
        let (processes, zombies, inputs) =
            (self.processes.clone(), self.zombies.clone(), self.inputs.clone());
        Ok(Tasks { threads, processes, zombies, zombie_names: self.zombie_names.clone(), inputs, ..*self })
    }

    pub(crate) const fn new_id(&mut self) -> Id {
        self.ids += 1;
        FIRST_ID + self.ids
    }

    pub(crate) fn thread(&self, id: Id) -> &Thread {
        self.threads.get(&id).unwrap_or_else(|| panic!("thread {id} has ended"))
    }

    pub(crate) fn thread_mut(&mut self, id: Id) -> &mut Thread {
        self.threads.get_mut(&id).unwrap_or_else(|| panic!("thread {id} has ended"))
    }

    pub(crate) fn process(&self, id: Id) -> &Process {
        self.processes.get(&id).unwrap_or_else(|| panic!("process {id} has ended"))
    }

    pub(crate) fn process_mut(&mut self, id: Id) -> &mut Process {
        self.processes.get_mut(&id).unwrap_or_else(|| panic!("process {id} has ended"))
    }

    pub(crate) fn process_of(&self, thread: Id) -> &Process {
        self.process(self.thread(thread).process)
    }

    pub(crate) fn threads_of(&self, process: Id) -> Vec<Id> {
        self.threads.iter().filter(|(_, thread)| thread.process == process).map(|(&id, _)| id).collect()
    }

    /// The families of all processes, also of those that have ended.
    pub(crate) fn families(&self) -> impl Iterator<Item = (Id, Family)> {
        let living = self.processes.iter().map(|(&id, process)| (id, process.family));
        living.chain(self.zombies.iter().map(|(&id, (family, _))| (id, *family)))
    }

    /// The number of threads, and of processes that no parent has waited for.
    pub(crate) fn count(&self) -> usize {
        self.threads.len() + self.zombies.len()
    }

    /// The real memory of all processes in bytes.
    pub(crate) fn resident(&self) -> u64 {
        let one_thread = |&process: &Id| self.threads.values().find(|thread| thread.process == process);
        self.processes.keys().filter_map(one_thread).map(|thread| thread.real.memory().resident()).sum()
    }

    /// `thread 103 of etcd`.
    pub(crate) fn describe(&self, id: Id) -> String {
        format!("thread {id} of {}", self.process_of(id).program.name())
    }
}

/// The threads of a process continue after a stop. Their calls are executed again, and some then fail with `EINTR`.
pub(crate) fn interrupt_waits(tasks: &mut Tasks, process: Id) {
    for thread in tasks.threads.values_mut().filter(|thread| thread.process == process) {
        if let State::Calling(pending) = &mut thread.state {
            pending.continue_after_stop();
        }
    }
}
