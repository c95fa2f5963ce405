//! All files of a project as one tree: the named one, its override, and those in `include` and `extends`.

use std::path::{Path, PathBuf};
use std::rc::Rc;

use stormglass_files::internal::variables::expansion::{Expansion, Variables};
use stormglass_files::internal::variables::{Sources, dotenv};
use stormglass_files::{Diagnostics, Source};
use stormglass_plan::problem::Problem;

use crate::keys::{self, Notes};
use crate::node::{File, Node, Result, Value, cleaned, portable};
use crate::variables::{Scope, expand};
use crate::{forms, yaml};

/// A file can name others any number of times, and so can each of those.
const MOST_FILES: usize = 1_000;
const LONGEST_CHAIN: usize = 32;
const NAME: &str = "COMPOSE_PROJECT_NAME";
const SECTIONS: [&str; 5] = ["services", "volumes", "networks", "secrets", "configs"];

pub(crate) struct Project {
    pub(crate) name: String,
    pub(crate) root: Node,
    /// Those of the environment, and of `.env`.
    pub(crate) variables: Scope,
}

struct Loader<'n> {
    notes: &'n mut Notes,
    files: usize,
}

impl Project {
    pub(crate) fn load(path: &Path, environment: Variables, notes: &mut Notes) -> Result<Project> {
        let whole = cleaned(&std::path::absolute(path).unwrap_or_else(|_| path.to_owned()));
        let (folder, mut loader) = (whole.with_file_name(""), Loader { notes, files: 0 });
        let outer = Scope { values: environment, sources: Sources::default() };
        let mut variables = loader.variables(None, &folder, outer, None)?;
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
        let name =
            [variables.values.get(NAME).map(String::as_str), written.as_ref().map(Node::name), Some(&usual)]
                .into_iter()
                .flatten()
                .map(sanitized);
        let name = { name }.find(|it| !it.is_empty()).unwrap_or_else(|| "compose".to_owned());
        variables.sources.project = Some(name.clone());
        variables.values.insert(NAME.to_owned(), name.clone());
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
    /// Adds the variables of the `named` files, or else of `.env` in the folder. Those of `outer` have the last word.
    fn variables(
        &mut self,
        named: Option<Vec<PathBuf>>,
        folder: &Path,
        mut outer: Scope,
        at: Option<&Node>,
    ) -> Result<Scope> {
        let (is_required, mut values) = (named.is_some(), Variables::new());
        let files = named.unwrap_or_else(|| vec![folder.join(".env")]);
        for file in files.iter().filter(|file| is_required || file.is_file()) {
            dotenv::read(&open(file, at)?, false, &outer.values, &mut values, &mut self.notes.unset)?;
        }
        values.extend(outer.values);
        outer.sources.dotenv.push(files.iter().map(|file| portable(file)).collect());
        outer.sources.dotenv.dedup();
        Ok(Scope { values, sources: outer.sources })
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

    fn expand(&mut self, node: &mut Node, variables: &Scope) -> Result<()> {
        let lookup = &|name: &str| variables.values.get(name).cloned();
        expand(node, &mut Expansion { lookup, unset: &mut self.notes.unset }, &variables.sources)
    }

    fn prepare(&mut self, document: &mut Node, variables: &Scope) -> Result<()> {
        self.expand(document, variables)?;
        keys::check(document, &keys::TOP, "", self.notes)?;
        document.entries_of("services")?;
        services_mut(document).try_for_each(|(_, service)| forms::lengthen(service))
    }

    /// There is at least one document.
    fn merged(&mut self, documents: Vec<Node>, variables: &Scope, depth: usize) -> Result<Node> {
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

    fn include(&mut self, item: &Node, outer: &Scope, depth: usize) -> Result<Node> {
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
        let files = item.get("env_file").map(list).transpose()?;
        let (variables, mut documents) =
            (self.variables(files, &folder, outer.clone(), Some(item))?, Vec::new());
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
        variables: &Scope,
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

/// Reads a text file, which the node `at` has named.
pub(crate) fn open(path: &Path, at: Option<&Node>) -> Result<Source> {
    let name = portable(path);
    let error = |why: String| match at {
        Some(at) => at.error(format!("`{name}` cannot be read: {why}")),
        None => Diagnostics::from(
            Source::new(&name, "").at(0..0, &Problem::new("", format!("the file cannot be read: {why}"))),
        ),
    };
    Source::from_bytes(&name, dotenv::bytes_of(path).map_err(error)?)
}

fn sanitized(name: &str) -> String {
    name.to_ascii_lowercase()
        .replace(|it: char| !it.is_ascii_alphanumeric() && !"-_".contains(it), "")
        .trim_start_matches(['-', '_'])
        .to_owned()
}
