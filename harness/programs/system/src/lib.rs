//! The system `programs`: unmodified Linux programs as nodes, with their clients.
//!
//! A scenario names the commands, and [`stormglass_files::programs`] describes its tables. Each node is a machine of the model of Linux. Its
//! packets are messages of the kernel, its files are on the simulated disk, and its log lines are events.
//!
//! ```
//! let registry = stormglass_explore::Registry::new().with(stormglass_programs::subject());
//! assert_eq!(registry.names(), ["programs"]);
//! ```
//!
//! Programs run only on Linux for x86-64. On other platforms the system exists, and its scenarios are rejected with an error.
//!
//! `docs/reference/changes.md`, `docs/reference/faults.md` and `docs/reference/programs.md` have the rules.

// The build with all features finds what nothing uses.
#![cfg_attr(not(all(feature = "images", feature = "inspection")), allow(dead_code, unreachable_pub))]

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod system;
#[cfg(not(all(target_os = "linux", target_arch = "x86_64")))]
#[path = "unsupported.rs"]
mod system;
mod ending;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[doc(hidden)]
pub mod probes;
mod requirement;

#[doc(hidden)]
pub use ending::{Ending, Surroundings};
pub use requirement::Requirement;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
pub use stormglass_linux::visit;
#[doc(hidden)]
#[cfg(feature = "images")]
pub use system::cache;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[doc(hidden)]
pub use system::closures;
#[cfg(feature = "images")]
#[doc(hidden)]
pub use system::unpack_image;
#[doc(hidden)]
pub use system::{CHANGED, add_files_read, have_files_changed};
#[cfg(feature = "inspection")]
#[doc(hidden)]
pub use system::{Execution, Inspection};
pub use system::{requirements, save_files, subject, unpack};
