//! The arguments of `check`, and which of them belong to which model.

use clap::{Args, ValueEnum};
use stormglass_check::isolation::{self, Level, Unwritten};
use stormglass_check::linearizability::{Limits, Options};
use stormglass_core::time::Duration;
use stormglass_formats::node::Node;
use stormglass_formats::vocabulary::Keys;
use stormglass_formats::{Format, Order, ReadOptions};

use crate::args::number;
use crate::exit::UsageError;
use crate::history_models::HistoryModel;

/// Check a recorded history against a consistency model
///
/// The history can come from Stormglass, Jepsen or any other tool. This command runs no scenario.
#[derive(Debug, Args)]
#[command(after_help = "
    # Check that the reads and writes of registers are linearizable.
    check history.edn --model kv
    # Check the isolation of transactions, and print JSON.
    check history.edn --model list-append --level serializable --json
")]
pub(crate) struct Check {
    /// Give the file with the history, or `-` for standard input. It may be compressed with gzip
    #[arg(value_name = "HISTORY")]
    pub(super) history: String,
    /// Check the history against this model
    #[arg(long, short, value_enum, help_heading = "Model options")]
    pub(super) model: HistoryModel,
    /// Read the file in this format
    #[arg(long, value_enum, default_value_t, help_heading = "Input options")]
    format: FileFormat,
    /// Read values as `[key value]`, as in Jepsen's independent tests [default: if reads are invoked with `[key nil]`]
    #[arg(long, help_heading = "Input options")]
    independent: bool,
    /// Read times that are plain numbers in this unit: ns, us, ms or s [default: ns]
    #[arg(long, value_name = "UNIT", value_parser = time_unit, help_heading = "Input options")]
    time_unit: Option<Duration>,
    /// Choose what orders the events if the file and the times disagree [default: detected]
    #[arg(long, value_enum, help_heading = "Input options")]
    order: Option<EventOrder>,
    /// Choose what the result `fail` of a compare-and-set means [default: compared in logs of etcd, did-not-happen in other formats]
    #[arg(long, value_enum, value_name = "MEANING", help_heading = "Input options")]
    pub(super) failed_cas: Option<FailedCasMeaning>,
    /// Accept negative balances
    #[arg(long, help_heading = "Model options")]
    pub(super) allow_negative: bool,
    /// Expect this sum of all accounts of a bank [default: the sum in the first read]
    #[arg(long, value_name = "AMOUNT", allow_hyphen_values = true, value_parser = number::<i64>(), help_heading = "Model options")]
    pub(super) total: Option<i64>,
    /// Start each register, counter, set or queue with this value, in EDN or JSON [default: nil, 0 or empty]
    #[arg(long, value_name = "VALUE", allow_hyphen_values = true, help_heading = "Model options")]
    pub(super) initial: Option<Node>,
    /// Require this isolation level of transactions [default: strict-serializable]
    #[arg(long, value_name = "LEVEL", help_heading = "Model options")]
    level: Option<Level>,
    /// Choose how to treat a read of a value that no transaction in the history wrote [default: is-anomaly]
    #[arg(long, value_enum, value_name = "MEANING", help_heading = "Model options")]
    unwritten: Option<UnwrittenRead>,
    /// Let a read return a value that was overwritten up to this long before it began, such as 500ms
    #[arg(long, value_name = "TIME", help_heading = "Model options")]
    pub(super) within: Option<Duration>,
    /// Let a read be up to this many versions behind
    #[arg(long, value_name = "COUNT", conflicts_with = "within", value_parser = number::<usize>(), help_heading = "Model options")]
    pub(super) versions: Option<usize>,
    /// Check only the reads after this time of the history, such as 30s [default for convergence: after the last write]
    #[arg(long, value_name = "TIME", help_heading = "Model options")]
    pub(super) after: Option<Duration>,
    /// Limit a search to this many steps, of which it takes about a million per second. At the limit, the verdict is undecided
    #[arg(long, value_name = "COUNT", value_parser = number::<u64>(), help_heading = "Search options")]
    pub(super) steps: Option<u64>,
    /// Limit the memory of a search, in MiB. At the limit, the verdict is undecided
    #[arg(long, value_name = "MIB", value_parser = number::<usize>(), help_heading = "Search options")]
    memory: Option<usize>,
    /// Print one JSON object instead of text
    #[arg(long, help_heading = "Output options")]
    pub(super) json: bool,
}

/// How to treat a read of a value that no transaction in the history wrote.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
enum UnwrittenRead {
    /// The store invented the value
    #[default]
    IsAnomaly,
    /// A client outside the history wrote the value
    IsFromOutside,
}

/// A format of history files.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
enum FileFormat {
    /// Detected from the beginning of the file
    #[default]
    Auto,
    /// Jepsen's EDN: {:process 0, :type :invoke, :f :read, :value nil}
    Edn,
    /// JSON objects, one after another or in an array: {"process": 0, "type": "invoke", "f": "read"}
    Json,
    /// Lines of Jepsen's history.txt or jepsen.log: 0 :invoke :read nil
    EtcdLog,
}

/// What orders the events of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum EventOrder {
    /// One writer recorded all events as they happened
    File,
    /// All times come from one clock
    Times,
}

/// Parses the value of `--time-unit`.
fn time_unit(text: &str) -> Result<Duration, &'static str> {
    let unit = text.starts_with(char::is_alphabetic).then(|| format!("1{text}").parse().ok());
    unit.flatten().ok_or("expected one of ns, us, ms, s")
}

/// What the result `fail` of a compare-and-set means.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum FailedCasMeaning {
    /// The operation did not happen
    DidNotHappen,
    /// The register did not have the expected value
    Compared,
}

