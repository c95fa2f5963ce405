//! Downtime per year, from the downtime of single incidents and their rates.
//!
//! Incidents of each kind arrive as a Poisson process, and each one costs as much as a run of its drill. The mean per year is
//! Σ rate × mean downtime. Incidents are assumed not to overlap. All durations are seconds.

use stormglass_core::random::{CausalId, Draws, Purpose, Seed};

use super::interval::student_quantile;
use super::probability::{Confidence, InvalidInput};

/// The seconds of a year of 365 days.
pub const YEAR: f64 = 365.0 * 86_400.0;
/// The number of years that [`Years`] draws.
const YEARS: u64 = 100_000;
/// With more costly incidents a year, their total is drawn from the normal distribution.
const MANY: f64 = 100.0;

/// One kind of incident.
#[derive(Clone, Debug, PartialEq)]
pub struct Incidents {
    per_year: f64,
    downtimes: Vec<f64>,
}

impl Incidents {
    /// Incidents with this rate, and independent measurements of the downtime of one of them.
    ///
    /// # Errors
    /// If there are fewer than two measurements, or a number is negative or not finite.
    pub fn new(per_year: f64, downtimes: Vec<f64>) -> Result<Incidents, InvalidInput> {
        if downtimes.len() < 2 {
            return Err(InvalidInput::new("an interval needs at least two measurements"));
        }
        let invalid =
            downtimes.iter().copied().chain([per_year]).find(|number| !(0.0..f64::INFINITY).contains(number));
        match invalid {
            Some(number) => {
                Err(InvalidInput::new(format!("{number} is not a rate or a downtime: write a number from 0")))
            }
            None => Ok(Incidents { per_year, downtimes }),
        }
    }

    /// The mean downtime of one incident.
    #[must_use]
    pub fn each(&self) -> f64 {
        mean(&self.downtimes, |downtime| downtime)
    }

    /// The mean downtime per year.
    #[must_use]
    pub fn yearly(&self) -> f64 {
        self.per_year * self.each()
    }

    /// Half the width of the confidence interval of [`Incidents::yearly`], if the rate is exact.
    ///
    /// Drills that run the same seeds are not independent. The margin of their total is therefore the sum of their margins, which holds for
    /// any correlation.
    #[must_use]
    pub fn margin(&self, confidence: Confidence) -> f64 {
        let (each, degrees) = (self.each(), self.downtimes.len() as u64 - 1);
        let variance = mean(&self.downtimes, |downtime| (downtime - each) * (downtime - each));
        self.per_year * student_quantile(confidence.tail(), degrees) * libm::sqrt(variance / degrees as f64)
    }

    /// Adds random incidents to the downtime of each year.
    fn add_to(&self, years: &mut [f64], cause: CausalId) {
        let costly: Vec<f64> = self.downtimes.iter().copied().filter(|&downtime| downtime > 0.0).collect();
        let rate = self.per_year * costly.len() as f64 / self.downtimes.len() as f64;
        let (yearly, variance) =
            (self.yearly(), self.per_year * mean(&self.downtimes, |downtime| downtime * downtime));
        let none = libm::exp(-rate);
        for (number, year) in (0..).zip(years) {
            let draws = &mut Draws::new(cause.child(number), Purpose::Nemesis);
            let mut product = uniform(draws);
            if rate > MANY {
                // The transform of Box and Muller.
                let angle = std::f64::consts::TAU * uniform(draws);
                *year +=
                    (yearly + libm::sqrt(-2.0 * variance * libm::log(product)) * libm::cos(angle)).max(0.0);
                continue;
            }
            // The product is e^(−rate × the time of the next incident).
            while product > none {
                *year += costly[draws.below(costly.len() as u64) as usize];
                product *= uniform(draws);
            }
        }
    }
}

/// The downtimes of many random years. With rare incidents, most years are far from the mean.
#[derive(Clone, Debug, PartialEq)]
pub struct Years(Vec<f64>);

impl Years {
    /// Draws 100,000 years with these kinds of incidents. The same incidents always give the same years.
    #[must_use]
    pub fn draw<'i>(kinds: impl IntoIterator<Item = &'i Incidents>) -> Years {
        let mut years = vec![0.0; YEARS as usize];
        for (index, kind) in (0..).zip(kinds) {
            kind.add_to(&mut years, CausalId::root(Seed(0), Purpose::Nemesis).child(index));
        }
        years.sort_by(f64::total_cmp);
        Years(years)
    }

    /// The downtime that this percentage of the years does not exceed.
    #[must_use]
    pub fn percentile(&self, percent: u8) -> f64 {
        self.0[(self.0.len() * usize::from(percent.min(100)) / 100).saturating_sub(1)].min(YEAR)
    }

    /// The share of the years with at most this downtime.
    #[must_use]
    pub fn share_within(&self, downtime: f64) -> f64 {
        self.0.partition_point(|&year| year <= downtime) as f64 / self.0.len() as f64
    }
}

fn mean(values: &[f64], of: impl Fn(f64) -> f64) -> f64 {
    values.iter().copied().map(of).sum::<f64>() / values.len() as f64
}

/// A number in (0, 1].
fn uniform(draws: &mut Draws) -> f64 {
    ((draws.next() >> 11) + 1) as f64 / (1u64 << 53) as f64
}
