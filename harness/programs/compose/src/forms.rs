//! Brings the keys of a service that have several forms into the long one.
//!
//! What Compose merges by a name or a target becomes a mapping with that key, and what it replaces as a whole gets the tag `!override`.

use std::collections::BTreeMap;
use std::path::Path;

use crate::merging::merge;
use crate::node::{Node, Result, Tag, Value, cleaned};
use crate::scalars::as_variable;

pub(crate) fn lengthen(service: &mut Node) -> Result<()> {
    service.entries()?;
    let tests = service.entries_of_mut("healthcheck").iter_mut().filter(|(key, _)| key.name() == "test");
    tests.for_each(|(_, test)| test.tag = Some(Tag::Override));
    service.entries_of_mut("ulimits").iter_mut().for_each(|(_, limit)| limit.tag = Some(Tag::Override));
    for (key, node) in service.entries_mut() {
        *node = match key.name() {
            "command" | "entrypoint" => replacing(node.clone()),
            _ if node.is_null() => continue,
            "environment" | "sysctls" => variables(node)?,
            "build" => build(node)?,
            "depends_on" => keyed(node, |name| {
                let defaults = [("condition", "service_started"), ("required", "true")];
                Ok((
                    name.text()?.to_owned(),
                    name.with_entries(defaults.map(|(key, it)| (key, name.with_text(it)))),
                ))
            })?,
            "networks" => keyed(node, |name| Ok((name.text()?.to_owned(), name.with(Value::Null))))?,
            "env_file" | "tmpfs" if node.as_text().is_some() => node.with(Value::List(vec![node.clone()])),
            "volumes" => keyed(&node.with(Value::List(node.items()?.to_vec())), volume)?,
            "secrets" => keyed(node, |it| grant(it, "/run/secrets"))?,
            "configs" => keyed(node, |it| grant(it, "/"))?,
            "extra_hosts" => hosts(node)?,
            _ => continue,
        };
    }
    Ok(())
}

fn replacing(node: Node) -> Node {
    Node { tag: Some(Tag::Override), ..node }
}

/// A mapping with an entry for each item of a list. Items with the same key are merged.
fn keyed(node: &Node, entry: impl Fn(&Node) -> Result<(String, Node)>) -> Result<Node> {
    let Value::List(items) = &node.value else { return node.entries().map(|_| node.clone()) };
    let (mut entries, mut places) = (Vec::<(Node, Node)>::new(), BTreeMap::new());
    for item in items {
        let (key, value) = entry(item)?;
        let place = *places.entry(key.clone()).or_insert(entries.len());
        match entries.get_mut(place) {
            Some((_, earlier)) => merge(earlier, value),
            None => entries.push((item.with_text(key), value)),
        }
    }
    Ok(node.with(Value::Map(entries)))
}

/// The same for items such as `NAME=value`.
fn assignments(node: &Node, entry: impl Fn(&Node) -> Result<(String, Node)>) -> Result<Node> {
    let is_list = matches!(node.value, Value::List(_));
    Ok(Node { tag: Some(Tag::Assignments), is_list, ..keyed(node, entry)? })
}

/// Each name has a list of addresses.
fn hosts(node: &Node) -> Result<Node> {
    let mut map = assignments(node, |item| {
        let parts = item.text()?.split_once('=').or(item.name().split_once(':'));
        let (name, address) = parts.ok_or_else(|| item.error("this must be `NAME=ADDRESS`"))?;
        Ok((name.to_owned(), item.with(Value::List(vec![item.with_text(address)]))))
    })?;
    for (_, address) in map.entries_mut().iter_mut().filter(|(_, it)| it.as_text().is_some()) {
        *address = address.with(Value::List(vec![address.clone()]));
    }
    Ok(map)
}

/// A name without a value has null, and takes that of the environment.
fn variables(node: &Node) -> Result<Node> {
    let mut map = assignments(node, |item| {
        let (name, value) = match item.text()?.split_once('=') {
            Some((name, value)) => (name, item.with_text(value)),
            None => (item.name(), item.with(Value::Null)),
        };
        Ok((name.to_owned(), replacing(value)))
    })?;
    for (_, value) in map.entries_mut() {
        value.tag = Some(Tag::Override);
        if !value.is_null() {
            value.value = Value::Text(as_variable(value)?);
        }
    }
    Ok(map)
}

fn build(node: &Node) -> Result<Node> {
    let mut long = if node.as_text().is_some() {
        node.with_entries([("context", node.with_text(node.name()))])
    } else {
        node.clone()
    };
    long.entries()?;
    let args = long
        .take("args")
        .map(|args| variables(&args).map(|args| (node.with_text("args"), args)))
        .transpose()?;
    if let Value::Map(entries) = &mut long.value {
        entries.extend(args);
    }
    Ok(long)
}

fn volume(item: &Node) -> Result<(String, Node)> {
    let long = match item.as_text().map(|text| text.split(':').collect::<Vec<_>>()).as_deref() {
        None => item.clone(),
        Some([target]) => {
            item.with_entries([("type", item.with_text("volume")), ("target", item.with_text(*target))])
        }
        Some([source, target, options @ ..]) if options.len() < 2 && !source.is_empty() => {
            let has = |option| {
                item.with_text(options.iter().any(|all| all.split(',').any(|it| it == option)).to_string())
            };
            let kind = if source.starts_with(['.', '/', '~']) { "bind" } else { "volume" };
            let texts = [("type", kind), ("source", source), ("target", target)]
                .map(|(key, text)| (key, item.with_text(text)));
            item.with_entries(texts.into_iter().chain([
                ("read_only", has("ro")),
                ("volume", item.with_entries([("nocopy", has("nocopy"))])),
            ]))
        }
        Some(_) => return Err(item.error("this must be `SOURCE:TARGET`, with options after another colon")),
    };
    let target = long
        .text_of("target")?
        .filter(|it| !it.is_empty())
        .ok_or_else(|| item.error("the volume has no target"))?;
    Ok((in_container("/", target), replacing(long)))
}

/// An item of `secrets` or `configs`.
fn grant(item: &Node, folder: &str) -> Result<(String, Node)> {
    let long =
        if item.as_text().is_some() { item.with_entries([("source", item.clone())]) } else { item.clone() };
    let source = long.text_of("source")?.ok_or_else(|| item.error("this has no `source`"))?;
    Ok((in_container(folder, long.text_of("target")?.unwrap_or(source)), replacing(long)))
}

pub(crate) fn in_container(folder: &str, path: &str) -> String {
    cleaned(&Path::new(folder).join(path)).display().to_string()
}
