//! How long common work takes on a typical server, in round numbers.
//!
//! Systems pass these durations to [`Context::work`](crate::context::Context::work). They are too short to matter on a healthy
//! node, but the fault `slow` multiplies them.

use crate::time::Duration;

/// Receiving a message: the system call and decoding.
pub const MESSAGE: Duration = Duration::from_micros(10);

/// Applying a command to state in memory.
pub const COMMAND: Duration = Duration::from_micros(2);

/// Reading and checking this many bytes from disk after a restart: 0.1 ms, plus 1 ns per byte (1 GB per second).
#[must_use]
pub const fn reading(bytes: u64) -> Duration {
    Duration::from_nanos(100_000 + bytes)
}
