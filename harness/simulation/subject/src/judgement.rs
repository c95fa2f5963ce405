//! The verdict of a check that applies only to some runs, or to a part of a run.

use stormglass_core::coverage::Coverage;
use stormglass_core::history::{History, Operation, OperationId, Outcome};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;

use crate::system_under_test::is_linearizable;

/// The cases of a judge of histories.
const OPERATIONS: &str = "operations";

/// A verdict, and how much it is about.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Judgement {
    /// The verdict on the judged cases.
    pub verdict: Verdict,
    /// How many cases were judged and excused.
    pub coverage: Coverage,
}

impl Judgement {
    /// A verdict on these cases.
    #[must_use]
    pub const fn new(verdict: Verdict, coverage: Coverage) -> Judgement {
        Judgement { verdict, coverage }
    }

    /// A verdict on all successful operations of a history.
    #[must_use]
    pub fn of_history<O, R>(verdict: Verdict, history: &History<O, R>) -> Judgement {
        let succeeded = history.operations().iter().filter(|operation| operation.outcome.ok().is_some());
        Judgement::new(verdict, Coverage::new(OPERATIONS, succeeded.count() as u64, 0))
    }

    /// With its settings, the system does not promise the property. Nothing is judged.
    #[must_use]
    pub const fn not_promised() -> Judgement {
        Judgement::new(Verdict::Ok, Coverage::new(OPERATIONS, 0, 0))
    }

    /// Whether a history is linearizable, apart from the answers that were [taken back](History::is_retracted). Such a read is left out, and
    /// such a write may take effect at any later time, or never. The answers of each [branch](History::retracted_branches) are judged by
    /// themselves.
    #[must_use]
    pub fn linearizable_unless_retracted(history: &History<KvOp, KvRet>) -> Judgement {
        let retracted = (0..history.len()).filter(|&index| history.is_retracted(OperationId(index)));
        let ranks: Vec<u64> = retracted.map(|index| history.operations()[index].invoked.rank).collect();
        if ranks.is_empty() {
            return Judgement::of_history(is_linearizable(history), history);
        }
        let outcome = |one: &Operation<KvOp, KvRet>| match (ranks.binary_search(&one.invoked.rank), one.op) {
            (Err(_), _) => one.outcome.clone(),
            (Ok(_), KvOp::Read { .. }) => Outcome::Fail("a failover took its answer back".into()),
            (Ok(_), _) => Outcome::Info("a failover took its answer back".into()),
        };
        let rest = history.map(|one| one.op, outcome);
        let mut judgement = Judgement::of_history(is_linearizable(&rest), &rest);
        judgement.coverage.excused = ranks.len() as u64;
        for (forked, branch) in history.retracted_branches() {
            judgement.verdict =
                judgement.verdict.and(is_linearizable(&before_the_loss(history, *forked, branch)));
            let judged = judgement.coverage.excused.min(branch.len() as u64);
            judgement.coverage.excused -= judged;
            judgement.coverage.judged += judged;
        }
        judgement
    }
}

/// The history as the clients of a branch knew it. Other operations may have taken effect, unless they began after the branch had ended.
fn before_the_loss(
    history: &History<KvOp, KvRet>,
    forked: Time,
    branch: &[OperationId],
) -> History<KvOp, KvRet> {
    let ranks: Vec<u64> = branch.iter().map(|&id| history.operation(id).invoked.rank).collect();
    let ended = branch.iter().filter_map(|&id| history.operation(id).completed).map(|moment| moment.at).max();
    let outcome = |one: &Operation<KvOp, KvRet>| {
        let id =
            || OperationId(history.operations().partition_point(|it| it.invoked.rank < one.invoked.rank));
        let stands =
            || one.completed.is_some_and(|completed| completed.at < forked) && !history.is_retracted(id());
        match one.op {
            _ if Some(one.invoked.at) > ended => Outcome::Fail("it began later".into()),
            _ if ranks.binary_search(&one.invoked.rank).is_ok() || stands() => one.outcome.clone(),
            _ if matches!(one.outcome, Outcome::Fail(_)) => one.outcome.clone(),
            KvOp::Read { .. } => Outcome::Fail("another primary answered it".into()),
            _ => Outcome::Info("another primary answered it".into()),
        }
    };
    history.map(|one| one.op, outcome)
}
