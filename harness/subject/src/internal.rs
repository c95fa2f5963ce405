//! What only the crates of Stormglass share. Nothing here is promised to other programs.

pub mod boot_progress;
pub mod incidents;
pub mod log_lines;
pub mod vocabulary;

pub use crate::measuring::{CUT_OFF, cut_off_figure};
pub use crate::missing_writes::count_reads;
pub use crate::recovers::streams::{EVERY_KIND, Streams};

/// What `service NAME` counts for the nodes of a server, whatever `checks` says. Those that are not ready at the end are counted as excused.
pub const SERVICE_MEMBERS: &str = "members running at the end";
/// The same for the nodes of a job.
pub const SERVICE_JOBS: &str = "jobs finished";
/// The checks that can fail because of such a node. The first one is that of its exit.
pub const SERVICE_CHECKS: [&str; 3] = ["keeps-running", "becomes-ready", "service-recovers"];
