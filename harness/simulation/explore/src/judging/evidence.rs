//! Records what a judged run has shown about each claim of its scenario.

mod objectives;

use stormglass_availability::LeadershipChange;
use stormglass_core::counts::Counts;
use stormglass_core::coverage::Coverage;
use stormglass_core::evidence::{Finding, Topic};
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_plan::kind::Kind;
use stormglass_subject::incidents::{Incident, incidents};
use stormglass_subject::judge::RECOVERS;
use stormglass_subject::missing_writes::count_reads;
use stormglass_subject::recovers::errors;
use stormglass_subject::service_counts::{SERVICE_CHECKS, SERVICE_JOBS, SERVICE_MEMBERS};
use stormglass_subject::{EVERY_KIND, FinishedRun};

use super::{JudgedRun, VACUITY};
use crate::prepare::Trial;
pub use objectives::each_bound;

/// The claim that clients send requests. Every run has evidence about it, except in the results of earlier releases.
pub const REQUESTS: &str = "requests";
/// The kind of the operations that only tell a client what to do. Such a client counts its requests itself.
pub const NO_REQUEST: &str = "step";
/// The claim that a role moves to another node.
pub const FAILOVER: &str = "failover";
/// The check whose rules are claims of their own.
pub const ASSERTIONS: &str = "assertions";

/// Adds the evidence to the counts of the run. Its verdicts are those that count. A failure that `is_accepted` explains what the run lacks.
pub(crate) fn record(trial: &Trial, judged: &mut JudgedRun, is_accepted: bool) {
    let JudgedRun { run, outline, verdicts, streams, .. } = &*judged;
    let (incidents, mut counts) = (incidents(&trial.plan, run), Counts::default());
    let requests = outline.operations().iter().filter(|it| it.op != NO_REQUEST).count();
    if trial.setup.subject.workload.is_some() {
        Topic::Run.claim(REQUESTS, &mut counts).judged(requests, "requests");
    }
    objectives::record(trial, judged, &incidents, &mut counts);
    if let Some(streams) = streams {
        let is_steady = trial.setup.written.has_steady_workload;
        let failure = failure_of(&[RECOVERS.name, EVERY_KIND], verdicts).map(|it| (it, trial.own_seed().0));
        streams.add_evidence(&|check| trial.is_enabled(check), is_steady, failure, &mut counts);
    }
    if let Some(unread) = meaning_of_unread_keys(trial, judged) {
        count_reads(&trial.missing_writes(run, outline), unread, &mut counts);
    }
    count_failovers(trial, run, &incidents, &mut counts);
    count_missed_crashes(trial, run, &mut counts);
    for violation in verdicts.iter().filter_map(Verdict::violation).filter(|it| it.check == ASSERTIONS) {
        if let Some(rule) = &violation.details.rule {
            Topic::Assertion.claim(rule, &mut counts).add(Finding::Violated, trial.own_seed().0, "");
        }
    }
    trial.setup.written.notes.iter().for_each(|note| note.clone().add_unless(false, &mut counts));
    if trial.is_enabled(RECOVERS.name) && trial.setup.subject.has_requests {
        // Only a test has no other place for what its clients see during the faults.
        let is_test = trial.plan.system == "sim" || trial.plan.params.contains_key("test");
        errors::count(outline, if is_test { Time::ZERO } else { trial.plan.timeline.settle }, &mut counts);
    }
    count_services(trial, judged, &mut counts);
    let own = &mut judged.run.counts;
    own.evidence.retain(|(it, _)| it.topic != Topic::Assertion || trial.is_enabled(ASSERTIONS));
    own.add(&counts);
    if is_accepted || judged.expected_loss.is_some() {
        own.evidence
            .iter_mut()
            .filter(|(it, _)| it.finding == Finding::Lacking)
            .for_each(|(it, _)| it.finding = Finding::Exempt);
    }
}

