//! Writes that the service lacked while the node that had acknowledged them was away. They count as lost, even if they return with that node.

use std::collections::BTreeSet;
use std::ops::Range;

use crate::judge::AVAILABILITY;
use crate::{AnySystem, ConfiguredSystem, FinishedRun, due_operations};
use stormglass_core::counts::Counts;
use stormglass_core::coverage::Coverage;
use stormglass_core::evidence::{Finding, Topic};
use stormglass_core::history::OperationId;
use stormglass_core::numbered::NumberMap;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};
use stormglass_core::tolerance::Impact;
use stormglass_core::verdict::Verdict;
use stormglass_plan::plan::Plan;

use crate::history::Outline;
use crate::incidents::{Incident, Origin, incidents};
use crate::replaced_leaders::{is_replaced, lost_to_service, replaced_leaders};

/// Writes that were on their way have arrived after this time, or after half of a shorter absence.
const ON_THEIR_WAY: Duration = Duration::from_secs(1);

/// A run in which writes may be missing.
pub struct MissingWrites<'r> {
    /// The system.
    pub subject: &'r AnySystem,
    pub system: &'r dyn ConfiguredSystem,
    /// The plan.
    pub plan: &'r Plan,
    /// The run.
    pub run: &'r FinishedRun,
    /// Its history.
    pub outline: &'r Outline,
    /// From when faults have destroyed more data than the system is meant for. Its own report of losses may be incomplete then.
    pub destroyed: Option<Time>,
}

/// A successful read or write of a key.
struct Access {
    key: u64,
    is_write: bool,
    /// Whether its result shows what the key held before.
    is_read: bool,
    sent: Time,
    at: Time,
}

impl MissingWrites<'_> {
    /// The lost writes that reads reveal: at the end of the run, during each absence of nodes, and after one that may have destroyed data.
    #[must_use]
    pub fn revealed(&self) -> BTreeSet<OperationId> {
        let MissingWrites { subject, system, plan, run, outline, .. } = *self;
        let mut lost = lost_to_service(
            system,
            (&*run.history, outline),
            plan.timeline.settle,
            (&run.leadership, &run.downs),
        );
        let replaced = replaced_leaders(&run.leadership, &run.downs);
        for absence in self.absences().filter(|it| subject.finds_losses && !it.nodes.is_empty()) {
            let (from, until) = (absence.span.start, absence.span.end);
            let end = if self.is_destroyed(&absence) { Time::MAX } else { until };
            let counts = |server, at| at < end && !is_replaced(&replaced, server, at);
            let settled = from + ON_THEIR_WAY.min(until.since(from) / 2);
            lost.extend(system.lost_writes_by(&*run.history, settled, &counts).into_iter().filter(|&id| {
                let write = outline.operation(id);
                write.completed.is_some_and(|completed| completed.at <= from)
                    && write.server.is_none_or(|server| absence.nodes.contains(&server))
            }));
        }
        lost
    }

    /// What a bound on losses cannot see, unless the system reports all: the keys that were written again after a fault, before anybody read
    /// them. Returns their count, and a doubt if writes are or must be lost, and the loss of those keys' writes would exceed a bound.
    #[must_use]
    pub fn hidden(&self, revealed: &BTreeSet<OperationId>) -> Option<(Coverage, Verdict)> {
        let bounds =
            self.plan.availability.as_ref().filter(|it| it.rpo.is_some() || it.lost_writes.is_some())?;
        let reported = self.outline.reported_losses();
        let reported: Option<BTreeSet<_>> = reported.map(|all| all.iter().flatten().map(|it| it.1).collect());
        if reported.is_some() && self.destroyed.is_none() {
            return None;
        }
        let reported = reported.unwrap_or_default();
        let (is_trusted, lost) =
            (!reported.is_empty() && revealed.is_subset(&reported), revealed | &reported);
        let lost =
            Vec::from_iter(lost.iter().filter_map(|&id| Some(self.outline.operation(id).completed?.at)));
        let (accesses, mut since) = (self.accesses()?, Time::ZERO);
        let (mut keys, mut verdict) = (Coverage::new("keys read after a fault", 0, 0), Verdict::Ok);
        for absence in self.absences().chain(self.unexplained(&lost)) {
            // A report that reads confirm settles the losses that it names, but not a later one about which it is silent.
            let settled =
                if is_trusted { std::mem::replace(&mut since, absence.span.start) } else { Time::ZERO };
            let is_open = |at: Time| settled < at && at <= absence.span.start;
            if is_trusted && (!self.is_destroyed(&absence) || lost.iter().any(|&at| is_open(at))) {
                continue;
            }
            let from = absence.span.start;
            let mut is_read: NumberMap<bool> = NumberMap::new();
            for access in accesses.iter().filter(|it| it.at > from) {
                is_read.get_or_insert(access.key, !access.is_write);
            }
            is_read.values().for_each(|&is_read| _ = keys.count(is_read));
            let mut seen: Vec<Time> = lost.iter().copied().filter(|&at| is_open(at)).collect();
            seen.sort_unstable();
            let is_blind = self.is_destroyed(&absence) && !is_read.values().any(|&is_read| is_read);
            let Some(first) = seen.first().copied().or(is_blind.then_some(from)) else { continue };
            let writes = || accesses.iter().filter(|it| it.is_write && is_open(it.at));
            let is_shown = |it: &Access| is_read.get(it.key) == Some(&true);
            // The loss began after the latest write that reads show to be kept.
            let kept = writes().filter(|it| it.at < first && is_shown(it)).map(|it| it.at).max();
            let unseen = writes().filter(|it| Some(it.at) > kept && !is_shown(it)).map(|it| it.at);
            let unseen = unseen.filter(|at| seen.binary_search(at).is_err());
            let all: Vec<Time> = unseen.chain(seen.iter().copied()).collect();
            let period = all.iter().max().zip(all.iter().min()).map(|(last, &first)| last.since(first));
            let most =
                bounds.lost_writes.filter(|&most| all.len() as u64 > most).map(|most| most.to_string());
            let longest =
                bounds.rpo.filter(|&most| period > Some(most)).map(|most| format!("{most} of writes"));
            if let Some(bound) = most.or(longest).filter(|_| all.len() > seen.len()) {
                let why = format!(
                    "reads reveal {} lost writes before the {} at {from}, and show nothing about {} others, so more than {bound} may be lost; \
                     read more often, or use more keys",
                    seen.len(),
                    absence.kind,
                    all.len() - seen.len()
                );
                verdict = Verdict::unknown(AVAILABILITY.name, why);
            }
        }
        (!is_trusted || !verdict.is_ok()).then_some((keys, verdict))
    }

    fn absences(&self) -> impl Iterator<Item = Incident> {
        incidents(self.plan, self.run).into_iter().filter(|it| {
            matches!(it.origin, Origin::Step(_))
                || matches!(it.impact, Impact::Down | Impact::Unreachable) && !it.nodes.is_empty()
        })
    }

    /// A loss that no absence follows, as when a program restarts by itself. `lost` are the times of the lost writes.
    fn unexplained(&self, lost: &[Time]) -> Option<Incident> {
        let at = lost
            .iter()
            .copied()
            .max()
            .filter(|&at| self.absences().all(|it| it.span.end + ON_THEIR_WAY < at))?;
        Some(Incident {
            origin: Origin::Drawn,
            kind: "loss",
            span: at..at,
            impact: Impact::Other,
            nodes: Vec::new(),
        })
    }

    /// Whether the nodes may have returned without their data.
    fn is_destroyed(&self, absence: &Incident) -> bool {
        absence.impact == Impact::Down && self.destroyed.is_some_and(|at| at <= absence.span.start)
    }

    /// `None` unless the workload has keys. If the results have a type of the system, then every compare-and-set counts as a write.
    fn accesses(&self) -> Option<Vec<Access>> {
        let access = |op: &KvOp, sent, at| Access {
            sent,
            key: op.key(),
            is_write: !matches!(op, KvOp::Read { .. }),
            is_read: !matches!(op, KvOp::Write { .. }),
            at,
        };
        if let Some(history) = (self.subject.key_values)(&*self.run.history) {
            let succeeded = history.operations().iter();
            let succeeded =
                succeeded.filter(|it| it.outcome.ok().is_some_and(|&it| it != KvRet::Swapped(false)));
            return succeeded.map(|it| Some(access(&it.op, it.invoked.at, it.completed?.at))).collect();
        }
        let mut sent = due_operations(self.plan, self.outline, self.run.stats.ended);
        stormglass_core::numbered::sort_by_key(&mut sent, |&(_, id)| id);
        let succeeded = sent.into_iter().filter_map(|(planned, id)| {
            let operation = self.outline.operation(id?);
            Some((planned, operation.invoked.at, operation.outcome.ok().and(operation.completed)?.at))
        });
        succeeded.map(|(planned, sent, at)| Some(access(planned.op.downcast()?, sent, at))).collect()
    }
}

