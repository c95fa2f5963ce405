//! Combines a schema with those that it includes through `$ref`, `allOf`, `oneOf` and `anyOf`.

use std::collections::{BTreeMap, BTreeSet};

use openapiv3::{AnySchema, Discriminator, SchemaData};
use serde_json::Value as Json;

use super::document::Document;
use super::failure::{Attempt, Failure};
use super::model;
use super::references::{reference, resolved, target};
use crate::node::Node;

const DEEPEST: usize = 32;

/// The keywords that all apply to one value.
#[derive(Default)]
pub(super) struct Schema<'d> {
    /// The outermost schema is the first.
    pub(super) parts: Vec<AnySchema>,
    /// The examples, then the defaults.
    pub(super) examples: Vec<Json>,
    pub(super) properties: BTreeMap<String, Vec<&'d Node>>,
    pub(super) required: BTreeSet<String>,
    pub(super) items: Vec<&'d Node>,
    pub(super) prefix_items: &'d [Node],
    pub(super) is_nullable: bool,
    pub(super) is_read_only: bool,
    /// The property and the value that identify the chosen alternative.
    pub(super) discriminator: Option<(String, String)>,
    /// The length of the longest `oneOf` or `anyOf`, without null.
    pub(super) alternatives: usize,
    /// The name of the chosen alternative, or else that of the first `$ref`.
    name: Option<&'d str>,
    defaults: Vec<Json>,
    included: BTreeSet<*const Node>,
}

impl<'d> Schema<'d> {
    /// Combines these schemas. Of each `oneOf` and `anyOf`, it takes the alternative with the index `choice`, or else the last one.
    pub(super) fn of(document: &Document<'d>, nodes: &[&'d Node], choice: usize) -> Attempt<Schema<'d>> {
        let mut schema = Schema::default();
        for node in nodes {
            schema.include(document, node, choice, 0)?;
        }
        schema.examples.append(&mut schema.defaults);
        Ok(schema)
    }

    /// The type that the schema names, or else the one that its keywords imply.
    pub(super) fn kind(&self) -> Option<&str> {
        let mut types = self.parts.iter().filter_map(|part| part.typ.as_deref());
        match types.next() {
            Some("number") if types.any(|it| it == "integer") => Some("integer"),
            Some(name) => Some(name),
            None if !self.properties.is_empty() || !self.required.is_empty() => Some("object"),
            None if !self.items.is_empty() || !self.prefix_items.is_empty() => Some("array"),
            None => self.parts.iter().any(|it| it.minimum.or(it.maximum).is_some()).then_some("number"),
        }
    }

    pub(super) fn format(&self) -> &str {
        self.parts.iter().find_map(|part| part.format.as_deref()).unwrap_or_default()
    }

    /// The values of the shortest `enum` or of `const`, without null. Empty if the schema has neither.
    pub(super) fn allowed(&self) -> &[Json] {
        let lists = self.parts.iter().map(|part| &part.enumeration[..]).filter(|it| !it.is_empty());
        lists.min_by_key(|it| it.len()).unwrap_or_default()
    }

    /// The strictest of the lower and of the upper bounds that a function reads from each part.
    pub(super) fn bounds(&self, read: fn(&AnySchema) -> (Option<usize>, Option<usize>)) -> (usize, usize) {
        let narrowed = |(least, most): (usize, usize), (low, high): (Option<usize>, Option<usize>)| {
            (least.max(low.unwrap_or(0)), most.min(high.unwrap_or(usize::MAX)))
        };
        self.parts.iter().map(read).fold((0, usize::MAX), narrowed)
    }

    fn include(
        &mut self,
        document: &Document<'d>,
        node: &'d Node,
        choice: usize,
        depth: usize,
    ) -> Attempt<()> {
        if depth > DEEPEST {
            return Err(Failure::TooLarge);
        }
        if !self.included.insert(node) {
            return Ok(());
        }
        let (data, keywords) = model::schema(document, node)?;
        let mut inner = Vec::new();
        if let Some(text) = reference(node) {
            document.visit(text)?;
            inner.push(target(document, text)?);
            self.name = self.name.or_else(|| name(node));
        }
        inner.extend(keywords.all_of.iter().map(|it| model::node(document, it)));
        for list in [&keywords.one_of, &keywords.any_of] {
            let list = Vec::from_iter(list.iter().map(|it| model::node(document, it)));
            if let Some(chosen) = self.choose(document, &list, choice)? {
                self.name = name(chosen);
                inner.push(chosen);
            }
        }
        if let (None, Some(discriminator), Some(name)) = (&self.discriminator, &data.discriminator, self.name)
        {
            self.discriminator = Some(tag(discriminator, name));
        }
        self.add(document, node, data, keywords);
        inner.into_iter().try_for_each(|node| self.include(document, node, choice, depth + 1))
    }

    fn add(&mut self, document: &Document<'d>, node: &'d Node, data: SchemaData, mut keywords: AnySchema) {
        self.examples.extend(data.example);
        self.defaults.extend(data.default);
        self.is_nullable |= data.nullable;
        self.is_read_only |= data.read_only;
        for (name, property) in keywords.properties.drain(..) {
            self.properties.entry(name).or_default().push(model::node(document, &property));
        }
        self.required.extend(keywords.required.drain(..));
        self.items.extend(keywords.items.iter().map(|it| model::node(document, it)));
        if self.prefix_items.is_empty() {
            self.prefix_items = model::items(node, "prefixItems");
        }
        keywords.enumeration.retain(|value| !value.is_null());
        self.parts.push(keywords);
    }

    /// `None` if the list is empty, or if the schema already includes one of its alternatives.
    fn choose(
        &mut self,
        document: &Document<'d>,
        list: &[&'d Node],
        choice: usize,
    ) -> Attempt<Option<&'d Node>> {
        let mut candidates = Vec::new();
        for &node in list {
            let end = resolved(document, node).unwrap_or(node);
            if self.included.contains(&std::ptr::from_ref(end)) {
                return Ok(None);
            }
            if end.get("type").is_some_and(|it| it.name() == "null") {
                self.is_nullable = true;
            } else {
                candidates.push(node);
            }
        }
        document.spend(list.len())?;
        self.alternatives = self.alternatives.max(candidates.len());
        Ok(candidates.get(choice).or(candidates.last()).or(list.first()).copied())
    }
}

/// The last part of a node's `$ref`.
fn name(node: &Node) -> Option<&str> {
    reference(node)?.name().rsplit('/').next()
}

/// The property and the value with which a discriminator selects the schema with this name.
fn tag(discriminator: &Discriminator, name: &str) -> (String, String) {
    let entry = discriminator.mapping.iter().find(|(_, target)| target.rsplit('/').next() == Some(name));
    (discriminator.property_name.clone(), entry.map_or(name, |(value, _)| value).to_owned())
}
