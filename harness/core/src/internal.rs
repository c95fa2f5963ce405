//! What only the crates of Stormglass share. Nothing here is promised to other programs.

pub mod control_groups;
pub mod network;
pub mod platform;
mod check_facts;

pub use crate::disk::disk_fault::replace_disk_faults;
pub use crate::disk::losses::losses_by_path;
pub use check_facts::{Assertions, CheckFacts};

/// Counts the open connections of a node with another host.
pub struct ConnectionsOf<N>(pub fn(&N, crate::id::Address) -> usize);

/// The cases of a warning, whose text takes the place of the check. It is shown if some are excused, and none is judged.
pub const WARNED: &str = "runs with this warning";
