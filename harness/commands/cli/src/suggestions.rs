//! Adds suggestions to the errors for unknown commands and options.

use clap::builder::StyledStr;
use clap::error::{ContextKind, ContextValue, ErrorKind};
use stormglass_plan::problem::nearest;

use crate::app::App;
use crate::invocation::quoted;

/// Adds a suggestion to an error, if clap has none. `command` contains all subcommands.
pub(crate) fn add_suggestion(app: &App, command: &clap::Command, mut error: clap::Error) -> clap::Error {
    let word_of = |kind| match error.get(kind) {
        Some(ContextValue::String(word)) => Some(word.clone()),
        _ => None,
    };
    let tip = match error.kind() {
        ErrorKind::InvalidSubcommand => {
            word_of(ContextKind::InvalidSubcommand).and_then(|word| suggest_command(app, command, &word))
        }
        ErrorKind::UnknownArgument if error.get(ContextKind::SuggestedArg).is_none() => {
            word_of(ContextKind::InvalidArg).and_then(|option| commands_with(app, command, &option))
        }
        _ => None,
    };
    if let Some(tip) = tip.filter(|_| error.get(ContextKind::SuggestedSubcommand).is_none()) {
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![StyledStr::from(tip)]));
    }
    error
}

/// Suggests `run` for a scenario, a system or a file, and the most similar command for any other word.
fn suggest_command(app: &App, command: &clap::Command, word: &str) -> Option<String> {
    if std::path::Path::new(word).is_file() || app.select(word).is_ok() {
        return Some(format!("to run it: {}", app.line(&format!("run {}", quoted(word)))));
    }
    let names: Vec<&str> = command.get_subcommands().map(clap::Command::get_name).collect();
    nearest(word, &names).map(|name| format!("did you mean `{name}`?"))
}

/// The commands that have this option.
fn commands_with(app: &App, command: &clap::Command, option: &str) -> Option<String> {
    let long = option.strip_prefix("--")?;
    let has_option =
        |command: &&clap::Command| command.get_arguments().any(|option| option.get_long() == Some(long));
    let names: Vec<String> = command
        .get_subcommands()
        .filter(has_option)
        .map(|command| format!("`{}`", app.line(command.get_name())))
        .collect();
    (!names.is_empty()).then(|| format!("`{option}` is an option of {}", names.join(", ")))
}
