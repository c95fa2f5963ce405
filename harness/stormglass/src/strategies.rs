//! Strategies for property tests with `proptest`: random [`histories`] for checkers, and random plans for systems.
//!
//! They are a crate of their own, because a feature of the crates that they use would compile all systems again for tests.

pub mod histories;
mod plans;

pub use plans::{DrawnPlan, plans};
