//! Minimizes failures for commands and tests, shows the progress, and saves the best plan so far.

use std::path::{Path, PathBuf};
use std::time::Duration;

use stormglass_core::random::Seed;
use stormglass_core::verdict::Verdict;
use stormglass_explore::identity::Identity;
use stormglass_explore::report::ALERTS;
use stormglass_explore::shrink::{Effort, EndReason, Options, Progress};
use stormglass_explore::sweep::ABORT;
use stormglass_explore::{Case, Minimized, Report};
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Expect, Scenario};
use stormglass_plan::script;
use stormglass_report::failure::{Failure, failure_page};

use crate::exit::UsageError;
use crate::invocation::{Caller, extended};
use crate::output::count;
use crate::single_run::SingleRun;
use crate::{files, plan_file, progress, stop};

/// When minimizing writes its first line into a log.
const LONG: Duration = Duration::from_secs(3);

/// Failures of the same kind have the same system, planted bug, test and identity, even in different scenarios.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct FailureKind {
    system: String,
    bug: Option<String>,
    test: Option<String>,
    identity: Identity,
}

impl FailureKind {
    /// The kind of a failure; `None` if the failure cannot be minimized.
    #[must_use]
    pub fn of(scenario: &Scenario, report: &Report) -> Option<FailureKind> {
        let check = check_to_minimize(report, &scenario.expect).filter(|&check| check != ALERTS)?;
        let mut violations = report.verdicts.iter().filter_map(Verdict::violation);
        let violation = violations.find(|violation| violation.check == check)?;
        let identity = Identity::of(violation).with_needs_of(report);
        let test = script::test_of(scenario);
        Some(FailureKind { system: scenario.system.clone(), bug: scenario.bug.clone(), test, identity })
    }
}

/// What is printed as soon as a failure is found: the verdict, the seed, and the command that replays it.
#[must_use]
pub fn announcement(scenario: &str, report: &Report, replay: &str) -> String {
    let verdict = report.host_names.verdict(&report.verdict);
    let summary =
        verdict.violation().and_then(|violation| violation.summary.lines().next()).unwrap_or_default();
    format!(
        "VIOLATED  {scenario}   seed {}   {}: {summary}\n replay   {replay}",
        report.seed,
        report.verdict.check()
    )
}

/// The violated check that the minimized run must violate, too. A check that the scenario expects to be violated comes first.
#[must_use]
pub fn check_to_minimize<'r>(report: &'r Report, expect: &Expect) -> Option<&'r str> {
    let violated =
        || report.verdicts.iter().filter(|verdict| verdict.violation().is_some()).map(Verdict::check);
    let expected = match expect {
        Expect::ViolatedBy(checks) => violated().find(|check| checks.iter().any(|named| named == check)),
        Expect::Ok | Expect::Violated => None,
    };
    let first = report.verdict.violation().map(|violation| &violation.check[..]);
    // A run that is not deterministic cannot be minimized, and one that ends its process would end this one.
    expected.or(first).filter(|check| {
        !["determinism", ABORT].contains(check) && !stormglass_explore::is_refusal(&report.verdict)
    })
}

/// Minimizes the failure of a report; `None` if that is not possible.
#[must_use]
pub fn minimize_failure(
    case: &Case,
    report: &Report,
    expect: &Expect,
    effort: Effort,
    jobs: usize,
) -> Option<Minimized> {
    let check = check_to_minimize(report, expect)?;
    // The plan of this seed has been drawn before, so it can be drawn again.
    minimize(case, report.seed, check, effort, jobs).ok()?
}

/// Minimizes the run of this seed, which violates `check`; `None` if it has no plan to minimize.
///
/// # Errors
/// If no plan can be drawn for the seed.
pub fn minimize(
    case: &Case,
    seed: Seed,
    check: &str,
    effort: Effort,
    jobs: usize,
) -> Result<Option<Minimized>, Problem> {
    minimize_saving(case, seed, check, (effort, jobs), &[])
}

/// `saving` has the files for the best plan so far, each with the comment that begins it.
fn minimize_saving(
    case: &Case,
    seed: Seed,
    check: &str,
    (effort, jobs): (Effort, usize),
    saving: &[(&Path, &str)],
) -> Result<Option<Minimized>, Problem> {
    let place = saving.last().map(|(file, _)| format!(", saved in {}", file.display())).unwrap_or_default();
    let progress = progress::Steady::new(LONG, format!("minimizing for `{check}`"));
    let watch = |Progress { spent, best, .. }: Progress| {
        let (operations, faults, span) =
            (count(best.operations, "operation"), count(best.faults, "fault"), best.span.rough());
        let text =
            format!("minimizing, {spent} % of the effort spent: {operations}, {faults}, {span}{place}");
        progress.show(text);
    };
    // If the file cannot be written, saving the result reports it.
    let save = (!saving.is_empty()).then_some(|plan: &str| {
        for (file, title) in saving {
            drop(files::replace_quickly(file, &format!("{title}{}\n#\n{plan}", plan_file::UNFINISHED)));
        }
    });
    let stoppable = stop::stoppable();
    let options = Options { effort, jobs, stop: stoppable.flag(), watch: &watch };
    case.shrink(seed, check, &options, save.as_ref().map(|save| save as _))
}

