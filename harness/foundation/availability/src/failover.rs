//! Failovers: how long until the loss of a leader was detected, until clients were served again, and which writes
//! were lost.
//!
//! ```text
//!      last ack that was lost    leader lost     detected     new leader   first success
//! ──────────────┼─────────────────────┼──────────────┼─────────────┼──────────────┼──▶
//!               ├───────── RPO ───────┤              ╎                            ╎
//!                                     ├─ detection ──┤                            ╎
//!                                     ├──────────────────── RTO ──────────────────┤
//! ```
//!
//! RTO and RPO are defined as in disaster recovery (ISO 22300). Here they are measured values.

use stormglass_core::history::OperationId;
use stormglass_core::id::NodeId;
use stormglass_core::numbered::sort_by_key;
use stormglass_core::time::{Duration, Time};

use super::cluster_events::{Cause, ClusterEvents, LeadershipChange};
use super::demand::Demand;
use super::sample::Sample;
use super::settings::MeasurementSettings;

/// A change of leader, or the loss of a leader without a successor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failover {
    /// The old leader.
    pub from: NodeId,
    /// The new leader; `None` if there was none.
    pub to: Option<NodeId>,
    /// The cause: the latest downtime of the old leader, else the latest fault that affected it during its term.
    /// `None` if there was none, for example after a planned change.
    pub cause: Option<Cause>,
    /// When the leader was lost: when the cause began, else when the new leader was elected.
    pub lost: Time,
    /// When the new leader was elected.
    pub elected: Option<Time>,
    /// The time from the loss until another node detected it; `None` if that was not recorded.
    pub detection: Option<Duration>,
    /// The time from the loss until clients were served again.
    pub rto: Rto,
    /// The age, at the loss, of the oldest acknowledged write that was lost; zero if none was.
    pub rpo: Duration,
    /// The acknowledged writes that were lost.
    pub lost_writes: Vec<OperationId>,
}

/// A measured recovery time. It is a range, because without requests the exact moment of recovery is unknown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rto {
    /// The time after the loss in which requests certainly failed.
    pub at_least: Duration,
    /// The time from the loss to the first success; `None` if there was none.
    pub at_most: Option<Duration>,
}

/// All failovers in order of their losses, and the lost writes that no failover explains.
pub(super) fn failovers(
    samples: &[Sample],
    demand: &Demand,
    events: &ClusterEvents,
    settings: &MeasurementSettings,
) -> (Vec<Failover>, Vec<OperationId>) {
    let mut failovers: Vec<Failover> = changes(events)
        .into_iter()
        .map(|change| Failover {
            from: change.from,
            to: change.to.map(|(_, node)| node),
            cause: change.cause,
            lost: change.lost,
            elected: change.to.map(|(at, _)| at),
            detection: detected(events, &change).map(|at| at.since(change.lost)),
            rto: recovery(samples, demand, settings, &change),
            rpo: Duration::ZERO,
            lost_writes: Vec::new(),
        })
        .collect();
    sort_by_key(&mut failovers, |failover| failover.lost);
    let mut unexplained = Vec::new();
    for sample in samples {
        let Some(id) = sample.id.filter(|id| events.lost.contains(id)) else { continue };
        // A write that was not acknowledged may be lost.
        let Some(acknowledged) = sample.served() else { continue };
        // The old leader may acknowledge writes until the new one is elected. These are lost with it, too.
        let explains = |failover: &&mut Failover| acknowledged <= failover.elected.unwrap_or(Time::MAX);
        match failovers.iter_mut().find(explains) {
            Some(failover) => {
                failover.rpo = failover.rpo.max(failover.lost.since(acknowledged));
                failover.lost_writes.push(id);
            }
            None => unexplained.push(id),
        }
    }
    (failovers, unexplained)
}

/// The time from each loss of a leader to the next election, or to the `end` of the run, with its cause.
///
/// A leader may lead on during a fault. If a write was sent and succeeded in that time, some node still led: the fault was
/// harmless, or the system has several leaders.
pub(super) fn times_without_leader(
    failovers: &[Failover],
    samples: &[Sample],
    end: Time,
) -> Vec<(Cause, Duration)> {
    let times = failovers.iter().filter_map(|failover| {
        let (cause, until) = (failover.cause?, failover.elected.unwrap_or(end));
        let later = &samples[samples.partition_point(|sample| sample.due < failover.lost)..];
        let had_leader = later.iter().take_while(|sample| sample.due < until).any(|sample| {
            sample.served().is_some_and(|at| at < until) && !["read", "use"].contains(&&sample.label.kind[..])
        });
        (!had_leader).then(|| (cause, until.since(failover.lost)))
    });
    times.collect()
}

