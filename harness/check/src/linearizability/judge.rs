//! Checks a history: splits it by key, decides each key, and reports the earliest violation.
//!
//! Failed operations did not happen. Pending operations (of unknown outcome, or without a completion) may take effect
//! at any time after their invocation, or never.
//!
//! The verdict depends only on the history, the model and the limits. Limits count configurations, not time.

use stormglass_core::history::History;
use stormglass_core::verdict::Verdict;

use crate::linearizability::model::Model;
use crate::linearizability::subhistory::Subhistory;
use crate::linearizability::zones::Answer;
use crate::linearizability::{Method, Options, explain, locate, rounds, split, zones};

/// The name of this check in verdicts.
pub(crate) const CHECK: &str = "linearizable";

/// The maximum number of operations: each has two numbered events.
const MAX_OPERATIONS: usize = (u32::MAX >> 2) as usize;

/// Checks whether `history` is linearizable with respect to `model`.
///
/// A violation reports the key that became illegal first. It names a minimal set of operations that contradict each
/// other: they have no legal order even if the outcome of every other operation is unknown, and each of them is
/// needed for that.
pub fn linearizable<M: Model>(model: &M, history: &History<M::Op, M::Ret>) -> Verdict {
    linearizable_with(model, history, &Options::default())
}

/// Like [`linearizable`], with custom limits and a custom method.
pub fn linearizable_with<M: Model>(
    model: &M,
    history: &History<M::Op, M::Ret>,
    options: &Options,
) -> Verdict {
    judge(model, history, options).unwrap_or_else(|why| Verdict::unknown(CHECK, why))
}

/// A key whose subhistory is not linearizable.
pub(crate) struct BrokenKey<'a, M: Model> {
    /// The operations to report.
    pub(crate) subhistory: Subhistory<'a, M>,
    /// The first return that makes the subhistory illegal.
    pub(crate) event: u32,
    /// The number of operations on the key that returned earlier.
    pub(crate) before: usize,
    /// The number of operations on the key.
    pub(crate) all: usize,
}

/// Returns the verdict, or the reason why the history is malformed.
fn judge<M: Model>(
    model: &M,
    history: &History<M::Op, M::Ret>,
    options: &Options,
) -> Result<Verdict, String> {
    let operations = history.operations();
    if operations.len() >= MAX_OPERATIONS {
        return Err(format!("{} operations are more than this checker supports", operations.len()));
    }
    let survey = if options.method == Method::Best { zones::survey(model, history)? } else { None };
    let count = |answer| survey.as_ref().map_or(0, |survey| survey.count(answer));
    let is_pending = |index: usize| {
        let answer = survey.as_ref().and_then(|survey| survey.answer(&model.key(&operations[index].op)));
        answer.is_none_or(|answer| answer == Answer::NotApplicable)
    };
    let subhistories = match survey {
        Some(_) if count(Answer::NotApplicable) == 0 => Vec::new(),
        _ => split::split(model, history, is_pending)?,
    };
    let decided = rounds::decide(model, &subhistories, options);
    let others = (count(Answer::Illegal) + decided.broken.len()).saturating_sub(1);
    let unknown = |&(index, progress): &_| {
        Verdict::unknown(CHECK, explain::undecided(model, &subhistories[index], &progress, options))
    };
    let unknown = decided.undecided.iter().map(unknown).fold(Verdict::Ok, Verdict::and);
    let mut broken: Vec<BrokenKey<'_, M>> = Vec::new();
    for (index, subhistory) in subhistories.into_iter().enumerate() {
        if let Some(&(_, range)) = decided.broken.iter().find(|&&(broken, _)| broken == index) {
            broken.push(locate::first_break(model, subhistory, range, options));
        }
    }
    if let Some(survey) = survey.filter(|survey| survey.count(Answer::Illegal) > 0) {
        broken.push(zones::breaks::first(model, history, &survey)?);
    }
    // Report the earliest violation: it is closest to its cause.
    let first = broken.into_iter().min_by_key(|broken| broken.subhistory.rank(broken.event));
    Ok(first.map_or(unknown, |first| explain::violation(model, history, &first, others, options).into()))
}
