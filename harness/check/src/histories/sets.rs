//! Sets that only grow: no acknowledged element is lost, and no read returns an element that was never added.
//!
//! [`set`] checks only the last read. [`set_full`] follows every element through all reads. Neither supports removing
//! elements.

mod full;
mod replicas;
mod last;

pub use full::{SetGuarantee, SetReport, set_full};
pub use last::{LastReadReport, set};
