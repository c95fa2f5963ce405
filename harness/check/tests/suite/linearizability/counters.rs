//! Checks long histories of counters with a constant amount. A general search cannot decide them, but this oracle
//! can, because a counter has few possible states.

use std::collections::BTreeSet;

use stormglass_check::linearizability::generate::{Execution, Shape};
use stormglass_check::linearizability::linearizable;
use stormglass_check::linearizability::models::CounterModel;
use stormglass_core::history::{History, Outcome};
use stormglass_core::op::counter::{CounterOp, CounterRet};
use stormglass_core::random::{Draws, Ratio};

use crate::linearizability::common::{cases, draws};

type Counted = History<CounterOp, CounterRet>;

/// The number of counted adds, and the open operations that took effect but did not return yet.
type PossibleState = (i64, BTreeSet<usize>);

/// All states that are possible after the operations so far.
struct PossibleStates<'a> {
    history: &'a Counted,
    amount: i64,
    all: BTreeSet<PossibleState>,
    /// Open operations that will return.
    open: BTreeSet<usize>,
    /// The number of adds that returned, and of adds that never return. The latter are interchangeable.
    returned: i64,
    endless: i64,
}

impl PossibleStates<'_> {
    fn adds(&self, index: usize) -> bool {
        matches!(self.history.operations()[index].op, CounterOp::Add { .. })
    }

    /// The possible states after one more operation.
    fn after(&self, (count, done): &PossibleState) -> Vec<PossibleState> {
        let mut next = Vec::new();
        for &index in self.open.difference(done) {
            let with = || done.iter().copied().chain([index]).collect();
            match self.history.operations()[index].outcome.ok() {
                Some(CounterRet::Added) => next.push((count + 1, with())),
                Some(CounterRet::Value(sum)) if *sum == count * self.amount => next.push((*count, with())),
                _ => {}
            }
        }
        let known = self.returned + done.iter().filter(|&&index| self.adds(index)).count() as i64;
        if count - known < self.endless {
            next.push((count + 1, done.clone()));
        }
        next
    }

    /// Adds all states that can be reached before `index` returns, and keeps those in which it took effect.
    fn ret(&mut self, index: usize) {
        let mut left: Vec<PossibleState> = self.all.iter().cloned().collect();
        while let Some(state) = left.pop() {
            let next = self.after(&state).into_iter().filter(|state| self.all.insert(state.clone()));
            left.extend(next.collect::<Vec<_>>());
        }
        let known = std::mem::take(&mut self.all).into_iter().filter(|(_, done)| done.contains(&index));
        self.all = known.map(|(count, done)| (count, &done - &BTreeSet::from([index]))).collect();
        self.open.remove(&index);
        self.returned += i64::from(self.adds(index));
    }
}

/// Whether some order explains the history.
fn is_explained(history: &Counted, amount: i64) -> bool {
    let mut moments: Vec<(u64, bool, usize)> = Vec::new();
    for (index, one) in history.operations().iter().enumerate() {
        moments.push((one.invoked.rank, false, index));
        let known = one.completed.filter(|_| one.outcome.ok().is_some());
        moments.extend(known.map(|completed| (completed.rank, true, index)));
    }
    moments.sort_unstable();
    let all = BTreeSet::from([(0, BTreeSet::new())]);
    let mut possible_states =
        PossibleStates { history, amount, all, open: BTreeSet::new(), returned: 0, endless: 0 };
    for (_, returns, index) in moments {
        match (&history.operations()[index].outcome, returns) {
            (Outcome::Ok(_), false) => _ = possible_states.open.insert(index),
            (Outcome::Ok(_), true) => possible_states.ret(index),
            (Outcome::Info(_), _) => possible_states.endless += i64::from(possible_states.adds(index)),
            (Outcome::Fail(_), _) => {}
        }
    }
    !possible_states.all.is_empty()
}

/// A long legal history, in which `wrong` results may be off by one add.
fn long_history(draws: &mut Draws, amount: i64, wrong: u64) -> Counted {
    let shape = Shape {
        clients: draws.between(2, 5) as u32,
        operations: draws.between(61, 400) as usize,
        unknown: Ratio::from_percent([0, 2, 5][draws.below(3) as usize]),
        failed: Ratio::from_percent([0, 5][draws.below(2) as usize]),
    };
    let next = |draws: &mut Draws, _| match draws.below(2) {
        0 => CounterOp::Add { amount },
        _ => CounterOp::Read,
    };
    let mut run = Execution::legal(&CounterModel, shape, draws, next);
    for _ in 0..wrong {
        let index = draws.below(shape.operations as u64) as usize;
        if let Some(&CounterRet::Value(sum)) = run.operation(index).1.ok() {
            let off = if draws.below(2) == 0 { amount } else { -amount };
            run.set_result(index, CounterRet::Value(sum + off));
        }
    }
    run.history()
}

/// Hundreds of operations, legal or with reads that are off by one.
#[test]
fn long_counter_histories_agree_with_all_possible_states() {
    let (mut violated, cases) = (0, cases(4_000) / 20);
    for case in 0..cases {
        let mut draws = draws(case);
        let (amount, wrong) = ([1, -2, 7][draws.below(3) as usize], case % 4);
        let history = long_history(&mut draws, amount, wrong);
        let verdict = linearizable(&CounterModel, &history);
        let legal = is_explained(&history, amount);
        assert!(wrong > 0 || legal, "case {case} is legal by construction");
        assert_eq!(verdict.is_ok(), legal, "case {case}: {verdict}\n{history:#?}");
        assert!(legal || verdict.violation().is_some(), "case {case}: {verdict}");
        violated += u64::from(!legal);
    }
    assert!(violated > cases / 20, "only {violated} of {cases} histories were illegal");
}
