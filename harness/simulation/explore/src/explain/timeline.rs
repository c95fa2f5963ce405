//! The timeline of a violation: the events that led to it, selected by their causes, in a few lines.
//!
//! ```text
//! violation ──anchors──▶ causes ──gather──▶ items ──fold, leave out──▶ lines
//! ```
//!
//! Some items are needed: the operations in the verdict, the messages that carried their values and answers, changes of roles, faults,
//! and crashes with what they lost. Other events fill the rest. They are folded and then removed, the most frequent first, and those that
//! no passing run has last. If what the violation names began long before it, the timeline tells what happened since, instead of the last
//! messages.

mod conditions;
mod durability;
mod exchange;
mod fault;
mod fold;
mod gather;
mod involved;
mod item;
mod loss;
mod lost_files;
mod named;
mod news;
mod output;
mod path;
mod preemptions;
mod roles;
mod shape;
mod tidy;
mod triggers;
mod values;
mod wording;

use stormglass_core::history::OperationId;
use stormglass_core::id::Address;
use stormglass_core::time::{Duration, Time};
use stormglass_core::trace::{Details, Kind, Record, Trace, Untimed, parents};
use stormglass_core::verdict::{Violation, ViolationDetails};
use stormglass_plan::engine::InjectedFault;
use stormglass_plan::plan::Plan;

use stormglass_subject::vocabulary::Vocabulary;
use stormglass_subject::{ClientHistory, Simulation};

use crate::host_names::HostNames;
use crate::names::PANIC;
use crate::prepare::{Contrast, Trial};
use crate::report::Line;
use crate::run::copies::varied_from;
use crate::run::repeat::until_panic;
use item::Item;
use stormglass_subject::history::Outline;

pub(crate) use shape::kind_of;
pub(crate) use tidy::{Tidier, output_as_log};

/// The largest number of lines, and how many of them are kept for the output of programs.
const MOST_LINES: usize = 30;
const OUTPUT_LINES: usize = 8;
/// Events that are not needed fill a timeline up to this many lines.
const LINES: usize = 24;
/// The limit if the violation has conflicting operations, because these have lines of their own.
const LINES_WITH_OPERATIONS: usize = 16;

/// So many of the last reads are searched for one that shows a loss.
const READS: usize = 50;
/// Follows an event or a log line that the nearest passing run with the same faults lacks.
const UNEQUALLED: &str = "   ← not in a run that passes";

/// A traced run, with what its timeline needs.
pub(crate) struct TracedRun<'r> {
    pub(crate) plan: &'r Plan,
    pub(crate) history: &'r dyn ClientHistory,
    pub(crate) outline: &'r Outline,
    pub(crate) injected_faults: &'r [InjectedFault],
    pub(crate) events: &'r [Record],
    pub(crate) contrast: &'r Contrast,
    /// What the check has stated about the violation.
    pub(crate) details: &'r ViolationDetails,
    pub(crate) vocabulary: &'r Vocabulary,
    pub(crate) names: &'r HostNames,
}

impl TracedRun<'_> {
    /// Only the plans of minimized failures say what they expect.
    const fn is_minimized(&self) -> bool {
        self.plan.expect.is_some()
    }

    /// Whether an event has no equal in the nearest passing run with fewer faults, and in that with the same faults.
    fn rarity(&self, record: &Record) -> [bool; 2] {
        let Contrast { with_faults, without_faults, .. } = self.contrast;
        let is_compared = record.kind == Kind::Event && record.at >= varied_from(self.plan);
        [without_faults, with_faults]
            .map(|kinds| is_compared && kinds.as_ref().is_some_and(|it| !it.contains(&kind_of(record))))
    }
}

/// When the faults of a run have begun and ended.
pub(crate) fn faults(plan: &Plan, injected: &[InjectedFault], names: &HostNames) -> Vec<Line> {
    let of_fault = |it: &InjectedFault| {
        let inject = &plan.faults[it.fault].inject;
        let end =
            it.until.filter(|&until| until > it.at).map(|at| (at, format!("{} ends", inject.kind().name())));
        [(it.at, names.text(&inject.to_string()))].into_iter().chain(end)
    };
    let line = |(at, text)| Line { at, text: format!("fault {text}"), conflicting: false, is_fault: true };
    injected.iter().flat_map(of_fault).map(line).collect()
}

/// A system's own story takes the place of all lines but those of faults and of the violation.
pub(crate) fn with_story(mut lines: Vec<Line>, story: Vec<(Time, String)>) -> Vec<Line> {
    if !story.is_empty() {
        lines.retain(|line| line.conflicting || line.is_fault);
        let is_new =
            |(at, text): &(Time, String)| lines.iter().all(|line| line.at != *at || line.text != *text);
        let told = Vec::from_iter(story.into_iter().filter(is_new).map(|(at, text)| Line {
            at,
            text,
            conflicting: false,
            is_fault: false,
        }));
        lines.extend(told);
        stormglass_core::numbered::sort_by_key(&mut lines, |line| (line.at, line.conflicting));
    }
    lines
}

