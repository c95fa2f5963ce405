//! How the user started this command, so that every command line that it prints can be copied and run.
//!
//! After `cargo run`, printed command lines begin with `cargo run`: the binary in `target` is out of date after the next edit.
//! Otherwise they begin with the name or path that the user typed. Wrappers set a variable.

#[doc(hidden)]
pub use stormglass_runner::invocation::TEST_ARGUMENTS;
pub(crate) use stormglass_runner::invocation::{Caller, extended, of_process, with_profile};
pub use stormglass_runner::invocation::{of_test, of_tested_package, quoted};
