//! `alerts`: tests alerting rules with the metrics of runs.

use std::io::{self, Write};
use std::ops::Range;
use std::path::{Path, PathBuf, absolute};

use clap::Args;
use stormglass_core::random::Seed;
use stormglass_explore::{Report, audited};
use stormglass_report::failure::timeline_text;
use stormglass_report::{Failure, failure_page, results_table};
use stormglass_runner::alerts::{AlertCheck, INSTALL, Promtool};

use crate::app::App;
use crate::args::{Jobs, seeds};
use crate::exit::{ExitStatus, UsageError};
use crate::invocation::quoted;
use crate::library::Loaded;
use crate::output::{advise, print};
use crate::sweep_report::SweepResult;
use crate::sweeps::{self, PreparedSweep, Until};
use crate::{files, stop};

const EXAMPLE: &str = r#"[alerts]
rules = "alerts.yml"
resolve-within = "5s"
fires = [{ alert = "NodeDown", during = "crash", within = "3s" }]"#;

/// Test Prometheus alerting rules against simulated faults
///
/// Each alert must fire in time during a fault, resolve after it, and stay quiet without it. This command needs promtool.
#[derive(Debug, Args)]
#[command(after_help = "
    # Test the alerts of all scenarios that assert something about them.
    alerts
    # Show when your own rules fire and resolve in one run.
    alerts deployment/region-loss --rules rules.yml --seed 0
")]
pub(crate) struct Alerts {
    /// Name scenarios, folders or patterns, or give the paths of files [default: all scenarios that assert something about alerts]
    #[arg(value_name = "SCENARIO")]
    scenarios: Vec<String>,
    /// Test the rules in this file instead of those that the scenarios name
    #[arg(long, value_name = "FILE", help_heading = "Scenario options")]
    rules: Option<PathBuf>,
    /// Run this number of seeds, or a range such as 100..200 [default: the number in each scenario]
    #[arg(long, value_name = "N|A..B", value_parser = seeds, allow_negative_numbers = true, help_heading = "Scenario options")]
    seeds: Option<Range<u64>>,
    /// Test one seed of one scenario, and show when each alert fires and resolves
    #[arg(long, value_name = "SEED", conflicts_with_all = ["seeds", "jobs"], allow_negative_numbers = true, value_parser = crate::args::number::<u64>(), help_heading = "Scenario options")]
    seed: Option<u64>,
    /// Write the test of the --seed to this file for `promtool test rules`, instead of running it
    #[arg(long, value_name = "FILE", requires = "seed", help_heading = "Output options")]
    save: Option<PathBuf>,
    #[command(flatten)]
    jobs: Jobs,
}

/// A scenario with its rules.
type Drill = (Loaded, AlertCheck);

impl Alerts {
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        let drills = self.load(app)?;
        if self.seed.is_some() && drills.len() > 1 {
            let names: Vec<&str> = drills.iter().map(|(loaded, _)| &loaded.called[..]).collect();
            return Err(UsageError::new(format!(
                "--seed needs one scenario; choose from {}",
                names.join(", ")
            )));
        }
        if self.save.is_some() && self.seed.is_none() {
            return Err(UsageError::new("`--save` has no effect without `--seed`"));
        }
        match (self.seed.map(Seed), &self.save, Promtool::find()) {
            (Some(seed), Some(file), _) => save(app, &drills[0], seed, file, out),
            (_, _, None) => {
                print(out, &format!("alerts NOT CHECKED: {INSTALL}")).map(|()| ExitStatus::Undecided)
            }
            (Some(seed), None, Some(promtool)) => self.show(app, &drills[0], seed, &promtool, out),
            (None, _, Some(promtool)) => self.sweep(app, drills, &promtool, out),
        }
    }

    /// The scenarios that assert something about alerts. Each word must match at least one.
    fn load(&self, app: &App) -> Result<Vec<Drill>, UsageError> {
        let (mut names, mut drills) = (Vec::new(), Vec::new());
        for name in app.scenarios_to_test(&self.scenarios)? {
            let mut loaded = app.library.load(&name, &app.registry)?;
            if let Some(rules) = &self.rules {
                loaded.set_rules(rules);
            }
            if let Some(check) = loaded.alerts().map_err(|problem| loaded.error(&problem))? {
                names.push(name);
                drills.push((loaded, check));
            }
        }
        let nothing =
            |what: &str| UsageError::new(format!("{what} about alerts; add a table such as\n\n{EXAMPLE}"));
        for word in &self.scenarios {
            if !app.select(word)?.iter().any(|name| names.contains(name)) {
                return Err(nothing(&format!("`{word}` asserts nothing")));
            }
        }
        if drills.is_empty() { Err(nothing("no scenario asserts anything")) } else { Ok(drills) }
    }

    fn sweep(
        &self,
        app: &App,
        drills: Vec<Drill>,
        promtool: &Promtool,
        out: &mut dyn Write,
    ) -> Result<ExitStatus, UsageError> {
        let mut prepared = Vec::new();
        for (loaded, check) in drills {
            let case =
                check.added_to(loaded.case_without_alerts(&app.registry)?, promtool.clone(), Seed(0), 1);
            let seeds = self.seeds.clone().unwrap_or_else(|| loaded.scenario.seed_range());
            case.start(Seed(seeds.start)).map_err(|problem| loaded.error(&problem))?;
            prepared.push(PreparedSweep { loaded, case, seeds, survey: None });
        }
        let stoppable = stop::stoppable();
        let results = sweeps::run_all(prepared, Until::Found, self.jobs.get(), &stoppable)?;
        print(out, &results_table(results.iter().map(|result| (&result.scenario, &result.tally))))?;
        for result in results.iter().filter(|result| result.exit_status() != ExitStatus::Ok) {
            if let Some(report) = result.tally.first_violation().or(result.tally.first_unknown.as_ref()) {
                let again = self.command(app, &result.called, report);
                let failure =
                    Failure { seeds: result.tally.runs, ..Failure::new(&result.scenario, report, &again) };
                print(out, &format!("\n{}", failure_page(&failure)))?;
            }
        }
        results.iter().for_each(SweepResult::print_remarks);
        Ok(sweeps::exit_status(&results, ExitStatus::Ok, stoppable.requested()))
    }

    fn show(
        &self,
        app: &App,
        (loaded, check): &Drill,
        seed: Seed,
        promtool: &Promtool,
        out: &mut dyn Write,
    ) -> Result<ExitStatus, UsageError> {
        let invalid = |problem| loaded.error(&problem);
        let case =
            check.clone().added_to(loaded.case_without_alerts(&app.registry)?, promtool.clone(), seed, 1);
        let report = audited(&case, seed).map_err(invalid)?;
        if !report.verdict.is_ok() {
            let again = self.command(app, &loaded.called, &report);
            print(out, &failure_page(&Failure::new(&loaded.scenario, &report, &again)))?;
            return Ok(report.verdict.violation().map_or(ExitStatus::Undecided, |_| ExitStatus::Violated));
        }
        let test = check.test(&case, seed).map_err(invalid)?;
        let timeline = timeline_text(&check.timeline(promtool, &test).map_err(invalid)?);
        print(out, &format!("OK        {}   seed {seed}   alerts\n\n{timeline}", loaded.scenario.name))?;
        test.assertions().try_for_each(|assertion| print(out, &format!(" passed   {assertion}")))?;
        advise(&loaded.scenario.name, &test.remarks());
        Ok(ExitStatus::Ok)
    }

    /// The command that tests this run again.
    fn command(&self, app: &App, called: &str, report: &Report) -> String {
        let rules = self.rules.as_ref().map(|rules| format!(" --rules {}", quoted(&rules.to_string_lossy())));
        app.line(&format!("alerts {called} --seed {}{}", report.seed, rules.unwrap_or_default()))
    }
}

