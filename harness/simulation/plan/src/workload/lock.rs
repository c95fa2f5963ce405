//! The workload of locks: each client acquires a lock, uses the protected resource, releases the lock, and continues with another one.

use serde::{Deserialize, Serialize};
use stormglass_core::id::ClientId;
use stormglass_core::op::lock::LockOp;
use stormglass_core::random::Draws;
use stormglass_core::sorted::SortedMap;

use super::{Numbers, OperationSlot, Operations, Schedule, Workload};
use crate::count::Count;
use crate::problem::Problem;

/// Clients acquire, use and release locks. At the end, each one releases the lock that it holds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct Lock {
    /// The number of locks. From a range, each seed draws a number, and all magnitudes are equally likely. Locks are called 0, 1, 2, ….
    pub locks: Count,
    /// Operations per second, for all clients together.
    pub rate: u32,
    /// How often a client uses the protected resource at most before it releases the lock. The minimum is 1.
    pub uses: u32,
}

impl Default for Lock {
    /// Two to seven locks, 60 operations per second, up to four uses of each.
    fn default() -> Lock {
        Lock { locks: Count::from(2..=7), rate: 60, uses: 4 }
    }
}

/// The lock that each client holds, if all operations succeed, and the number of uses before the release.
type HeldLocks = SortedMap<ClientId, (u64, u64)>;

impl Lock {
    fn draw_op(&self, locks: u64, slot: OperationSlot, draws: &mut Draws, held: &mut HeldLocks) -> LockOp {
        let drawn = draws.below(locks);
        let lock = if slot.hot { 0 } else { drawn };
        let uses = draws.between(1, u64::from(self.uses));
        match held.remove(&slot.client) {
            None => {
                held.insert(slot.client, (lock, uses));
                LockOp::Acquire { lock }
            }
            Some((lock, 0)) => LockOp::Release { lock },
            Some((lock, uses)) => {
                held.insert(slot.client, (lock, uses - 1));
                LockOp::Use { lock, token: None }
            }
        }
    }
}

impl Operations for LockOp {
    const WORKLOAD: &'static str = "lock";

    fn draw(workload: &Workload, schedule: &mut Schedule<'_, LockOp>) -> Result<(), Problem> {
        let Workload::Lock(lock) = workload else {
            return Err(Problem::wrong_workload(Self::WORKLOAD, workload.name()));
        };
        let mut held = HeldLocks::new();
        let locks = schedule.sizes("locks", lock.locks);
        schedule.traffic_in_parts(lock.rate, |slot, draws, is_in_boot| {
            lock.draw_op(locks[usize::from(is_in_boot)], slot, draws, &mut held)
        });
        // Otherwise, those who wait for a lock would wait until the end of the run.
        schedule.last(held.into_iter().map(|(client, (lock, _))| (client, LockOp::Release { lock })));
        Ok(())
    }

    fn kind(&self) -> &'static str {
        match self {
            LockOp::Acquire { .. } => "acquire",
            LockOp::Release { .. } => "release",
            LockOp::Use { .. } => "use",
        }
    }

    /// Numbers locks in the order in which they appear.
    fn simplify(operations: &mut [LockOp]) {
        let mut locks = Numbers::from(0);
        for op in operations {
            let (LockOp::Acquire { lock } | LockOp::Release { lock } | LockOp::Use { lock, .. }) = op;
            *lock = locks.of(*lock);
        }
    }
}
