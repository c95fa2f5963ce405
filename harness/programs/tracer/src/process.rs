//! A real process, and the stops of its threads.

use std::cell::{Cell, OnceCell, RefCell};
use std::rc::Rc;

use nix::errno::Errno;
use nix::sys::ptrace;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use crate::error::Error;
use crate::generated::Generated;
use crate::pauses::Pauses;
use crate::space::Space;
use crate::visit::{Carrier, Hosting};

/// It is killed when the last of its threads is dropped.
#[derive(Debug, Default)]
pub(crate) struct Process {
    /// The threads that have not been reaped. The first one has the id of the process, and is reaped last.
    pub(crate) threads: RefCell<Vec<Pid>>,
    pub(crate) space: Rc<RefCell<Space>>,
    pub(crate) hosting: Rc<Hosting>,
    pub(crate) carrier: OnceCell<Rc<Carrier>>,
    pub(crate) generated: RefCell<Generated>,
    pub(crate) pauses: RefCell<Pauses>,
    /// The most instructions of a round in which one of its threads has spun.
    pub(crate) longest_round: Cell<usize>,
}

/// Why a real thread has stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Status {
    Call,
    /// It has come to a rewritten trap, which had these bytes.
    Trap([u8; 3]),
    Signal(i32),
}

impl Status {
    pub(crate) const fn of(status: i32) -> Status {
        if status >> 16 == libc::PTRACE_EVENT_SECCOMP {
            Status::Call
        } else {
            Status::Signal(libc::WSTOPSIG(status))
        }
    }
}

impl Process {
    /// A process without threads that this one has created with these flags.
    pub(crate) fn child(&self, flags: i32) -> Process {
        let mut child = Process::default();
        child.generated = self.generated.clone();
        (child.space, child.hosting) = match flags & libc::CLONE_VM {
            0 => (Rc::new(RefCell::clone(&self.space)), Rc::new(Hosting::clone(&self.hosting))),
            _ => (self.space.clone(), self.hosting.clone()),
        };
        child
    }

    pub(crate) fn wait(&self, thread: Pid) -> Result<Status, Error> {
        wait_for(thread).map(Status::of).ok_or_else(|| {
            // Linux may give the id to another process now.
            self.threads.borrow_mut().retain(|&other| other != thread);
            Error::Lost
        })
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let threads = self.threads.get_mut();
        if let Some(&leader) = threads.first() {
            _ = kill(leader, Signal::SIGKILL);
        }
        threads.iter().rev().copied().for_each(reap);
    }
}

/// Waits until a thread that is ending is gone. A carrier stops once more on its way.
pub(crate) fn reap(id: Pid) {
    while wait_for(id).is_some() {
        _ = ptrace::cont(id, None);
    }
}

/// Waits for one thread, and never for another child of this process. `None` if it has ended.
#[allow(unsafe_code, reason = "nix cannot decode a stop for a real-time signal")]
fn wait_for(id: Pid) -> Option<i32> {
    let mut status = 0;
    loop {
        // SAFETY: the pointer is to a live integer.
        match Errno::result(unsafe { libc::waitpid(id.as_raw(), &raw mut status, libc::__WALL) }) {
            Ok(_) if libc::WIFSTOPPED(status) => return Some(status),
            Err(Errno::EINTR) => {}
            _ => return None,
        }
    }
}
