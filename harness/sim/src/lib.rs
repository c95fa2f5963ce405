//! Deterministic chaos tests of Rust code, with a quick build.
//!
//! This crate is a part of [`stormglass`](https://docs.rs/stormglass), and its items have the same paths. Give it that name, and your tests stay
//! as they are if you later need the command line, scenario files or real programs:
//!
//! ```sh
//! cargo add --dev stormglass-sim --rename stormglass
//! ```
//!
//! Begin with a [`Sim`] of async functions. State machines implement [`System`](core::system::System), and run with [`testing::check`].

pub use stormglass_async as async_nodes;
pub use stormglass_core as core;
pub use stormglass_plan as plan;
pub use stormglass_threads::outside;

pub mod sim;
pub mod testing;

/// The checkers of histories.
pub mod check {
    pub use stormglass_check::histories::{self as histories, vacuity};
    pub use stormglass_check::linearizability::{
        self as linearizability, KvModel, Model, linearizable, linearizable_with, model, models,
    };
    pub use stormglass_core::{history, id, op, time, verdict};
}

pub use sim::Sim;
pub use stormglass_async::records::Journal;
pub use stormglass_core::prelude;
pub use stormglass_explore::{Registry, SystemUnderTest, linearizable_kv};
pub use stormglass_plan::scenario::Scenario;
