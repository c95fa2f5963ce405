//! Starts the test suite, and judges its passes: those under the faults, and those after the recovery.

mod attempts;
mod errors;
mod naming;
mod passes;
mod results;
mod traffic;

pub(super) use attempts::Attempts;
pub(crate) use errors::shape_of;
pub(crate) use passes::{calls_of, command_suite, errors_of, has_got_past};
pub(super) use results::judge_first_passes;
pub(super) use traffic::{Repeats, delay, has_passed_since, visits};
