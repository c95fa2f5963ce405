//! The options of Maelstrom, with its names and defaults.

use std::fmt;
use std::path::PathBuf;

use clap::{Args, ValueEnum, value_parser};
use stormglass_core::random::Ratio;
use stormglass_core::time::Duration;

use crate::exit::UsageError;

const HOSTS_MAX: u32 = 1000;
/// The number of nodes if no option names it.
const NODES: u32 = 5;

#[derive(Debug, Args)]
pub(super) struct Options {
    /// The workload
    #[arg(long, short, value_enum, default_value_t = Workload::LinKv)]
    pub(super) workload: Workload,
    /// The program that runs a node
    #[arg(long, value_name = "PATH")]
    pub(super) bin: PathBuf,
    /// The number of nodes, with the ids n0, n1, … [default: five, with the ids n1 to n5]
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..=i64::from(HOSTS_MAX)))]
    node_count: Option<u32>,
    /// The ids of the nodes, with consecutive numbers: n1,n2,n3
    #[arg(long, value_name = "IDS", value_delimiter = ',', conflicts_with = "node_count")]
    nodes: Vec<String>,
    /// The number of clients; 2n means two for each node
    #[arg(long, value_name = "N", default_value = "1n")]
    concurrency: String,
    /// For how many virtual seconds clients send requests, before the system may recover
    #[arg(long, value_name = "SECONDS", default_value = "60", value_parser = seconds)]
    pub(super) time_limit: Duration,
    /// Requests per second, for all clients together
    #[arg(long, value_name = "N", default_value_t = 5)]
    pub(super) rate: u32,
    /// The mean latency between nodes
    #[arg(long, value_name = "MILLISECONDS", default_value_t = 0)]
    pub(super) latency: u32,
    /// The distribution of that latency [default: constant]
    #[arg(long, value_enum, value_name = "KIND")]
    pub(super) latency_dist: Option<Distribution>,
    /// The faults to inject: partition, kill, pause, or a list of them. For others, extend the scenario
    #[arg(long, value_name = "FAULT", value_delimiter = ',', value_parser = nemesis)]
    pub(super) nemesis: Vec<Nemesis>,
    /// How long each fault lasts, and the calm after it [default: 10]
    #[arg(long, value_name = "SECONDS", value_parser = seconds, requires = "nemesis")]
    pub(super) nemesis_interval: Option<Duration>,
    /// The share of requests that must succeed: from 0 to 1, or `total`
    #[arg(long, value_name = "SHARE", value_parser = share)]
    pub(super) availability: Option<Ratio>,
    /// For broadcast: the neighbors that nodes are told [default: grid]
    #[arg(long, value_name = "SHAPE", value_parser = ["grid", "line", "total", "tree", "tree2", "tree3", "tree4"])]
    pub(super) topology: Option<String>,
    /// For transactions: the isolation levels to check, each in runs of its own [default: strict-serializable]
    #[arg(long, value_name = "MODELS", value_delimiter = ',')]
    consistency_models: Vec<String>,
    /// For transactions, lin-kv and kafka: the number of keys in use at one time [default: drawn for each seed; for kafka 4]
    #[arg(long, value_name = "N")]
    pub(super) key_count: Option<u32>,
    /// The largest number of steps in a transaction [default: 4]
    #[arg(long, value_name = "N")]
    pub(super) max_txn_length: Option<u32>,
    /// For transactions: the number of writes to one key [default: 16]
    #[arg(long, value_name = "N")]
    pub(super) max_writes_per_key: Option<u32>,
    /// Arguments for the program
    #[arg(last = true, value_name = "ARGS")]
    pub(super) arguments: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum Workload {
    Echo,
    UniqueIds,
    Broadcast,
    GSet,
    GCounter,
    PnCounter,
    LinKv,
    TxnListAppend,
    TxnRwRegister,
    Kafka,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum Nemesis {
    Partition,
    Kill,
    Pause,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(super) enum Distribution {
    Constant,
    Uniform,
    Exponential,
}

impl fmt::Display for Workload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.to_possible_value().expect("no workload is hidden").get_name())
    }
}

