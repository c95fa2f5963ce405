//! `compare`: the figures of several scenarios side by side.

mod figure_names;
mod grid;
mod values;

use std::io::Write;
use std::ops::Range;
use std::path::{Path, PathBuf};

use clap::{Args, ValueEnum};
use stormglass_explore::survey::has_survey;
use stormglass_files::Override;
use stormglass_report::comparison::{Comparison, Parameter, Variant};
use stormglass_report::findings::Findings;
use stormglass_report::resilience::{self, Surveyed};
use stormglass_runner::surveying::Extent;

use crate::app::App;
use crate::args::{Jobs, seeds};
use crate::exit::{ExitStatus, UsageError};
use crate::library::Loaded;
use crate::output::{notice, print};
use crate::sweep_report::SweepResult;
use crate::sweeps::{self, PreparedSweep, Until};
use crate::{containers, files, slow_build, stop};

use figure_names::FigureNames;
use grid::{Grid, Variants};

/// Run several designs with the same seeds, and show their figures side by side
///
/// The figures include availability, latency, RPO, RTO and the number of machines. For Compose files, they are the cells of their resilience reports.
#[derive(Debug, Args)]
#[command(after_help = "
    # Compare three sizes of a cluster.
    compare raft/storm --vary cluster.nodes=3,5,7 --seeds 20
    # Compare two scenarios, and write a page with charts.
    compare raft/storm multi-paxos/storm --seeds 20 --html comparison.html
")]
pub(crate) struct Compare {
    /// Name scenarios from `list scenarios`, systems or folders (raft), or patterns ('raft/bug-*'), or give the paths of scenario files or Compose files
    #[arg(value_name = "SCENARIO", required = true)]
    scenarios: Vec<String>,
    /// Run each scenario with each of these values: a list such as cluster.nodes=3,5,7, a range such as 5s..5m, or a range with a step such as 3..9:2. If
    /// you repeat this option, all combinations run
    #[arg(long, value_name = "KEY=A,B|A..B", help_heading = "Scenario options")]
    vary: Vec<Override>,
    /// Change a value in all variants, such as cluster.nodes=5
    #[arg(long, value_name = "KEY=VALUE", help_heading = "Scenario options")]
    set: Vec<Override>,
    /// Run this number of seeds, or a range such as 100..200 [default: for each system, those of its scenario with the most seeds]
    #[arg(long, value_name = "N|A..B", value_parser = seeds, allow_negative_numbers = true, help_heading = "Scenario options")]
    seeds: Option<Range<u64>>,
    #[command(flatten)]
    jobs: Jobs,
    /// Show only these figures and distributions [default: all]
    #[arg(long, value_name = "A,B", value_delimiter = ',', help_heading = "Output options")]
    figures: Vec<String>,
    /// Show only figures that a formula predicts
    #[arg(long, conflicts_with = "figures", help_heading = "Output options")]
    predicted: bool,
    /// Choose the output format
    #[arg(long, value_enum, default_value_t, help_heading = "Output options")]
    format: CompareFormat,
    /// Also write an HTML page with charts to this file
    #[arg(long, value_name = "FILE", help_heading = "Output options")]
    html: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, Default, ValueEnum)]
enum CompareFormat {
    /// Tables
    #[default]
    Text,
    /// One JSON object per scenario and line
    Json,
}

