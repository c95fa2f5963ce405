//! The judge of client histories: the safety requirements of §2.1, as clients see them.

use stormglass_core::history::{History, Moment, OperationId};
use stormglass_core::sorted::SortedMap;
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_subject::SystemUnderTest;

use super::Paxos;
use super::operation::{Chosen, Propose};

/// The name of the check.
const CHECK: &str = "one-value-chosen";

/// Paxos with its judge.
pub(crate) fn subject() -> SystemUnderTest<Paxos> {
    SystemUnderTest::unjudged().serving_with_a_majority().judged_by(
        CHECK,
        "all clients learn the same value for a decree, and a client had proposed this value before",
        one_value_chosen,
    )
}

/// Compares the value that each client learned with the first one that was learned for the decree.
fn one_value_chosen(history: &History<Propose, Chosen>) -> Verdict {
    let mut proposed: SortedMap<(u64, u64), Moment> = SortedMap::new();
    for operation in history.operations() {
        proposed.entry((operation.op.decree, operation.op.value)).or_insert(operation.invoked);
    }
    let mut learned: SortedMap<u64, (OperationId, u64)> = SortedMap::new();
    for (index, operation) in history.operations().iter().enumerate() {
        let (id, Propose { decree, .. }) = (OperationId(index), operation.op);
        let (Some(&Chosen(value)), Some(completed)) = (operation.outcome.ok(), operation.completed) else {
            continue;
        };
        let &mut (first, chosen) = learned.entry(decree).or_insert((id, value));
        let before = proposed.get(&(decree, value)).is_some_and(|&invoked| invoked < completed);
        let (operations, summary) = if chosen != value {
            let other = history.operation(first).client;
            let summary = format!(
                "{other} learned that decree {decree} is {chosen}, but {} learned that it is {value}",
                operation.client
            );
            (vec![first, id], summary)
        } else if !before {
            let summary = format!(
                "{} learned that decree {decree} is {value}, which no client had proposed",
                operation.client
            );
            (vec![id], summary)
        } else {
            continue;
        };
        return Violation {
            subject: Some(format!("decree {decree}")),
            at: Some(completed.at),
            operations,
            ..Violation::new(CHECK, summary)
        }
        .into();
    }
    Verdict::Ok
}

#[cfg(test)]
mod tests {
    use stormglass_core::history::Outcome;
    use stormglass_core::id::{ClientId, ProcessId};
    use stormglass_core::time::Time;

    use super::*;

    /// The verdict on sequential operations: decree, proposed value, learned value.
    fn judge(operations: &[(u64, u64, u64)]) -> Verdict {
        let mut history = History::new();
        for &(decree, value, learned) in operations {
            let id = history.invoke(ProcessId(0), ClientId(0), Propose { decree, value }, Time::ZERO);
            history.complete(id, Outcome::Ok(Chosen(learned)), None, Time::ZERO);
        }
        one_value_chosen(&history)
    }

    #[test]
    fn clients_learn_one_value_that_was_proposed_before() {
        assert!(judge(&[(1, 7, 7), (1, 8, 7), (2, 9, 9)]).is_ok());
        assert!(!judge(&[(1, 7, 7), (1, 8, 8)]).is_ok(), "two values");
        assert!(!judge(&[(1, 7, 8), (1, 8, 8)]).is_ok(), "a value from the future");
        assert!(!judge(&[(1, 7, 7), (2, 8, 7)]).is_ok(), "a value of another decree");
    }
}
