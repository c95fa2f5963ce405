//! Gives the faults of a candidate targets and triggers with which they hit the same moment in another schedule.

use stormglass_core::disk::CrashLoss;
use stormglass_core::time::{Duration, Time};
use stormglass_kernel::Answer;
use stormglass_plan::fault::{Crash, CrashAtPoint, Fault, Target};
use stormglass_plan::kind::Family;
use stormglass_plan::plan::{Plan, PlannedFault};
use stormglass_plan::trigger::{NodeEvent, Trigger};

use super::{Element, Selection, Sketch, Style};
use crate::explain::shrink::costly::observed::Observed;
use crate::explain::shrink::costly::timing::stops_nodes;

/// A fault is anchored to an answer if it began at most this long after it: a fault that stops a node, and a fault of the network.
const NODE_DELAY: Duration = Duration::from_secs(1);
const NETWORK_DELAY: Duration = Duration::from_millis(20);

/// An event may come this much earlier in another run.
const EVENT_LEAD: Duration = Duration::from_millis(300);

impl Sketch {
    /// A candidate whose trigger fits what this run of it has shown. `None` if it has shown nothing new.
    pub(in crate::explain::shrink::costly) fn aimed_again(
        &self,
        candidate: &Plan,
        run: &Observed,
    ) -> Option<Plan> {
        let mut plan = candidate.clone();
        for (index, fault) in candidate.faults.iter().enumerate() {
            let Some(Trigger::Answer { operation, .. }) = fault.after else {
                continue;
            };
            let Some(answer) = run.answers.get(&operation) else {
                // If the fault has begun and there is no answer, it has come too early. A run in which it never begins shows the answer.
                if run.faults.contains_key(&fault.id) {
                    plan.faults[index].after = Some(Trigger::answer(operation, u32::MAX));
                }
                continue;
            };
            plan.faults[index].after = Some(Trigger::answer(operation, answer.message));
            let hit_sender = |nodes: &[_], answer: &Answer| nodes == [answer.from];
            let did = self
                .begun(fault.id)
                .zip(self.answer(operation))
                .is_some_and(|(begun, old)| hit_sender(&begun.nodes, old));
            let does = run.faults.get(&fault.id).is_none_or(|begun| hit_sender(&begun.nodes, answer));
            if did && !does {
                set_target(&mut plan.faults[index].inject, Target::Nodes(vec![answer.from]));
            }
        }
        (plan != *candidate).then_some(plan)
    }

    /// The fault with this id, if it is to keep waiting for its event. A rare event marks its moment better than a time does. Other faults
    /// may have caused earlier ones, so it waits for the first since shortly before that moment.
    pub(super) fn waiting_again(&self, id: u64, style: Style, kept: &Selection) -> Option<PlannedFault> {
        let mut planned = self.waiting.iter().find(|planned| planned.id == id)?.clone();
        let (lasts, begun) = (planned.until.since(planned.at), self.begun(id)?);
        let Some(Trigger::Event { kind, nth, delay, .. }) = &mut planned.after else { return None };
        let is_rare = !matches!(
            kind,
            NodeEvent::Reply | NodeEvent::Sync | NodeEvent::UnsyncedWrite | NodeEvent::UnusualLine
        );
        let has_all = self.faults().iter().all(|fault| kept.contains(&Element::Fault(fault.id)));
        if *nth > 1 && !has_all || !is_rare || style == Style::Faithful && !has_all {
            return None;
        }
        if *nth == 1 {
            let happened = begun.at.since(Time::ZERO).saturating_sub(*delay + EVENT_LEAD);
            planned.at = planned.at.max(Time::ZERO + happened);
        }
        planned.until = planned.at + lasts;
        Some(planned)
    }

