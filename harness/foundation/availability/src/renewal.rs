//! Simulates regions that fail and recover for thousands of virtual years. The formulas are checked against it.
//!
//! [`Renewal`] is the failure process of a region. The same seed always gives the same outages, so a plan can turn
//! them into faults, and [`simulate`] can count them. The simulation has no messages, nodes or clients: a region is
//! up or down, and the system is up if enough regions are up.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use stormglass_core::random::{CausalId, Draws, Purpose, Seed};

use super::interval::Cycles;
use super::model::{Structure, steady};
use super::probability::{InvalidInput, Probability};
use super::span::Span;

/// An exponentially distributed time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Exponential {
    mean: Span,
}

impl Exponential {
    /// Times with this mean.
    #[must_use]
    pub const fn with_mean(mean: Span) -> Exponential {
        Exponential { mean }
    }

    /// Draws one time of at least a nanosecond, by inversion over (0, 1] in steps of 2⁻⁵³.
    #[must_use]
    pub fn sample(self, draws: &mut Draws) -> Span {
        let share = ((draws.next() >> 11) + 1) as f64 / (1u64 << 53) as f64;
        Span::from_nanos(((-libm::log(share) * self.mean.as_nanos() as f64) as u128).max(1))
    }
}

/// A region that fails and is repaired again and again. Times to failure and to repair are exponentially distributed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Renewal {
    mtbf: Span,
    mttr: Span,
}

impl Renewal {
    /// A region with this mean operating time between failures and this mean time to repair.
    ///
    /// # Errors
    /// If one of them is zero.
    pub fn new(mtbf: Span, mttr: Span) -> Result<Renewal, InvalidInput> {
        match (mtbf.is_zero(), mttr.is_zero()) {
            (true, _) => Err(InvalidInput::new(
                "the MTBF is zero: such a region is never up; write a time such as 720h",
            )),
            (_, true) => Err(InvalidInput::new(
                "the MTTR is zero: such a region is never down; write a time such as 1h",
            )),
            _ => Ok(Renewal { mtbf, mttr }),
        }
    }

    /// The mean operating time between failures.
    #[must_use]
    pub const fn mtbf(&self) -> Span {
        self.mtbf
    }

    /// The mean time to repair.
    #[must_use]
    pub const fn mttr(&self) -> Span {
        self.mttr
    }

    /// The steady-state availability: MTBF / (MTBF + MTTR).
    #[must_use]
    pub fn availability(&self) -> Probability {
        steady(self.mtbf, self.mttr).expect("neither is zero")
    }

    /// Draws one cycle: a time up and the following time down.
    #[must_use]
    pub fn cycle(&self, draws: &mut Draws) -> (Span, Span) {
        let up = Exponential::with_mean(self.mtbf).sample(draws);
        (up, Exponential::with_mean(self.mttr).sample(draws))
    }

    /// All outages of region number `region` under this seed, an endless iterator. The region is up at the beginning.
    #[must_use]
    pub const fn outages(self, seed: Seed, region: u64) -> Outages {
        let cause = CausalId::root(seed, Purpose::Nemesis).child(RENEWAL).child(region);
        Outages { renewal: self, cause, cycle: 0, now: Span::ZERO }
    }
}

/// Separates these draws from all other choices of a nemesis under the same seed.
const RENEWAL: u64 = 0x4E4E_3A15;

/// The outages of one region in order: see [`Renewal::outages`].
#[derive(Clone, Debug)]
pub struct Outages {
    renewal: Renewal,
    cause: CausalId,
    cycle: u64,
    now: Span,
}

/// One outage of a region. Times count from the beginning of the simulation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Outage {
    /// When the region failed.
    pub from: Span,
    /// When the region was repaired.
    pub until: Span,
}

impl Iterator for Outages {
    type Item = Outage;

    fn next(&mut self) -> Option<Outage> {
        // The draws are keyed by cycle, so another MTTR changes the length of outages but no other draw.
        let mut draws = Draws::new(self.cause.child(self.cycle), Purpose::Nemesis);
        let (up, down) = self.renewal.cycle(&mut draws);
        let from = self.now + up;
        self.now = from + down;
        self.cycle += 1;
        Some(Outage { from, until: self.now })
    }
}

