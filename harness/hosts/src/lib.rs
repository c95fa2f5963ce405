//! Deterministic chaos tests of unmodified tokio code, in a plain `#[test]`.
//!
//! This crate is a part of [`stormglass`](https://docs.rs/stormglass), and its items have the same paths. It also has all of `stormglass-sim`.
//!
//! ```sh
//! cargo add --dev stormglass-hosts --rename stormglass
//! ```
//!
//! Begin with [`Hosts`].

pub use stormglass_sim::*;

pub mod hosts;

pub use hosts::Hosts;
