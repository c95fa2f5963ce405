//! The judges of a queue.
//!
//! Receiving and acknowledging are two operations. So the history knows every message that an operation with an unknown outcome may have removed,
//! and such an operation never hides a loss.

use std::collections::{BTreeMap, BTreeSet};

use stormglass_core::coverage::Coverage;
use stormglass_core::history::{self, Moment, OperationId, Outcome};
use stormglass_core::id::ClientId;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_subject::{Judgement, WholeRun};

use super::histories::{AnyHistory, successes, violated_by};
use crate::system::checks::system::CheckedSystem;
use crate::system::workloads::operation::{Answer, Operation, Returned};

pub(super) const KEPT: &str = "messages-are-kept";
pub(super) const ABOUT_KEPT: &str =
    "every message whose enqueue was acknowledged is delivered before the queue is empty at the end";
pub(super) const REDELIVERY: &str = "redelivery";
pub(super) const ABOUT_REDELIVERY: &str =
    "a message that a client has received, and has not acknowledged, is delivered again";
pub(super) const DELIVERIES: &str = "deliveries";
pub(super) const ABOUT_DELIVERIES: &str =
    "only enqueued messages are delivered, and with `exactly-once` none after its acknowledgement";
pub(super) const ORDER: &str = "order";
pub(super) const ABOUT_ORDER: &str =
    "with `ordered`: messages are first delivered in the order of their enqueues";

/// What has happened to one message.
#[derive(Default)]
struct Message {
    enqueue: Option<OperationId>,
    /// In the order of their completion.
    receives: Vec<OperationId>,
    /// Those that have not certainly failed.
    acks: Vec<OperationId>,
    /// Whether an ack may have removed it. After a failed one, a client may acknowledge the same messages with its next one.
    may_be_acked: bool,
}

fn messages(history: &AnyHistory) -> BTreeMap<u64, Message> {
    let (mut all, mut held) = (BTreeMap::<u64, Message>::new(), BTreeMap::<ClientId, &[u64]>::new());
    for (id, one) in (0..).map(OperationId).zip(history.operations()) {
        match (&one.op, &one.outcome, one.outcome.ok().map(|it| &it.returned)) {
            (Operation::Enqueue { value }, ..) => all.entry(*value).or_default().enqueue = Some(id),
            (Operation::Receive, _, Some(Returned::Elements(values))) => {
                values.iter().for_each(|&value| all.entry(value).or_default().receives.push(id));
                held.insert(one.client, values);
            }
            (Operation::Ack, Outcome::Fail(_), _) => {}
            (Operation::Ack, _, returned) => {
                let own = held.remove(&one.client).unwrap_or_default();
                let values = if let Some(Returned::Elements(values)) = returned { values } else { own };
                values.iter().for_each(|&value| all.entry(value).or_default().acks.push(id));
                own.iter().chain(values).for_each(|&value| all.entry(value).or_default().may_be_acked = true);
            }
            _ => _ = held.remove(&one.client),
        }
    }
    all.values_mut().for_each(|message| message.receives.sort_by_key(|&id| history.operation(id).completed));
    all
}

/// The last receive, if it has found the queue empty.
fn empty_at_the_end(history: &AnyHistory) -> Option<(OperationId, Moment)> {
    let (id, _, returned) = successes(history).filter(|(_, op, _)| **op == Operation::Receive).last()?;
    (*returned == Returned::Elements(Vec::new())).then(|| (id, history.operation(id).invoked))
}

/// The acknowledged enqueues whose messages no client has received.
fn missing(history: &AnyHistory) -> impl Iterator<Item = (u64, OperationId)> {
    let unreceived = messages(history).into_iter().filter(|(_, message)| message.receives.is_empty());
    unreceived
        .filter_map(|(value, message)| Some((value, message.enqueue?)))
        .filter(|&(_, id)| history.operation(id).outcome.ok().is_some())
}

