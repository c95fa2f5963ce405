//! What clients do. All workloads share one type of operations, so that the kernel is compiled once for them.
//!
//! `docs/reference/workloads.md` has their messages and checks.

pub(crate) mod commands;
pub(crate) mod draw;
pub(crate) mod kind;
pub(crate) mod operation;
pub(crate) mod stack;
