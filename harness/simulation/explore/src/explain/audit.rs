//! Runs a seed twice, to verify that both runs are equal, and reports a panic as a violation.
//!
//! The second run always begins at the boot, and stops real programs with ptrace alone. So it also verifies a first run that has taken shortcuts.
//! Seed 0 is in nearly every sweep,
//! however short. If it passes and has a boot, it is repeated only until a second after that boot.

use std::sync::Arc;

use stormglass_core::random::Seed;
use stormglass_core::time::Time;
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;
use stormglass_subject::Simulation;

use super::timeline::LastSteps;
use crate::judging::{outside, reported_limit};
use crate::names::{HANG, OUTSIDE, PANIC};
use crate::report::Report;
use crate::run::panics::{Panic, catch_panic};
use crate::run::{boots, repeat};

/// One in this many passing seeds runs twice.
const SAMPLE_INTERVAL: u64 = 32;

/// Which runs that pass are repeated.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Sample {
    /// Those of some seeds.
    Passes,
    /// None, because another run from the same boot is in the sample.
    Nothing,
}

/// One seed that can run again and again: a trial, or a seed of any case.
pub(crate) trait Repeatable {
    fn seed(&self) -> Seed;

    /// Whether its engine is deterministic.
    fn repeats(&self) -> bool;

    /// Runs it and judges it. A panic of the system's code is not caught.
    fn report(&self, tracing: Tracing) -> Result<Report, Problem>;

    /// The timeline up to its panic.
    fn last_steps(&self) -> Option<LastSteps>;

    /// Its plan, and its simulation before the first event.
    fn start(&self) -> Result<(Arc<Plan>, Box<dyn Simulation>), Problem>;
}

/// Runs a seed, and runs it again if it failed or is in the sample.
pub(crate) fn audited(run: &dyn Repeatable) -> Result<Report, Problem> {
    audited_in(run, Sample::Passes)
}

/// As [`audited`], with this sample.
pub(crate) fn audited_in(run: &dyn Repeatable, sample: Sample) -> Result<Report, Problem> {
    audited_with(run, sample, |report, violation| repeat::tracing(report.stats.events, violation.at))
}

/// As [`audited`], but only panics have a timeline. Most failures of a sweep are counted, not shown, and traces take time.
pub(crate) fn audited_briefly(run: &dyn Repeatable) -> Result<Report, Problem> {
    audited_with(run, Sample::Passes, |report, violation| match &violation.check[..] {
        PANIC | OUTSIDE => repeat::tracing(report.stats.events, violation.at),
        _ => Tracing::Off,
    })
}

fn audited_with(
    run: &dyn Repeatable,
    sample: Sample,
    tracing: fn(&Report, &Violation) -> Tracing,
) -> Result<Report, Problem> {
    boots::take_mark();
    let report = run_catching_panics(run, Tracing::Off)?;
    let violated = report.verdict.violation().is_some();
    if !run.repeats() {
        return Ok(report);
    }
    if !violated
        && (sample == Sample::Nothing
            || crate::prepare::search::is_try(run.seed())
            || !run.seed().0.is_multiple_of(SAMPLE_INTERVAL))
    {
        return Ok(report);
    }
    let _audit = boots::Audit::begin();
    if !violated && run.seed() == Seed(0) && begins_alike(run) {
        return Ok(report);
    }
    let tracing = match report.verdict.violation() {
        Some(violation) => tracing(&report, violation),
        None => Tracing::Off,
    };
    repeated(run, report, tracing)
}

/// Verifies the report of an experiment, which has had no audit.
pub(crate) fn verified(run: &dyn Repeatable, report: Report, tracing: Tracing) -> Result<Report, Problem> {
    let _audit = boots::Audit::begin();
    repeated(run, report, tracing)
}

fn repeated(run: &dyn Repeatable, report: Report, tracing: Tracing) -> Result<Report, Problem> {
    let (again, violated) = (run_catching_panics(run, tracing)?, report.verdict.violation().is_some());
    // A run that was stopped after too much real time cannot be compared with another one.
    let hung = |report: &Report| report.verdicts.iter().any(|verdict| verdict.check() == HANG);
    if hung(&report) || hung(&again) {
        return Ok(report);
    }
    // Neither can a run that a monitor has stopped at a limit. The second run only adds its timeline.
    let is_at_limit = |report: &Report| reported_limit(report.digest, &report.verdicts).is_some();
    if is_at_limit(&report) || is_at_limit(&again) {
        return Ok(if again.verdict == report.verdict { Report { trace: None, ..again } } else { report });
    }
    // Emitted events are not in the digest, so equal digests do not imply equal verdicts.
    if again.digest != report.digest || violated && again.verdict.is_ok() {
        return nondeterministic(run, &report);
    }
    Ok(Report { trace: None, ..again })
}

