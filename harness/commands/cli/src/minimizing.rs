//! Minimizes failures for commands and tests, and shows the progress. Ctrl-C ends it with the best result so far.

pub use stormglass_runner::minimizing::{FailureKind, command_to_continue, minimize_failure, shrink_options};
pub(crate) use stormglass_runner::minimizing::{
    MinimizedRun, Minimizer, announcement, check_to_minimize, minimize,
};
