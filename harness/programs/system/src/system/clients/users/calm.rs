//! Judges what needs no fault: whether the requests of the users work at all.

use stormglass_core::time::Time;

use super::findings::{Findings, check};
use super::traffic::Traffic;
use super::visits::short;
use super::visits::{Step, Visit, Visits};
use crate::system::host::calls::{Call, find};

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
    if let Some([pusher, worker]) =
        unserved_queue(calls).map(|calls| calls.map(|it| step.member.service_of(it.caller)))
    {
        let doubt = format!(
            "`{pusher}` adds to a list in Redis, and `{worker}` waits for jobs there and never gets one; they may use different keys"
        );
        findings.undecided(check::WORKS, doubt);
    }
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

/// A call that adds to a queue in Redis, and one that waits for a job, if none of those has got any.
fn unserved_queue<'c>(calls: &[&'c Call]) -> Option<[&'c Call; 2]> {
    const PUSHES: [&str; 3] = ["LPUSH", "RPUSH", "XADD"];
    const POPS: [&str; 5] = ["BLPOP", "BRPOP", "BRPOPLPUSH", "BLMOVE", "XREADGROUP"];
    let is_push = |call: &Call| {
        call.request.starts_with(b"*")
            && PUSHES.iter().any(|it| find(&call.request, format!("\n{it}\r").as_bytes()).is_some())
    };
    let is_empty = |call: &Call| {
        call.answer.is_empty() || [&b"*-1"[..], b"$-1", b"_"].iter().any(|it| call.answer.starts_with(it))
    };
    let pops = Vec::from_iter(calls.iter().filter(|it| POPS.contains(&&it.name[..])));
    let pop = **pops.first().filter(|_| pops.iter().all(|it| is_empty(it)))?;
    let push = calls.iter().find(|it| it.callee == pop.callee && it.caller != pop.caller && is_push(it))?;
    Some([push, pop])
}

#[cfg(test)]
mod tests {
    use stormglass_core::id::NodeId;

    use super::*;

    #[test]
    fn a_queue_is_unserved_until_a_worker_gets_a_job() {
        let call = |caller: u32, name: &str, answer: &str| Call {
            request: format!("*3\r\n$5\r\n{name}\r\n").into_bytes(),
            answer: answer.into(),
            ..Call::new((NodeId(caller).into(), NodeId(9).into()), 6379, name.to_owned(), Time::ZERO)
        };
        let (push, idle, served) = (call(1, "LPUSH", ":1"), call(2, "BRPOP", "*-1"), call(2, "BRPOP", "*2"));
        let cases = [&[&push, &idle][..], &[&push, &idle, &served], &[&push], &[&idle]];
        assert_eq!(cases.map(|it| unserved_queue(it).is_some()), [true, false, false, false]);
    }
}