/// Whether another run has the digest that the last one had soon after its boot.
fn begins_alike(run: &dyn Repeatable) -> bool {
    let Some((at, digest)) = boots::take_mark() else { return false };
    let again = || {
        let (_, mut simulation) = run.start().ok()?;
        simulation.run_until(at);
        simulation.digest()
    };
    catch_panic(again).is_ok_and(|again| again == Some(digest))
}

/// Reports that two runs of one seed differ, with the first difference between their traces.
fn nondeterministic(run: &dyn Repeatable, report: &Report) -> Result<Report, Problem> {
    let one = run_catching_panics(run, Tracing::On)?;
    let two = run_catching_panics(run, Tracing::On)?;
    let mut violation = Violation::new("determinism", "two runs of the same seed differ");
    let traces = one.trace.as_ref().zip(two.trace.as_ref());
    match traces.and_then(|(one, two)| one.first_difference(two)) {
        Some((one, two)) => {
            let shown = |record: Option<&stormglass_core::trace::Record>| {
                record.map_or("no further event".to_owned(), |record| {
                    record.to_string().trim_start().to_owned()
                })
            };
            violation.at = one.or(two).map(|record| record.at);
            violation.evidence = vec![
                format!("first difference: {}", shown(one)),
                format!("in the second run: {}", shown(two)),
            ];
        }
        None => {
            let rare = "two further runs had equal traces: the difference is rare";
            violation.evidence = vec![rare.to_owned()];
        }
    }
    violation.evidence.push(
        match stormglass_threads::outside::CONFINES {
true => "a node, client or monitor uses something that does not depend on the seed: a global, an address in memory, a hash map of a crate such as ahash or hashbrown, or what the system allows to be real",
false => "a node, client or monitor uses something that does not depend on the seed: the order of a hash map, a random number generator, a real clock, a global, an address in memory" }
            .to_owned(),
    );
    let verdict = Verdict::from(violation);
    Ok(Report { verdicts: vec![verdict.clone()], verdict, ..report.clone() })
}

/// Runs a seed and reports a panic of the system's code as a violation.
pub(crate) fn run_catching_panics(run: &dyn Repeatable, tracing: Tracing) -> Result<Report, Problem> {
    catch_panic(|| run.report(tracing)).unwrap_or_else(|panic| Ok(of_panic(panic, run, tracing)))
}

/// The report of the run that ended with this panic. The run is repeated for its counts, and for its timeline if it was traced.
fn of_panic(panic: Panic, run: &dyn Repeatable, tracing: Tracing) -> Report {
    let last = if tracing == Tracing::Off { None } else { run.last_steps() };
    let mut violation = Violation {
        evidence: panic.location.iter().cloned().collect(),
        at: last.as_ref().map(|last| last.at),
        subject: last.as_ref().and_then(|last| last.address).map(|address| address.to_string()),
        ..Violation::new(PANIC, panic.text)
    };
    outside::classify(&mut violation);
    let timeline = last.map(|last| last.timeline).unwrap_or_default();
    violation.details.place = panic.location.filter(|_| violation.check == PANIC);
    let report = Report { timeline, ..Report::without_result(run.seed(), violation) };
    let Ok(Ok((plan, mut simulation))) = catch_panic(|| run.start()) else { return report };
    drop(catch_panic(|| simulation.run_until(Time::MAX)));
    let outline = simulation.history().outline();
    let operations = outline.operations();
    Report {
        seed: if crate::prepare::search::is_try(run.seed()) { report.seed } else { plan.seed },
        digest: simulation.digest().unwrap_or(report.digest),
        stats: simulation.stats(),
        invoked: operations.len(),
        succeeded: operations.iter().filter(|operation| operation.outcome.ok().is_some()).count(),
        faults: simulation.injected_faults().iter().filter(|injected| !injected.on.is_empty()).count(),
        ..report
    }
}
