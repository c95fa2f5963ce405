//! Makes a value for a schema, from examples where the file has them.

use serde_json::{Map, Value as Json};

use super::document::Document;
use super::failure::{Attempt, Failure, UPLOAD};
use super::schema::Schema;
use super::{numbers, strings};
use crate::node::Node;

const DEEPEST: usize = 24;
const MOST_ITEMS: usize = 256;
const MOST_ALTERNATIVES: usize = 8;
/// Objects without required properties are filled down to the first of these depths at which the value is not too large.
const OPTIONAL_DEPTHS: [usize; 2] = [4, 1];
const CYCLE: Failure = Failure::Unsuitable("one of its schemas requires itself");

/// What a value is for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    /// It names something that exists, so examples are sent unchanged.
    Lookup,
    /// The server may store it, so examples of unique fields get a placeholder.
    Write,
}

/// A parameter, a body, a property or an item.
#[derive(Clone, Copy)]
pub(super) struct Field<'f, 'd> {
    pub(super) name: &'f str,
    /// The schemas that all apply.
    pub(super) schemas: &'f [&'d Node],
    /// An example from outside of the schemas.
    pub(super) example: Option<&'f Json>,
}

/// A value for a field.
pub(super) fn generate<'d>(document: &Document<'d>, field: Field<'_, 'd>, purpose: Purpose) -> Attempt<Json> {
    let attempt =
        |optional_depth| Generator { document, purpose, optional_depth, open: Vec::new() }.value(field, 0);
    match attempt(OPTIONAL_DEPTHS[0]) {
        Err(Failure::TooLarge) => {
            document.begin_task();
            attempt(OPTIONAL_DEPTHS[1])
        }
        result => result,
    }
}

/// The value that the file gives for a field as an example, a default, `const` or `enum`.
pub(super) fn given<'d>(document: &Document<'d>, field: Field<'_, 'd>) -> Attempt<Option<Json>> {
    Ok(preferred(&Schema::of(document, field.schemas, 0)?, field.example, 0))
}

struct Generator<'g, 'd> {
    document: &'g Document<'d>,
    purpose: Purpose,
    optional_depth: usize,
    /// The first schema of each value that encloses the current one.
    open: Vec<Option<*const Node>>,
}