/// The worst verdict of these checks.
fn failure_of(checks: &[&str], verdicts: &[Verdict]) -> Option<Finding> {
    let failed = verdicts.iter().filter(|it| checks.contains(&it.check()));
    Some(if failed.map(|it| it.violation().is_some()).max()? {
        Finding::Violated
    } else {
        Finding::Undecided
    })
}

/// Replaces the counts of services with evidence. The verdicts say what it means that a member is not ready.
fn count_services(trial: &Trial, judged: &mut JudgedRun, counts: &mut Counts) {
    let failure = failure_of(&SERVICE_CHECKS, &judged.verdicts);
    let is_claimed = trial.is_enabled(SERVICE_CHECKS[0]);
    let of_services =
        |(_, cases): &mut (String, Coverage)| [SERVICE_MEMBERS, SERVICE_JOBS].contains(&cases.of);
    for (service, Coverage { of, judged, excused, .. }) in judged.run.counts.cases.extract_if(.., of_services)
    {
        let mut claim = Topic::Service.claim(&service, counts);
        let others = if of == SERVICE_JOBS { "jobs not finished" } else { "members not ready at the end" };
        claim.judged(judged as usize, of);
        match failure.filter(|_| excused > 0) {
            Some(failure) => claim.add(failure, trial.own_seed().0, ""),
            None if is_claimed => claim.lacking(excused as usize, others),
            None => claim.exempt(excused as usize, others),
        };
    }
}

/// Whether monitors have counted cases in a run that no other check has seen yet.
pub(super) fn has_monitors(run: &FinishedRun) -> bool {
    let of_kernel = [Coverage::NEMESIS, stormglass_plan::change::CHECK];
    run.counts.cases.iter().any(|(check, _)| !of_kernel.contains(&&check[..]))
}

/// `None` unless the scenario claims that writes are kept, and reads are evidence for that.
fn meaning_of_unread_keys(trial: &Trial, judged: &JudgedRun) -> Option<Finding> {
    let is_bounded =
        trial.plan.availability.as_ref().is_some_and(|it| it.rpo.is_some() || it.lost_writes.is_some());
    let has_judge =
        || trial.setup.subject.judges.iter().any(|judge| *judge != VACUITY && trial.is_enabled(judge));
    match () {
        () if judged.outline.reported_losses().is_some() => None,
        () if is_bounded => Some(Finding::Lacking),
        () if judged.has_monitors => (trial.setup.is_drill && has_judge()).then_some(Finding::Exempt),
        () => has_judge().then_some(Finding::Lacking),
    }
}

/// Counts how often another node became the leader after the first incident.
fn count_failovers(trial: &Trial, run: &FinishedRun, incidents: &[Incident], counts: &mut Counts) {
    let leaders = Vec::from_iter(run.leadership.iter().filter_map(|it| match it.what {
        LeadershipChange::BecameLeader(node) => Some((it.at, node)),
        LeadershipChange::SuspectedLoss(_) | LeadershipChange::SteppedDown(_) => None,
    }));
    if !leaders.is_empty() && trial.plan.cluster.nodes().len() > 1 {
        let is_disturbed = |at| incidents.first().is_some_and(|it| it.span.start <= at);
        let moves = leaders.windows(2).filter(|pair| pair[0].1 != pair[1].1 && is_disturbed(pair[1].0));
        Topic::Failover.claim(FAILOVER, counts).judged(moves.count(), "changes of the leader");
    }
}

/// A crash that waits for a point has a target, also if that point never comes.
fn count_missed_crashes(trial: &Trial, run: &FinishedRun, counts: &mut Counts) {
    for injected in run.injected_faults.iter().filter(|it| !it.on.is_empty() && trial.setup.is_drill) {
        let fault = &trial.plan.faults[injected.fault];
        if let (Some(index), Kind::Crash | Kind::CrashAtPoint | Kind::CrashInRecovery) =
            (fault.timed(), fault.inject.kind())
        {
            Topic::Fault.claim(&format!("fault[{index}]"), counts).judged_or(
                injected.effect.downs as usize,
                "crashes",
                "crashes that never came",
            );
        }
    }
}
