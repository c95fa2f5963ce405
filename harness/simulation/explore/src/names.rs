//! The names of the verdicts that any run can have, and of the threads that run seeds.

/// The check that a panic violates. No judge or monitor has this name.
pub(crate) const PANIC: &str = "panic";

/// The check that a run violates if it opens a real connection, writes a real file, sleeps or starts a process.
pub(crate) const OUTSIDE: &str = "outside";

/// The name of the threads that run seeds. Their panics become verdicts, so panic hooks need not print them.
pub const WORKER: &str = "stormglass-seed";

/// The check that a run violates if it ends its process: by an abort, a stack overflow, or too much memory. Only the process that
/// started that process can report it, and the run must not be repeated in another one that should survive.
pub const ABORT: &str = "abort";

/// The check that an engine reports when it stops a run that took too much real time.
pub(crate) const HANG: &str = "hang";
