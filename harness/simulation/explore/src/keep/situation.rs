//! The situation of a failure: what all its failing runs have in common, in terms that a fix leaves alone.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::sorted::SortedSet;
use stormglass_core::time::Time;
use stormglass_plan::engine::InjectedFault;
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::Plan;
use stormglass_plan::points::{Point, Reached};
use stormglass_plan::trigger::{NodeEvent, Stage};
use stormglass_subject::history::Outline;

/// Something that has happened in a run.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Fact {
    /// The run was valid, and no check was undecided.
    Decided,
    /// The check has judged at least one case.
    Judged,
    /// A node has become leader.
    Leader,
    /// An operation of this kind has succeeded before the last fault began, or in a run without faults.
    Succeeds(String),
    /// A program has renamed a file after the first answer, and before a fault. Snapshots and compactions end in a rename, and an edit of
    /// their threshold moves them.
    Rename,
    /// The same with at most one answer between the rename and the fault.
    RecentRename,
    /// A fault of this kind has found a target.
    Fault(Kind),
    /// The same after it had waited for a point.
    FaultAtPoint(Kind),
    /// A fault of this kind has had an effect.
    Effect(Kind),
    /// A node has become leader after the first fault began.
    NewLeader,
    /// After the first fault began, an operation of this kind has succeeded. During a fault, no answer can be the correct one, so it then
    /// counts as soon as it is invoked.
    Follows(String),
    /// After a fault had ended, and while none was active, an operation has got through.
    Resumes,
}

pub(super) type Facts = SortedSet<Fact>;

/// The situation of a failure whose file has not recorded one. Each fault of a minimized plan was needed, so it must still happen. Of another
/// plan, only the written faults must.
pub(super) fn planned(plan: &Plan, is_minimized: bool, has_cases: bool) -> Facts {
    let mut facts = Facts::from_iter([Fact::Decided]);
    facts.extend(has_cases.then_some(Fact::Judged));
    for fault in plan.faults.iter().filter(|it| is_minimized || it.timed().is_some()) {
        let kind = fault.inject.unlimited().kind();
        facts.insert(Fact::Fault(kind));
        facts.extend(fault.after.is_some().then_some(Fact::FaultAtPoint(kind)));
    }
    facts
}

pub(super) fn facts(
    plan: &Plan,
    injected: &[InjectedFault],
    outline: &Outline,
    last_election: Option<Time>,
) -> Facts {
    let mut facts = Facts::new();
    let hits = hits(injected);
    for hit in &hits {
        let fault = &plan.faults[hit.fault];
        let kind = fault.inject.unlimited().kind();
        facts.insert(Fact::Fault(kind));
        facts.extend(fault.after.is_some().then_some(Fact::FaultAtPoint(kind)));
        facts.extend((!hit.effect.is_none()).then_some(Fact::Effect(kind)));
    }
    let [first, last] = [hits.first(), hits.last()].map(|hit| hit.map_or(Time::MAX, |it| it.at));
    facts.extend(last_election.map(|_| Fact::Leader));
    facts.extend(last_election.filter(|&at| at > first).map(|_| Fact::NewLeader));
    let (mut before, mut after) = (Vec::new(), Vec::new());
    for operation in outline.operations() {
        let (at, is_ok) = (operation.invoked.at, operation.outcome.ok().is_some());
        if is_ok && at <= last && !before.contains(&operation.op) {
            before.push(operation.op);
        }
        if at >= first && !after.contains(&operation.op) && (is_ok || is_disturbed(&hits, at)) {
            after.push(operation.op);
        }
    }
    facts.extend(before.into_iter().map(|kind| Fact::Succeeds(kind.to_owned())));
    facts.extend(after.into_iter().map(|kind| Fact::Follows(kind.to_owned())));
    facts
}

/// Whether the run has the fact [`Fact::Resumes`]. An assertion of a client keeps its operation from succeeding, so the operation that
/// was open at the `violation` counts too. In a run that passes, operations that never complete count unless others have failed.
pub(super) fn resumes(injected: &[InjectedFault], outline: &Outline, violation: Option<Time>) -> bool {
    let hits = hits(injected);
    let is_calm_again =
        |at| hits.iter().any(|it| it.until.is_some_and(|until| until < at)) && !is_disturbed(&hits, at);
    let later = Vec::from_iter(outline.operations().iter().filter(|it| is_calm_again(it.invoked.at)));
    later.iter().any(|it| it.outcome.ok().is_some())
        || match violation {
            Some(at) => {
                later.iter().any(|it| it.invoked.at <= at && it.completed.is_none_or(|end| at <= end.at))
            }
            None => !later.is_empty() && later.iter().all(|it| it.completed.is_none()),
        }
}

fn hits(injected: &[InjectedFault]) -> Vec<&InjectedFault> {
    injected.iter().filter(|it| !it.on.is_empty() || !it.effect.is_none()).collect()
}

fn is_disturbed(hits: &[&InjectedFault], at: Time) -> bool {
    hits.iter().any(|it| it.at <= at && it.until.is_none_or(|until| at <= until))
}

/// Takes the renames out of the points of a run, and adds their facts.
pub(super) fn take_renames(reached: &mut Vec<Reached>, facts: &mut Facts) {
    let (mut answers, mut before_rename) = (0, 0);
    reached.retain(|it| {
        match it.point {
            Point::Event(NodeEvent::Rename, _) => {
                before_rename = answers;
                return false;
            }
            Point::Step(Stage::Acknowledged, _) => answers += 1,
            Point::Step(Stage::FaultBegins, _) if before_rename > 0 => {
                facts.insert(Fact::Rename);
                facts.extend((answers - before_rename <= 1).then_some(Fact::RecentRename));
            }
            _ => {}
        }
        true
    });
}

/// What is missing in a run that lacks it.
impl fmt::Display for Fact {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Fact::Decided => f.write_str("the plan could not run to a verdict"),
            Fact::Judged => f.write_str("the check had nothing to judge"),
            Fact::Leader => f.write_str("no node became leader"),
            Fact::Succeeds(kind) => write!(f, "no `{kind}` succeeded in time"),
            Fact::Rename => f.write_str("no file was renamed between an answer and a fault"),
            Fact::RecentRename => f.write_str("no file was renamed just before a fault"),
            Fact::Fault(kind) => write!(f, "no `{kind}` hit a target"),
            Fact::FaultAtPoint(kind) => write!(f, "the point of `{kind}` was not reached"),
            Fact::Effect(kind) => write!(f, "`{kind}` had no effect"),
            Fact::NewLeader => f.write_str("no node became leader after the first fault"),
            Fact::Follows(kind) => write!(f, "no `{kind}` succeeded after the first fault"),
            Fact::Resumes => f.write_str("no operation succeeded after a fault had ended"),
        }
    }
}
