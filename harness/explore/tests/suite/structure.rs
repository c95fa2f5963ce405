//! The rules for the source of this crate.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// The code of each file without its comments and tests, by the path of its module.
fn modules(folder: &Path, parent: &[String], found: &mut Vec<(Vec<String>, String)>) {
    for path in folder.read_dir().unwrap().map(|entry| entry.unwrap().path()) {
        let name = path.file_stem().unwrap().to_str().unwrap().to_owned();
        let module = if name == "mod" { parent.to_vec() } else { [parent, &[name]].concat() };
        if path.is_dir() {
            modules(&path, &module, found);
            continue;
        }
        let text = std::fs::read_to_string(&path).unwrap();
        let code = text
            .lines()
            .take_while(|line| *line != "#[cfg(test)]")
            .filter(|line| !line.trim_start().starts_with("//"));
        found.push((module, code.collect::<Vec<_>>().join("\n")));
    }
}

fn sources(folder: &str) -> Vec<(Vec<String>, String)> {
    let mut found = Vec::new();
    modules(&Path::new(env!("CARGO_MANIFEST_DIR")).join(folder), &[], &mut found);
    found
}

/// The paths in a module that begin with `crate::` or `super::`, from the root. Each name in braces ends one.
fn imports(module: &[String], code: &str) -> Vec<Vec<String>> {
    let starts = code
        .match_indices("crate::")
        .chain(code.match_indices("super::"))
        .filter(|(at, _)| !code[..*at].ends_with("::") && !code[..*at].ends_with("(in "));
    let mut paths = Vec::new();
    for (at, _) in starts {
        let (mut path, mut rest) = (module.to_vec(), &code[at..]);
        loop {
            let (word, after) =
                rest.split_at(rest.find(|it: char| !it.is_alphanumeric() && it != '_').unwrap());
            match word {
                "crate" => path.clear(),
                "super" => _ = path.pop(),
                "" => {}
                name => path.push(name.to_owned()),
            }
            rest = after;
            let Some(after) = rest.strip_prefix("::") else { break };
            rest = after;
        }
        let names = rest.strip_prefix('{').and_then(|rest| rest.split('}').next()).unwrap_or_default();
        paths.extend(
            names
                .split(',')
                .map(|name| [&path[..], &[name.trim().split(':').next().unwrap().to_owned()]].concat()),
        );
    }
    paths
}

/// At each level, modules can be ordered so that each uses only earlier ones. `compat` has only former names.
#[test]
fn no_modules_import_each_other() {
    let (sources, mut uses) = (sources("src"), BTreeMap::<String, BTreeSet<String>>::new());
    for (module, code) in sources.iter().filter(|(module, _)| module[0] != "compat") {
        for path in imports(module, code).into_iter().filter(|path| path[0] != "compat") {
            let level = module.iter().zip(&path).take_while(|(own, other)| own == other).count();
            if level < module.len().min(path.len())
                && sources.iter().any(|(known, _)| *known == path[..=level])
            {
                uses.entry(module[..=level].join("::")).or_default().insert(path[..=level].join("::"));
            }
        }
    }
    for (later, earlier) in [("run", "prepare"), ("judging", "run"), ("explain", "judging")] {
        assert!(uses[later].contains(earlier), "{later} does not use {earlier}");
    }
    while let Some(leaf) = uses
        .iter()
        .find(|(_, used)| used.iter().all(|it| !uses.contains_key(it)))
        .map(|(name, _)| name.clone())
    {
        uses.remove(&leaf);
    }
    assert!(uses.is_empty(), "these modules are in a cycle, or use one: {uses:#?}");
}

#[test]
fn no_module_names_a_system_or_an_operation() {
    for (module, code) in sources("src") {
        for word in ["programs", "stormglass_core::op", "downcast_ref"] {
            assert!(!code.contains(word), "{} has `{word}`", module.join("::"));
        }
    }
}

#[test]
fn only_the_border_knows_the_reserved_entry_of_params() {
    let crates =
        ["cli", "explore", "files", "kernel", "plan", "programs/system", "report", "stormglass", "subject"];
    let knows = |code: &str| {
        ["without_reserved", "check_unreserved", "compat::reserved", "params.stormglass"]
            .iter()
            .any(|word| code.contains(word))
    };
    let files = crates.iter().flat_map(|name| sources(&format!("../{name}/src")));
    let knowing: BTreeSet<String> =
        files.filter(|(_, code)| knows(code)).map(|(module, _)| module.join("::")).collect();
    // `trigger` only keeps two former paths.
    assert_eq!(Vec::from_iter(knowing), ["compat::reserved", "configure", "trigger"]);
}
