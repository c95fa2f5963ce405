//! Records everything that the page of a run shows: events, faults, operations, and the states of nodes and clients
//! over time.
//!
//! The run is judged first. Then it runs again, step by step, and the recorder saves the state of each node or client
//! that made a step. If the system panics, the recording ends there.
//!
//! A long run has no trace in this second pass, which finds its milestones. A third pass records excerpts around them.
//!
//! `docs/reference/reports.md` has the rules.

mod excerpts;
mod observers;
mod other_engines;
mod readings;
mod recorder;
mod snapshots;
mod survey;

use std::ops::RangeInclusive;

use stormglass_core::history::OperationId;
use stormglass_core::id::{Address, NodeId};
use stormglass_core::sorted::SortedSet;
use stormglass_core::time::Time;
use stormglass_core::trace::Trace;
use stormglass_plan::engine::{InjectedFault, Tracing};
use stormglass_plan::plan::{Plan, Timeline};
use stormglass_plan::problem::Problem;
use stormglass_subject::{ClientHistory, Simulation};

use crate::explain::audit::run_catching_panics;
use crate::explain::incident::{Incident, Messages, Traffic};
use crate::explain::timeline::Tidier;
use crate::names::PANIC;
use crate::prepare::Trial;
use crate::report::Report;
use crate::run::fresh_thread::start_again;
use crate::run::panics::catch_panic;
use crate::run::with_logs;
use recorder::Recorder;
use snapshots::Snapshots;
use survey::Survey;

/// A run with at most this many events is recorded whole.
const SHORT: u64 = 50_000;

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

/// A time in which all events are recorded.
type Span = RangeInclusive<Time>;

pub(crate) fn record(mut trial: Trial, messages: Messages) -> Result<(Recording, Incident), Problem> {
    (trial.setup.measures, trial.modes) = (true, Default::default());
    if trial.system.facts().is_costly {
        // The page takes its story from the failure, so the runs for a better timeline would be wasted.
        trial.contrast.get_or_insert_default();
    }
    let (trial, described) = (&trial, &*crate::run::described(&trial));
    let plan = &*described.plan;
    if let Messages::Between(from, _) = messages
        && from >= plan.timeline.end
    {
        let end = plan.timeline.end;
        return Err(Problem::new("", format!("the run ends at {end}, so it has no messages from {from}")));
    }
    if trial.setup.engine.is_some() {
        return other_engines::record(trial, messages);
    }
    // Most events of costly systems are routine ones, which are not shown, and the output of programs is wanted whole.
    let is_whole =
        messages == Messages::All || (messages == Messages::Selected && trial.system.facts().is_costly);
    if !is_whole {
        let report = run_catching_panics(trial, Tracing::Off)?;
        if (messages != Messages::Selected || report.stats.events > SHORT)
            && let Ok(simulation) = catch_panic(|| start_again(&trial.system, &trial.plan, Tracing::Off))
        {
            return Ok(record_excerpts([trial, described], report, simulation, messages));
        }
    }
    let report = Report { trace: None, ..run_catching_panics(trial, Tracing::On)? };
    let mut recorder = Recorder::new(plan, Messages::All, Snapshots::of_run(&report), Tidier::default());
    let mut survey = Survey::new(report.stats.events);
    let simulation = with_logs(trial, Tracing::On, |logs| {
        // The report already contains the panic of a constructor.
        let mut simulation = catch_panic(|| start_again(&trial.system, &trial.plan, Tracing::On)).ok()?;
        logs.into_iter().for_each(|logs| simulation.record_logs(logs));
        while recorder.step(&mut *simulation, plan.timeline.end) {
            survey.note_step(&*simulation);
        }
        Some(simulation)
    });
    simulation.iter().for_each(|simulation| survey.note_losses(described, &report, &**simulation));
    let recording = recorder.finish(report, simulation.as_deref(), &[Time::ZERO..=Time::MAX]);
    let traffic = simulation.map(|simulation| traffic(described, simulation)).unwrap_or_default();
    Ok((recording, survey.into_incident(traffic, messages, None)))
}

