//! The timeline of a violation: the events that led to it, selected by their causes, in a few lines.
//!
//! ```text
//! violation ──anchors──▶ causes ──gather──▶ items ──fold, leave out──▶ lines
//! ```
//!
//! A short run is shown completely. Otherwise repeated events are folded, the most frequent first. If that is not
//! enough, events are removed in the same order, so `became leader` stays longer than `committed`. Events that are part
//! of the violation always stay, and so does all that its words name. If that began long before the violation, the timeline tells what
//! happened since, instead of the last messages.

mod exchange;
mod fault;
mod fold;
mod gather;
mod item;
mod loss;
mod named;
mod output;
mod path;
mod shape;
mod tidy;
mod wording;

use stormglass_core::id::Address;
use stormglass_core::time::Time;
use stormglass_core::trace::{Kind, Record, Trace};
use stormglass_core::verdict::Violation;
use stormglass_plan::engine::InjectedFault;
use stormglass_plan::plan::{OpenPlan, Plan};
use stormglass_subject::{AnySystem, ClientHistory, Detail, Simulation};

use crate::names::PANIC;
use crate::prepare::Trial;
use crate::report::Line;
use crate::run::repeat::until_panic;
use output::Output;
use stormglass_subject::history::Outline;

pub(crate) use tidy::{Tidier, output_as_log};

/// The largest number of lines.
const LINES: usize = 24;
/// The limit if the violation has conflicting operations, because these have lines of their own.
const LINES_WITH_OPERATIONS: usize = 16;

/// A traced run, with what its timeline needs.
pub(crate) struct TracedRun<'r> {
    pub(crate) plan: &'r OpenPlan,
    pub(crate) history: &'r dyn ClientHistory,
    pub(crate) outline: &'r Outline,
    pub(crate) injected_faults: &'r [InjectedFault],
    pub(crate) trace: &'r Trace,
}

/// The timeline of a violation without the routine records of its system, and with some output of its programs.
pub(crate) fn of_system(system: &dyn AnySystem, violation: &Violation, run: &TracedRun<'_>) -> Vec<Line> {
    let records = &run.trace.records;
    if records.iter().all(|record| system.detail(record) == Detail::Usual) {
        return of_violation(violation, run);
    }
    let (mut tidier, mut trace, mut output) = (Tidier::new(system), Trace::default(), Vec::new());
    for record in records {
        match (system.detail(record), record.address) {
            (Detail::Output(text), Some(host)) => output.push(Output { at: record.at, host, text }),
            _ => trace.records.extend(tidier.shown(record.clone())),
        }
    }
    let mut timeline = of_violation(violation, &TracedRun { trace: &trace, ..*run });
    let first_fault = timeline.iter().find(|line| line.text.starts_with("fault ")).map(|line| line.at);
    output::add_to(&mut timeline, &output, first_fault);
    timeline
}

/// The timeline of a violation, in order of time.
fn of_violation(violation: &Violation, run: &TracedRun<'_>) -> Vec<Line> {
    let lines = if violation.operations.is_empty() { LINES } else { LINES_WITH_OPERATIONS };
    let items = fold::fit(gather::gather(violation, run, lines), lines);
    items.iter().map(|item| Line { at: item.at, text: item.words(), conflicting: item.conflicting }).collect()
}

/// A short timeline of a run that passed: its faults, and the later events that contain one of these phrases. An event that several
/// nodes report is shown once.
#[must_use]
pub fn milestones(trace: &Trace, plan: &Plan, faults: &[InjectedFault], phrases: &[String]) -> Vec<Line> {
    let Ok(plan) = &plan.open() else { return Vec::new() };
    let (mut lines, mut shown) = (Vec::new(), Vec::new());
    for record in trace.records.iter().skip_while(|record| record.kind != Kind::Fault) {
        let text = match record.kind {
            Kind::Fault => {
                shown.clear();
                format!("fault {}", fault::words(record, plan, faults))
            }
            Kind::Event => {
                let event = wording::event(&record.text);
                if shown.contains(&event) || !phrases.iter().any(|phrase| event.contains(phrase)) {
                    continue;
                }
                shown.push(event);
                text(record)
            }
            _ => continue,
        };
        lines.push(Line { at: record.at, text, conflicting: false });
    }
    lines
}

/// The last events before a panic.
pub struct LastSteps {
    /// When the run panicked.
    pub at: Time,
    /// The node or client that panicked.
    pub address: Option<Address>,
    /// The timeline up to the panic.
    pub timeline: Vec<Line>,
}

/// `None` if no step panics, or the engine is not the kernel.
pub(crate) fn last_steps(trial: &Trial) -> Option<LastSteps> {
    let look = |simulation: &mut dyn Simulation, at| steps_before_panic(&trial.plan, simulation, at);
    trial.setup.engine.is_none().then(|| until_panic(&*trial.system, &trial.closed, || {}, look))?
}

fn steps_before_panic(plan: &OpenPlan, simulation: &mut dyn Simulation, at: Time) -> LastSteps {
    let trace = Trace { records: simulation.take_records() };
    let (history, injected_faults) = (simulation.history(), simulation.injected_faults());
    let run = TracedRun { plan, history, outline: &history.outline(), injected_faults, trace: &trace };
    let violation = Violation { at: Some(at), ..Violation::new(PANIC, "") };
    let panicked = path::Path::of(&violation, &run, &trace.parents()).shown;
    let address = panicked.last().and_then(|&index| trace.records[index].address);
    LastSteps { at, address, timeline: of_violation(&violation, &run) }
}

/// Describes a record without its time.
pub(crate) fn text(record: &Record) -> String {
    let address = record.address.map(|address| address.to_string()).unwrap_or_default();
    match (record.kind, record.peer) {
        (Kind::Event, _) => format!("{address}  {}", wording::event(&record.text)),
        (Kind::Deliver, Some(from)) => format!("{from} → {address}  {}", wording::message(&record.text)),
        (Kind::Timer, _) => format!("{address}  {}", wording::timer(&record.text)),
        (Kind::Complete, _) => record.text.clone(),
        _ => {
            let line = record.to_string();
            line.trim_start().split_once("  ").map_or(line.clone(), |(_, rest)| rest.trim_start().to_owned())
        }
    }
}
