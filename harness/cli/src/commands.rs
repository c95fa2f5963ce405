//! The commands. Each has a file with its arguments, which are also its help text, and a method `execute`. To add a command, write its
//! file and register it here.

use std::io::Write;

use clap::Subcommand;

use crate::app::App;
use crate::exit::{ExitStatus, UsageError};

mod alerts;
mod blame;
mod bugs;
#[cfg(feature = "formats")]
mod check;
#[cfg(feature = "report")]
mod compare;
mod explain;
#[cfg(feature = "fleet")]
mod fleet;
mod keep;
mod list;
mod model;
mod new;
mod replay;
mod run;
mod schema;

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
    replay::Replay,
    explain::Explain,
    blame::Blame,
    keep::Keep,
    compare::Compare if "report",
    alerts::Alerts,
    bugs::Bugs,
    fleet::Fleet if "fleet",
    check::Check if "formats",
    model::Model,
    new::New,
    schema::Schema,
    list::List,
}

impl Default for Command {
    /// Without a command, all scenarios run.
    fn default() -> Command {
        Command::Run(run::Run::default())
    }
}
