//! The nodes of each turn of a change.

use stormglass_core::id::NodeId;
use stormglass_core::numbered::sort_by;
use stormglass_core::system::{Role, System};

use super::Change;
use crate::plan::Plan;
use crate::problem::Problem;

/// The nodes of one turn.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Nodes {
    /// The nodes, in ascending order.
    pub among: Vec<NodeId>,
    /// If there is a role, only the nodes that have it at that time.
    pub role: Option<Role>,
}

/// What `on` can name in one plan.
#[derive(Debug)]
pub struct Addressees<'p> {
    plan: &'p Plan,
    groups: Vec<(&'static str, Vec<NodeId>)>,
    roles: Vec<Role>,
}

impl<'p> Addressees<'p> {
    /// The nodes, regions and zones of a plan, and the groups and roles of its system.
    pub fn of<S: System>(system: &S, plan: &'p Plan) -> Addressees<'p> {
        Addressees {
            plan,
            groups: system.node_groups(&plan.placed_cluster()),
            roles: system.configured_roles(),
        }
    }

    /// The turns of the change with this index.
    ///
    /// # Errors
    /// If it names no nodes, or its turns do not fit into the chaos phase.
    pub fn stages(&self, index: usize, change: &Change) -> Result<Vec<Nodes>, Problem> {
        let path = |key: &str| format!("change[{index}].{key}");
        let Nodes { mut among, role } = self.find(&change.on, path("on"))?;
        if role.is_some() && (change.restart.is_some() || change.every.is_some()) {
            let problem =
                Problem::new(path("on"), "neither the version nor the turn of a node can depend on its role");
            return Err(problem.expected("a node, a group, a region, a zone or `all`"));
        }
        let ones = || if change.every.is_some() { vec![1; among.len()] } else { Vec::new() };
        let (sizes, count) = (change.stages.clone().unwrap_or_else(ones), among.len());
        if sizes.iter().map(|&size| u64::from(size)).sum::<u64>() > count as u64 {
            let problem =
                Problem::new(path("stages"), format!("the stages have more nodes than `{}`", change.on));
            return Err(problem.expected(format!("at most {count} together")));
        }
        let mut stages: Vec<Nodes> =
            sizes.iter().map(|&size| Nodes { among: among.drain(..size as usize).collect(), role }).collect();
        stages.extend((!among.is_empty()).then_some(Nodes { among, role }));
        // With a rollback, the last turn is watched too.
        let turns = stages.len() as u128 - u128::from(change.rollback.is_none());
        let last = u128::from(change.at.as_nanos())
            + u128::from(change.every.unwrap_or_default().as_nanos()) * turns;
        let end = self.plan.timeline.chaos;
        if last > end.as_nanos().into() {
            let key = if change.at > end { "at" } else { "every" };
            let problem = Problem::new(
                path(key),
                format!("this change does not fit into the chaos phase, which ends at {end}"),
            );
            return Err(problem.help("choose an earlier time, or lengthen `phases.chaos`"));
        }
        Ok(stages)
    }

    fn find(&self, name: &str, path: String) -> Result<Nodes, Problem> {
        let (cluster, mut members) = (self.plan.placed_cluster(), Vec::new());
        for (group, nodes) in &self.groups {
            members.extend(nodes.iter().map(|&node| ((*group).to_owned(), node)));
        }
        for &node in cluster.nodes() {
            members.push(("all".to_owned(), node));
            if let Some(topology) = &self.plan.topology {
                let place = cluster.place_of(node.into());
                members.push((cluster.region_name(place.region).to_owned(), node));
                members.push((topology.zone_name(place), node));
            }
        }
        sort_by(&mut members, Ord::cmp);
        members.dedup();
        members.extend(cluster.nodes().iter().map(|&node| (node.to_string(), node)));
        let among: Vec<NodeId> =
            members.iter().filter(|(group, _)| group == name).map(|&(_, node)| node).collect();
        if !among.is_empty() {
            return Ok(Nodes { among, role: None });
        }
        if let Some(&role) = self.roles.iter().find(|role| role.0 == name) {
            return Ok(Nodes { among: cluster.nodes().to_vec(), role: Some(role) });
        }
        let roles = self.roles.iter().map(|role| role.0);
        let mut known: Vec<&str> = roles.chain(members.iter().map(|(group, _)| &group[..])).collect();
        known.dedup();
        Err(Problem::unknown(path, "group, role or node", name, &known))
    }
}
