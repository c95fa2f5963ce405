//! Reads YAML as values of JSON, which are valid YAML too. Aliases and `<<` are resolved.

use std::collections::BTreeMap;

use granit_parser::{Event, Marker, Parser, StrInput};
use serde_json::{Map, Value};

/// The limits of a file, with its aliases. Files of rules are far below them.
const DEEPEST: usize = 64;
const MOST_BYTES: usize = 256 << 20;

/// The documents of a file.
///
/// # Errors
/// What is invalid, with its line and column.
pub(crate) fn documents(text: &str) -> Result<Vec<Value>, String> {
    let parser = Parser::new_from_str_with_options(text, granit_parser::options! { emit_comments: false });
    let (mut reader, mut documents) = (Reader { parser, anchors: BTreeMap::new(), bytes: 0 }, Vec::new());
    loop {
        match reader.next()? {
            (Event::StreamEnd { .. }, _) => return Ok(documents),
            (Event::StreamStart { .. } | Event::DocumentStart { .. } | Event::DocumentEnd { .. }, _) => {}
            first => documents.push(reader.value(first, 0)?),
        }
    }
}

struct Reader<'t> {
    parser: Parser<'t, StrInput<'t>>,
    anchors: BTreeMap<usize, Value>,
    /// The memory that the copies for anchors and aliases need.
    bytes: usize,
}

impl<'t> Reader<'t> {
    fn next(&mut self) -> Result<(Event<'t>, Marker), String> {
        let next = self.parser.next().expect("no event is read after the last one or after an error");
        next.map(|(event, span)| (event, span.start)).map_err(|error| invalid(error.marker(), &error.info()))
    }

    fn value(&mut self, (event, mark): (Event<'t>, Marker), depth: usize) -> Result<Value, String> {
        let (value, anchor) = match event {
            _ if depth > DEEPEST => return Err(too_large(&mark)),
            Event::Alias { anchor_id, .. } => {
                let inside = || invalid(&mark, "an alias cannot be inside of its anchor");
                let value = self.anchors.get(&anchor_id).ok_or_else(inside)?;
                return copy(value, depth, &mut self.bytes).ok_or_else(|| too_large(&mark));
            }
            Event::Scalar { value, style, anchor_id, tag, .. } => {
                let is_typed = match tag {
                    None => style.is_plain(),
                    Some(tag) => tag.core_suffix().is_some_and(|name| name != "str"),
                };
                (if is_typed { typed(&value) } else { value.into_owned().into() }, anchor_id)
            }
            Event::SequenceStart { anchor_id, .. } => (self.list(depth)?, anchor_id),
            Event::MappingStart { anchor_id, .. } => (self.map(depth)?, anchor_id),
            _ => return Err(invalid(&mark, "expected a value")),
        };
        if anchor != 0 {
            self.anchors
                .insert(anchor, copy(&value, depth, &mut self.bytes).ok_or_else(|| too_large(&mark))?);
        }
        Ok(value)
    }

    fn list(&mut self, depth: usize) -> Result<Value, String> {
        let mut items = Vec::new();
        loop {
            match self.next()? {
                (Event::SequenceEnd { .. }, _) => return Ok(items.into()),
                first => items.push(self.value(first, depth + 1)?),
            }
        }
    }

    fn map(&mut self, depth: usize) -> Result<Value, String> {
        let mut map = Map::new();
        loop {
            let (key, mark) = match self.next()? {
                (Event::MappingEnd { .. }, _) => break,
                (event, mark) => (self.value((event, mark), depth + 1)?, mark),
            };
            let (key, first) = (text(&key).unwrap_or_default(), self.next()?);
            if map.contains_key(&key) {
                return Err(invalid(&mark, &format!("the key `{key}` is set twice")));
            }
            map.insert(key, self.value(first, depth + 1)?);
        }
        let merged = match map.remove("<<") {
            Some(Value::Array(maps)) => maps,
            one => Vec::from_iter(one),
        };
        for (key, value) in merged.iter().filter_map(Value::as_object).flatten() {
            map.entry(key).or_insert_with(|| value.clone());
        }
        Ok(map.into())
    }
}

/// The text of a string, a number or a boolean.
pub(crate) fn text(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text.clone()),
        Value::Number(_) | Value::Bool(_) => Some(value.to_string()),
        _ => None,
    }
}

/// The value of a scalar without quotes. Other numbers than plain integers stay text, so that a label keeps its spelling.
fn typed(scalar: &str) -> Value {
    match scalar {
        "" | "~" | "null" | "Null" | "NULL" => Value::Null,
        "true" | "True" | "TRUE" => true.into(),
        "false" | "False" | "FALSE" => false.into(),
        _ => {
            scalar.parse().ok().filter(|it: &i64| it.to_string() == scalar).map_or(scalar.into(), Value::from)
        }
    }
}

/// A copy of a value for a place at this depth, unless it exceeds a limit.
fn copy(value: &Value, depth: usize, bytes: &mut usize) -> Option<Value> {
    fn fits(value: &Value, depth: usize, bytes: &mut usize) -> bool {
        *bytes += size_of::<Value>() + value.as_str().map_or(0, str::len);
        depth <= DEEPEST
            && *bytes <= MOST_BYTES
            && match value {
                Value::Array(items) => items.iter().all(|item| fits(item, depth + 1, bytes)),
                Value::Object(map) => map.iter().all(|(key, item)| {
                    *bytes += size_of::<String>() + key.len();
                    fits(item, depth + 1, bytes)
                }),
                _ => true,
            }
    }
    fits(value, depth, bytes).then(|| value.clone())
}

fn too_large(mark: &Marker) -> String {
    invalid(
        mark,
        &format!("with its aliases, the file has more than {DEEPEST} levels or {} MiB", MOST_BYTES >> 20),
    )
}

fn invalid(mark: &Marker, why: &str) -> String {
    format!("invalid YAML in line {}, column {}: {why}", mark.line(), mark.col() + 1)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_scalars_without_quotes_have_types() {
        let text = "a: [1, '1', 1.50, 007, true, 'true', !!str 2, ~, ''] # comment\nb:\n3: |\n  up\n---\n";
        let first =
            json!({ "a": [1, "1", "1.50", "007", true, "true", "2", null, ""], "b": null, "3": "up\n" });
        assert_eq!(documents(text).unwrap(), [first, Value::Null]);
    }

    #[test]
    fn mistakes_are_shown_with_their_place() {
        let large = format!("a: &a {}\nb: [{}]", "x".repeat(1 << 20), "*a,".repeat(300));
        for (text, error) in [
            ("a: 1\na: 2", "line 2, column 1: the key `a` is set twice"),
            ("a: &a [*a]", "line 1, column 8: an alias cannot be inside of its anchor"),
            (&("[".repeat(99) + &"]".repeat(99)), "more than 64 levels"),
            (&large, "or 256 MiB"),
        ] {
            let found = documents(text).unwrap_err();
            assert!(found.contains(error), "{found}");
        }
    }
}
