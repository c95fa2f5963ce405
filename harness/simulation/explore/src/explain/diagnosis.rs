//! Adds to the report of a failure what it needs, and the entries of `[[known]]` that would accept it.

use stormglass_core::verdict::Verdict;
use stormglass_plan::diagnosis::Diagnosis;
use stormglass_plan::hazard::Hazard;

use super::known_entry::{self, Target};
use crate::identity::accused;
use crate::judging::needs::{GentlerRuns, Symptom};
use crate::judging::outside::is_refusal;
use crate::names::{ABORT, HANG, OUTSIDE};
use crate::prepare::Trial;
use crate::report::{ALERTS, Report};

/// Whether another run of the plan can show the verdict again. The others are about the test itself, or depend on real time.
pub(super) fn depends_on_plan(verdict: &Verdict) -> bool {
    !["determinism", "limits", ABORT, ALERTS, HANG, OUTSIDE].contains(&verdict.check())
        && !is_refusal(verdict)
}

/// Whether the report is that of a failure which can have a diagnosis, and has none yet.
pub(crate) fn is_due(report: &Report) -> bool {
    report.verdict.violation().is_some() && depends_on_plan(&report.verdict) && report.diagnosis.is_none()
}

/// Diagnoses the report of this trial. Only a scenario that must pass `can_list` known failures.
pub(crate) fn add(trial: &Trial, report: &mut Report, can_list: bool) {
    if !is_due(report) || !trial.setup.repeats() {
        return;
    }
    let mut runs = GentlerRuns::default();
    let mut needs_of = |verdict| runs.needs(trial, &Symptom::of(verdict));
    let mut diagnosis =
        Diagnosis { needs: needs_of(&report.verdict), known: Vec::new(), translated: Vec::new() };
    let target = match trial.setup.written.is_compose {
        true => Target::ComposeFile,
        false if trial.plan.params.contains_key("test") && trial.system.facts().has_operating_system => {
            Target::Test
        }
        false => Target::Scenario,
    };
    let can_list = can_list && (cfg!(feature = "command") || target == Target::Test);
    let checks = if can_list { trial.setup.subject.checks() } else { Vec::new() };
    for verdict in report.verdicts.iter().filter(|it| checks.iter().any(|check| check.name == it.check())) {
        let Some(violation) = verdict.violation() else { continue };
        let details = &*violation.details;
        // The name keeps the entry from accepting the same failure of another service.
        let named = trial.host_names().verdict(verdict);
        let named = named.violation().filter(|_| accused(violation).len() == 1);
        let needs = needs_of(verdict).hazards;
        let entry = known_entry::of(named.unwrap_or(violation), details, needs, &report.hit);
        let entry = |target: Target| target.text(&entry);
        if !diagnosis.known.contains(&entry(Target::Scenario)) {
            diagnosis.known.push(entry(Target::Scenario));
            diagnosis.translated.extend((target != Target::Scenario).then(|| entry(target)));
        }
    }
    report.diagnosis = Some(diagnosis);
}

/// If the `minimized` run of a trial needs a harsh disk, but the trial does not: the gentler trial that has the same failure.
pub(super) fn on_usual_disk(trial: &Trial, minimized: &Report) -> Option<Trial> {
    minimized.diagnosis.as_ref().filter(|it| it.needs.hazards.contains(&Hazard::HarshDisk))?;
    let mut harsh = trial.assumptions();
    harsh.retain(|it| it.hazard() == Hazard::HarshDisk);
    GentlerRuns::default().failing_without(trial, &harsh, &Symptom::of(&minimized.verdict))
}