impl<'d> Generator<'_, 'd> {
    /// The items of an array with unique items differ by their `index`.
    fn value(&mut self, field: Field<'_, 'd>, index: usize) -> Attempt<Json> {
        self.document.spend(1)?;
        let schema = Schema::of(self.document, field.schemas, 0)?;
        if schema.is_nullable && field.example.is_some_and(Json::is_null) {
            return Ok(Json::Null);
        }
        let identity = field.schemas.first().map(|node| std::ptr::from_ref(*node));
        if field.example.is_none() && identity.is_some() && self.open.contains(&identity) {
            return Err(CYCLE);
        }
        if self.open.len() > DEEPEST {
            return Err(Failure::TooLarge);
        }
        if let Some(example) = field.example.filter(|_| schema.alternatives > 1) {
            // The example does not say which alternative it follows.
            return Ok(example.clone());
        }
        self.open.push(identity);
        let mut result = self.of_schema(&schema, field, index);
        for choice in 1..schema.alternatives.min(MOST_ALTERNATIVES) {
            if matches!(result, Err(Failure::Unsuitable(_) | Failure::Invalid)) {
                let other = Schema::of(self.document, field.schemas, choice);
                result = other.and_then(|other| self.of_schema(&other, field, index));
            }
        }
        self.open.pop();
        match result {
            Err(CYCLE) if schema.is_nullable => Ok(Json::Null),
            result => result,
        }
    }

    fn of_schema(&mut self, schema: &Schema<'d>, field: Field<'_, 'd>, index: usize) -> Attempt<Json> {
        let is_free = schema.allowed().is_empty();
        Ok(match (preferred(schema, field.example, index), schema.kind()) {
            _ if schema.format() == "binary" || schema.kind() == Some("file") => return Err(UPLOAD),
            (Some(value), _) if !is_free || schema.alternatives > 1 && !value.is_string() => value,
            (Some(Json::Object(example)), _) => self.object(schema, Some(&example))?,
            (Some(Json::Array(examples)), _) => {
                let items = examples.iter().enumerate().map(|(position, example)| {
                    let schemas = &item_schemas(schema, position);
                    self.value(Field { schemas, example: Some(example), ..field }, 0)
                });
                items.collect::<Attempt<_>>()?
            }
            (Some(Json::String(text)), _) if self.purpose == Purpose::Write => {
                strings::unique(&text, schema, field.name).into()
            }
            (Some(value), _) => value,
            (None, Some("object")) => self.object(schema, None)?,
            (None, None) if field.name.is_empty() => self.object(schema, None)?,
            (None, Some("array")) => self.array(schema, field.name)?,
            (None, Some("integer" | "number")) => numbers::generate(schema, index)?,
            (None, Some("boolean")) => index.is_multiple_of(2).into(),
            (None, Some("null")) => Json::Null,
            (None, Some("string") | None) => {
                let text = strings::generate(schema, field.name, index)?;
                self.document.spend(text.len() / 8)?;
                text.into()
            }
            (None, Some(_)) => return Err(Failure::Invalid),
        })
    }

    fn object(&mut self, schema: &Schema<'d>, example: Option<&Map<String, Json>>) -> Attempt<Json> {
        let mut object = Map::new();
        let from_example =
            example.into_iter().flat_map(Map::keys).filter(|it| !schema.required.contains(*it));
        for name in schema.required.iter().chain(from_example) {
            let value = self.property(schema, name, example.and_then(|it| it.get(name)))?;
            object.extend(value.map(|value| (name.clone(), value)));
        }
        let takes_all = object.is_empty() && example.is_none() && self.open.len() <= self.optional_depth;
        let (least, most) = schema.bounds(|part| (part.min_properties, part.max_properties));
        for name in schema.properties.keys().filter(|it| !schema.required.contains(*it)) {
            if object.len() < if takes_all { most } else { least } && !object.contains_key(name) {
                match self.property(schema, name, None) {
                    Ok(value) => object.extend(value.map(|value| (name.clone(), value))),
                    Err(Failure::Unsuitable(_) | Failure::Invalid) => {}
                    Err(failure) => return Err(failure),
                }
            }
        }
        if let Some((name, value)) = &schema.discriminator
            && !example.is_some_and(|it| it.contains_key(name))
        {
            let (property, value) =
                (Schema::of(self.document, property_schemas(schema, name), 0)?, Json::from(&value[..]));
            if !property.is_read_only {
                let allowed = property.allowed();
                let other = allowed.first().filter(|_| !allowed.contains(&value));
                object.insert(name.clone(), other.cloned().unwrap_or(value));
            }
        }
        Ok(Json::Object(object))
    }

    /// `None` if the property is read-only.
    fn property(&mut self, owner: &Schema<'d>, name: &str, example: Option<&Json>) -> Attempt<Option<Json>> {
        let schemas = property_schemas(owner, name);
        if Schema::of(self.document, schemas, 0)?.is_read_only {
            return Ok(None);
        }
        self.value(Field { name, schemas, example }, 0).map(Some)
    }

    /// An array with as few items as the schema allows, but with one if possible.
    fn array(&mut self, schema: &Schema<'d>, name: &str) -> Attempt<Json> {
        let (least, most) = schema.bounds(|part| (part.min_items, part.max_items));
        let len = least.max(schema.prefix_items.len()).max(1).min(most);
        if len > MOST_ITEMS {
            return Err(Failure::TooLarge);
        }
        let is_unique = schema.parts.iter().any(|part| part.unique_items == Some(true));
        let items = (0..len).map(|position| {
            let field = Field { name, schemas: &item_schemas(schema, position), example: None };
            self.value(field, if is_unique { position } else { 0 })
        });
        match items.collect() {
            Err(CYCLE) if least == 0 => Ok(Json::Array(Vec::new())),
            result => result,
        }
    }
}

fn property_schemas<'s, 'd>(schema: &'s Schema<'d>, name: &str) -> &'s [&'d Node] {
    schema.properties.get(name).map_or(&[], Vec::as_slice)
}

fn item_schemas<'d>(schema: &Schema<'d>, position: usize) -> Vec<&'d Node> {
    schema.prefix_items.get(position).map_or_else(|| schema.items.clone(), |node| vec![node])
}

/// The first example, default or allowed value that fits the schema.
fn preferred(schema: &Schema<'_>, example: Option<&Json>, index: usize) -> Option<Json> {
    let allowed = Vec::from_iter(schema.allowed().iter().filter_map(|value| typed(value, schema)));
    let mut examples = example.into_iter().chain(&schema.examples).filter_map(|value| typed(value, schema));
    let example = examples.find(|value| index == 0 && (allowed.is_empty() || allowed.contains(value)));
    let position = if index > 0 && allowed.get(index) == schema.examples.first() { 0 } else { index };
    example.or_else(|| allowed.get(position).or(allowed.first()).cloned())
}

/// A value with the type of the schema. Files often have `12345` for a string, or `"5"` for a number.
fn typed(value: &Json, schema: &Schema<'_>) -> Option<Json> {
    let fits = |value: &Json| match schema.kind() {
        Some("string") => value.is_string(),
        Some("integer") => value.is_i64() || value.is_u64(),
        Some("number") => value.is_number(),
        Some("boolean") => value.is_boolean(),
        Some("array") => value.is_array(),
        Some("object") => value.is_object(),
        _ => !value.is_null(),
    };
    match value {
        _ if fits(value) => Some(value.clone()),
        Json::String(text) => serde_json::from_str(text).ok().filter(fits),
        Json::Number(number) if schema.kind() == Some("integer") => {
            number.to_string().strip_suffix(".0")?.parse().ok().map(Json::Number)
        }
        Json::Number(_) | Json::Bool(_) => Some(value.to_string().into()).filter(fits),
        _ => None,
    }
}
