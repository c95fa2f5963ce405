//! Records everything that the page of a run shows: events, faults, operations, and the states of nodes and clients
//! over time.
//!
//! The run is judged first. Then it runs again, step by step, and the recorder saves the state of each node or client
//! that made a step. If the system panics, the recording ends there.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use stormglass_core::clock::EPOCH;
use stormglass_core::history::OperationId;
use stormglass_core::id::{Address, NodeId};
use stormglass_core::time::{Duration, Time};
use stormglass_core::trace::{Kind, Record, Trace};
use stormglass_logging::Listener;
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::{Plan, Timeline};
use stormglass_subject::Simulation;

use crate::panics::catch_panic;
use crate::prepared::{PlanSource, PreparedCase};
use crate::report::Report;
use crate::sweep::run_catching_panics;
use crate::timeline::Tidier;

pub use crate::compat::recording::*;

/// At most this many state snapshots are taken, evenly over the run …
const SNAPSHOTS: u64 = 4_000;
/// … and this many more around the violation …
const CLOSE_SNAPSHOTS: usize = 2_000;
/// … beginning this long before the first operation that is part of it.
const CLOSE_BEFORE: Duration = Duration::from_millis(500);
/// Above this total size, snapshots become rarer.
const MAX_BYTES: usize = 24 << 20;
/// How often clocks are read, evenly over the run. They are also read when a fault begins or ends.
const CLOCK_READINGS: u64 = 256;

/// A recorded run.
#[derive(Clone, Debug)]
pub struct Recording {
    /// The report, without its trace.
    pub report: Report,
    /// The trace.
    pub trace: Trace,
    /// The nodes, then the clients.
    pub members: Vec<Member>,
    /// When each phase ends.
    pub phases: Timeline,
    /// The faults, in the order in which they began.
    pub faults: Vec<RecordedFault>,
    /// The operations, in the order in which they were invoked.
    pub operations: Vec<RecordedOperation>,
    /// When nodes changed their roles.
    pub role_changes: Vec<RoleChange>,
    /// When clocks became wrong by another amount, or right again.
    pub clocks: Vec<ClockReading>,
    /// States, in order of time.
    pub states: Vec<StateSnapshot>,
    /// One in this many steps has a snapshot.
    pub every: u64,
}

/// A node or client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    /// Its address.
    pub address: Address,
    /// Its region, if the cluster has regions.
    pub region: Option<String>,
}

/// A fault that was injected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecordedFault {
    /// The name of its kind: `isolate`.
    pub name: String,
    /// The fault as the plan describes it.
    pub plan: String,
    /// When it began.
    pub at: Time,
    /// When it ended; `None` if the run ended first.
    pub until: Option<Time>,
    /// The nodes and clients that it affected.
    pub on: Vec<Address>,
    /// What it did.
    pub effect: String,
}

/// An operation of a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecordedOperation {
    /// The client that invoked it.
    pub client: Address,
    /// What the client requested.
    pub op: String,
    /// When it was invoked.
    pub at: Time,
    /// When it completed; `None` if it never did.
    pub until: Option<Time>,
    /// `ok`, `fail` or `info`.
    pub outcome: &'static str,
    /// What it returned, or why it failed.
    pub result: String,
    /// The node that responded.
    pub server: Option<NodeId>,
    /// Whether it is one of the conflicting operations of the violation.
    pub conflicting: bool,
}

/// A change of a node's role.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RoleChange {
    /// When it changed.
    pub at: Time,
    /// The node.
    pub address: Address,
    /// The new role; `None` while the node is down.
    pub role: Option<&'static str>,
}

/// How wrong the clocks of a machine are, in nanoseconds, until the next reading.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClockReading {
    /// When they were read.
    pub at: Time,
    /// Whose clocks they are.
    pub address: Address,
    /// The error of the wall clock.
    pub wall: i64,
    /// The error of the monotonic clock.
    pub monotonic: i64,
}

/// The state of a node or client after a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StateSnapshot {
    /// How many records of the trace precede it.
    pub after: usize,
    /// The node or client.
    pub address: Address,
    /// The state machine, printed with `Debug`; `None` while it is down.
    pub text: Option<String>,
}

