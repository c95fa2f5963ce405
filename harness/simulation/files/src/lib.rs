//! Scenarios and plans as TOML files.
//!
//! ```
//! use stormglass_core::op::kv::KvOp;
//! use stormglass_core::random::Seed;
//! use stormglass_files::{Source, to_toml};
//!
//! let file = Source::new("isolated-leader.toml", r#"
//! name = "raft/isolated-leader"
//! about = "A leader cut off from the majority must not answer reads."
//! system = "raft"
//!
//! [cluster]
//! nodes = 5
//!
//! [workload.kv]
//! rate = 50
//!
//! [[fault]]
//! at = "3s"
//! lasts = "2s"
//! inject = { isolate = { target = "leader" } }
//! "#);
//! let scenario = file.scenario(&["raft"]).unwrap_or_else(|errors| panic!("{errors}"));
//! let plan = stormglass_plan::plan::<KvOp>(&scenario, Seed(117)).expect("the scenario is valid");
//!
//! let page = plan.page().to_string();
//! assert!(page.starts_with("raft/isolated-leader   seed 117   raft"));
//! assert!(page.contains("3.000s –  5.000s  isolate leader"));
//!
//! let saved = Source::new("plan.toml", to_toml(&plan).expect("TOML can represent the operations"));
//! assert_eq!(saved.plan::<KvOp>(&["raft"]), Ok(plan));
//! ```
//!
//! # Reading order
//!
//! - A text, and the errors in it: [`source`], [`diagnostic`].
//! - What is read and written: [`scenario_file`], [`composed`], [`overrides`], [`plan_file`], [`migrate`].
//! - What files may contain: [`programs`], [`schema`], [`parameters`], [`settings`], [`draft`].
//!
//! Only [`Source::open`](source::Source::open), [`memory`] and references to variables access files. This crate does no work per seed, so it is compiled without optimisation.

pub mod text;
pub mod source;
pub mod diagnostic;
#[cfg(feature = "scenarios")]
pub mod scenario_file;
#[cfg(feature = "scenarios")]
pub mod scenario_text;
#[cfg(feature = "scenarios")]
pub mod composed;
#[cfg(feature = "scenarios")]
pub mod overrides;
pub mod plan_file;
#[cfg(feature = "programs")]
#[cfg_attr(
    not(feature = "scenarios"),
    allow(dead_code, unused_imports, reason = "files of scenarios use the rest")
)]
pub mod programs;
#[cfg(feature = "scenarios")]
pub mod schema;
#[cfg(feature = "scenarios")]
pub mod parameters;
#[cfg(feature = "scenarios")]
pub mod settings;
#[cfg(feature = "scenarios")]
pub mod draft;
pub mod memory;
pub mod migrate;
#[cfg(feature = "programs")]
#[doc(hidden)]
pub mod compose_files;
#[cfg(feature = "programs")]
#[doc(hidden)]
pub mod variables;
mod parsing;
mod plan_document;
#[doc(hidden)]
pub mod program_tables;
#[cfg(feature = "scenarios")]
mod document;
mod conflicts;
mod size;

pub use diagnostic::{Diagnostic, Diagnostics};
#[cfg(feature = "scenarios")]
pub use overrides::Override;
pub use plan_file::to_toml;
pub use source::Source;
