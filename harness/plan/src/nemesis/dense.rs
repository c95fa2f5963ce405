//! The faults of a dense storm. Most deep bugs need several faults within one timeout of the system, or one at a certain step.
//!
//! A seed takes a few kinds. Faults of each follow each other after a few timers of the system, last about as long as one, and often wait
//! for an event of a node. Restarts can be faster than a message. Other kinds are mild, and last for the whole storm.

use stormglass_core::disk::CrashLoss;
use stormglass_core::random::{Draws, Purpose, Ratio, Seed};
use stormglass_core::time::Duration;

use super::targets::adapt_targets;
use super::{DrawnFault, FaultSource, fault_id, knob};
use crate::fault::{Delay, Duplicate, Fault, Hold, Loss, Release, Strength, Target};
use crate::kind::{Family, Kind};
use crate::latency::Latency;
use crate::plan::{PlannedFault, Timeline};
use crate::random::{self, log_uniform, log_uniform_span, weighted};
use crate::trigger::{NodeEvent, Trigger};

/// The largest number of faults of one kind.
const FAULTS_MAX: u64 = 60;

pub(super) fn draw(source: &FaultSource<'_>, kinds: &[Kind]) -> Vec<DrawnFault> {
    let mut faults = Vec::new();
    for kind in draw_kinds(kinds, source.seed) {
        add_series(source, kind, &mut faults);
    }
    faults.extend(kinds.iter().filter_map(|&kind| background(source, kind)));
    faults
}

/// The kinds that take a node away are in most seeds, and about two of all others. There is at least one.
fn draw_kinds(kinds: &[Kind], seed: Seed) -> Vec<Kind> {
    let percent = |kind: Kind| match kind {
        Kind::Crash => knob("crash", 70),
        Kind::Isolate => knob("isolate", 55),
        Kind::Partition | Kind::Pause | Kind::StallDisk => knob("second", 25),
        _ => (knob("others", 250) / kinds.len() as u64).min(50),
    };
    let number = |kind: Kind| random::draws(seed, Purpose::Nemesis, kind.name()).below(100);
    let mut drawn: Vec<Kind> = kinds.iter().copied().filter(|&kind| number(kind) < percent(kind)).collect();
    if drawn.is_empty() {
        drawn.extend(kinds.iter().copied().min_by_key(|&kind| number(kind)));
    }
    drawn
}

/// Adds the faults of one kind. They share their pace, their event and whether they are brief.
fn add_series(source: &FaultSource<'_>, kind: Kind, faults: &mut Vec<DrawnFault>) {
    let Timeline { warm_up, heal, .. } = source.timeline;
    let (span, timer) = (heal.since(warm_up), source.storm.timer);
    let cause = random::cause(source.seed, Purpose::Nemesis, kind.name());
    let mut draws = Draws::new(cause.child(0), Purpose::Nemesis);
    let shortest = (span / FAULTS_MAX).max(timer * knob("gapmin", 50) / 100);
    let gap = log_uniform_span(&mut draws, shortest.min(span / 4), (span / knob("fewest", 6)).max(shortest));
    let event = draw_event(kind, &mut draws);
    let aimed = *weighted(&mut draws, &[(knob("aim0", 2) as u32, 0), (knob("aim1", 1) as u32, 50), (knob("aim2", 1) as u32, 100)]);
    let brief = match kind {
        Kind::Crash => *weighted(&mut draws, &[(knob("brief0", 1) as u32, 0), (1, 50), (knob("brief2", 1) as u32, 100)]),
        _ => 0,
    };
    let strength = Strength::new(draws.between(2, 4));
    let mut from = warm_up;
    for number in 1..=FAULTS_MAX {
        let mut draws = Draws::new(cause.child(number), Purpose::Nemesis);
        let at = from + (gap / 500 * draws.below(1_000)).min(span / 2).rounded();
        if at >= heal {
            return;
        }
        let lasts = match kind.lasts() {
            None => Duration::ZERO,
            Some(_) if draws.below(100) < brief => {
                log_uniform_span(&mut draws, Duration::from_micros(100), Duration::from_millis(20))
            }
            Some(_) => log_uniform_span(&mut draws, timer * knob("lastmin", 50) / 100, timer * knob("lastmax", 400) / 100).min(span / 3),
        };
        let until = (at + lasts).min(heal);
        let mut inject = kind.draw(&source.context(strength), &mut draws);
        adapt_targets(&mut inject, source.participants, &mut draws);
        let trigger = event.filter(|_| draws.below(100) < aimed).map(|event| aim(&mut inject, event, &mut draws));
        let planned = PlannedFault { id: fault_id(kind, number), at, until, operations: 0, inject };
        faults.push(DrawnFault { planned, trigger });
        from = until;
    }
}

