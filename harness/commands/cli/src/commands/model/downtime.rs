//! `model downtime`: runs a drill for each kind of outage, and weighs its downtime with the rate of that outage.

mod drill;
mod estimate;

use std::io::Write;
use std::ops::Range;

use clap::{Args, ValueEnum};
use stormglass_check::availability::span::Span;
use stormglass_files::Override;

use crate::app::App;
use crate::args::{Jobs, seeds};
use crate::exit::{ExitStatus, UsageError};
use crate::output::{notice, print};
use crate::sweeps::{self, PreparedSweep, Until};
use crate::{slow_build, stop};

use drill::{Runs, View};
use estimate::Estimate;

/// Fewer seeds give a very wide interval.
const DEFAULT_SEEDS: u64 = 10;

/// Estimate the downtime per year from a drill and a rate for each kind of outage
#[derive(Debug, Args)]
#[command(after_help = "
    # A region is lost twice a year.
    model downtime deployment/region-loss=2/y
    # Test whether the design reaches an objective.
    model downtime deployment/region-loss=2/y --objective 99.99%
")]
pub(super) struct Downtime {
    /// Name a scenario with the faults of one incident, and say how often it happens, such as deployment/region-loss=2/y or zone.toml=1/90d
    #[arg(value_name = "DRILL=RATE", required = true, value_parser = drill_and_rate)]
    drills: Vec<(String, f64)>,
    /// Require this availability, such as 99.99%. The exit code is 1 if the mean year misses it, and 3 if that is undecided
    #[arg(long, value_name = "SHARE", value_parser = objective, help_heading = "Verdict options")]
    objective: Option<f64>,
    /// Choose whose downtime counts
    #[arg(long, value_enum, default_value_t, help_heading = "Verdict options")]
    of: View,
    /// Change a value of all drills, such as params.ttl=30s
    #[arg(long, value_name = "KEY=VALUE", help_heading = "Scenario options")]
    set: Vec<Override>,
    /// Run this number of seeds, or a range such as 100..200 [default: those of each drill, but at least 10]
    #[arg(long, value_name = "N|A..B", value_parser = seeds, allow_negative_numbers = true, help_heading = "Scenario options")]
    seeds: Option<Range<u64>>,
    #[command(flatten)]
    jobs: Jobs,
    /// Choose the output format
    #[arg(long, value_enum, default_value_t, help_heading = "Output options")]
    format: DowntimeFormat,
}

#[derive(Clone, Copy, Debug, Default, ValueEnum)]
enum DowntimeFormat {
    /// A table
    #[default]
    Text,
    /// One JSON object
    Json,
}

impl Downtime {
    pub(super) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        let prepared =
            self.drills.iter().map(|(word, _)| self.prepare(word, app)).collect::<Result<Vec<_>, _>>()?;
        slow_build::warn(app, prepared.iter().map(|sweep| (&sweep.loaded.scenario, &sweep.seeds)));
        let (stoppable, mut runs) = (stop::stoppable(), vec![Runs::default(); prepared.len()]);
        let results = sweeps::run_observed(
            prepared,
            Until::LastSeed,
            self.jobs.get(),
            &stoppable,
            &mut |drill, report| {
                runs[drill].add(report, self.of);
            },
        )?;
        if stoppable.requested() {
            notice("stopped before all drills were measured");
            return Ok(ExitStatus::Undecided);
        }
        let drills = runs.into_iter().zip(&results).zip(&self.drills);
        let drills = drills.map(|((runs, result), (_, per_year))| runs.into_drill(result, *per_year, app));
        let estimate = Estimate::new(drills.collect::<Result<_, _>>()?, self.of, self.objective)?;
        match self.format {
            DowntimeFormat::Text => print(out, &estimate.text())?,
            DowntimeFormat::Json => print(out, &estimate.json().to_string())?,
        }
        Ok(sweeps::exit_status(&results, estimate.status(), false))
    }

    fn prepare(&self, word: &str, app: &App) -> Result<PreparedSweep, UsageError> {
        let loaded =
            app.library.load(&app.scenario(word)?, &app.registry)?.overridden(&self.set, &app.registry)?;
        let scenario = &loaded.scenario;
        if scenario.nemesis.is_some() || scenario.outages.is_some() {
            return Err(UsageError::new(format!(
                "`{word}` draws random faults, so a run of it is not one incident; use a scenario without [nemesis] and [outages]"
            )));
        }
        let own = scenario.first_seed..scenario.first_seed.saturating_add(scenario.seeds.max(DEFAULT_SEEDS));
        let seeds = self.seeds.clone().unwrap_or(own);
        if seeds.end - seeds.start < 2 {
            return Err(UsageError::new("an interval needs at least two seeds; raise --seeds"));
        }
        let (case, mut loaded) = (loaded.case_without_alerts(&app.registry)?.measuring(), loaded);
        // The estimate is about the drill, and not about its alerts.
        loaded.scenario.alerts = None;
        Ok(PreparedSweep { loaded, case, seeds, survey: None })
    }
}

/// The name of a drill, and its incidents per year.
fn drill_and_rate(text: &str) -> Result<(String, f64), String> {
    let help =
        "write a drill and how often it happens, such as deployment/region-loss=2/y or zone.toml=1/90d";
    let (drill, rate) = text.rsplit_once('=').filter(|(drill, _)| !drill.is_empty()).ok_or(help)?;
    let (count, period) = rate.split_once('/').ok_or(help)?;
    let count: f64 = count.trim().parse().map_err(|_| format!("`{count}` is not a number; {help}"))?;
    let one = if period.trim().starts_with(char::is_alphabetic) { "1" } else { "" };
    let period = format!("{one}{period}").parse::<Span>().map_err(|error| error.to_string())?;
    let per_year = count * Span::from_years(1).as_hours() / period.as_hours();
    match per_year > 0.0 && per_year <= 1e9 {
        true => Ok((drill.to_owned(), per_year)),
        false => Err(format!("`{rate}` must be more than 0, and at most a billion a year")),
    }
}

fn objective(text: &str) -> Result<f64, &'static str> {
    let number = text.strip_suffix('%').map_or(text.to_owned(), |percent| format!("{}e-2", percent.trim()));
    let share = number.parse().ok().filter(|&share| share > 0.0 && share < 1.0);
    share.ok_or("write an availability above 0% and below 100%, such as 99.99% or 0.9999")
}
