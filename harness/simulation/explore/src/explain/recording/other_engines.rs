//! Records a run on another engine than the kernel. Such a run cannot be paused, so it runs once for its trace, and again for its states.
//! Without probes, an engine has only the trace.

use std::cell::Cell;

use stormglass_core::system::Role;
use stormglass_core::time::Time;
use stormglass_core::trace::{Kind, Record, Trace};
use stormglass_core::verdict::Verdict;
use stormglass_plan::engine::{Digest, Tracing};
use stormglass_plan::problem::Problem;

use super::excerpts::Moments;
use super::observers::{Overview, States};
use super::snapshots::Snapshots;
use super::survey::Survey;
use super::{Recording, RoleChange, SHORT, Span, members, recorded_faults, recorded_operations};
use crate::explain::audit::run_catching_panics;
use crate::explain::incident::{Incident, Messages, Traffic};
use crate::explain::timeline::Tidier;
use crate::prepare::Trial;
use crate::report::Report;
use crate::run::probing::observe;

pub(super) fn record(trial: &Trial, messages: Messages) -> Result<(Recording, Incident), Problem> {
    let (plan, engine) = (&*trial.plan, trial.setup.engine_name());
    let report = Report { trace: None, ..run_catching_panics(trial, Tracing::On)? };
    // A report has no history. It already contains the panic, if there is one.
    let (overview, mut run) = observe(trial, Overview::new(plan), Overview::note);
    let Overview { records, mut readings, marks, milestone_panic } = overview;
    let rest = run.as_mut().and_then(|run| run.trace.take()).unwrap_or_default().records;
    let mut tidier = Tidier::default();
    let all = records.into_iter().chain(rest).enumerate();
    let (places, records): (Vec<usize>, Vec<Record>) =
        all.filter_map(|(place, record)| Some((place, tidier.shown(record)?))).unzip();
    let can_probe = trial.system.can_probe(engine);
    if !can_probe {
        readings.role_changes = role_changes(trial, &records);
    }
    let mut survey = Survey::of_records(&records);
    survey.marks = marks;
    let is_disturbed = Cell::new(false);
    let verdicts = run.as_ref().map_or(&[][..], |run| &run.verdicts);
    let record = |spans: &[Span]| {
        let shown = places
            .iter()
            .zip(&records)
            .filter(|(_, record)| spans.iter().any(|span| span.contains(&record.at)));
        let (places, shown): (Vec<usize>, Vec<Record>) =
            shown.map(|(&place, record)| (place, record.clone())).unzip();
        let snapshots = can_probe.then(|| states_on(trial, &report, verdicts, spans, &places)).flatten();
        is_disturbed.set(snapshots.is_none());
        let operations = run.iter().flat_map(|run| recorded_operations(&*run.history, &report, spans));
        let recording = Recording {
            report: report.clone(),
            trace: Trace { records: shown },
            members: members(plan),
            phases: plan.timeline,
            faults: run.iter().flat_map(|run| recorded_faults(plan, &run.injected_faults)).collect(),
            operations: operations.collect(),
            role_changes: readings.role_changes.clone(),
            clocks: readings.clocks.clone(),
            every: snapshots.as_ref().map_or(1, |snapshots| snapshots.every),
            states: snapshots.map(|snapshots| snapshots.states).unwrap_or_default(),
        };
        (recording, spans.iter().map(|span| *span.start()..=plan.timeline.end.min(*span.end())).collect())
    };
    let (recording, excerpts) = match (messages, &run) {
        (Messages::Between(from, until), _) => Some(record(&[from..=until])),
        (Messages::Selected, Some(run)) if records.len() as u64 > SHORT => {
            let moments = Moments::of(&report, &*run.history, &run.injected_faults, &survey.marks);
            Some(moments.record(&survey, record))
        }
        _ => None,
    }
    .unzip();
    let recording = recording.unwrap_or_else(|| record(&[Time::ZERO..=Time::MAX]).0);
    let traffic =
        run.map(|run| Traffic::of(&trial.plan, &run.request_results(&trial.plan))).unwrap_or_default();
    let mut incident = survey.into_incident(traffic, messages, excerpts);
    if !can_probe {
        incident.remarks.push(format!("A run on {engine} shows no states, clocks or milestones."));
    } else if is_disturbed.get() {
        incident
            .remarks
            .push("States are missing, because printing them with `Debug` changes the run.".to_owned());
    }
    incident.remarks.extend(
        milestone_panic.map(|text| format!("Milestones are missing, because the code panicked: {text}.")),
    );
    Ok((recording, incident))
}

/// The states in these times, unless reading them changes the run. `places` has the index in the whole trace of
/// each record that the page shows. Emitted events are not in the digest, so it also compares the `verdicts` of the monitors.
fn states_on(
    trial: &Trial,
    report: &Report,
    verdicts: &[Verdict],
    spans: &[Span],
    places: &[usize],
) -> Option<Snapshots> {
    let snapshots = match spans == [Time::ZERO..=Time::MAX] {
        true => Snapshots::of_run(report),
        false => Snapshots::of_excerpts(report, trial.plan.cluster.len(), places.len() as u64),
    };
    let (States { mut snapshots, .. }, run) = observe(trial, States::new(snapshots, spans), States::note);
    for state in &mut snapshots.states {
        state.after = places.partition_point(|&place| place < state.after);
    }
    let (digest, own) = run.map_or((Digest::NONE, Vec::new()), |run| (run.digest, run.verdicts));
    (digest == report.digest && own.iter().map(Verdict::check).eq(verdicts.iter().map(Verdict::check)))
        .then_some(snapshots)
}

/// When nodes were up and down. Applications also report each new role as an event: `is leader`.
fn role_changes(trial: &Trial, records: &[Record]) -> Vec<RoleChange> {
    let mut roles = trial.system.roles();
    roles.extend([Role::MEMBER, Role::LEADER, Role::FOLLOWER, Role::CANDIDATE, Role::STOPPED]);
    let changes = records.iter().filter_map(|record| {
        let address = record.address.filter(|address| address.node().is_some())?;
        let role = match record.kind {
            Kind::Start => Some("up"),
            Kind::Crash => None,
            Kind::Event => {
                let name = record.text.strip_prefix("is ")?;
                Some(roles.iter().find(|role| role.0 == name).map_or("up", |role| role.0))
            }
            _ => return None,
        };
        Some(RoleChange { at: record.at, address, role })
    });
    changes.collect()
}
