//! What is noted about every step of a run, also of one that is too long to trace: its milestones, and how dense its events are.

use stormglass_core::milestone::{Milestone, MilestoneKind};
use stormglass_core::time::Time;
use stormglass_core::trace::Record;
use stormglass_subject::Simulation;
use stormglass_subject::replaced_leaders::lost_to_service;

use super::Span;
use crate::explain::incident::{Incident, Marks, Messages, Traffic};
use crate::prepare::Trial;
use crate::report::Report;
use crate::run::panics::catch_panic;

/// About the most times that are noted.
const MAX_TIMES: u64 = 1 << 19;

pub(super) struct Survey {
    pub(super) marks: Marks,
    /// The first panic of `System::milestone`. No other run calls it, so no verdict has it.
    panic: Option<String>,
    /// The time of one in `stride` steps.
    times: Vec<Time>,
    stride: u64,
    steps: u64,
}

impl Survey {
    /// An empty survey of a run with this many events.
    pub(super) fn new(events: u64) -> Survey {
        Survey {
            marks: Marks::default(),
            panic: None,
            times: Vec::new(),
            stride: events / MAX_TIMES + 1,
            steps: 0,
        }
    }

    /// Runs a simulation to its end, or to its panic.
    pub(super) fn of_run(simulation: &mut dyn Simulation, events: u64) -> Survey {
        let mut survey = Survey::new(events);
        drop(catch_panic(|| {
            while simulation.step(Time::MAX) {
                survey.note_step(simulation);
            }
        }));
        survey
    }

    /// The survey of a trace, in which each record counts as a step.
    pub(super) fn of_records(records: &[Record]) -> Survey {
        let empty = Survey::new(records.len() as u64);
        Survey {
            times: records.iter().step_by(empty.stride as usize).map(|record| record.at).collect(),
            ..empty
        }
    }

    pub(super) fn note_step(&mut self, simulation: &dyn Simulation) {
        if self.steps.is_multiple_of(self.stride) {
            self.times.push(simulation.now());
        }
        self.steps += 1;
        let milestones = catch_panic(|| simulation.milestones()).unwrap_or_else(|panic| {
            self.panic.get_or_insert_with(|| format!("Milestones are missing, because {}.", panic.line()));
            Vec::new()
        });
        for (host, milestone) in milestones {
            let last_fault = simulation.injected_faults().last().map_or(Time::ZERO, |fault| fault.at);
            self.marks.report(simulation.now(), host, milestone, last_fault);
        }
    }

    /// Marks the writes that were acknowledged and then lost, when the simulation has ended.
    pub(super) fn note_losses(&mut self, trial: &Trial, report: &Report, simulation: &dyn Simulation) {
        let (system, history) = (&trial.system, simulation.history());
        let outline = history.outline();
        let conflicting = report.verdict.violation().map_or(&[][..], |violation| &violation.operations);
        let last = conflicting.iter().map(|&id| outline.operation(id).invoked.at).max();
        let events =
            report.availability.as_deref().and_then(|measured| Some(&measured.as_ref().ok()?.events));
        let leaders = events.map(|it| (&it.leadership[..], &it.downs[..])).unwrap_or_default();
        let lost_after = |from| lost_to_service(&**system, (history, &outline), from, leaders);
        let lost = catch_panic(|| {
            let mut lost = lost_after(trial.plan.timeline.settle);
            let missing = last.map(lost_after).unwrap_or_default();
            lost.extend(missing.into_iter().filter(|id| conflicting.contains(id)));
            lost
        });
        for id in lost.unwrap_or_default() {
            let Some((client, completed)) =
                Some(outline.operation(id)).and_then(|it| Some((it.client, it.completed?)))
            else {
                continue;
            };
            let text = format!("{} is acknowledged, and lost later", history.op(id));
            let milestone = Milestone::new(MilestoneKind::Other("lost write"), text);
            self.marks.report(completed.at, client.into(), milestone, Time::MAX);
        }
    }

    /// The time from about `before` steps before a moment until about `after` steps after it.
    pub(super) fn around(&self, at: Time, before: u64, after: u64) -> Span {
        let next = self.times.partition_point(|&time| time < at);
        let from = next
            .checked_sub((before / self.stride) as usize + 1)
            .map_or(Time::ZERO, |index| self.times[index]);
        from..=self.times.get(next + (after / self.stride) as usize).copied().unwrap_or(Time::MAX)
    }

    /// About how many steps a time has.
    pub(super) fn steps_in(&self, span: &Span) -> u64 {
        self.times.iter().filter(|time| span.contains(time)).count() as u64 * self.stride
    }

    pub(super) fn into_incident(
        self,
        traffic: Traffic,
        messages: Messages,
        excerpts: Option<Vec<Span>>,
    ) -> Incident {
        Incident { traffic, marks: self.marks, messages, excerpts, remarks: Vec::from_iter(self.panic) }
    }
}
