//! Draws the environment of a run for each seed: cluster, settings of the system, network and disks. Values that the scenario sets are kept.

use stormglass_core::cluster::Cluster;
use stormglass_core::id::NodeId;
use stormglass_core::random::{Draws, Purpose, Ratio, Seed};
use stormglass_core::settings::{DrawnSetting, SettingRange};
use stormglass_core::time::Duration;

use crate::count::Count;
use crate::latency::Latency;
use crate::nemesis::{self, Storm};
use crate::plan::{Disks, Link, Network, SECTOR};
use crate::random::{self, log_uniform, log_uniform_span, weighted};
use crate::scenario::{DiskSettings, Ids, Members, Scenario};

/// A cluster of up to this size has no majority without one of its nodes.
const SMALL: u32 = 2;

fn draws(seed: Seed, name: &str) -> Draws {
    random::draws(seed, Purpose::Settings, name)
}

/// The settings of the system. If there is a nemesis, some of those that the scenario leaves open are drawn. A narrow storm takes an end of
/// the range of each duration, so it has the most unusual ratios between the timeouts of clients and servers.
pub(crate) fn settings(scenario: &Scenario, open: &[DrawnSetting], storm: &Storm, seed: Seed) -> toml::Table {
    let (mut settings, thirds) = (scenario.params.clone(), storm.drawn_thirds(seed));
    if scenario.nemesis.is_none() {
        return settings;
    }
    for DrawnSetting { name, range } in open {
        let mut draws = draws(seed, &format!("params.{name}"));
        if draws.below(3) < thirds {
            let value = match range {
                SettingRange::Span(range) if storm.shape == nemesis::Shape::Narrow => {
                    [range.start(), range.end()][draws.below(2) as usize].to_string().into()
                }
                _ => value(range, &mut draws),
            };
            set_if_open(&mut settings, name, value);
        }
    }
    settings
}

/// New values for all of these settings that the scenario leaves open.
pub(crate) fn other_settings(scenario: &Scenario, mixed: &[DrawnSetting], seed: Seed) -> toml::Table {
    let mut settings = toml::Table::new();
    for DrawnSetting { name, range } in mixed {
        let mut path = name.split('.');
        let first = path.next().and_then(|key| scenario.params.get(key));
        if path.fold(first, |table, key| table?.get(key)).is_none() {
            set_if_open(&mut settings, name, value(range, &mut draws(seed, name)));
        }
    }
    settings
}

fn value(range: &SettingRange, draws: &mut Draws) -> toml::Value {
    match range {
        SettingRange::Span(range) => {
            let span = log_uniform_span(draws, *range.start(), *range.end()).rounded();
            span.clamp(*range.start(), *range.end()).to_string().into()
        }
        SettingRange::Count(range) => {
            toml::Value::Integer(log_uniform(draws, (*range.start()).into(), (*range.end()).into()) as i64)
        }
        SettingRange::Switch => (draws.below(2) == 0).into(),
    }
}

/// Sets a setting that has no value yet. The settings of embedded parts have a path: `raft.pre-vote`.
fn set_if_open(settings: &mut toml::Table, path: &str, value: toml::Value) {
    match path.split_once('.') {
        None => drop(settings.entry(path).or_insert(value)),
        Some((part, rest)) => {
            if let Some(inner) = settings.entry(part).or_insert(toml::Table::new().into()).as_table_mut() {
                set_if_open(inner, rest, value);
            }
        }
    }
}

/// The nodes and clients.
pub(crate) fn cluster(members: &Members, seed: Seed) -> Cluster {
    let (nodes, clients) = (node_count(members, seed), count(members.clients, "clients", seed));
    let sparse = match members.ids {
        Ids::Dense => false,
        Ids::Sparse => true,
        Ids::Either => draws(seed, "ids").below(2) == 1,
    };
    match sparse {
        false => Cluster::dense(nodes, clients),
        true => Cluster::new(sparse_ids(nodes, seed), clients),
    }
}

/// The number of nodes. Clusters of one or two nodes have few bugs, but some that larger ones do not have. So they are drawn less often.
pub(crate) fn node_count(&Members { nodes, .. }: &Members, seed: Seed) -> u32 {
    let range = match nodes.min <= SMALL && nodes.max > SMALL {
        false => nodes,
        true if draws(seed, "small").below(8) == 0 => Count { max: SMALL, ..nodes },
        true => Count { min: SMALL + 1, ..nodes },
    };
    count(range, "nodes", seed)
}

