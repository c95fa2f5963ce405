//! Checks whether the system recovered in time after all faults had ended. If not, shows what its nodes were waiting
//! for.
//!
//! `docs/reference/checks.md` has the rules.

use crate::judge::RECOVERS;
use crate::{ClientHistory, ConfiguredSystem, FinishedRun, Judgement};
use stormglass_core::history::{Operation, OperationId, Outcome};
use stormglass_core::random::Ratio;
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::ViolationDetails;
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_plan::engine::Recovery;
use stormglass_plan::plan::Plan;

use crate::history::Outline;
use silence::Silences;

pub mod errors;
mod held_locks;
mod silence;
pub(crate) mod streams;

/// At most this many failed operations are listed.
const SHOWN: usize = 3;
/// An operation that is open at the end of the run counts as failed if it has waited for the promised recovery time, divided by this.
const OPEN_DIVISOR: u64 = 4;

/// Judges the requests after the faults. Without a promise, some must succeed. With one, all must after the promised time.
#[must_use]
pub fn judge(system: &dyn ConfiguredSystem, plan: &Plan, run: &FinishedRun, outline: &Outline) -> Judgement {
    let silences = Silences::of(plan, run, outline);
    let Some(recovery) = &run.recovery else {
        let verdict = silences.until_the_end();
        // Requests that no success follows are judged only if they show a dead system.
        let coverage = silences.coverage(if verdict.is_ok() { Time::MAX } else { Time::ZERO });
        let verdict = if verdict.is_ok() { errors::judge(plan, run, outline, &silences) } else { verdict };
        return Judgement::new(verdict, coverage);
    };

    let coverage = silences.coverage(recovery.by);
    if let Some(node) = recovery.gave_up.first() {
        let summary = format!("{node} has stopped permanently, but no fault destroyed data on its disk");
        let violation = Violation { at: Some(recovery.by), ..Violation::new(RECOVERS.name, summary) };
        let details = ViolationDetails::of_rule("a node has stopped permanently", &[*node]);
        return Judgement::new(details.attach(violation).into(), coverage);
    }
    // With too many nodes stopped permanently, the system promises nothing.
    let (nodes, stopped) = (plan.cluster.nodes().len(), recovery.stopped.len());
    if system.recovers_within(nodes, stopped).is_none() {
        return Judgement::new(Verdict::Ok, coverage.judged_at_most(0));
    }
    let within = system.recovers_within(nodes, stopped).unwrap_or(Duration::MAX);
    let verdict = after_the_promised_time(plan, &*run.history, outline, &silences, recovery)
        .and(silences.blocked_client(recovery.by, recovery.within / OPEN_DIVISOR))
        .and(silences.longer_than(within, within / OPEN_DIVISOR))
        .and(silences.never_back(recovery.by));
    // A round also returns an error for a wrong answer.
    let has_rounds = outline.operations().first().is_some_and(|it| it.op == errors::ROUND);
    let verdict =
        if has_rounds && verdict.is_ok() { errors::judge(plan, run, outline, &silences) } else { verdict };
    Judgement::new(verdict, coverage)
}

/// Judges the operations that were invoked after the promised recovery time.
fn after_the_promised_time(
    plan: &Plan,
    history: &dyn ClientHistory,
    outline: &Outline,
    silences: &Silences<'_>,
    recovery: &Recovery,
) -> Verdict {
    let late: Vec<OperationId> = (0..outline.len())
        .map(OperationId)
        .filter(|&id| {
            let operation = outline.operation(id);
            operation.invoked.at >= recovery.by
                && has_failed(operation, plan.timeline.end, recovery.within / OPEN_DIVISOR)
        })
        .collect();
    // If the network still loses or reorders messages, one operation may fail by chance, or as many as did before without a fault.
    let links =
        || std::iter::once(&plan.network.link).chain(plan.network.links.iter().map(|link| &link.link));
    let loss = links().map(|link| link.loss).max().filter(|loss| !loss.is_zero() && !plan.quiet_end);

    let reorders = !plan.quiet_end && links().any(|link| !link.reorder.is_zero());
    let tried = outline.operations().iter().filter(|operation| operation.invoked.at >= recovery.by).count();
    // A request that is still open may only have lost itself or its answer, and not have been repeated yet.
    let are_open = late.iter().all(|&id| outline.operation(id).completed.is_none());
    let least = |loss: Ratio| if are_open { 2.0 * f64::from(loss.ppm()) / 1e6 } else { 0.0 };
    if late.len() == 1 && (loss.is_some() || reorders)
        || loss.is_some_and(|loss| silences.is_usual(late.len(), tried, recovery.by, least(loss)))
    {
        return Verdict::Ok;
    }
    let Some(&first) = late.first() else { return Verdict::Ok };
    let first = outline.operation(first);
    let mut evidence: Vec<String> =
        late.iter().take(SHOWN).map(|&id| describe(outline.operation(id), &history.op(id))).collect();
    if late.len() > SHOWN {
        evidence.push(format!("and {} more operations", late.len() - SHOWN));
    }
    evidence
        .extend(loss.map(|loss| format!("the network loses {loss} of its messages even without a fault")));
    match &recovery.awaited[..] {
        [] => evidence.push(format!("at {} no node was waiting for anything", recovery.by)),
        some => {
            evidence.push(format!("at {} nodes were waiting for:", recovery.by));
            evidence.extend(
                some.iter()
                    .map(|(node, awaited)| format!("  {node}: {}, since {}", awaited.what, awaited.since)),
            );
        }
    }
    for node in &recovery.stopped {
        evidence.push(format!("  {node} has stopped permanently"));
    }
    let violation = Violation {
        at: Some(first.invoked.at),
        evidence,
        operations: late.iter().copied().take(SHOWN).collect(),
        ..Violation::new(
            RECOVERS.name,
            format!(
                "all faults ended at {}, and {} {} invoked more than {} later did not complete ok",
                Time::ZERO + recovery.by.since(Time::ZERO + recovery.within),
                late.len(),
                if late.len() == 1 { "operation" } else { "operations" },
                recovery.within
            ),
        )
    };
    errors::details("operations fail after the time to recover", outline, &late).attach(violation).into()
}

/// Whether an operation failed or has an unknown outcome. An operation that was open when the run ended counts only if
/// it had waited long enough.
fn has_failed(operation: &Operation<&'static str, ()>, end: Time, longest_wait: Duration) -> bool {
    match operation.completed {
        Some(_) => operation.outcome.ok().is_none(),
        None => end.since(operation.invoked.at) >= longest_wait,
    }
}

fn describe(operation: &Operation<&'static str, ()>, op: &str) -> String {
    let invoked = operation.invoked.at;
    match (&operation.outcome, operation.completed) {
        (Outcome::Fail(why) | Outcome::Info(why), Some(completed)) => format!(
            "{op} of {}, invoked at {invoked}: {why} after {}",
            operation.client,
            completed.at.since(invoked).rounded()
        ),
        _ => format!("{op} of {}, invoked at {invoked}: never completed", operation.client),
    }
}
