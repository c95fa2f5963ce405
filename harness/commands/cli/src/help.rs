//! Arranges the help: the commands by task, the global options last, and the examples as command lines that can be copied.
//!
//! The `after_help` of a command lists its examples. A line that begins with `#` explains the next one, which has the arguments.

use clap::{Arg, ArgAction, Command};

use crate::commands::TASKS;
use crate::invocation::Caller;

const EXIT_CODES: &str = "  0    Everything was as expected.
  1    A check was violated, or a planted bug was not found.
  2    The command line or a file is invalid.
  3    The verdict is undecided, or Ctrl-C or SIGTERM stopped the command.
  141  The output was closed.";

/// Completes the help of the command and of all its subcommands.
pub(crate) fn arrange(command: Command, caller: &Caller) -> Command {
    let flag = |name: &'static str, short, action| {
        Arg::new(name).long(name).short(short).action(action).help_heading("Global options")
    };
    let help = flag("help", 'h', ArgAction::Help).help("Print the help. `-h` prints a summary of it");
    let version =
        flag("version", 'V', ArgAction::Version).help("Print the version, the commit and the build");
    let template = format!(
        "{{about-with-newline}}\n{{usage-heading}} {{usage}}\n\n{}{}\n{{options}}{{after-help}}\n\n{}\n{EXIT_CODES}",
        commands_by_task(&command),
        heading(&command, "Global options"),
        heading(&command, "Exit codes"),
    );
    with_examples(command, caller)
        .disable_help_flag(true)
        .disable_version_flag(true)
        .args([help.global(true), version])
        .help_template(template)
}

/// Clap can show subcommands only as one list.
fn commands_by_task(command: &Command) -> String {
    let width = command.get_subcommands().map(|it| it.get_name().len()).max().unwrap_or_default();
    let literal = command.get_styles().get_literal();
    let mut text = String::new();
    for (task, names) in TASKS {
        text += &format!("{}\n", heading(command, &format!("Commands to {task}")));
        for name in *names {
            let about = command.find_subcommand(name).and_then(Command::get_about);
            let about = about.expect("each command has the name of its module, and a description");
            text += &format!("  {literal}{name:<width$}{literal:#}  {about}\n");
        }
        text.push('\n');
    }
    text
}

fn with_examples(command: Command, caller: &Caller) -> Command {
    let command = command.mut_subcommands(|it| with_examples(it, caller));
    let mut text = String::new();
    for line in example_lines(&command) {
        text += &match line.starts_with('#') {
            true => format!("\n\n  {line}"),
            false => format!("\n  {}", caller.line(&line)),
        };
    }
    match text.strip_prefix('\n') {
        Some(text) => {
            let examples = heading(&command, "Examples") + text;
            command.after_help(examples)
        }
        None => command,
    }
}

fn example_lines(command: &Command) -> Vec<String> {
    let text = command.get_after_help().map(ToString::to_string).unwrap_or_default();
    text.trim().lines().map(|line| line.trim().to_owned()).collect()
}

fn heading(command: &Command, title: &str) -> String {
    let style = command.get_styles().get_header();
    format!("{style}{title}:{style:#}")
}

#[cfg(all(test, feature = "default"))]
mod tests {
    use std::ffi::OsString;

    use clap::CommandFactory;
    use clap::error::ErrorKind;

    use super::*;
    use crate::commands::CommandLine;
    use crate::file_option;

    /// The command and all its subcommands, each with the words that select it.
    fn all(command: &Command, words: &str) -> Vec<(String, Command)> {
        let inner = command.get_subcommands().flat_map(|it| all(it, &format!("{words}{} ", it.get_name())));
        inner.chain([(words.to_owned(), command.clone())]).collect()
    }

    #[test]
    fn every_command_has_examples_that_the_parser_accepts() {
        let parser = arrange(CommandLine::command(), &Caller::Command("stormglass".to_owned()));
        parser.clone().debug_assert();
        for (start, command) in all(&CommandLine::command(), "") {
            let lines = example_lines(&command);
            assert!(!lines.is_empty(), "`{start}` has no example");
            for example in lines.chunks(2) {
                let [comment, line] = example else { panic!("{example:?} is incomplete") };
                assert!(comment.starts_with("# ") && format!("{line} ").starts_with(&start), "{example:?}");
                let words = shlex::split(&format!("stormglass {line}")).unwrap();
                let words = file_option::replace(&parser, words.into_iter().map(OsString::from).collect());
                if let Err(error) = parser.clone().try_get_matches_from(words.unwrap()) {
                    assert_eq!(error.kind(), ErrorKind::DisplayHelp, "{line}: {error}");
                }
            }
        }
    }

    #[test]
    fn only_a_few_options_go_without_a_heading() {
        for (start, command) in all(&CommandLine::command(), "") {
            let options =
                Vec::from_iter(command.get_arguments().filter(|it| !it.is_positional() && !it.is_hide_set()));
            let loose = options.iter().find(|it| it.get_help_heading().is_none());
            assert!(options.len() <= 3 || loose.is_none(), "`{start}`: {loose:?} needs a `help_heading`");
        }
    }

    /// The list of commands is not wrapped.
    #[test]
    fn the_summary_of_each_command_fits_into_a_line() {
        let list = clap::builder::StyledStr::from(commands_by_task(&CommandLine::command())).to_string();
        assert_eq!(list.lines().find(|line| line.chars().count() > 100), None);
    }
}
