//! Changes single values of a scenario, as `--set params.policy=random` does.

use std::fmt;
use std::str::FromStr;

use stormglass_plan::problem::Problem;
use toml::{Table, Value};

use crate::diagnostic::Diagnostics;
use crate::source::{Source, Step, steps};

/// A new value for one key of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Override {
    /// The path of the key: `fault[0].lasts`. A key that contains dots is in quotes: `files."my.conf"`.
    pub key: String,
    /// The value in TOML. Strings need no quotes.
    pub value: String,
}

impl Override {
    /// Reads the value as a list, `a,b,c`, and returns an override for each item. Commas in quotes and brackets do not separate items.
    #[must_use]
    pub fn alternatives(&self) -> Vec<Override> {
        let (mut depth, mut quote, mut is_escaped) = (0, None, false);
        let items = self.value.split(|letter| {
            match (quote, letter) {
                _ if is_escaped => is_escaped = false,
                (Some('"'), '\\') => is_escaped = true,
                (Some(open), _) if open == letter => quote = None,
                (None, '"' | '\'') => quote = Some(letter),
                (None, '[' | '{') => depth += 1,
                (None, ']' | '}') => depth -= 1,
                _ => {}
            }
            letter == ',' && depth == 0 && quote.is_none()
        });
        items.map(|item| Override { key: self.key.clone(), value: item.trim().to_owned() }).collect()
    }

    /// Sets the value, and creates missing tables on the way to it.
    fn apply(&self, mut place: &mut Value) -> Result<(), String> {
        let steps = steps(&self.key);
        if steps.is_empty() || self.key.matches('"').count() % 2 == 1 {
            return Err("it is not a path of keys".to_owned());
        }
        for step in steps {
            place = match (place, step) {
                (Value::Table(table), Step::Key(key)) => {
                    table.entry(key).or_insert(Value::Table(Table::new()))
                }
                (Value::Array(items), Step::Index(index)) => {
                    let missing = format!("a list of {} has no item [{index}]", items.len());
                    items.get_mut(index).ok_or(missing)?
                }
                (Value::Array(_), Step::Key(key)) => {
                    return Err(format!("a list needs an index such as [0] before `{key}`"));
                }
                (_, Step::Key(key)) => return Err(format!("there is no table before `{key}`")),
                (_, Step::Index(index)) => return Err(format!("there is no list before [{index}]")),
            };
        }
        *place = self.value.parse().unwrap_or_else(|_| Value::String(self.value.clone()));
        Ok(())
    }
}

impl FromStr for Override {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Override, Self::Err> {
        match text.split_once('=').map(|(key, value)| (key.trim(), value.trim())) {
            None | Some(("", _) | (_, "")) => {
                Err("expected a key of the scenario and a value, such as cluster.nodes=5")
            }
            Some((key, value)) => Ok(Override { key: key.to_owned(), value: value.to_owned() }),
        }
    }
}

impl fmt::Display for Override {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={}", self.key, self.value)
    }
}

impl Source {
    /// The text with these values. Its name mentions them, because its lines are not those of the file.
    ///
    /// # Errors
    /// If the text is not TOML, or the path of a key does not fit it.
    pub fn overridden(&self, overrides: &[Override]) -> Result<Source, Diagnostics> {
        let mut root = Value::Table(self.parse()?);
        for one in overrides {
            one.apply(&mut root).map_err(|reason| {
                self.diagnose(&Problem::new(&one.key, format!("`{}` cannot be set: {reason}", one.key)))
            })?;
        }
        let names: Vec<String> = overrides.iter().map(ToString::to_string).collect();
        let text = root.as_table().expect("every key has a step, so the root stays").to_string();
        Ok(Source::new(format!("{} with {}", self.file, names.join(" ")), text))
    }
}
