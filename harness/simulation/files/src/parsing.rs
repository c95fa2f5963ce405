//! What the readers of scenarios and plans share: parsing, and errors at their place.

use serde::de::DeserializeOwned;
use stormglass_plan::problem::Problem;
use stormglass_plan::{parser_messages, read_parsed};
use toml::Value;
use toml::de::{DeTable, DeValue};

use crate::diagnostic::{Diagnostic, Diagnostics};
use crate::source::Source;

impl Source {
    /// Reads any type from the text.
    ///
    /// # Errors
    /// The first value that cannot be read.
    pub fn parse<T: DeserializeOwned>(&self) -> Result<T, Diagnostics> {
        let table = DeTable::parse(&self.text).map_err(|error| self.parse_error(&error))?;
        read_parsed(&DeValue::Table(table.into_inner())).map_err(|problem| self.diagnose(&problem).into())
    }

    pub(crate) fn parse_error(&self, error: &toml::de::Error) -> Diagnostic {
        let end = self.text.len();
        let span = error.span().unwrap_or(end..end);
        let here = self.text.get(span.clone()).unwrap_or_default();
        let nothing_follows = self.text.get(span.start..).is_some_and(|rest| {
            rest.trim_start_matches([' ', '\t']).starts_with(['\n', '\r', '#']) || rest.is_empty()
        });
        let follows_rate = self
            .text
            .get(..span.start)
            .is_some_and(|before| before.trim_end_matches([' ', '\t', '=']).ends_with("rate"));
        let mut problem = match error.message() {
            "duplicate key" => Problem::new("", format!("`{here}` is set twice")).expected("each key once"),
            message if message.starts_with("string values must be quoted") && nothing_follows => {
                Problem::new("", "the value is missing").expected("a value")
            }
            message if message.starts_with("invalid type: floating point `0.") && message.ends_with("u32") && follows_rate => {
                Problem::new("", "the rate is below one operation per second")
                    .expected("a whole number, at least 1")
                    .help("the rate is that of all clients together: with `rate = 1` and 10 clients, each sends a request every 10s")
            }
            message => parser_messages::problem("", message),
        };
        problem.help = problem.help.or_else(|| self.pasting_help(span.start));
        self.at(span, &problem)
    }

    /// What to do, if the line at this offset contains something that was probably copied from a page by accident.
    fn pasting_help(&self, offset: usize) -> Option<String> {
        let start = self.text.get(..offset)?.rfind('\n').map_or(0, |newline| newline + 1);
        let line = self.text[start..].split(['\n', '#']).next()?;
        if line.trim_start().starts_with("```") {
            return Some("remove the lines with ```, which belong to Markdown".to_owned());
        }
        let invisible =
            line.chars().find(|&char| char == '\u{200b}' || char.is_whitespace() && !char.is_ascii())?;
        Some(format!(
            "this line contains the invisible character U+{:04X}; use ordinary spaces",
            u32::from(invisible)
        ))
    }

    pub(crate) fn check_system(&self, system: &str, systems: &[&str]) -> Result<(), Diagnostics> {
        if systems.contains(&system) {
            return Ok(());
        }
        let problem = Problem::unknown("system", "system", system, systems);
        Err(self.diagnose(&problem).into())
    }

    pub(crate) fn check(&self, problems: &[Problem]) -> Result<(), Diagnostics> {
        if problems.is_empty() {
            return Ok(());
        }
        Err(Diagnostics::new(problems.iter().map(|problem| self.diagnose(problem)).collect()))
    }
}

/// A table of those values that a file has.
pub(crate) fn present<const N: usize>(values: [(&str, Option<Value>); N]) -> toml::Table {
    values.into_iter().filter_map(|(key, value)| Some((key.to_owned(), value?))).collect()
}
