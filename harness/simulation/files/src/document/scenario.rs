//! The keys of a scenario file.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Deserialize;
use stormglass_availability::Bounds;
use stormglass_plan::alerts::Alerts;
use stormglass_plan::change::{Change, Changes, Version};
use stormglass_plan::hazard::Hazard;
use stormglass_plan::modes::Mode;
use stormglass_plan::nemesis::Nemesis;
use stormglass_plan::outages::Outages;
use stormglass_plan::plan::{Limits, Network};
use stormglass_plan::problem::{Part, Problem};
use stormglass_plan::scenario::{
    Budget, DiskSettings, Expect, KnownFailure, Members, Phases, Scenario, TimedFault,
};
use stormglass_plan::topology::Topology;
use stormglass_plan::workload::{Bank, Kv, Lock, Requests, Workload};
use toml::{Table, Value};

use super::{Written, present};
use crate::composed::Extends;
use crate::migrate;
use crate::programs::{
    self, AddsAndReads, Calls, Client, Commands, ListAppend, Logs, Program, Queue, Registers, Script, Stack,
};

/// A test of one system, from which each seed draws a run.
#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(crate) struct Document {
    /// The name of the scenario, as in commands: `raft/storm`.
    name: String,
    /// What must hold, in one sentence.
    about: String,
    /// The system under test: `raft`.
    system: String,
    /// A planted bug of the system.
    bug: Option<String>,
    /// The engine that runs the scenario if the command names none: `madsim`. Default: the kernel, or the own engine of a program that
    /// cannot run in the kernel.
    engine: Option<String>,
    /// The expected result of the runs.
    #[serde(default)]
    expect: Expect,
    /// The number of seeds to run if the command names none.
    #[serde(default = "default_seeds")]
    seeds: u64,
    /// The first of these seeds. It saves time if a planted bug is rare and the seed that finds it is known.
    #[serde(default)]
    first_seed: u64,
    /// The checks that count, or with `-` before each name those that do not: `["-recovers"]`. Default: all checks of the system.
    checks: Option<Vec<String>>,
    /// The settings of the system.
    #[serde(default)]
    #[schemars(with = "serde_json::Map<String, serde_json::Value>", skip_serializing_if = "Table::is_empty")]
    params: Table,
    /// The nodes and clients.
    #[serde(default)]
    cluster: Members,
    /// The regions and zones of nodes and clients, and how many there are in each. Default: all are in one place.
    topology: Option<Topology>,
    /// The operations that clients invoke. Default: none.
    workload: Option<WorkloadTable>,
    /// The network without faults. Default: drawn for each seed if there is a nemesis; otherwise 1 to 10 ms, and no losses.
    network: Option<Network>,
    /// The disks without faults. Settings that are left out are drawn for each seed if there is a nemesis.
    #[serde(default)]
    disk: DiskSettings,
    /// Whether messages are encoded to bytes and decoded again. The fault `corrupt` needs this.
    #[serde(default)]
    wire: bool,
    /// Whether faults may destroy more copies of data than the system promises to survive.
    #[serde(default)]
    budget: Budget,
    /// The length of each phase.
    #[serde(default)]
    phases: Phases,
    /// Bounds of the availability that clients measure. Default: none.
    availability: Option<Bounds>,
    /// Limits that stop a run.
    #[serde(default)]
    limits: Limits,
    /// Faults at fixed times.
    #[serde(default)]
    #[schemars(skip_serializing_if = "Vec::is_empty")]
    fault: Vec<TimedFault>,
    /// Draws more faults for each seed. Default: none.
    nemesis: Option<Nemesis>,
    /// Random outages of regions. Default: none.
    outages: Option<Outages>,
    /// What the alerting rules of Prometheus must do in the runs. Default: nothing.
    alerts: Option<Alerts>,
    /// Groups of modes, by name: features of the system that only some seeds turn on. Each seed draws one mode of each group.
    modes: Option<BTreeMap<String, BTreeMap<String, Mode>>>,
    /// Bugs of the system that are known. Runs that show one are counted apart, and do not fail the sweep.
    known: Option<Vec<KnownFailure>>,
    /// What the system promises to survive: `["power-loss", "disk-errors"]`. A failure that needs more is shown apart, and does not fail the
    /// sweep. It is not inherited. Without the key, or with an empty list, every failure counts.
    promises: Option<Vec<Hazard>>,
    /// What an operator does during the run.
    change: Option<Written<Vec<Change>>>,
    /// For systems in Rust: the versions in which a change can restart nodes, by name.
    versions: Option<Written<BTreeMap<String, Version>>>,
    /// For the system `programs`: the groups of nodes, by name.
    program: Option<Written<BTreeMap<String, Program>>>,
    /// For the system `programs`: how clients execute operations.
    client: Option<Written<Client>>,
    /// For the system `programs`: a command that drives the faults. Drawn faults then happen only in the storms that it asks for.
    script: Option<Written<Script>>,
    /// For the system `programs`: users for services that have no client, and a resilience report.
    stack: Option<Written<Stack>>,
    /// Only a scenario that was written by a program has it.
    #[schemars(skip)]
    scripted: Option<stormglass_plan::script::Script>,
    /// A scenario file, by its path from the folder of this one, from which this one takes all keys that it lacks, except `name`, `about`, `expect`,
    /// `known` and `promises`. Tables are merged key by key. All other values, also lists, are replaced. It can also be a Compose file, or a list of them as for `-f`.
    extends: Option<Extends>,
    /// Keys of the base that this scenario does not take: `["nemesis", "program.etcd.never"]`.
    without: Option<Vec<String>>,
}

