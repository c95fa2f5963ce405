//! Shared code of all engines that have their own scheduler, clock and sockets.
//!
//! ```text
//!  Plan ──▶ HostDriver (shared by the tasks of an engine) ◀── drive(lane): one task for each host, one for the nemesis
//!             ▲                  │
//!             └─ receive(bytes) ─┴─▶ bytes to send        the engine's sockets connect the two
//! ```
//!
//! An engine adapter binds sockets, spawns tasks, and kills and restarts hosts. Faults, the network and disks are simulated by the
//! [`ExternalWorld`], so a fault has the same meaning on every engine. This crate opens no socket and reads no clock.

mod clock;
mod background;
mod application;
mod hosted;
mod host;
mod shown;
mod disk;
mod shared_run;
mod encoding;
mod host_driver;
mod thread;
mod compat;

pub use application::{Application, BoxError, TEST_NETWORK};
pub use background::run_with_background;
pub use clock::{Clock, STARTUP_TIME};
pub use compat::root::*;
pub use disk::HostDisk;
pub use encoding::{decode, encode};
pub use host::{ClientHost, Host, ServerHost};
pub use host_driver::HostDriver;
pub use hosted::{ClientInbox, HostEvent, Hosted, Never, ServerInbox};
pub use shared_run::{SharedRun, ip};
pub use stormglass_kernel::{ByteFate, ExternalWorld, OutgoingMessage, Reset};
pub use thread::{REAL_TIME_LIMIT, RunFn, ThreadExit, run_on_own_thread, run_with_exit};
