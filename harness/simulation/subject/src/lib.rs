//! Type-erased systems under test.
//!
//! The kernel is generic over the system, because its event loop must be fast. Everything above it (sweeps,
//! minimization, blame, reports, commands) knows no types of a system, so it is compiled only once for all systems. This crate
//! connects the two:
//!
//! ```text
//!  SystemUnderTest<S> ──erased()──▶ AnySystem ──configure──▶ ConfiguredSystem ──start──▶ Simulation ──finish──▶ FinishedRun
//!  a system and its judges          by name                  with its settings           a run in progress      what happened
//! ```
//!
//! A crate with systems calls [`SystemUnderTest::erased`] in a function that is not generic. Then the whole system is
//! compiled in that crate, and no other crate is rebuilt when it changes.

pub mod any_system;
pub mod simulation;
pub mod history;
pub mod judge;
pub mod whole_run;
pub mod engines;
pub mod system_under_test;
#[doc(hidden)]
pub mod recovers;
#[doc(hidden)]
pub mod missing_writes;
pub mod replaced_leaders;
mod evaluation;
mod configured;
mod fault_model;
mod judgement;
mod lost_writes;
mod measuring;
mod migrations;
mod recovery_objective;
mod serving;
#[doc(hidden)]
pub mod boot_progress;
#[doc(hidden)]
pub mod costs;
#[doc(hidden)]
pub mod incidents;
#[doc(hidden)]
pub mod log_lines;
#[doc(hidden)]
pub mod vocabulary;
pub mod stray_events;
pub mod service_counts;

pub use any_system::AnySystem;
pub use configured::ConfiguredSystem;
pub use engines::{AddEngines, EngineInfo, EngineSet, KernelOnly};
pub use fault_model::{FaultModel, Window};
pub use history::{ClientHistory, HistoryCopier};
pub use judge::CheckInfo;
pub use judgement::Judgement;
pub use lost_writes::linearizable_kv_losses;
pub use measuring::{CUT_OFF, cut_off_figure, due_operations, served_at};
pub use migrations::{Migrations, NameKind};
pub use recovers::streams::{EVERY_KIND, Streams};
pub use recovery_objective::RecoveryObjective;
pub use serving::Absence;
pub use simulation::{FinishedRun, Simulation, Start};
pub use stormglass_availability::Measures;
pub use system_under_test::{SystemUnderTest, linearizable_kv, lost_kv_writes};
pub use whole_run::WholeRun;
