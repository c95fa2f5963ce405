//! The commands. Each has a file with its arguments, which are also its help text, and a method `execute`. To add a command, write its
//! file and register it here. Its `after_help` lists its examples, in the form that the module `help` describes.

use std::io::Write;
use std::path::PathBuf;

use clap::{Parser, Subcommand};

use crate::app::App;
use crate::exit::{ExitStatus, UsageError};

mod alerts;
mod blame;
mod bugs;
#[cfg(feature = "formats")]
mod check;
#[cfg(feature = "report")]
mod compare;
#[cfg(feature = "setup")]
mod completions;
#[cfg(feature = "programs")]
mod compose;
mod copy;
#[cfg(feature = "programs")]
mod doctor;
#[cfg(feature = "programs")]
mod exec;
mod explain;
#[cfg(feature = "fleet")]
mod fleet;
mod hunt;
#[cfg(feature = "setup")]
mod init;
mod keep;
mod list;
#[cfg(feature = "programs")]
mod maelstrom;
mod model;
mod new;
mod replay;
mod run;
mod schema;
#[cfg(feature = "programs")]
mod unpack;

/// Stormglass tests distributed systems in a deterministic simulation
///
/// It runs a system in a simulated network, injects faults, and checks what the clients saw and what the nodes did. The same build repeats
/// a run exactly from its scenario and seed. A run of real programs also depends on their files, and may differ on another computer.
///
/// Without a command, it does the same as `run`.
#[derive(Debug, Parser)]
#[command(version, display_name = "stormglass", mut_subcommands = crate::file_option::add_to)]
#[command(after_help = "
    # Run 500 seeds of a shipped scenario.
    run raft/storm --seeds 500
    # Test the services of a Compose file.
    run compose.yaml
    # Show the options and examples of one command.
    replay --help
")]
pub(crate) struct CommandLine {
    #[command(subcommand)]
    pub(crate) command: Option<Command>,

    /// Use only the scenarios in this folder
    #[arg(long, global = true, value_name = "FOLDER", help_heading = "Global options")]
    pub(crate) folder: Option<PathBuf>,
}

/// The table of all commands by task, in the order of the help text. Without its feature, a command says how to get it.
macro_rules! commands {
    ($($task:literal { $($module:ident::$Command:ident $(if $feature:literal)?,)+ })+) => {
        /// Each task with the names of its commands.
        pub(crate) const TASKS: &[(&str, &[&str])] = &[$(($task, &[$(stringify!($module)),+])),+];

        $($($(
            #[cfg(not(feature = $feature))]
            mod $module {
                use super::{App, ExitStatus, UsageError, Write};

                #[derive(Debug, clap::Args)]
                #[command(about = concat!("(needs the feature stormglass/", $feature, ")"))]
                pub(crate) struct $Command {
                    #[arg(hide = true, allow_hyphen_values = true)]
                    arguments: Vec<String>,
                }

                impl $Command {
                    pub(crate) fn execute(&self, _: &App, _: &mut dyn Write) -> Result<ExitStatus, UsageError> {
                        Err(UsageError::needs_feature(concat!("`", stringify!($module), "`"), $feature))
                    }
                }
            }
        )?)+)+

        /// A command with its arguments.
        #[derive(Debug, Subcommand)]
        pub(crate) enum Command {
            $($( $Command($module::$Command), )+)+
        }

        impl Command {
            /// Executes the command, and prints its results to `out`.
            ///
            /// # Errors
            /// If the input is invalid, or the output cannot be written.
            pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
                match self {
                    $($( Command::$Command(arguments) => arguments.execute(app, out), )+)+
                }
            }
        }
    };
}

commands! {
    "find failures" {
        run::Run,
        hunt::Hunt,
        fleet::Fleet if "fleet",
        exec::Exec if "programs",
        maelstrom::Maelstrom if "programs",
        check::Check if "formats",
    }
    "understand and keep a failure" {
        replay::Replay,
        blame::Blame,
        explain::Explain,
        keep::Keep,
    }
    "evaluate designs and tests" {
        compare::Compare if "report",
        model::Model,
        alerts::Alerts,
        bugs::Bugs,
    }
    "write scenarios" {
        init::Init if "setup",
        new::New,
        copy::Copy,
        list::List,
        compose::Compose if "programs",
        schema::Schema,
    }
    "prepare this computer" {
        doctor::Doctor if "programs",
        unpack::Unpack if "programs",
        completions::Completions if "setup",
    }
}

impl Default for Command {
    /// Without a command, all scenarios run.
    fn default() -> Command {
        Command::Run(run::Run::default())
    }
}
