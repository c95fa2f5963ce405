//! The command as a value: its systems and its scenarios.

use std::path::Path;

use stormglass_explore::Registry;

use crate::invocation::{TEST_ARGUMENTS, quoted};
use crate::library::Library;

/// The `stormglass` command for a set of systems. Any crate can have its own in a few lines.
pub struct App {
    /// The systems that it can run.
    pub registry: Registry,
    /// Its scenarios.
    pub library: Library,
    called: String,
    /// Whether `called` starts a test, which takes the words from a variable.
    is_test: bool,
    example: Option<String>,
    pub(crate) drill: Option<Drill>,
}

/// A scenario whose first run the tour shows.
pub(crate) struct Drill {
    pub(crate) scenario: String,
    /// Phrases of the events in its timeline.
    pub(crate) milestones: Vec<String>,
}

impl App {
    /// A command with these systems and scenarios.
    #[must_use]
    pub fn new(registry: Registry, library: Library) -> App {
        App { registry, library, called: "stormglass".to_owned(), is_test: false, example: None, drill: None }
    }

    /// The same command, started with these words: `just storms`. They begin every command line that it prints.
    /// [`main`](App::main) finds them itself.
    #[must_use]
    pub fn called_as(self, words: impl Into<String>) -> App {
        App { called: words.into(), ..self }
    }

    /// Sets the scenario whose planted bug `run` explains when it has run all scenarios and each was as expected.
    #[must_use]
    pub fn with_example(self, scenario: impl Into<String>) -> App {
        App { example: Some(scenario.into()), ..self }
    }

    /// Sets the scenario of which `run` shows one passing run, after that example: its faults, its alerts, the events that contain one
    /// of the phrases in `milestones`, and its figures that have bounds.
    #[must_use]
    pub fn with_drill(self, scenario: impl Into<String>, milestones: &[&str]) -> App {
        let milestones = milestones.iter().map(ToString::to_string).collect();
        App { drill: Some(Drill { scenario: scenario.into(), milestones }), ..self }
    }

    /// The same command with the option `--folder`.
    pub(crate) fn in_folder(self, folder: &Path) -> App {
        let called = self.line(&format!("--folder {}", quoted(&folder.to_string_lossy())));
        App { library: self.library.moved_to(folder), called, ..self }
    }

    /// The same command inside the test that these words start.
    pub(crate) fn in_test(self, called: String) -> App {
        App { called, is_test: true, ..self }
    }

    /// The words before the subcommand.
    pub(crate) fn called(&self) -> &str {
        &self.called
    }

    /// The complete command line for a subcommand with its arguments, such as `replay raft/storm --seed 3`.
    pub(crate) fn line(&self, words: &str) -> String {
        match self.is_test {
            true => format!("{TEST_ARGUMENTS}={} {}", quoted(words), self.called),
            false => format!("{} {words}", self.called),
        }
    }

    /// The scenario with the example of a failure.
    pub(crate) fn example(&self) -> Option<&str> {
        self.example.as_deref()
    }
}
