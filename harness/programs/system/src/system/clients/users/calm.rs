//! Judges what needs no fault: whether the requests of the users work at all, and whether they reach the stack.

use stormglass_core::time::Time;
use stormglass_files::programs::rehearsed::Untested;

use super::findings::{Findings, check};
use super::traffic::Traffic;
use super::visits::{Step, Visit, Visits};

/// Reports a request that has failed in a run without faults.
pub(super) fn report(visit: &Visit, visits: &Visits, evidence: Vec<String>, findings: &mut Findings) {
    let ((all, failed), error) =
        (visits.count(&visit.kind, Time::ZERO), visit.error.as_deref().unwrap_or_default());
    let rule = format!("{} fails without any fault", visit.title());
    let summary = format!("{rule}: {error}, in {failed} of its {all} requests");
    match visit.doubt() {
        Some(doubt) => findings.undecided(check::WORKS, format!("{summary}; {doubt}")),
        None => findings.violated(check::WORKS, rule, summary, evidence),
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

/// Reports what the rehearsal could not exercise.
pub(super) fn judge_reach(step: &Step<'_>, findings: &mut Findings) {
    match Vec::from_iter(step.rehearsed.untested.iter().map(why_untested)) {
        all if all.is_empty() => findings.judged(check::EXERCISED, 1),
        all => findings.undecided(check::EXERCISED, all.join("; also, ")),
    }
}

/// A sentence with its remedy.
pub(crate) fn why_untested(untested: &Untested) -> String {
    const REQUESTS: &str =
        "write real requests under `requests`, with a token under `headers` if they need one";
    match untested {
        Untested::AllRefused => format!("each request of the users is refused; {REQUESTS}"),
        Untested::OnlyEntries => {
            format!("no request of the users reaches a service behind the published ports; {REQUESTS}")
        }
        Untested::Database(service) => format!(
            "`{service}` takes no markers, so its lost writes are unknown; write its login, or `kind: none`, under `databases.{service}`"
        ),
        Untested::EarlySuite(service) => {
            format!("`{service}` has ended before the first fault; if it runs tests, add `--test {service}`")
        }
    }
}
