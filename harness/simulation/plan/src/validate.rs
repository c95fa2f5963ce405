//! Finds scenarios and plans that can be read but are impossible: absent nodes, contradictory times, runs that are too large.

pub(crate) use network_and_disk::check_latency;
pub use references::other_than_regions;
pub(crate) use size::{check_duration, operation_count, too_many_operations};

mod network_and_disk;
mod plan;
mod references;
mod modes;
mod scenario;
mod size;
pub(crate) mod script;
mod triggers;
