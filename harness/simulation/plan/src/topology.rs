//! Regions, their zones, and the latencies between them.
//!
//! A scenario sets the number of nodes and clients in each region. The latency of each pair of regions is in the scenario or in a preset with
//! published values. All latencies are one way.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use stormglass_core::cluster::Cluster;
use stormglass_core::id::Address;
use stormglass_core::random::Ratio;
use stormglass_core::time::Duration;

use crate::problem::Problem;

pub use preset::Preset;
pub use stormglass_core::cluster::Place;

mod preset;

/// A longer latency is a typing error.
const LATENCY_MAX: Duration = Duration::from_secs(86_400);

/// Regions, zones, and the latencies between them. In files `[topology]`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Topology {
    /// Published latencies between regions of a cloud provider, for regions with the names of the provider.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub preset: Option<Preset>,
    /// The regions. The first nodes and clients are in the first region.
    pub regions: Vec<Region>,
    /// The latency between two machines in the same zone, one way.
    #[serde(default = "Topology::default_within_zone")]
    pub within_zone: Duration,
    /// The latency between two zones of a region, one way.
    #[serde(default = "Topology::default_between_zones")]
    pub between_zones: Duration,
    /// The latency between two regions, one way: `latency.east.west = "40ms"`. It applies to both directions unless the other one is set too.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub latency: BTreeMap<String, BTreeMap<String, Duration>>,
    /// The largest random increase of each latency, as a share of it.
    #[serde(default = "Topology::default_jitter")]
    pub jitter: Ratio,
}

/// A region with its nodes and clients.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Region {
    /// The name: `eu-west-1`.
    pub name: String,
    /// The number of zones. They are called `a`, `b`, …, and nodes are distributed evenly over them.
    #[serde(default = "Region::one_zone")]
    pub zones: u32,
    /// The number of nodes.
    pub nodes: u32,
    /// The number of clients.
    #[serde(default)]
    pub clients: u32,
}

impl Region {
    const fn one_zone() -> u32 {
        1
    }
}

impl Topology {
    const fn default_within_zone() -> Duration {
        Duration::from_micros(250)
    }

    const fn default_between_zones() -> Duration {
        Duration::from_millis(1)
    }

    const fn default_jitter() -> Ratio {
        Ratio::from_percent(10)
    }

    /// These regions with default latencies within each region, and without latencies between them.
    #[must_use]
    pub fn of(regions: Vec<Region>) -> Topology {
        Topology {
            preset: None,
            regions,
            within_zone: Topology::default_within_zone(),
            between_zones: Topology::default_between_zones(),
            latency: BTreeMap::new(),
            jitter: Topology::default_jitter(),
        }
    }

    /// The total number of nodes and of clients.
    #[must_use]
    pub fn members(&self) -> (u32, u32) {
        let sum = |count: fn(&Region) -> u32| self.regions.iter().map(count).fold(0, u32::saturating_add);
        (sum(|region| region.nodes), sum(|region| region.clients))
    }

    /// The place of each member of the cluster, by index: nodes first, then clients.
    #[must_use]
    pub fn places(&self) -> Vec<Place> {
        let spread = |count: fn(&Region) -> u32| {
            self.regions.iter().enumerate().flat_map(move |(region, this)| {
                (0..count(this)).map(move |one| Place { region, zone: one % this.zones.max(1) })
            })
        };
        spread(|region| region.nodes).chain(spread(|region| region.clients)).collect()
    }

    /// The name of a member's region.
    #[must_use]
    pub fn region_of(&self, cluster: &Cluster, address: Address) -> Option<&str> {
        let place = self.places().get(cluster.index_of(address)?).copied()?;
        Some(&self.regions[place.region].name)
    }

    /// The latency from one region to another, one way. For the same region, it is the latency between its zones.
    #[must_use]
    pub fn between(&self, from: usize, to: usize) -> Option<Duration> {
        if from == to {
            return Some(self.between_zones);
        }
        let (from, to) = (&self.regions[from].name, &self.regions[to].name);
        let set = |from: &str, to: &str| self.latency.get(from).and_then(|row| row.get(to)).copied();
        set(from, to).or_else(|| set(to, from)).or_else(|| self.preset?.one_way(from, to))
    }

    /// The name of a zone: `eu-west-1/a`.
    #[must_use]
    pub fn zone_name(&self, place: Place) -> String {
        let letter = char::from(b'a' + (place.zone % 26) as u8);
        format!("{}/{letter}", self.regions[place.region].name)
    }

    /// Adds everything that is wrong with the topology.
    pub(crate) fn problems(&self, problems: &mut Vec<Problem>) {
        if self.regions.is_empty() {
            problems.push(
                Problem::new("topology.regions", "the topology has no regions")
                    .expected("at least one region"),
            );
        }
        for (index, region) in self.regions.iter().enumerate() {
            let path = format!("topology.regions[{index}]");
            if region.nodes == 0 && region.clients == 0 {
                problems.push(
                    Problem::new(
                        format!("{path}.nodes"),
                        format!("region {} has no nodes and no clients", region.name),
                    )
                    .expected("at least one node or client")
                    .help("remove the region, or give it nodes"),
                );
            }
            if region.zones == 0 || region.zones > 26 {
                problems.push(
                    Problem::new(
                        format!("{path}.zones"),
                        format!("a region cannot have {} zones", region.zones),
                    )
                    .expected("from 1 to 26"),
                );
            }
            if region.name.is_empty() || region.name.contains('/') {
                problems.push(
                    Problem::new(format!("{path}.name"), "this is not a valid name for a region")
                        .expected("a name without `/`, which separates region and zone"),
                );
            }
            if self.regions[..index].iter().any(|other| other.name == region.name) {
                problems.push(Problem::new(
                    format!("{path}.name"),
                    format!("two regions have the name {}", region.name),
                ));
            }
        }
        self.latency_problems(problems);
    }

    fn latency_problems(&self, problems: &mut Vec<Problem>) {
        let names: Vec<&str> = self.regions.iter().map(|region| &region.name[..]).collect();
        for (from, row) in &self.latency {
            let ends = std::iter::once((format!("topology.latency.{from}"), from))
                .chain(row.keys().map(|to| (format!("topology.latency.{from}.{to}"), to)));
            for (path, name) in ends {
                if !names.contains(&&name[..]) {
                    problems.push(Problem::unknown(path, "region", name, &names));
                }
            }
        }
        let between = self.latency.iter().flat_map(|(from, row)| {
            row.iter().map(move |(to, &latency)| (format!("latency.{from}.{to}"), latency))
        });
        let within = [("within-zone", self.within_zone), ("between-zones", self.between_zones)]
            .map(|(field, latency)| (field.to_owned(), latency));
        for (field, latency) in between.chain(within) {
            if latency > LATENCY_MAX {
                problems.push(
                    Problem::new(format!("topology.{field}"), format!("a latency of {latency} is too long"))
                        .expected(format!("at most {LATENCY_MAX}")),
                );
            }
        }
        for from in 0..self.regions.len() {
            for to in from + 1..self.regions.len() {
                if self.between(from, to).is_none() {
                    let (from, to) = (names[from], names[to]);
                    let mut problem = Problem::new(
                        "topology.regions",
                        format!("the latency between {from} and {to} is missing"),
                    )
                    .expected(format!("`latency.{from}.{to} = \"40ms\"`, one way"));
                    if let Some(preset) = self.preset {
                        problem =
                            problem.help(format!("the preset {preset} has: {}", preset.names().join(", ")));
                    }
                    problems.push(problem);
                }
            }
        }
    }
}