fn record_excerpts(
    [trial, described]: [&Trial; 2],
    mut report: Report,
    mut simulation: Box<dyn Simulation>,
    messages: Messages,
) -> (Recording, Incident) {
    let mut survey = Survey::of_run(&mut *simulation, report.stats.events);
    // Without a trace, a panic has no time.
    if let Some(mut violation) = report.verdict.violation().filter(|it| it.check == PANIC).cloned() {
        violation.at = Some(simulation.now());
        report.verdict = violation.into();
    }
    let moments =
        excerpts::Moments::of(&report, simulation.history(), simulation.injected_faults(), &survey.marks);
    survey.note_losses(described, &report, &*simulation);
    let traffic = traffic(described, simulation);
    let (recording, spans) = match messages {
        Messages::Between(from, until) => {
            record_spans(trial, &described.plan, &report, &survey, messages, &[from..=until])
        }
        _ => moments
            .record(&survey, |spans| record_spans(trial, &described.plan, &report, &survey, messages, spans)),
    };
    (recording, survey.into_incident(traffic, messages, Some(spans)))
}

/// Also returns the times that were recorded, which are fewer if the recorder became full.
fn record_spans(
    trial: &Trial,
    plan: &Plan,
    report: &Report,
    survey: &Survey,
    messages: Messages,
    spans: &[Span],
) -> (Recording, Vec<Span>) {
    let steps = spans.iter().map(|span| survey.steps_in(span)).sum();
    let snapshots = Snapshots::of_excerpts(report, plan.cluster.len(), steps);
    let mut recorder = Recorder::new(plan, messages, snapshots, Tidier::default());
    let (simulation, recorded) = with_logs(trial, Tracing::On, |logs| {
        let mut simulation = start_again(&trial.system, &trial.plan, Tracing::On);
        let recorded = recorder.record_spans(&mut *simulation, spans, logs.as_ref());
        (simulation, recorded)
    });
    (recorder.finish(report.clone(), Some(&*simulation), &recorded), recorded)
}

/// Empty if a monitor panics when the run stops. The report already contains that panic.
fn traffic(trial: &Trial, simulation: Box<dyn Simulation>) -> Traffic {
    let plan = &*trial.plan;
    let run = catch_panic(|| simulation.stop()).ok().filter(|_| trial.setup.subject.has_requests);
    run.map(|run| Traffic::of(plan, &run.request_results(plan))).unwrap_or_default()
}

fn members(plan: &Plan) -> Vec<Member> {
    let region =
        |address| plan.topology.as_ref().and_then(|topology| topology.region_of(&plan.cluster, address));
    let member = |address| Member { address, region: region(address).map(str::to_owned) };
    (0..plan.cluster.len()).map(|index| member(plan.cluster.address_at(index))).collect()
}

fn recorded_faults(plan: &Plan, faults: &[InjectedFault]) -> Vec<RecordedFault> {
    let faults = faults.iter().map(|injected| RecordedFault {
        name: plan.faults[injected.fault].inject.name().to_owned(),
        plan: plan.faults[injected.fault].inject.to_string(),
        at: injected.at,
        until: injected.until,
        on: injected.on.iter().map(|&index| plan.cluster.address_at(index)).collect(),
        effect: injected.effect.to_string(),
    });
    faults.collect()
}

/// The operations that were open in these times, and those of the violation.
fn recorded_operations(
    history: &dyn ClientHistory,
    report: &Report,
    spans: &[Span],
) -> Vec<RecordedOperation> {
    let violation = report.verdict.violation();
    let conflicting: SortedSet<OperationId> =
        violation.iter().flat_map(|violation| &violation.operations).copied().collect();
    let outline = history.outline();
    let operations = (0..).map(OperationId).zip(outline.operations()).filter(|(id, operation)| {
        let (from, until) = (operation.invoked.at, operation.completed.map_or(Time::MAX, |moment| moment.at));
        conflicting.contains(id) || spans.iter().any(|span| from <= *span.end() && *span.start() <= until)
    });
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
