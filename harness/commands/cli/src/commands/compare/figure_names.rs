//! Checks the names in `--figures`. Only runs show which figures exist, and some figures appear only in some seeds.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use stormglass_explore::Sweep;
use stormglass_plan::problem::Problem;
use stormglass_report::Tally;
use stormglass_runner::sweeping::{Sweeping, Until};

use crate::exit::UsageError;
use crate::output::notice;
use crate::progress;
use crate::sweeps::PreparedSweep;

/// The figures and distributions that runs have reported.
#[derive(Default)]
pub(super) struct FigureNames(BTreeSet<String>);

impl FigureNames {
    pub(super) fn add(&mut self, tally: &Tally) {
        self.0.extend(tally.common_figures.0.keys().cloned());
        self.0.extend(tally.figures.clone().0.into_keys());
        if let Some(summary) = &tally.availability {
            self.0.extend(summary.distributions().map(|(name, _)| name.to_owned()));
        }
    }

    /// The wanted names that no run has reported.
    pub(super) fn missing<'w>(&self, wanted: &'w [String]) -> impl Iterator<Item = &'w String> {
        wanted.iter().filter(|name| !self.0.contains(*name))
    }

    pub(super) fn problem(&self, name: &str) -> Problem {
        Problem::unknown("--figures", "figure", name, &Vec::from_iter(self.0.iter().map(String::as_str)))
    }

    /// The name that differs from this one only in case, spaces and punctuation.
    fn other_spelling(&self, name: &str) -> Option<&String> {
        let letters = |name: &str| name.to_lowercase().replace([' ', '-', '_'], "");
        self.0.iter().find(|known| letters(known) == letters(name))
    }
}

/// Runs the first seed of each variant until all wanted figures have appeared, and warns about those that have not.
///
/// # Errors
/// If a wanted name is another spelling of a figure, or no plan can be drawn.
pub(super) fn check_early(wanted: &[String], sweeps: &[PreparedSweep]) -> Result<(), UsageError> {
    // These runs would be the whole comparison.
    if sweeps.iter().all(|sweep| sweep.seeds.end - sweep.seeds.start <= 1) {
        return Ok(());
    }
    let mut known = FigureNames::default();
    for PreparedSweep { loaded, case, seeds, .. } in sweeps {
        if known.missing(wanted).next().is_none() {
            break;
        }
        let (first, mut tally) = (Sweep { seeds: seeds.start..seeds.start + 1, jobs: 1 }, Tally::default());
        let sweeping = Sweeping::new(&loaded.scenario, case, first, Until::default());
        progress::during(&format!("finding the figures of {}", loaded.scenario.name), || {
            sweeping.run(&mut tally, &mut |_: &mut Tally| ControlFlow::Continue(()))
        })
        .map_err(|problem| loaded.error(&problem))?;
        known.add(&tally);
    }
    for name in known.missing(wanted) {
        let problem = known.problem(name);
        if let Some(right) = known.other_spelling(name) {
            return Err(UsageError::new(problem.help(format!("did you mean `{right}`?")).to_string()));
        }
        let help = problem.help.map(|help| format!(" ({help})")).unwrap_or_default();
        notice(&format!(
            "note: no variant has the figure `{name}` in its first seed{help}; the comparison continues, because later seeds may have it"
        ));
    }
    Ok(())
}
