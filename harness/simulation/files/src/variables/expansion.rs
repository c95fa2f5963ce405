//! Replaces `$NAME` and `${NAME}`, also with `:-`, `-`, `:+`, `+`, `:?` and `?`. `$$` is one dollar sign.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use super::Budget;

pub type Variables = BTreeMap<String, String>;

const DEEPEST: usize = 32;
/// Variables that are defined by earlier ones can double in each line.
const LONGEST: usize = 1 << 20;

pub struct Expansion<'a, 'v> {
    pub lookup: &'a dyn Fn(&str) -> Option<Cow<'v, str>>,
    /// The variables that were needed and are not set.
    pub unset: &'a mut BTreeSet<String>,
    /// Each use of a variable costs the length of its value.
    pub budget: &'a Budget,
}

impl Expansion<'_, '_> {
    /// The text with the values of its variables.
    ///
    /// # Errors
    /// If a form is invalid, a required variable is not set, or the values are too long.
    pub fn text(&mut self, mut rest: &str, depth: usize) -> Result<String, String> {
        let mut result = String::new();
        while let Some((before, after)) = rest.split_once('$') {
            let (value, len) = match (after.strip_prefix('{'), name_in(after)) {
                (Some(inside), _) => {
                    let end = closing(inside).ok_or("this `${` has no `}`; write `$$` for a dollar sign")?;
                    (self.braced(&inside[..end], depth)?, end + 2)
                }
                (None, "") => ("$".to_owned(), usize::from(after.starts_with('$'))),
                (None, name) => (self.value(name)?, name.len()),
            };
            result.extend([before, &value]);
            rest = &after[len..];
            if result.len() > LONGEST {
                return Err(format!("with its variables, this text has more than {} MiB", LONGEST >> 20));
            }
        }
        Ok(result + rest)
    }

    fn find(&self, name: &str) -> Result<Option<String>, String> {
        let value = (self.lookup)(name);
        self.budget.spend(value.as_deref().map_or(0, str::len))?;
        Ok(value.map(Cow::into_owned))
    }

    fn value(&mut self, name: &str) -> Result<String, String> {
        Ok(self.find(name)?.unwrap_or_else(|| {
            self.unset.insert(name.to_owned());
            String::new()
        }))
    }

    fn braced(&mut self, inside: &str, depth: usize) -> Result<String, String> {
        let name = name_in(inside);
        if !name.is_empty() && name == inside {
            return self.value(name);
        }
        let (needs_text, rest) = inside[name.len()..]
            .strip_prefix(':')
            .map_or((false, &inside[name.len()..]), |rest| (true, rest));
        let value = self.find(name)?.filter(|value| !needs_text || !value.is_empty());
        match (rest.split_at_checked(1), value) {
            _ if name.is_empty() || depth > DEEPEST => {}
            (Some(("-" | "?", _)), Some(value)) => return Ok(value),
            (Some(("-", other)), None) | (Some(("+", other)), Some(_)) => return self.text(other, depth + 1),
            (Some(("+", _)), None) => return Ok(String::new()),
            (Some(("?", why)), None) => {
                return Err(format!("the variable `{name}` needs a value: {}", self.text(why, depth + 1)?));
            }
            _ => {}
        }
        Err(format!(
            "`${{{inside}}}` is no form of a variable that Compose has; write `$$` for a dollar sign"
        ))
    }
}

/// The name at the start of a text.
pub(super) fn name_in(text: &str) -> &str {
    let end = text.find(|it: char| !it.is_ascii_alphanumeric() && it != '_').unwrap_or(text.len());
    if text.starts_with(|first: char| first.is_ascii_digit()) { "" } else { &text[..end] }
}

/// The position of the brace that closes the one before this text.
///
/// As in Compose, the character after an opening brace does not count, and without a balance, the last brace of the line closes.
fn closing(text: &str) -> Option<usize> {
    let (mut open, mut last, mut is_skipped) = (1, None, false);
    for (index, byte) in text.bytes().enumerate() {
        match byte {
            b'\n' if last.is_some() => break,
            b'}' => last = Some(index),
            _ => {}
        }
        if !std::mem::take(&mut is_skipped) {
            open += i32::from(byte == b'{') - i32::from(byte == b'}');
            is_skipped = byte == b'{';
        }
        if open == 0 {
            break;
        }
    }
    last
}
