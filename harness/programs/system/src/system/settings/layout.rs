//! Which nodes are in which group, and the addresses of all hosts.

use std::cmp::Reverse;
use std::net::Ipv4Addr;

use stormglass_core::cluster::Cluster;
use stormglass_core::id::{Address, ClientId, NodeId};
use stormglass_files::programs::Nodes;

use super::group::Group;

/// The node `nK` has this address plus K.
const NODES: u32 = Ipv4Addr::new(10, 0, 0, 0).to_bits();
/// The client `cK` has this address plus K.
const CLIENTS: u32 = Ipv4Addr::new(10, 128, 0, 1).to_bits();

/// The IP address of a node or client.
pub(crate) fn ip_of(address: Address) -> Ipv4Addr {
    Ipv4Addr::from_bits(match address {
        Address::Node(node) => NODES + node.0,
        Address::Client(client) => CLIENTS + client.0,
    })
}

/// A cluster with the nodes of each group.
#[derive(Clone)]
pub(crate) struct Layout {
    pub(crate) cluster: Cluster,
    /// The nodes of each group. Named ones are in the order of the scenario, the others in ascending order.
    groups: Vec<Vec<NodeId>>,
}

impl Layout {
    /// Gives each group its nodes. The error says why the groups do not fit the cluster.
    pub(crate) fn new(groups: &[Group], cluster: &Cluster) -> Result<Layout, String> {
        let wanted: Vec<_> = groups.iter().map(|group| (group.name, group.nodes.as_ref())).collect();
        Ok(Layout { groups: assign(&wanted, cluster)?, cluster: cluster.clone() })
    }

    pub(crate) fn nodes_of(&self, group: usize) -> &[NodeId] {
        &self.groups[group]
    }

    /// The index of a node's group, and its position in it.
    pub(crate) fn position(&self, node: NodeId) -> (usize, usize) {
        let mut groups = self.groups.iter().enumerate();
        let found = groups.find_map(|(group, nodes)| Some((group, nodes.iter().position(|&it| it == node)?)));
        found.expect("every node is in a group")
    }

    /// The node or client with this IP address.
    pub(crate) fn host_at(&self, ip: Ipv4Addr) -> Option<Address> {
        let address = match ip.to_bits().checked_sub(CLIENTS) {
            Some(client) => ClientId(client).into(),
            None => NodeId(ip.to_bits().checked_sub(NODES)?).into(),
        };
        self.cluster.index_of(address).map(|_| address)
    }

    /// The address and name of every host.
    pub(crate) fn hosts(&self) -> Vec<(Ipv4Addr, String)> {
        let all = (0..self.cluster.len()).map(|index| self.cluster.address_at(index));
        all.map(|address| (ip_of(address), address.to_string())).collect()
    }
}

/// The nodes of each of these groups.
pub(crate) fn assign(
    groups: &[(&str, Option<&Nodes>)],
    cluster: &Cluster,
) -> Result<Vec<Vec<NodeId>>, String> {
    if let Some(node) = cluster.nodes().last().filter(|node| node.0 >= CLIENTS - NODES - 1) {
        return Err(format!("{node} has no address, because its number is too large"));
    }
    let mut free = cluster.nodes().to_vec();
    let mut assigned = vec![Vec::new(); groups.len()];
    for (&(name, wanted), nodes) in groups.iter().zip(&mut assigned) {
        let Some(Nodes::Named(named)) = wanted else { continue };
        if let Some(node) = named.iter().find(|node| !free.contains(node)) {
            return Err(format!("the group `{name}` names {node}, which is not in the cluster"));
        }
        free.retain(|node| !named.contains(node));
        nodes.clone_from(named);
    }
    let too_few = |name| format!("{} nodes are too few for the group `{name}`", cluster.nodes().len());
    for (&(name, wanted), nodes) in groups.iter().zip(&mut assigned) {
        let Some(&Nodes::Count(count)) = wanted else { continue };
        for _ in 0..count {
            let next = next_for(nodes, &free, cluster).ok_or_else(|| too_few(name))?;
            nodes.push(free.remove(next));
        }
        nodes.sort_unstable();
    }
    match (groups.iter().position(|(_, wanted)| wanted.is_none()), free.first()) {
        (Some(rest), None) => return Err(too_few(groups[rest].0)),
        (Some(rest), Some(_)) => assigned[rest] = free,
        (None, Some(node)) => return Err(format!("{node} is in no group")),
        (None, None) => {}
    }
    Ok(assigned)
}

/// The index of the free node that spreads a group best. Among equal regions, the one with the most free nodes comes first.
fn next_for(group: &[NodeId], free: &[NodeId], cluster: &Cluster) -> Option<usize> {
    let region = |node: &NodeId| cluster.place_of((*node).into()).region;
    let per_region = |nodes: &[NodeId]| {
        let mut counts = vec![0; cluster.region_count()];
        nodes.iter().for_each(|node| counts[region(node)] += 1);
        counts
    };
    let (taken, left) = (per_region(group), per_region(free));
    (0..free.len()).min_by_key(|&index| (taken[region(&free[index])], Reverse(left[region(&free[index])])))
}

#[cfg(test)]
mod tests {
    use stormglass_core::cluster::Place;
    use stormglass_core::time::Duration;

    use super::*;

    fn numbers(groups: &[(&str, Option<&Nodes>)], cluster: &Cluster) -> Result<Vec<Vec<u32>>, String> {
        let assigned = assign(groups, cluster)?;
        Ok(assigned.iter().map(|nodes| nodes.iter().map(|node| node.0).collect()).collect())
    }

    #[test]
    fn named_nodes_come_first_and_one_group_gets_the_rest() {
        let (two, named) = (Nodes::Count(2), Nodes::Named(vec![NodeId(1)]));
        let groups = [("a", None), ("b", Some(&two)), ("c", Some(&named))];
        assert_eq!(numbers(&groups, &Cluster::dense(5, 0)).unwrap(), [vec![4, 5], vec![2, 3], vec![1]]);
        assert_eq!(
            numbers(&groups, &Cluster::dense(3, 0)).unwrap_err(),
            "3 nodes are too few for the group `a`"
        );
        assert_eq!(numbers(&groups[1..], &Cluster::dense(4, 0)).unwrap_err(), "n4 is in no group");
    }

    #[test]
    fn each_group_is_spread_over_the_regions() {
        let places = [0, 0, 1, 1, 2, 2, 2].map(|region| Place { region, zone: 0 }).to_vec();
        let cluster =
            Cluster::dense(7, 0).in_regions(vec![String::new(); 3], places, vec![Duration::ZERO; 9]);
        let (one, three) = (Nodes::Count(1), Nodes::Count(3));
        let groups = [("a", Some(&one)), ("b", Some(&three)), ("c", None)];
        assert_eq!(numbers(&groups, &cluster).unwrap(), [vec![5], vec![1, 3, 6], vec![2, 4, 7]]);
    }

    #[test]
    fn only_members_have_addresses() {
        let layout = Layout { cluster: Cluster::dense(2, 1), groups: Vec::new() };
        let host = |ip: &str| layout.host_at(ip.parse().unwrap()).map(|host| host.to_string());
        assert_eq!([host("10.0.0.2").unwrap(), host("10.128.0.1").unwrap()], ["n2", "c0"]);
        assert_eq!(["10.0.0.3", "10.0.0.0", "10.128.0.2", "9.0.0.1"].map(host), [None, None, None, None]);
    }
}
