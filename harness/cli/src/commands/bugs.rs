//! `bugs`: how many seeds it takes to find each planted bug.

mod minimized_table;

use std::collections::BTreeSet;
use std::io::Write;
use std::ops::ControlFlow;
use std::time::Duration;

use clap::Args;
use cpu_time::ProcessTime;
use stormglass_core::bug::Bug;
use stormglass_explore::shrink::Effort;
use stormglass_explore::{Case, Report, Subject, Sweep};
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Expect, Scenario};
use stormglass_report::{Tally, columns};

use crate::app::App;
use crate::args::Jobs;
use crate::correct_version;
use crate::exit::{ExitStatus, UsageError};
use crate::minimizing::{check_to_minimize, minimize};
use crate::output::{notice, print};
use crate::stop::{self, Stoppable};

use minimized_table::Row;

/// The distance between the first seeds of two searches, so that they share no seed.
const STRIDE: u64 = 1_000_000;

/// Search for every planted bug, and print how many seeds it takes to find it
#[derive(Debug, Args)]
#[command(alias = "zoo")]
pub(crate) struct Bugs {
    /// Systems (raft), bugs (raft/no-dedupe) or patterns ('raft/read-*') [default: all bugs]
    #[arg(value_name = "SYSTEM[/BUG]")]
    names: Vec<String>,
    /// The largest number of seeds in a search
    #[arg(long, value_name = "N", default_value_t = 2000, value_parser = crate::args::Grouped(clap::value_parser!(u64).range(1..=1_000_000)))]
    limit: u64,
    /// How many searches there are for each bug, each from another first seed
    #[arg(long, alias = "bases", value_name = "N", default_value_t = 10, value_parser = crate::args::Grouped(clap::value_parser!(u64).range(1..=1_000_000)))]
    searches: u64,
    /// Search for each bug once, minimize the failure, and print how small it becomes
    #[arg(long, conflicts_with = "searches")]
    shrink: bool,
    /// How much work to spend on minimizing: a multiple of the default, or `more` for ten times the default
    #[arg(long, value_name = "EFFORT", requires = "shrink")]
    effort: Option<Effort>,
    #[command(flatten)]
    jobs: Jobs,
}

/// A planted bug, and the scenario that should find it.
struct Target<'a> {
    app: &'a App,
    subject: &'a dyn Subject,
    bug: &'static Bug,
    scenario: Scenario,
    case: Box<dyn Case>,
}

/// The result of one search.
struct Search {
    runs: u64,
    /// The time of all cores together.
    cpu: Duration,
    found: Option<Report>,
}

