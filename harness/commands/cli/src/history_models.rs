//! The models for histories from files: `check --model` judges with them, and `list models` shows them.

use clap::ValueEnum;
use stormglass_report::columns;

/// What a history is checked against.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum HistoryModel {
    /// Registers with read, write and cas, with or without keys: linearizable
    #[value(alias = "lin-kv")]
    Kv,
    /// Registers: sequentially consistent. For small histories
    Sequential,
    /// Registers with unique values: causally consistent
    Causal,
    /// Registers with unique values: read your writes, monotonic reads and writes, writes follow reads
    Sessions,
    /// Registers with unique values: no read is further behind than --within or --versions
    Staleness,
    /// Registers with unique values: reads --after a recovery return what was acknowledged before it
    Durability,
    /// Registers: all reads --after the last write return the same
    Convergence,
    /// Strings by key with get, put and append: linearizable
    AppendKv,
    /// Transactions of [:append key value] and [:r key nil]: isolated as --level requires
    #[value(alias = "txn-list-append")]
    ListAppend,
    /// Transactions of [:w key value] and [:r key nil], unique values: isolated as --level requires
    #[value(alias = "txn-rw-register")]
    RwRegister,
    /// Transactions of [:w key value] and [:r key nil], one write per key: all reads agree on the order of writes
    LongFork,
    /// A set with add and read: the last read returns every element
    Set,
    /// A set with add and read: no element is lost or duplicated in any read
    #[value(alias = "broadcast", alias = "g-set")]
    SetFull,
    /// A set with add and read: linearizable
    LinearizableSet,
    /// A queue with enqueue and dequeue: first in, first out, linearizable
    Queue,
    /// A queue in any order: every dequeued value was enqueued
    Bag,
    /// A queue that is drained at the end: every value is dequeued exactly once
    TotalQueue,
    /// A counter with add and read: reads are between the smallest and the largest possible sum
    Counter,
    /// A counter with add and read: linearizable
    LinearizableCounter,
    /// A counter with add and read: the final read of each process returns the sum
    #[value(alias = "g-counter", alias = "pn-counter")]
    EventualCounter,
    /// A bank with transfer and read: the sum of all accounts never changes
    Bank,
    /// Locks with acquire and release: one holder at a time
    Lock,
    /// Locks with fencing tokens, and uses of the resource: tokens increase, and old ones are rejected
    FencedLock,
    /// A generator of ids: no id is returned twice
    UniqueIds,
    /// A generator of numbers: later numbers are greater
    Monotonic,
    /// Logs with send and poll: each message has one offset, and polls skip or lose none
    Kafka,
    /// A server with echo: it returns what it was sent
    Echo,
}

/// Checks that need more than the history of the clients. Scenarios and Rust code can use them.
const OTHER_CHECKS: [(&str, &str, &str); 4] = [
    (
        "lost_writes",
        "acknowledged writes survive, by level of durability",
        "the level of each acknowledgement",
    ),
    ("balance", "requests are distributed by weight", "the number of requests of each server"),
    ("availability", "outages, failovers, RTO and RPO are within bounds", "the times of faults and leaders"),
    ("vacuity", "operations of each kind succeeded", "nothing: it is part of every check"),
];

/// The table of all models, and of the checks that need more than a history.
pub(crate) fn table() -> String {
    let values = HistoryModel::value_variants().iter().filter_map(ValueEnum::to_possible_value);
    let models = values.map(|value| {
        let about = value.get_help().map(ToString::to_string).unwrap_or_default();
        [value.get_name().to_owned(), about]
    });
    let others = OTHER_CHECKS.map(|(name, about, needs)| [name, about, needs].map(str::to_owned));
    format!(
        "{}\n\n{}",
        columns(["--model", "what must hold"], models),
        columns(["in stormglass-check", "what must hold", "what it needs"], others)
    )
}
