//! Keeps a minimized failure as a regression test.

pub mod forms;

use std::io::Write;
use std::path::{Path, PathBuf};

use stormglass_core::random::Seed;
use stormglass_core::verdict::Verdict;
use stormglass_explore::Report;
use stormglass_explore::keep::{Kept, Origin, kept_experiment};
use stormglass_explore::shrink::{Effort, EndReason, Signature};
use stormglass_files::Source;
use stormglass_report::coverage::Checked;
use stormglass_report::failure::{Failure, failure_page};

use crate::exit::{ExitStatus, UsageError};
use crate::invocation::failures_folder;
use crate::minimizing::{Minimizer, command_to_continue};
use crate::output::print;
use crate::single_run::SingleRun;
use crate::{files, plan_file};
use forms::{Exact, Keeper, Summary};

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
    /// Minimizes the run, saves it with its forms, and prints its story.
    ///
    /// # Errors
    /// If the run does not fail, or the file has another failure or cannot be written.
    pub fn keep(&self, run: &SingleRun, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        self.keep_with(run, None, out)
    }

    /// `keeper` finds the scenario of a saved plan. A seed brings its own.
    fn keep_with(
        &self,
        run: &SingleRun,
        keeper: Option<&Keeper<'_>>,
        out: &mut dyn Write,
    ) -> Result<ExitStatus, UsageError> {
        let Minimizer { caller, effort, .. } = self.minimizer;
        let report = run.report()?;
        let (check, seed) = (self.choose_check(run, &report)?, report.seed);
        // The first words of the file identify the failure.
        let title = format!("# Kept from {}{}, seed {seed}: {check}: ", run.scenario.name, self.variant);
        let experiment =
            kept_experiment(&run.case, seed, &check).map_err(|it| UsageError::new(it.to_string()))?;
        let suffix = experiment.as_ref().map_or_else(|| seed.to_string(), |(name, _)| name.replace('/', "-"));
        let file = self.choose_file(&run.scenario.name, &suffix, &title)?;
        let replay = caller.line_for("replay", &file);
        let grows = !forms::has_forms(&file);
        // An experiment has one fault already.
        let (text, digest, page) = if let Some((_, plan)) = &experiment {
            let page = failure_page(&Failure::new(&run.scenario, &report, &replay));
            (format!("{title}{}\n#\n{plan}", plan_file::description(&run.case, "")), report.digest, page)
        } else if let Some((old, earlier)) = self.minimized_before(run, &report, &check) {
            let report = earlier.as_ref().unwrap_or(&report);
            let shape = report.verdict.violation().map(|it| Signature::of(it).shape).unwrap_or_default();
            let rest = old
                .split_once('\n')
                .filter(|(first, _)| first.contains(", seed "))
                .map_or(&old[..], |it| it.1);
            (
                format!("{title}{}\n{rest}", plan_file::description(&run.case, &shape)),
                report.digest,
                failure_page(&Failure::new(&run.scenario, report, &replay)),
            )
        } else {
            let no_plan = || {
                UsageError::new(format!(
                    "seed {} cannot be kept: `{check}` does not depend on a plan",
                    run.seed
                ))
            };
            let best = run.file_in(&failures_folder(), seed);
            let also = grows.then_some((&*file, &*title));
            let minimized =
                self.minimizer.run_keeping(run, (seed, &check), &best, also)?.ok_or_else(no_plan)?.minimized;
            if minimized.ended == EndReason::Stopped && !grows {
                return Summary::Stopped.print("", out);
            }
            let command_to_continue = command_to_continue(&minimized, &replay, effort);
            let failure = Failure {
                minimized: Some(&minimized),
                command_to_continue: command_to_continue.as_deref(),
                ..Failure::new(&run.scenario, &report, &replay)
            };
            (
                plan_file::minimized(&run.case, &title, seed, &minimized),
                minimized.report.digest,
                failure_page(&failure),
            )
        };
        let expected = match run.scenario.bug.is_some() || run.scenario.must_find_bug() {
            true => "it must still find the planted bug",
            false => "it fails until the bug is fixed",
        };

        let source = Source::new(file.display().to_string(), &text);
        let (kept, origin) = match keeper {
            Some(keeper) => keeper.open(&source, run.file.as_deref())?,
            None => (
                Kept::open_beside(&run.case, &source)?,
                Origin { scenario: run.scenario.name.clone(), set: Vec::new(), experiment: None },
            ),
        };
        let origin = Origin { experiment: experiment.map(|(name, _)| name).or(origin.experiment), ..origin };
        // The file comes first, because the output may be closed early.
        let summary = Exact { kept, origin, text, digest: Some(digest) }.save_with_forms(
            self.minimizer,
            &file,
            (run.file.is_some(), grows),
        )?;
        print(out, &page)?;

        summary.print(&format!(" kept     {}: tests run it first, and {expected}", file.display()), out)
    }

    /// The text of a plan of this run that is minimized already, with its report if that is not the run's own. More effort minimizes it again.
    fn minimized_before(
        &self,
        run: &SingleRun,
        report: &Report,
        check: &str,
    ) -> Option<(String, Option<Report>)> {
        let source =
            Source::open(&run.file.clone().unwrap_or_else(|| run.file_in(&failures_folder(), report.seed)))
                .ok()?;
        if self.minimizer.effort != Effort::DEFAULT
            || !plan_file::is_minimized(&source.text)
            || run.file.is_some() && !self.variant.is_empty()
        {
            return None;
        }
        let kept =
            Kept::open_beside(&run.case, &source).ok().filter(|it| it.is_of(&run.case, run.seed, check))?;
        let earlier = if run.file.is_some() {
            None
        } else {
            Some(crate::single_run::diagnosed(&kept.exact.case, Seed(0)).ok()?)
        };
        earlier.as_ref().unwrap_or(report).verdict.violation().filter(|it| it.check == check)?;
        Some((plan_file::comments(&source.text) + &kept.exact.case.file(Seed(0)).ok()?, earlier))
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
            let is_known = !Checked::in_run(report).known_shown().is_empty();
            let known = if is_known {
                "; `--set known=[]` makes its known failure count"
            } else if !report.beyond_promise.is_empty() {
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
    fn choose_file(&self, scenario: &str, suffix: &str, title: &str) -> Result<PathBuf, UsageError> {
        let name = match self.name {
            Some(name) if is_file_name(name) => name.to_owned(),
            Some(name) => {
                return Err(UsageError::new(format!(
                    "`{name}` is not a valid name: use letters, digits, `-`, `_` and `.`"
                )));
            }
            None => format!("{}-{suffix}", files::stem(scenario)),
        };
        let file = self.folder.join(format!("{name}.toml"));
        match Source::open(&file) {
            Ok(old) if !old.text.starts_with(title) => Err(forms::contains_another(&file)),
            _ => Ok(file),
        }
    }
}

fn is_file_name(name: &str) -> bool {
    let is_allowed = |char: char| char.is_alphanumeric() || "-_.".contains(char);
    !name.is_empty() && !name.starts_with('.') && name.chars().all(is_allowed)
}
