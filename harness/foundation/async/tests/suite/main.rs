//! Async nodes and clients in the kernel.
#![allow(clippy::unwrap_used, reason = "tests")]

mod equivalence;
mod register;
