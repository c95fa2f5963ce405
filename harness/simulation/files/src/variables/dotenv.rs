//! Reads `.env` and the files in `env_file`.

use std::borrow::Cow;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use stormglass_plan::problem::Problem;

use super::Budget;
use super::expansion::{Expansion, Variables};
use crate::{Diagnostics, Source};

const LARGEST_FILE: u64 = 4 << 20;
/// Projects name this device in the place of a file that they do not want.
pub const NULL_DEVICE: &str = "/dev/null";

/// The content of a text file of a Compose project, without a byte order mark. UTF-16 is converted to UTF-8.
///
/// # Errors
/// Why it cannot be read.
pub fn bytes_of(path: &Path) -> Result<Vec<u8>, String> {
    bytes_up_to(path, LARGEST_FILE)
}

/// The same as [`bytes_of`], with another limit for the size in bytes.
///
/// # Errors
/// Why the file cannot be read.
pub fn bytes_up_to(path: &Path, largest: u64) -> Result<Vec<u8>, String> {
    if path == Path::new(NULL_DEVICE) {
        return Ok(Vec::new());
    }
    let about = path.metadata().map_err(|it| it.to_string())?;
    if !about.is_file() || about.len() > largest {
        return Err(format!("it is no regular file of at most {} MiB", largest >> 20));
    }
    let bytes = std::fs::read(path).map_err(|it| it.to_string())?;
    let bytes = crate::text::to_utf8(bytes).map_err(|it| it.to_string())?;
    if bytes.contains(&b'\n') {
        return Ok(bytes);
    }
    // Old editors of macOS end lines with a carriage return alone.
    Ok(bytes.into_iter().map(|byte| if byte == b'\r' { b'\n' } else { byte }).collect())
}

/// The text of a file with variables, from [`bytes_of`]. Compose sends Docker U+FFFD for each byte that is not UTF-8, and keeps CRLF inside of quotes.
#[must_use]
pub fn decoded(name: &str, bytes: &[u8]) -> Source {
    let mut text = String::new();
    for chunk in bytes.utf8_chunks() {
        text.push_str(chunk.valid());
        text.extend(chunk.invalid().iter().map(|_| char::REPLACEMENT_CHARACTER));
    }
    Source::new(name, text)
}

/// The variables of one or more files. Later files override earlier ones.
#[derive(Default)]
pub struct Definitions {
    pub values: Variables,
    /// For each variable, the others that its value names.
    pub parts: BTreeMap<String, BTreeSet<String>>,
    /// The variables that were needed and are not set.
    pub unset: BTreeSet<String>,
}

/// Looks up a variable that does not come from the files.
pub type Outer<'a, 'v> = &'a dyn Fn(&str) -> Option<&'v str>;

impl Definitions {
    /// Adds the variables of a file. Its values can use those in `outer`, and else the earlier ones. A raw file has no quotes, comments
    /// after values, or variables.
    ///
    /// # Errors
    /// The first line that is invalid, or exceeds the budget.
    pub fn read(
        &mut self,
        source: &Source,
        is_raw: bool,
        outer: Outer<'_, '_>,
        budget: &Budget,
    ) -> Result<(), Diagnostics> {
        let mut rest = source.text.trim_start();
        while !rest.is_empty() {
            let start = source.text.len() - rest.len();
            let after = match () {
                () if rest.starts_with('#') => Ok(first_line(rest).1),
                () if is_raw => self.add_raw(rest, outer, budget),
                () => self.add(rest, outer, budget),
            };
            let after = after.map(str::trim_start);
            let after = after.and_then(|after| budget.spend(rest.len() - after.len()).map(|()| after));
            let place = || start..start + first_line(rest).0.len();
            rest = after.map_err(|why| source.at(place(), &Problem::new("", why)))?;
        }
        Ok(())
    }

