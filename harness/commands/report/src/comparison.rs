//! The figures of several scenarios side by side: as text, as JSON, and as a page with charts.

mod conclusion;
mod tables;
mod text;
mod json;
#[cfg(feature = "html")]
mod axis;
#[cfg(feature = "html")]
mod chart;
#[cfg(feature = "html")]
mod curve;
#[cfg(feature = "html")]
mod html;

use std::collections::BTreeSet;
use std::ops::Range;

use stormglass_availability::{Distribution, Measures};
use stormglass_core::figure::Unit;
use stormglass_core::numbered::sort_by_key;
use stormglass_core::sorted::SortedMap;
use stormglass_explore::Report;
use stormglass_plan::scenario::Scenario;

use crate::command_line::extended;
use crate::figures::{Figures, Statistics, nines, with_unit};
use crate::result::{Outcome, Tally};
use crate::{distributions, results};

#[cfg(feature = "html")]
pub use curve::Parameter;

/// Means that differ by at most this share are about the same.
const FLAT: f64 = 0.01;

/// The results of the scenarios that are compared.
pub struct Comparison {
    /// What is compared, in a few words.
    pub title: String,
    /// The scenarios, in the order of the command.
    pub variants: Vec<Variant>,
}

/// One of the compared scenarios, with its results.
pub struct Variant {
    /// A short name that no other variant has.
    pub label: String,
    /// The scenario.
    pub scenario: Scenario,
    /// The seeds that should run.
    pub seeds: Range<u64>,
    /// The results of the runs.
    pub tally: Tally,
    /// The figures to show. They include those of failed runs.
    pub figures: Figures,
    /// The command that replays a run, without `--seed`.
    pub replay: String,
}

/// One figure in all variants that have it.
struct Compared<'c> {
    name: &'c str,
    unit: Unit,
    values: Vec<(&'c Variant, &'c Statistics)>,
}

impl Comparison {
    /// The result of each variant, on one line.
    #[doc(hidden)]
    #[must_use]
    pub fn results(&self) -> String {
        Vec::from_iter(self.variants.iter().map(|it| format!("{}: {}", it.label, it.result()))).join(" · ")
    }

    /// All figures in alphabetical order. Figures with the same name but different units stay apart.
    fn figures(&self) -> Vec<Compared<'_>> {
        let mut all: Vec<Compared<'_>> = Vec::new();
        for variant in &self.variants {
            for (name, value) in &variant.figures.0 {
                match all.iter_mut().find(|known| known.name == name && known.unit == value.unit) {
                    Some(known) => known.values.push((variant, value)),
                    None => all.push(Compared { name, unit: value.unit, values: vec![(variant, value)] }),
                }
            }
        }
        sort_by_key(&mut all, |figure| figure.name.to_lowercase());
        all
    }

    /// Whether a figure has about the same mean in all variants. A share near 100 % is judged by what it lacks.
    fn is_flat(&self, figure: &Compared<'_>) -> bool {
        let [low, high] = figure.extremes();
        let size = if figure.unit == Unit::Share { high.min(1.0 - low) } else { high };
        high - low <= FLAT * size.abs()
            && figure.values.len() == self.variants.len()
            && self.variants.len() > 1
    }

    /// The line that lists these figures, if there are any.
    fn flat_line(&self) -> Option<String> {
        let flat = self.figures().into_iter().filter(|figure| self.is_flat(figure)).map(|figure| {
            let mut means = figure.extremes().map(|mean| with_unit(mean, figure.unit)).to_vec();
            means.dedup();
            format!("{} {}", figure.name, means.join(" to "))
        });
        let flat: Vec<String> = flat.collect();
        (!flat.is_empty()).then(|| format!("About the same in all: {}", flat.join("; ")))
    }

    /// Each distribution in all variants that have it.
    fn distributions(&self) -> SortedMap<&str, Vec<(&Variant, &Distribution)>> {
        let mut all = SortedMap::<_, Vec<_>>::new();
        for variant in &self.variants {
            for (name, distribution) in distributions::of(&variant.tally) {
                all.entry(name).or_default().push((variant, distribution));
            }
        }
        all
    }

    /// The description that all variants share, if there is one.
    fn about(&self) -> Option<&str> {
        let about = &self.variants.first()?.scenario.about;
        self.variants.iter().all(|variant| variant.scenario.about == *about).then_some(about)
    }
}

impl Compared<'_> {
    /// The smallest mean and the largest one.
    fn extremes(&self) -> [f64; 2] {
        let means = self.values.iter().map(|(_, value)| value.mean());
        [means.clone().fold(f64::MAX, f64::min), means.fold(f64::MIN, f64::max)]
    }

    /// The mean of one variant with its interval.
    fn cell(&self, value: &Statistics) -> String {
        value.mean_and_margin() + &self.nines(value)
    }

    /// The text that follows an availability: `, 3.3 nines`.
    fn nines(&self, value: &Statistics) -> String {
        let is_availability = self.unit == Unit::Share && self.name.ends_with(Measures::AVAILABILITY);
        nines(value.mean()).filter(|_| is_availability).map(|nines| format!(", {nines}")).unwrap_or_default()
    }

    /// The systems that report this figure.
    fn systems(&self) -> BTreeSet<&str> {
        self.values.iter().map(|(variant, _)| &variant.scenario.system[..]).collect()
    }
}

impl Variant {
    /// The result in a few words. Unlike a search for a bug, it counts expected violations too.
    fn result(&self) -> String {
        let Tally { violated, runs, .. } = self.tally;
        match self.tally.outcome(&self.scenario) {
            Outcome::Found => format!("VIOLATED {violated} of {runs}, as the scenario expects"),
            _ => results::result(&self.scenario, &self.tally),
        }
    }

    /// Why its figures may mislead.
    fn warning(&self) -> Option<String> {
        self.tally.without_outages(&self.scenario)
    }

    /// The first run that failed each check, with the command that replays it.
    fn failures(&self) -> Vec<(&Report, String)> {
        let violations = self.tally.failure_groups.groups().iter().map(|group| &group.first);
        let mut checks = BTreeSet::new();
        let first = violations
            .chain(&self.tally.first_unknown)
            .filter(|report| checks.insert(report.verdict.check()));
        first.map(|report| (report, extended(&self.replay, &format!(" --seed {}", report.seed)))).collect()
    }
}
