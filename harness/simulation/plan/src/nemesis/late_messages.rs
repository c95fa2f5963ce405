//! A few messages that arrive very late: after a timeout, or after the next election.
//!
//! Half of the seeds have such messages, during the whole time with faults. They are too few for their absence to matter. They reveal code
//! that accepts messages which are no longer valid.

use stormglass_core::random::{Purpose, Ratio, Seed};
use stormglass_core::time::Duration;

use crate::fault::{Delay, Fault, Hold, Release, Target};
use crate::kind::Kind;
use crate::latency::Latency;
use crate::plan::{PlannedFault, Timeline};
use crate::random::{self, log_uniform, log_uniform_span};

/// The id of this fault. It is larger than the ids of all other drawn faults.
pub(super) const ID: u64 = 990_000;

/// The fault that delays these messages, if the seed has it and the scenario allows its kind.
pub(super) fn late_messages(allowed: &[Kind], seed: Seed, timeline: &Timeline) -> Option<PlannedFault> {
    // The name is part of the key: another name would change the plans of all seeds.
    let mut draws = random::draws(seed, Purpose::Nemesis, "stragglers");
    if draws.below(2) == 0 {
        return None;
    }
    // 5 to 100 of 50,000 messages.
    let rate = Ratio::from_ppm(log_uniform(&mut draws, 1, 20) as u32 * 100);
    let late = log_uniform_span(&mut draws, Duration::from_millis(200), Duration::from_secs(3)).rounded();
    let (from, to) = (Target::All, Target::All);
    let (kind, inject) = match draws.below(2) {
        0 => (Kind::Hold, Fault::Hold(Hold { rate, until: Release::Leader, from, to })),
        _ => {
            let add = Latency::Uniform { min: late / 2, max: late };
            (Kind::Delay, Fault::Delay(Delay { add, rate, from, to }))
        }
    };
    let Timeline { warm_up, heal, .. } = *timeline;
    let planned = PlannedFault::new(ID, warm_up, heal, inject);
    (allowed.contains(&kind) && warm_up < heal).then_some(planned)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::Phases;

    #[test]
    fn half_of_the_seeds_have_late_messages_if_the_scenario_allows_them() {
        let timeline = Phases::default().timeline();
        let seeds = |allowed: &[Kind]| {
            (0..2_000).filter(|&seed| late_messages(allowed, Seed(seed), &timeline).is_some()).count()
        };
        assert!((900..1_100).contains(&seeds(&[Kind::Delay, Kind::Hold])));
        assert!((400..600).contains(&seeds(&[Kind::Hold])));
        assert_eq!(seeds(&[Kind::Crash]), 0);
    }
}
