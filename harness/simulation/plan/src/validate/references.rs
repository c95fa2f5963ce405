//! Names in a scenario that match nothing: absent nodes and clients, unknown regions and zones, targets that are always empty.

use stormglass_core::id::Address;

use crate::count::Count;
use crate::fault::{Fault, Target};
use crate::kind::Family;
use crate::problem::Problem;
use crate::scenario::{Ids, Members, Scenario};
use crate::topology::Topology;

impl Scenario {
    /// Checks the topology, whether the cluster has as many members as the regions, and whether faults name existing regions.
    pub(super) fn check_topology(&self, problems: &mut Vec<Problem>) {
        if let Some(outages) = self.outages {
            outages.problems(self, problems);
        }
        let Some(topology) = &self.topology else {
            self.check_no_regions_needed(problems);
            return;
        };
        topology.problems(problems);
        let (nodes, clients) = topology.members();
        let (cluster, default) = (self.cluster, Members::default());
        let counts = [
            ("cluster.nodes", nodes, cluster.nodes, default.nodes),
            ("cluster.clients", clients, cluster.clients, default.clients),
        ];
        for (path, total, count, default) in counts {
            // The default means that the scenario sets no number. Only the file shows whether it contains the default number.
            if count != default {
                problems.extend(other_than_regions(path, total, count));
            }
        }
        let one_region = topology.regions.iter().filter(|region| region.nodes > 0).count() < 2;
        for (index, fault) in self.faults.iter().enumerate() {
            let path = format!("fault[{index}].inject");
            check_regions(&path, &fault.inject, topology, problems);
            let outside = fault
                .inject
                .fields()
                .into_iter()
                .filter(|(_, target)| *target == Target::OutsideLeaderRegion);
            for (field, _) in outside.filter(|_| one_region) {
                problems.push(
                    Problem::new(
                        format!("{path}.{}.{field}", fault.inject.name()),
                        "no node is outside the leader's region: all nodes are in one region",
                    )
                    .expected("a [topology] with nodes in at least two regions"),
                );
            }
        }
    }

    fn check_no_regions_needed(&self, problems: &mut Vec<Problem>) {
        for (index, fault) in self.faults.iter().enumerate() {
            let regional = fault.inject.kind().family() == Family::Region;
            if regional || fault.inject.targets().iter().any(Target::needs_regions) {
                problems.push(
                    Problem::new(
                        format!("fault[{index}].inject"),
                        "this fault needs regions, and the scenario has none",
                    )
                    .help("add a [topology] with regions"),
                );
            }
        }
    }

    pub(super) fn check_targets(&self, path: &str, fault: &Fault, problems: &mut Vec<Problem>) {
        for (field, target) in fault.fields() {
            let path = format!("{path}.{}.{field}", fault.name());
            for client in target.listed_clients() {
                problems.extend(spares_clients(&path, fault).or_else(|| self.absent(path.clone(), client)));
            }
            let target = target.numbered_part();
            match &target {
                Target::Nodes(nodes) if nodes.is_empty() => problems
                    .push(Problem::new(path, "the list of nodes is empty").expected("at least one node")),
                Target::Nodes(nodes) if nodes.len() == 1 => {
                    problems.extend(self.absent(path, nodes[0].into()));
                }
                Target::Nodes(nodes) => {
                    for (index, &node) in nodes.iter().enumerate() {
                        problems.extend(self.absent(format!("{path}[{index}]"), node.into()));
                    }
                }
                Target::AllButOne if self.members().nodes.max < 2 => problems.push(
                    Problem::new(path, "the cluster has only one node, so this target is empty")
                        .expected("a cluster of at least 2 nodes"),
                ),
                Target::Random(count) => {
                    let nodes = self.members().nodes;
                    if *count == 0 || *count > nodes.max {
                        problems.push(
                            Problem::new(path, format!("{count} of {nodes} nodes cannot be drawn"))
                                .expected(format!("from 1 to {}", nodes.max)),
                        );
                    }
                }
                Target::Clients(count) => {
                    let clients = self.members().clients;
                    if let Some(problem) = spares_clients(&path, fault) {
                        problems.push(problem);
                    } else if *count == 0 || *count > clients.max {
                        problems.push(
                            Problem::new(path, format!("{count} of {clients} clients cannot be drawn"))
                                .expected(format!("from 1 to {}", clients.max)),
                        );
                    }
                }
                _ => {}
            }
        }
    }

