//! What code in a node gets instead of the real machine. [`Real`] lists the parts, and [`allow`] lets some code use one of them.
//!
//! The other items are for engines.
//!
//! # Limits
//!
//! Stormglass replaces functions of the C library. That needs Linux with a dynamically linked glibc, and is tested on x86-64. On other systems and under a sanitizer,
//! everything is real; the constant `CONFINES` says which case applies. The check `determinism` still reports runs whose events differ in time or order.
//!
//! - System calls that bypass these functions stay real. `rustix`, `io_uring` and writes to a mapped file do that.
//! - State of the whole process does not follow the seed. That includes statics, the keys of `ahash` and `hashbrown`, and a `HashMap` that was created
//!   before the run, such as one that a closure has captured. A static `File` of `/dev/urandom` follows the seed, unless it has a buffer.
//! - An `Instant` from outside the run is about 30 years old inside it, and `SystemTime` begins in 2020. Compute deadlines in the node.
//! - All nodes of a run share one `thread_rng`, and each new `HashMap` changes the order of later ones. Minimizing works better with `cx.rng`.
//!   A `Debug` implementation must use neither, or showing a run would change it.
//! - A run that draws such numbers needs a new thread and cannot be copied, so `blame` and `--step` take longer. `blame` does not vary these numbers, so it
//!   may wrongly report a failure as inevitable.
//! - Monitors read true virtual time when they get an event. Their final checks and the judges run outside of the simulation.
//! - If your program defines `getrandom` or another of these functions itself, it keeps its own. If that is `pthread_create`, build it with `--cfg stormglass_allow_real`.
//!   A program can contain only one version of `stormglass-threads`.
//!
//! madsim replaces some of the same functions, and both work in one program. On its engine, `std` clocks and random numbers are those of madsim.
//! Where Stormglass replaces nothing, madsim refuses even allowed threads unless `MADSIM_ALLOW_SYSTEM_THREAD` is set.

pub(crate) mod scope;
pub(crate) mod randomness;
mod refusal;
pub(crate) mod threads;

pub use randomness::{has_drawn_from_a_seed, is_fresh_thread, on_fresh_thread, seeded, thread_builder};
pub use refusal::Refusal;
pub use scope::{Machine, allow, confine, first_refusal};
pub use stormglass_core::real::Real;

/// Whether this build simulates or refuses all of [`Real`]. On other processors, Linux only [detects](crate::DETECTS) threads.
pub const CONFINES: bool = crate::DETECTS && cfg!(any(target_arch = "x86_64", target_arch = "aarch64"));
