//! Converts the bodies and responses of Swagger 2.0 to those of OpenAPI 3.0.

use openapiv3::{Parameter, QueryStyle, RequestBody, Response};
use serde_json::json;

use super::document::Document;
use super::failure::Attempt;
use super::model;
use crate::node::Node;

/// The body that a parameter with `in: body` describes.
pub(super) fn body<'d>(
    document: &Document<'d>,
    operation: &'d Node,
    parameter: &'d Node,
) -> Attempt<RequestBody> {
    let types = media_types(document, operation, "consumes")?;
    let name = types.iter().find(|it| it.contains("json")).or(types.first()).unwrap_or(&"application/json");
    let schema = model::nested(document, parameter.get("schema").unwrap_or(parameter));
    model::parse(json!({ "content": { *name: { "schema": schema } } }))
}

/// A parameter with `in: formData`. It is encoded in the same way as a parameter of the query.
pub(super) fn form_field<'d>(document: &Document<'d>, node: &'d Node) -> Attempt<Parameter> {
    let (name, required) =
        (node.get("name").map(Node::name), node.get("required").is_some_and(model::is_true));
    let schema = model::nested(document, node);
    let field = model::parse(json!({ "in": "query", "name": name, "required": required, "schema": schema }))?;
    Ok(with_collection_format(field, node))
}

/// Whether the operation accepts its fields only as a multipart form.
pub(super) fn is_multipart<'d>(document: &Document<'d>, operation: &'d Node) -> Attempt<bool> {
    let types = media_types(document, operation, "consumes")?;
    Ok(types.iter().any(|it| it.starts_with("multipart/"))
        && !types.iter().any(|it| it.contains("urlencoded")))
}

/// Sets the style in which a parameter of the query writes an array.
pub(super) fn with_collection_format(mut parameter: Parameter, node: &Node) -> Parameter {
    if let Parameter::Query { parameter_data, style, .. } = &mut parameter {
        let format = node.get("collectionFormat").map_or("csv", Node::name);
        parameter_data.explode = Some(format == "multi");
        *style = match format {
            "ssv" => QueryStyle::SpaceDelimited,
            "pipes" => QueryStyle::PipeDelimited,
            _ => QueryStyle::Form,
        };
    }
    parameter
}

pub(super) fn response<'d>(
    document: &Document<'d>,
    operation: &'d Node,
    node: &'d Node,
) -> Attempt<Response> {
    let schema = node.get("schema").map(|schema| model::nested(document, schema));
    let mut content = json!({ "application/json": { "schema": schema } });
    for name in media_types(document, operation, "produces")?.into_iter().filter(|it| !it.contains("json")) {
        content[name] = json!({});
    }
    model::parse(json!({ "description": "", "content": content }))
}

fn media_types<'d>(document: &Document<'d>, operation: &'d Node, key: &str) -> Attempt<Vec<&'d str>> {
    let owner = if operation.get(key).is_some() { operation } else { document.root };
    document.visit(owner)?;
    model::items(owner, key).iter().map(|name| document.visit(name).map(|()| name.name())).collect()
}