fn count(range: Count, name: &str, seed: Seed) -> u32 {
    draws(seed, name).between(range.min.into(), range.max.into()) as u32
}

/// Ascending ids with gaps of up to twenty.
fn sparse_ids(nodes: u32, seed: Seed) -> impl Iterator<Item = NodeId> {
    let mut draws = draws(seed, "sparse-ids");
    let mut last = 0;
    (0..nodes).map(move |_| {
        last += 1 + draws.below(20) as u32;
        NodeId(last)
    })
}

/// Whether the scenario draws faults.
pub(crate) fn has_storm(scenario: &Scenario) -> bool {
    scenario.nemesis.as_ref().is_some_and(|nemesis| !nemesis.kinds(scenario.features()).is_empty())
}

/// Whether the network and the disks are drawn. With a calm nemesis or a script, they are good.
fn is_rough(scenario: &Scenario) -> bool {
    has_storm(scenario) && scenario.script.is_none()
}

/// The network without faults.
pub(crate) fn network(scenario: &Scenario, seed: Seed) -> Network {
    match (&scenario.network, is_rough(scenario)) {
        (Some(network), _) => network.clone(),
        (None, false) => Network::default(),
        (None, true) => Network {
            link: Link {
                latency: latency(&mut draws(seed, "latency")),
                loss: small_rate(&mut draws(seed, "loss"), 20_000),
                duplicate: small_rate(&mut draws(seed, "duplicate"), 50_000),
                reorder: small_rate(&mut draws(seed, "reorder"), 50_000),
            },
            links: Vec::new(),
        },
    }
}

/// The disks without faults.
pub(crate) fn disk(scenario: &Scenario, seed: Seed) -> Disks {
    let default = match is_rough(scenario) {
        false => Disks::default(),
        true => Disks {
            sync: sync(&mut draws(seed, "sync")),
            atomic_write: *weighted(&mut draws(seed, "atomic-write"), &[(1, 1), (1, SECTOR), (1, PAGE)]),
        },
    };
    let DiskSettings { sync, atomic_write } = scenario.disk.clone();
    Disks { sync: sync.unwrap_or(default.sync), atomic_write: atomic_write.unwrap_or(default.atomic_write) }
}

/// The size of a page, which many disks and file systems write atomically.
const PAGE: u32 = 4_096;

/// The latency of syncs: from a fast solid-state disk to a slow one, or one that is slow sometimes.
fn sync(draws: &mut Draws) -> Latency {
    let typical = log_uniform_span(draws, Duration::from_micros(50), Duration::from_millis(10));
    weighted(draws, &[(3, Shape::Uniform), (1, Shape::Bimodal)]).around(typical)
}

/// The kind of a drawn latency.
#[derive(Clone, Copy)]
enum Shape {
    Constant,
    Uniform,
    Exponential,
    Bimodal,
}

impl Shape {
    fn around(self, typical: Duration) -> Latency {
        // A multiple of 20 µs, so that half of it has few digits too.
        let typical = Duration::from_micros(typical.as_nanos() / 20_000 * 20);
        match self {
            Shape::Constant => Latency::Constant(typical),
            Shape::Uniform => Latency::Uniform { min: typical / 2, max: typical * 2 },
            Shape::Exponential => Latency::Exponential { min: typical / 2, mean: typical, max: typical * 10 },
            Shape::Bimodal => {
                Latency::Bimodal { fast: typical, slow: typical * 8, slow_share: Ratio::from_percent(5) }
            }
        }
    }
}

/// The latency of messages: from one rack to a busy data centre. It is short enough for leaders to be stable.
fn latency(draws: &mut Draws) -> Latency {
    let typical = log_uniform_span(draws, Duration::from_micros(200), Duration::from_millis(8));
    let shape = *weighted(
        draws,
        &[(1, Shape::Constant), (4, Shape::Uniform), (2, Shape::Exponential), (1, Shape::Bimodal)],
    );
    shape.around(typical)
}

/// Zero for half of the seeds, otherwise up to `max_ppm`.
fn small_rate(draws: &mut Draws, max_ppm: u64) -> Ratio {
    match draws.below(2) {
        0 => Ratio::ZERO,
        _ => Ratio::from_ppm(log_uniform(draws, 10, max_ppm / 100) as u32 * 100),
    }
}
