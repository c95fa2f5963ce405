//! The workloads that only programs have. A file has them as `[workload.set]`, and a scenario as the only entry of its custom workload.

use serde::Deserialize;
use stormglass_core::random::Ratio;
use stormglass_plan::configure::settings;
use stormglass_plan::count::Count;
use stormglass_plan::problem::Problem;
use stormglass_plan::workload::Workload;

/// The names of these workloads.
pub(crate) const NAMES: [&str; 9] =
    ["list-append", "set", "counter", "echo", "unique-ids", "rw-register", "queue", "log", "commands"];
const RATE: u32 = 50;
const KEYS_MAX: u32 = 1 << 16;
const STEPS_MAX: u32 = 64;

/// The operations of client programs, in addition to `kv`, `lock` and `bank`.
#[derive(Clone, Copy, Debug, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[non_exhaustive]
pub enum ProgramWorkload {
    /// For the system `programs`: transactions that read lists and append to them.
    ListAppend(ListAppend),
    /// For the system `programs`: each add puts a new number into one set, and each read returns all of them.
    Set(AddsAndReads),
    /// For the system `programs`: adds increase one counter, and reads return it.
    Counter(AddsAndReads),
    /// For the system `programs`: the server returns the text that it was sent.
    Echo(Calls),
    /// For the system `programs`: the server returns an id that it has never returned before.
    UniqueIds(Calls),
    /// For the system `programs`: transactions that read and write registers.
    RwRegister(Registers),
    /// For the system `programs`: messages are enqueued, received and acknowledged.
    Queue(Queue),
    /// For the system `programs`: messages are appended to logs, and polled by their offsets.
    Log(Logs),
    /// For the system `programs`: the test commands that nodes have in `/opt/antithesis/test/v1`.
    Commands(Commands),
}

/// Transactions that read and write registers.
#[derive(Clone, Copy, Debug, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
#[non_exhaustive]
pub struct Registers {
    /// Transactions per second, for all clients together.
    pub rate: u32,
    /// The number of registers in use at one time. From a range, each seed draws a number.
    pub keys: Count,
    /// The largest number of reads and writes in a transaction.
    pub steps: u32,
    /// After this many writes, a new register takes the place of the old one.
    pub writes_per_key: u32,
}

impl Default for Registers {
    fn default() -> Registers {
        let ListAppend { rate, keys, steps, appends_per_key } = ListAppend::default();
        Registers { rate, keys, steps, writes_per_key: appends_per_key }
    }
}

impl From<Registers> for ListAppend {
    fn from(Registers { rate, keys, steps, writes_per_key }: Registers) -> ListAppend {
        ListAppend { rate, keys, steps, appends_per_key: writes_per_key }
    }
}

/// One queue, whose messages stay until a client acknowledges them.
#[derive(Clone, Copy, Debug, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
#[non_exhaustive]
pub struct Queue {
    /// Operations per second, for all clients together.
    pub rate: u32,
    /// The share of the receives that no acknowledgement follows. Their messages must come again.
    pub abandoned: Ratio,
}

impl Default for Queue {
    fn default() -> Queue {
        Queue { rate: RATE, abandoned: Ratio::from_percent(10) }
    }
}

/// Logs in the style of Kafka.
#[derive(Clone, Copy, Debug, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
#[non_exhaustive]
pub struct Logs {
    /// Operations per second, for all clients together.
    pub rate: u32,
    /// The number of logs.
    pub keys: u32,
    /// Whether clients also commit their offsets, and continue from the committed ones.
    pub commits: bool,
}

impl Default for Logs {
    fn default() -> Logs {
        Logs { rate: RATE, keys: 2, commits: false }
    }
}

/// The starts of test commands.
#[derive(Clone, Copy, Debug, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
#[non_exhaustive]
pub struct Commands {
    /// Starts per second. All clients but one run commands, each one at a time.
    pub rate: u32,
}

impl Default for Commands {
    fn default() -> Commands {
        Commands { rate: 2 }
    }
}

/// Transactions that read lists and append to them.
#[derive(Clone, Copy, Debug, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
#[non_exhaustive]
pub struct ListAppend {
    /// Transactions per second, for all clients together.
    pub rate: u32,
    /// The number of lists in use at one time. From a range, each seed draws a number.
    pub keys: Count,
    /// The largest number of reads and appends in a transaction.
    pub steps: u32,
    /// After this many appends, a new list takes the place of the old one.
    pub appends_per_key: u32,
}

impl Default for ListAppend {
    fn default() -> ListAppend {
        ListAppend { rate: RATE, keys: Count::from(2..=8), steps: 4, appends_per_key: 16 }
    }
}

