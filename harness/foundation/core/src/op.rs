//! Operations that workloads, systems and checkers share, with one module for each kind of object.

pub mod append_kv;
pub mod bank;
pub mod counter;
pub mod kv;
pub mod txn;
pub mod lock;
pub mod log;
pub mod number;
pub mod queue;
pub mod request;
pub mod set;
