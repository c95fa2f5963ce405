//! Writes that the service lacked while the node that had acknowledged them was away. They count as lost, even if they return with that node.

use std::collections::{BTreeMap, BTreeSet};

use stormglass_core::coverage::Coverage;
use stormglass_core::history::OperationId;
use stormglass_core::op::kv::KvRet;
use stormglass_core::time::{Duration, Time};
use stormglass_core::tolerance::Impact;
use stormglass_core::verdict::Verdict;
use stormglass_plan::plan::Plan;
use stormglass_subject::judge::AVAILABILITY;
use stormglass_subject::{AnySystem, FinishedRun};

use crate::prepared::Outline;

/// Writes that were on their way have arrived after this time, or after half of a shorter absence.
const ON_THEIR_WAY: Duration = Duration::from_secs(1);

/// The lost writes that reads reveal: at the end of the run, and during each absence of nodes.
pub(crate) fn revealed(
    subject: &dyn AnySystem,
    plan: &Plan,
    run: &FinishedRun,
    outline: &Outline,
) -> BTreeSet<OperationId> {
    let mut lost = subject.lost_writes(&*run.history, plan.timeline.settle);
    for injected in run.injected_faults.iter().filter(|_| subject.finds_losses()) {
        let absence = plan.disturbance(injected);
        if !matches!(absence.impact, Impact::Down | Impact::Unreachable) || absence.fault.nodes.is_empty() {
            continue;
        }
        let (from, until) = (injected.at, injected.until.unwrap_or(run.stats.ended));
        let reads = from + ON_THEIR_WAY.min(until.since(from) / 2)..until;
        lost.extend(subject.writes_missing_in(&*run.history, reads).into_iter().filter(|&id| {
            let write = outline.operation(id);
            write.completed.is_some_and(|completed| completed.at <= from)
                && write.server.is_none_or(|server| absence.fault.nodes.contains(&server))
        }));
    }
    lost
}

/// What a bound on losses cannot see, if the system reports none: the keys that were written again after a fault, before anybody read them.
/// Returns their count, and a doubt if some writes are `lost`, and the loss of those keys' writes would exceed a bound.
pub(crate) fn hidden(
    subject: &dyn AnySystem,
    plan: &Plan,
    run: &FinishedRun,
    lost: &BTreeSet<OperationId>,
) -> Option<(Coverage, Verdict)> {
    let bounds = plan.availability.as_ref().filter(|it| it.rpo.is_some() || it.lost_writes.is_some())?;
    let history = subject.key_values(&*run.history)?;
    if history.reported_losses().is_some() {
        return None;
    }
    let succeeded =
        || history.operations().iter().filter_map(|it| Some((it, *it.outcome.ok()?, it.completed?.at)));
    let is_write = |ret| matches!(ret, KvRet::Written | KvRet::Swapped(true));
    let (mut keys, mut verdict) = (Coverage::new("keys read after a fault", 0, 0), Verdict::Ok);
    let absences = run.injected_faults.iter().map(|injected| plan.disturbance(injected));
    for absence in absences
        .filter(|it| matches!(it.impact, Impact::Down | Impact::Unreachable) && !it.fault.nodes.is_empty())
    {
        let from = absence.fault.at;
        let mut is_read: BTreeMap<u64, bool> = BTreeMap::new();
        for (it, ret, _) in succeeded().filter(|&(_, ret, at)| at > from && ret != KvRet::Swapped(false)) {
            is_read.entry(it.op.key()).or_insert(!is_write(ret));
        }
        is_read.values().for_each(|&is_read| _ = keys.count(is_read));
        let times = lost.iter().filter_map(|&id| Some(history.operation(id).completed?.at));
        let seen: Vec<Time> = times.filter(|&at| at <= from).collect();
        let Some(&first) = seen.iter().min() else { continue };
        let writes = || succeeded().filter(|&(_, ret, at)| is_write(ret) && at <= from);
        let is_shown = |key| is_read.get(&key) == Some(&true);
        // The loss began after the latest write that reads show to be kept.
        let kept = writes().filter(|&(it, _, at)| at < first && is_shown(it.op.key())).map(|it| it.2).max();
        let unseen = writes().filter(|&(it, _, at)| Some(at) > kept && !is_shown(it.op.key()));
        let all: Vec<Time> = unseen.map(|it| it.2).chain(seen.iter().copied()).collect();
        let period = all.iter().max()?.since(*all.iter().min()?);
        let most = bounds.lost_writes.filter(|&most| all.len() as u64 > most).map(|most| most.to_string());
        let longest = bounds.rpo.filter(|&most| period > most).map(|most| format!("{most} of writes"));
        if let Some(bound) = most.or(longest).filter(|_| all.len() > seen.len()) {
            let why = format!(
                "reads reveal {} lost writes before the {} at {from}, and show nothing about {} others, so more than {bound} may be lost; \
                 read more often, or use more keys",
                seen.len(),
                absence.fault.kind,
                all.len() - seen.len()
            );
            verdict = Verdict::unknown(AVAILABILITY.name, why);
        }
    }
    Some((keys, verdict))
}