    /// Replaces a target that is drawn at random by the nodes that it meant, or by the leader.
    pub(super) fn aim(&self, fault: &mut PlannedFault, style: Style) {
        let Some(begun) = self.begun(fault.id).filter(|begun| !begun.nodes.is_empty()) else { return };
        let named = Target::Nodes(begun.nodes.clone());
        let target = match (fault.inject.targets().first(), style) {
            (None | Some(Target::All | Target::Clients(_)), _) => return,
            _ if matches!(fault.inject, Fault::StaleClient(_)) => return,
            (_, Style::Robust) if begun.hit_leader && self.pinned.cluster.nodes().len() > 1 => Target::Leader,
            (Some(Target::Follower | Target::Role(_) | Target::Listed(_)), Style::Robust) => return,
            _ => named,
        };
        set_target(&mut fault.inject, target);
    }

    /// The faults of a candidate that wait for an answer, by index: those that already did, or else the one that began soonest after
    /// an answer.
    pub(super) fn anchors(&self, plan: &Plan, style: Style) -> Vec<(usize, &Answer)> {
        let answers = plan.operations.iter().filter_map(|operation| self.answer(operation.id));
        let pairs = answers.flat_map(|answer| (0..plan.faults.len()).map(move |index| (index, answer)));
        let (anchored, others): (Vec<_>, Vec<_>) = pairs.partition(|&(index, answer)| {
            let pinned = self.pinned.faults.iter().find(|fault| fault.id == plan.faults[index].id);
            pinned.and_then(|fault| fault.after.as_ref()?.operation()) == Some(answer.operation)
        });
        if !anchored.is_empty() || style == Style::Faithful {
            return anchored;
        }
        let rank = |&(index, answer): &(usize, &Answer)| {
            let PlannedFault { at, inject, .. } = &plan.faults[index];
            let longest = match inject.kind().family() {
                _ if stops_nodes(inject) => NODE_DELAY,
                Family::Network | Family::Region => NETWORK_DELAY,
                _ => return None,
            };
            let is_conflicting = self.is_conflicting(answer.operation);
            let longest = if is_conflicting { longest } else { NETWORK_DELAY };
            (answer.sent <= *at && at.since(answer.sent) <= longest)
                .then(|| (!is_conflicting, at.since(answer.sent)))
        };
        Vec::from_iter(others.into_iter().filter(|pair| rank(pair).is_some()).min_by_key(rank))
    }
}

/// Makes the fault with this index wait for an answer.
pub(super) fn anchor(plan: &mut Plan, index: usize, answer: &Answer, style: Style) {
    let Some(operation) = plan.operations.iter().find(|operation| operation.id == answer.operation) else {
        return;
    };
    let fault = &mut plan.faults[index];
    // A node is down for as long as before. Any other fault ends when it did before.
    let begins = if stops_nodes(&fault.inject) { fault.at } else { answer.sent };
    (fault.at, fault.until) = (operation.at, operation.at + fault.until.since(begins.min(fault.until)));
    let crash = match &fault.inject {
        Fault::Crash(Crash { target, unsynced, .. })
        | Fault::CrashAtPoint(CrashAtPoint { target, unsynced, .. }) => Some((target, *unsynced)),
        Fault::CrashInRecovery(it) if style == Style::Robust => {
            Some((&it.target, it.first_unsynced.unwrap_or(it.unsynced)))
        }
        _ => None,
    };
    if let Some((target, unsynced)) = crash {
        // Which sectors survive would be a matter of chance.
        let unsynced =
            if style == Style::Robust && unsynced.is_power_loss() { CrashLoss::Everything } else { unsynced };
        fault.inject = Crash { target: target.clone(), after_effects: None, unsynced }.into();
    }
    fault.after = Some(Trigger::answer(answer.operation, answer.message));
}

pub(super) fn event_of(fault: &PlannedFault) -> Option<NodeEvent> {
    fault.after.as_ref()?.node_event()
}

fn set_target(fault: &mut Fault, target: Target) {
    if let Some(first) = fault.targets_mut().into_iter().next() {
        *first = target;
    }
}
