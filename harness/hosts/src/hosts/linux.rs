//! The simulation on Linux.

#[path = "linux/channel.rs"]
mod channel;
#[path = "linux/supervisor.rs"]
mod supervisor;

pub(super) use channel::{ask, ask_now, tell};
pub(super) use stormglass_programs::closures::{EventCheck, workload_of_test as workload_for};
pub(super) use supervisor::supervise;
