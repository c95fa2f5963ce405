//! Brings the keys of a service that have several forms into the long one, and merges services.
//!
//! What Compose merges by a name or a target becomes a mapping with that key. So one rule merges all: mappings by their keys, lists by appending.

use std::path::Path;

use crate::node::{Node, Result, Tag, Value, cleaned};
use crate::yaml::as_variable;

/// These lists replace earlier ones.
const REPLACED: [&str; 3] = ["command", "entrypoint", "test"];

pub(crate) fn lengthen(service: &mut Node) -> Result<()> {
    service.entries()?;
    let Value::Map(entries) = &mut service.value else { return Ok(()) };
    for (key, node) in entries.iter_mut().filter(|(_, node)| !node.is_null()) {
        *node = match key.name() {
            "environment" => variables(node)?,
            "build" => build(node)?,
            "depends_on" | "networks" => {
                keyed(node, |name| Ok((name.text()?.to_owned(), name.with(Value::Null))))?
            }
            "env_file" | "tmpfs" if node.as_text().is_some() => node.with(Value::List(vec![node.clone()])),
            "volumes" => keyed(&node.with(Value::List(node.items()?.to_vec())), volume)?,
            "secrets" => keyed(node, |it| grant(it, "/run/secrets"))?,
            "configs" => keyed(node, |it| grant(it, "/"))?,
            "extra_hosts" => keyed(node, |it| {
                let (name, address) = it
                    .text()?
                    .split_once('=')
                    .or(it.name().split_once(':'))
                    .ok_or_else(|| it.error("this must be `NAME=ADDRESS`"))?;
                Ok((name.to_owned(), it.with_text(address)))
            })?,
            _ => continue,
        };
    }
    Ok(())
}

/// A mapping with an entry for each item of a list. The last item with a key counts.
fn keyed(node: &Node, entry: impl Fn(&Node) -> Result<(String, Node)>) -> Result<Node> {
    let Value::List(items) = &node.value else { return node.entries().map(|_| node.clone()) };
    let mut entries: Vec<(Node, Node)> = Vec::new();
    for item in items {
        let (key, value) = entry(item)?;
        entries.retain(|(old, _)| old.name() != key);
        entries.push((item.with_text(key), value));
    }
    Ok(node.with(Value::Map(entries)))
}

/// A name without a value has null, and takes that of the environment.
fn variables(node: &Node) -> Result<Node> {
    let mut map = keyed(node, |item| {
        Ok(item
            .text()?
            .split_once('=')
            .map_or((item.name().to_owned(), item.with(Value::Null)), |(name, value)| {
                (name.to_owned(), item.with_text(value))
            }))
    })?;
    if let Value::Map(entries) = &mut map.value {
        for (_, value) in entries.iter_mut().filter(|(_, value)| !value.is_null()) {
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
    Ok((in_container("/", target), Node { tag: Some(Tag::Override), ..long }))
}

/// An item of `secrets` or `configs`.
fn grant(item: &Node, folder: &str) -> Result<(String, Node)> {
    let long =
        if item.as_text().is_some() { item.with_entries([("source", item.clone())]) } else { item.clone() };
    let source = long.text_of("source")?.ok_or_else(|| item.error("this has no `source`"))?;
    Ok((
        in_container(folder, long.text_of("target")?.unwrap_or(source)),
        Node { tag: Some(Tag::Override), ..long },
    ))
}

pub(crate) fn in_container(folder: &str, path: &str) -> String {
    cleaned(&Path::new(folder).join(path)).display().to_string()
}

/// Puts `over` on top of `base`.
pub(crate) fn merge(base: &mut Node, mut over: Node) {
    match (&mut base.value, &mut over.value) {
        (Value::Map(old), Value::Map(new)) if over.tag != Some(Tag::Override) => {
            for (key, value) in new.drain(..) {
                match old.iter().position(|(own, _)| own.name() == key.name()) {
                    Some(index)
                        if value.tag == Some(Tag::Reset)
                            || REPLACED.contains(&key.name())
                                && value.entries().map_or(true, <[_]>::is_empty) =>
                    {
                        old[index].1 = value;
                    }
                    Some(index) => merge(&mut old[index].1, value),
                    None => old.push((key, value)),
                }
            }
        }
        (Value::List(old), Value::List(new)) if over.tag != Some(Tag::Override) => old.append(new),
        (Value::Map(_) | Value::List(_), Value::Null) if over.tag.is_none() => {}
        _ => *base = over,
    }
}

/// Removes what has the tag `!reset`, after all files are merged.
pub(crate) fn drop_resets(node: &mut Node) {
    if let Value::Map(entries) = &mut node.value {
        entries.retain(|(_, value)| value.tag != Some(Tag::Reset));
        entries.iter_mut().for_each(|(_, value)| drop_resets(value));
    }
}
