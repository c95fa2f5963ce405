//! Minimizes failures for commands and tests, with a progress bar. Ctrl-C ends it with the best result so far.

use stormglass_core::random::Seed;
use stormglass_core::verdict::Verdict;
use stormglass_explore::report::ALERTS;
use stormglass_explore::shrink::{Effort, EndReason, Options, Progress, Signature};
use stormglass_explore::sweep::ABORT;
use stormglass_explore::{Case, Minimized, Report};
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Expect, Scenario};

use crate::invocation::extended;
use crate::{progress, stop};

/// Failures of the same kind have the same system, planted bug and form of violation, even in different scenarios.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct FailureKind {
    system: String,
    bug: Option<String>,
    signature: Signature,
}

impl FailureKind {
    /// The kind of a failure; `None` if the failure cannot be minimized.
    #[must_use]
    pub fn of(scenario: &Scenario, report: &Report) -> Option<FailureKind> {
        let check = check_to_minimize(report, &scenario.expect).filter(|&check| check != ALERTS)?;
        let mut violations = report.verdicts.iter().filter_map(Verdict::violation);
        let violation = violations.find(|violation| violation.check == check)?;
        let signature = Signature::of(violation);
        Some(FailureKind { system: scenario.system.clone(), bug: scenario.bug.clone(), signature })
    }
}

/// The violated check that the minimized run must violate, too. A check that the scenario expects to be violated comes first.
pub(crate) fn check_to_minimize<'r>(report: &'r Report, expect: &Expect) -> Option<&'r str> {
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
    case: &dyn Case,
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
pub(crate) fn minimize(
    case: &dyn Case,
    seed: Seed,
    check: &str,
    effort: Effort,
    jobs: usize,
) -> Result<Option<Minimized>, Problem> {
    let bar = progress::bar(100, "{bar:20} minimizing seed {prefix}  {elapsed}  {wide_msg}");
    bar.set_prefix(seed.to_string());
    let watch = |Progress { runs, spent, best }: Progress| {
        bar.set_position(spent);
        bar.set_message(format!(
            "{runs} runs: {} operations, {} faults, {}",
            best.operations,
            best.faults,
            best.span.rough()
        ));
    };
    let stoppable = stop::stoppable();
    let minimized =
        case.shrink(seed, check, &Options { effort, jobs, stop: stoppable.flag(), watch: &watch });
    bar.finish_and_clear();
    minimized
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

/// The effort for the option `--patience`, whose default was `usual` seconds. It tells the user, because an effort limits no time.
pub(crate) fn effort_of_patience(seconds: u64, usual: u64) -> Effort {
    let factor = u32::try_from(seconds.div_ceil(usual)).unwrap_or(u32::MAX);
    let effort = Effort::times(factor).unwrap_or_default();
    crate::output::notice(&format!(
        "warning: `--patience {seconds}` is read as `--effort {effort}`, which limits work instead of time"
    ));
    effort
}
