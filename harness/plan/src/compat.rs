//! The closed types that programs of earlier releases use, and their conversions to and from the open types.
//!
//! A closed type has only public fields or variants, so it cannot gain any. What it has no place for travels in three ways: settings in a
//! reserved entry of `params`, a fault of a newer kind inside a `hold`, and the effects of such faults as figures. No other module knows these encodings.
//!
//! Large functions that no run calls are `#[inline]`, so they are compiled only in the crates that use them.

pub(crate) mod fault;
pub(crate) mod effects;
pub(crate) mod plan;
pub(crate) mod scenario;
pub(crate) mod storm;
mod violation;
mod needs;
pub(crate) mod reserved;
pub(crate) mod named_nodes;
pub(crate) mod names;
