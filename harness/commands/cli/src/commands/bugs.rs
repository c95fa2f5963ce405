//! `bugs`: how many seeds it takes to find each planted bug.

mod minimized_table;

use std::collections::BTreeSet;
use std::io::Write;
use std::ops::ControlFlow;
use std::time::Duration;

use clap::Args;
use cpu_time::ProcessTime;
use stormglass_core::bug::Bug;
use stormglass_core::numbered::sort_by;
use stormglass_explore::shrink::Effort;
use stormglass_explore::{Case, Report, Subject, Sweep};
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Expect, Scenario};
use stormglass_report::{Tally, columns};
use stormglass_runner::sweeping::{Sweeping, Until};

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

/// Search for the planted bugs, and print how many seeds each one takes
#[derive(Debug, Args)]
#[command(after_help = "
    # Search for one planted bug.
    bugs raft/read-local-leader
    # Find each bug of one system once, and minimize its failure.
    bugs lock --shrink
")]
pub(crate) struct Bugs {
    /// Name systems (raft), bugs (raft/no-dedupe) or patterns ('raft/read-*') [default: all bugs]
    #[arg(value_name = "SYSTEM[/BUG]")]
    names: Vec<String>,
    /// End a search after this many seeds
    #[arg(long, value_name = "N", default_value_t = 2000, value_parser = crate::args::Grouped(clap::value_parser!(u64).range(1..=1_000_000)), help_heading = "Search options")]
    limit: u64,
    /// Search this many times for each bug, each time from a different first seed
    #[arg(long, value_name = "N", default_value_t = 10, value_parser = crate::args::Grouped(clap::value_parser!(u64).range(1..=1_000_000)), help_heading = "Search options")]
    searches: u64,
    /// Search in the general storm of each system, even if a bug has its own scenario. Every violation counts
    #[arg(long, help_heading = "Search options")]
    storm: bool,
    /// Also end a search after this many CPU seconds. The result then depends on the speed of the machine
    #[arg(long, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(1..), help_heading = "Search options")]
    cpu: Option<u64>,
    /// Search for each bug once, minimize the failure, and print how small it becomes
    #[arg(long, conflicts_with = "searches", help_heading = "Minimizing options")]
    shrink: bool,
    /// Spend this multiple of the default work on minimizing. The word `more` means ten times the default
    #[arg(long, value_name = "EFFORT", requires = "shrink", help_heading = "Minimizing options")]
    effort: Option<Effort>,
    #[command(flatten)]
    jobs: Jobs,
}

/// A planted bug, and the scenario that should find it.
struct Target<'a> {
    app: &'a App,
    subject: &'a Subject,
    bug: &'static Bug,
    scenario: Scenario,
    case: Case,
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
            .filter(|(subject, _)| {
                !self.storm || !self.names.is_empty() || storm_of(&scenarios, subject).is_some()
            })
            .map(|(subject, bug)| {
                let find = |scenarios| scenario_for(scenarios, subject, bug, self.storm);
                Target::new(app, find(own).or_else(|_| find(shipped))?, subject, bug)
            })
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
        let mut missed = 0;
        for target in targets {
            let indexes = (0..self.searches).take_while(|_| !stoppable.requested());
            let searches =
                indexes.map(|index| self.search(target, index, stoppable)).collect::<Result<Vec<_>, _>>()?;
            if stoppable.requested() {
                break;
            }
            missed += usize::from(searches.iter().any(|search| search.found.is_none()));
            rows.push([
                target.name(),
                target.scenario.name.clone(),
                seeds(&searches),
                cpu_seconds(&searches),
                found_by(&searches),
            ]);
        }
        let all = rows.len();
        print(
            out,
            &columns(["bug", "scenario", "seeds to first detection", "CPU seconds", "found by"], rows),
        )?;
        if self.storm {
            print(out, &format!("\nthe storms found {} of {all} bugs in every search", all - missed))?;
        }
        Ok(if missed == 0 { ExitStatus::Ok } else { ExitStatus::Violated })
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
        let mut ends_in_time =
            |_: &mut Tally| match self.cpu.is_some_and(|limit| start.elapsed().as_secs() >= limit) {
                true => ControlFlow::Break(()),
                false => ControlFlow::Continue(()),
            };
        let sweeping = Sweeping::new(&target.scenario, &target.case, sweep, Until::FOUND);
        Sweeping { stop: Some(stoppable.flag()), ..sweeping }
            .run(&mut tally, &mut ends_in_time)
            .map_err(|problem| target.error(&problem))?;
        let cpu = start.elapsed();
        if let Some(seed) = tally.found.as_ref().map(|found| found.seed)
            && correct_version::failure(target.app, &target.scenario, seed)?.is_some()
        {
            let (bug, scenario) = (target.name(), &target.scenario.name);
            notice(&format!(
                "note:  seed {seed} of {scenario} also fails without {bug}, so it does not show the bug"
            ));
            tally.found = None;
        }
        Ok(Search { runs: tally.runs, cpu, found: tally.found })
    }

    fn minimize(&self, target: &Target<'_>, found: Option<&Report>) -> Result<Row, UsageError> {
        let expect = if self.storm { Expect::Violated } else { Expect::ViolatedBy(caught_by(target.bug)) };
        let failure = found.and_then(|report| Some((report.seed, check_to_minimize(report, &expect)?)));
        let Some((seed, check)) = failure else {
            return Ok(Row { bug: target.name(), seed: None, minimized: None, cpu: Duration::ZERO });
        };
        let start = ProcessTime::now();
        let minimized = minimize(&target.case, seed, check, self.effort.unwrap_or_default(), self.jobs.get())
            .map_err(|problem| target.error(&problem))?;
        Ok(Row { bug: target.name(), seed: Some(seed), minimized, cpu: start.elapsed() })
    }
}

