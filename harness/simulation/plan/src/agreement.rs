//! How long the runs of two plans are the same.

use stormglass_core::time::Time;

use crate::plan::{Plan, PlannedFault, Timeline};
use crate::points::follows_steps;
use crate::trigger::NodeEvent;

impl Plan {
    /// The first time at which a run of `other` can differ from a run of this plan; [`Time::MAX`] if it never can. Before this time, a run
    /// of this plan can continue with `other`.
    ///
    /// Faults and operations matter from their own times on, and phases from their ends on. The seed, the network and the disks matter from the
    /// end of the boot on. All else matters from the start, and so does a fault that waits for a kind of event which this plan does not watch.
    #[must_use]
    pub fn agrees_until(&self, other: &Plan) -> Time {
        // Every field is named, so that a new one is not forgotten.
        let Plan {
            scenario: _,
            system,
            bug,
            engine,
            seed,
            boot,
            params,
            buggify,
            quiet_end,
            changes,
            cluster,
            topology,
            timeline,
            network,
            disk,
            wire,
            budget,
            availability,
            outages: _,
            checks,
            expect: _,
            limits,
            faults,
            operations,
            order,
            waits,
            names,
            script,
        } = other;
        let is_same_world = (boot, wire, budget, limits)
            == (&self.boot, &self.wire, &self.budget, &self.limits)
            && (system, bug, engine, params) == (&self.system, &self.bug, &self.engine, &self.params)
            && (cluster, topology) == (&self.cluster, &self.topology)
            && (buggify, changes, checks, availability)
                == (&self.buggify, &self.changes, &self.checks, &self.availability);

        // The turns of a change depend on the phases.
        if !is_same_world
            || script.is_some() != self.script.is_some()
            || WATCHED.iter().any(|watches| watches(other) && !watches(self))
            || (*timeline != self.timeline && !changes.steps.is_empty())
        {
            return Time::ZERO;
        }
        let mut until = first_difference(&self.faults, faults, |fault| fault.at)
            .min(first_difference(&self.operations, operations, |operation| operation.at))
            .min(first_difference(&ends(self.timeline), &ends(*timeline), |end| *end));
        if (seed, network, disk) != (&self.seed, &self.network, &self.disk) {
            // What a fault can excuse depends on the network of the plan.
            let first_fault = faults.first().map_or(Time::MAX, |fault| fault.at);
            until = until.min(first_fault).min(boot.as_ref().map_or(Time::ZERO, |boot| boot.until));
        }
        if *order != self.order {
            let differs = |pair: &&[u64; 2]| order.contains(pair) != self.order.contains(pair);
            let waiting: Vec<u64> =
                order.iter().chain(&self.order).filter(differs).map(|pair| pair[1]).collect();
            until =
                operations.iter().find(|it| waiting.contains(&it.id)).map_or(until, |it| until.min(it.at));
        }
        if *waits != self.waits {
            let differing = operations.iter().find(|it| waits.get(&it.id) != self.waits.get(&it.id));
            until = differing.map_or(until, |it| until.min(it.at));
        }
        if *names != self.names {
            until = faults.first().map_or(until, |fault| until.min(fault.at));
        }
        // From its start on, a script changes the plan of its run.
        if script.is_some() {
            until = until.min(timeline.warm_up);
        }
        if *quiet_end != self.quiet_end {
            until = until.min(timeline.heal);
        }
        // The end of a fault that has waited is scheduled when it begins, for the end of all faults at the latest.
        let waits = |fault: &&PlannedFault| fault.after.is_some() || fault.inject.waits_for_leader();
        match faults.iter().filter(|_| timeline.heal != self.timeline.heal).find(waits) {
            Some(fault) => until.min(fault.at),
            None => until,
        }
    }
}

/// What a run records from its start, and only if its plan needs it.
const WATCHED: [fn(&Plan) -> bool; 3] = [
    follows_steps,
    |plan| follows_steps(plan) || plan.triggers().next().is_some(),
    |plan| plan.triggers().any(|trigger| trigger.node_event() == Some(NodeEvent::UnusualMessage)),
];

const fn ends(Timeline { warm_up, chaos, heal, settle, end }: Timeline) -> [Time; 5] {
    [warm_up, chaos, heal, settle, end]
}

/// The earliest time of an item from the first place on at which two lists differ.
fn first_difference<T: PartialEq>(one: &[T], other: &[T], at: fn(&T) -> Time) -> Time {
    let mut same = 0;
    while same < one.len().min(other.len()) && one[same] == other[same] {
        same += 1;
    }
    one.get(same).map_or(Time::MAX, at).min(other.get(same).map_or(Time::MAX, at))
}
