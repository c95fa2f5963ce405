//! The operations that are never sent.

use super::document::Document;
use super::failure::{Attempt, Failure, STREAM};
use super::model;
use super::operation::Operation;
use crate::node::Node;

const DESTRUCTIVE_WORDS: [&str; 24] = [
    "shutdown",
    "stop",
    "restart",
    "reset",
    "reload",
    "logout",
    "kill",
    "flush",
    "purge",
    "clear",
    "drop",
    "delete",
    "destroy",
    "remove",
    "wipe",
    "truncate",
    "terminate",
    "reboot",
    "halt",
    "quit",
    "pause",
    "drain",
    "revoke",
    "signout",
];

/// Fails if the method, the name or the deprecation of an operation excludes it.
pub(super) fn check_name(document: &Document<'_>, operation: &Operation<'_>) -> Attempt<()> {
    match operation.method {
        "GET" | "POST" | "PUT" | "PATCH" => {}
        "DELETE" => return Err(Failure::Unsuitable("it deletes data")),
        "" => return Err(Failure::Unsuitable("the operations of this path cannot be read")),
        _ => return Err(Failure::Unsuitable("only GET, POST, PUT and PATCH are sent")),
    }
    document.visit(operation.node)?;
    document.spend(operation.path.len())?;
    if operation.node.get("deprecated").is_some_and(model::is_true) {
        return Err(Failure::Unsuitable("it is deprecated"));
    }
    if !operation.path.starts_with('/') || operation.path.contains(|it: char| it.is_control() || it == '#') {
        return Err(Failure::Unsuitable("its path is not valid"));
    }
    let id = operation.node.get("operationId").map_or("", Node::name);
    document.spend(id.len())?;
    check_words(operation.path).and(check_words(id))
}

pub(super) fn check_responses<'d>(document: &Document<'d>, operation: &Operation<'d>) -> Attempt<()> {
    let responses = operation.successes(document)?;
    let mut types = responses.iter().flat_map(|response| response.content.keys());
    if types.any(|name| name.to_ascii_lowercase().starts_with("text/event-stream")) {
        Err(STREAM)
    } else {
        Ok(())
    }
}

/// Fails if a text has a destructive word, also in the forms `log-out` and `flushall`.
pub(super) fn check_words(text: &str) -> Attempt<()> {
    let words = words(text);
    let pairs = Vec::from_iter(words.windows(2).map(<[String]>::concat));
    let stems = words.iter().map(|it| it.strip_suffix("all").or_else(|| it.strip_suffix("db")).unwrap_or(it));
    if stems.chain(pairs.iter().map(String::as_str)).any(|word| DESTRUCTIVE_WORDS.contains(&word)) {
        return Err(Failure::Unsuitable("its name suggests that it stops the service or removes data"));
    }
    Ok(())
}

/// The words of a name in lower case. `resetDBCache` has three.
fn words(text: &str) -> Vec<String> {
    let (bytes, mut spaced) = (text.as_bytes(), String::new());
    for (index, byte) in bytes.iter().enumerate() {
        let is_lower_at = |index: usize| bytes.get(index).is_some_and(u8::is_ascii_lowercase);
        if byte.is_ascii_uppercase() && (is_lower_at(index.wrapping_sub(1)) || is_lower_at(index + 1)) {
            spaced.push(' ');
        }
        spaced.push(if byte.is_ascii_alphabetic() { byte.to_ascii_lowercase().into() } else { ' ' });
    }
    spaced.split_whitespace().map(str::to_owned).collect()
}
