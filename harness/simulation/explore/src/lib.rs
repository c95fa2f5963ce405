//! Runs seeds, sweeps over many seeds, and minimizes and explains failures.
//!
//! A [`Registry`] holds systems by name. A [`Subject`] turns a scenario or a saved plan into a [`Case`], which runs any
//! seed and returns a [`Report`]. A [`Sweep`] runs many seeds of a case on all cores and reports them in order.
//! [`shrink`](mod@shrink) minimizes failing plans, and [`blame`] finds the event after which a failure was inevitable.
//!
//! A seed passes five folders, each of which uses only those before it: `prepare` draws its plan and configures its system, `run` runs it,
//! `judging` combines the verdicts of all checks, `trying` runs changed plans, and `explain` reports, minimizes, blames and records it.
//!
//! This crate prints nothing, and accesses no files and no terminal.

// The build with all features finds what nothing uses.
#![cfg_attr(not(feature = "command"), allow(dead_code))]

mod names;
mod threads;

#[cfg(feature = "command")]
pub mod logging;
pub mod report;
#[cfg(feature = "costly")]
#[allow(missing_docs, clippy::missing_errors_doc, reason = "its items are hidden")]
mod pattern;
pub mod identity;
pub mod host_names;
pub mod real_files;
#[allow(missing_docs, reason = "its items are internal")]
#[doc(hidden)]
pub mod resilience;
mod prepare;
mod run;
mod judging;
mod trying;
mod explain;
mod search;
mod case;

mod subject;
pub mod keep;
pub mod registry;
pub mod sweep;
pub mod survey;
pub mod failure_groups;

mod unreached_points;

pub use explain::minimized::Minimized;
pub use explain::recording::Recording;
pub use explain::timeline::{LastSteps, milestones};
pub use explain::{blame, incident, known_entry, minimized, recording, shrink};
pub use failure_groups::FailureGroups;
pub use judging::evidence;
pub use judging::outside::is_refusal;
#[cfg(feature = "costly")]
#[doc(hidden)]
pub use pattern::Pattern;
pub use prepare::controls;
pub use prepare::search::is_try;
pub use prepare::searching::Searching;
pub use prepare::subject::{Adapted, RealPrograms};
pub use prepare::{Case, Look, OutsideJudge, Saved, Subject};
pub use registry::Registry;
pub use report::Report;
#[doc(hidden)]
pub use run::boots::is_audit;
pub use run::panics::catch_located;
#[cfg(feature = "command")]
pub use run::walk;
#[cfg(feature = "command")]
pub use run::walk::Walk;
pub use run::watchdog;
pub use stormglass_subject::{AnySystem, SystemUnderTest, linearizable_kv};
pub use stormglass_subject::{boot_progress, costs, log_lines};

pub use sweep::running::{Running, Step};
pub use sweep::script_tests::start_tests;
pub use sweep::{Sweep, audited, traced, with_timeline};
pub use unreached_points::unreached_points;
