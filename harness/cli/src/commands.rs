//! The commands. Each has a file with its arguments, which are also its help text, and a method `execute`. To add a command, write its
//! file and register it here.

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

/// Deterministic chaos testing for distributed systems.
///
/// Runs a system in a simulated network, injects faults, and checks what clients saw and what nodes did. The same scenario and seed
/// give the same run on every machine.
#[derive(Debug, Parser)]
#[command(
    version,
    display_name = "stormglass",
    mut_subcommands = crate::file_option::add_to,
    after_help = "Exit codes: 0 as expected, 1 a check was violated or a planted bug was not found, 2 invalid input, \
                  3 undecided or stopped by Ctrl-C or SIGTERM, 141 the output was closed."
)]
pub(crate) struct CommandLine {
    #[command(subcommand)]
    pub(crate) command: Option<Command>,

    /// Use only the scenarios in this folder
    #[arg(long, global = true, value_name = "FOLDER")]
    pub(crate) folder: Option<PathBuf>,
}

/// The table of all commands, in the order of the help text. Without its feature, a command says how to get it.
macro_rules! commands {
    ($($module:ident::$Command:ident $(if $feature:literal)?,)+) => {
        $($(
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
        )?)+

        /// A command with its arguments.
        #[derive(Debug, Subcommand)]
        pub(crate) enum Command {
            $( $Command($module::$Command), )+
        }

        impl Command {
            /// Executes the command, and prints its results to `out`.
            ///
            /// # Errors
            /// If the input is invalid, or the output cannot be written.
            pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
                match self {
                    $( Command::$Command(arguments) => arguments.execute(app, out), )+
                }
            }
        }
    };
}

commands! {
    run::Run,
    hunt::Hunt,
    replay::Replay,
    explain::Explain,
    blame::Blame,
    keep::Keep,
    compare::Compare if "report",
    alerts::Alerts,
    bugs::Bugs,
    fleet::Fleet if "fleet",
    exec::Exec if "programs",
    maelstrom::Maelstrom if "programs",
    check::Check if "formats",
    model::Model,
    init::Init if "setup",
    new::New,
    copy::Copy,
    schema::Schema,
    list::List,
    compose::Compose if "programs",
    unpack::Unpack if "programs",
    doctor::Doctor if "programs",
    completions::Completions if "setup",
}

impl Default for Command {
    /// Without a command, all scenarios run.
    fn default() -> Command {
        Command::Run(run::Run::default())
    }
}
