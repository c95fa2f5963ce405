//! The checks that a run has tested something: faults meet clients, and every kind of operation works.

use std::collections::{BTreeMap, BTreeSet};

use stormglass_core::coverage::Coverage;
use stormglass_core::history::Outcome;
use stormglass_core::id::{ClientId, NodeId};
use stormglass_core::monitor::{Monitor, View};
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::{Verdict, Violation, ViolationDetails};

use stormglass_plan::workload::Operations;
use stormglass_subject::{EVERY_KIND, Judgement, WholeRun};

use super::refusals;
use super::system::CheckedSystem;
use crate::system::host::event::Event;
use crate::system::workloads::operation::Operation;

/// Counts the faults that began while all clients still waited for the nodes. They have tested nothing that clients see.
#[derive(Clone)]
pub(crate) struct FaultsMeetClients {
    began: Option<Time>,
    faults: Coverage,
}

impl FaultsMeetClients {
    pub(crate) const fn new() -> FaultsMeetClients {
        FaultsMeetClients { began: None, faults: Coverage::new("faults", 0, 0) }
    }
}

impl<S: CheckedSystem> Monitor<S> for FaultsMeetClients {
    fn name(&self) -> &'static str {
        "faults-meet-clients"
    }

    fn about(&self) -> &'static str {
        "faults begin after the clients have; earlier ones are counted as excused, and a longer `phases.warm-up` avoids them"
    }

    fn on_event(&mut self, _: Time, _: NodeId, _: &Event, _: &dyn View<S>) -> Verdict {
        Verdict::Ok
    }

    fn on_client_event(&mut self, at: Time, _: ClientId, event: &Event, _: &dyn View<S>) -> Verdict {
        if matches!(event, Event::Began) {
            self.began.get_or_insert(at);
        }
        Verdict::Ok
    }

    fn on_end(&mut self, _: Time, world: &dyn View<S>) -> Verdict {
        for fault in world.faults() {
            self.faults.count(self.began.is_some_and(|began| began <= fault.at));
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.faults)
    }
}

pub(super) const ABOUT_EVERY_KIND: &str =
    "after the faults, operations of each kind succeed again, and are not only refused";
/// Fewer failures of one kind can be chance.
const FAILURES: usize = 3;

/// A server that only reads, or only writes, has not recovered. If a kind has never succeeded, the run is undecided, with the most
/// frequent error as the reason.
pub(super) fn every_kind_recovers(run: &WholeRun<'_, impl CheckedSystem>) -> Judgement {
    let operations = run.history.operations();
    let kinds: BTreeSet<&str> = operations.iter().map(|operation| operation.op.kind()).collect();
    let refusals = refusals::needless(run.history);
    let judge = |kind: &str| {
        let of_kind = || operations.iter().filter(move |operation| operation.op.kind() == kind);
        let has_worked = of_kind().any(|operation| operation.outcome.ok().is_some());
        let mut errors: BTreeMap<&str, usize> = BTreeMap::new();
        let is_late = |completed: Time| !has_worked || completed >= run.plan.timeline.settle;
        for operation in of_kind().filter(|operation| operation.completed.is_some_and(|it| is_late(it.at))) {
            match &operation.outcome {
                Outcome::Ok(_) if let Some(why) = refusals.get(&operation.invoked.rank) => {
                    *errors.entry(why).or_default() += 1;
                }
                // Only a lock that is rightly refused shows that the service works: it knows the holder.
                Outcome::Ok(answer) if answer.is_refusal() && kind != "acquire" => {}
                Outcome::Ok(_) => return Verdict::Ok,
                Outcome::Fail(why) | Outcome::Info(why) => *errors.entry(why.as_str()).or_default() += 1,
            }
        }
        let count: usize = errors.values().sum();
        let Some((error, _)) = errors.into_iter().max_by_key(|&(_, times)| times) else { return Verdict::Ok };
        let usual = format!("the most frequent error: {error}");
        if !has_worked {
            return Verdict::unknown(EVERY_KIND, format!("no {kind} ever succeeded; {usual}"));
        }
        let summary = format!(
            "no fault was active, but none of the last {count} operations of the kind {kind} succeeded"
        );
        let violation =
            Violation { at: Some(run.ended), evidence: vec![usual], ..Violation::new(EVERY_KIND, summary) };
        let details = ViolationDetails::of_rule(format!("no {kind} succeeds"), &[]);
        if count < FAILURES { Verdict::Ok } else { details.attach(violation).into() }
    };
    let late =
        operations.iter().filter(|it| it.invoked.at >= run.plan.timeline.settle && it.completed.is_some());
    let late = Coverage::new("operations after the faults", late.count() as u64, 0);
    Judgement::new(kinds.into_iter().map(judge).fold(Verdict::Ok, Verdict::and).and(stuck_locks(run)), late)
}

