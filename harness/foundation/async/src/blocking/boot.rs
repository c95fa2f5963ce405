//! One life of a node, from a start to a crash. Its files are valid only that long.

use std::io;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::thread::{self, ThreadId};

const OTHER_THREAD: &str = "a thread that was started inside the node used its files; a seed cannot repeat what threads do: turn off the \
                            background threads of the engine, and call their work from `blocking`";

#[derive(Debug)]
pub(crate) struct Boot {
    thread: ThreadId,
    used_by_other_thread: AtomicBool,
    crashing: AtomicBool,
    over: AtomicBool,
}

impl Boot {
    pub(crate) fn new() -> Boot {
        Boot {
            thread: thread::current().id(),
            used_by_other_thread: false.into(),
            crashing: false.into(),
            over: false.into(),
        }
    }

    /// Ends this life. The destructors that `drop_node` runs get errors from their files.
    pub(crate) fn end(&self, drop_node: impl FnOnce()) {
        self.crashing.store(true, Relaxed);
        drop_node();
        self.over.store(true, Relaxed);
    }

    /// Panics on behalf of another thread, whose own panic would not reach the simulation.
    pub(super) fn assert_single_thread(&self) {
        assert!(!self.used_by_other_thread.load(Relaxed), "{OTHER_THREAD}");
    }

    /// Answers the use of a file while no blocking code of this life is running.
    #[cold]
    pub(super) fn refuse(&self) -> io::Error {
        if thread::panicking() {
            return stopped();
        }
        assert!(
            !self.over.load(Relaxed),
            "a file was used after the crash of the node that opened it: keep no file in a global or in the system, and open it again \
             after each start"
        );
        if thread::current().id() != self.thread {
            self.used_by_other_thread.store(true, Relaxed);
            return io::Error::other(OTHER_THREAD);
        }
        assert!(
            self.crashing.load(Relaxed),
            "a file was used outside `blocking`, or by another node than the one that opened it"
        );
        stopped()
    }
}

/// Not of the kind `Interrupted`, which callers retry.
pub(super) fn stopped() -> io::Error {
    io::Error::other("the node has crashed, or no longer waits for this code")
}
