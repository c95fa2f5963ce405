//! Converts nodes to the types of the `openapiv3` library, one level at a time.
//!
//! The library receives only the keys that requests depend on. In the place of each nested object, it receives a `$ref` with the number of
//! the node. So an invalid part matters only if it is needed, and each part keeps its place in the file.

use openapiv3::{
    AnySchema, Link, Operation, Parameter, ReferenceOr, RequestBody, Response, SchemaData, Server,
};
use serde::de::DeserializeOwned;
use serde_json::{Map, Value as Json, json};

use super::document::Document;
use super::failure::{Attempt, Failure};
use super::references::resolved;
use crate::node::{Node, Value};
use Shape::{Data, Entries, Flag, List, Nested, Number, Object, Text};

/// How a node is converted.
enum Shape {
    Data,
    Text,
    Flag,
    /// Also in quotes. `8.0` becomes a whole number.
    Number,
    Nested,
    List(&'static Shape),
    Entries(&'static Shape),
    Object(&'static [(&'static str, Shape)]),
}

const CONTENT: Shape =
    Entries(&Object(&[("schema", Nested), ("example", Data), ("examples", Entries(&Nested))]));
const OPERATION: Shape =
    Object(&[("parameters", List(&Nested)), ("requestBody", Nested), ("responses", Entries(&Nested))]);
const PARAMETER: Shape = Object(&[
    ("name", Text),
    ("in", Text),
    ("required", Flag),
    ("style", Text),
    ("explode", Flag),
    ("schema", Nested),
    ("content", CONTENT),
    ("example", Data),
    ("examples", Entries(&Nested)),
]);
const BODY: Shape = Object(&[("content", CONTENT)]);
const RESPONSE: Shape =
    Object(&[("content", Entries(&Object(&[("schema", Nested)]))), ("links", Entries(&Nested))]);
const LINK: Shape = Object(&[("operationId", Text), ("operationRef", Text), ("parameters", Entries(&Data))]);
const SERVER: Shape = Object(&[("url", Text), ("variables", Entries(&Object(&[("default", Text)])))]);
const SCHEMA: Shape = Object(&[
    ("type", Data),
    ("format", Text),
    ("nullable", Flag),
    ("readOnly", Flag),
    ("example", Data),
    ("default", Data),
    ("const", Data),
    ("enum", List(&Data)),
    ("minimum", Number),
    ("maximum", Number),
    ("exclusiveMinimum", Number),
    ("exclusiveMaximum", Number),
    ("multipleOf", Number),
    ("minLength", Number),
    ("maxLength", Number),
    ("items", Nested),
    ("minItems", Number),
    ("maxItems", Number),
    ("uniqueItems", Flag),
    ("properties", Entries(&Nested)),
    ("required", List(&Text)),
    ("minProperties", Number),
    ("maxProperties", Number),
    ("allOf", List(&Nested)),
    ("oneOf", List(&Nested)),
    ("anyOf", List(&Nested)),
    ("discriminator", Object(&[("propertyName", Text), ("mapping", Entries(&Text))])),
]);

/// The node of a nested object.
pub(super) fn node<'d, T>(document: &Document<'d>, nested: &ReferenceOr<T>) -> &'d Node {
    document.numbered(position(nested))
}

/// A number that sorts the entries of a mapping in the order of the file.
pub(super) fn position<T>(nested: &ReferenceOr<T>) -> usize {
    let ReferenceOr::Reference { reference } = nested else { unreachable!("nested objects are numbered") };
    reference.parse().expect("nested objects are numbered")
}

/// What the library receives in the place of a nested object.
pub(super) fn nested<'d>(document: &Document<'d>, node: &'d Node) -> Json {
    json!({ "$ref": document.number(node).to_string() })
}

pub(super) fn data<'d>(document: &Document<'d>, node: &'d Node) -> Attempt<Json> {
    convert(document, node, &Data)
}

pub(super) fn parse<T: DeserializeOwned>(json: Json) -> Attempt<T> {
    serde_json::from_value(json).map_err(|_| Failure::Invalid)
}

pub(super) fn operation<'d>(document: &Document<'d>, node: &'d Node) -> Attempt<Operation> {
    parse(with_default(object(document, node, &OPERATION)?, "responses", json!({})))
}

pub(super) fn parameter<'d>(document: &Document<'d>, node: &'d Node) -> Attempt<Parameter> {
    let mut json = object(document, node, &PARAMETER)?;
    if json.get("content").is_none() {
        // Swagger has the keywords of the schema in the parameter itself.
        json = with_default(json, "schema", nested(document, node));
    }
    parse(json)
}

pub(super) fn body<'d>(document: &Document<'d>, node: &'d Node) -> Attempt<RequestBody> {
    parse(object(document, node, &BODY)?)
}

pub(super) fn response<'d>(document: &Document<'d>, node: &'d Node) -> Attempt<Response> {
    parse(with_default(object(document, node, &RESPONSE)?, "description", json!("")))
}