impl Compare {
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        let names = app.scenarios(&self.scenarios)?;
        app.note_left_out(&self.scenarios);
        let grid = Grid::new(&self.set, &self.vary)?;
        let Variants { labels, scenarios, parameter } = grid.variants(&names, app)?;
        let seeds: Vec<Range<u64>> = scenarios.iter().map(|one| self.seeds_of(one, &scenarios)).collect();
        let mut prepared = Vec::new();
        for (mut loaded, seeds) in scenarios.into_iter().zip(seeds.clone()) {
            containers::prepare(&loaded.scenario.params)?;
            let case = loaded.case(&app.registry)?;
            app.settle_alerts(&mut loaded, case.engine(), &seeds)?;
            // The users of a stack measure it themselves.
            let (survey, case) =
                if has_survey(&case) { (Some(Extent::All), case) } else { (None, case.measuring()) };
            prepared.push(PreparedSweep { loaded, case, seeds, survey });
        }
        self.html.as_deref().map_or(Ok(()), check_page)?;
        slow_build::warn(app, prepared.iter().map(|sweep| (&sweep.loaded.scenario, &sweep.seeds)));
        figure_names::check_early(&self.figures, &prepared)?;
        let stoppable = stop::stoppable();
        let mut results = sweeps::run_all(prepared, Until::LastSeed, self.jobs.get(), &stoppable)?;
        let status = sweeps::exit_status(&results, ExitStatus::Ok, stoppable.requested());
        if results.len() < labels.len() {
            notice(&format!("stopped; not started: {}", labels[results.len()..].join(", ")));
        }
        let resiliences = Vec::from_iter(results.iter_mut().map(|result| result.resilience.take()));
        let variants = results.into_iter().zip(labels).zip(seeds).map(|((result, label), seeds)| {
            let SweepResult { scenario, called, tally, .. } = result;
            // A system knows best how to measure itself: its figures replace common ones of the same name.
            let mut figures = tally.common_figures.clone();
            figures.0.extend(tally.figures.clone().0);
            Variant { label, scenario, seeds, tally, figures, replay: app.line(&format!("replay {called}")) }
        });
        // Commas join the files of one stack.
        let names = Vec::from_iter(self.scenarios.iter().map(|it| it.replace(',', " + ")));
        let title = format!("Comparison of {}{}", names.join(", "), grid.describe());
        let mut comparison = Comparison { title, variants: variants.collect() };
        // Only now all names of figures are known. A wrong one must not cost the results.
        let selected = self.select_figures(&mut comparison);
        let surveys = comparison.variants.iter().zip(&resiliences).filter_map(|(variant, resilience)| {
            let findings = Findings::of(&variant.scenario, &variant.tally);
            Some(Surveyed::new(&variant.label, resilience.as_ref()?, variant.replay.clone(), findings))
        });
        self.report((&comparison, &Vec::from_iter(surveys)), parameter.as_ref(), out)?;
        selected.map(|()| status)
    }

    /// The default is per system, because a run of one system can take a thousand times as long as a run of another.
    fn seeds_of(&self, loaded: &Loaded, all: &[Loaded]) -> Range<u64> {
        let peers = all.iter().filter(|other| other.scenario.system == loaded.scenario.system);
        let longest = peers.max_by_key(|other| other.scenario.seeds).unwrap_or(loaded);
        self.seeds.clone().unwrap_or_else(|| longest.scenario.seed_range())
    }

    /// Removes the figures that were not requested, unless a requested one does not exist.
    fn select_figures(&self, comparison: &mut Comparison) -> Result<(), UsageError> {
        let mut known = FigureNames::default();
        comparison.variants.iter().for_each(|variant| known.add(&variant.tally));
        if let Some(name) = known.missing(&self.figures).next() {
            return Err(UsageError::new(known.problem(name).to_string()));
        }
        let mut values = comparison.variants.iter().flat_map(|variant| variant.figures.0.values());
        if self.predicted && values.all(|value| value.predicted().is_none()) {
            return Err(UsageError::new("no figure has a prediction; remove --predicted"));
        }
        let is_named =
            |name: &str| self.figures.is_empty() || self.figures.iter().any(|wanted| wanted == name);
        for variant in &mut comparison.variants {
            variant.figures.0.retain(|_, value| !self.predicted || value.predicted().is_some());
            variant.figures.0.retain(|name, _| is_named(name));
            if let Some(summary) = &mut variant.tally.availability {
                summary.retain_distributions(|name| !self.predicted && is_named(name));
            }
        }
        Ok(())
    }

    fn report(
        &self,
        (comparison, surveys): (&Comparison, &[Surveyed<'_>]),
        parameter: Option<&Parameter>,
        out: &mut dyn Write,
    ) -> Result<(), UsageError> {
        // The file comes first, because the output may be closed early.
        if let Some(file) = &self.html {
            let html = match parameter {
                _ if !surveys.is_empty() => {
                    resilience::html(&comparison.title, &comparison.results(), surveys)
                }
                Some(parameter) => comparison.html_over(parameter),
                None => comparison.html(),
            };
            files::replace(file, |page| print(page, &html))?;
        }
        let page = self.html.as_ref().map(|file| format!("\n\n page     {}", file.display()));
        let cells =
            if surveys.is_empty() { String::new() } else { resilience::side_by_side(surveys) + "\n\n" };
        match self.format {
            CompareFormat::Text => print(out, &(cells + &comparison.text() + &page.unwrap_or_default())),
            CompareFormat::Json => print(out, &comparison.json_lines_with(surveys)),
        }
    }
}

/// Rejects a page that cannot be written, before the seeds run.
fn check_page(file: &Path) -> Result<(), UsageError> {
    if file.is_dir() {
        return Err(UsageError::new(format!("`{}` is a folder; specify a file in it", file.display())));
    }
    file.parent().filter(|_| !file.exists()).map_or(Ok(()), files::check_folder)
}
