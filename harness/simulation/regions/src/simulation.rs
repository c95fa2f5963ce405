//! Simulates regions that fail and recover for thousands of virtual years in the kernel, to compare the availability
//! formulas with a measurement.
//!
//! A region is a node that does nothing. Its outages are crashes at times that a renewal process draws, and the result
//! is when the kernel saw the node down. The kernel's clock overflows after about five hundred years, so a long
//! simulation is split into runs of a century.

use std::sync::Arc;

use stormglass_availability::Down;
use stormglass_availability::model::Structure;
use stormglass_availability::probability::InvalidInput;
use stormglass_availability::renewal::{Outage, Renewal, SimulationResult, affordable, observe};
use stormglass_availability::span::Span;
use stormglass_core::cluster::Cluster;
use stormglass_core::context::Context;
use stormglass_core::disk::CrashLoss;
use stormglass_core::id::{Address, NodeId};
use stormglass_core::random::Seed;
use stormglass_core::system::{Client, Node, System};
use stormglass_core::time::Time;
use stormglass_kernel::Kernel;
use stormglass_plan::engine::{Engine, Tracing};
use stormglass_plan::fault::{Crash, Fault, Target};
use stormglass_plan::plan::{Limits, Plan, PlannedFault, Timeline};
use stormglass_plan::scenario::Budget;

use crate::system::Settings;

/// A region. It is either up or down.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Region;

impl<S: System> Node<S> for Region {
    fn on_start(&mut self, _cx: &mut Context<'_, S>) {}
    fn on_message(&mut self, _from: Address, _message: S::Message, _cx: &mut Context<'_, S>) {}
    fn on_timer(&mut self, _timer: S::Timer, _cx: &mut Context<'_, S>) {}
}

impl<S: System> Client<S> for Region {
    fn on_invoke(&mut self, _op: S::Op, _cx: &mut Context<'_, S>) {}
    fn on_message(&mut self, _from: Address, _message: S::Message, _cx: &mut Context<'_, S>) {}
}

/// The length of one run.
const CENTURY: Span = Span::from_years(100);

/// Simulates independent failures and recoveries of these regions for `observed` of virtual time.
///
/// # Errors
/// If there are no regions, the time is zero, the structure needs more regions than exist, or the simulation would need
/// hundreds of millions of events.
pub fn simulate(
    regions: &[Renewal],
    structure: Structure,
    seed: Seed,
    observed: Span,
) -> Result<SimulationResult, InvalidInput> {
    affordable(regions, observed)?;
    let mut outages: Vec<_> =
        (0..).zip(regions).map(|(index, region)| region.outages(seed, index).peekable()).collect();
    let mut seen: Vec<Vec<Outage>> = vec![Vec::new(); regions.len()];
    let mut begin = Span::ZERO;
    while begin < observed {
        let end = (begin + CENTURY).min(observed);
        let mut faults = Vec::new();
        for (index, outages) in outages.iter_mut().enumerate() {
            while let Some(&Outage { from, until }) = outages.peek() {
                if from >= end {
                    break;
                }
                faults.push(crash(index, within(from.max(begin), begin), within(until.min(end), begin)));
                // An outage that continues in the next century also begins that one.
                if until > end {
                    break;
                }
                outages.next();
            }
        }
        for Down { node, from, until } in run(faults, regions.len(), seed, within(end, begin)) {
            let at = |time: Time| begin + Span::from_nanos(time.as_nanos().into());
            let down = Outage { from: at(from), until: until.map_or(end, at) };
            let seen = &mut seen[node.0 as usize - 1];
            match seen.last_mut() {
                Some(last) if last.until == down.from => last.until = down.until,
                _ => seen.push(down),
            }
        }
        begin = end;
    }
    observe(seen.into_iter().map(Vec::into_iter).collect(), structure, observed)
}

/// Converts a time of the whole simulation to a time in the century that begins at `begin`.
fn within(at: Span, begin: Span) -> Time {
    let into = at.saturating_sub(begin).as_nanos();
    Time::from_nanos(u64::try_from(into).expect("a century is shorter than five hundred years"))
}

fn crash(index: usize, at: Time, until: Time) -> PlannedFault {
    let target = Target::Nodes(vec![NodeId(index as u32 + 1)]);
    let inject = Fault::Crash(Crash { target, after_effects: None, unsynced: CrashLoss::Nothing });
    PlannedFault { id: 0, at, until, operations: 0, after: None, ends_after: None, inject }
}

/// Runs one century, and returns when each node was down.
fn run(mut faults: Vec<PlannedFault>, nodes: usize, seed: Seed, end: Time) -> Vec<Down> {
    faults.sort_by_key(|fault| fault.at);
    for (id, fault) in (0..).zip(&mut faults) {
        fault.id = id;
    }
    let cluster = Cluster::dense(nodes as u32, 0);
    let plan = Plan {
        timeline: Timeline { warm_up: Time::ZERO, chaos: end, heal: end, settle: end, end },
        budget: Budget::Unlimited,
        limits: Limits { events: u64::MAX },
        faults,
        ..Plan::quiet(Settings::NAME, cluster, end.since(Time::ZERO), seed)
    };
    Kernel.run(&Settings::default(), &Arc::new(plan), Tracing::Off).downs
}

#[cfg(test)]
mod tests {
    use stormglass_availability::renewal;

    use super::*;

    /// The kernel sees exactly the outages that the renewal process drew, also across centuries.
    #[test]
    fn the_kernel_sees_every_outage_that_was_drawn() {
        let region = Renewal::new(Span::from_hours(24 * 365 * 30), Span::from_hours(24 * 365 * 5)).unwrap();
        let regions = [region; 3];
        for structure in [Structure::Parallel, Structure::Series] {
            let observed = Span::from_years(5_050);
            let expected = renewal::simulate(&regions, structure, Seed(3), observed).unwrap();
            assert_eq!(simulate(&regions, structure, Seed(3), observed).unwrap(), expected);
        }
    }
}
