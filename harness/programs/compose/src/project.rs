//! All files of a project as one tree: the selected ones, and those in `include` and `extends`.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use crate::keys::{self, Notes};
use crate::merging::{Resets, merge};
use crate::node::{File, Node, Result, Value, portable};
use crate::selection::{Files, Shell};
use crate::size::Size;
use crate::variables::Scope;
use crate::{forms, texts, yaml};

/// A file can name others any number of times, and so can each of those.
const MOST_FILES: usize = 1_000;
const LONGEST_CHAIN: usize = 32;
const NAME: &str = "COMPOSE_PROJECT_NAME";
const SECTIONS: [&str; 5] = ["services", "volumes", "networks", "secrets", "configs"];

pub(crate) struct Project {
    pub(crate) name: String,
    /// The first of its files.
    pub(crate) file: PathBuf,
    pub(crate) root: Node,
    /// Those of the environment, and of `.env`.
    pub(crate) variables: Rc<Scope>,
    pub(crate) size: Size,
}

struct Loader<'n> {
    notes: &'n mut Notes,
    size: &'n Size,
    files: usize,
}

/// The services of a file, as `extends` finds them.
struct Bases {
    services: BTreeMap<String, Node>,
    resets: Resets,
}

/// The files in `extends` that one document has read.
type BasesByFile = BTreeMap<PathBuf, Rc<Bases>>;

impl Project {
    pub(crate) fn load(files: &Files, shell: &Shell<'_>, notes: &mut Notes) -> Result<Project> {
        let size = Size::new();
        let (paths, mut variables) = shell.select(files, &size, notes)?;
        let (folder, mut loader) = (paths[0].with_file_name(""), Loader { notes, size: &size, files: 0 });
        let documents = loader.read(&paths, &folder, None, None)?;
        let mut written = documents.iter().rev().find_map(|it| it.get("name")).cloned();
        written.iter_mut().try_for_each(|name| variables.expand(name, &size, loader.notes))?;
        let usual = folder.file_name().unwrap_or_default().to_string_lossy();
        let names = [variables.get(NAME), written.as_ref().map(Node::name), Some(&usual)];
        let name = names.into_iter().flatten().map(sanitized).find(|it| !it.is_empty());
        let name = name.unwrap_or_else(|| "compose".to_owned());
        variables.sources.project = Some(name.clone());
        variables.values.insert(NAME.to_owned(), name.clone());
        let variables = Rc::new(variables);
        let root = loader.merged(documents, &variables, 0)?;
        let root = root.ok_or_else(|| texts::error(&portable(&paths[0]), "the file is empty"))?;
        Ok(Project { name, file: paths[0].clone(), root, variables, size })
    }

    /// The entry of a section such as `volumes` that a node names.
    pub(crate) fn declared(&self, section: &str, name: &Node) -> Result<&Node> {
        let all = self.root.entries_of(section)?;
        let missing = || name.error(format!("`{section}` at the top level has no `{}`", name.name()));
        all.iter().find(|(key, _)| key.name() == name.name()).map(|(_, value)| value).ok_or_else(missing)
    }
}

