//! Answers that a system has taken back: a failover lost the write, or the state that the operation had seen.
//!
//! Reads reveal a lost write only until its key is written again. A monitor sees every one.

use std::fmt::Debug;

use serde::{Deserialize, Serialize};

use super::{History, Operation, OperationId};
use crate::id::ClientId;
use crate::numbered::{sort_by, sort_by_key};
use crate::time::Time;

/// An answer of a node to a client. It identifies the operation that was open at that time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer {
    at: Time,
    client: Option<ClientId>,
    op: Option<String>,
    number: Option<u64>,
    may_be_repeated: bool,
}

impl Answer {
    /// The answer that a node sent to this client at this time.
    #[must_use]
    pub const fn to(client: ClientId, at: Time) -> Answer {
        Answer { at, client: Some(client), op: None, number: None, may_be_repeated: false }
    }

    /// The answer that a node sent at this time for this operation. `Debug` must print it like the operation in the history.
    #[must_use]
    pub fn of(op: &dyn Debug, at: Time) -> Answer {
        Answer { at, client: None, op: Some(format!("{op:?}")), number: None, may_be_repeated: false }
    }

    /// The same answer, for an operation of this client only.
    #[must_use]
    pub fn by(self, client: ClientId) -> Answer {
        Answer { client: Some(client), ..self }
    }

    /// The same answer, for the request with this number. The numbers of one client must grow.
    ///
    /// A late answer to a request that the client has given up looks like one to its next operation. So of the numbered answers that
    /// fit an operation, only those with the greatest number count: see [`Retractions::add_standing`].
    #[must_use]
    pub fn numbered(self, number: u64) -> Answer {
        Answer { number: Some(number), ..self }
    }

    /// The same answer, for a write that may have succeeded earlier, and that its client repeats after a loss. It must be made with [`Answer::of`], and
    /// no other write may be equal.
    #[must_use]
    pub fn perhaps_repeated(self) -> Answer {
        Answer { may_be_repeated: true, ..self }
    }

    /// The successful operation that it answered. There is none if the client gave up, or is not a client of the workload.
    fn find<O: Debug, R>(&self, history: &History<O, R>) -> Option<OperationId> {
        let operations = history.operations();
        let begun = &operations[..operations.partition_point(|one| one.invoked.at <= self.at)];
        let matches = |one: &Operation<O, R>| {
            one.outcome
                .ok()
                .and(one.completed)
                .is_some_and(|completed| completed.at >= self.at || self.may_be_repeated)
                && self.client.is_none_or(|client| client == one.client)
                && self.op.as_ref().is_none_or(|op| *op == format!("{:?}", one.op))
        };
        begun.iter().rposition(matches).map(OperationId)
    }
}

/// The answers that a monitor has seen taken back: see [`Monitor::retractions`](crate::monitor::Monitor::retractions).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Retractions {
    losses: Vec<Vec<Answer>>,
    stale: Vec<Answer>,
    branches: Vec<(Time, Vec<Answer>)>,
    standing: Vec<Answer>,
}

impl Retractions {
    /// Adds the acknowledged writes that one failover lost.
    pub fn add_loss(&mut self, writes: Vec<Answer>) {
        self.losses.push(writes);
    }

    /// Adds an answer that came from a state that was lost, or from a primary that had been replaced.
    pub fn add_stale(&mut self, answer: Answer) {
        self.stale.push(answer);
    }

    /// Adds answers that were taken back, and that all came from one line of states. They must agree with each other, and with all that was
    /// answered before the time `forked` and still stands.
    pub fn add_branch(&mut self, forked: Time, answers: Vec<Answer>) {
        self.branches.push((forked, answers));
    }

    /// Adds a [numbered](Answer::numbered) answer that was not taken back, so that no late answer is mistaken for it.
    pub fn add_standing(&mut self, answer: Answer) {
        self.standing.push(answer);
    }

    /// The answers of both.
    #[must_use]
    pub fn and(mut self, mut other: Retractions) -> Retractions {
        self.losses.append(&mut other.losses);
        self.stale.append(&mut other.stale);
        self.branches.append(&mut other.branches);
        self.standing.append(&mut other.standing);
        self
    }

    /// The operations that numbered answers fit, each with these numbers, in ascending order.
    fn numbers(&self, find: &dyn Fn(&Answer) -> Option<OperationId>) -> Vec<(OperationId, u64)> {
        let branches = self.branches.iter().flat_map(|(_, answers)| answers);
        let all = self.losses.iter().flatten().chain(branches).chain(&self.stale).chain(&self.standing);
        let mut numbers: Vec<_> =
            all.filter_map(|it| it.number.and_then(|number| Some((find(it)?, number)))).collect();
        sort_by(&mut numbers, Ord::cmp);
        numbers
    }
}

