//! With `eventual`, a few adds in the last phase show that the system accepts writes again. They have no time to spread, so the judges of
//! convergence see a history without them. Each client reads before them, because a new write can make replicas exchange what they had missed.

use std::collections::BTreeSet;

use stormglass_core::history::{History, OperationId, Outcome};
use stormglass_core::op::counter::{CounterOp, CounterRet};
use stormglass_core::time::Time;

use crate::system::workloads::operation::{Answer, Operation, Returned};

/// The late adds of a counter.
const ZERO: CounterOp = CounterOp::Add { amount: 0 };
const LATE: &str = "it only shows that writes are accepted again";

/// The same history, in which the adds from `settle` on have failed, and no read shows them.
pub(crate) fn without_late_adds(
    history: &History<Operation, Answer>,
    settle: Time,
) -> History<Operation, Answer> {
    let late = history.operations().iter().filter(|one| one.invoked.at >= settle);
    let late: BTreeSet<u64> = late
        .filter_map(|one| if let Operation::Add { element } = one.op { Some(element) } else { None })
        .collect();
    history.map(
        |one| one.op.clone(),
        |one| match (&one.op, &one.outcome) {
            (Operation::Add { element }, _) if late.contains(element) => Outcome::Fail(LATE.into()),
            (_, &Outcome::Ok(Answer { returned: Returned::Elements(ref all), node })) => {
                let early = all.iter().copied().filter(|element| !late.contains(element)).collect();
                Outcome::Ok(Answer { returned: Returned::Elements(early), node })
            }
            (_, outcome) => outcome.clone(),
        },
    )
}

/// The operations that began before the late adds; `None` if there are no such adds.
pub(super) fn before_zeros(
    history: &History<CounterOp, CounterRet>,
) -> Option<History<CounterOp, CounterRet>> {
    let early = &history.operations()[..history.operations().iter().position(|one| one.op == ZERO)?];
    let moments = early.iter().enumerate().flat_map(|(index, one)| {
        [Some(one.invoked), one.completed].into_iter().flatten().map(move |it| (it.rank, it.at, index))
    });
    let mut before = History::new();
    for (rank, at, index) in BTreeSet::from_iter(moments) {
        let one = &early[index];
        if rank == one.invoked.rank {
            before.invoke(one.process, one.client, one.op, at);
        } else {
            before.complete(OperationId(index), one.outcome.clone(), one.server, at);
        }
    }
    Some(before)
}

/// The late adds become failed reads, so that a read beside one of them still counts as final.
pub(super) fn without_zeros(history: &History<CounterOp, CounterRet>) -> History<CounterOp, CounterRet> {
    history.map(
        |one| if one.op == ZERO { CounterOp::Read } else { one.op },
        |one| if one.op == ZERO { Outcome::Fail(LATE.into()) } else { one.outcome.clone() },
    )
}
