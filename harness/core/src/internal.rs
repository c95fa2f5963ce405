//! What only the crates of Stormglass share. Nothing here is promised to other programs.

pub mod event;
pub mod evidence;
mod check_facts;

pub use crate::disk::losses::losses_by_path;
pub use check_facts::CheckFacts;
