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
//! # Why the results can be trusted
//!
//! - **One build.** The folder remembers which build began the sweep; `stormglass --version` prints yours. Workers of another build are refused,
//!   because the same seeds may be other runs there.
//! - **One scenario.** Workers read the scenario from the folder. If you edit its file, the running sweep does not change, and the next
//!   `fleet run` says what is different.
//! - **A canary.** Each worker first repeats a run with a planted bug of the system. If its checks do not find the bug, it publishes nothing.
//! - **Determinism.** If a range is run twice, both results must be equal, down to the digest of every run. Otherwise `fleet status` shows an alarm,
//!   and `fleet report` fails.
//! - **Crashes.** If a range ends its worker process, by a stack overflow for example, each half is tried alone, until the seed is known. The
//!   report shows it as a violation of `abort`.
//!
//! # Results of another build
//!
//! `fleet status` and `fleet report` also read a folder that another build wrote, for example before an upgrade. The report shows the same totals, kinds of
//! failures, first seeds and exit code, in every format. It runs no seed, and says `NOT REPLAYED`. It lacks what only a replay gives:
//!
//! - Failures have no timeline and are not minimized. Their descriptions show `#` in place of names and numbers.
//! - The check that could not decide a run is shown as `unrecorded`, and a planted bug is shown with only one of the checks that found it.
//! - The seed that found a planted bug is not tried without the bug.
//! - `--html` and `--effort` have no effect, and a warning says so.
//!
//! To debug the failures later, keep a copy of the program beside the folder.
//!
//! # The folder
//!
//! | file | content |
//! |---|---|
//! | `manifest.json` | the scenarios, their seeds, and the build |
//! | `inputs.json` | only for real programs: the size and checksum of the files that they read |
//! | `results/lock/storm/0-20.json` | the result of the seeds from 0 to before 20: totals, and the first seeds of each kind of failure; for real programs, a kind is a checksum |
//! | `logs/` | the output of workers on Slurm |
//!
//! Nothing else is needed to continue or to report. To run a range again, remove its file.
//!
//! The file system must support hard links, or renaming without replacing (`RENAME_NOREPLACE`), because that is how a result appears completely and only
//! once. Mounted object stores such as Mountpoint for Amazon S3 may support neither. `fleet run` then fails when it writes the manifest, before any worker
//! starts.
//!
//! If workers run as other users, create the folder first and let their group write to it, for example with `install -d -m 2775 -g testers /shared/night`.
//! The folders inside it get the same permissions. Files follow the umask, which must let the group read them.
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