impl PreparedCase {
    pub(crate) fn recorded(&self, plan: &Arc<Plan>) -> Result<Recording, stormglass_plan::problem::Problem> {
        let case = PreparedCase { measures: true, source: PlanSource::Plan(plan.clone()), ..self.clone() };
        let report = run_catching_panics(&case, plan.seed, Tracing::On)?;
        let mut recorder = Recorder::new(plan, &report, Tidier::new(&*self.subject));
        // The report already contains the panic of a constructor.
        let start = || catch_panic(|| self.system.start(plan, Tracing::On)).ok();
        let simulation = match self.logs.as_ref().map(Listener::new) {
            Some(listener) => listener.capture(|| {
                let mut simulation = start()?;
                simulation.record_logs(listener.logs());
                Some(recorder.record_run(simulation, plan))
            }),
            None => start().map(|simulation| recorder.record_run(simulation, plan)),
        };
        let simulation = simulation.as_deref();
        let violation = report.verdict.violation();
        let conflicting: BTreeSet<OperationId> =
            violation.map(|violation| violation.operations.iter().copied().collect()).unwrap_or_default();
        Ok(Recording {
            report: Report { trace: None, ..report },
            members: members(plan),
            phases: plan.timeline,
            faults: simulation.map(|run| recorded_faults(plan, run)).unwrap_or_default(),
            operations: simulation.map(|run| recorded_operations(run, &conflicting)).unwrap_or_default(),
            trace: Trace { records: recorder.records },
            role_changes: recorder.role_changes,
            clocks: recorder.clocks,
            states: recorder.states,
            every: recorder.every,
        })
    }
}

fn members(plan: &Plan) -> Vec<Member> {
    let region =
        |address| plan.topology.as_ref().and_then(|topology| topology.region_of(&plan.cluster, address));
    let member = |address| Member { address, region: region(address).map(str::to_owned) };
    (0..plan.cluster.len()).map(|index| member(plan.cluster.address_at(index))).collect()
}

fn recorded_faults(plan: &Plan, simulation: &dyn Simulation) -> Vec<RecordedFault> {
    let faults = simulation.injected_faults().iter().map(|injected| RecordedFault {
        name: plan.faults[injected.fault].inject.name().to_owned(),
        plan: plan.faults[injected.fault].inject.to_string(),
        at: injected.at,
        until: injected.until,
        on: injected.on.iter().map(|&index| plan.cluster.address_at(index)).collect(),
        effect: injected.effect.to_string(),
    });
    faults.collect()
}

fn recorded_operations(
    simulation: &dyn Simulation,
    conflicting: &BTreeSet<OperationId>,
) -> Vec<RecordedOperation> {
    let history = simulation.history();
    let outline = history.outline();
    let operations = (0..).map(OperationId).zip(outline.operations());
    let recorded = operations.map(|(id, operation)| RecordedOperation {
        client: operation.client.into(),
        op: history.op(id),
        at: operation.invoked.at,
        until: operation.completed.map(|moment| moment.at),
        outcome: operation.outcome.word(),
        result: history.result(id),
        server: operation.server,
        conflicting: conflicting.contains(&id),
    });
    recorded.collect()
}

/// Records a run while it happens.
struct Recorder<'s> {
    tidier: Tidier<'s>,
    records: Vec<Record>,
    role_changes: Vec<RoleChange>,
    clocks: Vec<ClockReading>,
    states: Vec<StateSnapshot>,
    every: u64,
    /// The time around the violation, in which every step has a snapshot.
    close: Option<(Time, Time)>,
    close_snapshots: usize,
    steps: u64,
    bytes: usize,
    /// The current role of each node.
    roles: BTreeMap<Address, Option<&'static str>>,
    /// The last snapshot of each node and client, as an index of `states`.
    last: BTreeMap<Address, usize>,
    /// The last reading of each clock.
    read: BTreeMap<Address, (i64, i64)>,
    next_reading: Time,
    between_readings: Duration,
}