/// The observed uptime of a region or of the system.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Uptime {
    /// The time up.
    pub up: Span,
    /// The time down.
    pub down: Span,
    /// The number of failures, including one that was not repaired before the end.
    pub failures: u64,
    /// The complete cycles of uptime and downtime.
    pub cycles: Cycles,
}

impl Uptime {
    /// The share of time up.
    #[must_use]
    pub fn availability(&self) -> Probability {
        Probability::share(self.up.as_nanos() as f64, self.down.as_nanos() as f64)
    }
}

/// The result of a simulation.
#[derive(Clone, Debug, PartialEq)]
pub struct SimulationResult {
    /// Each region.
    pub regions: Vec<Uptime>,
    /// The system.
    pub whole: Uptime,
}

/// Simulates missions of a component with cold spares (see [`standby`](super::model::standby)), and returns how many
/// it survives: those that are shorter than all lifetimes together.
#[must_use]
pub fn survived(mtbf: Span, spares: u32, mission: Span, seed: Seed, missions: u64) -> u64 {
    let cause = CausalId::root(seed, Purpose::Nemesis).child(MISSION);
    let life = Exponential::with_mean(mtbf);
    let survives = |number: &u64| {
        let mut draws = Draws::new(cause.child(*number), Purpose::Nemesis);
        (0..=spares).map(|_| life.sample(&mut draws)).sum::<Span>() > mission
    };
    (0..missions).filter(survives).count() as u64
}

/// Separates these draws from the regions' outages under the same seed.
const MISSION: u64 = 0x0155_1042;

/// Longer simulations are rejected.
const MOST_CHANGES: u128 = 400_000_000;

/// Simulates independent regions for `observed` of virtual time, and returns the uptime of each of them and of the
/// system.
///
/// # Errors
/// If there is no region or no time, if more regions are needed than there are, or if the simulation would take
/// hundreds of millions of steps.
pub fn simulate(
    regions: &[Renewal],
    structure: Structure,
    seed: Seed,
    observed: Span,
) -> Result<SimulationResult, InvalidInput> {
    affordable(regions, observed)?;
    let outages = (0..).zip(regions).map(|(place, region)| region.outages(seed, place)).collect();
    observe(outages, structure, observed)
}

/// Checks that a simulation does not take too long.
///
/// # Errors
/// If it would take hundreds of millions of steps.
pub fn affordable(regions: &[Renewal], observed: Span) -> Result<(), InvalidInput> {
    let changes = |region: &Renewal| 2 * observed.as_nanos() / (region.mtbf + region.mttr).as_nanos();
    let expected = regions.iter().map(changes).fold(0, u128::saturating_add);
    if expected > MOST_CHANGES {
        return Err(InvalidInput::new(format!(
            "{observed} would take about {expected} failures and repairs, more than {MOST_CHANGES}: simulate less time"
        )));
    }
    Ok(())
}

/// Computes the uptime of regions with these outages, each in order of time, and of the system. All regions are up at
/// the beginning.
///
/// # Errors
/// If there is no region or no time, or if more regions are needed than there are.
pub fn observe(
    mut outages: Vec<impl Iterator<Item = Outage>>,
    structure: Structure,
    observed: Span,
) -> Result<SimulationResult, InvalidInput> {
    let count = outages.len();
    let needed = structure.needs(count);
    if count == 0 || observed.is_zero() {
        return Err(InvalidInput::new("a simulation needs at least one region and some time"));
    }
    if needed == 0 || needed > count {
        return Err(InvalidInput::new(format!("{needed} of {count} regions are needed")));
    }
    let mut meters = vec![Meter::default(); count];
    let mut whole = Meter::default();
    let mut up = count;
    // The next change of each region: its time, the region, and for a failure the time of its repair. Simultaneous
    // changes happen in order of the regions.
    let mut next: BinaryHeap<Reverse<(Span, usize, Option<Span>)>> = BinaryHeap::with_capacity(count);
    let mut fail = |place: usize, next: &mut BinaryHeap<_>| {
        if let Some(Outage { from, until }) = outages[place].next() {
            next.push(Reverse((from, place, Some(until))));
        }
    };
    (0..count).for_each(|place| fail(place, &mut next));
    while let Some(Reverse((at, place, repair))) = next.pop() {
        if at >= observed {
            break;
        }
        meters[place].change(at);
        match repair {
            Some(until) => {
                next.push(Reverse((until, place, None)));
                if up == needed {
                    whole.change(at);
                }
                up -= 1;
            }
            None => {
                fail(place, &mut next);
                up += 1;
                if up == needed {
                    whole.change(at);
                }
            }
        }
    }
    Ok(SimulationResult {
        regions: meters.iter().map(|meter| meter.end(observed)).collect(),
        whole: whole.end(observed),
    })
}

