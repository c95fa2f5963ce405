//! Runs that are too large. Members, operations and faults are counted before memory is allocated for them.

use std::fmt;

use stormglass_core::time::{Duration, Time};

use crate::fault::{Fault, Surge};
use crate::plan::Plan;
use crate::problem::Problem;
use crate::scenario::Scenario;
use crate::workload::Workload;

/// All phases together are shorter than this, so that no sum of times overflows.
pub(super) const RUN_MAX: Duration = Duration::from_secs(400 * 365 * 86_400);
/// Every node can send to every other one, so this many nodes have a hundred million links.
const NODES_MAX: u32 = 10_000;
const CLIENTS_MAX: u32 = 100_000;
/// An operation takes about a hundred bytes in the plan and a hundred in the history, and every core has its own plan.
const OPERATIONS_MAX: u64 = 10_000_000;
/// The ids of repeated faults have room for ten times as many.
const TIMED_FAULTS_MAX: u64 = 100_000;

/// The bytes that a run needs for each pair of nodes and for each operation, as measured with the shipped Raft.
const LINK_BYTES: u128 = 80;
const OPERATION_BYTES: u128 = 350;

impl Scenario {
    /// The problem if one run of this valid scenario needs more than `memory` bytes. The need is an estimate, from the numbers of
    /// nodes and operations.
    #[must_use]
    pub fn exceeds_memory(&self, memory: u64) -> Option<Problem> {
        let nodes = self.members().nodes.max;
        let (name, operations) = self.rate().map_or(("", 0), |(name, rate)| (name, self.operations_at(rate)));
        let (for_links, for_operations) =
            (u128::from(nodes).pow(2) * LINK_BYTES, operations * OPERATION_BYTES);
        let (path, cause) = match (for_links > for_operations, &self.topology) {
            (true, None) => ("cluster.nodes".to_owned(), format!("{nodes} nodes")),
            (true, Some(_)) => ("topology.regions".to_owned(), format!("{nodes} nodes")),
            (false, _) => (format!("workload.{name}.rate"), format!("{operations} operations")),
        };
        let needed = for_links + for_operations;
        too_little_memory(&path, &cause, needed, memory)
    }

    pub(super) fn check_size(&self, problems: &mut Vec<Problem>) {
        let members = self.members();
        let regions = self.topology.is_some();
        let path = |field| if regions { "topology.regions" } else { field };
        problems.extend(too_many_nodes(path("cluster.nodes"), members.nodes.max.into()));
        problems.extend(too_many_clients(path("cluster.clients"), members.clients.max.into()));
        let phases = &self.phases;
        let lengths = [phases.warm_up, phases.chaos, phases.idle, phases.settle, phases.finish];
        let total: u128 = lengths.iter().map(|length| u128::from(length.as_nanos())).sum();
        if total > u128::from(RUN_MAX.as_nanos()) {
            let years = total / u128::from(Duration::from_secs(365 * 86_400).as_nanos());
            problems.push(
                Problem::new("phases", format!("a run would take {years} years of virtual time"))
                    .expected("less than 400 years"),
            );
        }
        self.check_number_of_faults(problems);
        self.check_number_of_operations(problems);
    }

    fn check_number_of_faults(&self, problems: &mut Vec<Problem>) {
        let mut faults = 0;
        for (index, fault) in self.faults.iter().enumerate() {
            faults += fault.repeat.map_or(1, |repeat| u64::from(repeat.times));
            if faults > TIMED_FAULTS_MAX {
                problems.push(
                    Problem::new(
                        format!("fault[{index}].repeat.times"),
                        format!("a run would have {} faults", Large(faults.into())),
                    )
                    .expected(format!("at most {TIMED_FAULTS_MAX} in one run")),
                );
                return;
            }
        }
    }

    /// The name of the workload and its operations per second, if they are known.
    fn rate(&self) -> Option<(&'static str, u32)> {
        match self.workload.as_ref()? {
            Workload::Kv(kv) => Some(("kv", kv.rate)),
            Workload::Bank(bank) => Some(("bank", bank.rate)),
            Workload::Lock(lock) => Some(("lock", lock.rate)),
            Workload::Requests(requests) => Some(("requests", requests.rate)),
            Workload::Custom(_) => None,
        }
    }

