//! Checkers for histories: they take a history and return a verdict. They have no side effects and can be used without
//! the rest of Stormglass.
//!
//! Check your own history in ten lines:
//!
//! ```
//! use stormglass_check::history::{History, Outcome};
//! use stormglass_check::id::{ClientId, ProcessId};
//! use stormglass_check::op::kv::{KvOp, KvRet};
//! use stormglass_check::time::Time;
//! use stormglass_check::{KvModel, linearizable};
//!
//! let mut history = History::new();
//! let write = history.invoke(ProcessId(0), ClientId(0), KvOp::Write { key: 1, value: 41 }, Time::from_nanos(0));
//! history.complete(write, Outcome::Ok(KvRet::Written), None, Time::from_nanos(10));
//! let read = history.invoke(ProcessId(1), ClientId(1), KvOp::Read { key: 1 }, Time::from_nanos(20));
//! history.complete(read, Outcome::Ok(KvRet::Value(None)), None, Time::from_nanos(30));
//!
//! let verdict = linearizable(&KvModel, &history);
//! let violation = verdict.violation().expect("41 had been written before the read began");
//! assert_eq!(violation.summary, "read 1 → nothing, but 41 had been written 10ns before the read began");
//! ```
//!
//! | module | question |
//! |---|---|
//! | [`linearizability`] | Did each operation take effect at one instant? |
//! | [`isolation`] | Which isolation levels do the transactions violate? |
//! | [`histories`] | Do locks, queues, banks and sessions keep their promises? |
//! | [`availability`] | How long was the service down, and for whom? |
//!
//! They check values in memory; `stormglass check HISTORY` checks files. They read no clock, no file and no random
//! numbers: the same history gives the same verdict everywhere.
//!
//! # Design
//!
//! **A history is a list of operations.** Each operation has the positions of its invocation and of its completion in one common order. Checkers need both together, so a history is not a
//! list of separate events.
//!
//! **Linearizability has several algorithms behind one function.** Registers with unique values are decided by zones; queues, stacks, sets, lists and counters by rules of their own; everything else by a
//! search with an incremental hash. Each shortcut of the search can be switched off, and the plain search is the reference for tests.
//!
//! **Some models have operations of their own.** One request of a client can be several steps of an object: draining a queue takes many values, one after the other. Models of such objects have
//! their own type of operations. Registers, texts and counters use the type in the history.
//!
//! **Plans use the checker's type for bounds of availability.** `[availability]` in a scenario is read into this type, so the plan and the kernel depend on `stormglass-availability`.
//!
//! **The availability formulas are tested as a system.** In the system `regions`, each region is a node that only crashes and recovers. The kernel runs thousands of virtual years, and the measured availability must lie in
//! the interval that the formula predicts.

pub use stormglass_availability as availability;
#[cfg(feature = "isolation")]
pub mod isolation;
pub mod histories;
pub mod linearizability;

pub use stormglass_core::{history, id, op, time, verdict};

pub use crate::histories::vacuity;
pub use crate::linearizability::{KvModel, Model, generate, linearizable, linearizable_with, model, models};
