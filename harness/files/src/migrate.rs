//! Brings the files of earlier releases into today's form when they are loaded. No other module knows an earlier format.

#[cfg(feature = "scenarios")]
mod packed_scenario;

#[cfg(feature = "scenarios")]
pub use packed_scenario::packed;
#[cfg(feature = "scenarios")]
pub(crate) use packed_scenario::unpack;