    fn operations_at(&self, rate: u32) -> u128 {
        operation_count(self.phases.warm_up + self.phases.chaos + self.phases.finish / 2, rate)
    }

    /// Counts the operations of workloads with a known rate, and those that surges add.
    fn check_number_of_operations(&self, problems: &mut Vec<Problem>) {
        let Some((name, rate)) = self.rate() else { return };
        let operations = self.operations_at(rate);
        problems.extend(too_many_operations(&format!("workload.{name}.rate"), operations));
        let heal = self.phases.timeline().heal;
        for (index, fault) in self.faults.iter().enumerate() {
            let Fault::Surge(Surge { factor }) = fault.inject else { continue };
            let lasts = fault.lasts.unwrap_or_else(|| Time::max(heal, fault.at).since(fault.at));
            let times = fault.repeat.map_or(1, |repeat| repeat.times);
            let more =
                operation_count(lasts, rate) * u128::from(factor.saturating_sub(1)) * u128::from(times);
            let path = format!("fault[{index}].inject.surge.factor");
            problems.extend(too_many_operations(&path, operations + more));
        }
    }
}

impl Plan {
    /// As [`Scenario::exceeds_memory`].
    #[must_use]
    pub fn exceeds_memory(&self, memory: u64) -> Option<Problem> {
        let (nodes, operations) = (self.cluster.nodes().len() as u128, self.operations.len() as u128);
        let cause = format!("{nodes} nodes and {operations} operations");
        too_little_memory("cluster", &cause, nodes.pow(2) * LINK_BYTES + operations * OPERATION_BYTES, memory)
    }
}

fn too_little_memory(path: &str, cause: &str, needed: u128, memory: u64) -> Option<Problem> {
    (needed > memory.into()).then(|| {
        Problem::new(path, format!("a run with {cause} needs about {} MiB of memory", needed >> 20))
            .expected(format!("a run that fits into the {} MiB that this process may use", memory >> 20))
    })
}

pub(crate) fn check_duration(path: &str, duration: Duration, problems: &mut Vec<Problem>) {
    if duration > RUN_MAX {
        let problem = Problem::new(path, format!("{duration} is longer than any run"));
        problems.push(problem.expected("less than 400 years"));
    }
}

pub(super) fn too_many_nodes(path: &str, nodes: u64) -> Option<Problem> {
    (nodes > NODES_MAX.into()).then(|| {
        let links = Large(u128::from(nodes).pow(2));
        Problem::new(path, format!("{} nodes have {links} links between them", Large(nodes.into())))
            .expected(format!("at most {NODES_MAX} nodes"))
    })
}

pub(super) fn too_many_clients(path: &str, clients: u64) -> Option<Problem> {
    (clients > CLIENTS_MAX.into()).then(|| {
        Problem::new(path, format!("{} clients are too many", Large(clients.into())))
            .expected(format!("at most {CLIENTS_MAX}"))
    })
}

/// The number of operations at this rate per second.
pub(crate) fn operation_count(span: Duration, rate: u32) -> u128 {
    u128::from(span.as_nanos()) * u128::from(rate) / 1_000_000_000
}

pub(crate) fn too_many_operations(path: &str, operations: u128) -> Option<Problem> {
    (operations > OPERATIONS_MAX.into()).then(|| {
        Problem::new(path, format!("a run would have {} operations", Large(operations)))
            .expected(format!("at most {OPERATIONS_MAX} in one run"))
    })
}

/// Prints large numbers in short form: `4.2·10^12`.
struct Large(u128);

impl fmt::Display for Large {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(power) = self.0.checked_ilog10().filter(|power| *power >= 9) else {
            return self.0.fmt(f);
        };
        let tenths = self.0 / 10u128.pow(power - 1);
        match (tenths / 10, tenths % 10) {
            (1, 0) => write!(f, "10^{power}"),
            (whole, 0) => write!(f, "{whole}·10^{power}"),
            (whole, decimal) => write!(f, "{whole}.{decimal}·10^{power}"),
        }
    }
}
