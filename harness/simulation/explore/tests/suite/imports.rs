//! Finds out which modules of a crate use each other. The tests of `stormglass-programs` include this file too.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// The names of a path, from the root of the crate.
type ItemPath = Vec<String>;
/// The code of each module, without its comments and tests.
pub(crate) type Sources = BTreeMap<ItemPath, String>;
/// For each module, those of its siblings that it or one of its submodules uses.
pub(crate) type Uses = BTreeMap<String, BTreeSet<String>>;

/// The modules in a folder, whose path begins at the manifest.
pub(crate) fn sources(folder: &str) -> Sources {
    let mut found = Sources::new();
    read(&Path::new(env!("CARGO_MANIFEST_DIR")).join(folder), &[], &mut found);
    found
}

/// An import counts for the module that defines the item, whichever modules re-export it.
pub(crate) fn uses(sources: &Sources) -> Uses {
    let imports: BTreeMap<_, _> =
        sources.keys().map(|module| (module.clone(), imports(module, sources))).collect();
    let mut uses = Uses::new();
    for (module, own) in &imports {
        let mut used = BTreeSet::new();
        own.iter().for_each(|import| follow(&import.path, &imports, &mut used));
        for path in used {
            let level = module.iter().zip(&path).take_while(|(own, other)| own == other).count();
            if level < module.len().min(path.len()) && sources.contains_key(&path[..=level]) {
                uses.entry(module[..=level].join("::")).or_default().insert(path[..=level].join("::"));
            }
        }
    }
    uses
}

/// The modules that are in a cycle, or use one.
pub(crate) fn cycles(mut uses: Uses) -> Uses {
    while let Some(leaf) =
        uses.keys().find(|&name| uses[name].iter().all(|it| !uses.contains_key(it))).cloned()
    {
        uses.remove(&leaf);
    }
    uses
}

fn read(folder: &Path, parent: &[String], found: &mut Sources) {
    for path in folder.read_dir().unwrap().map(|entry| entry.unwrap().path()) {
        let name = path.file_stem().unwrap().to_str().unwrap().to_owned();
        let module =
            if name == "mod" || name == "lib" { parent.to_vec() } else { [parent, &[name]].concat() };
        if path.is_dir() {
            read(&path, &module, found);
            continue;
        }
        let text = std::fs::read_to_string(&path).unwrap();
        let code = text
            .lines()
            .take_while(|line| *line != "#[cfg(test)]")
            .filter(|line| !line.trim_start().starts_with("//"));
        found.insert(module, code.collect::<Vec<_>>().join("\n"));
    }
}

/// A path into the crate.
struct Import {
    path: ItemPath,
    /// The name that `use` gives it, or `*`.
    name: Option<String>,
}

fn imports(module: &[String], sources: &Sources) -> Vec<Import> {
    let (tokens, mut found) = (tokens(&sources[module]), Vec::new());
    for (at, window) in tokens.windows(3).enumerate() {
        let is_child = || sources.contains_key(&[module, &[window[1].to_owned()]].concat());
        let is_start = window[2] == "::" && window[0] != "::" && !tokens[..=at].ends_with(&["(", "in"]);
        if is_start && (["crate", "super", "self"].contains(&window[1]) || is_child()) {
            tree(&mut &tokens[at + 1..], module.to_vec(), window[0] == "use", &mut found);
        }
    }
    found
}

/// Words, `::` and single other characters.
fn tokens(mut code: &str) -> Vec<&str> {
    let mut tokens = Vec::new();
    while let Some(first) = code.chars().next() {
        let word = code.find(|it: char| !it.is_alphanumeric() && it != '_').unwrap_or(code.len());
        let (token, rest) =
            code.split_at(if code.starts_with("::") { 2 } else { word.max(first.len_utf8()) });
        tokens.push(token);
        code = rest.trim_start();
    }
    tokens
}

/// Reads the rest of a path, which braces can split into several.
fn tree(tokens: &mut &[&str], mut path: ItemPath, is_use: bool, found: &mut Vec<Import>) {
    match *tokens.split_off_first().unwrap() {
        "{" => {
            while !skip(tokens, "}") {
                tree(tokens, path.clone(), is_use, found);
                skip(tokens, ",");
            }
            return;
        }
        "crate" => path.clear(),
        "super" => _ = path.pop(),
        "self" => {}
        name => path.push(name.to_owned()),
    }
    if skip(tokens, "::") {
        return tree(tokens, path, is_use, found);
    }
    let alias = skip(tokens, "as").then(|| (*tokens.split_off_first().unwrap()).to_owned());
    found.push(Import { name: alias.or(path.last().cloned()).filter(|_| is_use), path });
}

fn skip(tokens: &mut &[&str], token: &str) -> bool {
    tokens.first() == Some(&token) && tokens.split_off_first().is_some()
}

/// Adds a path, and those that it can stand for.
fn follow(path: &[String], imports: &BTreeMap<ItemPath, Vec<Import>>, used: &mut BTreeSet<ItemPath>) {
    let depth = (0..=path.len()).rfind(|&depth| imports.contains_key(&path[..depth])).unwrap();
    let (module, item) = path.split_at(depth);
    if !used.insert(path.to_vec()) || item.is_empty() {
        return;
    }
    for Import { path, name } in &imports[module] {
        match name.as_deref() {
            Some("*") => follow(&[&path[..path.len() - 1], &item[..1]].concat(), imports, used),
            Some(name) if item[0] == name || item[0] == "*" => {
                follow(&[path, &item[1..]].concat(), imports, used);
            }
            _ => {}
        }
    }
}