impl Options {
    /// Rejects options that would have no effect.
    pub(super) fn check(&self) -> Result<(), UsageError> {
        let is_txn = matches!(self.workload, Workload::TxnListAppend | Workload::TxnRwRegister);
        for (option, is_given, applies) in [
            ("topology", self.topology.is_some(), self.workload == Workload::Broadcast),
            ("consistency-models", !self.consistency_models.is_empty(), is_txn),
            (
                "key-count",
                self.key_count.is_some(),
                is_txn || matches!(self.workload, Workload::LinKv | Workload::Kafka),
            ),
            ("max-txn-length", self.max_txn_length.is_some(), is_txn),
            ("max-writes-per-key", self.max_writes_per_key.is_some(), is_txn),
            ("availability", self.availability.is_some(), true),
        ] {
            if is_given && !(applies && self.rate > 0) {
                let why = if applies {
                    "with `--rate 0`".to_owned()
                } else {
                    format!("on the workload {}", self.workload)
                };
                return Err(UsageError::new(format!("`--{option}` has no effect {why}; remove it")));
            }
        }
        if self.latency_dist.is_some() && self.latency == 0 {
            return Err(UsageError::new("`--latency-dist` has no effect without a `--latency` above 0"));
        }
        Ok(())
    }

    pub(super) fn node_count(&self) -> u32 {
        self.node_count.unwrap_or(if self.nodes.is_empty() { NODES } else { self.nodes.len() as u32 })
    }

    /// The number in the id of the first node.
    pub(super) fn first_id(&self) -> Result<u32, UsageError> {
        let Some(first) = self.nodes.first() else { return Ok(self.node_count.map_or(1, |_| 0)) };
        let is_first = |&first: &u32| {
            self.nodes.iter().zip(u64::from(first)..).all(|(id, number)| *id == format!("n{number}"))
        };
        let number = first.strip_prefix('n').and_then(|number| number.parse().ok()).filter(is_first);
        number
            .ok_or_else(|| UsageError::new("`--nodes` needs ids with consecutive numbers, such as n1,n2,n3"))
    }

    pub(super) fn clients(&self) -> Result<u32, UsageError> {
        let count = match self.concurrency.strip_suffix('n') {
            Some(factor) => factor.parse().ok().and_then(|factor: u32| factor.checked_mul(self.node_count())),
            None => self.concurrency.parse().ok(),
        };
        count.filter(|count| (1..=HOSTS_MAX).contains(count)).ok_or_else(|| {
            let found = &self.concurrency;
            UsageError::new(format!("`--concurrency {found}` is not from 1 to {HOSTS_MAX} clients; write 10, or 2n for two per node"))
        })
    }

    /// The consistency model of each scenario.
    pub(super) fn models(&self) -> Vec<Option<&str>> {
        let mut models: Vec<_> = self.consistency_models.iter().map(|model| Some(model.trim())).collect();
        models.sort_unstable();
        models.dedup();
        if models.is_empty() { vec![None] } else { models }
    }
}

fn nemesis(text: &str) -> Result<Nemesis, &'static str> {
    Nemesis::from_str(text.trim(), false).map_err(|_| {
        "expected partition, kill or pause; for other faults, write the scenario with --save and extend it, as \"More faults\" in the \
         guide to Maelstrom shows"
    })
}

fn seconds(text: &str) -> Result<Duration, &'static str> {
    let seconds = text.parse().ok().filter(|seconds| (0.01..=86_400.0).contains(seconds));
    seconds
        .map(|seconds: f64| Duration::from_millis((seconds * 1e3).round() as u64))
        .ok_or("expected seconds, from 0.01 to 86400")
}

fn share(text: &str) -> Result<Ratio, &'static str> {
    let share = if text == "total" {
        Some(1.0)
    } else {
        text.parse().ok().filter(|share| (0.0..=1.0).contains(share))
    };
    share
        .map(|share: f64| Ratio::from_ppm((share * 1e6).round() as u32))
        .ok_or("expected a number from 0 to 1, or `total`")
}
