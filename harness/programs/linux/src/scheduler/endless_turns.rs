//! The turns of a run that never end by themselves, and how the run learns of them.
//!
//! Only real time can tell that a turn is long, and by then the state of its thread depends on real time. So that run is abandoned.
//! The next attempt is the same up to the start of the turn, and [interrupts it](super::busy_waits) at a fixed instruction.
//!
//! A run reaches its machines only through the kernel, and they never leave its thread. So the thread holds the list during an attempt.

use std::cell::RefCell;
use stormglass_core::sorted::SortedMap;

use crate::clock::Nanos;
use crate::os::Os;
use crate::tasks::Id;

/// Each one costs an attempt. Further ones exceed the limit on computing.
const MOST_TURNS: usize = 64;

thread_local! {
    static CURRENT: RefCell<Option<EndlessTurns>> = const { RefCell::new(None) };
}

/// The turns of one run that never end by themselves.
#[derive(Clone, Debug, Default)]
pub struct EndlessTurns(SortedMap<TurnId, Evidence>);

/// The boot of the machine, its time and digest at the start of a turn, and the thread.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct TurnId(u64, Nanos, u64, Id);

/// Why a turn counts as endless.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Evidence {
    /// It comes to a loop with the instruction at this address, which only others can end.
    Proof(u64),
    /// It has reached the limit on computing.
    Limit,
}

/// Gives the list back to its owner, also after a panic.
struct Loan<'t> {
    owner: &'t mut EndlessTurns,
    outer: Option<EndlessTurns>,
}

impl EndlessTurns {
    /// Makes a whole run, and repeats it for as long as it finds further endless turns.
    pub fn settle<T>(mut run: impl FnMut() -> T) -> T {
        let mut turns = EndlessTurns::default();
        loop {
            if let (result, false) = turns.attempt(&mut run) {
                return result;
            }
        }
    }

    /// Makes a part of a run. Also returns whether it has found another endless turn. The machine of that turn has then failed, and
    /// the run should be repeated from its start.
    pub fn attempt<T>(&mut self, part: impl FnOnce() -> T) -> (T, bool) {
        let known = self.0.len();
        let loan = Loan { outer: CURRENT.replace(Some(std::mem::take(self))), owner: self };
        let result = part();
        drop(loan);
        (result, self.0.len() > known)
    }
}

impl Drop for Loan<'_> {
    fn drop(&mut self) {
        *self.owner = CURRENT.replace(self.outer.take()).unwrap_or_default();
    }
}

impl TurnId {
    /// That of the turn that a thread has now. Neither the time nor the digest changes during a turn.
    pub(super) const fn of(os: &Os, id: Id) -> TurnId {
        TurnId(os.boot_id, os.clock.now, os.report.digest, id)
    }

    pub(super) fn evidence(self) -> Option<Evidence> {
        CURRENT.with_borrow(|turns| turns.as_ref()?.0.get(&self).copied())
    }

    /// Whether the run would be repeated for this turn.
    pub(super) fn can_be_added(self) -> bool {
        CURRENT.with_borrow(|turns| {
            turns.as_ref().is_some_and(|turns| turns.0.len() < MOST_TURNS && !turns.0.contains_key(&self))
        })
    }

    pub(super) fn add(self, evidence: Evidence) {
        CURRENT.with_borrow_mut(|turns| turns.as_mut().map(|turns| turns.0.insert(self, evidence)));
    }
}
