//! Why a program cannot be started or controlled.

use std::fmt;

use nix::errno::Errno;

/// Why a program cannot be started or controlled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Error {
    /// Linux does not let this process trace its children.
    Ptrace(Errno),
    /// Linux does not turn off the randomization of addresses.
    Personality(Errno),
    /// Linux does not accept the seccomp filter.
    Seccomp(Errno),
    /// Linux does not execute the file.
    Exec(Errno),
    /// Something else has failed, which the text names.
    Other(&'static str, Errno),
    /// Something outside the simulation has killed the real process.
    Lost,
}

impl Error {
    /// Converts an error of input or output.
    pub(crate) fn io(what: &'static str) -> impl Fn(std::io::Error) -> Error {
        move |error| Error::Other(what, Errno::from_raw(error.raw_os_error().unwrap_or(libc::EIO)))
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (what, errno) = match *self {
            Error::Ptrace(errno) => ("trace a child process with ptrace", errno),
            Error::Personality(errno) => ("turn off the randomization of addresses", errno),
            Error::Seccomp(errno) => ("install a seccomp filter", errno),
            Error::Exec(errno) => ("execute the file", errno),
            Error::Other(what, errno) => (what, errno),
            Error::Lost => return f.write_str("something outside the simulation has killed a process"),
        };
        write!(f, "cannot {what}: {}", errno.desc())
    }
}

impl std::error::Error for Error {}
