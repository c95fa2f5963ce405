//! Sweeps that many machines share.
//!
//! ```text
//!  fleet run ──▶ folder ◀── fleet status, fleet report
//!      │         ├─ manifest.json                          scenarios, seeds, build
//!      │         └─ results/raft/storm/0-100000.json       totals and kinds of failures
//!  scheduler                    ▲
//!      └──▶ fleet work ─────────┘
//! ```
//!
//! The folder is the only thing that machines share. A [`Task`] is a range of seeds of one scenario, and its result is one file. What
//! has no file is still to be done, so the same command continues an interrupted sweep. Schedulers only start [`Workers`]: they
//! know neither seeds nor results, and may start a task twice.
//!
//! Schedulers limit the number of jobs, so a fixed number of workers share the tasks. With 100 workers, worker 7 runs the tasks 7, 107, 207 and so
//! on, and publishes each result at once.
//!
//! `docs/reference/fleet.md` has the rules.
//!
//! # Design
//!
//! **A folder is the only shared state.** Every cluster has a shared file system and a scheduler. A result is a file that is named after its range and appears completely or not at all.
//! Ranges without a file still have to run. *Rejected*: a coordinator, which would have to be installed, secured and restarted; and a database.
//!
//! **Schedulers only start commands.** They may lose a task or start it twice: results count once. So support for a scheduler is one small module (`harness/commands/cli/src/fleet/schedulers`), and
//! Stormglass never asks it which tasks have succeeded.
//!
//! **Each worker has a fixed share of the tasks.** Slurm counts every element of an array as a job, and allows 10,000 jobs by default. So a bounded number of workers each take every Nth task. The
//! number is an argument of the workers and is not stored, so it can change without a new folder. The cost is that a slow machine finishes its share
//! late. *Rejected*: claiming tasks through lock files, which needs leases and agreeing clocks to survive a dead node; and larger tasks, which lose
//! hours in a crash.
//!
//! **A worker on Slurm requeues itself.** A share can take longer than any job may run, and Slurm does not requeue a job whose time ends. The worker asks for a signal before the end, and
//! requeues itself if it has finished a task. That condition ends a sweep whose tasks are too long for the partition.
//!
//! **A worker has a supervisor.** A run can end its process, by a stack overflow for example, and the seed would then be unknown. The supervisor starts a process for each range,
//! and halves the range if that process dies. It costs one process for ten minutes of work.
//!
//! **Merged results are exact.** They contain sums, smallest seeds and sorted lists. If there are too many kinds of failures, the alphabetically first are kept: whether a kind is
//! kept then does not depend on the order in which ranges finish. Reports of failing runs are not stored, because the seed gives them back.
//!
//! **The build is the checksum of the program's file.** A version number or a commit does not cover the systems under test, or a changed working copy.
//!
//! **Another build reads results, but replays nothing.** A result has no digest of a single run, so another build cannot tell whether a seed still gives the same run. *Rejected*: showing a replay if it
//! fails in the same way, which could present another run as the recorded one.

#![cfg_attr(test, allow(clippy::single_range_in_vec_init, reason = "lists of ranges often have one entry"))]

mod inputs;
pub mod manifest;
pub mod planning;
pub mod canary;
pub mod build;
pub mod folder;
mod ranges;
mod workers;
pub mod worker;
pub mod supervisor;
pub mod status;
pub mod metrics;
pub mod schedulers;
mod error;

pub use error::FleetError;
pub use folder::Folder;
pub use manifest::{Manifest, SweepRequest, Task};
pub use status::Status;
pub use workers::Workers;
