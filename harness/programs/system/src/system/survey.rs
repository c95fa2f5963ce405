//! The resilience survey of a stack: each fault of each service, and single faults at the requests between services.
//!
//! ```text
//!  calm runs ─▶ their calls ─▶ experiments ─▶ a suspect? ─▶ the same with the suite held ─▶ the same without the fault
//! ```
//!
//! `docs/decisions/stacks.md` has the reasons.

mod cells;
mod design;
mod map;
pub(crate) mod observed;
mod plans;
pub(crate) mod story;
mod tries;

use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use stormglass_core::finding::Note;
use stormglass_core::time::Time;
use stormglass_explore::resilience::{Experiment, Resilience};
use stormglass_explore::survey::{Conducted, Lab, Survey};
use stormglass_explore::{Look, Report};
use stormglass_subject::Simulation;

use crate::system::clients::users::check;
use design::Design;
use observed::Observed;
use plans::Setting;

/// Looks into a run of the system.
pub(crate) type Observe = fn(&mut dyn Simulation) -> Option<Observed>;

/// The sentences of a rehearsal for the report. They quote what programs have printed and answered, so no plan has them.
#[derive(Clone, Default)]
pub(crate) struct Notes {
    /// What was guessed.
    pub(crate) guesses: Vec<String>,
    /// Why a stack has no users.
    pub(crate) gaps: Vec<String>,
    /// What no run can exercise.
    pub(crate) untested: Vec<Note>,
}

pub(crate) struct StackSurvey {
    observe: Observe,
    notes: Notes,
    design: OnceLock<Option<Design>>,
}

/// One run of a setting.
struct Run {
    setting: Setting,
    report: Report,
    observed: Option<Observed>,
}

impl StackSurvey {
    pub(crate) const fn new(observe: Observe, notes: Notes) -> StackSurvey {
        StackSurvey { observe, notes, design: OnceLock::new() }
    }

    fn design(&self, lab: &dyn Lab) -> Option<&Design> {
        let run = |plan: &_, shared| self.observe(lab, plan, shared);
        self.design.get_or_init(|| Design::new(lab.calm_plan()?, self.notes.clone(), &run)).as_ref()
    }

    fn observe(
        &self,
        lab: &dyn Lab,
        plan: &stormglass_plan::plan::Plan,
        shared: Time,
    ) -> (Report, Option<Observed>) {
        let (slot, observe) = (Arc::new(Mutex::new(None)), self.observe);
        let filled = slot.clone();
        let look: Look =
            Arc::new(move |run| *filled.lock().unwrap_or_else(PoisonError::into_inner) = observe(run));
        let report = lab.run(plan, shared, look);
        (report, slot.lock().unwrap_or_else(PoisonError::into_inner).take())
    }

    fn run(&self, lab: &dyn Lab, design: &Design, setting: Setting) -> Run {
        let (report, observed) = self.observe(lab, &setting.plan(&design.calm), setting.shared(&design.calm));
        Run { setting, report, observed }
    }

    /// The run that counts instead of the first one of an experiment, and what the others have shown.
    fn confirm(&self, lab: &dyn Lab, design: &Design, first: Run) -> (Run, Vec<String>) {
        let Some(findings) = first.observed.as_ref().map(|it| &it.findings) else {
            return (first, Vec::new());
        };
        let (run, setting) = (|setting| self.run(lab, design, setting), &first.setting);

        let is_innocent = match () {
            () if setting.fault.is_none() => false,
            () if first.violates(check::RESULTS) => run(setting.without_fault()).violates(check::RESULTS),
            () if first.violates(check::SUITE_RECOVERS) => {
                findings.aborted.is_some_and(|at| run(setting.aborted_at(at)).violates(check::SUITE_RECOVERS))
            }
            () if findings.has_suspect && first.report.verdict.violation().is_none() => {
                let held = run(setting.held());
                if held.violates(check::RESULTS) {
                    let is_innocent = run(held.setting.without_fault()).violates(check::RESULTS);
                    return (if is_innocent { run(held.setting.doubtful()) } else { held }, Vec::new());
                }
                let text = format!(
                    "when {}, the suite fails although its requests succeed; it passes if it waits for the recovery, so its results were late, or wrong only meanwhile",
                    setting.title
                );
                return (first, vec![text]);
            }
            () => false,
        };
        (if is_innocent { run(setting.doubtful()) } else { first }, Vec::new())
    }
}

impl Run {
    fn violates(&self, check: &str) -> bool {
        self.observed.as_ref().is_some_and(|it| it.findings.violated.contains(&check))
    }
}

impl Survey for StackSurvey {
    fn begin(&self, lab: &dyn Lab) -> Option<Resilience> {
        self.design(lab).map(|design| design.overview.clone())
    }

    fn conduct(&self, lab: &dyn Lab, index: usize) -> Option<Conducted> {
        let design = self.design(lab)?;
        let setting = design.settings.get(index)?.clone();
        let first = match design.calm_runs.iter().find(|(own, ..)| *own == index) {
            Some((_, report, observed)) => {
                Run { setting, report: report.clone(), observed: observed.clone() }
            }
            None => self.run(lab, design, setting),
        };
        let (Run { setting, report, observed }, mut figures) = self.confirm(lab, design, first);
        let verdict = report.host_names.verdict(&report.verdict);
        let (mut measured, mut tests, mut story) = Default::default();
        if let Some(observed) = observed {
            story = story::of_experiment(&observed, &setting.title, &verdict);
            (measured, tests) = (observed.findings.measured, observed.findings.tests);
            if let Some((measured, fault)) = Option::zip(measured.as_mut(), setting.fault.as_ref()) {
                measured.unavailable = observed.visits.unavailable(&(fault.at..fault.until));
            }
            figures.extend(observed.findings.figures);
        }
        let (seed, kind, title) = (report.seed, setting.kind.clone(), setting.title.clone());
        let experiment = Experiment { seed, kind, title, verdict, measured, tests, figures, story };
        Some(Conducted { plan: setting.plan(&design.calm), report, experiment })
    }
}
