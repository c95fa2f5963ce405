//! Judges one kept failure, and words its result.

use std::path::Path;

use stormglass_core::finding::Sign;
use stormglass_core::random::Seed;
use stormglass_explore::keep::{Evidence, FailedRun, Kept, Tested};
use stormglass_explore::{Case, Report, audited};
use stormglass_files::Source;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Expect, Scenario};
use stormglass_report::failure::{Failure, failure_page};

use super::opening::{FindScenario, Opened, open};
use super::{missing_violation, unchecked};
use crate::exit::ExitStatus;
use crate::invocation::{extended, failures_folder};
use crate::output::{advise, announce};
use crate::single_run::checks_of;
use crate::{Console, files, plan_file, progress};

const OLDER: &str = "This plan was made on an older model.";
const MUST_PASS: &str = "This plan was kept because it failed once. It must pass now.";
const UNTESTED: &str = "No run of this kept failure could be decided, so nothing shows that its bug is fixed";
const HAS_A_COPY: &str =
    " If you have changed a setting or a file of its scenario, change the plan's copy too.";
const BUG_NOT_FOUND: &str = "This plan no longer finds the planted bug for which it was kept. If you changed the code on purpose, \
                             remove this file and keep the failure of another seed.";

/// A kept failure none of whose runs has another result than it expects.
#[derive(Clone, Debug, Default)]
pub struct Passed {
    /// What its runs have shown, if they have tested what it was kept for and there is anything to say.
    pub evidence: Option<String>,

    /// If its runs have not tested what it was kept for: the page that says so.
    pub undecided: Option<String>,
}

impl Passed {
    /// The evidence with the name of its file.
    #[must_use]
    pub fn text(&self, file: &Path) -> Option<String> {
        Some(format!(" kept     {}: {}", file.display(), self.evidence.as_ref()?))
    }

    /// Prints the evidence, even if the test runner captures the output.
    ///
    /// # Errors
    /// If it is undecided.
    pub fn in_test(&self, file: &Path) -> Result<(), String> {
        self.undecided.clone().map_or(Ok(()), Err)?;
        self.text(file).iter().for_each(|text| announce(text));
        Ok(())
    }
}

