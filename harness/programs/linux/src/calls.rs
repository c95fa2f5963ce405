//! System calls. [`table`] lists them, and each area has a file with their handlers.
//!
//! A call that would block returns what it waits for. The scheduler executes it again when that has happened, when its deadline has
//! passed, or when a signal interrupts it. [`Progress`] has what it must remember in between.

mod addresses;
mod async_io;
mod attributes;
mod buffers;
mod call;
mod clone;
mod constants;
mod control_messages;
mod copy;
mod describe;
mod descriptor;
mod entry;
mod extended_attributes;
mod file;
mod futex;
mod interfaces;
mod io;
mod limits;
mod lock;
mod logs;
mod machine;
mod memory;
mod message;
mod name;
mod netlink;
mod obstacles;
mod open;
mod poll;
mod process;
mod reference;
mod scheduling;
mod segments;
mod semaphores;
mod short_io;
mod signal;
mod socket;
mod socket_options;
mod table;
mod telling;
mod terminal;
mod time;
mod timer;
mod users;
mod watch;

use std::cell::Cell;

use nix::errno::Errno;
use stormglass_core::disk::SyncId;
use syscalls::Sysno;

use crate::clock::Deadline;
use crate::descriptors::{self, FileId};
use crate::fs::Lock;
use crate::interface::{Failure, Notice};
use crate::net::Socket;
use crate::os::Os;
use crate::readiness::Edges;
use crate::scheduler::{Turn, note_turn};
use crate::tasks::futex::Key;
use crate::tasks::{Id, State, signals};
use call::Call;
use entry::{Entry, Polling};

pub(crate) use async_io::{AsyncIo, complete as complete_async_io};
pub(crate) use describe::text;
pub(crate) use limits::MOST_DESCRIPTORS;
pub(crate) use message::open_log;
pub use reference::reference_page;
pub(crate) use segments::Segment;
pub(crate) use semaphores::Semaphores;
pub(crate) use short_io::ShortIo;

type Arguments = [u64; 6];
type Outcome = Result<u64, Abort>;

/// Why a call has no ordinary result.
#[derive(Debug)]
pub(crate) enum Abort {
    Error(Errno),
    Blocked(Wait),
    /// The thread makes the call again after a signal.
    Restart,
    /// The call has replaced the registers of its thread.
    NoResult,
    Failed(Failure),
}

impl From<Errno> for Abort {
    fn from(errno: Errno) -> Abort {
        Abort::Error(errno)
    }
}

impl From<stormglass_tracer::Error> for Abort {
    fn from(error: stormglass_tracer::Error) -> Abort {
        Abort::Failed(error.into())
    }
}

/// A call that a thread has made, and that has not returned.
#[derive(Clone, Debug)]
pub(crate) struct Pending {
    number: u64,
    arguments: [u64; 6],
    pub(crate) wait: Option<Wait>,
    pub(crate) progress: Progress,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Progress {
    /// Whether the call has blocked before.
    is_repeated: bool,
    pub(crate) deadline: Option<Deadline>,
    /// How much it has done: bytes, or a value that the call defines.
    pub(crate) done: u64,
    /// The [activity](Os::activity) at which the scheduler last found that it must still wait.
    pub(crate) checked: Cell<u64>,
    /// The file on which it waits. It stays open even if another thread closes its descriptor.
    file: Option<FileId>,
    /// The same for the descriptors of `poll` and `select`.
    watched: Vec<FileId>,
    syncs: Vec<SyncId>,
    /// Whether its process has stopped and continued meanwhile.
    was_stopped: bool,
}

/// What a blocked call waits for, apart from its deadline.
#[derive(Clone, Debug)]
pub(crate) enum Wait {
    Time,
    /// Events of `poll`.
    File(FileId, i16),
    Descriptors(Vec<(FileId, i16)>),
    /// The peer has all bytes of a socket that lingers.
    Sent(Socket),
    /// Other edges of a file.
    Edge(FileId, Edges),
    /// Another value of [`Files::changes`](descriptors::Files::changes).
    Change(u64),
    /// Another value of [`Tasks::changes`](crate::tasks::Tasks::changes).
    Children(u64),
    Futex {
        key: Key,
        bits: u32,
        ticket: u64,
    },
    Signals(signals::Set),
    Lock(Lock),
    Syncs(Vec<SyncId>),
    /// This child executes a program or ends.
    Vfork(Id),
}

impl Wait {
    pub(crate) const fn is_interruptible(&self) -> bool {
        !matches!(self, Wait::Syncs(_) | Wait::Vfork(_))
    }
}

impl Pending {
    pub(crate) fn new(number: u64, arguments: [u64; 6]) -> Pending {
        Pending { number, arguments, wait: None, progress: Progress::default() }
    }

