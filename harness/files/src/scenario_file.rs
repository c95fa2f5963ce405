//! Reads scenarios from text.

use serde::Deserialize;
use serde::de::DeserializeOwned;
use stormglass_plan::parser_messages;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Members, OpenScenario, Scenario};
use stormglass_plan::validate::other_than_regions;
use toml::de::{DeTable, Deserializer};

use crate::diagnostic::{Diagnostic, Diagnostics};
use crate::document::Document;
use crate::source::Source;
use crate::{memory, programs};

impl Source {
    /// Reads the scenario in this text. Its system must be one of `systems`.
    ///
    /// # Errors
    /// The first value that cannot be read; if all can be read, everything that is wrong with the scenario.
    pub fn scenario(&self, systems: &[&str]) -> Result<Scenario, Diagnostics> {
        let document = DeTable::parse(&self.text).map_err(|error| self.parse_error(&error))?;
        // The system decides which tables exist, so a wrong name would make right tables look wrong.
        if let Some(system) = document.get_ref().get("system").and_then(|system| system.get_ref().as_str()) {
            self.check_system(system, systems)?;
        }
        let has = |key: &str| document.get_ref().get(key).is_some();
        if !has("system") && (has("program") || has("client")) {
            self.check(&[Problem::new("", "`system` is missing").help("set `system = \"programs\"`")])?;
        }
        let cluster = document.get_ref().get("cluster");
        let counts_nodes = cluster.is_some_and(|cluster| cluster.get_ref().get("nodes").is_some());
        let document =
            Document::deserialize(Deserializer::from(document)).map_err(|error| self.parse_error(&error))?;
        // A closed scenario that was serialized has some settings in `params`, which this round trip moves to their fields.
        let scenario = document.into_scenario().and_then(|scenario| Scenario::from(scenario).open());
        let mut scenario = scenario.map_err(|problem| self.diagnose(&problem))?;
        // Without these tables, the name can be that of a user's own system.
        if programs::is_named(&scenario.system)
            && programs::TABLES.iter().any(|&table| scenario.params.contains_key(table))
        {
            programs::complete(&mut scenario, counts_nodes).map_err(|problem| self.diagnose(&problem))?;
        }
        let mut problems = scenario.problems();
        problems.extend(self.redundant_members(&scenario)?);
        self.check(&problems)?;
        self.check(memory::available().and_then(|memory| scenario.exceeds_memory(memory)).as_slice())?;
        Ok(scenario.into())
    }

    /// Numbers of nodes and clients that contradict the topology although they are the default numbers. The scenario does not show whether the
    /// file contains them, so [`Scenario::problems`] ignores them.
    fn redundant_members(&self, scenario: &OpenScenario) -> Result<Vec<Problem>, Diagnostics> {
        let Some(topology) = &scenario.topology else { return Ok(Vec::new()) };
        let table: toml::Table = self.parse()?;
        let (nodes, clients) = topology.members();
        let (cluster, default) = (scenario.cluster, Members::default());
        let counts = [
            ("nodes", nodes, cluster.nodes, default.nodes),
            ("clients", clients, cluster.clients, default.clients),
        ];
        let written = |field: &str| table.get("cluster").and_then(|members| members.get(field)).is_some();
        let wrong = counts
            .into_iter()
            .filter(|&(field, _, count, default)| count == default && written(field))
            .filter_map(|(field, total, count, _)| {
                other_than_regions(&format!("cluster.{field}"), total, count)
            });
        Ok(wrong.collect())
    }

    /// Reads any type from the text.
    pub(crate) fn parse<T: DeserializeOwned>(&self) -> Result<T, Diagnostics> {
        toml::from_str(&self.text).map_err(|error| Diagnostics::from(self.parse_error(&error)))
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
