//! The check `serves`: while nodes are away that the system can do without, clients are served again within its recovery time.
//!
//! `docs/reference/checks.md` has the rules.

use std::ops::Range;

use stormglass_core::cluster::Cluster;
use stormglass_core::coverage::Coverage;
use stormglass_core::excuse::Harm;
use stormglass_core::history::{History, OperationId};
use stormglass_core::id::{ClientId, NodeId};
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};
use stormglass_core::tolerance::Impact;
use stormglass_core::verdict::ViolationDetails;
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_plan::plan::Plan;

use crate::judge::CheckInfo;
use crate::judgement::Judgement;
use crate::measuring::{served_at, span_of};
use crate::simulation::FinishedRun;

pub(crate) const SERVES: CheckInfo = CheckInfo {
    name: "serves",
    about: "while nodes are away that the system can do without, each client and each kind of operation is served within the recovery time",
};

/// Fewer failures in a row can be bad luck.
const FEW: usize = 3;

/// A time in which the same nodes were down, paused or isolated, and no other fault hindered the system.
#[derive(Clone, Debug)]
pub struct Absence<'r> {
    cluster: &'r Cluster,
    away: Vec<NodeId>,
    span: Range<Time>,
    was_whole: bool,
}

impl Absence<'_> {
    /// The members of the run.
    #[must_use]
    pub const fn cluster(&self) -> &Cluster {
        self.cluster
    }

    /// When it began and ended.
    #[must_use]
    pub const fn span(&self) -> &Range<Time> {
        &self.span
    }

    /// How many of these nodes work.
    #[must_use]
    pub fn working(&self, nodes: &[NodeId]) -> usize {
        nodes.iter().filter(|node| !self.away.contains(node)).count()
    }

    /// Whether more than half of these nodes work.
    #[must_use]
    pub fn leaves_majority_of(&self, nodes: &[NodeId]) -> bool {
        self.working(nodes) * 2 > nodes.len()
    }

    /// Whether more than half of all nodes work.
    #[must_use]
    pub fn leaves_majority(&self) -> bool {
        self.leaves_majority_of(self.cluster.nodes())
    }

    /// Whether the system had its recovery time to restore its redundancy before the nodes left, or had no fault before.
    #[must_use]
    pub const fn was_whole(&self) -> bool {
        self.was_whole
    }
}

/// Operations that must not all fail.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Stream {
    Client(ClientId),
    Kind(&'static str),
}

/// What happened to the operations of one stream during one absence.
#[derive(Default)]
struct Progress {
    /// The failures since the last success.
    failed: Vec<OperationId>,
    /// Whether one of them came after the promised time.
    is_late: bool,
    /// Whether one of them had no answer for the whole promised time.
    is_stuck: bool,
    /// Whether an operation succeeded after the promised time.
    is_served: bool,
}

