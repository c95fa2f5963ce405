//! Availability: measured from a history, checked against bounds, and compared with models.
//!
//! ```text
//! history + cluster events ──measure──▶ Measured ──bounds──▶ Verdict
//! history + plan ──▶ Requests ──measure──▶ Measures ──bounds──▶ Verdict and figures
//!
//! MTBF, MTTR, structure ──model──▶ availability ──prediction──▶ interval ─┐
//!                        └─renewal──▶ years of outages ──▶ measured value ─┴▶ agree?
//! ```
//!
//! Measurements use only integer arithmetic. The models use floating-point functions of `libm`, so their results are
//! the same on every platform.
//!
//! ```
//! use stormglass_availability::{Bounds, ClusterEvents, Label, within_bounds};
//! use stormglass_core::history::{History, Outcome};
//! use stormglass_core::id::{ClientId, ProcessId};
//! use stormglass_core::time::{Duration, Time};
//!
//! // A read every 100 ms. From 2 s to 5 s all reads fail.
//! let mut history: History<&str, u64> = History::new();
//! for step in 0..100 {
//!     let invoked = Time::ZERO + Duration::from_millis(100) * step;
//!     let read = history.invoke(ProcessId(step), ClientId(0), "read", invoked);
//!     let outcome = if (20..50).contains(&step) { Outcome::Fail("no leader".into()) } else { Outcome::Ok(41) };
//!     history.complete(read, outcome, None, invoked + Duration::from_millis(5));
//! }
//! let label = |_: &_| Label { region: "eu".into(), kind: "read".into() };
//! let bounds = Bounds { unavailable_at_most: Some(Duration::from_secs(2)), ..Bounds::default() };
//! let verdict = within_bounds(&history, label, &ClusterEvents::default(), &bounds);
//! let violation = verdict.violation().expect("three seconds are longer than two");
//! assert_eq!(violation.summary, "whole system unavailable for 3.01s, longer than 2s");
//! ```

// The build with all features finds what nothing uses.
#![cfg_attr(not(feature = "models"), allow(dead_code))]

mod bounds;
mod client_downtime;
mod demand;
mod distribution;
mod failover;
mod cluster_events;
mod latency;
mod limits;
mod losses;
mod attribution;
mod measure;
mod measures;
mod recovery;
mod requests;
mod sample;
mod service;
mod share;
mod settings;
#[cfg(feature = "models")]
pub mod model;
#[cfg(feature = "models")]
pub mod renewal;
pub mod interval;
#[cfg(feature = "models")]
pub mod prediction;
#[cfg(feature = "models")]
pub mod spares;
#[cfg(feature = "models")]
pub mod takeover;
#[cfg(feature = "models")]
pub mod yearly;
pub mod probability;
pub mod span;
mod special;

pub use bounds::{BoundScope, Bounds, within_bounds};
pub use cluster_events::{Cause, ClusterEvents, Down, FaultSpan, Leadership, LeadershipChange};
pub use demand::GapEnd;
pub use distribution::Distribution;
pub use failover::{Failover, Rto};
pub use latency::{FaultPhase, Latency, Percentiles};
pub use losses::Loss;
pub use measure::{Measured, measure};
pub use measures::Measures;
pub use recovery::Interruption;
pub use requests::Requests;
pub use requests::results::RequestResult;
pub use sample::Label;
pub use service::{Scope, Service, Unavailable, Window};
pub use settings::MeasurementSettings;
pub use share::{ErrorBudget, Share};

/// The name of this check in verdicts.
const CHECK: &str = "availability";
