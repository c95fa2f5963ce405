//! Records a run on another engine than the kernel. Such a run cannot be paused, so everything is read from its trace.

use std::sync::Arc;

use stormglass_core::system::Role;
use stormglass_core::time::Time;
use stormglass_core::trace::{Kind, Record, Trace};
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;

use super::excerpts::Moments;
use super::survey::Survey;
use super::{Recording, RoleChange, SHORT, Span, members, recorded_faults, recorded_operations};
use crate::incident::{Incident, Messages, Traffic};
use crate::panics::catch_panic;
use crate::prepared::PreparedCase;
use crate::sweep::run_catching_panics;
use crate::timeline::Tidier;

impl PreparedCase {
    pub(super) fn recorded_on(
        &self,
        engine: &str,
        plan: &Arc<Plan>,
        messages: Messages,
    ) -> Result<(Recording, Incident), Problem> {
        let mut report = run_catching_panics(self, plan.seed, Tracing::On)?;
        let mut tidier = Tidier::new(&*self.subject);
        let records = report.trace.take().unwrap_or_default().records;
        let records: Vec<Record> = records.into_iter().filter_map(|record| tidier.shown(record)).collect();
        // A report has no history. It already contains the panic, if there is one.
        let run = catch_panic(|| self.system.run_on(engine, plan, Tracing::Off)).ok();
        let record = |spans: &[Span]| {
            let shown = records.iter().filter(|record| spans.iter().any(|span| span.contains(&record.at)));
            let operations = run.iter().flat_map(|run| recorded_operations(&*run.history, &report, spans));
            let recording = Recording {
                report: report.clone(),
                trace: Trace { records: shown.cloned().collect() },
                members: members(plan),
                phases: plan.timeline,
                faults: run.iter().flat_map(|run| recorded_faults(plan, &run.injected_faults)).collect(),
                operations: operations.collect(),
                role_changes: self.role_changes(&records),
                clocks: Vec::new(),
                states: Vec::new(),
                every: 1,
            };
            (recording, spans.iter().map(|span| *span.start()..=plan.timeline.end.min(*span.end())).collect())
        };
        let survey = Survey::of_records(&records);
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
        let traffic = run.map(|run| Traffic::of(plan, &run.request_results(plan))).unwrap_or_default();
        let mut incident = survey.into_incident(traffic, messages, excerpts);
        incident.remarks.push(format!("A run on {engine} shows no states, clocks or milestones."));
        Ok((recording, incident))
    }

    /// When nodes were up and down. Applications also report each new role as an event: `is leader`.
    fn role_changes(&self, records: &[Record]) -> Vec<RoleChange> {
        let mut roles = self.system.roles().unwrap_or_default();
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
}
