//! What an operator does during a run: commands on nodes, and restarts in another version.

use std::collections::BTreeMap;

use stormglass_core::id::NodeId;
use stormglass_core::time::{Duration, Time};
use stormglass_files::programs::{self, Program};
use stormglass_plan::problem::Problem;

/// One table `[[change]]`, checked.
pub(crate) struct Change {
    pub(crate) at: Time,
    pub(crate) on: Target,
    pub(crate) every: Duration,
    pub(crate) step: Step,
}

pub(crate) enum Target {
    Node(NodeId),
    /// The group with this index.
    Group(usize),
    Role(String),
}

pub(crate) enum Step {
    /// Each version of each group has the command, because programs and placeholders depend on them.
    Run(Vec<String>),
    /// The name of a version.
    Restart(String),
}

impl Change {
    pub(crate) fn new(
        written: &programs::Change,
        groups: &BTreeMap<String, Program>,
        path: &str,
    ) -> Result<Change, Problem> {
        let step = match (&written.run, &written.restart) {
            (Some(command), None) => Step::Run(command.clone()),
            (None, Some(version)) => Step::Restart(version.clone()),
            _ => return Err(Problem::new(path, "a change needs either `run` or `restart`")),
        };
        let name = &written.on;
        let roles = || groups.values().flat_map(|group| group.roles.keys());
        let on = match (groups.keys().position(|group| group == name), name.parse()) {
            (Some(group), _) => Target::Group(group),
            (None, Ok(node)) => Target::Node(node),
            _ if !roles().any(|role| role == name) => {
                let known: Vec<&str> =
                    groups.keys().chain(roles()).map(String::as_str).chain(["n1"]).collect();
                return Err(Problem::unknown(format!("{path}.on"), "group, role or node", name, &known));
            }
            _ if written.restart.is_some() => {
                let problem =
                    Problem::new(format!("{path}.on"), "the version of a node cannot depend on its role");
                return Err(problem.expected("a group or a node"));
            }
            _ => Target::Role(name.clone()),
        };
        if written.every.is_some() && !matches!(on, Target::Group(_)) {
            return Err(Problem::new(format!("{path}.every"), "only the nodes of a group take turns")
                .help("remove it"));
        }
        Ok(Change { at: Time::ZERO + written.at, on, every: written.every.unwrap_or_default(), step })
    }

    /// Whether it can concern a node of the group with this index.
    pub(super) fn may_concern(&self, index: usize, group: &Program) -> bool {
        match &self.on {
            Target::Node(_) => true,
            Target::Group(own) => *own == index,
            Target::Role(role) => group.roles.contains_key(role),
        }
    }
}
