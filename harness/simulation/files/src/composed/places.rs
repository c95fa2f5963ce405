//! Moves an error from a merged text to the file that has the value.

use std::fmt::Write;
use std::ops::Range;

use stormglass_plan::problem::{Part, Problem};
use toml::Value;
use toml::de::{DeTable, DeValue};

use crate::diagnostic::Diagnostic;
use crate::source::{Source, Step, steps};

/// A key or a value in a text.
struct Place {
    path: String,
    part: Part,
    span: Range<usize>,
}

/// The same error in the first of the `layers` that has its key, or else the most keys that lead to it.
pub(super) fn relocate(error: Diagnostic, layers: &[Source]) -> Diagnostic {
    let mut places = Vec::new();
    if let Ok(document) = DeTable::parse(&error.text) {
        add_places(&DeValue::Table(document.into_inner()), "", &mut places);
    }
    let Range { start, end } = error.span;
    places.retain(|place| end > 0 && place.span.start <= start && end <= place.span.end);
    let (path, part) = match places.into_iter().min_by_key(|place| place.span.len()) {
        Some(place) => (place.path, place.part),
        None => (String::new(), Part::Key),
    };
    let layer = layers.iter().rev().max_by_key(|layer| depth(layer, &path)).expect("there is a first file");
    // The merged text may write the value in another way.
    let quoted = error.text.get(start..end).map(|text| format!("`{text}`"));
    let found = error.found.filter(|found| Some(found) != quoted.as_ref());
    let problem = Problem::new(path, error.message);
    layer.diagnose(&Problem { part, found, expected: error.expected, help: error.help, ..problem })
}

fn add_places(value: &DeValue<'_>, path: &str, places: &mut Vec<Place>) {
    let entries = value.as_table().into_iter().flatten().map(|(key, value)| (Some(key), value));
    let items = value.as_array().into_iter().flatten().map(|item| (None, item));
    for (index, (key, value)) in entries.chain(items).enumerate() {
        let mut path = path.to_owned();
        let _ = match key {
            Some(key) => write!(path, ".\"{}\"", key.get_ref()),
            None => write!(path, "[{index}]"),
        };
        places.extend(key.map(|key| Place { path: path.clone(), part: Part::Key, span: key.span() }));
        places.push(Place { path: path.clone(), part: Part::Value, span: value.span() });
        add_places(value.get_ref(), &path, places);
    }
}

/// How many steps of a path exist in a file.
fn depth(source: &Source, path: &str) -> usize {
    let Ok(root) = source.parse::<Value>() else { return 0 };
    let values = steps(path).into_iter().scan(&root, |value, step| {
        *value = match step {
            Step::Key(key) => value.get(key)?,
            Step::Index(index) => value.get(index)?,
        };
        Some(())
    });
    values.count()
}
