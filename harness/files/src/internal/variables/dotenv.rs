//! Reads `.env` and the files in `env_file`.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use stormglass_plan::problem::Problem;

use super::expansion::{Expansion, Variables};
use crate::{Diagnostics, Source};

const LARGEST_FILE: u64 = 4 << 20;

/// For each variable, the others that its value names.
pub type Parts = BTreeMap<String, BTreeSet<String>>;

/// The content of a text file of a Compose project. Editors on Windows can save one as UTF-16.
///
/// # Errors
/// Why it cannot be read.
pub fn bytes_of(path: &Path) -> Result<Vec<u8>, String> {
    let about = path.metadata().map_err(|it| it.to_string())?;
    if !about.is_file() || about.len() > LARGEST_FILE {
        return Err(format!("it is no regular file of at most {} MiB", LARGEST_FILE >> 20));
    }
    let bytes = std::fs::read(path).map_err(|it| it.to_string())?;
    let units = |unit: fn([u8; 2]) -> u16| {
        String::from_utf16_lossy(&Vec::from_iter(bytes.as_chunks().0.iter().copied().map(unit))).into_bytes()
    };
    let bytes = match bytes[..] {
        [0xff, 0xfe, ..] => units(u16::from_le_bytes),
        [0xfe, 0xff, ..] => units(u16::from_be_bytes),
        _ => bytes,
    };
    // Old editors of macOS end lines with a carriage return alone.
    let line_end = if bytes.contains(&b'\n') { b'\r' } else { b'\n' };
    Ok(bytes.into_iter().map(|byte| if byte == b'\r' { line_end } else { byte }).collect())
}

/// Adds the variables of a file to `own`. Its values can use those in `outer`, and else those in `own`. A raw file has no quotes, comments after values, or variables.
///
/// # Errors
/// The first line that is invalid.
pub fn read(
    source: &Source,
    is_raw: bool,
    outer: &Variables,
    own: &mut Variables,
    unset: &mut BTreeSet<String>,
) -> Result<Parts, Diagnostics> {
    let (mut rest, mut parts) = (source.text.trim_start(), Parts::new());
    while let Some(line) = rest.lines().next() {
        let start = source.text.len() - rest.len();
        let error =
            |why: &str| Diagnostics::from(source.at(start..start + line.len(), &Problem::new("", why)));
        let end = line.find(|it| it == '=' || it == ':' && !is_raw).unwrap_or(line.len());
        let name = line[..end]
            .strip_prefix("export")
            .filter(|it| it.starts_with([' ', '\t']))
            .unwrap_or(&line[..end])
            .trim();
        let mut len = line.len();
        if line.starts_with('#') {
        } else if name.is_empty() || !name.chars().all(|it| it.is_alphanumeric() || "_.-[]".contains(it)) {
            return Err(error("this line does not begin with the name of a variable"));
        } else if end == line.len() {
            own.extend(outer.get(name).map(|value| (name.to_owned(), value.clone())));
        } else if is_raw {
            own.insert(name.to_owned(), line[end + 1..].to_owned());
        } else {
            let after = rest[end + 1..].trim_start_matches([' ', '\t']);
            let (value, is_literal, used) =
                value(after).ok_or_else(|| error("this quote is never closed"))?;
            len = rest.len() - after.len() + used;
            let used = RefCell::new(BTreeSet::new());
            let lookup = |name: &str| {
                used.borrow_mut().insert(name.to_owned());
                outer.get(name).or(own.get(name)).cloned()
            };
            let value = if is_literal {
                value
            } else {
                Expansion { lookup: &lookup, unset }.text(&value, 0).map_err(|why| error(&why))?
            };
            own.insert(name.to_owned(), value);
            parts.insert(name.to_owned(), used.take());
        }
        rest = rest[len..].trim_start();
    }
    Ok(parts)
}

/// The value at the start of a text, whether it has no variables, and its length there.
fn value(text: &str) -> Option<(String, bool, usize)> {
    let Some(quote) = text.chars().next().filter(|it| "'\"".contains(*it)) else {
        let line = text.lines().next().unwrap_or_default();
        return Some((line.split(" #").next().unwrap_or(line).trim_end().to_owned(), false, line.len()));
    };
    let (mut value, mut letters) = (String::new(), text.char_indices().skip(1));
    loop {
        match letters.next()? {
            (index, letter) if letter == quote => return Some((value, quote == '\'', index + 1)),
            (_, '\\') => match (letters.next()?.1, quote) {
                (escaped, _) if escaped == quote => value.push(quote),
                ('$', '"') => value.push_str("$$"),
                (escaped, '"') if let Some(index) = "abfnrtv\\".find(escaped) => {
                    value.push(b"\x07\x08\x0c\n\r\t\x0b\\"[index].into());
                }
                (other, _) => value.extend(['\\', other]),
            },
            (_, letter) => value.push(letter),
        }
    }
}
