//! Runs seeds, sweeps over many seeds, and minimizes and explains failures.
//!
//! A [`Registry`] holds systems by name. A [`Subject`] turns a scenario or a saved plan into a [`Case`], which runs any
//! seed and returns a [`Report`]. A [`Sweep`] runs many seeds of a case on all cores and reports them in order.
//! [`shrink`](mod@shrink) minimizes failing plans, and [`blame`] finds the event after which a failure was inevitable.
//!
//! This crate prints nothing, and accesses no files and no terminal.

pub mod registry;
pub mod subject;
pub mod case;
mod prepared;
mod probing;
mod single_check;
pub mod sweep;
pub mod report;
pub mod failure_groups;
pub mod blame;
pub mod shrink;
pub mod minimized;
pub mod walk;
pub mod recording;
pub mod incident;
pub mod availability_model;
pub mod watchdog;
mod cause;
mod figures;
mod judging;
mod bounded;
mod expected_loss;
mod missing_writes;
mod silence;
mod held_locks;
mod written_faults;
mod modes;
mod no_effect;
mod panics;
mod outside;
mod fresh_thread;
mod recovery;
mod timeline;
mod compat;

pub use availability_model::AvailabilityModel;
pub use case::Case;
pub use compat::{clusters, judge, renewals, root::*, shrunk, vigil};
pub use failure_groups::FailureGroups;
pub use minimized::Minimized;
pub use no_effect::unreached_points;
pub use outside::is_refusal;
pub use recording::Recording;
pub use registry::Registry;
pub use report::Report;
pub use stormglass_subject::{AnySystem, SystemUnderTest, linearizable_kv};
pub use subject::{Regression, Subject};
pub use sweep::{Sweep, audited, traced, with_timeline};
pub use timeline::{LastSteps, milestones};
pub use walk::Walk;