/// Adds the evidence that losses would have been noticed: the keys that were read after an absence, before they were written again.
pub fn count_reads(writes: &MissingWrites<'_>, if_unread: Finding, run: &mut Counts) {
    let Some(mut accesses) = writes.accesses().filter(|all| !all.is_empty()) else { return };
    stormglass_core::numbered::sort_by_number(&mut accesses, |it| it.at.as_nanos());
    let mut keys: NumberMap<Vec<Access>> = NumberMap::new();
    for access in accesses {
        let own = keys.get_or_insert(access.key, Vec::new());
        // Until its first write, a key has nothing to lose.
        if access.is_write || !own.is_empty() {
            own.push(access);
        }
    }
    let mut counts: SortedMap<String, [usize; 2]> = SortedMap::new();
    let mut seen = Vec::new();
    for absence in writes.absences() {
        // What the first one loses, the reads after a later one cannot show.
        let is_repeated = matches!(absence.origin, Origin::Written(_)) && seen.contains(&absence.origin);
        let origin = format!("{}{}", absence.origin, if is_repeated { " again" } else { "" });
        seen.extend((!seen.contains(&absence.origin)).then(|| absence.origin.clone()));
        let Range { start, end } = absence.span;
        // If other nodes have served in the meantime, the return of an empty one can lose their writes too.
        let has_served = || keys.values().flatten().any(|it| start < it.sent && it.at < end);
        let returns = absence.impact == Impact::Down && absence.origin != Origin::Drawn && has_served();
        for (moment, words) in [(start, "")].into_iter().chain(returns.then_some((end, "the end of "))) {
            let counts = counts.entry(format!("{words}{origin}")).or_default();
            for own in keys.values() {
                let (before, after) = own.split_at(own.partition_point(|it| it.at <= moment));
                let next = after.iter().find(|it| it.is_write || it.sent > moment);
                counts[usize::from(next.is_some_and(|it| it.is_read && it.sent > moment))] +=
                    usize::from(!before.is_empty());
            }
        }
    }
    for (origin, [unread, read]) in counts {
        let name = format!("reads after {origin}");
        let mut claim = Topic::Data.claim(&name, run);
        match (read, unread) {
            (0, 0) => claim.exempt(1, "runs without an earlier write"),
            _ => claim.judged(read, "keys that were written before").add(
                if_unread,
                unread as u64,
                "keys overwritten or never read",
            ),
        };
    }
}