pub(super) fn lost_enqueues(history: &AnyHistory, _: Time) -> BTreeSet<OperationId> {
    let empty = empty_at_the_end(history).map(|(_, at)| at);
    missing(history).map(|(_, id)| id).filter(|&id| history.operation(id).completed < empty).collect()
}

/// A violation if these messages were owed when the queue was found empty. Each comes with the operation since which it is.
fn judge_owed(
    check: &str,
    owed: &[(u64, OperationId)],
    what: &str,
    run: &WholeRun<'_, impl CheckedSystem>,
) -> Verdict {
    let (history, settle) = (run.history, run.plan.timeline.settle);
    let Some(&(value, since)) = owed.first() else { return Verdict::Ok };
    let empty = empty_at_the_end(history)
        .filter(|&(_, at)| at.at >= settle && history.operation(since).completed < Some(at));
    // The server may have handed the message to a receive that has failed, and waits for its acknowledgement.
    let is_late = |one: &&history::Operation<Operation, Answer>| {
        one.op == Operation::Receive && one.invoked.at >= settle
    };
    let failed = history.operations().iter().filter(is_late).find(|one| one.outcome.ok().is_none());
    // That is no excuse for a message that was missing before, although the settle phase had passed.
    let was_missing = history.operation(since).completed.is_some_and(|end| end.at <= run.plan.timeline.heal)
        && history.operations().iter().filter(is_late).any(|one| {
            one.outcome.ok().is_some_and(|it| it.returned == Returned::Elements(Vec::new()))
                && one.completed < failed.map(|it| it.invoked)
        });
    let may_hold = failed.is_some() && !was_missing;
    match empty {
        Some((last, _)) if !may_hold => {
            let more = if owed.len() > 1 { format!(", and {} more", owed.len() - 1) } else { String::new() };
            violated_by(check, format!("{value} {what}{more}"), history, vec![since, last])
        }
        Some(_) => Verdict::unknown(
            check,
            format!("{value} {what}, unless to a receive of the last phase that has failed"),
        ),
        None => Verdict::unknown(
            check,
            format!(
                "{value} {what}, but the queue was not empty at the end; if the clients are only slow, lengthen `phases.finish`"
            ),
        ),
    }
}

pub(super) fn messages_are_kept(run: &WholeRun<'_, impl CheckedSystem>) -> Verdict {
    judge_owed(KEPT, &missing(run.history).collect::<Vec<_>>(), "was enqueued, but never delivered", run)
}

pub(super) fn redelivery(run: &WholeRun<'_, impl CheckedSystem>) -> Judgement {
    let is_early = |id: &OperationId| {
        run.history.operation(*id).completed.is_some_and(|end| end.at <= run.plan.timeline.heal)
    };
    let messages = messages(run.history);
    let repeated = messages.values().filter(|message| message.receives.len() > 1).count();
    let unacknowledged = messages.into_iter().filter(|(_, message)| !message.may_be_acked);
    let owed = unacknowledged
        .filter_map(|(value, message)| Some((value, message.receives.last().copied().filter(is_early)?)));
    // A server may wait for as long as the client holds the message, and gets the settle phase after that.
    let is_given_up = |&(_, id): &(u64, OperationId)| {
        let mut later = run.history.operations()[id.0 + 1..]
            .iter()
            .take_while(|one| one.invoked.at <= run.plan.timeline.heal);
        later.any(|one| one.client == run.history.operation(id).client && one.op == Operation::Receive)
    };
    let (owed, held): (Vec<_>, Vec<_>) = owed.partition(is_given_up);
    Judgement::new(
        judge_owed(REDELIVERY, &owed, "was received without an ack, but never delivered again", run),
        Coverage::new("messages", (repeated + owed.len()) as u64, held.len() as u64),
    )
}

