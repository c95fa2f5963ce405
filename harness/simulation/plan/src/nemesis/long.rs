//! The faults of a long storm: a few of them outlast a timer of the system several times, so that it notices them and reacts.

use stormglass_core::random::{Draws, Purpose};

use super::targets::adapt_targets;
use super::{FAULTS_MAX, FaultSource, fault_id};
use crate::fault::Strength;
use crate::kind::{Family, Kind};
use crate::plan::{PlannedFault, Timeline};
use crate::random::{self, log_uniform_span, weighted};

/// One to four long faults. Most of them take nodes away.
pub(super) fn draw(source: &FaultSource<'_>, kinds: &[Kind]) -> Vec<PlannedFault> {
    let weight = |kind: Kind| match kind {
        Kind::Crash | Kind::Isolate | Kind::Partition | Kind::RegionOutage => 8,
        Kind::Pause | Kind::WanCut | Kind::ZoneOutage => 4,
        _ => 1,
    };
    // A long surge only makes the run costly.
    let lasting = kinds.iter().filter(|kind| kind.lasts().is_some() && kind.family() != Family::Load);
    // A variation would take the place of a fault that takes nodes away.
    let lasting = lasting.filter(|kind| !kind.varies().iter().any(|original| kinds.contains(original)));
    let weights: Vec<(u32, Kind)> = lasting.map(|&kind| (weight(kind), kind)).collect();
    if weights.is_empty() {
        return Vec::new();
    }
    let Timeline { warm_up, heal, .. } = source.timeline;
    let cause = random::cause(source.seed, Purpose::Nemesis, "long");
    let timer = source.storm.timer;
    let fault = |number: u64| {
        let mut draws = Draws::new(cause.child(number), Purpose::Nemesis);
        let kind = *weighted(&mut draws, &weights);
        let lasts = log_uniform_span(&mut draws, timer * 3 / 2, timer * 6).rounded();
        let at = warm_up + (heal.since(warm_up).saturating_sub(lasts) / 1_000 * draws.below(1_000)).rounded();
        let mut inject = kind.draw(&source.context(Strength::new(4)), &mut draws);
        adapt_targets(&mut inject, source.participants, &mut draws);
        let id = fault_id(kind, FAULTS_MAX * 4 + number);
        PlannedFault::new(id, at, (at + lasts).min(heal), inject)
    };
    (1..=Draws::new(cause.child(0), Purpose::Nemesis).between(1, 4)).map(fault).collect()
}
