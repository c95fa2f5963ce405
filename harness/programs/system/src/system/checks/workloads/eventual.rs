//! With `eventual`, a few adds in the last phase show that the system accepts writes again. They have no time to spread, so the judges of
//! convergence see a history without them.

use std::collections::BTreeSet;

use stormglass_core::history::{History, Outcome};
use stormglass_core::op::counter::{CounterOp, CounterRet};
use stormglass_core::time::Time;

use super::histories::AnyHistory;
use crate::system::workloads::operation::{Answer, Operation, Returned};

const LATE: &str = "it only shows that writes are accepted again";

/// The same history, in which the adds from `settle` on have failed, and no read shows them.
pub(crate) fn without_late_adds(history: &AnyHistory, settle: Time) -> AnyHistory {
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

/// The late adds of a counter add zero. They become failed reads, so that a read beside one of them still counts as final.
pub(super) fn without_zeros(history: &History<CounterOp, CounterRet>) -> History<CounterOp, CounterRet> {
    const ZERO: CounterOp = CounterOp::Add { amount: 0 };
    history.map(
        |one| if one.op == ZERO { CounterOp::Read } else { one.op },
        |one| if one.op == ZERO { Outcome::Fail(LATE.into()) } else { one.outcome.clone() },
    )
}
