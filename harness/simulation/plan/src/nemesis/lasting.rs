//! The faults of a lasting storm: some nodes stay away while all else is well, so the system must recover without them.
//!
//! When all faults end at once, the nodes that return can repair what the others could not.

use stormglass_core::random::{Draws, Purpose};

use super::{FAULTS_MAX, FaultSource, dense, fault_id};
use crate::fault::{Direction, Fault, Strength, Target};
use crate::kind::Kind;
use crate::plan::{PlannedFault, Timeline};
use crate::random::{self, weighted};

/// One or two faults that begin at the end of the prelude, and last until all faults end.
pub(super) fn draw(source: &FaultSource<'_>, kinds: &[Kind]) -> Vec<PlannedFault> {
    let weights = [
        (6, Kind::Crash),
        (3, Kind::Isolate),
        (1, Kind::Pause),
        (1, Kind::StallDisk),
        (1, Kind::ClientDeath),
        (1, Kind::ZoneOutage),
        (1, Kind::RegionOutage),
        (1, Kind::WanCut),
    ];
    let weights: Vec<_> = weights.into_iter().filter(|(_, kind)| kinds.contains(kind)).collect();
    if weights.is_empty() {
        return Vec::new();
    }
    let Timeline { warm_up, heal, .. } = source.timeline;
    let at = warm_up + source.storm.prelude;
    let prelude = FaultSource { timeline: Timeline { chaos: at, heal: at, ..source.timeline }, ..*source };
    let mut faults = if source.storm.timers.is_empty() { Vec::new() } else { dense::draw(&prelude, kinds) };
    let cause = random::cause(source.seed, Purpose::Nemesis, "lasting");
    let count =
        if source.participants.nodes < 5 { 1 } else { Draws::new(cause, Purpose::Nemesis).between(1, 2) };
    for number in 1..=count {
        let draws = &mut Draws::new(cause.child(number), Purpose::Nemesis);
        let kind = *weighted(draws, &weights);
        let mut inject = kind.draw(&source.context(Strength::new(4)), draws);
        for target in inject.targets_mut() {
            *target = draw_target(source, draws);
        }
        match &mut inject {
            Fault::Isolate(isolate) => isolate.direction = Direction::Both,
            Fault::Crash(crash) => crash.after_effects = None,
            _ => {}
        }
        let id = fault_id(kind, FAULTS_MAX * 4 + number);
        faults.push(PlannedFault::new(id, at, heal, inject));
    }
    faults
}

fn draw_target(source: &FaultSource<'_>, draws: &mut Draws) -> Target {
    let (leaders, regions) = (source.participants.leaders, source.participants.features.regions);
    let targets = [
        (2, Target::One),
        (u32::from(source.participants.nodes >= 5), Target::Minority),
        (2 * u32::from(leaders), Target::Leader),
        (2 * u32::from(leaders && regions), Target::LeaderRegion),
    ];
    weighted(draws, &targets).clone()
}
