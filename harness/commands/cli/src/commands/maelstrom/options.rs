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
    /// Run this workload
    #[arg(long, short, value_enum, default_value_t = Workload::LinKv, help_heading = "Workload options")]
    pub(super) workload: Workload,
    /// Run this program on each node
    #[arg(long, value_name = "PATH", help_heading = "Cluster options")]
    pub(super) bin: PathBuf,
    /// Start this many nodes, with the ids n0, n1, … [default: five, with the ids n1 to n5]
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..=i64::from(HOSTS_MAX)), help_heading = "Cluster options")]
    node_count: Option<u32>,
    /// Give the nodes these ids, which must have consecutive numbers, such as n1,n2,n3
    #[arg(
        long,
        value_name = "IDS",
        value_delimiter = ',',
        conflicts_with = "node_count",
        help_heading = "Cluster options"
    )]
    nodes: Vec<String>,
    /// Start this many clients; 2n means two for each node
    #[arg(long, value_name = "N", default_value = "1n", help_heading = "Workload options")]
    concurrency: String,
    /// Send requests for this many virtual seconds, before the system may recover
    #[arg(long, value_name = "SECONDS", default_value = "60", value_parser = seconds, help_heading = "Workload options")]
    pub(super) time_limit: Duration,
    /// Send this many requests per second, from all clients together
    #[arg(long, value_name = "N", default_value_t = 5, help_heading = "Workload options")]
    pub(super) rate: u32,
    /// Set the mean latency between nodes
    #[arg(long, value_name = "MILLISECONDS", default_value_t = 0, help_heading = "Cluster options")]
    pub(super) latency: u32,
    /// Choose the distribution of that latency [default: constant]
    #[arg(long, value_enum, value_name = "KIND", help_heading = "Cluster options")]
    pub(super) latency_dist: Option<Distribution>,
    /// Inject these faults: partition, kill, pause, or a list of them. For other faults, extend the scenario
    #[arg(long, value_name = "FAULT", value_delimiter = ',', value_parser = nemesis, help_heading = "Fault options")]
    pub(super) nemesis: Vec<Nemesis>,
    /// Set the duration of each fault, and of the calm after it [default: 10]
    #[arg(long, value_name = "SECONDS", value_parser = seconds, requires = "nemesis", help_heading = "Fault options")]
    pub(super) nemesis_interval: Option<Duration>,
    /// Require this share of the requests to succeed: a number from 0 to 1, or `total`
    #[arg(long, value_name = "SHARE", value_parser = share, help_heading = "Workload options")]
    pub(super) availability: Option<Ratio>,
    /// For broadcast, suggest this topology to the nodes [default: grid]
    #[arg(long, value_name = "SHAPE", value_parser = ["grid", "line", "total", "tree", "tree2", "tree3", "tree4"], help_heading = "Workload options")]
    pub(super) topology: Option<String>,
    /// For transactions, check these isolation levels, each in separate runs [default: strict-serializable]
    #[arg(long, value_name = "MODELS", value_delimiter = ',', help_heading = "Workload options")]
    consistency_models: Vec<String>,
    /// For transactions, lin-kv and kafka, use this many keys at a time [default: drawn for each seed; 4 for kafka]
    #[arg(long, value_name = "N", help_heading = "Workload options")]
    pub(super) key_count: Option<u32>,
    /// Limit a transaction to this many steps [default: 4]
    #[arg(long, value_name = "N", help_heading = "Workload options")]
    pub(super) max_txn_length: Option<u32>,
    /// For transactions, write each key at most this many times [default: 16]
    #[arg(long, value_name = "N", help_heading = "Workload options")]
    pub(super) max_writes_per_key: Option<u32>,
    /// Pass these arguments to the program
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
