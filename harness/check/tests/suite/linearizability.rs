//! Linearizability and sequential consistency: handwritten histories, oracles and random histories.

mod agreement;
mod common;
mod counters;
mod limits;
mod linearizable;
mod repeated;
mod sequential;
