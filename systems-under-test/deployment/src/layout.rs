//! Which node runs which parts.
//!
//! The nodes of a region are, in this order: its controller, the replicas of the store, the balancers, and servers. A region with too
//! few nodes starts again at its first one, so nodes then run several parts. Consecutive nodes are in different zones.
//!
//! Each region has one controller. With fewer than three regions, the last one has the rest of three.

use std::fmt;
use std::ops::Range;

use stormglass_core::cluster::Cluster;
use stormglass_core::id::{Address, NodeId};
use stormglass_core::numbered::{sort_by, sort_by_key};
use stormglass_core::time::Duration;
use stormglass_cross_region::{Region, Regions};
use stormglass_dns::Endpoint;

use crate::DeploymentBug;
use crate::event::RegionName;
use crate::settings::{Settings, Standby};
use crate::system::Deployment;

const MIN_CONTROLLERS: usize = 3;
const MIN_SERVERS: usize = 2;

/// A deployment on a cluster. It never changes, and all nodes know it.
#[derive(Clone)]
pub(crate) struct Layout {
    pub(crate) system: Deployment,
    pub(crate) cluster: Cluster,
    /// In ascending order. They are also the name servers.
    pub(crate) controllers: Vec<NodeId>,
    /// One for each region that serves clients.
    pub(crate) stacks: Vec<Stack>,
}

/// The nodes that serve clients in one region.
#[derive(Clone)]
pub(crate) struct Stack {
    pub(crate) replicas: Vec<NodeId>,
    pub(crate) balancers: Vec<NodeId>,
    pub(crate) servers: Vec<NodeId>,
    /// The object store with the backups of this region.
    pub(crate) archive: NodeId,
}

impl Layout {
    pub(crate) fn check(settings: &Settings, cluster: &Cluster) -> Result<(), String> {
        let (sites, witnesses) = (cluster.first_of_each_region().len(), settings.witnesses as usize);
        if let Some(empty) = (0..sites).find(|&region| cluster.nodes_in(region).is_empty()) {
            return Err(format!(
                "{} has no nodes, and must follow the regions with nodes",
                cluster.region_name(empty)
            ));
        }
        if witnesses >= sites {
            return Err(format!(
                "`witnesses` is {witnesses}, and must be less than the number of regions with nodes ({sites})"
            ));
        }
        if sites > usize::from(Endpoint::LIMIT) {
            return Err(format!("{sites} regions have nodes, expected at most {}", Endpoint::LIMIT));
        }
        let serving = sites - witnesses;
        if settings.standby != Standby::Hot && serving == 1
            || settings.standby == Standby::Backup && serving > 2
        {
            return Err(format!(
                "this `standby` needs two regions that serve clients, but their number is {serving}"
            ));
        }
        let needed = |region| {
            controllers_in(region, sites)
                + settings.replicas as usize
                + settings.balancers as usize
                + MIN_SERVERS
        };
        match (1..serving).find(|&region| {
            settings.standby != Standby::Hot && cluster.nodes_in(region).len() < needed(region)
        }) {
            Some(small) => Err(format!(
                "{} needs at least {} nodes, because each part of this `standby` has its own machine",
                cluster.region_name(small),
                needed(small)
            )),
            None => Ok(()),
        }
    }

    pub(crate) fn new(system: &Deployment, cluster: &Cluster) -> Layout {
        let (settings, sites) = (&system.settings, cluster.first_of_each_region());
        let (mut controllers, mut stacks) = (Vec::new(), Vec::new());
        for region in 0..sites.len() {
            let nodes = cluster.nodes_in(region);
            let mut next = nodes.iter().copied().cycle();
            let mut take = |count: usize| {
                let mut taken: Vec<NodeId> = next.by_ref().take(count.min(nodes.len())).collect();
                sort_by(&mut taken, Ord::cmp);
                taken
            };
            let own = take(controllers_in(region, sites.len()));
            let (mut replicas, balancers) =
                (take(settings.replicas as usize), take(settings.balancers as usize));
            let rest = nodes.len().saturating_sub(own.len() + replicas.len() + balancers.len());
            if system.has(DeploymentBug::ReplicasInOneZone) {
                let in_first_zone = nodes.iter().filter(|&&node| cluster.place_of(node.into()).zone == 0);
                replicas = in_first_zone.take(replicas.len()).copied().collect();
            }
            let archive =
                sites[(region + usize::from(!system.has(DeploymentBug::BackupsOnSite))) % sites.len()];
            controllers.extend(own);
            stacks.push(Stack { replicas, balancers, servers: take(rest.max(MIN_SERVERS)), archive });
        }
        stacks.truncate(sites.len() - settings.witnesses as usize);
        if system.has(DeploymentBug::ControllersInOneRegion) {
            controllers = cluster.nodes_in(0).iter().take(MIN_CONTROLLERS).copied().collect();
        }
        Layout { system: *system, cluster: cluster.clone(), controllers, stacks }
    }

    pub(crate) const fn settings(&self) -> &Settings {
        self.system.settings()
    }

    pub(crate) fn has(&self, bug: DeploymentBug) -> bool {
        self.system.has(bug)
    }

    /// The regions that serve clients.
    pub(crate) const fn regions(&self) -> Range<Region> {
        0..self.stacks.len()
    }

    pub(crate) fn region_of(&self, address: impl Into<Address>) -> Region {
        self.cluster.place_of(address.into()).region
    }

    pub(crate) fn name(&self, region: Region) -> RegionName {
        RegionName { index: region, name: self.cluster.region_name(region).to_owned() }
    }