/// The event that the faults of a kind follow in this seed.
fn draw_event(kind: Kind, draws: &mut Draws) -> Option<NodeEvent> {
    let events = [
        (knob("unusual", 3) as u32, NodeEvent::UnusualMessage),
        (knob("role", 3) as u32, NodeEvent::RoleChange),
        (knob("write", 1) as u32, NodeEvent::UnsyncedWrite),
        (knob("reply", 1) as u32, NodeEvent::Reply),
        (knob("restart", 1) as u32, NodeEvent::Restart),
    ];
    let event = *weighted(draws, &events);
    (kind.family() != Family::Load).then_some(event)
}

/// Makes a fault wait for an event. Most such faults hit the node of the event.
fn aim(fault: &mut Fault, event: NodeEvent, draws: &mut Draws) -> Trigger {
    if draws.below(100) < knob("own", 75)
        && let Some(target) = fault.targets_mut().into_iter().find(|target| is_one_node(target))
    {
        *target = Target::One;
    }
    if let Fault::Crash(crash) = fault {
        crash.after_effects = None;
        if draws.below(2) == 0 {
            crash.unsynced = CrashLoss::Everything;
        }
    }
    Trigger::event(event, log_uniform(draws, 1, knob("nth", 8)) as u32)
}

const fn is_one_node(target: &Target) -> bool {
    matches!(target, Target::Leader | Target::Follower | Target::One)
}

/// A mild fault of all links that lasts for the whole storm. Late and repeated messages meet nodes that have moved on.
fn background(source: &FaultSource<'_>, kind: Kind) -> Option<DrawnFault> {
    let cause = random::cause(source.seed, Purpose::Nemesis, kind.name());
    let mut draws = Draws::new(cause.child(FAULTS_MAX + 1), Purpose::Nemesis);
    let (from, to) = (Target::All, Target::All);
    let rate = Ratio::from_percent(log_uniform(&mut draws, 1, knob("rate", 20)) as u32);
    let (percent, inject) = match kind {
        Kind::Delay => {
            let timer = source.storm.timer;
            let max = log_uniform_span(&mut draws, timer, timer * knob("late", 6)).rounded();
            let add = Latency::Uniform { min: Duration::ZERO, max };
            (knob("delay", 60), Fault::Delay(Delay { add, rate, from, to }))
        }
        Kind::Hold if source.participants.leaders => {
            (knob("hold", 15), Fault::Hold(Hold { rate, until: Release::Leader, from, to }))
        }
        Kind::Duplicate => (knob("dup", 30), Fault::Duplicate(Duplicate { rate, from, to })),
        Kind::Loss => (knob("loss", 20), Fault::Loss(Loss { rate, from, to })),
        _ => return None,
    };
    let Timeline { warm_up, heal, .. } = source.timeline;
    let id = fault_id(kind, FAULTS_MAX + 1);
    let planned = PlannedFault { id, at: warm_up, until: heal, operations: 0, inject };
    (draws.below(100) < percent).then(|| planned.into())
}