fn save(
    app: &App,
    (loaded, check): &Drill,
    seed: Seed,
    file: &Path,
    out: &mut dyn Write,
) -> Result<ExitStatus, UsageError> {
    if loaded.shipped_rules().is_some() {
        let copy = app.line(&format!("copy {}", loaded.called));
        return Err(UsageError::new(format!(
            "a saved test names its file of rules, and these rules are inside the program; first run: {copy}"
        )));
    }
    let case = loaded.case_without_alerts(&app.registry)?;
    let test = check.test(&case, seed).map_err(|problem| loaded.error(&problem))?;
    if file.canonicalize().ok() == check.file().canonicalize().ok() {
        return Err(UsageError::new(format!(
            "`{}` contains the rules; specify another file",
            file.display()
        )));
    }
    let rules = save_rules(check, file, out)?;
    files::replace(file, |text| {
        let rules = path_from(file, &rules).map_err(|error| files::not_written(file, &error))?;
        print(text, test.file(&rules.to_string_lossy()).trim_end())
    })?;
    print(out, &format!("saved; run it with: promtool test rules {}", quoted(&file.to_string_lossy())))?;
    advise(&loaded.scenario.name, &test.remarks());
    Ok(ExitStatus::Ok)
}

/// The file of rules for the test in `test`. If `promtool` needs them rewritten, they are saved next to the test.
fn save_rules(check: &AlertCheck, test: &Path, out: &mut dyn Write) -> Result<PathBuf, UsageError> {
    const HEADER: &str = "# Written by `stormglass alerts --save`";
    let Some(rules) = check.rewritten_rules() else { return Ok(check.file().to_owned()) };
    let file = test.with_extension("rules.yml");
    if std::fs::read(&file).is_ok_and(|old| !old.starts_with(HEADER.as_bytes())) {
        return Err(UsageError::new(format!(
            "the test needs a copy of the rules in `{}`, which exists; specify another file",
            file.display()
        )));
    }
    files::replace(&file, |text| {
        print(text, &format!("{HEADER}, for promtool only.\n{}", rules.trim_end()))
    })?;
    print(
        out,
        &format!("the test reads a copy of the rules, {}; save it again when they change", file.display()),
    )?;
    Ok(file)
}

/// The relative path from the folder of `file` to `target`, so that both can be in a repository.
fn path_from(file: &Path, target: &Path) -> io::Result<PathBuf> {
    let (folder, target) = (absolute(file)?.with_file_name("").canonicalize()?, target.canonicalize()?);
    let shared = folder.iter().zip(&target).take_while(|(one, other)| one == other).count();
    Ok(folder.iter().skip(shared).map(|_| "..".as_ref()).chain(target.iter().skip(shared)).collect())
}