pub(super) fn link<'d>(document: &Document<'d>, node: &'d Node) -> Attempt<Link> {
    parse(object(document, node, &LINK)?)
}

pub(super) fn server<'d>(document: &Document<'d>, node: &'d Node) -> Attempt<Server> {
    parse(object(document, node, &SERVER)?)
}

/// The keywords of a schema, without those behind its `$ref`. The keywords of OpenAPI 3.1 are rewritten to those of 3.0.
pub(super) fn schema<'d>(document: &Document<'d>, node: &'d Node) -> Attempt<(SchemaData, AnySchema)> {
    let Json::Object(mut keywords) = convert(document, node, &SCHEMA)? else {
        return if node.is_null() || is_true(node) { Ok(Default::default()) } else { Err(Failure::Invalid) };
    };
    if let Some(Json::Array(types)) = keywords.get("type").cloned() {
        let is_null = |it: &Json| it.is_null() || it == "null";
        keywords.insert("nullable".into(), types.iter().any(is_null).into());
        keywords.insert("type".into(), types.into_iter().find(|it| !is_null(it)).unwrap_or(json!("null")));
    }
    if let Some(value) = keywords.remove("const") {
        keywords.insert("enum".into(), json!([value]));
    }
    for (exclusive, bound) in [("exclusiveMinimum", "minimum"), ("exclusiveMaximum", "maximum")] {
        if let Some(number) = keywords.get_mut(exclusive).filter(|it| it.is_number()) {
            let number = std::mem::replace(number, json!(true));
            keywords.insert(bound.into(), number);
        }
    }
    let first_example = items(node, "examples").first();
    if let Some(example) = first_example.or_else(|| node.get("x-example")) {
        keywords.entry("example").or_insert(data(document, example)?);
    }
    if keywords.get("discriminator").is_some_and(|it| it.get("propertyName").is_none()) {
        keywords.remove("discriminator");
    }
    Ok((parse(Json::Object(keywords.clone()))?, parse(Json::Object(keywords))?))
}

fn with_default(mut object: Json, key: &str, value: Json) -> Json {
    if object[key].is_null() {
        object[key] = value;
    }
    object
}

fn object<'d>(document: &Document<'d>, node: &'d Node, shape: &Shape) -> Attempt<Json> {
    Some(convert(document, resolved(document, node)?, shape)?).filter(Json::is_object).ok_or(Failure::Invalid)
}

/// Null if the node has another shape. An object omits such a key, as in the common mistake `required: true` in a property.
fn convert<'d>(document: &Document<'d>, node: &'d Node, shape: &Shape) -> Attempt<Json> {
    document.visit(node)?;
    Ok(match (shape, &node.value) {
        (Nested, _) => nested(document, node),
        (Flag, _) => is_true(node).into(),
        (Number, Value::Plain(text) | Value::Text(text)) => scalar(text.strip_suffix(".0").unwrap_or(text)),
        (Data, Value::Plain(text)) => scalar(text),
        (Data | Text, Value::Plain(text) | Value::Text(text)) => text.clone().into(),
        (Data | List(_), Value::List(items)) => {
            let inner = if let List(inner) = shape { inner } else { &Data };
            items.iter().map(|item| convert(document, item, inner)).collect::<Attempt<_>>()?
        }
        (Data | Entries(_), Value::Map(entries)) => {
            let (inner, mut map) = (if let Entries(inner) = shape { inner } else { &Data }, Map::new());
            for (key, value) in entries {
                document.visit(key)?;
                let is_empty = value.is_null() && matches!(inner, Object(_));
                map.insert(
                    key.name().to_owned(),
                    if is_empty { json!({}) } else { convert(document, value, inner)? },
                );
            }
            Json::Object(map)
        }
        (Object(keys), Value::Map(entries)) => {
            let mut map = Map::new();
            for (key, value) in entries.iter().filter(|(_, value)| !value.is_null()) {
                if let Some((key, inner)) = keys.iter().find(|(own, _)| *own == key.name()) {
                    map.insert((*key).to_owned(), convert(document, value, inner)?);
                }
            }
            map.retain(|_, value| !value.is_null());
            Json::Object(map)
        }
        _ => Json::Null,
    })
}

/// The value of a text without quotes.
fn scalar(text: &str) -> Json {
    match text {
        "true" | "True" | "TRUE" => Json::Bool(true),
        "false" | "False" | "FALSE" => Json::Bool(false),
        _ => text.parse().map_or_else(|_| text.into(), Json::Number),
    }
}

/// Whether a node is `true`. Unlike [`Node::flag`], it builds no error, which is slow in a large file.
pub(super) fn is_true(node: &Node) -> bool {
    ["true", "yes"].iter().any(|word| node.name().eq_ignore_ascii_case(word))
}

/// The items of the list at a key. Empty if there is no list.
pub(super) fn items<'d>(node: &'d Node, key: &str) -> &'d [Node] {
    if let Some(Node { value: Value::List(items), .. }) = node.get(key) { items } else { &[] }
}