    /// The problem that `address` does not exist in every run.
    pub(super) fn absent(&self, path: String, address: Address) -> Option<Problem> {
        let (what, number, count) = match address {
            Address::Node(id) => ("nodes", u64::from(id.0), self.members().nodes),
            Address::Client(id) => ("clients", u64::from(id.0) + 1, self.members().clients),
        };
        if self.cluster.ids != Ids::Dense && address.node().is_some() {
            return Some(
                Problem::new(path, format!("{address} does not exist in every run: ids are drawn"))
                    .expected("a target such as \"leader\" or { random = 1 }")
                    .help("set ids = \"dense\" for nodes n1, n2, …"),
            );
        }
        if number >= 1 && number <= u64::from(count.min) {
            return None;
        }
        let first = address.client().map_or("n1", |_| "c0");
        let last = match address {
            Address::Node(_) => format!("n{}", count.min),
            Address::Client(_) => format!("c{}", count.min.saturating_sub(1)),
        };
        let (message, help) = match number > u64::from(count.min) && number <= u64::from(count.max) {
            true => ("does not exist in every run", format!("some runs have only {} {what}", count.min)),
            false => ("does not exist", format!("the cluster has {count} {what}")),
        };
        let problem = Problem::new(path, format!("{address} {message}")).help(help);
        Some(match count.min {
            0 | 1 => problem.expected(first),
            _ => problem.expected(format!("{first} to {last}")),
        })
    }
}

/// The problem that this fault cannot target clients.
pub(super) fn spares_clients(path: &str, fault: &Fault) -> Option<Problem> {
    (!fault.kind().reaches_clients()).then(|| {
        Problem::new(path, format!("{} cannot target clients", fault.name()))
            .expected("nodes")
            .help("`client-death = { clients = 1 }` takes clients down")
    })
}

/// The problem that the cluster's `count` differs from the `total` of the regions.
#[must_use]
pub fn other_than_regions(path: &str, total: u32, count: Count) -> Option<Problem> {
    (count != Count::from(total)).then(|| {
        Problem::new(path, format!("the number is {count}, but the regions have {total} in total"))
            .expected(total.to_string())
            .help("remove this line: the regions in [topology] set the number")
    })
}

/// Checks that the regions and zones of a fault exist.
fn check_regions(path: &str, fault: &Fault, topology: &Topology, problems: &mut Vec<Problem>) {
    let regions: Vec<&str> = topology.regions.iter().map(|region| &region.name[..]).collect();
    let zones: Vec<String> = topology.places().into_iter().map(|place| topology.zone_name(place)).collect();
    let zones: Vec<&str> = zones.iter().map(|zone| &zone[..]).collect();
    let mut check = |path: String, what: &str, name: &str, known: &[&str]| {
        if !known.contains(&name) {
            problems.push(Problem::unknown(path, what, name, known));
        }
    };
    let path = format!("{path}.{}", fault.name());
    if let Some(name) = fault.region() {
        check(format!("{path}.region"), "region", name, &regions);
    }
    if let Some(name) = fault.zone() {
        check(format!("{path}.zone"), "zone", name, &zones);
    }
    for (field, target) in fault.fields() {
        match &target {
            Target::Region(name) => check(format!("{path}.{field}.region"), "region", name, &regions),
            Target::Zone(name) => check(format!("{path}.{field}.zone"), "zone", name, &zones),
            _ => {}
        }
    }
}
