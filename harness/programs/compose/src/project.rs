//! All files of a project as one tree: the named one, its override, and those in `include` and `extends`.

use std::path::{Path, PathBuf};
use std::rc::Rc;

use stormglass_files::{Diagnostics, Source};
use stormglass_plan::problem::Problem;

use crate::keys::{self, Notes};
use crate::node::{File, Node, Result, Value, cleaned, portable};
use crate::variables::{Expansion, Variables};
use crate::{dotenv, forms, yaml};

const LARGEST_FILE: u64 = 4 << 20;
/// A file can name others any number of times, and so can each of those.
const MOST_FILES: usize = 1_000;
const LONGEST_CHAIN: usize = 32;
const NAME: &str = "COMPOSE_PROJECT_NAME";
const SECTIONS: [&str; 5] = ["services", "volumes", "networks", "secrets", "configs"];

pub(crate) struct Project {
    pub(crate) name: String,
    pub(crate) root: Node,
    /// Those of the environment, and of `.env`.
    pub(crate) variables: Variables,
}

struct Loader<'n> {
    notes: &'n mut Notes,
    files: usize,
}

impl Project {
    pub(crate) fn load(path: &Path, environment: Variables, notes: &mut Notes) -> Result<Project> {
        let whole = cleaned(&std::path::absolute(path).unwrap_or_else(|_| path.to_owned()));
        let (folder, mut loader) = (whole.with_file_name(""), Loader { notes, files: 0 });
        let mut variables = loader.variables(
            &Vec::from_iter(Some(folder.join(".env")).filter(|it| it.is_file())),
            environment,
            None,
        )?;
        let mut documents = loader.read(&whole, &folder, None)?;
        let is_usual = whole.file_stem().is_some_and(|stem| stem == "compose" || stem == "docker-compose");
        let overrides = ["override.yml", "override.yaml"].map(|ending| whole.with_extension(ending));
        if let Some(other) = overrides.iter().find(|other| is_usual && other.is_file()) {
            loader.notes.add(format!("{} applies too", portable(other)));
            documents.extend(loader.read(other, &folder, None)?);
        }
        let mut written = documents.iter().rev().find_map(|it| it.get("name")).cloned();
        written.iter_mut().try_for_each(|name| loader.expand(name, &variables))?;
        let usual = folder.file_name().unwrap_or_default().to_string_lossy();
        let name = [variables.get(NAME).map(String::as_str), written.as_ref().map(Node::name), Some(&usual)]
            .into_iter()
            .flatten()
            .map(sanitized);
        let name = { name }.find(|it| !it.is_empty()).unwrap_or_else(|| "compose".to_owned());
        variables.insert(NAME.to_owned(), name.clone());
        let root = loader.merged(documents, &variables, 0)?;
        Ok(Project { name, root, variables })
    }

    /// The entry of a section such as `volumes` that a node names.
    pub(crate) fn declared(&self, section: &str, name: &Node) -> Result<&Node> {
        let all = self.root.entries_of(section)?;
        let missing = || name.error(format!("`{section}` at the top level has no `{}`", name.name()));
        all.iter().find(|(key, _)| key.name() == name.name()).map(|(_, value)| value).ok_or_else(missing)
    }
}

