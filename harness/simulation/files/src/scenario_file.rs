//! Reads scenarios from text.

use serde::Deserialize;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Members, Scenario};
use stormglass_plan::validate::other_than_regions;
use toml::de::{DeTable, Deserializer};

use crate::diagnostic::Diagnostics;
use crate::document::Document;
use crate::source::Source;
use crate::{memory, programs, variables};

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
        let mut scenario = document.into_scenario().map_err(|problem| self.diagnose(&problem))?;
        // Without these tables, the name can be that of a user's own system.
        if programs::is_named(&scenario.system)
            && programs::TABLES.iter().any(|&table| scenario.params.contains_key(table))
        {
            variables::resolve(&mut scenario.params).map_err(|problem| self.diagnose(&problem))?;
            programs::complete(&mut scenario, counts_nodes).map_err(|problem| self.diagnose(&problem))?;
        }
        let mut problems = scenario.problems();
        problems.extend(self.redundant_members(&scenario)?);
        self.check(&problems)?;
        self.check(memory::available().and_then(|memory| scenario.exceeds_memory(memory)).as_slice())?;
        Ok(scenario)
    }

    /// Numbers of nodes and clients that contradict the topology although they are the default numbers. The scenario does not show whether the
    /// file contains them, so [`Scenario::problems`] ignores them.
    fn redundant_members(&self, scenario: &Scenario) -> Result<Vec<Problem>, Diagnostics> {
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
}