    /// The call is executed again if it is of a kind that a stop can interrupt.
    pub(crate) fn continue_after_stop(&mut self) {
        if self
            .wait
            .take_if(|wait| matches!(wait, Wait::File(..) | Wait::Edge(..) | Wait::Signals(_)))
            .is_some()
        {
            self.progress.was_stopped = true;
        }
    }
}

impl Progress {
    /// The call has returned, or its thread has ended.
    pub(crate) fn end(self, os: &mut Os) {
        for file in self.file.into_iter().chain(self.watched) {
            descriptors::release(os, file);
        }
    }
}

/// Ends what a process has left in the tables of calls.
pub(crate) fn forget_process(os: &mut Os, id: Id) {
    async_io::forget(os, id);
    semaphores::undo(os, id);
}

/// Executes the call of a thread, for the first time or again.
pub(crate) fn execute(os: &mut Os, id: Id, pending: Pending) -> Result<(), Failure> {
    let Pending { number, arguments, progress, .. } = pending;
    // The call may close its descriptor, or replace the memory with its arguments.
    let described = os.config.traces_calls.then(|| describe::Described::new(os, id, number, arguments));
    let (name, mut call) = (Sysno::new(number as usize), Call::new(os, id, arguments, progress));
    let entry = table::find(number);
    let outcome = match entry {
        Some(entry) => entry.execute(&mut call),
        None => telling::execute(&mut call, number).unwrap_or_else(|| {
            let name = name.map_or_else(|| format!("system call {number}"), |name| name.to_string());
            call.refuse(name, Errno::ENOSYS)
        }),
    };
    call.os.activity += u64::from(!entry.is_some_and(|entry| entry.only_waits));
    if let Some(described) = described
        && !(call.progress.is_repeated && matches!(outcome, Err(Abort::Blocked(_))))
    {
        let line = described.with_result(&call, &outcome);
        call.os.report.notices.push(Notice::Call(line));
    }
    let turn = turn_of(&call, entry, &outcome);
    if let Err(Abort::Error(errno)) = outcome {
        obstacles::note(&mut call, name, errno);
    }
    let (mut progress, restarts) = (call.progress, matches!(outcome, Err(Abort::Restart)));
    let result = match outcome {
        Err(Abort::Failed(failure)) => return Err(failure),
        Err(Abort::Blocked(wait)) if os.tasks.threads.contains_key(&id) => {
            if let Some(deadline) = progress.deadline.filter(|_| !progress.is_repeated) {
                os.seen.note_wait(os.clock.until(deadline));
            }
            progress.is_repeated = true;
            progress.checked.set(0);
            os.tasks.thread_mut(id).state =
                State::Calling(Pending { number, arguments, wait: Some(wait), progress });
            return Ok(());
        }
        Ok(value) => Some(value),
        Err(Abort::Error(errno)) => Some(-(errno as i64) as u64),
        Err(_) => None,
    };
    progress.end(os);
    // Addresses depend on the version of the real Linux.
    let shown = result.map_or(0, |result| result as i64).min(i32::MAX.into());
    os.report.digest_word((number << 48 | (id as u64) << 32) ^ shown as u64);
    if let Some(thread) = os.tasks.threads.get_mut(&id) {
        match result {
            Some(result) => thread.real.registers_mut().set_result(result),
            None if restarts => thread.real.registers_mut().repeat_call(number),
            None => {}
        }
        if !matches!(name, Some(Sysno::sched_yield)) {
            thread.yields = 0;
        }
    }
    note_turn(os, id, turn);
    Ok(())
}

/// Whether a call was work, or polling.
fn turn_of(call: &Call<'_>, entry: Option<&Entry>, outcome: &Outcome) -> Turn {
    match (entry.map(|entry| entry.polling), outcome) {
        (Some(Polling::Yields), _) => Turn::Other,
        _ if call.has_transferred || call.progress.is_repeated => Turn::Progress,
        (_, Err(Abort::Error(Errno::EAGAIN | Errno::ETIMEDOUT | Errno::EALREADY))) => Turn::InVain,
        (_, Err(Abort::Error(Errno::ENOENT))) if obstacles::is_repeated(call) => Turn::InVain,
        (Some(Polling::Always), _) | (Some(Polling::IfZero), Ok(0)) => Turn::InVain,
        _ => Turn::Other,
    }
}

/// The outcome of a call whose result is 0.
fn done(result: Result<(), Errno>) -> Outcome {
    Ok(result.map(|()| 0)?)
}
