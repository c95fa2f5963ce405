//! The process numbers of a container, and Linux's rules for its process 1.

use super::{FIRST_ID, INIT, Id, Tasks, kill_job};
use crate::interface::Exit;
use crate::os::Os;

/// No process has this id. It is the parent of the processes that enter a container from outside.
pub(crate) const OUTSIDE: Id = 0;
/// The id that the program usually has below Docker's own supervisor.
pub(crate) const SUPERVISED: Id = 7;

/// What process 1 is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum First {
    /// The host itself. It has no thread, and reaps its children at once.
    #[default]
    Host,
    /// The same in a container. It passes signals on to the program, and ends with it.
    Supervisor,
    /// The program of a container. It inherits orphans, and gets only the signals that it handles.
    Program { has_aborted: bool },
}

impl Tasks {
    /// The next command is the program of a new container. No process may run.
    pub(crate) const fn begin_namespace(&mut self, has_supervisor: bool) {
        (self.first, self.ids) = match has_supervisor {
            true => (First::Supervisor, SUPERVISED - 1 - FIRST_ID),
            false => (First::Program { has_aborted: false }, INIT - 1 - FIRST_ID),
        };
    }

    /// The parent of the first process of a command.
    pub(super) const fn parent_of_command(&self, id: Id) -> Id {
        match (self.first, id) {
            (First::Host, _) | (First::Supervisor, SUPERVISED) => INIT,
            _ => OUTSIDE,
        }
    }

    /// Whether the default action of a signal leaves a process alone.
    pub(super) fn is_spared(&mut self, process: Id, signal: i32) -> bool {
        let (First::Program { has_aborted }, INIT) = (&mut self.first, process) else { return false };
        *has_aborted |=
            signal == libc::SIGABRT && self.threads.get(&self.caller).is_some_and(|it| it.process == INIT);
        true
    }

    /// `abort` cannot end process 1 with its signal, so the C library then executes a forbidden instruction. That is still an abort.
    pub(super) fn true_cause(&self, process: Id, exit: Exit) -> Exit {
        match (self.first, process) {
            (First::Program { has_aborted: true }, INIT) if exit.is_fault() => {
                Exit::Signal(libc::SIGABRT as u8)
            }
            _ => exit,
        }
    }
}

/// A process has ended. If it was the program of a container, all others are killed.
pub(super) fn end_with(os: &mut Os, process: Id) {
    if let (First::Program { .. }, INIT) | (First::Supervisor, SUPERVISED) = (os.tasks.first, process) {
        kill_job(os, None);
    }
}