/// Adds up uptime and downtime of one region or of the system. It starts up.
#[derive(Clone, Copy, Debug, Default)]
struct Meter {
    seen: Uptime,
    since: Span,
    /// The last time up, if it is down now.
    before: Option<Span>,
}

impl Meter {
    /// Records a failure or a repair.
    fn change(&mut self, at: Span) {
        let spell = at.saturating_sub(self.since);
        self.since = at;
        self.before = match self.before {
            None => {
                self.seen.up += spell;
                self.seen.failures += 1;
                Some(spell)
            }
            Some(up) => {
                self.seen.down += spell;
                self.seen.cycles.push(up, spell);
                None
            }
        };
    }

    /// The result at the end. The last, incomplete period counts as time, but not as a cycle.
    fn end(&self, observed: Span) -> Uptime {
        let mut seen = self.seen;
        let spell = observed.saturating_sub(self.since);
        match self.before {
            None => seen.up += spell,
            Some(_) => seen.down += spell,
        }
        seen
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Uptime and downtime add up to the observed time, for every region and the system.
    #[test]
    fn every_moment_is_up_or_down() {
        let regions = [Renewal::new(Span::from_hours(10), Span::from_hours(3)).unwrap(); 4];
        let observed = Span::from_hours(5_000);
        for structure in [Structure::Series, Structure::Parallel, Structure::AtLeast(3)] {
            let SimulationResult { regions, whole } =
                simulate(&regions, structure, Seed(3), observed).unwrap();
            for seen in regions.iter().chain([&whole]) {
                assert_eq!(seen.up + seen.down, observed);
                assert!(seen.failures > 0 && seen.failures - seen.cycles.count() <= 1);
            }
        }
    }

    /// A region's outages depend only on the seed and its number. Other regions and another MTTR do not change its
    /// first failure.
    #[test]
    fn outages_are_keyed_by_region_and_cycle() {
        let slow = Renewal::new(Span::from_hours(10), Span::from_hours(3)).unwrap();
        let quick = Renewal::new(Span::from_hours(10), Span::from_hours(1)).unwrap();
        let first = |renewal: Renewal, region| renewal.outages(Seed(1), region).next().unwrap();
        assert_eq!(first(slow, 0).from, first(quick, 0).from);
        assert_ne!(first(slow, 0).from, first(slow, 1).from);
        assert_eq!(first(slow, 2), first(slow, 2));
    }

    /// Invalid simulations are rejected with a reason.
    #[test]
    fn invalid_simulations_are_rejected() {
        let region = Renewal::new(Span::from_hours(10), Span::from_hours(3)).unwrap();
        assert!(Renewal::new(Span::ZERO, Span::from_hours(1)).is_err());
        assert!(Renewal::new(Span::from_hours(1), Span::ZERO).is_err());
        let year = Span::from_years(1);
        assert!(simulate(&[], Structure::Parallel, Seed(1), year).is_err());
        assert!(simulate(&[region], Structure::AtLeast(2), Seed(1), year).is_err());
        let long = simulate(&[region], Structure::Series, Seed(1), Span::from_years(10_000_000));
        assert!(long.unwrap_err().to_string().contains("simulate less time"));
    }
}