/// Runs the exact plan of a file, and then its forms.
///
/// # Errors
/// The page of a run that has another result than the file expects, as `page` writes it, or the mistake in the file.
pub fn judge(
    console: Console<'_>,
    file: &Path,
    page: fn(&Failure<'_>) -> String,
    find: FindScenario<'_>,
) -> Result<Passed, String> {
    let source = Source::open(file).map_err(|diagnostics| diagnostics.to_string())?;

    let Opened { kept, missing, .. } =
        open(console.registry, &source, None, find).map_err(|error| error.to_string())?;
    advise(&source.file, kept.exact.case.warnings());
    let missing = missing.filter(|_| kept.file.as_ref().is_some_and(|it| it.origin.is_some()));
    let missing = missing.map(|why| {
        format!("{why}, so it runs with the settings that it was kept with; correct its line `origin`")
    });
    advise(&source.file, missing.as_slice());
    let Some(expect) = &kept.exact.expect else {
        let problem = Problem::new("expect", "the expected result is missing")
            .expected("`expect = \"ok\"`, or `expect = { violated-by = [\"…\"] }` with a planted bug")
            .help("the command `keep` writes it");
        return Err(source.diagnose(&problem).to_string());
    };
    let judge = Judge::new(console, file, &source, &kept, page)?;
    if expect.is_ok() { judge.must_pass() } else { judge.must_fail(expect) }
}

/// Goes on after the exact run of a plan of an older model has passed. Returns what further runs have shown, and their result.
///
/// # Errors
/// The mistake in the file.
pub(crate) fn beyond_exact_run(
    console: Console<'_>,
    file: &Path,
    find: FindScenario<'_>,
) -> Result<(String, ExitStatus), String> {
    let source = Source::open(file).map_err(|diagnostics| diagnostics.to_string())?;
    let Opened { kept, missing, .. } =
        open(console.registry, &source, None, find).map_err(|error| error.to_string())?;
    if !kept.has_further_runs() {
        return Ok((
            format!(
                "UNDECIDED {}: {OLDER} Its engine is not deterministic, so no other runs were tried.",
                file.display()
            ),
            ExitStatus::Undecided,
        ));
    }
    advise(&source.file, missing.as_slice());
    let judge = Judge::new(console, file, &source, &kept, failure_page)?;
    let tested = judge.test();
    let (case, name) = match &tested {
        Tested::Exact => (&kept.exact.case, "its run with the present settings of its scenario"),
        Tested::Variant(run) => (&*run.case, &run.name[..]),
        Tested::Undecided { evidence, .. } => return Ok((judge.undecided(evidence), ExitStatus::Undecided)),
        Tested::Passed(Evidence { counts, .. }) => {
            return Ok((
                format!("{OLDER} Further runs were tried: {counts}.{}", judge.renewal()),
                ExitStatus::Ok,
            ));
        }
    };
    let page = judge.page_of_other(
        case,
        &format!("{OLDER} Its exact run passes, but {name} fails.{}", judge.renewal()),
    )?;
    Ok((page, ExitStatus::Violated))
}

struct Judge<'j> {
    console: Console<'j>,
    file: &'j Path,
    kept: &'j Kept,
    scenario: Scenario,
    page: fn(&Failure<'_>) -> String,
}

impl<'j> Judge<'j> {
    fn new(
        console: Console<'j>,
        file: &'j Path,
        source: &Source,
        kept: &'j Kept,
        page: fn(&Failure<'_>) -> String,
    ) -> Result<Judge<'j>, String> {
        let head =
            source.plan_head(&console.registry.names()).map_err(|diagnostics| diagnostics.to_string())?;
        let scenario =
            Scenario { checks: checks_of(source, &head.system), ..Scenario::named(&head.scenario) }
                .about(format!("The plan kept in {}.", file.display()));
        Ok(Judge { console, file, kept, scenario, page })
    }

    fn must_pass(&self) -> Result<Passed, String> {
        let (exact, mut passed) = (&self.kept.exact.case, Passed::default());
        if self.kept.file.is_none() {
            let report = run(exact)?;
            if !report.verdict.is_ok() {
                return Err(self.page(exact, report, self.file, &[MUST_PASS, HAS_A_COPY].concat()));
            }
            let outdated = report.counts.notes.iter().filter(|(note, _)| note.sign == Sign::OutdatedPlan);
            let doubts = Vec::from_iter(
                unchecked(&report).into_iter().chain(outdated.map(|(note, _)| note.sentence())),
            );
            // Otherwise its further runs decide.
            if !doubts.is_empty() && !self.kept.has_further_runs() {
                let why = doubts.join("\n          ");
                passed.undecided = Some(format!(
                    "UNDECIDED {}: it passes, but\n          {why}{}",
                    self.file.display(),
                    self.renewal()
                ));
            }
        }
        if !self.kept.has_further_runs() {
            return Ok(passed);
        }
        let list = |start: &str, items: &[String]| {
            if items.is_empty() { String::new() } else { format!("; {start} {}", items.join(", ")) }
        };
        let set = self.kept.file.as_ref().and_then(|it| it.origin.as_ref()).map_or(&[][..], |it| &it.set);
        let followed =
            list("it follows its scenario in", &self.kept.followed) + &list("its `origin` sets", set);
        match self.test() {
            Tested::Exact if run(exact)?.verdict.violation().is_none() => {
                let page = self.page_of_other(exact, &format!("{UNTESTED}{followed}."))?;
                Ok(Passed { undecided: Some(page), ..passed })
            }
            Tested::Exact if followed.is_empty() => Err(self.page(
                exact,
                run(exact)?,
                self.file,
                &[MUST_PASS, if self.kept.follows { "" } else { HAS_A_COPY }].concat(),
            )),
            Tested::Exact => {
                Err(self.page_of_other(exact, &format!("{}{followed}.", MUST_PASS.trim_end_matches('.')))?)
            }
            Tested::Variant(FailedRun { case, name }) => {
                let reason = format!(
                    "The exact plan of this kept failure passes, but {name} fails{followed}. Its bug is not fixed, or there is another one."
                );
                Err(self.page_of_other(&case, &reason)?)
            }
            Tested::Undecided { evidence, .. } => {
                Ok(Passed { undecided: Some(self.undecided(&evidence)), ..passed })
            }
            Tested::Passed(Evidence { counts, stale: Some(why) }) => {
                let page = format!(
                    "STALE     {}: {counts}{followed}\n          This does not show that its bug is fixed: {why}.{}",
                    self.file.display(),
                    self.renewal()
                );
                Ok(Passed { undecided: Some(page), ..passed })
            }
            Tested::Passed(Evidence { counts, stale: None }) => {
                Ok(Passed { evidence: Some(counts + &followed), ..passed })
            }
        }
    }

    fn must_fail(&self, expect: &Expect) -> Result<Passed, String> {
        let (exact, correct) = (&self.kept.exact.case, self.kept.exact.correct_version.as_ref());
        let report = run(exact)?;
        if let Some(missing) = missing_violation(expect, &report) {
            if let Tested::Variant(FailedRun { case, name }) = self.test()
                && missing_violation(expect, &run(&case)?).is_none()
            {
                let evidence = format!(
                    "its exact plan has lost the expected violation, but {name} shows it{}",
                    self.renewal()
                );
                return Ok(Passed { evidence: Some(evidence), ..Passed::default() });
            }
            return Err(self.page(
                exact,
                report,
                self.file,
                if correct.is_some() { BUG_NOT_FOUND } else { &missing },
            ));
        }
        match correct.zip(correct.map(run).transpose()?) {
            Some((correct, report)) if report.verdict.violation().is_some() => Err(self.page(
                correct,
                report,
                self.file,
                "This plan was kept for its planted bug. Without the bug the system must pass.",
            )),
            _ => Ok(Passed::default()),
        }
    }

    fn test(&self) -> Tested {
        progress::during(&format!("running {}", self.file.display()), || self.kept.test())
    }

    fn undecided(&self, Evidence { counts, stale }: &Evidence) -> String {
        let why = stale.as_deref().unwrap_or_default();
        format!(
            "UNDECIDED {}: {counts}\n          {OLDER} These runs do not show that its bug is fixed: {why}.{}",
            self.file.display(),
            self.renewal()
        )
    }

    fn renewal(&self) -> String {
        let line = self.console.caller.line_for("keep --renew", self.file);
        let line = if self.kept.is_older && self.kept.lacks_scenario() {
            extended(&line, " --from SCENARIO")
        } else {
            line
        };
        format!("\n renew    {line}")
    }

    /// `plan` is the file that replays the run.
    fn page(&self, case: &Case, mut report: Report, plan: &Path, reason: &str) -> String {
        case.diagnose(&mut report);
        let replay = self.console.caller.line_for("replay", plan);
        format!("{}\n\n{reason}", (self.page)(&Failure::new(&self.scenario, &report, &replay)))
    }

    /// The page of a plan that the file does not contain. It is saved among the failures.
    fn page_of_other(&self, case: &Case, reason: &str) -> Result<String, String> {
        let name = self.file.file_stem().unwrap_or_default().to_string_lossy();
        let stem = files::stem(&self.scenario.name);
        let plan = failures_folder()
            .join(format!("{stem}-kept-{}.toml", name.trim_start_matches(&format!("{stem}-"))));
        let text = case.file(Seed(0)).map_err(|problem| problem.to_string())?;
        let saved = plan_file::save(&plan, &format!("{}\n#\n{text}", plan_file::OF_A_FORM));
        let unsaved =
            saved.err().map(|error| format!("\nIts plan was not saved: {error}")).unwrap_or_default();
        Ok(self.page(case, run(case)?, &plan, &format!("{reason}{unsaved}")))
    }
}

fn run(case: &Case) -> Result<Report, String> {
    audited(case, Seed(0)).map_err(|problem| problem.to_string())
}
