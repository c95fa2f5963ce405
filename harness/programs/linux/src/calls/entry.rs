//! What the table knows about one system call.

use nix::errno::Errno;
use syscalls::Sysno;

use super::call::Call;
use super::{Arguments, Outcome};

type Handler = fn(&mut Call<'_>, Arguments) -> Outcome;

pub(super) struct Entry {
    /// Its name, whose value is its number.
    pub(super) name: Sysno,
    pub(super) support: Support,
    pub(super) signature: Option<&'static str>,
    pub(super) returns_descriptor: bool,
    pub(super) polling: Polling,
    pub(super) only_waits: bool,
}

#[derive(Clone, Copy)]
pub(super) enum Support {
    Supported(Handler),
    /// The note says what is missing.
    Partial(Handler, &'static str),
    /// It succeeds without an effect. The note says why it needs none.
    Ignored(&'static str),
    /// The tracer lets the real Linux execute it.
    Native,
    /// It fails with this error, and is reported.
    Refused(Errno),
}

/// When a call that has neither waited nor transferred bytes was only polling.
#[derive(Clone, Copy)]
pub(super) enum Polling {
    /// If it fails with an error such as `EAGAIN`.
    IfFailed,
    /// Also if it returns 0.
    IfZero,
    Always,
    /// The call yields, which is neither polling nor progress.
    Yields,
}

pub(super) const fn supported(name: Sysno, handler: Handler) -> Entry {
    Entry::new(name, Support::Supported(handler))
}

pub(super) const fn partial(name: Sysno, handler: Handler, note: &'static str) -> Entry {
    Entry::new(name, Support::Partial(handler, note))
}

pub(super) const fn ignored(name: Sysno, note: &'static str) -> Entry {
    Entry::new(name, Support::Ignored(note))
}

pub(super) const fn native(name: Sysno) -> Entry {
    Entry::new(name, Support::Native)
}

pub(super) const fn refused(name: Sysno, errno: Errno) -> Entry {
    Entry::new(name, Support::Refused(errno))
}

impl Entry {
    const fn new(name: Sysno, support: Support) -> Entry {
        Entry {
            name,
            support,
            signature: None,
            returns_descriptor: false,
            polling: Polling::IfFailed,
            only_waits: false,
        }
    }

    /// Traces show these leading arguments, each as `name:kind`. The kinds `i`, `n`, `p` and `s` are an `int`, a 64-bit number, a pointer and a string.
    pub(super) const fn shows(self, signature: &'static str) -> Entry {
        Entry { signature: Some(signature), ..self }
    }

    /// Traces show its result as a descriptor.
    pub(super) const fn opens(self) -> Entry {
        Entry { returns_descriptor: true, ..self }
    }

    pub(super) const fn polls(self, polling: Polling) -> Entry {
        Entry { polling, ..self }
    }

    /// It makes no file ready, so the scheduler need not look again at the calls that wait for one.
    pub(super) const fn only_waits(self) -> Entry {
        Entry { only_waits: true, ..self }
    }

    pub(super) fn execute(&self, call: &mut Call<'_>) -> Outcome {
        match self.support {
            Support::Supported(handler) | Support::Partial(handler, _) => handler(call, call.arguments),
            Support::Ignored(_) => Ok(0),
            Support::Refused(errno) => call.refuse(self.name.name(), errno),
            // Such a call arrives here only if the tracer disagrees with the table.
            Support::Native => call.refuse(self.name.name(), Errno::ENOSYS),
        }
    }
}
