//! Reads `.env` and the files in `env_file`.

use std::collections::BTreeSet;

use stormglass_files::{Diagnostics, Source};
use stormglass_plan::problem::Problem;

use crate::node::Result;
use crate::variables::{Expansion, Variables};

/// Adds the variables of a file to `own`. Its values can use those in `outer`, and else those in `own`. A raw file has no quotes, comments after values, or variables.
pub(crate) fn read(
    source: &Source,
    is_raw: bool,
    outer: &Variables,
    own: &mut Variables,
    unset: &mut BTreeSet<String>,
) -> Result<()> {
    let mut rest = source.text.trim_start();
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
            let lookup = |name: &str| outer.get(name).or(own.get(name)).cloned();
            let value = if is_literal {
                value
            } else {
                Expansion { lookup: &lookup, unset }.text(&value, 0).map_err(|why| error(&why))?
            };
            own.insert(name.to_owned(), value);
        }
        rest = rest[len..].trim_start();
    }
    Ok(())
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
