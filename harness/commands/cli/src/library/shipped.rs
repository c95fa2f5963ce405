//! Scenarios and the files that they name, compiled into the program.

use stormglass_files::Source;
use stormglass_files::composed::sibling;

/// Pairs of a path, such as `raft/storm.toml`, and the text of that file.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Shipped(pub(super) &'static [(&'static str, &'static str)]);

impl Shipped {
    /// The names of the scenarios.
    pub(crate) fn names(self) -> Vec<String> {
        let mut names: Vec<String> =
            self.0.iter().filter_map(|(path, _)| path.strip_suffix(".toml")).map(str::to_owned).collect();
        names.sort();
        names
    }

    /// The text of the scenario with this name.
    pub(crate) fn scenario(self, name: &str) -> Option<&'static str> {
        self.file(&format!("{name}.toml"))
    }

    /// The text of a file in the folder of a scenario.
    pub(crate) fn beside(self, scenario: &str, file: &str) -> Option<&'static str> {
        self.file(&sibling(scenario, file))
    }

    /// The file at this path, with its name for error messages.
    pub(super) fn source(self, path: &str) -> Option<Source> {
        let name = format!("{} (shipped)", path.strip_suffix(".toml").unwrap_or(path));
        Source::from_bytes(name, self.file(path)?.into()).ok()
    }

    fn file(self, wanted: &str) -> Option<&'static str> {
        self.0.iter().find(|(path, _)| *path == wanted).map(|(_, text)| *text)
    }
}
