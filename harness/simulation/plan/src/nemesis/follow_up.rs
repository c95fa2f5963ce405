//! A second fault on the leader soon after the first, because many bugs need two changes of the leader.
//!
//! A third of the faults that remove the leader are followed by another fault of the same kind. It hits the next leader at its election or
//! up to a second after the first fault.

use stormglass_core::random::{CausalId, Draws, Purpose};
use stormglass_core::time::Duration;

use super::FAULTS_MAX;
use crate::fault::Target;
use crate::kind::Kind;
use crate::plan::{PlannedFault, Timeline};
use crate::random::log_uniform_span;

/// The id of a follow-up is the id of the first fault plus this.
const ID_OFFSET: u64 = FAULTS_MAX * 2;

/// The fault that follows this one, if there is one.
pub(super) fn follow_up(first: &PlannedFault, cause: CausalId, timeline: &Timeline) -> Option<PlannedFault> {
    let removes_leader =
        matches!(first.inject.kind(), Kind::Partition | Kind::Isolate | Kind::Crash | Kind::Pause)
            && first.inject.targets() == [Target::Leader];
    let mut draws = Draws::new(cause.child(ID_OFFSET), Purpose::Nemesis);
    if !removes_leader || draws.below(3) > 0 {
        return None;
    }
    let (short, long) = (Duration::from_millis(100), Duration::from_secs(1));
    let gap = log_uniform_span(&mut draws, short, long);
    let lasts = log_uniform_span(&mut draws, short, long);
    let (target, at) = match draws.below(2) {
        0 => (Target::NextLeader, first.at),
        _ => (Target::Leader, first.at + gap),
    };
    let mut inject = first.inject.clone();
    inject.targets_mut().into_iter().for_each(|old| *old = target.clone());
    let until = (at + lasts).min(timeline.heal);
    (at < timeline.heal).then(|| PlannedFault::new(first.id + ID_OFFSET, at, until, inject))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nemesis::spread::tests::drawn;
    use crate::nemesis::{Nemesis, Profile};

    #[test]
    fn a_third_of_the_faults_that_remove_the_leader_have_a_follow_up() {
        let nemesis = Nemesis { profile: Profile::Process, ..Nemesis::default() };
        let (mut first, mut on_election, mut soon_after) = (0, 0, 0);
        for seed in 0..2_000 {
            let faults = drawn(&nemesis, seed);
            for fault in &faults {
                let on_leader = fault.inject.targets() == [Target::Leader];
                let kind = fault.inject.kind();
                match faults.iter().find(|before| before.id + ID_OFFSET == fault.id) {
                    None => {
                        first += u32::from(on_leader && matches!(kind, Kind::Crash | Kind::Pause));
                    }
                    Some(before) if fault.inject.waits_for_leader() => {
                        assert_eq!((fault.at, kind), (before.at, before.inject.kind()));
                        on_election += 1;
                    }
                    Some(before) => {
                        assert!(on_leader && fault.at.since(before.at) <= Duration::from_secs(1));
                        soon_after += 1;
                    }
                }
            }
        }
        let share = f64::from(on_election + soon_after) / f64::from(first);
        assert!((0.28..0.38).contains(&share) && on_election > 100 && soon_after > 100, "{share}");
    }
}
