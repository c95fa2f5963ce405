//! Replaces `$NAME` and `${NAME}`, also with `:-`, `-`, `:+`, `+`, `:?` and `?`. `$$` is one dollar sign.

use std::collections::{BTreeMap, BTreeSet};

pub type Variables = BTreeMap<String, String>;

const DEEPEST: usize = 32;
/// Variables that are defined by earlier ones can double in each line.
const LONGEST: usize = 1 << 20;

pub struct Expansion<'v> {
    pub lookup: &'v dyn Fn(&str) -> Option<String>,
    /// The variables that were needed and are not set.
    pub unset: &'v mut BTreeSet<String>,
}

impl Expansion<'_> {
    /// The text with the values of its variables.
    ///
    /// # Errors
    /// If a form is invalid, or a required variable is not set.
    pub fn text(&mut self, mut rest: &str, depth: usize) -> Result<String, String> {
        let mut result = String::new();
        while let Some((before, after)) = rest.split_once('$') {
            let (value, len) = match (after.strip_prefix('{'), name_in(after)) {
                (Some(inside), _) => {
                    let end = closing(inside).ok_or("this `${` has no `}`; write `$$` for a dollar sign")?;
                    (self.braced(&inside[..end], depth)?, end + 2)
                }
                (None, "") => ("$".to_owned(), usize::from(after.starts_with('$'))),
                (None, name) => (self.value(name), name.len()),
            };
            result.extend([before, &value]);
            rest = &after[len..];
            if result.len() > LONGEST {
                return Err(format!("with its variables, this text has more than {} MiB", LONGEST >> 20));
            }
        }
        Ok(result + rest)
    }

    fn value(&mut self, name: &str) -> String {
        (self.lookup)(name).unwrap_or_else(|| {
            self.unset.insert(name.to_owned());
            String::new()
        })
    }

    fn braced(&mut self, inside: &str, depth: usize) -> Result<String, String> {
        let name = name_in(inside);
        let (needs_text, rest) = inside[name.len()..]
            .strip_prefix(':')
            .map_or((false, &inside[name.len()..]), |rest| (true, rest));
        let value = (self.lookup)(name).filter(|value| !needs_text || !value.is_empty());
        match (rest.split_at_checked(1), value) {
            _ if name.is_empty() || depth > DEEPEST => {}
            (None, _) if rest.is_empty() && !needs_text => return Ok(self.value(name)),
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
fn name_in(text: &str) -> &str {
    let end = text.find(|it: char| !it.is_ascii_alphanumeric() && it != '_').unwrap_or(text.len());
    if text.starts_with(|first: char| first.is_ascii_digit()) { "" } else { &text[..end] }
}

/// The position of the brace that closes the one before this text.
fn closing(text: &str) -> Option<usize> {
    let mut open = 1;
    let balanced = text.bytes().position(|byte| {
        open += i32::from(byte == b'{') - i32::from(byte == b'}');
        open == 0
    });
    balanced.or_else(|| text.rfind('}'))
}
