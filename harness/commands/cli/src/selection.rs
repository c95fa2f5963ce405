//! Finds systems, scenarios and planted bugs by the words that the user typed.

use std::ops::Range;
use std::path::{Path, absolute};

use glob::Pattern;
use stormglass_core::bug::Bug;
use stormglass_core::facts::Facts;
use stormglass_core::finding::UNTESTED;
use stormglass_explore::Subject;
use stormglass_explore::report::ALERTS;
use stormglass_plan::problem::nearest;
use stormglass_plan::scenario::KnownFailure;
use stormglass_plan::scenario::Scenario;
use stormglass_runner::alerts::{AlertCheck, INSTALL, needs_promtool};

use crate::app::App;
use crate::exit::UsageError;
use crate::library::Loaded;
use crate::library::{LeftOut, is_path, is_pattern, is_toml, no_scenario};
use crate::output::notice;

impl App {
    /// What the system of a scenario states about itself.
    pub(crate) fn facts_of(&self, scenario: &Scenario) -> Facts {
        self.registry.get(&scenario.system).map(|it| it.facts).unwrap_or_default()
    }

    /// The real files that the runs of a scenario read, if they read any.
    pub(crate) fn real_files_of(
        &self,
        scenario: &Scenario,
    ) -> Option<&'static dyn stormglass_explore::real_files::RealFiles> {
        self.registry.get(&scenario.system)?.programs.real_files()
    }

    /// The system with this name.
    ///
    /// # Errors
    /// If there is none. The error suggests the most similar name.
    pub(crate) fn system(&self, name: &str) -> Result<&Subject, UsageError> {
        self.registry.get(name).ok_or_else(|| {
            let names = self.registry.names();
            let help = nearest(name, &names).map_or_else(
                || format!("the systems are {}", names.join(", ")),
                |word| format!("did you mean `{word}`?"),
            );
            UsageError::new(format!("there is no system `{name}`; {help}"))
        })
    }

    /// The scenarios that match the words, without duplicates; all scenarios if there are no words.
    ///
    /// # Errors
    /// If a word matches none.
    pub(crate) fn scenarios(&self, words: &[String]) -> Result<Vec<String>, UsageError> {
        let mut names = if words.is_empty() { self.library.names()? } else { Vec::new() };
        for word in words {
            for name in self.select(word)? {
                if !names.contains(&name) {
                    names.push(name);
                }
            }
        }
        self.announce_shipped(&names)?;
        Ok(names)
    }

    /// The same for a command whose exit code stands for the project.
    ///
    /// # Errors
    /// Also if the words would match a file that cannot run.
    pub(crate) fn scenarios_to_test(&self, words: &[String]) -> Result<Vec<String>, UsageError> {
        match self.left_out(words).first() {
            Some(file) => Err(UsageError::new(file.to_string())),
            None => self.scenarios(words),
        }
    }

    /// A shipped scenario must not pass in the place of a file that the project has lost. Only an example of a planted bug, or one of another group than
    /// those of the project, can be meant, and not if its report `is_for_ci`.
    ///
    /// # Errors
    /// If one of these scenarios may be such a substitute.
    pub(crate) fn reject_substitutes(&self, names: &[String], is_for_ci: bool) -> Result<(), UsageError> {
        let own = self.library.own_names().unwrap_or_default();
        let group = |name: &str| name.split('/').next().map(str::to_owned);
        let is_substitute = |name: &&String| {
            self.library.is_shipped(name)
                && own.iter().any(|it| is_for_ci || group(it) == group(name) && !name.contains("/bug-"))
        };
        let Some(name) = names.iter().find(is_substitute) else { return Ok(()) };
        let (folder, copy) = (self.library.folder().display(), self.line(&format!("copy {name}")));
        let why = "the shipped one would test nothing of your project";
        Err(UsageError::new(format!(
            "`{folder}` has no scenario `{name}`, and {why}; to use that, run `{copy}`"
        )))
    }

    /// Accepts that these seeds do not test the alerts of a scenario, if the command line has chosen that or the scenario is a shipped one.
    ///
    /// # Errors
    /// If a scenario of the project has alerts, and `promtool` is missing.
    pub(crate) fn settle_alerts(
        &self,
        loaded: &mut Loaded,
        engine: &str,
        seeds: &Range<u64>,
    ) -> Result<(), UsageError> {
        let Some(why) = AlertCheck::why_unchecked(&loaded.scenario, engine, seeds) else { return Ok(()) };
        let scenario = &mut loaded.scenario;
        let is_accepted = scenario
            .known
            .iter()
            .any(|it| (&it.check[..], it.finding.as_deref()) == (UNTESTED, Some(ALERTS)));
        if why == INSTALL && !is_accepted && !self.library.is_original(&scenario.name) {
            return Err(UsageError::new(format!("`{}` tests alerting rules, but {why}", scenario.name)));
        }
        if !is_accepted && !needs_promtool(scenario) {
            scenario.known.push(KnownFailure::of(UNTESTED, ALERTS, why));
        }
        Ok(())
    }

    /// The files that the words would match if they were scenarios; all such files if there are no words.
    pub(crate) fn left_out(&self, words: &[String]) -> Vec<LeftOut> {
        // The path of a file selects nothing else, so the folder need not be read.
        if !words.is_empty() && words.iter().all(|word| is_path(word)) {
            return Vec::new();
        }
        let relative = |word: &String| {
            self.library.folders().find_map(|folder| inside(folder, word)).unwrap_or_else(|| word.clone())
        };
        let words = Vec::from_iter(words.iter().map(relative));
        let matches = |name: &str, word: &String| !chosen(&[name.to_owned()], word).is_empty();
        self.library.left_out_among(&|name| words.is_empty() || words.iter().any(|word| matches(name, word)))
    }

    /// Prints a note for each of [these files](App::left_out).
    pub(crate) fn note_left_out(&self, words: &[String]) {
        self.left_out(words).iter().for_each(|file| notice(&format!("note: {file}")));
    }

    /// A note that names the scenarios which a command skips if there are no words.
    pub(crate) fn skipped(&self, words: &[String]) -> Option<String> {
        let skipped = if words.is_empty() { self.library.skipped() } else { Vec::new() };
        let why = "because their programs may be missing; they run when they are named";
        (!skipped.is_empty())
            .then(|| format!("note: these scenarios were skipped, {why}: {}", skipped.join(", ")))
    }

    /// Says which of these scenarios are shipped, so that their results are not taken for those of the user's files.
    ///
    /// # Errors
    /// If the current folder has a file for one of them: the command was probably started in the wrong folder.
    pub(crate) fn announce_shipped(&self, names: &[String]) -> Result<(), UsageError> {
        let shipped: Vec<&String> = names.iter().filter(|name| self.library.is_shipped(name)).collect();
        let folder = self.library.folder().display();
        if let Some(name) = shipped.iter().find(|name| Path::new(&format!("{name}.toml")).is_file()) {
            return Err(UsageError::new(format!(
                "`{name}` is a shipped scenario, and your file `{name}.toml` is outside the folder `{folder}`; add `--folder .` to use it"
            )));
        }
        match shipped[..] {
            [] => {}
            [name] => notice(&format!("note: `{name}` is a shipped scenario, not a file in `{folder}`")),
            _ => notice(&format!(
                "note: {} scenarios are shipped ones, not files in `{folder}`",
                shipped.len()
            )),
        }
        Ok(())
    }

    /// The scenarios that match a word: a name, the path of a file, a folder or system (`raft`), or a pattern (`raft/bug-*`).
    /// Shipped scenarios match only if none of the user's does.
    ///
    /// # Errors
    /// If there are none.
    pub(crate) fn select(&self, word: &str) -> Result<Vec<String>, UsageError> {
        let is_file = is_path(word);
        let own = match self.library.own_names() {
            _ if is_toml(word) => return Ok(vec![word.to_owned()]),
            Err(_) if is_file => return Ok(vec![word.to_owned()]),
            own => self.matching(&own?, word)?,
        };
        if own.is_empty() { self.select_with_shipped(word) } else { Ok(own) }
    }

    /// As [`App::select`], but shipped scenarios also match next to those of the user.
    pub(crate) fn select_with_shipped(&self, word: &str) -> Result<Vec<String>, UsageError> {
        if is_toml(word) || is_path(word) {
            return self.select(word);
        }
        let names = self.library.names_with_shipped()?;
        match self.matching(&names, word)? {
            found if !found.is_empty() => Ok(found),
            _ if self.registry.get(word).is_none() => Err(no_scenario(word, &names, &self.registry)),
            _ => Err(UsageError::new(format!(
                "the system `{word}` has no scenario; create one with `new {word}/mine`"
            ))),
        }
    }

    /// The `names` that match a word, or else the word itself if it is a file.
    fn matching(&self, names: &[String], word: &str) -> Result<Vec<String>, UsageError> {
        // Shells complete the path `scenarios/raft`, which means the files of `raft`.
        let mut chosen = match self.library.folders().find_map(|folder| inside(folder, word)) {
            Some(inside) => chosen(&self.library.own_names()?, &inside),
            None => chosen(names, word),
        };
        // A pattern for all folders does not name a scenario whose program may be missing.
        if word.starts_with('*') {
            chosen.retain(|name| !self.library.is_skipped(name));
        }
        if chosen.is_empty() && is_path(word) {
            chosen.push(word.to_owned());
        }
        if chosen.is_empty() && self.registry.get(word).is_some() {
            for name in names {
                if self.library.load(name, &self.registry)?.scenario.system == word {
                    chosen.push(name.clone());
                }
            }
        }
        Ok(chosen)
    }

    /// The only scenario that matches a word.
    ///
    /// # Errors
    /// If there is none, or more than one.
    pub(crate) fn scenario(&self, word: &str) -> Result<String, UsageError> {
        let mut names = self.scenarios(&[word.to_owned()])?;
        match (names.pop(), &names[..]) {
            (Some(only), []) => Ok(only),
            (last, others) => Err(UsageError::new(format!(
                "`{word}` matches {} scenarios, but this command needs one: {}",
                others.len() + 1,
                others.iter().chain(&last).map(String::as_str).collect::<Vec<_>>().join(", ")
            ))),
        }
    }

    /// The planted bugs that match the words, each with its system; all bugs if there are no words. A word is a system (`raft`), a
    /// bug (`raft/no-dedupe`), or a pattern (`raft/read-*`).
    ///
    /// # Errors
    /// If a word matches none.
    pub(crate) fn bugs(&self, words: &[String]) -> Result<Vec<(&Subject, &'static Bug)>, UsageError> {
        let subjects = self.registry.subjects();
        let mut all: Vec<(&Subject, &Bug)> =
            subjects.flat_map(|subject| subject.bugs.iter().map(move |bug| (subject, bug))).collect();
        if words.is_empty() {
            return Ok(all);
        }
        let name = |(subject, bug): &(&Subject, &Bug)| format!("{}/{}", subject.name, bug.name);
        let names: Vec<String> = all.iter().map(name).collect();
        let mut wanted = Vec::new();
        for word in words {
            let chosen = chosen(&names, word);
            if chosen.is_empty() && !word.contains('/') {
                // A system without planted bugs is valid.
                self.system(word)?;
            } else if chosen.is_empty() {
                let known: Vec<&str> = names.iter().map(String::as_str).collect();
                let help = nearest(word, &known).map_or("`list bugs` shows all of them".to_owned(), |word| {
                    format!("did you mean `{word}`?")
                });
                return Err(UsageError::new(format!("there is no planted bug `{word}`; {help}")));
            }
            wanted.extend(chosen);
        }
        all.retain(|bug| wanted.contains(&name(bug)));
        Ok(all)
    }
}

/// The path of `word` relative to `folder`, if it is inside.
fn inside(folder: &Path, word: &str) -> Option<String> {
    let path = absolute(word).ok()?;
    let inside = path.strip_prefix(absolute(folder).ok()?).ok()?;
    Some(inside.to_str()?.replace('\\', "/"))
}

/// The `names` that match a word: a name, a folder, or a pattern.
fn chosen(names: &[String], word: &str) -> Vec<String> {
    if names.iter().any(|name| name == word) {
        return vec![word.to_owned()];
    }
    let folder = format!("{}/", word.trim_end_matches('/'));
    let pattern = Pattern::new(word).ok().filter(|_| is_pattern(word));
    let wanted = |name: &&String| match &pattern {
        Some(pattern) => pattern.matches(name),
        None => name.starts_with(&folder),
    };
    names.iter().filter(wanted).cloned().collect()
}
