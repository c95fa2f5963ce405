//! Samples: the operations of a history, reduced to when they were invoked and completed, and whether they succeeded.
//!
//! Only `ok` counts as success; `fail`, `info` and open operations do not. If refusing a request is correct behaviour
//! (a lock that is held), the system returns an `ok` result for it.

use std::sync::Arc;

use stormglass_core::history::{History, Operation, OperationId};
use stormglass_core::id::ClientId;
use stormglass_core::sorted::SortedSet;
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::Undecided;

use super::CHECK;

/// The groups of an operation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Label {
    /// The region of its client; any name if there is only one.
    pub region: String,
    /// Its kind, such as `read` or `write`.
    pub kind: String,
}

/// One request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Sample {
    /// `None` if it was never sent.
    pub(super) id: Option<OperationId>,
    pub(super) client: ClientId,
    /// Most samples share it with others.
    pub(super) label: Arc<Label>,
    /// When its user made it.
    pub(super) due: Time,
    /// When its client sent it.
    pub(super) sent: Option<Time>,
    pub(super) completed: Option<Time>,
    pub(super) ok: bool,
    /// Whether its time limit had passed before it was sent.
    pub(super) late: bool,
    /// Whether it is measured. The success of one that is not still ends a gap.
    pub(super) counts: bool,
    /// Whether its client answered it without the service. Then it is measured only among the operations of its kind.
    pub(super) local: bool,
}

impl Sample {
    /// When it was answered with `ok`, if it was.
    pub(super) fn served(&self) -> Option<Time> {
        self.completed.filter(|_| self.ok)
    }

    /// Its latency, if it succeeded in time.
    pub(super) fn latency(&self) -> Option<Duration> {
        self.served().filter(|_| !self.late).map(|at| at.since(self.due))
    }
}

/// The samples of a history in order of invocation, which is also the order of their times.
///
/// # Errors
/// If availability cannot be measured: there are no operations, none succeeded, no time passed, or time ran
/// backwards.
pub(super) fn samples<O, R>(
    history: &History<O, R>,
    label: impl Fn(&Operation<O, R>) -> Label,
) -> Result<Vec<Sample>, Undecided> {
    let mut labels: SortedSet<Arc<Label>> = SortedSet::new();
    let mut shared = |label: Label| {
        labels.get(&label).cloned().unwrap_or_else(|| {
            let new = Arc::new(label);
            labels.insert(new.clone());
            new
        })
    };
    let sample = |(index, operation): (usize, &Operation<O, R>)| Sample {
        id: Some(OperationId(index)),
        client: operation.client,
        label: shared(label(operation)),
        due: operation.invoked.at,
        sent: Some(operation.invoked.at),
        completed: operation.completed.map(|moment| moment.at),
        ok: operation.outcome.ok().is_some(),
        late: false,
        counts: true,
        local: false,
    };
    // There is room for some requests that were never sent, so that they cause no copy of all others.
    let mut samples = Vec::with_capacity(history.len() * 9 / 8);
    samples.extend(history.operations().iter().enumerate().map(sample));
    let undecided = |reason: String| Err(Undecided { check: CHECK.to_owned(), reason });
    let Some(first) = samples.first() else {
        return undecided("the history has no operations: there is nothing to measure".to_owned());
    };
    if let Some(index) = (1..samples.len()).find(|&index| samples[index].due < samples[index - 1].due) {
        return undecided(format!(
            "time ran backwards: operation {index} was invoked at {:?}, after one at {:?}",
            samples[index].due,
            samples[index - 1].due
        ));
    }
    if let Some(index) = samples.iter().position(|sample| sample.completed.is_some_and(|at| at < sample.due))
    {
        return undecided(format!(
            "time ran backwards: operation {index} was completed before it was invoked, at {:?}",
            samples[index].due
        ));
    }
    if !samples.iter().any(|sample| sample.served().is_some()) {
        let invoked = samples.len();
        return undecided(format!("none of {invoked} operations succeeded: the system never worked"));
    }
    match samples.iter().any(|sample| sample.completed.unwrap_or(sample.due) > first.due) {
        true => Ok(samples),
        false => undecided(format!("all operations happened at {}: no time was measured", first.due)),
    }
}
