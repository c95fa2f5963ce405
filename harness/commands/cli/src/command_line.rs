//! From the arguments of the process to its exit code.

use std::ffi::OsString;
use std::io::Write;
use std::process::ExitCode;

use clap::{CommandFactory, FromArgMatches};
use stormglass_explore::sweep::WORKER;
use stormglass_runner::output::unmasked;

use crate::app::App;
use crate::commands::{Command, CommandLine};
use crate::exit::{ExitStatus, INVALID_INPUT, UsageError};
use crate::output::{Output, not_printed, notice};
use crate::reserved_stdout::ReservedStdout;
use crate::{file_option, help, invocation, signals, start_watchdog, suggestions, version};

impl App {
    /// Executes the arguments of the process, prints to standard output and standard error, and returns the exit code. What the code
    /// under test prints goes to standard error.
    pub fn main(self) -> ExitCode {
        silence_workers();
        start_watchdog();
        let app = self.called_as(invocation::of_process());
        let parsed = match app.parse(std::env::args_os()) {
            Ok(parsed) => parsed,
            Err(request) if request.kind() == clap::error::ErrorKind::DisplayVersion => {
                // Like the help, the version is printed successfully even if standard output is closed.
                let _ = writeln!(std::io::stdout(), "{}", version::line());
                return ExitCode::SUCCESS;
            }
            Err(help) if !help.use_stderr() => help.exit(),
            Err(error) => return report(&UsageError::new(error.to_string().trim_end())),
        };
        signals::handle_signals();
        crate::progress::show_boots();
        match app.execute(parsed, &mut ReservedStdout::take()) {
            Ok(ExitStatus::Violated) if let Some(&status) = crate::exit::PASSED_ON.get() => status.into(),
            Ok(status) => status.into(),
            Err(error) => report(&error),
        }
    }

    /// Executes these arguments, of which the first is the name of the program. For tests, and for programs that contain the command.
    ///
    /// # Errors
    /// If the input is invalid.
    pub fn call(
        self,
        arguments: impl IntoIterator<Item = impl Into<OsString> + Clone>,
        out: &mut dyn Write,
    ) -> Result<ExitStatus, UsageError> {
        let arguments: Vec<OsString> = arguments.into_iter().map(Into::into).collect();
        let app = match arguments.first() {
            Some(program) => self.called_as(program.to_string_lossy()),
            None => self,
        };
        app.parse_and_execute(arguments, out)
    }

    pub(crate) fn parse_and_execute(
        self,
        arguments: Vec<OsString>,
        out: &mut dyn Write,
    ) -> Result<ExitStatus, UsageError> {
        let parsed = self.parse(arguments).map_err(|error| UsageError::new(error.to_string().trim_end()))?;
        self.execute(parsed, out)
    }

    fn parse(&self, words: impl IntoIterator<Item = OsString>) -> Result<CommandLine, clap::Error> {
        let mut command =
            help::arrange(CommandLine::command().bin_name(self.called()), self.console().caller);
        let words = file_option::replace(&command, Vec::from_iter(words))?;
        let matches = command
            .try_get_matches_from_mut(words)
            .map_err(|error| suggestions::add_suggestion(self, &CommandLine::command(), error))?;
        CommandLine::from_arg_matches(&matches).map_err(|error| error.format(&mut command))
    }

    fn execute(self, parsed: CommandLine, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        let app = match parsed.folder {
            Some(folder) => self.in_folder(&folder),
            None => self,
        };
        let command = parsed.command.unwrap_or_default();
        // These pass on the bytes of another program.
        if matches!(&command, Command::Exec(_))
            || matches!(&command, Command::Replay(it) if it.passes_bytes())
        {
            return command.execute(&app, out);
        }
        let mut out = match &command {
            Command::Compose(_) => unmasked(out),
            Command::Replay(replay) if replay.show_secrets => unmasked(out),
            _ => Output::new(out),
        };
        let result = command.execute(&app, &mut out);
        let flushed = out.flush();
        if out.is_closed() {
            return Ok(ExitStatus::OutputClosed);
        }
        let status = result?;
        flushed.map_err(|error| not_printed(&error))?;
        Ok(status)
    }
}

/// Prints the error and returns its exit code.
fn report(error: &UsageError) -> ExitCode {
    notice(&error.to_string());
    ExitCode::from(INVALID_INPUT)
}

/// Prints no panics of the system under test. They are part of the results, and a sweep would print one for each failing seed.
fn silence_workers() {
    let default = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        if !std::thread::current().name().is_some_and(|name| name.starts_with(WORKER)) {
            default(panic);
        }
    }));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_arguments_of_all_commands_are_consistent() {
        CommandLine::command().debug_assert();
    }
}
