//! Finds the kept plans of a folder that was renamed. Nothing runs them, and a missing folder is no error.

use std::path::{Path, PathBuf};

use stormglass_files::Source;

use crate::output::count;

/// The first words of a file that `keep` has written.
const TITLE: &str = "# Kept from ";

/// If `folder` has no plans, a sentence for each folder that may be `folder` with another name, and has kept plans that `belong` in it.
pub fn near(folder: &Path, belong: impl Fn(&Path, &Source) -> bool) -> Vec<String> {
    if !plans_in(folder).is_empty() {
        return Vec::new();
    }
    let is_misplaced = |file: &&PathBuf| {
        Source::open(file).is_ok_and(|plan| plan.text.starts_with(TITLE) && belong(file, &plan))
    };
    let sentence = |other: PathBuf| {
        let plans = plans_in(&other).iter().filter(is_misplaced).count();
        (plans > 0).then(|| not_run(&other, plans, &format!("kept plans belong in `{}`", folder.display())))
    };
    renamed(folder).into_iter().filter_map(sentence).collect()
}

/// The sentence that nothing runs the plans at this path.
pub fn not_run(path: &Path, plans: usize, advice: &str) -> String {
    format!("{} in `{}` NOT RUN: {advice}", count(plans, "kept plan"), path.display())
}

/// The TOML files under a folder. One that cannot be read has none.
pub fn plans_in(folder: &Path) -> Vec<PathBuf> {
    super::plans_in(folder).unwrap_or_default()
}

/// The entries of a folder, sorted, except hidden ones, other packages and cargo's builds. The empty path is the working directory.
pub fn entries(folder: &Path) -> Vec<PathBuf> {
    let names =
        Path::new(".").join(folder).read_dir().into_iter().flatten().flatten().map(|it| it.file_name());
    let mut paths: Vec<PathBuf> = names
        .filter(|name| !name.as_encoded_bytes().starts_with(b"."))
        .map(|name| folder.join(name))
        .collect();
    paths.retain(|path| !["Cargo.toml", "CACHEDIR.TAG"].iter().any(|marker| path.join(marker).exists()));
    stormglass_core::numbered::sort_by(&mut paths, Ord::cmp);
    paths
}

/// The paths that differ from `folder` in its own name, or in that of its parent.
fn renamed(folder: &Path) -> Vec<PathBuf> {
    let Some((parent, name)) = folder.parent().zip(folder.file_name()) else { return Vec::new() };
    let other_parents = parent.parent().into_iter().flat_map(entries).filter(|other| other != parent);
    entries(parent).into_iter().chain(other_parents.map(|other| other.join(name))).collect()
}
