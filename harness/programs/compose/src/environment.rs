//! The variables of a container, from `environment` and `env_file`.

use std::collections::BTreeMap;

use stormglass_files::variables::dotenv::Definitions;
use stormglass_files::variables::{self, Form, Reference};
use toml::{Table, Value};

use crate::keys::{self, Notes};
use crate::node::{Node, Result, portable};
use crate::project::Project;
use crate::texts::EnvFile;
use crate::variables::setting;

pub(crate) fn of_service(service: &Node, project: &Project, notes: &mut Notes) -> Result<Table> {
    let (mut all, mut sources) = (Definitions::default(), project.variables.sources.clone());
    let own = service.entries_of("environment")?;
    let texts = BTreeMap::from_iter(own.iter().map(|(name, value)| (name.name(), value.as_text())));
    let outer = |name: &str| project.variables.get(name).or_else(|| *texts.get(name)?);
    for item in files(service, notes)? {
        let path = item.get("path").unwrap_or(item).path()?;
        if path.exists() || item.get("required").map_or(Ok(true), Node::flag)? {
            let is_raw = item.text_of("format")? == Some("raw");
            EnvFile { path: &path, at: Some(item), is_raw }.add_to(&mut all, &outer, &project.size, notes)?;
            sources.env_files.push(variables::EnvFile { path: portable(&path), raw: is_raw });
        }
    }
    let at = service.get("env_file").unwrap_or(service);
    project.size.add_references(all.values.len(), at)?;
    // The reference to each variable names all files.
    project.size.add(all.values.len() * sources.env_files.len(), 0, at)?;
    let mut table = Table::new();
    for (name, value) in all.values.iter().filter(|(name, _)| !texts.contains_key(&name[..])) {
        table.insert(name.clone(), Reference::to(name, value, &sources, Form::Escaped).into());
    }
    for (name, value) in own {
        table.extend(value_of(name, value, project, Form::Escaped)?.map(|it| (name.name().to_owned(), it)));
    }
    Ok(table)
}

/// The items of `env_file`. A path that is repeated keeps its first place, and has its last settings.
fn files<'s>(service: &'s Node, notes: &mut Notes) -> Result<Vec<&'s Node>> {
    let (mut items, mut places) = (Vec::new(), BTreeMap::new());
    for item in service.items_of("env_file")? {
        if item.as_text().is_none() {
            keys::check(item, &keys::ENV_FILE, "env_file.", notes)?;
        }
        let key = (&item.file.folder, item.get("path").unwrap_or(item).name());
        let place = *places.entry(key).or_insert(items.len());
        match items.get_mut(place) {
            Some(earlier) => *earlier = item,
            None => items.push(item),
        }
    }
    Ok(items)
}

/// A variable without a value takes that of the environment.
pub(crate) fn value_of(name: &Node, value: &Node, project: &Project, form: Form) -> Result<Option<Value>> {
    if value.as_text().is_some() {
        return setting(value, form).map(Some);
    }
    let Some(text) = project.variables.get(name.name()) else { return Ok(None) };
    project.size.add_references(1, name)?;
    project.size.add(0, text.len(), name)?;
    Ok(Some(Reference::to(name.name(), text, &project.variables.sources, form).into()))
}