impl Loader<'_> {
    /// The documents of these files, whose relative paths begin in `folder`. Included files have variables of their own.
    fn read(
        &mut self,
        paths: &[PathBuf],
        folder: &Path,
        at: Option<&Node>,
        variables: Option<&Rc<Scope>>,
    ) -> Result<Vec<Node>> {
        let mut documents = Vec::new();
        for path in paths {
            let source = texts::yaml(path, at, self.size, self.notes)?;
            let file = Rc::new(File { source, folder: folder.to_owned(), variables: variables.cloned() });
            let own = yaml::documents(&file, self.size)?;
            self.files += own.len().max(1);
            if self.files > MOST_FILES {
                let message = format!("the project reads more than {MOST_FILES} files or documents");
                return Err(
                    at.map_or_else(|| texts::error(&portable(path), &message), |at| at.error(&message))
                );
            }
            documents.extend(own.into_iter().filter(|document| !document.is_null()));
        }
        Ok(documents)
    }

    /// Replaces the variables of a document, and brings it into the long forms.
    fn prepare(&mut self, document: &mut Node, variables: &Scope) -> Result<Resets> {
        let resets = Resets::take(document);
        variables.expand(document, self.size, self.notes)?;
        keys::check(document, &keys::TOP, "", self.notes)?;
        SECTIONS.iter().try_for_each(|section| document.entries_of(section).map(drop))?;
        document
            .entries_of_mut("services")
            .iter_mut()
            .try_for_each(|(_, service)| forms::lengthen(service))?;
        Ok(resets)
    }

    /// `None` if there is no document.
    fn merged(&mut self, documents: Vec<Node>, variables: &Rc<Scope>, depth: usize) -> Result<Option<Node>> {
        let mut root: Option<Node> = None;
        for mut document in documents {
            let resets = self.prepare(&mut document, variables)?;
            for item in document.take("include").as_ref().map_or(Ok(&[][..]), Node::items)? {
                if let Some(included) = self.include(item, variables, depth)? {
                    document = import(included, document, &resets);
                }
            }
            let root = root.get_or_insert_with(|| document.with(Value::Map(Vec::new())));
            resets.apply(root);
            let (own, mut others) = (Bases::of(&document, resets), BasesByFile::new());
            for (name, service) in document.entries_of_mut("services") {
                self.extend((name.name(), service), &own, (&mut others, variables), 0)?;
            }
            merge(root, document);
        }
        Ok(root)
    }

    fn include(&mut self, item: &Node, outer: &Rc<Scope>, depth: usize) -> Result<Option<Node>> {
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
        let mut variables = Scope::inside(outer);
        match item.get("env_file").map(list).transpose()?.filter(|files| !files.is_empty()) {
            Some(files) => variables.add_files(&files, Some(item), self.size, self.notes)?,
            None => variables.add_usual_file(&folder, Some(item), self.size, self.notes)?,
        }
        let variables = Rc::new(variables);
        let documents = self.read(&paths, &folder, Some(item), Some(&variables))?;
        let mut root = self.merged(documents, &variables, depth + 1)?;
        for (_, service) in root.iter_mut().flat_map(|root| root.entries_of_mut("services")) {
            // Compose gives the variables of an included file only to the names in a list.
            if service.get("environment").is_some_and(|it| it.is_list) {
                let unset = service.entries_of_mut("environment").iter_mut().filter(|(_, it)| it.is_null());
                { unset }.try_for_each(|(name, value)| variables.inherit(name.name(), value, self.size))?;
            }
        }
        Ok(root)
    }

    /// Puts a service of the file `own` on top of the one that it extends.
    fn extend(
        &mut self,
        (name, service): (&str, &mut Node),
        own: &Bases,
        (others, variables): (&mut BasesByFile, &Scope),
        depth: usize,
    ) -> Result<()> {
        let Some(extends) = service.take("extends").filter(|it| !it.is_null()) else { return Ok(()) };
        let other = extends.get("file").map(|file| self.bases_in(file, others, variables)).transpose()?;
        let (named, bases) = (extends.get("service").unwrap_or(&extends), other.as_deref().unwrap_or(own));
        let base = bases.services.get(named.name()).ok_or_else(|| named.error("there is no such service"))?;
        if depth == LONGEST_CHAIN {
            return Err(named.error("this service extends itself"));
        }
        let mut base = self.size.copy(base, named)?;
        self.extend((named.name(), &mut base), bases, (others, variables), depth + 1)?;
        own.resets.apply_at("services", name, &mut base);
        std::mem::swap(service, &mut base);
        merge(service, base);
        Ok(())
    }

    fn bases_in(&mut self, file: &Node, known: &mut BasesByFile, variables: &Scope) -> Result<Rc<Bases>> {
        let path = file.path()?;
        if let Some(bases) = known.get(&path) {
            return Ok(bases.clone());
        }
        let (mut root, mut resets) = (file.with_entries([]), Resets::default());
        for mut document in
            self.read(std::slice::from_ref(&path), &path.with_file_name(""), Some(file), None)?
        {
            resets = self.prepare(&mut document, variables)?;
            resets.apply(&mut root);
            merge(&mut root, document);
        }
        Ok(known.entry(path).or_insert(Rc::new(Bases::of(&root, resets))).clone())
    }
}

impl Bases {
    fn of(document: &Node, resets: Resets) -> Bases {
        let services = document.entries_of("services").unwrap_or_default().iter();
        Bases { services: services.map(|(name, it)| (name.name().to_owned(), it.clone())).collect(), resets }
    }
}

/// A document on top of the sections of a project that it includes.
fn import(mut included: Node, document: Node, resets: &Resets) -> Node {
    let mut sections = Vec::new();
    for section in SECTIONS {
        let own = document.entries_of(section).unwrap_or_default().iter().map(|(name, _)| name.name());
        let own = BTreeSet::from_iter(own);
        for (name, value) in
            included.entries_of_mut(section).iter_mut().filter(|(name, _)| own.contains(name.name()))
        {
            resets.apply_at(section, name.name(), value);
        }
        sections.extend(included.take(section).map(|node| (section, node)));
    }
    let mut both = document.with_entries(sections);
    merge(&mut both, document);
    both
}

fn sanitized(name: &str) -> String {
    name.to_ascii_lowercase()
        .replace(|it: char| !it.is_ascii_alphanumeric() && !"-_".contains(it), "")
        .trim_start_matches(['-', '_'])
        .to_owned()
}