/// The operations of a history whose answers were taken back.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Retracted {
    losses: Vec<Vec<(Time, OperationId)>>,
    /// In ascending order.
    all: Vec<OperationId>,
    /// Each is in ascending order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    branches: Vec<(Time, Vec<OperationId>)>,
}

impl<O, R> History<O, R> {
    /// Marks the operations whose answers a monitor has seen taken back.
    pub fn retract(&mut self, retractions: &Retractions)
    where
        O: Debug,
    {
        let mut retracted = self.retracted.take().unwrap_or_default();
        retracted.add(retractions, &|answer| answer.find(self));
        self.retracted = Some(retracted);
    }

    /// The acknowledged writes that each failover lost, in order of the time at which they were acknowledged. `None` if no monitor reports them.
    #[must_use]
    pub fn reported_losses(&self) -> Option<&[Vec<(Time, OperationId)>]> {
        Some(&self.retracted.as_ref()?.losses)
    }

    /// The [branches](Retractions::add_branch) that monitors have reported, each with its operations in ascending order.
    #[must_use]
    pub fn retracted_branches(&self) -> &[(Time, Vec<OperationId>)] {
        self.retracted.as_ref().map_or(&[], |retracted| &retracted.branches)
    }

    /// Whether a monitor has seen the answer to this operation taken back.
    #[must_use]
    pub fn is_retracted(&self, id: OperationId) -> bool {
        self.retracted.as_ref().is_some_and(|retracted| retracted.all.binary_search(&id).is_ok())
    }
}

impl Retracted {
    fn add(&mut self, retractions: &Retractions, find: &dyn Fn(&Answer) -> Option<OperationId>) {
        let numbers = retractions.numbers(find);
        let is_latest = |id, number| {
            numbers.get(numbers.partition_point(|&it| it <= (id, number))).is_none_or(|&(next, _)| next != id)
        };
        let find =
            |answer: &Answer| find(answer).filter(|&id| answer.number.is_none_or(|it| is_latest(id, it)));
        for answers in &retractions.losses {
            let mut writes: Vec<(Time, OperationId)> =
                answers.iter().filter_map(|answer| Some((answer.at, find(answer)?))).collect();
            sort_by_key(&mut writes, |&(at, id)| (id, at));
            writes.dedup_by_key(|&mut (_, id)| id);
            sort_by(&mut writes, Ord::cmp);
            self.all.extend(writes.iter().map(|&(_, id)| id));
            self.losses.extend((!writes.is_empty()).then_some(writes));
        }
        for (forked, answers) in &retractions.branches {
            let mut operations: Vec<OperationId> = answers.iter().filter_map(find).collect();
            operations.sort_unstable();
            self.all.extend(&operations);
            self.branches.extend((!operations.is_empty()).then_some((*forked, operations)));
        }
        self.all.extend(retractions.stale.iter().filter_map(find));
        self.all.sort_unstable();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::Outcome;
    use crate::id::ProcessId;

    #[test]
    fn only_answers_that_a_client_accepted_are_lost_writes() {
        let (mut history, at) = (History::<&str, ()>::new(), Time::from_nanos);
        for (from, op, outcome) in [(0, "a", Outcome::Info("late".into())), (10, "b", Outcome::Ok(()))] {
            let id = history.invoke(ProcessId(from), ClientId(0), op, at(from));
            history.complete(id, outcome, None, at(from + 5));
        }
        assert_eq!(history.reported_losses(), None);
        let mut retractions = Retractions::default();
        let unseen =
            [Answer::to(ClientId(0), at(3)), Answer::of(&"a", at(11)), Answer::to(ClientId(9), at(11))];
        retractions.add_loss(unseen.to_vec());
        retractions.add_loss(vec![Answer::of(&"b", at(13)), Answer::to(ClientId(0), at(12))]);
        history.retract(&retractions);
        assert_eq!(history.reported_losses(), Some(&[vec![(at(12), OperationId(1))]][..]));
        assert_eq!([0, 1].map(|id| history.is_retracted(OperationId(id))), [false, true]);
    }

    #[test]
    fn a_late_answer_takes_back_no_later_operation() {
        let at = Time::from_nanos;
        let answer = |number, nanos| Answer::of(&"read", at(nanos)).by(ClientId(0)).numbered(number);
        for (stale, standing, is_retracted) in [(1, 3, false), (3, 3, true), (3, 1, true)] {
            let mut history = History::<&str, ()>::new();
            let id = history.invoke(ProcessId(0), ClientId(0), "read", at(10));
            history.complete(id, Outcome::Ok(()), None, at(20));
            let mut retractions = Retractions::default();
            retractions.add_branch(at(5), vec![answer(stale, 12)]);
            retractions.add_standing(answer(standing, 15));
            history.retract(&retractions);
            assert_eq!(history.is_retracted(id), is_retracted, "{stale}, {standing}");
            assert_eq!(history.retracted_branches().len(), usize::from(is_retracted));
        }
    }
}
