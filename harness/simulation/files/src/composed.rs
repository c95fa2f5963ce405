//! A scenario that consists of several files: its own, the bases that it `extends`, and the files `beside` them.
//!
//! They are joined into one text, which is read like any other scenario. Errors in that text are shown in the file that has the value.

mod bases;
mod beside;
mod places;

use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;
use toml::Table;

pub(crate) use bases::Extends;

use crate::diagnostic::{Diagnostic, Diagnostics};
use crate::overrides::Override;
use crate::source::Source;

/// Reads a file by its path from the folder of the scenario, or says why that fails.
pub type Reader<'a> = &'a dyn Fn(&str) -> Result<Source, String>;

/// A scenario file together with the files that it names.
#[derive(Clone, Debug)]
pub struct Composed {
    /// The files in which errors are shown: the scenario, then its base, and so on.
    layers: Vec<Source>,
    /// The layers as one text.
    merged: Source,
    /// The same, with the content of the files beside them.
    complete: Source,
    bases: Vec<String>,
    beside: Vec<String>,
}

impl Composed {
    /// Reads the files that a scenario names.
    ///
    /// # Errors
    /// If one of them cannot be read, a file extends itself, or `without` names a key that the base lacks.
    pub fn new(own: Source, read: Reader<'_>) -> Result<Composed, Diagnostics> {
        Composed::with_bases(own, read, read)
    }

    /// The same, but `read_base` reads the files in `extends`. It may translate them from another format.
    #[doc(hidden)]
    pub fn with_bases(own: Source, read_base: Reader<'_>, read: Reader<'_>) -> Result<Composed, Diagnostics> {
        let mut composed = Composed::merge(own, read_base)?;
        composed.add_files_beside(read)?;
        Ok(composed)
    }

    /// The system that a scenario or one of its bases names; `None` if they cannot be read.
    #[must_use]
    pub fn system(own: Source, read: Reader<'_>) -> Option<String> {
        let table: Table = Composed::merge(own, read).ok()?.merged.parse().ok()?;
        Some(table.get("system")?.as_str()?.to_owned())
    }

    /// The scenario with these values. They replace those of the merged files.
    ///
    /// # Errors
    /// If the path of a key does not fit, or names a file that cannot be read.
    pub fn overridden(&self, overrides: &[Override], read: Reader<'_>) -> Result<Composed, Diagnostics> {
        let source = self.merged.overridden(overrides).map_err(|errors| self.relocate_all(errors))?;
        let mut composed = Composed::from(source);
        composed.add_files_beside(read)?;
        Ok(composed)
    }

    /// Reads the scenario, as [`Source::scenario`] does.
    ///
    /// # Errors
    /// If it is invalid.
    pub fn scenario(&self, systems: &[&str]) -> Result<Scenario, Diagnostics> {
        self.complete.scenario(systems).map_err(|errors| self.relocate_all(errors))
    }

    /// Shows a problem in the file that has the value.
    #[must_use]
    pub fn diagnose(&self, problem: &Problem) -> Diagnostic {
        self.relocate(self.complete.diagnose(problem))
    }

    /// Shows each conflict of settings in the file that has its value, as [`Source::diagnose_each`] does.
    #[must_use]
    pub fn diagnose_each(&self, problem: &Problem) -> Diagnostics {
        self.relocate_all(self.complete.diagnose_each(problem))
    }

    /// The name of the scenario's own file.
    #[must_use]
    pub fn file(&self) -> &str {
        &self.merged.file
    }

    /// The paths of its bases from the folder of the scenario, the nearest first.
    #[must_use]
    pub fn bases(&self) -> &[String] {
        &self.bases
    }

    /// The paths of the files that the scenario or a base names with `beside`, from the folder of the scenario.
    #[must_use]
    pub fn beside(&self) -> &[String] {
        &self.beside
    }

    /// Merges a scenario with its bases.
    fn merge(own: Source, read: Reader<'_>) -> Result<Composed, Diagnostics> {
        // Most files need not be parsed here.
        if !["extends", "without", "beside"].iter().any(|key| own.text.contains(key)) {
            return Ok(own.into());
        }
        let mut chain = bases::chain(own.clone(), read)?;
        let mut beside: Vec<String> =
            chain.iter_mut().flat_map(|layer| beside::rebase(&mut layer.table, &layer.path)).collect();
        beside.sort();
        beside.dedup();
        let merged = match chain.len() {
            1 => own,
            _ => Source::new(own.file, bases::merge(&chain)?.to_string()),
        };
        Ok(Composed {
            bases: chain[1..].iter().map(|layer| layer.path.clone()).collect(),
            layers: chain.into_iter().map(|layer| layer.source).collect(),
            beside,
            ..merged.into()
        })
    }

    fn add_files_beside(&mut self, read: Reader<'_>) -> Result<(), Diagnostics> {
        if self.merged.text.contains("beside") {
            let mut table: Table = self.merged.parse()?;
            if beside::insert(&mut table, read).map_err(|problem| self.diagnose(&problem))? > 0 {
                self.complete.text = table.to_string();
            }
        }
        Ok(())
    }

    fn relocate(&self, diagnostic: Diagnostic) -> Diagnostic {
        match diagnostic.text == self.layers[0].text {
            true => diagnostic,
            false => places::relocate(diagnostic, &self.layers),
        }
    }

    fn relocate_all(&self, errors: Diagnostics) -> Diagnostics {
        Diagnostics::new(errors.0.into_iter().map(|error| self.relocate(error)).collect())
    }
}

impl From<Source> for Composed {
    /// A scenario that names no other file.
    fn from(source: Source) -> Composed {
        Composed {
            layers: vec![source.clone()],
            merged: source.clone(),
            complete: source,
            bases: Vec::new(),
            beside: Vec::new(),
        }
    }
}

/// The path of the file that `file` calls `name`, without `.` and needless `..`.
#[must_use]
pub fn sibling(file: &str, name: &str) -> String {
    if name.starts_with('/') {
        return name.to_owned();
    }
    let mut parts: Vec<&str> = file.split('/').collect();
    parts.pop();
    for part in name.split('/') {
        match part {
            "" | "." => {}
            ".." if parts.last().is_some_and(|last| !["", ".."].contains(last)) => drop(parts.pop()),
            part => parts.push(part),
        }
    }
    parts.join("/")
}
