//! Judges of histories: each checks one property, or the invariant of a common workload. Most need no search.
//!
//! In reading order: consistency of a key-value store ([`sessions`], [`causal`], [`sequential`]) and its behaviour over
//! time ([`staleness`], [`durability`], [`convergence`]); common workloads with an invariant ([`bank`], [`sets`],
//! [`queues`], [`counter`], [`numbers`], [`long_fork`]); [`locks`]; and the [`balance`] of load.
//! [`vacuity`](vacuity()) checks that the run tested anything at all.
//!
//! An operation of unknown outcome may or may not have taken effect. If the history is not enough to decide, the
//! verdict is unknown.

mod clock;
mod finding;
mod registers;
#[cfg(test)]
mod test_history;

pub mod sessions;
pub mod causal;
pub mod staleness;
pub mod durability;
pub mod convergence;
pub mod bank;
pub mod sets;
pub mod queues;
pub mod logs;
pub mod counter;
pub mod final_sums;
pub mod numbers;
pub mod long_fork;
pub mod locks;
pub mod balance;
mod vacuity;

pub use crate::linearizability::sequential;
pub use vacuity::vacuity;
