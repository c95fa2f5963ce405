//! What a run of real programs counts for each of its services.

/// What `service NAME` counts for the nodes of a server, whatever `checks` says. Those that are not ready at the end are counted as excused.
pub const SERVICE_MEMBERS: &str = "members running at the end";
/// The same for the nodes of a job.
pub const SERVICE_JOBS: &str = "jobs finished";
/// The checks that can fail because of such a node. The first one is that of its exit.
pub const SERVICE_CHECKS: [&str; 3] = ["keeps-running", "becomes-ready", "service-recovers"];
