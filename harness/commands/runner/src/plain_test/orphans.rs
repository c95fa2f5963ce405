//! Finds kept plans that no plain test runs, because a test, its file or its folder of plans was renamed.
//!
//! A process may run any subset of the tests, so it does not matter which ones run. The program of the current test lists its tests. For other
//! programs, and for scenarios that have their own name, the source files of the package are the only evidence.

use std::cell::LazyCell;
use std::path::Path;
use std::process::{self, Command, Stdio};
use std::{env, fs};

use stormglass_files::Source;

use super::{KEPT, test_name};
use crate::files::stem;
use crate::invocation::{targets_named, test_binary};
use crate::kept::misplaced::{self, entries, not_run, plans_in};
use crate::plan_file::is_toml;

/// It is set in a process that was started only to list its tests.
const LISTING: &str = "STORMGLASS_LISTING";

/// The shortest fixed text with which a format string counts as the origin of a name.
const MIN_FIXED_TEXT: usize = 3;

/// A sentence for each entry of the folder of kept plans that belongs to no test.
pub(super) fn all() -> Vec<String> {
    if env::var_os(LISTING).is_some() {
        // This program has its own `main`, which ignores `--list`.
        process::exit(1);
    }
    let (tests, sources) = (LazyCell::new(listed_tests), LazyCell::new(|| sources(Path::new(""))));
    let has_test = |folder: &str| {
        let (target, test) = folder.split_once('.').unwrap_or((folder, ""));
        let is_own = test_binary().is_some_and(|(_, own)| stem(&own) == target);
        let listed = if is_own { tests.as_deref() } else { None };
        // A library and a file in `tests` can have the same name.
        let has_unlisted_tests =
            targets_named(target).is_none_or(|count| count > usize::from(listed.is_some()));
        listed.is_some_and(|tests| tests.iter().any(|name| is_folder_of(test, name)))
            || defines_test(&sources, test)
            || has_unlisted_tests && mentions_test(&sources, test)
            || names_scenario(&sources, folder)
    };
    let orphan = |path: &Path| {
        let name = path.file_name()?.to_string_lossy();
        if path.is_file() {
            return is_toml(&name).then(|| not_run(path, 1, "move the file into the folder of its test"));
        }
        let plans = plans_in(path).len();
        let advice =
            "no test has this name; rename the folder to CRATE.MODULE.TEST after its test, or delete it";
        (plans > 0 && !has_test(&name)).then(|| not_run(path, plans, advice))
    };
    let mut all: Vec<String> = entries(Path::new(KEPT)).iter().filter_map(|path| orphan(path)).collect();
    all.extend(misplaced::near(Path::new(KEPT), is_of_plain_test));
    all
}

/// All tests of this program, also those that are filtered out or ignored; `None` if it cannot list them.
fn listed_tests() -> Option<Vec<String>> {
    let current = test_name()?;
    let mut program = Command::new(env::current_exe().ok()?);
    let output =
        program.args(["--list", "--format", "terse"]).env(LISTING, "1").stdin(Stdio::null()).output();
    let list = String::from_utf8(output.ok()?.stdout).ok()?;
    let tests: Vec<String> =
        list.lines().filter_map(|line| line.strip_suffix(": test")).map(str::to_owned).collect();
    tests.contains(&current).then_some(tests)
}

/// Whether this end of a folder's name is that of the test. Its second `Sim` adds `.2`.
fn is_folder_of(folder: &str, test: &str) -> bool {
    let rest = folder.strip_prefix(&stem(&test.replace("::", "/")));
    rest.is_some_and(|rest| rest.is_empty() || rest.strip_prefix('.').is_some_and(is_number))
}

fn is_number(text: &str) -> bool {
    text.parse::<u32>().is_ok()
}

/// Whether the code has the function of the test, which a feature or a platform may leave out of this program.
fn defines_test(sources: &str, test: &str) -> bool {
    let mut path = test.split('.').filter(|word| !is_number(word));
    path.next_back().is_some_and(|name| sources.contains(&format!("fn {name}(")))
        && path.all(|module| sources.contains(&format!("mod {module}")))
        && sources.contains("#[cfg(")
}

/// Whether the code has a word of the test's path. A macro may have generated the others.
fn mentions_test(sources: &str, test: &str) -> bool {
    let is_inside_word = |char: char| char.is_alphanumeric() || char == '_';
    let is_mentioned = |word: &str| {
        sources.match_indices(word).any(|(at, _)| {
            !sources[..at].ends_with(is_inside_word)
                && !sources[at + word.len()..].starts_with(is_inside_word)
        })
    };
    // The name of a folder escapes capital letters with `~`, so the code spells such a word differently.
    test.split('.')
        .filter(|word| !word.is_empty() && !is_number(word))
        .any(|word| word.contains('~') || is_mentioned(word))
}

/// Whether a string in the code is the name of the folder's scenario, or a format string that can produce it.
fn names_scenario(sources: &str, folder: &str) -> bool {
    sources.split('"').filter(|text| !text.contains('\n')).any(|text| {
        let Some(((start, _), (_, end))) = text.split_once('{').zip(text.rsplit_once('}')) else {
            return stem(text) == folder;
        };
        start.len() + end.len() >= MIN_FIXED_TEXT
            && folder.starts_with(&stem(start))
            && folder.ends_with(&stem(end))
    })
}

/// The code and the scenario files under a folder, without the lines that are comments in Rust.
fn sources(folder: &Path) -> String {
    let mut text = String::new();
    for path in entries(folder) {
        if path.is_dir() && !path.is_symlink() && path != Path::new("snapshots") {
            text += &sources(&path);
        } else if path.extension().is_some_and(|extension| extension == "rs" || extension == "toml") {
            let file = fs::read_to_string(&path).unwrap_or_default();
            text.extend(file.split_inclusive('\n').filter(|line| !line.trim_start().starts_with("//")));
        }
    }
    text
}

/// Only a plain test keeps a plan in a folder with the name of its scenario.
fn is_of_plain_test(file: &Path, plan: &Source) -> bool {
    let Ok(plan) = plan.text.parse::<toml::Table>() else { return false };
    let text = |key: &str| plan.get(key).and_then(toml::Value::as_str).unwrap_or_default();
    text("system") == "sim" || file.parent().is_some_and(|folder| folder.ends_with(stem(text("scenario"))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_test_has_a_folder_for_each_of_its_simulations() {
        assert!(is_folder_of("store.grow", "store::grow") && is_folder_of("store.grow.2", "store::grow"));
        assert!(
            !is_folder_of("store.grows", "store::grow") && !is_folder_of("store.grow.old", "store::grow")
        );
    }

    #[test]
    fn a_name_may_be_written_or_formatted() {
        let code = r#"named("raft/Storm"); format!("lock/{nodes}-nodes"); format!("{a}/{b}");"#;
        assert!(names_scenario(code, &stem("raft/Storm")) && names_scenario(code, "lock.5-nodes"));
        assert!(!names_scenario(code, "raft.calm") && !names_scenario(code, "lock.5-clients"));
    }
}