/// Adds and reads of one object.
#[derive(Clone, Copy, Debug, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
#[non_exhaustive]
pub struct AddsAndReads {
    /// Operations per second, for all clients together.
    pub rate: u32,
    /// The share of reads. Each client also reads at the end of the run.
    pub reads: Ratio,
    /// For a counter: the share of adds whose amount is negative.
    pub negative: Ratio,
}

impl Default for AddsAndReads {
    fn default() -> AddsAndReads {
        AddsAndReads { rate: RATE, reads: Ratio::from_percent(10), negative: Ratio::from_percent(0) }
    }
}

/// Operations of one kind.
#[derive(Clone, Copy, Debug, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
#[non_exhaustive]
pub struct Calls {
    /// Operations per second, for all clients together.
    pub rate: u32,
}

impl Default for Calls {
    fn default() -> Calls {
        Calls { rate: RATE }
    }
}

impl ProgramWorkload {
    /// Reads the entry of a custom workload.
    ///
    /// # Errors
    /// If it is no workload of programs, or a setting is invalid.
    pub fn read(custom: &toml::Table) -> Result<ProgramWorkload, Problem> {
        let (Some((name, toml::Value::Table(table))), 1) = (custom.iter().next(), custom.len()) else {
            return Err(unknown("custom"));
        };
        let path = format!("workload.{name}");
        let workload = match &name[..] {
            "list-append" => ProgramWorkload::ListAppend(settings(&path, table)?),
            "set" => ProgramWorkload::Set(settings(&path, table)?),
            "counter" => ProgramWorkload::Counter(settings(&path, table)?),
            "echo" => ProgramWorkload::Echo(settings(&path, table)?),
            "unique-ids" => ProgramWorkload::UniqueIds(settings(&path, table)?),
            "rw-register" => ProgramWorkload::RwRegister(settings(&path, table)?),
            "queue" => ProgramWorkload::Queue(settings(&path, table)?),
            "log" => ProgramWorkload::Log(settings(&path, table)?),
            "commands" => ProgramWorkload::Commands(settings(&path, table)?),
            _ => return Err(unknown(name)),
        };
        workload.check(&path).map(|()| workload)
    }

    fn check(&self, path: &str) -> Result<(), Problem> {
        let within = |key: &str, count: Count, most: u32| {
            let problem = Problem::new(format!("{path}.{key}"), format!("`{key}` is out of range"));
            let is_valid = 1 <= count.min && count.min <= count.max && count.max <= most;
            is_valid.then_some(()).ok_or_else(|| problem.expected(format!("from 1 to {most}")))
        };
        let rate = match *self {
            ProgramWorkload::ListAppend(ListAppend { rate, keys, steps, appends_per_key }) => {
                within("keys", keys, KEYS_MAX)?;
                within("steps", steps.into(), STEPS_MAX)?;
                within("appends-per-key", appends_per_key.into(), KEYS_MAX)?;
                rate
            }
            ProgramWorkload::Set(mix) if !mix.negative.is_zero() => {
                return Err(Problem::new(format!("{path}.negative"), "a set only grows").help("remove it"));
            }
            ProgramWorkload::Set(mix) | ProgramWorkload::Counter(mix) => {
                if mix.reads == Ratio::from_percent(100) {
                    let problem = Problem::new(format!("{path}.reads"), "without adds, reads test nothing");
                    return Err(problem.expected("less than 100%"));
                }
                mix.rate
            }
            ProgramWorkload::RwRegister(registers) => {
                within("writes-per-key", registers.writes_per_key.into(), KEYS_MAX)?;
                return ProgramWorkload::ListAppend(registers.into()).check(path);
            }
            ProgramWorkload::Log(Logs { rate, keys, .. }) => {
                within("keys", keys.into(), STEPS_MAX).map(|()| rate)?
            }
            ProgramWorkload::Commands(Commands { rate }) => return within("rate", rate.into(), 1_000),
            ProgramWorkload::Queue(queue) => queue.rate,
            ProgramWorkload::Echo(calls) | ProgramWorkload::UniqueIds(calls) => calls.rate,
        };
        within("rate", rate.into(), u32::MAX)
    }
}

/// The name of a workload that programs can execute, as in `[workload.set]`.
///
/// # Errors
/// If they cannot, or a setting is invalid.
pub fn workload_name(workload: &Workload) -> Result<&'static str, Problem> {
    match workload {
        Workload::Kv(_) | Workload::Lock(_) | Workload::Bank(_) => Ok(workload.name()),
        Workload::Custom(table) => {
            ProgramWorkload::read(table)?;
            Ok(NAMES.into_iter().find(|&name| table.contains_key(name)).expect("the table has been read"))
        }
        _ => Err(unknown(workload.name())),
    }
}

pub(crate) fn unknown(name: &str) -> Problem {
    Problem::unknown(
        format!("workload.{name}"),
        "workload",
        name,
        &[&["kv", "lock", "bank"], &NAMES[..]].concat(),
    )
}