impl<'a> Target<'a> {
    fn new(
        app: &'a App,
        scenario: Scenario,
        subject: &'a Subject,
        bug: &'static Bug,
    ) -> Result<Target<'a>, UsageError> {
        let case = subject.case(&scenario).map_err(|problem| error(&scenario, &problem))?;
        Ok(Target { app, subject, bug, scenario, case })
    }

    fn name(&self) -> String {
        format!("{} {}", self.subject.name, self.bug.name)
    }

    fn error(&self, problem: &Problem) -> UsageError {
        error(&self.scenario, problem)
    }
}

fn error(scenario: &Scenario, problem: &Problem) -> UsageError {
    UsageError::new(format!("`{}`: {problem}", scenario.name))
}

/// The scenario that should find a bug: its own, or the storm of its system.
fn scenario_for(
    scenarios: &[Scenario],
    subject: &Subject,
    bug: &Bug,
    only_storm: bool,
) -> Result<Scenario, UsageError> {
    let (name, system) = (bug.name, subject.name);
    let has_bug = |scenario: &&Scenario| scenario.system == system && scenario.bug.as_deref() == Some(name);
    if let Some(own) = scenarios.iter().find(has_bug).filter(|_| !only_storm) {
        return Ok(own.clone());
    }
    let lacking = format!("{system} has no scenario with the name `storm`");
    let storm = storm_of(scenarios, subject).ok_or_else(|| match only_storm {
        true => UsageError::new(lacking),
        false => UsageError::new(format!("no scenario has the planted bug `{name}`, and {lacking}")),
    })?;
    let expect = if only_storm { Expect::Violated } else { Expect::ViolatedBy(caught_by(bug)) };
    Ok(Scenario { bug: Some(name.to_owned()), expect, ..storm.clone() })
}

fn storm_of<'s>(scenarios: &'s [Scenario], subject: &Subject) -> Option<&'s Scenario> {
    let is_storm = |scenario: &&Scenario| scenario.bug.is_none() && scenario.name.ends_with("/storm");
    scenarios.iter().filter(is_storm).rfind(|scenario| scenario.system == subject.name)
}

/// The checks that should find a bug.
fn caught_by(bug: &Bug) -> Vec<String> {
    bug.caught_by.iter().map(ToString::to_string).collect()
}

/// The median number of seeds, and the largest.
fn seeds(searches: &[Search]) -> String {
    let mut runs: Vec<(bool, u64)> =
        searches.iter().map(|search| (search.found.is_none(), search.runs)).collect();
    sort_by(&mut runs, Ord::cmp);
    let shown =
        |(is_missed, runs): (bool, u64)| if is_missed { format!("> {runs}") } else { runs.to_string() };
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
    sort_by(&mut times, Ord::cmp);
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
    sort_by(&mut counts, |one, other| other.cmp(one));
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
