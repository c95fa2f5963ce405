//! The faults of a spread storm.
//!
//! It uses *swarm testing* (Groce et al., *Swarm Testing*, ISSTA 2012): each seed leaves out about half of the kinds, because some bugs only
//! appear without certain faults. Each seed draws frequency, strength and duration for each kind, then time, target and parameters for each
//! fault. The draws of a kind are keyed by its name, so adding or removing another kind does not change its faults.

use stormglass_core::random::{Draws, Purpose, Seed};
use stormglass_core::time::Duration;

use super::follow_up::follow_up;
use super::late_messages::late_messages;
use super::targets::adapt_targets;
use super::{FAULTS_MAX, FaultSource, Intensity, Nemesis, Profile, fault_id};
use crate::fault::Strength;
use crate::kind::Kind;
use crate::plan::{PlannedFault, Timeline};
use crate::random;

pub(super) fn draw(source: &FaultSource<'_>, kinds: &[Kind]) -> Vec<PlannedFault> {
    let FaultSource { nemesis, seed, ref timeline, .. } = *source;
    let mut faults = Vec::new();
    for kind in draw_kinds(nemesis, kinds, seed) {
        FaultSchedule::draw(nemesis, seed, kind, timeline).add_faults(source, &mut faults);
    }
    faults.extend(late_messages(kinds, seed, timeline));
    faults
}

/// About half of the kinds, and at least one. The profile `everything` is so large that a sixth is enough.
fn draw_kinds(nemesis: &Nemesis, kinds: &[Kind], seed: Seed) -> Vec<Kind> {
    let share = match (&nemesis.faults, nemesis.profile) {
        (None, Profile::Everything) => u64::MAX / 6,
        _ => u64::MAX / 2,
    };
    let mut kinds = kinds.to_vec();
    let number = |kind: Kind| random::draws(seed, Purpose::Nemesis, kind.name()).next();
    let fallback = kinds.iter().copied().min_by_key(|&kind| number(kind));
    // Only this kind finds races, and it does little harm.
    kinds.retain(|&kind| number(kind) < if kind == Kind::Preempt { u64::MAX / 2 } else { share });
    if kinds.is_empty() {
        kinds.extend(fallback);
    }
    kinds
}

/// How the faults of one kind are drawn in one run.
struct FaultSchedule<'t> {
    kind: Kind,
    seed: Seed,
    timeline: &'t Timeline,
    /// The mean time between two faults.
    gap: Duration,
    strength: Strength,
}