impl From<FileFormat> for Format {
    fn from(format: FileFormat) -> Format {
        match format {
            FileFormat::Auto => Format::Auto,
            FileFormat::Edn => Format::Edn,
            FileFormat::Json => Format::Json,
            FileFormat::EtcdLog => Format::EtcdLog,
        }
    }
}

impl Check {
    /// What the options say about the file.
    pub(super) fn read_options(&self) -> ReadOptions {
        let mut options = ReadOptions::default();
        options.format = self.format.into();
        options.keys = self.independent.then_some(Keys::InValue);
        options.time_unit = self.time_unit;
        options.order = self.order.map(|order| match order {
            EventOrder::File => Order::File,
            EventOrder::Times => Order::Times,
        });
        options
    }

    /// The isolation level of the transactions.
    pub(super) fn level(&self) -> Level {
        self.level.unwrap_or(Level::StrictSerializable)
    }

    /// The options of checks for linearizability.
    pub(super) fn search_options(&self) -> Options {
        let default = Limits::default();
        let limits = Limits {
            configurations: self.steps.unwrap_or(default.configurations),
            bytes: self.memory.map_or(default.bytes, |mebibytes| mebibytes.saturating_mul(1 << 20)),
        };
        Options { limits, ..Options::default() }
    }

    /// The options of checks for isolation.
    pub(super) fn isolation_options(&self) -> isolation::Options {
        let unwritten = match self.unwritten.unwrap_or_default() {
            UnwrittenRead::IsAnomaly => Unwritten::IsAnomaly,
            UnwrittenRead::IsFromOutside => Unwritten::IsFromOutside,
        };
        isolation::Options { steps: self.steps, unwritten }
    }

    /// Rejects options that the model would ignore, and a model without an option that it needs.
    pub(super) fn check_options(&self) -> Result<(), UsageError> {
        let given = [
            ("--failed-cas", self.failed_cas.is_some(), REGISTERS),
            ("--allow-negative", self.allow_negative, &[HistoryModel::Bank]),
            ("--total", self.total.is_some(), &[HistoryModel::Bank]),
            ("--initial", self.initial.is_some(), WITH_INITIAL_VALUE),
            ("--level", self.level.is_some(), TRANSACTIONS),
            ("--unwritten", self.unwritten.is_some(), TRANSACTIONS),
            ("--within", self.within.is_some(), &[HistoryModel::Staleness]),
            ("--versions", self.versions.is_some(), &[HistoryModel::Staleness]),
            ("--after", self.after.is_some(), &[HistoryModel::Durability, HistoryModel::Convergence]),
            ("--steps", self.steps.is_some(), LIMITED_BY_STEPS),
            ("--memory", self.memory.is_some(), LIMITED_BY_MEMORY),
        ];
        let ignored = given.iter().find(|(_, given, models)| *given && !models.contains(&self.model));
        if let Some((option, _, models)) = ignored {
            let names: Vec<String> = models.iter().map(|&model| name(model)).collect();
            return Err(UsageError::new(format!(
                "`{option}` has no effect on --model {}; it works with {}",
                name(self.model),
                names.join(", ")
            )));
        }
        let is_bounded = self.within.is_some() || self.versions.is_some();
        match self.model {
            HistoryModel::Staleness if !is_bounded => Err(UsageError::new(
                "--model staleness needs `--within` with a time such as 500ms, or `--versions` with a number",
            )),
            HistoryModel::Durability if self.after.is_none() => Err(UsageError::new(
                "--model durability needs `--after` with the time of the history at which the system had recovered, such \
                 as 30s",
            )),
            _ => Ok(()),
        }
    }
}

const REGISTERS: &[HistoryModel] = &[
    HistoryModel::Kv,
    HistoryModel::Sequential,
    HistoryModel::Causal,
    HistoryModel::Sessions,
    HistoryModel::Staleness,
    HistoryModel::Durability,
    HistoryModel::Convergence,
];
const WITH_INITIAL_VALUE: &[HistoryModel] = &[
    HistoryModel::Kv,
    HistoryModel::Sequential,
    HistoryModel::Causal,
    HistoryModel::Sessions,
    HistoryModel::Staleness,
    HistoryModel::Durability,
    HistoryModel::AppendKv,
    HistoryModel::RwRegister,
    HistoryModel::LongFork,
    HistoryModel::Set,
    HistoryModel::SetFull,
    HistoryModel::LinearizableSet,
    HistoryModel::Queue,
    HistoryModel::Bag,
    HistoryModel::TotalQueue,
    HistoryModel::Counter,
    HistoryModel::LinearizableCounter,
    HistoryModel::EventualCounter,
];
const TRANSACTIONS: &[HistoryModel] = &[HistoryModel::ListAppend, HistoryModel::RwRegister];
const LIMITED_BY_MEMORY: &[HistoryModel] = &[
    HistoryModel::Kv,
    HistoryModel::AppendKv,
    HistoryModel::Queue,
    HistoryModel::LinearizableSet,
    HistoryModel::LinearizableCounter,
];
const LIMITED_BY_STEPS: &[HistoryModel] = &[
    HistoryModel::Kv,
    HistoryModel::Sequential,
    HistoryModel::AppendKv,
    HistoryModel::Queue,
    HistoryModel::LinearizableSet,
    HistoryModel::LinearizableCounter,
    HistoryModel::ListAppend,
    HistoryModel::RwRegister,
];

/// The name of a model, as `--model` has it.
pub(super) fn name(model: HistoryModel) -> String {
    model.to_possible_value().map(|value| value.get_name().to_owned()).unwrap_or_default()
}