    /// Adds the variable at the start of a text, and returns the rest.
    fn add<'t>(&mut self, text: &'t str, outer: Outer<'_, '_>, budget: &Budget) -> Result<&'t str, String> {
        let (name, rest) = text.split_at(text.find(['=', ':', '\n']).unwrap_or(text.len()));
        let name =
            name.strip_prefix("export").filter(|it| it.starts_with([' ', '\t'])).unwrap_or(name).trim();
        if !name.chars().all(|it| it.is_alphanumeric() || "_.-[]\t".contains(it)) {
            return Err("this line does not begin with the name of a variable".to_owned());
        }
        let Some(rest) = rest.strip_prefix(['=', ':']) else {
            return self.inherit(name, outer, budget).map(|()| rest);
        };
        let rest = rest.trim_start_matches([' ', '\t', '\x0b', '\x0c', '\r', '\u{85}', '\u{a0}']);
        let (written, after) = value(rest).ok_or("this quote is never closed")?;
        let used = RefCell::new(BTreeSet::new());
        let lookup = |name: &str| {
            used.borrow_mut().insert(name.to_owned());
            outer(name).or(self.values.get(name).map(String::as_str)).map(Cow::from)
        };
        let value = match rest.starts_with('\'') {
            true => written,
            false => Expansion { lookup: &lookup, unset: &mut self.unset, budget }.text(&written, 0)?,
        };
        // Compose accepts a line such as `=====`.
        if !name.is_empty() {
            self.values.insert(name.to_owned(), value);
            self.parts.insert(name.to_owned(), used.take());
        }
        Ok(after)
    }

    fn add_raw<'t>(
        &mut self,
        text: &'t str,
        outer: Outer<'_, '_>,
        budget: &Budget,
    ) -> Result<&'t str, String> {
        let (line, rest) = first_line(text);
        let (name, value) = line.split_once('=').map_or((line, None), |(name, value)| (name, Some(value)));
        if name.is_empty() || name.contains([' ', '\t']) {
            return Err("this line does not begin with the name of a variable".to_owned());
        }
        match value {
            Some(value) => _ = self.values.insert(name.to_owned(), value.to_owned()),
            None => self.inherit(name, outer, budget)?,
        }
        Ok(rest)
    }

    /// A name without a value takes that of the environment.
    fn inherit(&mut self, name: &str, outer: Outer<'_, '_>, budget: &Budget) -> Result<(), String> {
        let Some(value) = outer(name) else { return Ok(()) };
        budget.spend(value.len())?;
        self.values.insert(name.to_owned(), value.to_owned());
        Ok(())
    }
}

/// The first line without its end, and the text after it.
fn first_line(text: &str) -> (&str, &str) {
    let (line, rest) = text.split_once('\n').unwrap_or((text, ""));
    (line.strip_suffix('\r').unwrap_or(line), rest)
}

/// The value at the start of a text, before its variables are replaced, and the text after it.
fn value(text: &str) -> Option<(String, &str)> {
    let Some(quote) = text.chars().next().filter(|it| "'\"".contains(*it)) else {
        let (line, rest) = first_line(text);
        return Some((line.split(" #").next().unwrap_or(line).trim_end().to_owned(), rest));
    };
    let (mut value, mut letters) = (String::new(), text[1..].chars());
    loop {
        match letters.next()? {
            letter if letter == quote => return Some((value, letters.as_str())),
            '\\' => match (letters.next()?, quote) {
                (escaped, _) if escaped == quote => value.push(quote),
                ('$', '"') => value.push_str("$$"),
                ('0', '"') => {
                    let len = letters.as_str().bytes().take(3).take_while(u8::is_ascii_digit).count();
                    let (digits, rest) = letters.as_str().split_at(len);
                    match u8::from_str_radix(digits, 8) {
                        Ok(code) if len == 3 => value.push(code.into()),
                        _ => value.extend(["\\", digits]),
                    }
                    letters = rest.chars();
                }
                (escaped, '"') if let Some(index) = "abfnrtv\\".find(escaped) => {
                    value.push(b"\x07\x08\x0c\n\r\t\x0b\\"[index].into());
                }
                (other, _) => value.extend(['\\', other]),
            },
            letter => value.push(letter),
        }
    }
}
