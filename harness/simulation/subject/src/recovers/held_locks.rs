//! Requests that a correct lock service cannot serve, so that their failure does not show that it is dead.
//!
//! A saved or minimized plan can end, or skip a release, while a client holds a lock. Requests for that lock then wait until the end of the run.

use crate::served_at;
use stormglass_core::history::{Operation, OperationId};
use stormglass_core::id::ClientId;
use stormglass_core::op::lock::LockOp;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_plan::plan::PlannedOperation;

use crate::history::Outline;

/// A planned operation, and its operation in the history if it was sent.
pub(super) type Request<'r> = (&'r PlannedOperation, Option<OperationId>);

/// The lock that a client acquired last, and when, if it was never asked to release it.
type Holders = SortedMap<ClientId, (u64, Time)>;

/// Splits requests, which are in order, into those that the service owes an answer and the others. Those are the ones that wait for a lock
/// that is never released or behind such a request, and the ones that a client refuses by itself.
pub(super) fn owed<'r>(requests: Vec<Request<'r>>, outline: &Outline) -> [Vec<Request<'r>>; 2] {
    let holders = holders(&requests, outline);
    let mut is_waiting: SortedMap<ClientId, bool> = SortedMap::new();
    let (owed, others) = requests.into_iter().partition(|&(planned, sent)| {
        let waits = is_waiting.entry(planned.client).or_default();
        let Some(operation) = sent.map(|id| outline.operation(id)) else { return !*waits };
        // The operations of programs have another type. Their clients answer by themselves too.
        let Some(op) = planned.op.downcast::<LockOp>() else {
            return operation.outcome.ok().is_none() || served_at(operation).is_some();
        };
        *waits = waits_for_a_holder(*op, operation, &holders);
        !*waits && !is_refused_locally(*op, operation, &holders)
    });
    [owed, others]
}

fn holders(requests: &[Request<'_>], outline: &Outline) -> Holders {
    let mut holders = Holders::new();
    for &(planned, sent) in requests {
        match planned.op.downcast::<LockOp>().zip(sent) {
            Some((&LockOp::Acquire { lock }, id)) => {
                holders.extend(served_at(outline.operation(id)).map(|at| (planned.client, (lock, at))));
            }
            Some((&LockOp::Release { lock }, _)) => {
                holders.retain(|&client, &mut (held, _)| (client, held) != (planned.client, lock));
            }
            Some((LockOp::Use { .. }, _)) | None => {}
        }
    }
    holders
}

fn waits_for_a_holder(op: LockOp, operation: &Operation<&'static str, ()>, holders: &Holders) -> bool {
    let until = operation.completed.map_or(Time::MAX, |completed| completed.at);
    let is_held = |lock| holders.values().any(|&(held, since)| held == lock && since <= until);
    matches!(op, LockOp::Acquire { lock } if is_held(lock)) && served_at(operation).is_none()
}

/// A client may refuse to use or release a lock that it does not hold, and to acquire a second one.
fn is_refused_locally(op: LockOp, operation: &Operation<&'static str, ()>, holders: &Holders) -> bool {
    let at = operation.invoked.at;
    let holds_one = holders.get(&operation.client).is_some_and(|&(_, since)| since <= at);
    operation.completed.is_some_and(|completed| completed.at == at)
        && served_at(operation).is_none()
        && (holds_one || !matches!(op, LockOp::Acquire { .. }))
}
