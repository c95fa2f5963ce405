//! Saves a failure with its forms, and renews those of a file. Forms are replaced only when their new text is complete.

use std::cell::RefCell;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::time::Duration;

use stormglass_core::random::Seed;
use stormglass_explore::keep::{
    Evidence, FailedRun, Kept, KeptFile, Origin, Renewed, Tested, Tuning, Written,
};
use stormglass_explore::shrink::EndReason;
use stormglass_explore::{Registry, audited};
use stormglass_files::Source;
use stormglass_files::migrate::in_present_format;
use stormglass_plan::engine::Digest;
use stormglass_plan::problem::Problem;

use super::Keeping;
use crate::exit::{ExitStatus, UsageError};
use crate::kept::opening::{FindScenario, Opened, open};
use crate::minimizing::{Minimizer, minimize};
use crate::output::{advise, print};
use crate::progress::Progress;
use crate::single_run::SingleRun;
use crate::{plan_file, stop};

const FRAGILE: &str = "UNDECIDED: this failure is too rare to guard against, so a pass will be reported as stale; keep another seed of it, or try `--effort more`";
const NEEDS_SCENARIO: &str = "UNDECIDED: this plan cannot be varied without its scenario, so a pass will be reported as stale; keep it again with `--from SCENARIO`";
const UNFINISHED: &str =
    "UNDECIDED: it was stopped before all forms were measured; `keep --renew` measures them";
const NAME_SCENARIO: &str = "name its scenario with `--from SCENARIO`, or renew it while the fix is reverted";
const REVERT_FIX: &str =
    "renew it while the fix is reverted; or delete the file, if the fix has made its situation impossible";

/// Keeps and renews failures whose scenarios can be found.
pub struct Keeper<'k> {
    /// The systems.
    pub registry: &'k Registry,
    /// Finds their scenarios.
    pub find: FindScenario<'k>,
    /// The scenario, if the user has named it.
    pub origin: Option<Origin>,
}

/// The exact plan of a failure.
pub(super) struct Exact {
    pub(super) kept: Kept,
    pub(super) origin: Origin,
    pub(super) text: String,
    /// `None` if it passes.
    pub(super) digest: Option<Digest>,
}

/// What has become of a file.
pub(super) enum Summary {
    Saved(Written),
    /// A plan with several checks has got the present format, after these runs.
    Migrated(String),
    /// It has the plan and the forms that were complete, with this forecast.
    Unfinished(String),
    /// It is as it was.
    Stopped,
    /// Nothing was saved, because this run fails although the exact plan passes.
    Fails(FailedRun),
}

impl Exact {
    /// Unless it `replaces` whatever the file has, that must not be a failure of another scenario. A file that `grows` has the best text at all times.
    pub(super) fn save_with_forms(
        self,
        Minimizer { effort, jobs, .. }: Minimizer<'_>,
        file: &Path,
        (replaces, grows): (bool, bool),
    ) -> Result<Summary, UsageError> {
        let (progress, stoppable) = (RefCell::new(Progress::new(Duration::from_secs(3))), stop::stoppable());
        let watch = |runs| {
            progress
                .borrow_mut()
                .show(&format!("measuring how often it fails with other timing and draws: {runs} runs"));
            !stoppable.requested()
        };
        let scenario = self.origin.scenario.clone();
        // Another command may have kept its failure under this name meanwhile.
        let save = |text: &str| match origin_in(file).is_some_and(|it| it.scenario != scenario) && !replaces {
            true => Err(contains_another(file)),
            false => plan_file::save(file, text),
        };
        let tuning = &Tuning {
            // If the file cannot be written, saving the result reports it.
            save: &|text| drop(grows.then(|| save(text))),
            plan: &self.text,
            digest: self.digest,
            origin: Some(self.origin),
            effort,
            jobs,
            watch: &watch,
        };
        match if self.digest.is_some() { self.kept.make_forms(tuning) } else { self.kept.refit(tuning) } {
            Ok(Renewed::Written(written)) if stoppable.requested() && grows => {
                save(&written.text).map(|()| Summary::Unfinished(written.forecast))
            }
            _ if stoppable.requested() => Ok(Summary::Stopped),
            Ok(Renewed::Written(written)) => save(&written.text).map(|()| Summary::Saved(written)),
            Ok(Renewed::Fails(run)) => Ok(Summary::Fails(run)),
            Err(problem) => Err(error(file, &problem)),
        }
    }
}