impl Bugs {
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        // All scenarios are loaded before the first run, so that an invalid one does not end a long search.
        let bugs = app.bugs(&self.names)?.into_iter();
        let load = |name: &String| Ok(app.library.load(name, &app.registry)?.scenario);
        let scenarios =
            app.library.names_with_shipped()?.iter().map(load).collect::<Result<Vec<_>, UsageError>>()?;
        let (own, shipped) = scenarios.split_at(app.library.own_names()?.len());
        let targets = bugs
            .map(|(subject, bug)| Target::new(app, own, shipped, subject, bug))
            .collect::<Result<Vec<_>, _>>()?;
        let names: BTreeSet<String> = targets.iter().map(|target| target.scenario.name.clone()).collect();
        app.announce_shipped(&Vec::from_iter(names))?;
        let stoppable = stop::stoppable();
        let status = match self.shrink {
            true => self.minimize_all(&targets, &stoppable, out)?,
            false => self.search_all(&targets, &stoppable, out)?,
        };
        if !stoppable.requested() {
            return Ok(status);
        }
        print(out, "stopped: the table contains only the bugs before that")?;
        Ok(status.max(ExitStatus::Undecided))
    }

    /// Prints how many seeds each bug takes.
    fn search_all(
        &self,
        targets: &[Target<'_>],
        stoppable: &Stoppable,
        out: &mut dyn Write,
    ) -> Result<ExitStatus, UsageError> {
        let mut rows = Vec::new();
        let mut status = ExitStatus::Ok;
        for target in targets {
            let indexes = (0..self.searches).take_while(|_| !stoppable.requested());
            let searches =
                indexes.map(|index| self.search(target, index, stoppable)).collect::<Result<Vec<_>, _>>()?;
            if stoppable.requested() {
                break;
            }
            if searches.iter().any(|search| search.found.is_none()) {
                status = ExitStatus::Violated;
            }
            rows.push([
                target.name(),
                target.scenario.name.clone(),
                seeds(&searches, self.limit),
                cpu_seconds(&searches),
                found_by(&searches),
            ]);
        }
        print(
            out,
            &columns(["bug", "scenario", "seeds to first detection", "CPU seconds", "found by"], rows),
        )?;
        Ok(status)
    }

    /// Prints how small the failure of each bug becomes.
    fn minimize_all(
        &self,
        targets: &[Target<'_>],
        stoppable: &Stoppable,
        out: &mut dyn Write,
    ) -> Result<ExitStatus, UsageError> {
        let mut rows = Vec::new();
        for target in targets {
            let found = self.search(target, 0, stoppable)?.found;
            let row = self.minimize(target, found.as_ref())?;
            if stoppable.requested() {
                break;
            }
            rows.push(row);
        }
        minimized_table::print_table(&rows, out)
    }

    /// Runs seeds from the first seed of this search on, until the bug is found.
    fn search(&self, target: &Target<'_>, index: u64, stoppable: &Stoppable) -> Result<Search, UsageError> {
        let first = index * STRIDE;
        let sweep = Sweep { seeds: first..first + self.limit, jobs: self.jobs.get() };
        let mut tally = Tally::default();
        let start = ProcessTime::now();
        let swept = sweep.run(&*target.case, |report| {
            tally.add(report, &target.scenario.expect);
            let done = tally.settled() || stoppable.requested();
            if done { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        });
        swept.map_err(|problem| target.error(&problem))?;
        let cpu = start.elapsed();
        if let Some(seed) = tally.found.as_ref().map(|found| found.seed)
            && correct_version::failure(target.app, &target.scenario, seed)?.is_some()
        {
            let (bug, scenario) = (target.name(), &target.scenario.name);
            notice(&format!(
                "warning: seed {seed} of {scenario} also fails without {bug}, so it does not show the bug"
            ));
            tally.found = None;
        }
        Ok(Search { runs: tally.runs, cpu, found: tally.found })
    }

    fn minimize(&self, target: &Target<'_>, found: Option<&Report>) -> Result<Row, UsageError> {
        let failure = found.and_then(|report| {
            Some((report.seed, check_to_minimize(report, &Expect::ViolatedBy(caught_by(target.bug)))?))
        });
        let Some((seed, check)) = failure else {
            return Ok(Row { bug: target.name(), seed: None, minimized: None, cpu: Duration::ZERO });
        };
        let start = ProcessTime::now();
        let minimized =
            minimize(&*target.case, seed, check, self.effort.unwrap_or_default(), self.jobs.get())
                .map_err(|problem| target.error(&problem))?;
        Ok(Row { bug: target.name(), seed: Some(seed), minimized, cpu: start.elapsed() })
    }
}

impl<'a> Target<'a> {
    fn new(
        app: &'a App,
        own: &[Scenario],
        shipped: &[Scenario],
        subject: &'a dyn Subject,
        bug: &'static Bug,
    ) -> Result<Target<'a>, UsageError> {
        let scenario = scenario_for(own, subject, bug).or_else(|_| scenario_for(shipped, subject, bug))?;
        let case = subject.case(&scenario).map_err(|problem| error(&scenario, &problem))?;
        Ok(Target { app, subject, bug, scenario, case })
    }

    fn name(&self) -> String {
        format!("{} {}", self.subject.name(), self.bug.name)
    }

    fn error(&self, problem: &Problem) -> UsageError {
        error(&self.scenario, problem)
    }
}

fn error(scenario: &Scenario, problem: &Problem) -> UsageError {
    UsageError::new(format!("`{}`: {problem}", scenario.name))
}

/// The scenario that should find a bug: its own, or the storm of its system.
fn scenario_for(scenarios: &[Scenario], subject: &dyn Subject, bug: &Bug) -> Result<Scenario, UsageError> {
    let mut storm = None;
    for scenario in scenarios {
        match &scenario.bug {
            _ if scenario.system != subject.name() => {}
            Some(planted) if planted == bug.name => return Ok(scenario.clone()),
            None if scenario.name.ends_with("/storm") => storm = Some(scenario),
            _ => {}
        }
    }
    let Some(storm) = storm else {
        let (bug, system) = (bug.name, subject.name());
        return Err(UsageError::new(format!(
            "no scenario has the planted bug `{bug}`, and {system} has no scenario with the name `storm`"
        )));
    };
    Ok(Scenario {
        bug: Some(bug.name.to_owned()),
        expect: Expect::ViolatedBy(caught_by(bug)),
        ..storm.clone()
    })
}

/// The checks that should find a bug.
fn caught_by(bug: &Bug) -> Vec<String> {
    bug.caught_by.iter().map(ToString::to_string).collect()
}

/// The median number of seeds, and the largest.
fn seeds(searches: &[Search], limit: u64) -> String {
    let runs = |search: &Search| if search.found.is_some() { search.runs } else { u64::MAX };
    let mut runs: Vec<u64> = searches.iter().map(runs).collect();
    runs.sort_unstable();
    let shown = |runs: u64| if runs == u64::MAX { format!("> {limit}") } else { runs.to_string() };
    match (runs.get(runs.len() / 2), runs.last()) {
        (Some(&median), Some(&longest)) if runs.len() > 1 => {
            format!("{} (longest of {}: {})", shown(median), runs.len(), shown(longest))
        }
        (only, _) => only.map_or_else(String::new, |&runs| shown(runs)),
    }
}

/// The median CPU time.
fn cpu_seconds(searches: &[Search]) -> String {
    let mut times: Vec<Duration> = searches.iter().map(|search| search.cpu).collect();
    times.sort_unstable();
    times.get(times.len() / 2).map_or_else(String::new, |median| format!("{:.2}", median.as_secs_f64()))
}

/// The checks that found the bug, the most frequent first.
fn found_by(searches: &[Search]) -> String {
    let mut counts: Vec<(usize, &str)> = Vec::new();
    for report in searches.iter().filter_map(|search| search.found.as_ref()) {
        let check = report.verdict.check();
        match counts.iter_mut().find(|(_, name)| *name == check) {
            Some((count, _)) => *count += 1,
            None => counts.push((1, check)),
        }
    }
    counts.sort_by(|one, other| other.cmp(one));
    match &counts[..] {
        [] => "nothing".to_owned(),
        [(_, only)] => (*only).to_owned(),
        several => {
            let words: Vec<String> =
                several.iter().map(|(count, check)| format!("{check} × {count}")).collect();
            words.join(", ")
        }
    }
}