/// The operations that clients invoke. The name of the section is the workload: `[workload.kv]`.
#[derive(Deserialize, JsonSchema)]
#[serde(rename = "Workload", rename_all = "kebab-case", deny_unknown_fields)]
enum WorkloadTable {
    /// Reads, writes and compare-and-swaps of a key-value store.
    Kv(Kv),
    /// Transfers between the accounts of a bank, and reads of all of them.
    Bank(Bank),
    /// Clients acquire, use and release locks.
    Lock(Lock),
    /// Requests to a service behind load balancers, and the work of its operators.
    Requests(Requests),
    /// Operations that only the system defines, with its own settings.
    Custom(#[schemars(with = "serde_json::Map<String, serde_json::Value>")] Table),
    /// For the system `programs`: transactions that read lists and append to them.
    ListAppend(Written<ListAppend>),
    /// For the system `programs`: each add puts a new number into one set, and each read returns all of them.
    Set(Written<AddsAndReads>),
    /// For the system `programs`: adds increase one counter, and reads return it.
    Counter(Written<AddsAndReads>),
    /// For the system `programs`: the server returns the text that it was sent.
    Echo(Written<Calls>),
    /// For the system `programs`: the server returns an id that it has never returned before.
    UniqueIds(Written<Calls>),
    /// For the system `programs`: transactions that read and write registers.
    RwRegister(Written<Registers>),
    /// For the system `programs`: messages are enqueued, received and acknowledged.
    Queue(Written<Queue>),
    /// For the system `programs`: messages are appended to logs, and polled by their offsets.
    Log(Written<Logs>),
    /// For the system `programs`: the test commands that nodes have in `/opt/antithesis/test/v1`. Without a workload, they run by default.
    Commands(Written<Commands>),
}

fn default_seeds() -> u64 {
    Scenario::named("").seeds
}

impl Document {
    /// The scenario that the file describes. The tables of programs become settings of their system.
    pub(crate) fn into_scenario(self) -> Result<Scenario, Problem> {
        let Document {
            name,
            about,
            system,
            bug,
            engine,
            expect,
            seeds,
            first_seed,
            checks,
            cluster,
            topology,
            network,
            disk,
            wire,
            budget,
            phases,
            availability,
            limits,
            nemesis,
            outages,
            alerts,
            params,
            workload,
            fault,
            modes,
            known,
            promises,
            change,
            versions,
            program,
            client,
            script,
            stack,
            scripted,
            extends,
            without,
        } = self;
        if let Some(key) = extends.map(|_| "extends").or(without.map(|_| "without")) {
            let problem =
                Problem::new(key, format!("`{key}` needs the other files, and this text was read alone"));
            return Err(Problem { part: Part::Key, ..problem.help("read it with `Composed`") });
        }
        let has_programs = programs::is_named(&system);
        let mut it = Scenario {
            name,
            about,
            system,
            bug,
            engine,
            expect,
            seeds,
            first_seed,
            checks,
            params,
            modes: modes.unwrap_or_default(),
            changes: Changes::default(),
            cluster,
            topology,
            workload: workload.map(|workload| workload.into_workload(has_programs)).transpose()?,
            network,
            disk,
            wire,
            budget,
            phases,
            availability,
            limits,
            faults: fault,
            nemesis,
            outages,
            alerts,
            known: known.unwrap_or_default(),
            promises: promises.unwrap_or_default(),
            script: scripted,
        };
        let tables = present([
            ("program", program.map(|it| it.value)),
            ("client", client.map(|it| it.value)),
            ("script", script.map(|it| it.value)),
            ("stack", stack.map(|it| it.value)),
            ("change", change.map(|it| it.value)),
            ("versions", versions.map(|it| it.value)),
        ]);
        if has_programs {
            programs::add_tables(&mut it.params, tables)?;
        } else if let Some(name) =
            ["program", "client", "script", "stack"].into_iter().find(|&name| tables.contains_key(name))
        {
            return Err(only_programs(name, &format!("the table [{name}]")));
        } else {
            it.changes = Changes::read(&tables)?;
        }
        migrate::unpack(&mut it)?;
        Ok(it)
    }
}

impl WorkloadTable {
    /// A workload that only programs have becomes the only entry of a custom one.
    fn into_workload(self, has_programs: bool) -> Result<Workload, Problem> {
        let (name, settings): (&str, Value) = match self {
            WorkloadTable::Requests(_) if has_programs => return Err(programs::unknown_workload("requests")),
            WorkloadTable::Kv(kv) => return Ok(kv.into()),
            WorkloadTable::Bank(bank) => return Ok(bank.into()),
            WorkloadTable::Lock(lock) => return Ok(lock.into()),
            WorkloadTable::Requests(requests) => return Ok(requests.into()),
            WorkloadTable::Custom(table) => return Ok(Workload::Custom(table)),
            WorkloadTable::ListAppend(it) => ("list-append", it.value),
            WorkloadTable::Set(it) => ("set", it.value),
            WorkloadTable::Counter(it) => ("counter", it.value),
            WorkloadTable::Echo(it) => ("echo", it.value),
            WorkloadTable::UniqueIds(it) => ("unique-ids", it.value),
            WorkloadTable::RwRegister(it) => ("rw-register", it.value),
            WorkloadTable::Queue(it) => ("queue", it.value),
            WorkloadTable::Log(it) => ("log", it.value),
            WorkloadTable::Commands(it) => ("commands", it.value),
        };
        match has_programs {
            true => Ok(Workload::Custom(present([(name, Some(settings))]))),
            false => Err(only_programs(&format!("workload.{name}"), &format!("the workload `{name}`"))),
        }
    }
}

fn only_programs(path: &str, what: &str) -> Problem {
    let problem = Problem::new(path, format!("only the system `programs` has {what}"));
    Problem { part: Part::Key, ..problem.help("set `system = \"programs\"`") }
}