impl<'t> FaultSchedule<'t> {
    fn draw(nemesis: &Nemesis, seed: Seed, kind: Kind, timeline: &'t Timeline) -> FaultSchedule<'t> {
        let cause = random::cause(seed, Purpose::Nemesis, kind.name());
        let mut draws = Draws::new(cause.child(0), Purpose::Nemesis);
        let span = timeline.heal.since(timeline.warm_up);
        let (most, strength) = match nemesis.intensity {
            Intensity::Light => (8, draws.between(1, 2)),
            Intensity::Moderate => (16, draws.between(1, 4)),
            Intensity::Heavy => (32, draws.between(3, 4)),
        };
        FaultSchedule {
            kind,
            seed,
            timeline,
            gap: random::log_uniform_span(&mut draws, span / most, span * 8 / (most * 2)),
            strength: Strength::new(strength),
        }
    }

    fn add_faults(&self, source: &FaultSource<'_>, faults: &mut Vec<PlannedFault>) {
        let (cx, participants) = (source.context(self.strength), source.participants);
        let Timeline { warm_up, heal, .. } = *self.timeline;
        let span = heal.since(warm_up);
        let cause = random::cause(self.seed, Purpose::Nemesis, self.kind.name());
        let mut from = warm_up;
        for number in 1..=FAULTS_MAX {
            let mut draws = Draws::new(cause.child(number), Purpose::Nemesis);
            let mut gap = self.gap * 2 * draws.below(1_000) / 1_000;
            if number == 1 {
                // A drawn kind has at least one fault.
                gap = gap.min(span / 4 * 3);
            }
            let at = from + Duration::from_micros(gap.as_nanos() / 1_000);
            if at >= heal {
                return;
            }
            let until = (at + self.lasts(&mut draws, span)).min(heal);
            let mut inject = self.kind.draw(&cx, &mut draws);
            adapt_targets(&mut inject, participants, &mut draws);
            let id = fault_id(self.kind, number);
            let planned = PlannedFault::new(id, at, until, inject);
            faults.extend(follow_up(&planned, cause.child(number), self.timeline));
            faults.push(planned);
            from = until;
        }
    }

    fn lasts(&self, draws: &mut Draws, span: Duration) -> Duration {
        match self.kind.lasts() {
            None => Duration::ZERO,
            Some((min, max)) => {
                let max = self.strength.of_span(min, max).min(span / 4);
                random::log_uniform_span(draws, min.min(max), max)
            }
        }
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use crate::nemesis::{Features, Participants, Storm, late_messages};
    use crate::scenario::{Members, Phases};
    use stormglass_core::facts::Facts;

    fn participants() -> Participants {
        Participants {
            nodes: 5,
            clients: 3,
            leaders: true,
            facts: Facts::default(),
            has_conditions: false,
            may_lose_a_copy: true,
            features: Features { wire: false, regions: false, clients: true },
        }
    }

    fn draw_faults(
        nemesis: &Nemesis,
        seed: Seed,
        timeline: &Timeline,
        participants: Participants,
    ) -> Vec<PlannedFault> {
        let storm = &Storm::spread(Phases::default(), Members::default());
        FaultSource {
            kinds: &nemesis.kinds_for(&participants),
            nemesis,
            seed,
            storm,
            timeline: *timeline,
            participants,
            nodes: &[],
        }
        .draw()
    }

    /// The most common kinds of faults.
    fn common() -> Nemesis {
        Nemesis { faults: Some(Kind::ALL.iter().copied().take(11).collect()), ..Nemesis::default() }
    }

    /// The drawn faults of a seed without [`late_messages`].
    pub(in crate::nemesis) fn drawn(nemesis: &Nemesis, seed: u64) -> Vec<PlannedFault> {
        let mut faults = draw_faults(nemesis, Seed(seed), &Phases::default().timeline(), participants());
        faults.retain(|fault| fault.id != late_messages::ID);
        faults
    }

    /// Every seed has faults, about half of the seeds have each kind, and all faults are between warm-up and heal.
    #[test]
    fn every_seed_draws_about_half_of_the_kinds() {
        let nemesis = common();
        let timeline = Phases::default().timeline();
        let mut seeds_with = vec![0; Kind::ALL.len() + 1];
        for seed in 0..2_000 {
            let faults = drawn(&nemesis, seed);
            assert!(!faults.is_empty(), "seed {seed} has no faults");
            assert!(faults.is_sorted_by_key(|fault| fault.at));
            for &kind in Kind::ALL {
                let has = faults.iter().any(|fault| fault.inject.kind() == kind);
                seeds_with[kind as usize] += usize::from(has);
            }
            for fault in &faults {
                assert!(
                    timeline.warm_up <= fault.at && fault.at <= fault.until && fault.until <= timeline.heal
                );
            }
        }
        for kind in nemesis.kinds(participants().features) {
            let seeds = seeds_with[kind as usize];
            assert!((900..=1_100).contains(&seeds), "{kind} in {seeds} of 2,000 seeds");
        }
    }

    #[test]
    fn a_profile_draws_all_of_its_kinds_and_no_others() {
        let features = Features { wire: true, regions: true, clients: true };
        let participants = Participants { features, ..participants() };
        for profile in Profile::ALL {
            let nemesis = Nemesis { profile, ..Nemesis::default() };
            let mut drawn = std::collections::BTreeMap::new();
            for seed in 0..10_000 {
                for fault in draw_faults(&nemesis, Seed(seed), &Phases::default().timeline(), participants) {
                    *drawn.entry(fault.inject.kind()).or_insert(0u64) += 1;
                }
            }
            let kinds: Vec<Kind> =
                profile.kinds().filter(|kind| kind.unfit(participants.facts).is_none()).collect();
            assert_eq!(drawn.keys().copied().collect::<Vec<_>>(), kinds, "{profile}");
            assert!(drawn.values().all(|&faults| faults >= 5_000), "{profile}: {drawn:?}");
        }
    }

    /// This does not hold if the removed kind was the only one.
    #[test]
    fn removing_a_kind_does_not_change_faults_of_other_kinds() {
        let all = common();
        for removed in [Kind::Partition, Kind::Crash, Kind::ClockDrift] {
            let mut kinds = all.kinds(participants().features);
            kinds.retain(|&kind| kind != removed);
            kinds.reverse();
            let fewer = Nemesis { faults: Some(kinds), ..all.clone() };
            for seed in 0..200 {
                let mut expected = drawn(&all, seed);
                expected.retain(|fault| fault.inject.kind() != removed);
                if !expected.is_empty() {
                    assert_eq!(drawn(&fewer, seed), expected, "seed {seed} without {removed}");
                }
            }
        }
    }

    /// The average is about a half, one and two.
    #[test]
    fn intensity_sets_the_number_of_simultaneous_faults() {
        let simultaneous = |intensity| {
            let nemesis = Nemesis { intensity, ..common() };
            let lengths = (0..500).flat_map(|seed| drawn(&nemesis, seed));
            let total: f64 = lengths.map(|fault| fault.until.since(fault.at).as_secs_f64()).sum();
            total / (500.0 * 22.0)
        };
        let [light, moderate, heavy] =
            [Intensity::Light, Intensity::Moderate, Intensity::Heavy].map(simultaneous);
        assert!((0.2..0.7).contains(&light), "{light}");
        assert!((0.7..1.4).contains(&moderate), "{moderate}");
        assert!((1.4..3.0).contains(&heavy), "{heavy}");
    }
}
