//! The judges of logs in the style of Kafka.

use std::collections::{BTreeMap, BTreeSet};

use stormglass_check::histories::logs::consistent_logs;
use stormglass_core::coverage::Coverage;
use stormglass_core::history::{OperationId, Outcome};
use stormglass_core::op::log::{LogOp, LogRet};
use stormglass_core::verdict::Verdict;
use stormglass_subject::{Judgement, WholeRun};

use super::histories::{AnyHistory, successes, typed, violated_by};
use crate::system::checks::system::CheckedSystem;
use crate::system::workloads::operation::{Operation, Returned};

pub(super) const ABOUT_LOGS: &str =
    "each offset has one message and each message one offset, and polls neither go back nor skip a message";
pub(super) const KEPT: &str = "sends-are-kept";
pub(super) const ABOUT_KEPT: &str = "a poll begins with the first message from its offset on, and after the settle phase polls reach every earlier send";

pub(super) const COMMITS: &str = "commits";
pub(super) const ABOUT_COMMITS: &str = "a committed offset is not beyond all that clients have polled, and after the settle phase a client finds what it has just committed";

/// A server may answer a poll with nothing, but not this often in a row.
const EMPTY_POLLS: usize = 3;

pub(super) fn logs(history: &AnyHistory) -> Verdict {
    let op = |op: &Operation| {
        Some(match *op {
            Operation::Send { key, message } => LogOp::Send { key, message },
            Operation::Poll { .. } => LogOp::Poll,
            // A commit does not move its client, but nothing worse follows than a poll that is not compared with the one before.
            _ => LogOp::Assign,
        })
    };
    let returned = |returned: &Returned| {
        Some(match returned {
            Returned::Offset(offset) => LogRet::Offset(*offset),
            Returned::Messages(_, messages) => LogRet::Messages(messages.clone()),
            _ => LogRet::Assigned,
        })
    };
    match consistent_logs(&typed(history, op, returned)) {
        // Clients here know where each poll begins, so `sends-are-kept` decides this.
        Verdict::Unknown(_) if polls_identify_sends(history) => Verdict::Ok,
        verdict => verdict,
    }
}

/// Whether a poll has returned a message, and no message was sent twice. Only messages that no poll has returned can then be in doubt.
fn polls_identify_sends(history: &AnyHistory) -> bool {
    let (mut sent, mut has_polled) = (BTreeSet::new(), false);
    for one in history.operations().iter().filter(|one| !matches!(one.outcome, Outcome::Fail(_))) {
        match (&one.op, one.outcome.ok().map(|answer| &answer.returned)) {
            (Operation::Send { key, message }, _) if !sent.insert((key, message)) => return false,
            (Operation::Poll { .. }, Some(Returned::Messages(_, messages))) => {
                has_polled |= !messages.is_empty();
            }
            _ => {}
        }
    }
    has_polled
}

pub(super) fn sends_are_kept(run: &WholeRun<'_, impl CheckedSystem>) -> Verdict {
    let (history, timeline) = (run.history, run.plan.timeline);
    let send = |(id, op, returned): (OperationId, &Operation, &Returned)| match (op, returned) {
        (&Operation::Send { key, message }, &Returned::Offset(offset)) => {
            Some(((key, offset), (message, id)))
        }
        _ => None,
    };
    let (sent, mut empty) =
        (successes(history).filter_map(send).collect::<BTreeMap<_, _>>(), BTreeMap::new());
    for (id, _, returned) in successes(history) {
        let (Returned::Messages(positions, messages), poll) = (returned, history.operation(id)) else {
            continue;
        };
        for (key, &from) in (0..).zip(positions) {
            let first = messages.iter().find(|message| message.0 == key).map(|&(_, offset, _)| offset);
            let row: &mut usize = empty.entry((poll.client, key, from)).or_default();
            *row = if first.is_none() && poll.invoked.at >= timeline.settle { *row + 1 } else { 0 };
            let next = sent
                .range((key, from)..(key + 1, 0))
                .next()
                .map(|(&(_, offset), &(message, send))| (offset, message, send));
            let (summary, other) = match (first, next) {
                (Some(first), _) if first < from => (
                    format!("a poll of the log {key} from the offset {from} returned the offset {first}"),
                    None,
                ),
                (Some(first), Some((offset, message, send))) if offset < first => (
                    format!(
                        "{message} was sent to the offset {offset} of the log {key}, but a poll from {from} began at {first}"
                    ),
                    Some(send),
                ),
                (None, Some((offset, message, send)))
                    if *row >= EMPTY_POLLS
                        && history.operation(send).completed.is_some_and(|end| end.at <= timeline.heal) =>
                {
                    (
                        format!(
                            "{message} was sent to the offset {offset} of the log {key}, but the last polls from {from} returned nothing"
                        ),
                        Some(send),
                    )
                }
                _ => continue,
            };
            return violated_by(KEPT, summary, history, other.into_iter().chain([id]).collect());
        }
    }
    match successes(history).any(|(id, op, _)| {
        matches!(op, Operation::Poll { .. }) && history.operation(id).invoked.at >= timeline.settle
    }) {
        true => Verdict::Ok,
        false => Verdict::unknown(KEPT, "no poll succeeded in the last phase, so losses are unknown"),
    }
}

pub(super) fn commits(run: &WholeRun<'_, impl CheckedSystem>) -> Judgement {
    let reads = successes(run.history).filter(|(_, op, _)| matches!(op, Operation::Resume { .. }));
    Judgement::new(judge_commits(run), Coverage::new("reads of committed offsets", reads.count() as u64, 0))
}

fn judge_commits(run: &WholeRun<'_, impl CheckedSystem>) -> Verdict {
    let (history, mut furthest, mut committed) = (run.history, BTreeMap::new(), BTreeMap::new());
    for (.., returned) in successes(history) {
        let Returned::Messages(_, messages) = returned else { continue };
        for &(key, offset, _) in messages {
            furthest.entry(key).and_modify(|it| *it = offset.max(*it)).or_insert(offset);
        }
    }
    // Another commit may have a lower offset, and a server may keep the later of the two.
    let has_rival = |own: OperationId, list: OperationId| {
        let (from, to) = (history.operation(own).invoked, history.operation(list).completed);
        history.operations().iter().any(|it| {
            let may_be_later = matches!(it.outcome, Outcome::Info(_)) || it.completed > Some(from);
            it.op == Operation::Commit && it.invoked != from && may_be_later && Some(it.invoked) < to
        })
    };
    for (id, op, returned) in successes(history) {
        let (Returned::Offsets(offsets), one) = (returned, history.operation(id)) else { continue };
        if *op == Operation::Commit {
            committed
                .extend((one.invoked.at >= run.plan.timeline.settle).then_some((one.client, (id, offsets))));
            continue;
        }
        if let Some((key, offset)) =
            offsets.iter().find(|(key, offset)| offset > furthest.get(key).unwrap_or(&0))
        {
            let summary = format!(
                "the committed offset of the log {key} is {offset}, but no client has polled that far"
            );
            return violated_by(COMMITS, summary, history, vec![id]);
        }
        let found = |key: u64| offsets.iter().find(|it| it.0 == key).map_or(0, |it| it.1);
        if let Some(&(commit, own)) = committed.get(&one.client)
            && let Some((key, offset)) = own.iter().find(|&&(key, offset)| found(key) < offset)
            && !has_rival(commit, id)
        {
            let summary = format!(
                "{} has committed the offset {offset} of the log {key}, and then finds an earlier one or none",
                one.client
            );
            return violated_by(COMMITS, summary, history, vec![commit, id]);
        }
    }
    Verdict::Ok
}
