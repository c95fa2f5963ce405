//! Where the members of a cluster are. A cluster without a topology has one region with one zone.

use std::sync::Arc;

use super::Cluster;
use crate::id::{Address, NodeId};
use crate::time::Duration;

/// The region and zone of a node or client.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Place {
    /// The index of the region.
    pub region: usize,
    /// The index of the zone in its region.
    pub zone: u32,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Regions {
    names: Vec<String>,
    places: Vec<Place>,
    latencies: Vec<Duration>,
    first_nodes: Vec<NodeId>,
}

impl Cluster {
    /// The same cluster in these regions. `places` has all nodes and then all clients, each in order of region. `latencies` has a row
    /// for each region.
    ///
    /// # Panics
    /// If a place or a latency is missing.
    #[must_use]
    pub fn in_regions(&self, names: Vec<String>, places: Vec<Place>, latencies: Vec<Duration>) -> Cluster {
        assert_eq!((places.len(), latencies.len()), (self.len(), names.len() * names.len()));
        let is_first = |&index: &usize| index == 0 || places[index - 1].region != places[index].region;
        let first_nodes = (0..self.nodes.len()).filter(is_first).map(|index| self.nodes[index]).collect();
        Cluster { regions: Some(Arc::new(Regions { names, places, latencies, first_nodes })), ..self.clone() }
    }

    /// The number of regions.
    #[must_use]
    pub fn region_count(&self) -> usize {
        self.regions.as_ref().map_or(1, |regions| regions.names.len())
    }

    /// The name of a region.
    #[must_use]
    pub fn region_name(&self, region: usize) -> &str {
        self.regions.as_ref().and_then(|regions| regions.names.get(region)).map_or("everywhere", |name| name)
    }

    /// The place of a node or client.
    #[must_use]
    pub fn place_of(&self, address: Address) -> Place {
        let known = self.regions.as_ref().zip(self.index_of(address));
        known.map_or_else(Place::default, |(regions, index)| regions.places[index])
    }

    /// The nodes of a region, in ascending order of id. Empty if there is no such region.
    #[must_use]
    pub fn nodes_in(&self, region: usize) -> &[NodeId] {
        let Some(regions) = &self.regions else { return if region == 0 { &self.nodes } else { &[] } };
        let places = &regions.places[..self.nodes.len()];
        let start = |region: usize| places.partition_point(|place| place.region < region);
        &self.nodes[start(region)..start(region + 1)]
    }

    /// The first node of each region that has nodes.
    #[must_use]
    pub fn first_of_each_region(&self) -> &[NodeId] {
        self.regions.as_ref().map_or(&self.nodes[..self.nodes.len().min(1)], |regions| &regions.first_nodes)
    }

    /// The latency from one region to another without jitter, one way. For the same region, it is the latency between its zones. `None`
    /// without a topology.
    #[must_use]
    pub fn latency(&self, from: usize, to: usize) -> Option<Duration> {
        let regions = self.regions.as_ref()?;
        regions.latencies.chunks(regions.names.len()).nth(from)?.get(to).copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::id::ClientId;

    #[test]
    fn a_region_can_have_only_clients() {
        let places = [0, 0, 2, 1].map(|region| Place { region, zone: 0 }).to_vec();
        let names = ["east", "users", "west"].map(str::to_owned).to_vec();
        let cluster =
            Cluster::dense(3, 1).in_regions(names, places, (0..9).map(Duration::from_millis).collect());
        assert_eq!([0, 1, 2, 3].map(|region| cluster.nodes_in(region).len()), [2, 0, 1, 0]);
        assert_eq!(cluster.first_of_each_region(), [NodeId(1), NodeId(3)]);
        assert_eq!(cluster.region_name(cluster.place_of(ClientId(0).into()).region), "users");
        assert_eq!(cluster.latency(1, 2), Some(Duration::from_millis(5)));
    }
}