impl<'s> Recorder<'s> {
    fn new(plan: &Plan, report: &Report, tidier: Tidier<'s>) -> Recorder<'s> {
        let conflicting = report.timeline.iter().filter(|line| line.conflicting).map(|line| line.at);
        let violated_at = conflicting.chain(report.verdict.violation().and_then(|violation| violation.at));
        let close =
            violated_at.clone().min().zip(violated_at.max()).map(|(first, last)| {
                (Time::ZERO + first.since(Time::ZERO).saturating_sub(CLOSE_BEFORE), last)
            });
        let end = plan.timeline.end.since(Time::ZERO);
        Recorder {
            tidier,
            records: Vec::new(),
            role_changes: Vec::new(),
            clocks: Vec::new(),
            states: Vec::new(),
            every: report.stats.events.div_ceil(SNAPSHOTS).max(1),
            close,
            close_snapshots: 0,
            steps: 0,
            bytes: 0,
            roles: BTreeMap::new(),
            last: BTreeMap::new(),
            read: BTreeMap::new(),
            next_reading: Time::ZERO,
            between_readings: end / CLOCK_READINGS,
        }
    }

    /// Runs the simulation to its end and records it.
    fn record_run(&mut self, mut simulation: Box<dyn Simulation>, plan: &Plan) -> Box<dyn Simulation> {
        loop {
            // The report already contains the panic. The trace up to it is kept, but the state after it is not read.
            let stepped = catch_panic(|| simulation.step(plan.timeline.end));
            let records = simulation.take_records();
            let Ok(true) = stepped else {
                self.add(records);
                return simulation;
            };
            self.record_step(&*simulation, plan, records);
            if simulation.stats().events >= plan.limits.events {
                return simulation;
            }
        }
    }

    fn record_step(&mut self, simulation: &dyn Simulation, plan: &Plan, records: Vec<Record>) {
        let stepped = |record: &Record| match record.kind {
            Kind::Start | Kind::Deliver | Kind::Timer | Kind::Sync | Kind::Invoke | Kind::Crash => {
                record.address
            }
            _ => None,
        };
        let touched: BTreeSet<Address> = records.iter().filter_map(stepped).collect();
        let turned = records.iter().any(|record| matches!(record.kind, Kind::Fault | Kind::Phase));
        self.add(records);
        for address in touched {
            self.record_role(simulation, address);
            self.steps += 1;
            if self.wants_snapshot(simulation.now()) {
                self.snapshot(simulation, address);
            }
        }
        if turned || simulation.now() >= self.next_reading {
            self.next_reading = simulation.now() + self.between_readings;
            for &node in plan.cluster.nodes() {
                self.read_clocks(simulation, node.into());
            }
        }
    }

    fn add(&mut self, records: Vec<Record>) {
        self.records.extend(records.into_iter().filter_map(|record| self.tidier.shown(record)));
    }

    fn record_role(&mut self, simulation: &dyn Simulation, address: Address) {
        if let Address::Node(_) = address {
            let role = simulation.role(address).map(|role| role.0);
            if self.roles.insert(address, role) != Some(role) {
                self.role_changes.push(RoleChange { at: simulation.now(), address, role });
            }
        }
    }

    /// Whether to take a snapshot of this step.
    fn wants_snapshot(&mut self, now: Time) -> bool {
        let near = self.close.is_some_and(|(first, last)| first <= now && now <= last);
        if near && self.close_snapshots < CLOSE_SNAPSHOTS && self.bytes < MAX_BYTES * 2 {
            self.close_snapshots += 1;
            return true;
        }
        let rarer = 1 + (self.bytes / MAX_BYTES) as u64 * 8;
        self.steps.is_multiple_of(self.every * rarer)
    }

    fn snapshot(&mut self, simulation: &dyn Simulation, address: Address) {
        let text = simulation.state(address);
        self.bytes += text.as_ref().map_or(0, String::len);
        if self.last.get(&address).is_none_or(|&last| self.states[last].text != text) {
            self.last.insert(address, self.states.len());
            self.states.push(StateSnapshot { after: self.records.len(), address, text });
        }
    }

    fn read_clocks(&mut self, simulation: &dyn Simulation, address: Address) {
        let Some(clock) = simulation.clock(address) else { return };
        let now = simulation.now();
        let off = |shown: Time, zero: u64| {
            let right = i128::from(zero) + i128::from(now.as_nanos());
            i64::try_from(i128::from(shown.as_nanos()) - right).unwrap_or(i64::MAX)
        };
        let (wall, monotonic) = (off(clock.wall(now), EPOCH.as_nanos()), off(clock.elapsed(now), 0));
        if self.read.insert(address, (wall, monotonic)).unwrap_or_default() != (wall, monotonic) {
            self.clocks.push(ClockReading { at: now, address, wall, monotonic });
        }
    }
}