/// Finds locks that stay refused while others work. Without a promise, the run is undecided, because a lease may outlast it.
fn stuck_locks(run: &WholeRun<'_, impl CheckedSystem>) -> Verdict {
    let (timeline, promise) = (run.plan.timeline, run.system.recovers_within(0, 0));
    let from = timeline.settle.max(timeline.heal + promise.unwrap_or_default());
    let operations = refusals::of_stuck_locks(run.history, timeline.heal, from);
    let summary = "no fault was active, but a lock that no client holds was refused until the end";
    match operations.last_chunk::<FAILURES>() {
        None => Verdict::Ok,
        Some(_) if promise.is_none() => Verdict::unknown(
            EVERY_KIND,
            format!("{summary}; if its lease is only long, lengthen `phases.settle`"),
        ),
        Some(last) => {
            let violation = Violation {
                at: Some(run.ended),
                operations: last.to_vec(),
                ..Violation::new(EVERY_KIND, summary)
            };
            ViolationDetails::of_rule("a lock stays refused", &[]).attach(violation).into()
        }
    }
}

pub(super) const FINAL_READS: &str = "final-reads";
pub(super) const ABOUT_FINAL_READS: &str =
    "reads succeed at the end; otherwise lost writes would go unnoticed, and the run is undecided";

const LONGER: &str = "; if the clients are only slow, lengthen `phases.finish`";
/// A read that began this shortly before the end has not failed. Each client can have one.
const ON_ITS_WAY: Duration = Duration::from_millis(250);

/// Only a read reveals a lost write. One that fails at the very end can be chance, if another has succeeded in the last phase.
pub(super) fn final_reads(run: &WholeRun<'_, impl CheckedSystem>) -> Verdict {
    let reads = run.history.operations().iter().filter(|operation| operation.op.kind() == "read");
    let (mut errors, read_is_open) =
        (Vec::new(), reads.clone().next_back().is_some_and(|it| it.completed.is_none()));
    let mut on_their_way = 0;
    for read in reads.rev() {
        on_their_way +=
            usize::from(read.completed.is_none() && run.ended.since(read.invoked.at) < ON_ITS_WAY);
        match &read.outcome {
            Outcome::Fail(why) | Outcome::Info(why) => errors.push(why.as_str()),
            Outcome::Ok(_) => {
                let since = read.invoked.at;
                let is_enough = since >= run.plan.timeline.settle
                    && errors.len() < FAILURES + on_their_way
                    && !lacks_exact_losses(run);
                let Some(error) = errors.first().filter(|_| !is_enough) else { return unread_keys(run) };
                let cure = if read_is_open { LONGER } else { "" };
                let reason = format!(
                    "no read succeeded after {since}, so later losses are unknown; the last error: {error}{cure}"
                );
                return Verdict::unknown(FINAL_READS, reason);
            }
        }
    }
    // If no read has ever succeeded, `every-kind-recovers` says so.
    Verdict::Ok
}

/// The plan reads each key in the last phase. Slow clients may not get that far.
fn unread_keys(run: &WholeRun<'_, impl CheckedSystem>) -> Verdict {
    let (settle, operations) = (run.plan.timeline.settle, run.history.operations());
    let key_of = |op: &Operation| if let &Operation::Read { key } = op { Some(key) } else { None };
    let planned = run.plan.operations.iter().filter(|planned| planned.at >= settle);
    let mut unread: BTreeSet<u64> =
        planned.filter(|it| it.op.kind() == "read").filter_map(|it| it.op.key()).collect();
    for read in operations.iter().filter(|it| it.invoked.at >= settle && it.outcome.ok().is_some()) {
        key_of(&read.op).map(|key| unread.remove(&key));
    }
    let is_lost = |op: &Operation| matches!(op, Operation::Write { key, .. } | Operation::Cas { key, .. } if unread.contains(key));
    match operations.iter().find(|it| it.outcome.ok().is_some() && is_lost(&it.op)) {
        Some(write) => Verdict::unknown(
            FINAL_READS,
            format!("no read of the last phase has shown whether `{}` is kept{LONGER}", write.op),
        ),
        None => Verdict::Ok,
    }
}

/// A bound on losses is about every write, so one client must end with a read that succeeds.
fn lacks_exact_losses(run: &WholeRun<'_, impl CheckedSystem>) -> bool {
    let is_bounded =
        run.plan.availability.as_ref().is_some_and(|it| it.rpo.is_some() || it.lost_writes.is_some());
    let last: BTreeMap<ClientId, _> = run.history.operations().iter().map(|one| (one.client, one)).collect();
    is_bounded && !last.values().any(|one| one.op.kind() == "read" && one.outcome.ok().is_some())
}