    pub(crate) fn store_regions(&self) -> Regions {
        Regions::new(self.stacks.iter().map(|stack| stack.replicas.clone()).collect())
    }

    /// Whether a machine is off until the first failover.
    pub(crate) fn starts_off(&self, node: NodeId) -> bool {
        self.stacks[1..].iter().any(|Stack { replicas, balancers, servers, .. }| {
            match self.settings().standby {
                Standby::Hot => false,
                Standby::Warm => servers[1..].contains(&node),
                Standby::PilotLight => servers.contains(&node) || balancers.contains(&node),
                Standby::Backup => [servers, balancers, replicas].iter().any(|nodes| nodes.contains(&node)),
            }
        })
    }

    /// The nodes that run each part.
    pub(crate) fn groups(&self) -> Vec<(&'static str, Vec<NodeId>)> {
        let all = |nodes: fn(&Stack) -> &[NodeId]| self.stacks.iter().flat_map(nodes).copied().collect();
        vec![
            ("controllers", self.controllers.clone()),
            ("replicas", all(|stack| &stack.replicas)),
            ("balancers", all(|stack| &stack.balancers)),
            ("servers", all(|stack| &stack.servers)),
        ]
    }

    /// The latency between two regions, one way.
    pub(crate) fn latency(&self, from: Region, to: Region) -> Duration {
        self.cluster.latency(from, to).unwrap_or_default()
    }

    /// The regions that serve clients, the nearest one first.
    pub(crate) fn nearest(&self, from: Region) -> Vec<Region> {
        let mut regions: Vec<Region> = self.regions().collect();
        sort_by_key(&mut regions, |&region| (self.latency(from, region), region));
        regions
    }

    /// How many clients a region serves without a queue.
    pub(crate) fn capacity(&self, region: Region) -> usize {
        self.stacks[region].servers.len() * self.settings().workers as usize
    }

    /// The number of clients in a region.
    pub(crate) fn demand(&self, region: Region) -> usize {
        self.cluster.clients().filter(|&client| self.region_of(client) == region).count()
    }

    /// Whether these nodes are enough for a region to serve.
    pub(crate) fn region_works(&self, region: Region, is_up: &dyn Fn(NodeId) -> bool) -> bool {
        let Stack { replicas, balancers, servers, .. } = &self.stacks[region];
        let has_data = !self.starts_off(replicas[0]) || is_up(self.stacks[0].archive);
        has_data
            && majority(replicas, is_up)
            && [balancers, servers].iter().all(|nodes| nodes.iter().copied().any(is_up))
    }

    /// Whether the deployment promises to serve with these nodes.
    pub(crate) fn works(&self, is_up: &dyn Fn(NodeId) -> bool) -> bool {
        let regions = self.regions().filter(|&region| self.region_works(region, is_up)).count();
        if self.settings().is_active_active() || self.stacks.len() == 1 {
            return regions > 0 && self.controllers.iter().copied().any(is_up);
        }
        let too_few = if self.settings().serve_alone { 0 } else { self.stacks.len() / 2 };
        regions > too_few && majority(&self.controllers, is_up)
    }
}

fn controllers_in(region: Region, sites: usize) -> usize {
    if region + 1 == sites { MIN_CONTROLLERS.saturating_sub(region).max(1) } else { 1 }
}

/// Whether something holds for more than half of these nodes.
pub(crate) fn majority(nodes: &[NodeId], holds: &dyn Fn(NodeId) -> bool) -> bool {
    nodes.iter().filter(|&&node| holds(node)).count() * 2 > nodes.len()
}

/// The printed states of nodes leave it out.
impl fmt::Debug for Layout {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Layout").finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use stormglass_core::cluster::Place;

    use super::*;

    /// Regions with these numbers of nodes.
    fn cluster(sizes: &[u32]) -> Cluster {
        let places = (0..)
            .zip(sizes)
            .flat_map(|(region, &size)| (0..size).map(move |node| Place { region, zone: node % 3 }));
        let names = (0..sizes.len()).map(|region| format!("r{region}")).collect();
        Cluster::dense(sizes.iter().sum(), 0).in_regions(
            names,
            places.collect(),
            vec![Duration::ZERO; sizes.len().pow(2)],
        )
    }

    /// Whether the deployment promises to survive the loss of each region.
    fn survives(settings: Settings, sizes: &[u32]) -> Vec<bool> {
        let layout = Layout::new(&settings.try_into().unwrap(), &cluster(sizes));
        (0..sizes.len()).map(|lost| layout.works(&|node| layout.region_of(node) != lost)).collect()
    }

    #[test]
    fn the_loss_of_any_region_is_survived_with_three_regions_or_a_witness() {
        let alone = Settings { serve_alone: true, ..Settings::default() };
        assert_eq!(survives(Settings::default(), &[9, 9, 9]), [true; 3]);
        assert_eq!(survives(Settings::default(), &[9, 9]), [false; 2]);
        assert_eq!(survives(alone, &[9, 9]), [true, false]);
        assert_eq!(survives(Settings { witnesses: 1, ..alone }, &[9, 9, 1]), [true; 3]);
    }

    #[test]
    fn the_error_for_an_impossible_layout_names_the_cause() {
        let error = |witnesses, sizes| {
            Layout::check(&Settings { witnesses, ..Settings::default() }, &cluster(sizes)).unwrap_err()
        };
        assert!(error(0, &[3, 0, 3]).starts_with("r1 has no nodes"));
        assert!(error(1, &[3, 0]).starts_with("`witnesses` is 1"));
        assert!(error(0, &[1; 9]).ends_with("at most 8"));
    }
}