/// The timeline of a violation without the routine records of its system, and with some output of its programs.
pub(crate) fn of_system(trial: &Trial, violation: &Violation, run: &TracedRun<'_>) -> Vec<Line> {
    let (records, violation) = (run.events, &with_revealing_read(trial, violation, run));
    if !trial.system.facts().has_operating_system
        && records.iter().all(|it| !matches!(it.details, Details::Routine | Details::Output(_)))
    {
        return lines(&of_violation(violation, run, false), run);
    }
    let (mut tidier, mut shown, mut output) = (Tidier::default(), Vec::new(), Vec::new());
    let mut preempted = Vec::new();
    for record in records {
        match &record.details {
            Details::Preemption => preempted.push(record),
            Details::Output(text) => output.push((record, &**text)),
            _ => shown.extend(tidier.shown(record.clone())),
        }
    }
    let mut timeline = of_violation(violation, &TracedRun { events: &shown, ..*run }, !output.is_empty());
    preemptions::add_to(&mut timeline, &preempted, violation, run);
    output::add_to(&mut timeline, &output, violation, run, MOST_LINES);
    lines(&timeline, run)
}

/// A verdict about lost writes may name only these. The story ends with the last read that lacks one of them.
fn with_revealing_read(trial: &Trial, violation: &Violation, run: &TracedRun<'_>) -> Violation {
    let (mut violation, all) = (violation.clone(), run.outline.operations());
    let is_read = |id: &OperationId| all[id.0].op == "read" && all[id.0].outcome.ok().is_some();
    let reveals = |read: &OperationId| {
        let span = all[read.0].completed.map(|end| all[read.0].invoked.at..end.at + Duration::from_nanos(1));
        let missing = span
            .map(|span| trial.system.lost_writes_by(run.history, span.start, &|_, at| at < span.end))
            .unwrap_or_default();
        violation.operations.iter().any(|write| missing.contains(write))
    };
    if trial.setup.subject.finds_losses
        && !violation.operations.is_empty()
        && !violation.operations.iter().any(is_read)
    {
        let read = (0..all.len()).rev().map(OperationId).filter(is_read).take(READS).find(reveals);
        violation.operations.extend(read);
    }
    violation
}

/// The timeline of a violation, in order of time.
fn of_violation(violation: &Violation, run: &TracedRun<'_>, has_output: bool) -> Vec<Item> {
    let lines = if violation.operations.is_empty() { LINES } else { LINES_WITH_OPERATIONS };
    let most = MOST_LINES - if has_output { OUTPUT_LINES } else { 0 };
    // Without events, only messages tell what nodes know.
    let lines = if news::stand_in(run.events) { most } else { lines.min(most) };
    fold::fit(gather::gather(violation, run, lines), lines, most)
}

fn lines(items: &[Item], run: &TracedRun<'_>) -> Vec<Line> {
    items
        .iter()
        .map(|item| Line {
            at: item.at,
            text: item.words(run.names),
            conflicting: item.conflicting,
            is_fault: item.is_fault(),
        })
        .collect()
}

/// A short timeline of a run that passed: its faults, and the later events that contain one of these phrases. An event that several
/// nodes report is shown once.
#[must_use]
pub fn milestones(trace: &Trace, plan: &Plan, faults: &[InjectedFault], phrases: &[String]) -> Vec<Line> {
    let (mut lines, mut shown) = (Vec::new(), Vec::new());
    for record in trace.records.iter().skip_while(|record| record.kind != Kind::Fault) {
        let text = match record.kind {
            Kind::Fault => {
                shown.clear();
                format!("fault {}", fault::words(record, plan, faults, &HostNames::default()))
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
        lines.push(Line { at: record.at, text, conflicting: false, is_fault: record.kind == Kind::Fault });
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
    let look = |simulation: &mut dyn Simulation, at| steps_before_panic(trial, simulation, at);
    trial.setup.engine.is_none().then(|| until_panic(&*trial.system, &trial.plan, || {}, look))?
}

fn steps_before_panic(trial: &Trial, simulation: &mut dyn Simulation, at: Time) -> LastSteps {
    let trial = trial.as_run(simulation.scripted_plan().as_deref());
    let (plan, events) = (&*trial.plan, &simulation.take_records());
    let without_each_fault = trial.contrast.iter().flat_map(|it| it.without_each_fault.clone()).collect();
    let (history, injected_faults) = (simulation.history(), simulation.injected_faults());
    let (outline, contrast) = (&history.outline(), &Contrast { without_each_fault, ..Contrast::default() });
    let details = &ViolationDetails::default();
    let (vocabulary, names) = (&Vocabulary::default(), &trial.host_names());
    let run =
        TracedRun { plan, history, outline, injected_faults, events, contrast, details, vocabulary, names };
    let violation = Violation { at: Some(at), ..Violation::new(PANIC, "") };
    let panicked = path::Path::of(&violation, &run, &parents(events)).shown;
    let address = panicked.last().and_then(|&index| events[index].address);
    LastSteps { at, address, timeline: lines(&of_violation(&violation, &run, false), &run) }
}

/// Describes a record without its time.
pub(crate) fn text(record: &Record) -> String {
    let address = record.address.map(|address| address.to_string()).unwrap_or_default();
    match (record.kind, record.peer) {
        (Kind::Event, _) => format!("{address}  {}", wording::event(&record.text)),
        (Kind::Deliver, Some(from)) => format!("{from} → {address}  {}", wording::message(&record.text)),
        (Kind::Timer, _) => format!("{address}  {}", wording::timer(&record.text)),
        (Kind::Complete, _) => record.text.clone(),
        _ => Untimed(record).to_string(),
    }
}
