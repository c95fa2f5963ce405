//! `completions`: a script with which a shell completes commands and options.

use std::io::Write;

use clap::{Args, CommandFactory};
use clap_complete::Shell;

use super::CommandLine;
use crate::app::App;
use crate::exit::{ExitStatus, UsageError};
use crate::output::print;

/// Print a script with which a shell completes commands and options
#[derive(Debug, Args)]
#[command(after_help = "
    # Print the script for bash.
    completions bash
    # Complete an alias in zsh.
    completions zsh --name storms
")]
pub(crate) struct Completions {
    /// Choose the shell
    shell: Shell,
    /// Complete the program or alias with this name
    #[arg(long, default_value = "stormglass", value_parser = name)]
    name: String,
}

impl Completions {
    pub(crate) fn execute(&self, _app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        // The generator panics if it cannot write.
        let mut script = Vec::new();
        clap_complete::generate(self.shell, &mut CommandLine::command(), &self.name, &mut script);
        print(out, String::from_utf8_lossy(&script).trim_end())?;
        Ok(ExitStatus::Ok)
    }
}

fn name(text: &str) -> Result<String, &'static str> {
    let is_word = |part: &str| !part.is_empty() && part.chars().all(char::is_alphanumeric);
    text.split(['-', '_']).all(is_word).then(|| text.to_owned()).ok_or("use a name such as `shop-storms`")
}
