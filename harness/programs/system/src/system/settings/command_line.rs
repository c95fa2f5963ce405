//! A command whose program has been found.

use super::template::Template;

/// A program with its arguments.
#[derive(Default)]
pub(crate) struct CommandLine {
    /// The program as the scenario names it.
    pub(crate) name: String,
    pub(crate) path: String,
    pub(crate) arguments: Vec<Template>,
}

impl CommandLine {
    /// A program of the host, without arguments.
    pub(crate) fn of_path(path: String) -> CommandLine {
        CommandLine { name: path.clone(), path, arguments: Vec::new() }
    }
}
