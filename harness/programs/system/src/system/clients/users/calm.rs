//! Judges what needs no fault: whether the requests of the users work at all.

use stormglass_core::time::Time;

use super::findings::{Findings, check};
use super::traffic::Traffic;
use super::visits::short;
use super::visits::{Step, Visit, Visits};
use crate::system::host::calls::Call;

/// Reports a request that has failed in a run without faults.
pub(super) fn report(visit: &Visit, visits: &Visits, evidence: Vec<String>, findings: &mut Findings) {
    let ((all, failed), error) =
        (visits.count(&visit.kind, Time::ZERO), visit.error.as_deref().unwrap_or_default());
    let rule = format!("{} fails without any fault", visit.title());
    let summary = format!("{rule}: {error}, in {failed} of its {all} requests");
    match visit.doubt() {
        Some(doubt) => findings.undecided(check::WORKS, format!("{summary}; {doubt}")),
        None => findings.violated_by(check::WORKS, (rule, short(error).to_owned()), summary, evidence),
    }
}

/// Reports the guessed requests that still fail as they did in the rehearsal. In a storm, a fault may explain one that also succeeds.
pub(super) fn judge_broken(traffic: &Traffic, visits: &Visits, is_calm: bool, findings: &mut Findings) {
    findings.judged(check::WORKS, usize::from(visits.len() > 0));
    for (kind, (status, _)) in &traffic.broken {
        if is_calm || visits.first_success(kind).is_none() {
            let rule = format!("`{kind}` gets {status} without any fault");
            let help =
                "this request was guessed; if users never send it, list theirs under `requests`".to_owned();
            findings.violated(check::WORKS, rule.clone(), rule, vec![help]);
        }
    }
}

/// Doubts a stack in which no job gets done without any fault. A worker is a service that calls others, and that nothing calls.
pub(super) fn judge_jobs(traffic: &Traffic, calls: &[&Call], step: &Step<'_>, findings: &mut Findings) {
    let Some((title, field)) = traffic.waiting() else { return };
    let is_worker = |service: &&String| calls.iter().all(|it| step.member.service_of(it.callee) != *service);
    if let Some(worker) = step.rehearsed.callers.iter().map(|(service, _)| service).find(is_worker) {
        let help = format!("if `{worker}` should work on them, it does not");
        findings.undecided(
            check::WORKS,
            format!("by {field}, all that `{title}` has created is still waiting at the end; {help}"),
        );
    }
}
