//! Chains of faults for real programs. Each fault waits for what the one before it causes.
//!
//! A minute buys thousands of runs of a state machine, and their faults meet by chance. It buys about twenty runs of a real cluster.

use stormglass_core::disk::CrashLoss;
use stormglass_core::random::{Draws, Purpose};
use stormglass_core::time::Duration;

use super::targets::adapt_targets;
use super::{FAULTS_MAX, FaultSource, dense, fault_id};
use crate::fault::{Fault, Strength, Target};
use crate::kind::Kind;
use crate::plan::{PlannedFault, Timeline};
use crate::random::{self, log_uniform, log_uniform_span, weighted};
use crate::trigger::{NodeEvent, Trigger};

const FIRST: [(u32, Kind); 9] = [
    (5, Kind::FailSyncOnce),
    (1, Kind::FailSync),
    (1, Kind::FullDisk),
    (3, Kind::SlowDisk),
    (1, Kind::StallDisk),
    (4, Kind::Crash),
    (3, Kind::Isolate),
    (1, Kind::Partition),
    (1, Kind::Pause),
];
const LATER: [(u32, Kind); 5] =
    [(7, Kind::Crash), (2, Kind::Isolate), (1, Kind::Partition), (1, Kind::Pause), (1, Kind::FailSyncOnce)];
const MOST_CHAINS: u64 = 6;
const MOST_LINKS: u64 = 3;

/// A third of the seeds have only chains, a third only dense faults, and a third both.
pub(super) fn with_dense(source: &FaultSource<'_>, kinds: &[Kind]) -> Vec<PlannedFault> {
    let draws = &mut random::draws(source.seed, Purpose::Nemesis, "chains");
    let (third, mut faults) = (draws.below(3), Vec::new());
    for chain in (0..draws.between(2, MOST_CHAINS)).filter(|_| third < 2) {
        add_chain(source, kinds, chain, &mut faults);
    }
    if third > 0 || faults.is_empty() {
        faults.extend(dense::draw(source, kinds));
    }
    faults
}

fn add_chain(source: &FaultSource<'_>, kinds: &[Kind], chain: u64, faults: &mut Vec<PlannedFault>) {
    let cause = random::cause(source.seed, Purpose::Nemesis, "chains").child(chain);
    let draws = &mut Draws::new(cause, Purpose::Nemesis);
    let Timeline { warm_up, chaos, heal, .. } = source.timeline;
    let timer = draws.pick(&source.storm.timers).copied().unwrap_or(source.storm.timer);
    let mut at = warm_up + (chaos.since(warm_up) / 1_000 * draws.below(800)).rounded();
    let event = dense::draw_event(source.participants, draws);
    let mut after = (draws.below(3) == 0).then(|| Trigger::event(event, log_uniform(draws, 1, 8) as u32));
    for link in 0..draws.between(2, MOST_LINKS) {
        let mut weights = if link == 0 { FIRST.to_vec() } else { LATER.to_vec() };
        weights.retain(|(_, kind)| kinds.contains(kind));
        if weights.is_empty() || at >= heal {
            return;
        }
        let kind = *weighted(draws, &weights);
        let mut inject = kind.draw(&source.context(Strength::new(4)), draws);
        adapt_targets(&mut inject, source.participants, draws);
        aim(&mut inject, after.is_some(), draws);
        let until = (at + log_uniform_span(draws, timer / 2, timer * 3).rounded()).min(heal);
        let id = fault_id(kind, FAULTS_MAX * 6 + chain * MOST_LINKS + link);
        faults.push(PlannedFault { after: after.clone(), ..PlannedFault::new(id, at, until, inject) });
        // The next fault must not take an event that comes before this one can begin.
        if let Some(Trigger::Event { delay, .. }) = after {
            at += delay;
        }
        let longest = (timer * 4).max(Duration::from_millis(2));
        let delay = log_uniform_span(draws, Duration::from_millis(1), longest).rounded();
        after = Some(consequence(kind, source, draws).delayed(delay * u64::from(draws.below(3) > 0)));
    }
}

/// Most faults that wait hit the node of their event. A loss of power may hit all.
fn aim(fault: &mut Fault, waits: bool, draws: &mut Draws) {
    if waits && draws.below(4) > 0 {
        fault.targets_mut().into_iter().for_each(|target| *target = Target::One);
    }
    if let Fault::Crash(crash) = fault {
        crash.after_effects = None;
        if waits && draws.below(2) == 0 {
            crash.unsynced = CrashLoss::Everything;
            if draws.below(3) == 0 {
                crash.target = Target::All;
            }
        }
    }
}

/// An event that a fault of this kind causes, or makes dangerous.
fn consequence(kind: Kind, source: &FaultSource<'_>, draws: &mut Draws) -> Trigger {
    use NodeEvent::{FailedSync, Rename, Reply, Restart, RoleChange, Sync, UnusualLine};
    let takeover = if source.participants.leaders { RoleChange } else { UnusualLine };
    let (events, most): (&[NodeEvent], u64) = match kind {
        Kind::FailSyncOnce | Kind::FailSync => (&[FailedSync], 1),
        Kind::FullDisk => (&[UnusualLine], 4),
        Kind::SlowDisk | Kind::StallDisk => (&[Reply, Reply, Rename, Sync], 8),
        Kind::Crash if draws.below(2) == 0 => (&[Restart], 1),
        _ => (&[takeover], 4),
    };
    let event = events[draws.below(events.len() as u64) as usize];
    Trigger::event(event, draws.between(1, most) as u32)
}