impl Loader<'_> {
    /// The environment has the last word.
    fn variables(
        &mut self,
        files: &[PathBuf],
        environment: Variables,
        at: Option<&Node>,
    ) -> Result<Variables> {
        let mut all = Variables::new();
        for file in files {
            dotenv::read(&open(file, at)?, false, &environment, &mut all, &mut self.notes.unset)?;
        }
        all.extend(environment);
        Ok(all)
    }

    fn read(&mut self, path: &Path, folder: &Path, at: Option<&Node>) -> Result<Vec<Node>> {
        self.files += 1;
        if let Some(at) = at.filter(|_| self.files > MOST_FILES) {
            return Err(at.error(format!("the project reads more than {MOST_FILES} files")));
        }
        let file = Rc::new(File { source: open(path, at)?, folder: folder.to_owned() });
        let mut documents = yaml::documents(&file)?;
        documents.retain(|document| !document.is_null());
        if documents.is_empty() {
            return Err(Diagnostics::from(file.source.at(0..0, &Problem::new("", "the file is empty"))));
        }
        Ok(documents)
    }

    fn expand(&mut self, node: &mut Node, variables: &Variables) -> Result<()> {
        Expansion { lookup: &|name| variables.get(name).cloned(), unset: &mut self.notes.unset }.apply(node)
    }

    fn prepare(&mut self, document: &mut Node, variables: &Variables) -> Result<()> {
        self.expand(document, variables)?;
        keys::check(document, &keys::TOP, "", self.notes)?;
        document.entries_of("services")?;
        services_mut(document).try_for_each(|(_, service)| forms::lengthen(service))
    }

    /// There is at least one document.
    fn merged(&mut self, documents: Vec<Node>, variables: &Variables, depth: usize) -> Result<Node> {
        let mut root = documents[0].with(Value::Map(Vec::new()));
        for mut document in documents {
            self.prepare(&mut document, variables)?;
            for item in document.take("include").as_ref().map_or(Ok(&[][..]), Node::items)? {
                let included = self.include(item, variables, depth)?;
                let sections = SECTIONS.iter().filter_map(|&name| Some((name, included.get(name)?.clone())));
                forms::merge(&mut root, included.with_entries(sections));
            }
            let own = document.clone();
            for (_, service) in services_mut(&mut document) {
                *service = self.extended(service.clone(), &own, variables, 0)?;
            }
            forms::merge(&mut root, document);
        }
        forms::drop_resets(&mut root);
        Ok(root)
    }

    fn include(&mut self, item: &Node, outer: &Variables, depth: usize) -> Result<Node> {
        let list = |node: &Node| {
            if node.as_text().is_some() {
                Ok(vec![node.path()?])
            } else {
                node.items()?.iter().map(Node::path).collect::<Result<Vec<_>>>()
            }
        };
        if item.as_text().is_none() {
            keys::check(item, &keys::INCLUDE, "include.", self.notes)?;
        }
        let paths = list(item.get("path").unwrap_or(item))?;
        let first = paths
            .first()
            .filter(|_| depth < LONGEST_CHAIN)
            .ok_or_else(|| item.error("this names no file, or a file that includes itself"))?;
        let folder =
            item.get("project_directory").map_or_else(|| Ok(first.with_file_name("")), Node::path)?;
        let files = item
            .get("env_file")
            .map_or_else(|| Ok(Vec::from_iter(Some(folder.join(".env")).filter(|it| it.is_file()))), list)?;
        let (variables, mut documents) = (self.variables(&files, outer.clone(), Some(item))?, Vec::new());
        for path in &paths {
            documents.extend(self.read(path, &folder, Some(item))?);
        }
        self.merged(documents, &variables, depth + 1)
    }

    /// A service of `document` together with the one that it extends.
    fn extended(
        &mut self,
        mut service: Node,
        document: &Node,
        variables: &Variables,
        depth: usize,
    ) -> Result<Node> {
        let Some(extends) = service.take("extends").filter(|it| !it.is_null()) else { return Ok(service) };
        let (name, mut other) = (extends.get("service").unwrap_or(&extends), None);
        if let Some(file) = extends.get("file") {
            let path = file.path()?;
            let document = other.insert(self.read(&path, &path.with_file_name(""), Some(file))?.remove(0));
            self.prepare(document, variables)?;
        }
        let document = other.as_ref().unwrap_or(document);
        let base = document
            .get("services")
            .and_then(|all| all.get(name.name()))
            .ok_or_else(|| name.error("there is no such service"))?;
        if depth == LONGEST_CHAIN {
            return Err(name.error("this service extends itself"));
        }
        let mut base = self.extended(base.clone(), document, variables, depth + 1)?;
        forms::merge(&mut base, service);
        Ok(base)
    }
}

fn services_mut(document: &mut Node) -> impl Iterator<Item = &mut (Node, Node)> {
    let services = entries_mut(document).iter_mut().find(|(key, _)| key.name() == "services");
    services.into_iter().flat_map(|(_, services)| entries_mut(services))
}

fn entries_mut(node: &mut Node) -> &mut [(Node, Node)] {
    if let Value::Map(entries) = &mut node.value { entries } else { &mut [] }
}

/// Reads a text file, which the node `at` has named. Editors on Windows can save one as UTF-16.
pub(crate) fn open(path: &Path, at: Option<&Node>) -> Result<Source> {
    let name = portable(path);
    let error = |why: String| match at {
        Some(at) => at.error(format!("`{name}` cannot be read: {why}")),
        None => Diagnostics::from(
            Source::new(&name, "").at(0..0, &Problem::new("", format!("the file cannot be read: {why}"))),
        ),
    };
    let about = path.metadata().map_err(|it| error(it.to_string()))?;
    if !about.is_file() || about.len() > LARGEST_FILE {
        return Err(error(format!("it is no regular file of at most {} MiB", LARGEST_FILE >> 20)));
    }
    let bytes = std::fs::read(path).map_err(|it| error(it.to_string()))?;
    let units = |unit: fn([u8; 2]) -> u16| {
        String::from_utf16_lossy(&Vec::from_iter(bytes.as_chunks().0.iter().copied().map(unit))).into_bytes()
    };
    let bytes = match bytes[..] {
        [0xff, 0xfe, ..] => units(u16::from_le_bytes),
        [0xfe, 0xff, ..] => units(u16::from_be_bytes),
        _ => bytes,
    };
    // Old editors of macOS end lines with a carriage return alone.
    let line_end = if bytes.contains(&b'\n') { b'\r' } else { b'\n' };
    Source::from_bytes(
        &name,
        bytes.into_iter().map(|byte| if byte == b'\r' { line_end } else { byte }).collect(),
    )
}

fn sanitized(name: &str) -> String {
    name.to_ascii_lowercase()
        .replace(|it: char| !it.is_ascii_alphanumeric() && !"-_".contains(it), "")
        .trim_start_matches(['-', '_'])
        .to_owned()
}
