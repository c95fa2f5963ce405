//! The `stormglass` command as a library, for any crate with its own systems.
//!
//! ```no_run
//! use stormglass_cli::{App, Library};
//! use stormglass_explore::Registry;
//!
//! fn main() -> std::process::ExitCode {
//!     let registry = Registry::new(); // .with(linearizable_kv::<MySystem>())
//!     App::new(registry, Library::in_folder("scenarios")).main()
//! }
//! ```
//!
//! Each command is a file in `commands`. Commands share the modules above them in this list, and do not use each other.

// Shared modules have items that only optional commands use. The build with all commands finds those that none uses.
#![cfg_attr(not(feature = "default"), allow(dead_code))]

pub mod exit;

mod reserved_stdout;
mod signals;

#[cfg(feature = "fleet")]
pub mod fleet;

pub mod library;
mod app;
mod selection;

pub mod args;

mod new_scenario;
mod system_settings;
mod single_run;
mod side_failure;
pub mod kept;
mod sweep_report;
mod sweeps;
mod containers;
mod file_option;
mod correct_version;
mod slow_build;
#[cfg(feature = "formats")]
mod history_models;

mod commands;
mod suggestions;
mod help;
mod version;
mod command_line;
#[doc(hidden)]
pub mod plain_test;

use stormglass_runner::{files, html_page, invocation, minimizing, output, plan_file, progress, stop};

pub use app::App;
pub use library::Library;
pub use reserved_stdout::ReservedStdout;
pub use stormglass_runner::watchdog::start_watchdog;