impl Summary {
    /// `head` says that the file was saved.
    pub(super) fn print(&self, head: &str, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        match self {
            Summary::Saved(Written { forecast, is_fragile, needs_scenario, .. }) => {
                print(out, &format!("{head}\n measured {forecast}"))?;
                let doubt = if *needs_scenario { NEEDS_SCENARIO } else { FRAGILE };
                if *is_fragile {
                    print(out, doubt).map(|()| ExitStatus::Undecided)
                } else {
                    Ok(ExitStatus::Ok)
                }
            }
            Summary::Migrated(counts) => print(out, &format!("{head}: {counts}")).map(|()| ExitStatus::Ok),
            Summary::Unfinished(forecast) => {
                print(out, &format!("{head}\n measured {forecast}\n{UNFINISHED}"))
                    .map(|()| ExitStatus::Undecided)
            }
            Summary::Stopped => {
                print(out, "stopped, and the kept file is unchanged").map(|()| ExitStatus::Undecided)
            }
            Summary::Fails(_) => {
                Err(UsageError::new("nothing was kept, because the saved plan does not fail again"))
            }
        }
    }
}

impl Keeper<'_> {
    /// As [`Keeping::keep`].
    ///
    /// # Errors
    /// As [`Keeping::keep`].
    pub fn keep(
        &self,
        keeping: &Keeping<'_>,
        run: &SingleRun,
        out: &mut dyn Write,
    ) -> Result<ExitStatus, UsageError> {
        keeping.keep_with(run, Some(self), out)
    }

    /// Opens the text of a plan. `former` is the file from which it was made.
    pub(super) fn open(&self, source: &Source, former: Option<&Path>) -> Result<(Kept, Origin), UsageError> {
        let of_former = || origin_in(former?);
        let Opened { kept, origin, missing } =
            open(self.registry, source, self.origin.clone().or_else(of_former), self.find)?;
        let warning = missing.map(|why| {
            format!("{why}, so it follows no settings, and its forms are weaker; name it with --from")
        });
        advise(&source.file, warning.as_slice());
        Ok((kept, origin))
    }

    /// Gives new forms to those of these files that have none, are stale, or still fail. A file that cannot be renewed does not stop the others.
    ///
    /// # Errors
    /// If `out` cannot be written to, or those of the files that could not be renewed.
    pub fn renew(
        &self,
        minimizer: Minimizer<'_>,
        files: &[PathBuf],
        out: &mut dyn Write,
    ) -> Result<ExitStatus, UsageError> {
        let (mut errors, mut status) = (Vec::new(), ExitStatus::Ok);
        for file in files {
            match self.renew_file(minimizer, file) {
                Ok(None) => print(out, &format!(" kept     {}: it needs no renewal", file.display()))?,
                Ok(Some(Summary::Stopped)) => return Summary::Stopped.print("", out),
                Ok(Some(summary)) => {
                    status = status.max(summary.print(&format!(" renewed  {}", file.display()), out)?);
                }
                Err(error) => errors.push(error.to_string()),
            }
        }
        if files.is_empty() {
            print(out, "there are no kept failures to renew")?;
        }
        if errors.is_empty() { Ok(status) } else { Err(UsageError::new(errors.join("\n"))) }
    }

    fn renew_file(&self, minimizer: Minimizer<'_>, file: &Path) -> Result<Option<Summary>, UsageError> {
        let (source, in_file) = (Source::open(file)?, |problem| error(file, &problem));
        let ((kept, origin), comments) = (self.open(&source, None)?, plan_file::comments(&source.text));
        let Some(expect) =
            kept.exact.expect.clone().filter(|it| kept.is_failure() || kept.has_further_runs() && it.is_ok())
        else {
            return Err(in_file(
                Problem::new("", "this is no kept failure")
                    .help("`keep` without --renew makes one from a failing plan"),
            ));
        };
        let present =
            || in_present_format(&source.text).map_err(|it| in_file(Problem::new("", it.to_string())));
        let report = audited(&kept.exact.case, Seed(0)).map_err(in_file)?;
        let digest =
            report.verdict.violation().filter(|_| !kept.has_outdated_premise()).map(|_| report.digest);
        let summary = match if digest.is_some() { Tested::Exact } else { kept.test() } {
            Tested::Exact if !kept.is_failure() => {
                Summary::Fails(FailedRun { case: Box::new(kept.exact.case), name: String::new() })
            }
            Tested::Passed(Evidence { counts, .. }) if !kept.is_failure() => {
                plan_file::save(file, &present()?)?;
                Summary::Migrated(counts)
            }
            Tested::Variant(run) => Summary::Fails(run),
            Tested::Passed(_) | Tested::Undecided { .. } if !expect.is_ok() => {
                let lost = || in_file(Problem::new("", "no run of it shows the violation that it expects"));
                Summary::Fails(kept.seed_with_its_bug().ok_or_else(lost)?)
            }
            Tested::Passed(evidence)
                if evidence.stale.is_none() && self.origin.is_none() && !kept.is_older =>
            {
                return Ok(None);
            }
            Tested::Undecided { evidence, can_be_renewed } if !can_be_renewed || !kept.is_failure() => {
                let problem =
                    Problem::new("", format!("its runs pass, but {}", evidence.stale.unwrap_or_default()));
                return Err(in_file(problem.help(if kept.lacks_scenario() {
                    NAME_SCENARIO
                } else {
                    REVERT_FIX
                })));
            }
            Tested::Exact | Tested::Passed(_) | Tested::Undecided { .. } => {
                // A file with only a plan keeps its text, with all that the user has written into it.
                let text = match kept.file.is_none() && source.text.contains("\nscenario = ") {
                    true => present()?,
                    false => comments.clone() + &kept.exact.case.file(Seed(0)).map_err(in_file)?,
                };
                Exact { kept, origin, text, digest }.save_with_forms(minimizer, file, (true, false))?
            }
        };
        let Summary::Fails(FailedRun { case, .. }) = summary else { return Ok(Some(summary)) };
        let report = audited(&case, Seed(0)).map_err(in_file)?;
        let minimized = minimize(&case, Seed(0), report.verdict.check(), minimizer.effort, minimizer.jobs)
            .map_err(in_file)?;
        let minimized = minimized.ok_or_else(|| {
            in_file(Problem::new("", format!("its failing run cannot be minimized: {}", report.verdict)))
        })?;
        if minimized.ended == EndReason::Stopped {
            return Ok(Some(Summary::Stopped));
        }
        let text = comments + &minimized.file;
        let (kept, origin) = self.open(&Source::new(&source.file, &text), Some(file))?;
        Exact { kept, origin, text, digest: Some(minimized.report.digest) }
            .save_with_forms(minimizer, file, (true, false))
            .map(Some)
    }
}

/// Whether the file has forms, which an unfinished one must not replace.
pub(super) fn has_forms(file: &Path) -> bool {
    Source::open(file).is_ok_and(|it| KeptFile::read(&it).is_ok_and(|it| it.is_some_and(|it| it.has_forms())))
}

fn origin_in(file: &Path) -> Option<Origin> {
    KeptFile::read(&Source::open(file).ok()?).ok()??.origin
}

pub(super) fn contains_another(file: &Path) -> UsageError {
    UsageError::new(format!(
        "`{}` contains another failure; choose another name with --name, or delete the file",
        file.display()
    ))
}

fn error(file: &Path, problem: &Problem) -> UsageError {
    UsageError::new(format!("`{}` is unchanged: {problem}", file.display()))
}