/// The end of a leader's term.
struct LeaderChange {
    from: NodeId,
    to: Option<(Time, NodeId)>,
    cause: Option<Cause>,
    lost: Time,
}

fn changes(events: &ClusterEvents) -> Vec<LeaderChange> {
    let begun = |lead: &super::cluster_events::Leadership| match lead.what {
        LeadershipChange::BecameLeader(node) => Some((lead.at, node)),
        LeadershipChange::SuspectedLoss(_) | LeadershipChange::SteppedDown(_) => None,
    };
    let mut terms: Vec<(Time, NodeId)> = events.leadership.iter().filter_map(begun).collect();
    sort_by_key(&mut terms, |&(at, _)| at);
    let change = |(index, &(since, from)): (usize, &(Time, NodeId))| {
        let to = terms.get(index + 1).copied();
        let cause = cause_of_loss(events, from, since, to);
        let lost = cause.map(|cause| events.span(cause).0).or(to.map(|(at, _)| at))?;
        // The same leader was elected again without a cause: this is a new term, not a failover.
        let again = cause.is_none() && to.is_some_and(|(_, node)| node == from);
        (!again).then_some(LeaderChange { from, to, cause, lost })
    };
    terms.iter().enumerate().filter_map(change).collect()
}

/// The cause that ended the term of `node`, which began at `since`.
fn cause_of_loss(
    events: &ClusterEvents,
    node: NodeId,
    since: Time,
    to: Option<(Time, NodeId)>,
) -> Option<Cause> {
    let until = to.map_or(Time::MAX, |(at, _)| at);
    let in_term = |cause: &Cause| (since..=until).contains(&events.span(*cause).0);
    let latest = |causes: &mut dyn Iterator<Item = Cause>| {
        causes.filter(in_term).max_by_key(|&cause| events.span(cause).0)
    };
    let downs = (0..events.downs.len()).filter(|&index| events.downs[index].node == node).map(Cause::Down);
    let down = latest(&mut { downs });
    let faults = (0..events.faults.len()).filter(|&index| events.faults[index].nodes.contains(&node));
    match (down, to) {
        // Prefer the fault that took the node down: its name tells more.
        (Some(down), _) => {
            let began = events.span(down).0;
            faults.map(Cause::Fault).find(|&fault| events.span(fault).0 == began).or(Some(down))
        }
        // Not every fault ends a term: only a successor shows that it did.
        (None, Some(_)) => latest(&mut faults.map(Cause::Fault)),
        (None, None) => None,
    }
}

/// When another node first detected the loss.
fn detected(events: &ClusterEvents, change: &LeaderChange) -> Option<Time> {
    let until = change.to.map_or(Time::MAX, |(at, _)| at);
    let suspicion = |lead: &super::cluster_events::Leadership| match lead.what {
        LeadershipChange::SuspectedLoss(by)
            if by != change.from && (change.lost..=until).contains(&lead.at) =>
        {
            Some(lead.at)
        }
        _ => None,
    };
    events.leadership.iter().filter_map(suspicion).min()
}

fn recovery(
    samples: &[Sample],
    demand: &Demand,
    settings: &MeasurementSettings,
    change: &LeaderChange,
) -> Rto {
    let restored = match change.to {
        Some((elected, _)) => demand.served.iter().copied().find(|&at| at >= elected),
        // Without a successor, only a request sent after the loss shows that the system recovered.
        None => samples.iter().filter(|sample| sample.due >= change.lost).filter_map(Sample::served).min(),
    };
    let demand_spans =
        |at: Time| demand.demand_spans.iter().find(|span| (span.from..=span.until).contains(&at));
    let seen_since = match restored {
        None => Time::MAX,
        Some(at) => {
            let since = demand_spans(at).map_or(at, |span| span.from);
            // Requests were sent during the whole time, or failed for a while before the success. So the recovery
            // time is exact.
            if since <= change.lost || at.since(since) >= settings.shortest {
                let exact = at.since(change.lost);
                return Rto { at_least: exact, at_most: Some(exact) };
            }
            since
        }
    };
    let before = demand.demand_spans.iter().rev().find(|span| span.until < seen_since);
    Rto {
        at_least: before.map_or(Duration::ZERO, |span| span.until.since(change.lost)),
        at_most: restored.map(|at| at.since(change.lost)),
    }
}
