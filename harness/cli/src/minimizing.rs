//! Minimizes failures for commands and tests, and shows the progress. Ctrl-C ends it with the best result so far.

pub use stormglass_console::minimizing::{
    FailureKind, command_to_continue, minimize_failure, shrink_options,
};
pub(crate) use stormglass_console::minimizing::{
    MinimizedRun, Minimizer, announcement, check_to_minimize, minimize,
};
