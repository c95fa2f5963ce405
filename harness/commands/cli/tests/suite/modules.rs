//! The modules of this crate form layers: none uses another that uses it.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

/// Adds the modules that the file or folder uses, by their names at the root of the crate.
fn collect_uses(path: &Path, uses: &mut BTreeSet<String>) {
    if path.is_dir() {
        fs::read_dir(path).unwrap().for_each(|entry| collect_uses(&entry.unwrap().path(), uses));
        return;
    }
    for rest in fs::read_to_string(path).unwrap().split("crate::").skip(1) {
        let end = if rest.starts_with('{') { '}' } else { ':' };
        let names = rest.split([end, ';']).next().unwrap_or_default();
        uses.extend(names.trim_start_matches('{').split(", ").map(str::to_owned));
    }
}

#[test]
fn no_modules_use_each_other() {
    let mut modules: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for entry in fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("src")).unwrap() {
        let path = entry.unwrap().path();
        let module = path.file_stem().unwrap().to_str().unwrap().to_owned();
        let uses = modules.entry(module.clone()).or_default();
        collect_uses(&path, uses);
        uses.remove(&module);
    }
    // Removes modules that use none of the others, until only circles are left.
    while let Some(lowest) =
        modules.iter().find(|(_, uses)| !uses.iter().any(|used| modules.contains_key(used)))
    {
        let lowest = lowest.0.clone();
        modules.remove(&lowest);
    }
    assert!(modules.is_empty(), "these modules use each other: {modules:#?}");
}