/// Minimizes runs into files.
#[derive(Clone, Copy)]
pub struct Minimizer<'m> {
    /// The beginning of the command lines in the result.
    pub caller: &'m Caller,
    /// How much work it may do.
    pub effort: Effort,
    /// How many candidates run at once.
    pub jobs: usize,
}

/// A minimized run, and the commands that go with it.
pub struct MinimizedRun {
    /// The result of the minimizer.
    pub minimized: Minimized,
    /// Its file, or why it was not saved.
    pub saved: Result<PathBuf, UsageError>,
    /// The command that runs the saved plan. If there is none, it is `repeat`.
    pub replay: String,
    /// The command that minimizes the original run again. It needs no file, so it works on other machines too.
    pub repeat: String,
    /// The command that continues minimizing, if the limit of effort was reached.
    pub command_to_continue: Option<String>,
}

impl Minimizer<'_> {
    /// Minimizes a run with the seed `seed` that violates `check`. The file has the best plan at all times. `None` if there is no plan to minimize.
    ///
    /// # Errors
    /// If no plan can be drawn for the seed, or the check is that of alerts.
    pub fn run(
        &self,
        run: &SingleRun,
        seed: Seed,
        check: &str,
        file: &Path,
    ) -> Result<Option<MinimizedRun>, UsageError> {
        self.run_keeping(run, (seed, check), file, None)
    }

    /// The same, but the `kept` file has the best plan so far too, below its own title.
    pub(crate) fn run_keeping(
        &self,
        run: &SingleRun,
        (seed, check): (Seed, &str),
        file: &Path,
        kept: Option<(&Path, &str)>,
    ) -> Result<Option<MinimizedRun>, UsageError> {
        if check == ALERTS {
            let replay = &run.replay;
            return Err(UsageError::new(format!(
                "a failed test of alerting rules cannot be minimized; `{replay}` shows it"
            )));
        }
        let title = format!("# Minimized from {}, seed {seed}: {check}: ", run.scenario.name);
        let saving = Vec::from_iter([(file, &*title)].into_iter().chain(kept));
        let minimized = minimize_saving(&run.case, run.seed, check, (self.effort, self.jobs), &saving);
        let Some(minimized) = minimized.map_err(|problem| run.error(&problem))? else { return Ok(None) };
        let saved = plan_file::save(file, &plan_file::minimized(&run.case, &title, seed, &minimized))
            .map(|()| file.to_owned());
        let repeat = extended(&run.replay, &shrink_options(self.effort));
        let of_file = saved.is_ok().then(|| self.caller.line_for("replay", file));
        let command_to_continue =
            command_to_continue(&minimized, of_file.as_ref().unwrap_or(&run.replay), self.effort);
        Ok(Some(MinimizedRun {
            minimized,
            saved,
            replay: of_file.unwrap_or_else(|| repeat.clone()),
            repeat,
            command_to_continue,
        }))
    }
}

impl MinimizedRun {
    /// The same failure with this result. Its command is one that needs no file.
    #[must_use]
    pub fn added_to<'f>(&'f self, failure: Failure<'f>) -> Failure<'f> {
        Failure {
            minimized: Some(&self.minimized),
            command_to_continue: self.command_to_continue.as_deref(),
            replay: &self.repeat,
            ..failure
        }
    }

    /// The text of that failure, whose command runs the saved plan.
    #[must_use]
    pub fn page(&self, failure: Failure<'_>) -> String {
        let page = failure_page(&Failure { replay: &self.replay, ..self.added_to(failure) });
        match &self.saved {
            Ok(_) => format!("{page}\n repeat   {}", self.repeat),
            Err(error) => format!("{page}\n plan     not saved: {error}"),
        }
    }
}

/// The options of `replay` that show the run minimized with this effort.
#[must_use]
pub fn shrink_options(effort: Effort) -> String {
    if effort == Effort::DEFAULT { " --shrink".to_owned() } else { format!(" --shrink --effort {effort}") }
}

/// The command that continues minimizing with more effort, if the limit was reached. `replay` is the command that replays the run.
#[must_use]
pub fn command_to_continue(minimized: &Minimized, replay: &str, effort: Effort) -> Option<String> {
    (minimized.ended == EndReason::Spent).then(|| extended(replay, &shrink_options(effort.more())))
}
