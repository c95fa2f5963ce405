//! Judges by its path and its time whether the loss of a file can explain a violation.

use stormglass_core::history::OperationId;
use stormglass_core::trace::{LostChange, SyncState};
use stormglass_core::verdict::Violation;

use super::TracedRun;

/// The parts of the names of files that hold no data of clients.
const AUXILIARY: [&str; 5] = ["lock", "lck", "pid", "sock", "pyc"];
/// Embedded stores write their messages to this file, and their data to files that end with `.log`.
const ENGINE_LOG: &str = "LOG";
const SETTINGS: [&str; 6] = ["xml", "conf", "cfg", "ini", "yaml", "yml"];

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Bearing {
    /// It is a log, or a file that cannot have had the data in question.
    None,
    Possible,
    /// The violation or the log in its evidence names the file.
    Named,
}

/// `shown` are the operations of the story.
pub(super) fn bearing(
    change: &LostChange,
    violation: &Violation,
    shown: &[OperationId],
    run: &TracedRun<'_>,
) -> Bearing {
    // Only the files of an operating system have whole paths.
    let path = &change.path;
    let Some((_, name)) = path.rsplit_once('/').filter(|_| path.starts_with('/')) else {
        return Bearing::Possible;
    };
    let is_named = |line: &String| {
        line.split(|it: char| !it.is_alphanumeric() && !"._-".contains(it))
            .any(|word| word.trim_end_matches('.') == name)
    };
    let is_log = path.starts_with("/var/log/")
        || name == ENGINE_LOG
        || run.vocabulary.logs.iter().any(|it| matches(it, path));
    let has_part = |parts: &[&str]| name.to_ascii_lowercase().split('.').any(|part| parts.contains(&part));
    let first = shown.iter().map(|&id| run.outline.operation(id).invoked.at).min();
    let is_earlier = change.made.zip(first).is_some_and(|((_, made), first)| made < first);
    if violation.operations.is_empty() && violation.evidence.iter().any(is_named) {
        Bearing::Named
    } else if is_log
        || change.sync == SyncState::NotRequested
            && !violation.operations.is_empty()
            && (has_part(&AUXILIARY) || is_earlier && has_part(&SETTINGS))
    {
        Bearing::None
    } else {
        Bearing::Possible
    }
}

/// Whether a pattern names this file or a folder around it.
fn matches(pattern: &str, path: &str) -> bool {
    match pattern.split_once('*') {
        None => path
            .strip_prefix(pattern.trim_end_matches('/'))
            .is_some_and(|rest| rest.is_empty() || rest.starts_with('/')),
        Some((start, rest)) => path.strip_prefix(start).is_some_and(|path| {
            (0..=path.len()).filter_map(|index| path.get(index..)).any(|end| matches(rest, end))
        }),
    }
}
