//! The hosts that a target means when its fault begins.
//!
//! Nodes that are up are preferred, because most faults have no effect on a node that is down.

use std::sync::Arc;

use stormglass_core::id::NodeId;
use stormglass_core::numbered::sort_by_number;
use stormglass_core::random::Draws;
use stormglass_core::sorted::SortedMap;
use stormglass_core::system::Role;
use stormglass_core::trace::{HostState, Note};
use stormglass_plan::fault::{Target, TargetNode};
use stormglass_plan::plan::Plan;
use stormglass_plan::topology::{Place, Topology};

/// What the meaning of targets depends on at one moment.
pub(super) struct Targets {
    pub(super) plan: Arc<Plan>,
    /// The role of each node, or `None` if it is down.
    pub(super) roles: Vec<Option<Role>>,
    /// The node that became leader last.
    pub(super) last_leader: Option<NodeId>,
    /// The node that is chosen first if there is a choice.
    pub(super) preferred: Option<usize>,
    /// The indexes of the nodes that have names.
    pub(super) names: SortedMap<String, usize>,
}

impl Targets {
    /// The hosts that `target` means, in ascending order. Empty if there is none.
    pub(super) fn resolve(&self, target: &Target, draws: &mut Draws) -> Vec<usize> {
        resolve(target, self, draws)
    }

    fn listed(&self, nodes: &[TargetNode]) -> Vec<usize> {
        let is_meant = |&index: &usize| {
            nodes.iter().any(|node| match node {
                TargetNode::Numbered(node) => self.plan.cluster.nodes().get(index) == Some(node),
                TargetNode::Client(client) => self.plan.cluster.address_at(index).client() == Some(*client),
                TargetNode::Named(name) => self.names.get(name) == Some(&index),
            })
        };
        (0..self.plan.cluster.len()).filter(is_meant).collect()
    }

    /// Gives each new name in the target to the node that fits the plan's choice best.
    pub(super) fn name_nodes(&mut self, target: &Target, draws: &mut Draws) {
        for node in target.listed().iter().cloned() {
            let TargetNode::Named(name) = node else { continue };
            let Some(choice) = self.plan.names.get(&name).filter(|_| self.names.get(&name).is_none()) else {
                continue;
            };
            let role = |node: usize| self.roles[node].map(|role| role.0);
            let (wanted, leader) = (choice.role.as_deref(), Some(Role::LEADER.0));
            let fits = |&node: &usize| {
                (choice.among.is_empty() || choice.among.contains(&self.plan.cluster.nodes()[node]))
                    && (wanted.is_none() || (wanted == leader) == (role(node) == leader))
            };
            let mut nodes: Vec<usize> = (0..self.roles.len()).filter(fits).collect();
            draws.shuffle(&mut nodes);
            let rank = |node: &usize| {
                (self.names.values().any(|it| it == node), role(*node).is_none(), role(*node) != wanted)
            };
            if let Some(node) = nodes.into_iter().min_by_key(rank) {
                self.names.insert(name, node);
            }
        }
    }

    /// All clients, except the host of a script.
    pub(super) fn clients(&self) -> Vec<usize> {
        (self.roles.len()..self.plan.cluster.len() - usize::from(self.plan.script.is_some())).collect()
    }

    /// The beginning of a fault in the trace: `crash begins on n3 (leader)`.
    pub(super) fn beginning(&self, fault: usize, on: &[usize]) -> Note {
        let state = |host: usize| match self.roles.get(host) {
            Some(&Some(role)) if role != Role::MEMBER => HostState::Role(role.0.to_owned()),
            Some(None) => HostState::Down,
            _ => HostState::Up,
        };
        let hosts = on.iter().map(|&host| (self.plan.cluster.address_at(host), state(host))).collect();
        Note::FaultBegins { kind: self.plan.faults[fault].inject.unlimited().name().to_owned(), hosts }
    }
}

fn resolve(target: &Target, targets: &Targets, draws: &mut Draws) -> Vec<usize> {
    let Targets { ref plan, ref roles, last_leader, preferred, .. } = *targets;
    let (cluster, topology) = (&plan.cluster, plan.topology.as_ref());
    let count = roles.len();
    let role = |node: usize| roles[node];
    let mut some = |wanted: usize, fits: &dyn Fn(usize) -> bool| {
        let mut found: Vec<usize> = (0..count).filter(|&node| fits(node)).collect();
        draws.shuffle(&mut found);
        sort_by_number(&mut found, |&node| {
            u64::from(preferred != Some(node)) * (1 + u64::from(roles[node].is_none()))
        });
        found.truncate(wanted);
        found
    };
    let is_leader = |node| role(node) == Some(Role::LEADER);
    let mut found = match target {
        Target::All => (0..count).collect(),
        Target::Leader => some(1, &is_leader),
        Target::Follower => some(1, &|node| role(node).is_some_and(|role| role != Role::LEADER)),
        Target::One => some(1, &|_| true),
        Target::Minority => some(count.saturating_sub(1) / 2, &|_| true),
        Target::Majority => some(count / 2 + 1, &|_| true),
        Target::AllButOne => some(count.saturating_sub(1), &|_| true),
        Target::NextLeader => {
            last_leader.and_then(|node| cluster.index_of(node.into())).into_iter().collect()
        }
        Target::LeaderRegion | Target::OutsideLeaderRegion => {
            let leader = some(1, &is_leader).first().copied();
            let Some((leader, topology)) = leader.zip(topology) else { return Vec::new() };
            let places = topology.places();
            let is_near = |node: usize| places[node].region == places[leader].region;
            match target {
                Target::LeaderRegion => some(count, &is_near),
                _ => some(1, &|node| !is_near(node)),
            }
        }
        Target::Random(wanted) => some(*wanted as usize, &|_| true),
        Target::Listed(nodes) => return targets.listed(nodes),
        Target::Role(name) => some(count, &|node| role(node).is_some_and(|role| role.0 == name)),
        Target::OneRegion | Target::Region(_) | Target::OneZone | Target::Zone(_) => {
            topology.map_or_else(Vec::new, |topology| {
                let drawn = draws.below(count.max(1) as u64) as usize;
                in_region(target, topology, count, preferred.unwrap_or(drawn))
            })
        }
        Target::Clients(wanted) => {
            let mut clients = targets.clients();
            draws.shuffle(&mut clients);
            clients.truncate(*wanted as usize);
            clients
        }
        Target::Nodes(names) => names.iter().filter_map(|&name| cluster.index_of(name.into())).collect(),
    };
    found.sort_unstable();
    found
}

/// The nodes of a region or zone. If the target does not name it, that of the node `drawn`.
fn in_region(target: &Target, topology: &Topology, nodes: usize, drawn: usize) -> Vec<usize> {
    let places = &topology.places()[..nodes];
    let is_in_target = |place: Place| match target {
        Target::Region(name) => topology.regions[place.region].name == *name,
        Target::Zone(name) => topology.zone_name(place) == *name,
        Target::OneRegion => places[drawn].region == place.region,
        _ => places[drawn] == place,
    };
    (0..nodes).filter(|&node| is_in_target(places[node])).collect()
}
