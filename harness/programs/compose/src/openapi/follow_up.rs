//! Finds the GET that reads what a POST has created.

use std::collections::BTreeMap;

use openapiv3::{Link, LinkOperation, Response};
use serde_json::Value as Json;

use super::document::Document;
use super::failure::{Attempt, Failure};
use super::operation::Operation;
use super::parameters::{self, Known};
use super::references::target;
use super::schema::Schema;
use super::{encoding, exclusions, model, request, strings};
use crate::node::Node;

/// The GET operations of a file, as indexes into all operations.
pub(super) struct Readers<'r, 'd> {
    document: &'r Document<'d>,
    operations: &'r [Operation<'d>],
    by_id: BTreeMap<&'d str, usize>,
    by_node: BTreeMap<*const Node, usize>,
    /// Those whose path ends with a parameter, by the [`pattern`] of the path before it.
    by_collection: BTreeMap<String, usize>,
}

pub(super) struct FollowUp {
    /// The index of the GET operation.
    pub(super) reader: usize,
    pub(super) line: Attempt<String>,
}

impl<'r, 'd> Readers<'r, 'd> {
    pub(super) fn new(document: &'r Document<'d>, operations: &'r [Operation<'d>]) -> Readers<'r, 'd> {
        let (mut by_id, mut by_node, mut by_collection) = (BTreeMap::new(), BTreeMap::new(), BTreeMap::new());
        // Of two operations with the same key, the first in the file remains.
        for (index, get) in operations.iter().enumerate().rev().filter(|(_, it)| it.method == "GET") {
            by_id.extend(document.child(get.node, "operationId").map(|id| (id.name(), index)));
            by_node.insert(std::ptr::from_ref(get.node), index);
            by_collection.extend(pattern(get.path).strip_suffix("/{}").map(|it| (it.to_owned(), index)));
        }
        Readers { document, operations, by_id, by_node, by_collection }
    }

    /// The follow-up from the first usable link of a POST, or else the one that the paths imply. Its line is an error only if the GET has
    /// a broken reference.
    pub(super) fn after(&self, post: &Operation<'d>) -> Option<FollowUp> {
        let responses = post.successes(self.document).ok()?;
        let mut links = Vec::from_iter(responses.iter().flat_map(|response| response.links.values()));
        links.sort_by_key(|link| model::position(link));
        let linked = links.into_iter().filter_map(|link| {
            let node = model::node(self.document, link);
            self.linked(node, &model::link(self.document, node).ok()?)
        });
        let inferred = std::iter::once_with(|| self.inferred(post, &responses)).flatten();
        let mut all = linked
            .chain(inferred)
            .map(|(reader, known)| FollowUp { reader, line: self.line(reader, &known) });
        all.find(|it| matches!(it.line, Ok(_) | Err(Failure::BrokenReference)))
    }

    fn linked(&self, node: &'d Node, link: &Link) -> Option<(usize, Known)> {
        let reader = match &link.operation {
            LinkOperation::OperationId(id) => self.by_id.get(&id[..])?,
            // A link cannot make the reader open another file.
            LinkOperation::OperationRef(text) if text.starts_with('#') => {
                let operation = target(self.document, &node.with_text(text)).ok()?;
                self.by_node.get(&std::ptr::from_ref(operation))?
            }
            LinkOperation::OperationRef(_) => return None,
        };
        let mut known = Known::new();
        for (name, value) in &link.parameters {
            let name = name.strip_prefix("path.").or_else(|| name.strip_prefix("query.")).unwrap_or(name);
            let value = match value {
                Json::String(text) if text.starts_with('$') || text.starts_with("{$") => {
                    placeholder(text.trim_matches(['{', '}']).strip_prefix("$response.body#")?)?
                }
                constant => encoding::escaped(&encoding::simple(constant, false)),
            };
            known.insert(name.to_owned(), value);
        }
        Some((*reader, known)).filter(|(_, known)| known.values().any(|it| it.starts_with("{/")))
    }

    fn inferred(&self, post: &Operation<'d>, responses: &[Response]) -> Option<(usize, Known)> {
        let reader = *self.by_collection.get(&pattern(post.path))?;
        let (inputs, mut known) = (post.inputs(self.document).ok()?, Known::new());
        let mut names = parameters::names(self.operations[reader].path);
        for (own, name) in parameters::names(post.path).zip(&mut names) {
            known.insert(
                name.to_owned(),
                parameters::path_value(self.document, &inputs.parameters, own).ok()?,
            );
        }
        let name = names.next()?;
        let property = self.identifier(responses, name)?.replace('~', "~0").replace('/', "~1");
        known.insert(name.to_owned(), placeholder(&format!("/{property}"))?);
        Some((reader, known))
    }

    /// The property of the response that has the value for a parameter.
    fn identifier(&self, responses: &[Response], parameter: &str) -> Option<String> {
        let content = responses.iter().flat_map(|response| &response.content);
        let mut schemas = content
            .filter(|(name, _)| name.contains("json") || *name == "*/*")
            .filter_map(|it| it.1.schema.as_ref());
        let nodes = Vec::from_iter(schemas.next().map(|it| model::node(self.document, it)));
        let schema = Schema::of(self.document, &nodes, 0).ok()?;
        if schema.properties.is_empty() {
            return matches!(schema.kind(), None | Some("object")).then(|| "id".to_owned());
        }
        let named = |name: &str| schema.properties.get_key_value(name).map(|(name, _)| name);
        let normalized = strings::normalized(parameter);
        let similar = || schema.properties.keys().find(|name| strings::normalized(name) == normalized);
        named(parameter).or_else(similar).or_else(|| named("id")).or_else(|| named("_id")).cloned()
    }

    fn line(&self, reader: usize, known: &Known) -> Attempt<String> {
        let get = &self.operations[reader];
        exclusions::check_name(self.document, get)?;
        let line = request::line(self.document, get, &get.inputs(self.document)?, known)?;
        exclusions::check_responses(self.document, get)?;
        if line.contains("{/") { Ok(strings::without_placeholders(&line)) } else { Err(Failure::Invalid) }
    }
}

/// The placeholder for a JSON pointer, unless the pointer has a character that would break the line.
fn placeholder(pointer: &str) -> Option<String> {
    let is_forbidden = |it: char| it.is_control() || it.is_whitespace() || "{}".contains(it);
    (pointer.starts_with('/') && !pointer.contains(is_forbidden)).then(|| format!("{{{pointer}}}"))
}

/// A path without the names of its parameters, and without a slash at the end.
fn pattern(path: &str) -> String {
    let parts = path.trim_end_matches('/').split('{');
    Vec::from_iter(parts.map(|part| part.find('}').map_or(part, |end| &part[end..]))).join("{")
}
