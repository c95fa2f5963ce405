//! What really happened to the operations and faults of a plan in one run.

use stormglass_availability::LeadershipChange;
use stormglass_core::id::NodeId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_core::verdict::Violation;
use stormglass_kernel::{Answer, Preempted};
use stormglass_plan::engine::InjectedFault;
use stormglass_plan::fault::Fault;
use stormglass_plan::plan::Plan;
use stormglass_subject::FinishedRun;

use crate::judging::JudgedRun;

/// One run. Operations and faults have their ids in the plan.
#[derive(Clone, Debug)]
pub(crate) struct Observed {
    /// When each operation was invoked.
    pub(super) invoked: SortedMap<u64, Time>,
    /// When those completed that did, and whether they succeeded.
    pub(super) completed: SortedMap<u64, (Time, bool)>,
    /// When the first operation succeeded. The system may need this long to start.
    pub(super) first_success: Option<Time>,
    /// The answers to the operations that succeeded.
    pub(super) answers: SortedMap<u64, Answer>,
    pub(super) preemptions: Vec<Preempted>,
    /// Conflicting operations, each with an operation that wrote what it returned.
    pub(super) sources: Vec<(u64, u64)>,
    /// The faults that began.
    pub(super) faults: SortedMap<u64, ObservedFault>,
}

#[derive(Clone, Debug)]
pub(super) struct ObservedFault {
    pub(super) at: Time,
    /// The nodes that it affected.
    pub(super) nodes: Vec<NodeId>,
    /// Whether that is only the node that had become leader last.
    pub(super) hit_leader: bool,
    /// When it first stopped one of them.
    pub(super) crashed: Option<Time>,
    /// Whether it has ended without any effect.
    pub(super) was_idle: bool,
}

impl Observed {
    /// `ids` has the id in the plan for each operation of the history.
    pub(crate) fn new(
        plan: &Plan,
        judged: &JudgedRun,
        ids: &[Option<u64>],
        (answers, preemptions): (&[Answer], Vec<Preempted>),
        violation: Option<&Violation>,
    ) -> Observed {
        let (run, operations) = (&judged.run, judged.outline.operations());
        let invoked =
            operations.iter().zip(ids).filter_map(|(operation, &id)| Some((id?, operation.invoked.at)));
        let completed = operations.iter().zip(ids).filter_map(|(operation, &id)| {
            Some((id?, (operation.completed?.at, operation.outcome.ok().is_some())))
        });
        let successes =
            operations.iter().filter_map(|operation| operation.outcome.ok().and(operation.completed));
        let conflicting = violation.iter().flat_map(|violation| &violation.operations);
        let sources = conflicting
            .flat_map(|&reader| run.history.sources(reader).into_iter().map(move |writer| (reader, writer)));
        let fault = |injected: &InjectedFault| {
            (plan.faults[injected.fault].id, ObservedFault::new(plan, run, injected))
        };
        Observed {
            invoked: invoked.collect(),
            completed: completed.collect(),
            first_success: successes.map(|completed| completed.at).min(),
            answers: answers.iter().map(|&answer| (answer.operation, answer)).collect(),
            preemptions,
            sources: sources.filter_map(|(reader, writer)| ids[reader.0].zip(ids[writer.0])).collect(),
            faults: run.injected_faults.iter().map(fault).collect(),
        }
    }
}

impl ObservedFault {
    fn new(plan: &Plan, run: &FinishedRun, injected: &InjectedFault) -> ObservedFault {
        let nodes: Vec<NodeId> =
            injected.on.iter().filter_map(|&host| plan.cluster.address_at(host).node()).collect();
        let mut earlier = run.leadership.iter().rev().filter(|change| change.at <= injected.at);
        let leader = earlier.find_map(|change| match change.what {
            LeadershipChange::BecameLeader(node) => Some(node),
            LeadershipChange::SuspectedLoss(_) | LeadershipChange::SteppedDown(_) => None,
        });
        let mut downs = run.downs.iter().filter(|_| injected.effect.downs > 0);
        let down = downs.find(|down| down.from >= injected.at && nodes.contains(&down.node));
        // Some effects are counted only when a fault ends. A paused program misses its own timers, which no count shows.
        let is_counted =
            injected.until.is_some() && !matches!(plan.faults[injected.fault].inject, Fault::Pause(_));
        ObservedFault {
            at: injected.at,
            hit_leader: leader.is_some_and(|leader| nodes == [leader]),
            crashed: down.map(|down| down.from),
            was_idle: is_counted && injected.effect.is_none(),
            nodes,
        }
    }
}
