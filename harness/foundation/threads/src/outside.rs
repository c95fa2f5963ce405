//! What code in a node gets instead of the real machine. [`Real`] lists the parts, and [`allow`] lets some code use one of them.
//!
//! The other items are for engines.
//!
//! `docs/reference/outside.md` has the rules.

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