pub(super) fn deliveries(history: &AnyHistory, is_exactly_once: bool) -> Verdict {
    for (value, Message { enqueue, receives, acks, .. }) in messages(history) {
        let Some(&first) = receives.first() else { continue };
        let may_happen = |&id: &OperationId| {
            let one = history.operation(id);
            !matches!(one.outcome, Outcome::Fail(_)) && Some(one.invoked) < history.operation(first).completed
        };
        if enqueue.filter(may_happen).is_none() {
            return violated_by(
                DELIVERIES,
                format!("{value} was delivered, but its enqueue had failed or not begun"),
                history,
                enqueue.into_iter().chain([first]).collect(),
            );
        }
        let confirmed = acks
            .iter()
            .map(|&id| (id, history.operation(id)))
            .filter(|(_, ack)| is_exactly_once && ack.outcome.ok().is_some());
        for (id, ack) in confirmed {
            if let Some(&again) =
                receives.iter().find(|&&receive| ack.completed < Some(history.operation(receive).invoked))
            {
                return violated_by(
                    DELIVERIES,
                    format!("{value} was delivered again after its ack had succeeded"),
                    history,
                    vec![first, id, again],
                );
            }
        }
        if let Some(twice) = receives.windows(2).find(|pair| is_exactly_once && pair[0] == pair[1]) {
            return violated_by(
                DELIVERIES,
                format!("{value} was delivered twice at once"),
                history,
                vec![twice[0]],
            );
        }
    }
    Verdict::Ok
}

pub(super) fn order(history: &AnyHistory) -> Verdict {
    let failed = Vec::from_iter(
        history.operations().iter().filter(|one| one.op == Operation::Receive && one.outcome.ok().is_none()),
    );
    let position = |value: u64, id| match history.operation(id).outcome.ok().map(|it| &it.returned) {
        Some(Returned::Elements(values)) => values.iter().position(|&it| it == value),
        _ => None,
    };
    let firsts = messages(history)
        .into_iter()
        .filter_map(|(value, message)| Some((value, message.enqueue?, *message.receives.iter().min()?)));
    let firsts = Vec::from_iter(
        firsts.map(|(value, enqueue, receive)| (value, [enqueue, receive], position(value, receive))),
    );
    for &(early, [put, got], place) in
        firsts.iter().filter(|(_, [put, _], _)| history.operation(*put).outcome.ok().is_some())
    {
        let (enqueue, receive) = (history.operation(put), history.operation(got));
        // Its first delivery may have been to a receive that has failed.
        if failed.iter().any(|it| {
            Some(it.invoked) < receive.completed && it.completed.is_none_or(|end| enqueue.invoked < end)
        }) {
            continue;
        }
        let overtakes = |&&(_, [other_put, other_got], other_place): &&(u64, [OperationId; 2], _)| {
            let is_before = if other_got == got {
                other_place < place
            } else {
                history.operation(other_got).completed < Some(receive.invoked)
            };
            is_before && enqueue.completed < Some(history.operation(other_put).invoked)
        };
        if let Some(&(late, [other_put, other_got], _)) = firsts.iter().find(overtakes) {
            let operations = BTreeSet::from([put, got, other_put, other_got]).into_iter().collect();
            return violated_by(
                ORDER,
                format!("{late} was enqueued after {early}, but delivered before it"),
                history,
                operations,
            );
        }
    }
    Verdict::Ok
}

#[cfg(test)]
mod tests {
    use stormglass_core::id::ProcessId;

    use super::*;

    #[test]
    fn the_ack_after_a_failed_one_may_remove_the_messages_but_confirms_nothing() {
        let ok = |values: &[u64]| {
            Outcome::Ok(Answer { returned: Returned::Elements(values.to_vec()), node: None })
        };
        let mut history = AnyHistory::new();
        for (op, outcome, may_be_acked) in [
            (Operation::Receive, ok(&[7]), false),
            (Operation::Ack, Outcome::Fail("refused".into()), false),
            (Operation::Ack, ok(&[]), true),
        ] {
            let id = history.invoke(ProcessId(0), ClientId(0), op, Time::ZERO);
            history.complete(id, outcome, None, Time::ZERO);
            let message = &messages(&history)[&7];
            assert_eq!((message.may_be_acked, message.acks.len()), (may_be_acked, 0));
        }
    }
}
