//! What the `stormglass` command and plain tests share: output, progress, saved failures and kept plans.
//!
//! This crate is a part of `stormglass-cli` and `stormglass-sim`. Its interface may change with any release, except for what they export.

pub mod exit;
pub mod invocation;
pub mod output;
pub mod files;
pub mod seeds;
pub mod stop;
pub mod progress;
pub mod surveying;
pub mod sweeping;
pub mod watchdog;

pub mod plan_file;
pub mod single_run;
pub mod minimizing;
pub mod html_page;
pub mod replay;
pub mod keep;
pub mod kept;

#[cfg(feature = "alerts")]
pub mod alerts;

pub mod test_sweep;
pub mod plain_test;

use stormglass_explore::Registry;

/// The systems of a command or a test, and how it was started.
#[derive(Clone, Copy)]
pub struct Console<'c> {
    /// The systems that it can run.
    pub registry: &'c Registry,
    /// The beginning of the command lines that it prints.
    pub caller: &'c invocation::Caller,
}
