//! Fills the parameters of the path, of the query and of the headers.

use std::collections::BTreeMap;

use openapiv3::{Example, MediaType, Parameter, ParameterData, ParameterSchemaOrContent, ReferenceOr};
use serde_json::Value as Json;

use super::document::Document;
use super::failure::{Attempt, Failure};
use super::references::resolved;
use super::values::{self, Field, Purpose};
use super::{encoding, exclusions, model};
use crate::node::Node;

pub(super) const NO_EXAMPLE: Failure = Failure::Unsuitable("a parameter of its path has no example");
/// The sender sets these headers, or OpenAPI says to ignore parameters with their names.
const IGNORED_HEADERS: [&str; 7] =
    ["accept", "authorization", "connection", "content-length", "content-type", "host", "transfer-encoding"];

/// Encoded values of parameters by their names. They replace the values that the file gives.
pub(super) type Known = BTreeMap<String, String>;

/// The schema and the example of a parameter or a body.
pub(super) struct Description<'d> {
    schemas: Vec<&'d Node>,
    example: Option<Json>,
}

impl<'d> Description<'d> {
    pub(super) fn of_media(document: &Document<'d>, media: &MediaType) -> Attempt<Description<'d>> {
        let schemas = media.schema.iter().map(|it| model::node(document, it)).collect();
        Ok(Description {
            schemas,
            example: example(document, media.example.as_ref(), media.examples.values())?,
        })
    }

    fn of_parameter(document: &Document<'d>, data: &ParameterData) -> Attempt<Description<'d>> {
        let example = example(document, data.example.as_ref(), data.examples.values())?;
        match &data.format {
            ParameterSchemaOrContent::Schema(it) => {
                Ok(Description { schemas: vec![model::node(document, it)], example })
            }
            ParameterSchemaOrContent::Content(content) => {
                let inner =
                    Description::of_media(document, content.values().next().ok_or(Failure::Invalid)?)?;
                Ok(Description { example: example.or(inner.example), ..inner })
            }
        }
    }

    pub(super) fn field<'f>(&'f self, name: &'f str) -> Field<'f, 'd> {
        Field { name, schemas: &self.schemas, example: self.example.as_ref() }
    }
}

/// The names of the parameters in a path such as `/orders/{id}`.
pub(super) fn names(path: &str) -> impl Iterator<Item = &str> {
    path.split('{').skip(1).filter_map(|part| Some(part.split_once('}')?.0))
}

/// The encoded value that the file gives for a parameter of the path.
pub(super) fn path_value(document: &Document<'_>, parameters: &[Parameter], name: &str) -> Attempt<String> {
    document.spend(parameters.len())?;
    for parameter in parameters {
        if let Parameter::Path { parameter_data: data, style } = parameter
            && data.name == name
            && let Some(value) =
                values::given(document, Description::of_parameter(document, data)?.field(name))?
        {
            let text = encoding::path_value(name, &value, style, data.explode == Some(true));
            exclusions::check_words(&encoding::simple(&value, false))?;
            return if ["", ".", ".."].contains(&&text[..]) { Err(NO_EXAMPLE) } else { Ok(text) };
        }
    }
    Err(NO_EXAMPLE)
}

pub(super) fn path(
    document: &Document<'_>,
    template: &str,
    parameters: &[Parameter],
    known: &Known,
) -> Attempt<String> {
    let (mut path, mut rest) = (String::new(), template);
    while let Some((text, after)) = rest.split_once('{') {
        let (name, after) = after.split_once('}').ok_or(Failure::Invalid)?;
        let value = known.get(name).cloned().map_or_else(|| path_value(document, parameters, name), Ok)?;
        document.spend(value.len())?;
        path.extend([encoding::path_text(text), value]);
        rest = after;
    }
    Ok(path + &encoding::path_text(rest))
}

/// The known and the required parameters of the query, joined with `&`.
pub(super) fn query(
    document: &Document<'_>,
    parameters: &[Parameter],
    known: &Known,
    purpose: Purpose,
) -> Attempt<String> {
    let mut assignments = Vec::new();
    for parameter in parameters {
        let Parameter::Query { parameter_data: data, style, .. } = parameter else { continue };
        if let Some(value) = known.get(&data.name) {
            assignments.push(format!("{}={value}", encoding::escaped(&data.name)));
        } else if data.required {
            let value = value(document, data, purpose)?;
            exclusions::check_words(value.as_str().unwrap_or_default())?;
            document.spend(data.name.len() * value.to_string().len() / 256)?;
            assignments.extend(encoding::assignments(&data.name, &value, style, data.explode));
        }
    }
    Ok(assignments.join("&"))
}

/// The required headers and cookies.
pub(super) fn headers(
    document: &Document<'_>,
    parameters: &[Parameter],
    purpose: Purpose,
) -> Attempt<BTreeMap<String, String>> {
    let (mut headers, mut cookies) = (BTreeMap::new(), Vec::new());
    for parameter in parameters.iter().filter(|it| it.parameter_data_ref().required) {
        let data = parameter.parameter_data_ref();
        let text = || Ok(encoding::simple(&value(document, data, purpose)?, data.explode == Some(true)));
        match parameter {
            Parameter::Header { .. } if !IGNORED_HEADERS.contains(&&data.name.to_ascii_lowercase()[..]) => {
                headers.insert(data.name.clone(), text()?.trim().to_owned());
            }
            Parameter::Cookie { .. } => {
                cookies.push(format!("{}={}", encoding::escaped(&data.name), encoding::escaped(&text()?)));
            }
            _ => {}
        }
    }
    if !cookies.is_empty() {
        headers.insert("Cookie".to_owned(), cookies.join("; "));
    }
    Ok(headers)
}

fn value(document: &Document<'_>, data: &ParameterData, purpose: Purpose) -> Attempt<Json> {
    let value =
        values::generate(document, Description::of_parameter(document, data)?.field(&data.name), purpose)?;
    Ok(match &data.format {
        ParameterSchemaOrContent::Content(content) if content.keys().any(|it| it.contains("json")) => {
            value.to_string().into()
        }
        _ => value,
    })
}

/// The value of `example`, or else that of the first entry of `examples`.
fn example<'e>(
    document: &Document<'_>,
    single: Option<&Json>,
    named: impl Iterator<Item = &'e ReferenceOr<Example>>,
) -> Attempt<Option<Json>> {
    match (single, named.min_by_key(|it| model::position(it))) {
        (None, Some(first)) => match resolved(document, model::node(document, first)) {
            Ok(node) => node.get("value").map(|value| model::data(document, value)).transpose(),
            Err(Failure::Unsuitable(_)) => Ok(None),
            Err(failure) => Err(failure),
        },
        _ => Ok(single.cloned()),
    }
}
