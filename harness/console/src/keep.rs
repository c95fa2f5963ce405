//! Keeps a minimized failure as a regression test.

use std::io::Write;
use std::path::{Path, PathBuf};

use stormglass_core::random::Seed;
use stormglass_core::verdict::Verdict;
use stormglass_explore::Report;
use stormglass_plan::internal::BeyondPromise;
use stormglass_story::coverage::Checked;
use stormglass_story::failure::{Failure, failure_page};

use crate::exit::{ExitStatus, UsageError};
use crate::invocation::failures_folder;
use crate::minimizing::{Minimizer, command_to_continue};
use crate::output::print;
use crate::single_run::SingleRun;
use crate::{files, plan_file};

/// How and where a failure is kept.
pub struct Keeping<'k> {
    /// It saves its best plan so far in the usual folder.
    pub minimizer: Minimizer<'k>,
    /// The folder of kept plans.
    pub folder: &'k Path,
    /// The name of the file, if it is not that of the scenario and the seed.
    pub name: Option<&'k str>,
    /// The check that must be violated, if it is not the first one.
    pub check: Option<&'k str>,
    /// The words that follow the name of the scenario in the title, such as ` on turmoil`.
    pub variant: &'k str,
}

impl Keeping<'_> {
    /// Minimizes the run, saves it, and prints its story.
    ///
    /// # Errors
    /// If the run does not fail, or the file has another failure or cannot be written.
    pub fn keep(&self, run: &SingleRun, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        let Minimizer { caller, effort, .. } = self.minimizer;
        let report = run.report()?;
        let (check, seed) = (self.choose_check(run, &report)?, report.seed);
        // The first words of the file identify the failure.
        let title = format!("# Kept from {}{}, seed {seed}: {check}: ", run.scenario.name, self.variant);
        let file = self.choose_file(&run.scenario.name, seed, &title)?;
        let result = self.minimizer.run(run, seed, &check, &run.file_in(&failures_folder(), seed))?;
        let no_plan = || {
            UsageError::new(format!("seed {} cannot be kept: `{check}` does not depend on a plan", run.seed))
        };
        let minimized = result.ok_or_else(no_plan)?.minimized;
        let replay = caller.line_for("replay", &file);
        let command_to_continue = command_to_continue(&minimized, &replay, effort);
        let failure = Failure {
            minimized: Some(&minimized),
            command_to_continue: command_to_continue.as_deref(),
            ..Failure::new(&run.scenario, &report, &replay)
        };
        // The file comes first, because the output may be closed early.
        plan_file::save(&file, &plan_file::minimized(&title, seed, &minimized))?;
        print(out, &failure_page(&failure))?;
        let expected = match run.scenario.bug.is_some() || run.scenario.must_find_bug() {
            true => "it must still find the planted bug",
            false => "it fails until the bug is fixed",
        };
        print(out, &format!(" kept     {}: tests run it first, and {expected}", file.display()))?;
        Ok(ExitStatus::Ok)
    }

    /// The check for which the run is kept.
    fn choose_check(&self, run: &SingleRun, report: &Report) -> Result<String, UsageError> {
        let (name, seed) = (&run.scenario.name, report.seed);
        if stormglass_explore::is_refusal(&report.verdict) && self.check.is_none() {
            return Err(UsageError::new(format!(
                "`{name}` seed {seed} has no plan to keep: {}",
                report.verdict
            )));
        }
        let passes = || {
            let verdict = &report.verdict;
            let is_known = !Checked::in_run(&report.figures).known_shown().is_empty();
            let known = if is_known {
                "; `--set known=[]` makes its known failure count"
            } else if report.figures.iter().any(|it| BeyondPromise::of(it).is_some()) {
                "; `--set 'promises=[]'` makes its failure beyond the promise count"
            } else {
                ""
            };
            UsageError::new(format!(
                "`{name}` seed {seed} does not fail ({verdict}): only failures can be kept{known}"
            ))
        };
        let Some(check) = self.check else {
            return run.check_to_minimize(report).map(str::to_owned).ok_or_else(passes);
        };
        let violated = report.verdicts.iter().filter(|verdict| verdict.violation().is_some());
        let violated: Vec<&str> = violated.map(Verdict::check).collect();
        if violated.contains(&check) {
            Ok(check.to_owned())
        } else if violated.is_empty() {
            Err(passes())
        } else {
            Err(UsageError::new(format!(
                "`{name}` seed {seed} does not violate `{check}`; it violates {}",
                violated.join(", ")
            )))
        }
    }

    /// The file for the plan. It must not contain another failure.
    fn choose_file(&self, scenario: &str, seed: Seed, title: &str) -> Result<PathBuf, UsageError> {
        let name = match self.name {
            Some(name) if is_file_name(name) => name.to_owned(),
            Some(name) => {
                return Err(UsageError::new(format!(
                    "`{name}` is not a valid name: use letters, digits, `-`, `_` and `.`"
                )));
            }
            None => format!("{}-{seed}", files::stem(scenario)),
        };
        let file = self.folder.join(format!("{name}.toml"));
        match std::fs::read_to_string(&file) {
            Ok(old) if !old.starts_with(title) => Err(UsageError::new(format!(
                "`{}` contains another failure; choose another name with --name, or delete the file",
                file.display()
            ))),
            _ => Ok(file),
        }
    }
}

fn is_file_name(name: &str) -> bool {
    let is_allowed = |char: char| char.is_alphanumeric() || "-_.".contains(char);
    !name.is_empty() && !name.starts_with('.') && name.chars().all(is_allowed)
}