/// Judges the operations of which `is_owed` says that the system serves them during an absence.
pub(crate) fn judge(
    plan: &Plan,
    cluster: &Cluster,
    run: &FinishedRun,
    within: Option<Duration>,
    is_owed: &dyn Fn(&Absence<'_>, OperationId) -> bool,
) -> Judgement {
    let mut judgement = Judgement::new(Verdict::Ok, Coverage::new("requests", 0, 0));
    let Some(within) = within else {
        let reason = "the system promises no time: implement `System::recovers_within`";
        return Judgement { verdict: Verdict::unknown(SERVES.name, reason), ..judgement };
    };
    for absence in absences(plan, cluster, run, within) {
        let is_owed = |id| is_owed(&absence, id);
        let streams =
            progress(&run.history.outline(), &absence.span, within, &is_owed, &mut judgement.coverage);
        let is_starved =
            |it: &Progress| !it.is_served && (it.is_stuck || it.is_late && it.failed.len() >= FEW);
        if let Some((&stream, progress)) = streams.iter().find(|(_, progress)| is_starved(progress)) {
            judgement.verdict = violation(&absence, within, stream, &progress.failed).into();
            break;
        }
    }
    judgement
}

fn progress(
    outline: &History<&'static str, ()>,
    span: &Range<Time>,
    within: Duration,
    is_owed: &dyn Fn(OperationId) -> bool,
    coverage: &mut Coverage,
) -> SortedMap<Stream, Progress> {
    let (mut streams, promised) = (SortedMap::<Stream, Progress>::new(), span.start + within);
    for (index, operation) in outline.operations().iter().enumerate() {
        let (id, invoked) = (OperationId(index), operation.invoked.at);
        let ended = operation.completed.map_or(Time::MAX, |completed| completed.at);
        if ended <= span.start || invoked >= span.end || !is_owed(id) {
            continue;
        }
        let is_stuck = ended >= span.end && span.end.since(invoked.max(span.start)) > within;
        let has_failed = ended < span.end && operation.outcome.ok().is_none();
        let is_served = ended < span.end && served_at(operation).is_some();
        coverage.judged += u64::from(is_stuck || invoked >= promised && (has_failed || is_served));
        for stream in [Stream::Client(operation.client), Stream::Kind(operation.op)] {
            let progress = streams.entry(stream).or_default();
            if is_served {
                *progress =
                    Progress { is_served: progress.is_served || ended >= promised, ..Progress::default() };
            } else if has_failed || is_stuck {
                progress.failed.push(id);
                progress.is_late |= invoked >= promised;
                progress.is_stuck |= is_stuck;
            }
        }
    }
    streams
}

fn violation(absence: &Absence<'_>, within: Duration, stream: Stream, failed: &[OperationId]) -> Violation {
    let away = absence.away.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ");
    let (what, rule) = match stream {
        Stream::Client(client) => (format!("request of {client}"), "a client is not served".to_owned()),
        Stream::Kind(kind) => (kind.to_owned(), format!("no {kind} succeeds")),
    };
    let Range { start, end } = absence.span;
    let summary = format!(
        "the system promises to serve without {away} after {within}, but no {what} succeeded then; the absence lasted from {start} to {end}"
    );
    let operations = failed[failed.len().saturating_sub(FEW)..].to_vec();
    ViolationDetails::of_rule(rule, &absence.away).attach(Violation {
        at: Some(end),
        operations,
        ..Violation::new(SERVES.name, summary)
    })
}

/// The absences that lasted longer than `within`, in order.
fn absences<'r>(plan: &Plan, cluster: &'r Cluster, run: &FinishedRun, within: Duration) -> Vec<Absence<'r>> {
    let (end, nodes) = (run.end(plan), cluster.nodes());
    // Each time in which a node was away, or with `None`, in which another fault was active.
    let mut spans: Vec<(Range<Time>, Option<NodeId>)> =
        run.downs.iter().map(|down| (down.from..down.until.unwrap_or(end), Some(down.node))).collect();
    for injected in run
        .injected_faults
        .iter()
        .filter(|it| !it.on.is_empty() || it.effect.dropped > 0 || it.effect.operations > 0)
    {
        let (it, span) = (plan.disturbance(injected), span_of(injected, end));
        if it.does(Harm::Silences) {
            spans.extend(injected.on.iter().map(|&index| (span.clone(), nodes.get(index).copied())));
        } else if it.hinders() && it.impact != Impact::Down {
            spans.push((span, None));
        }
    }
    let mut times: Vec<Time> = spans.iter().flat_map(|(span, _)| [span.start, span.end]).collect();
    times.sort_unstable();
    let absence = |pair: &[Time]| {
        let active = spans.iter().filter(|(span, _)| span.contains(&pair[0]));
        let away: Option<Vec<NodeId>> = active.map(|&(_, node)| node).collect();
        let mut away = away.filter(|away| !away.is_empty())?;
        away.extend(run.recovery.iter().flat_map(|recovery| &recovery.stopped));
        away.sort_unstable();
        away.dedup();
        let was_whole = spans.iter().all(|(span, _)| span.start >= pair[0] || span.end + within <= pair[0]);
        Some(Absence { cluster, away, span: pair[0]..pair[1], was_whole })
    };
    times.windows(2).filter(|pair| pair[1].since(pair[0]) > within).filter_map(absence).collect()
}
