//! Writes values as parts of paths, queries, forms and headers.

use openapiv3::{PathStyle, QueryStyle};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::Value as Json;

use super::strings::{NUMBER, UUID};

const IN_VALUE: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');
/// The text of a path keeps its separators and its own escapes.
const IN_PATH: &AsciiSet = &IN_VALUE
    .remove(b'/')
    .remove(b'%')
    .remove(b':')
    .remove(b'@')
    .remove(b'$')
    .remove(b',')
    .remove(b';')
    .remove(b'=')
    .remove(b'(')
    .remove(b')')
    .remove(b'\'')
    .remove(b'*')
    .remove(b'+')
    .remove(b'!')
    .remove(b'?')
    .remove(b'&');

/// Encodes the text of a path between its parameters.
pub(super) fn path_text(text: &str) -> String {
    utf8_percent_encode(text, IN_PATH).to_string()
}

/// Encodes a name or a value, except for its placeholders.
pub(super) fn escaped(text: &str) -> String {
    utf8_percent_encode(text, IN_VALUE).to_string().replace("%7Bn%7D", NUMBER).replace("%7Buuid%7D", UUID)
}

/// A value in the style of a header.
pub(super) fn simple(value: &Json, explode: bool) -> String {
    parts(value, explode, str::to_owned).join(",")
}

pub(super) fn path_value(name: &str, value: &Json, style: &PathStyle, explode: bool) -> String {
    let parts = parts(value, explode, escaped);
    let prefix = format!(";{}=", escaped(name));
    match (style, explode) {
        (PathStyle::Simple, _) => parts.join(","),
        (PathStyle::Label, _) => format!(".{}", parts.join(if explode { "." } else { "," })),
        (PathStyle::Matrix, true) if value.is_object() => format!(";{}", parts.join(";")),
        (PathStyle::Matrix, _) => format!("{prefix}{}", parts.join(if explode { &prefix } else { "," })),
    }
}

/// The assignments, such as `a=1`, for a parameter of a query or a field of a form.
pub(super) fn assignments(
    name: &str,
    value: &Json,
    style: &QueryStyle,
    explode: Option<bool>,
) -> Vec<String> {
    let assign = |text: &String| format!("{}={text}", escaped(name));
    let explode = explode.unwrap_or(*style == QueryStyle::Form);
    let separator = match (style, value) {
        (QueryStyle::DeepObject, Json::Object(object)) => {
            let entry = |(key, value)| assignments(&format!("{name}[{key}]"), value, style, Some(true));
            return object.iter().flat_map(entry).collect();
        }
        (_, Json::Object(_)) if explode => return parts(value, true, escaped),
        _ if explode => return parts(value, true, escaped).iter().map(assign).collect(),
        (QueryStyle::SpaceDelimited, _) => "%20",
        (QueryStyle::PipeDelimited, _) => "%7C",
        _ => ",",
    };
    vec![assign(&parts(value, false, escaped).join(separator))]
}

/// The items of an array, the entries of an object, or a single value.
fn parts(value: &Json, explode: bool, encode: fn(&str) -> String) -> Vec<String> {
    let text = |value: &Json| match value {
        Json::Null => String::new(),
        Json::String(text) => encode(text),
        other => encode(&other.to_string()),
    };
    match value {
        Json::Array(items) => items.iter().map(text).collect(),
        Json::Object(object) if explode => {
            object.iter().map(|(key, value)| format!("{}={}", encode(key), text(value))).collect()
        }
        Json::Object(object) => object.iter().flat_map(|(key, value)| [encode(key), text(value)]).collect(),
        single => vec![text(single)],
    }
}
