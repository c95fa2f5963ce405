//! The lock: at most one owner at a time, initially free, not reentrant.

use std::fmt;

use crate::linearizability::generate::Perform;
use crate::linearizability::model::{Effect, Kind, Model, RegisterAccess};

/// Mutual exclusion per lock. An operation that waits returns after it succeeded. A refused operation has no effect.
#[derive(Clone, Copy, Debug, Default)]
pub struct LockModel;

/// An operation on a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum LockOp {
    /// Gives `lock` to `owner`, if it is free.
    Acquire {
        /// The lock.
        lock: u64,
        /// The client that acquires it.
        owner: u64,
    },
    /// Frees `lock`, if `owner` holds it.
    Release {
        /// The lock.
        lock: u64,
        /// The client that releases it.
        owner: u64,
    },
}

/// The result of an operation on a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct LockRet(
    /// Whether the operation took effect.
    pub bool,
);

impl Model for LockModel {
    type Op = LockOp;
    type Ret = LockRet;
    type State = Option<u64>;
    type Key = u64;

    fn key(&self, op: &LockOp) -> u64 {
        match *op {
            LockOp::Acquire { lock, .. } | LockOp::Release { lock, .. } => lock,
        }
    }

    fn initial(&self, _key: &u64) -> Option<u64> {
        None
    }

    fn step(&self, state: &Option<u64>, op: &LockOp, ret: Option<&LockRet>) -> Option<Option<u64>> {
        let (after, done) = self.perform(state, op);
        ret.is_none_or(|ret| *ret == done).then_some(after)
    }

    fn subject(&self, key: &u64) -> Option<String> {
        Some(format!("lock {key}"))
    }

    fn effect(&self, _op: &LockOp, ret: Option<&LockRet>) -> Effect {
        match ret {
            Some(LockRet(false)) => Effect::ReadOnly,
            _ => Effect::Any,
        }
    }

    fn kind(&self) -> Kind<LockOp, LockRet> {
        Kind::Register(|op, ret| match (*op, ret) {
            (LockOp::Acquire { owner, .. }, None | Some(LockRet(true))) => {
                Some(RegisterAccess::Swaps(None, Some(owner)))
            }
            (LockOp::Acquire { .. }, Some(LockRet(false))) => Some(RegisterAccess::Differs(None)),
            (LockOp::Release { owner, .. }, None | Some(LockRet(true))) => {
                Some(RegisterAccess::Swaps(Some(owner), None))
            }
            (LockOp::Release { owner, .. }, Some(LockRet(false))) => {
                Some(RegisterAccess::Differs(Some(owner)))
            }
        })
    }
}

impl Perform for LockModel {
    fn perform(&self, state: &Option<u64>, op: &LockOp) -> (Option<u64>, LockRet) {
        match *op {
            LockOp::Acquire { owner, .. } if state.is_none() => (Some(owner), LockRet(true)),
            LockOp::Release { owner, .. } if *state == Some(owner) => (None, LockRet(true)),
            _ => (*state, LockRet(false)),
        }
    }
}

impl fmt::Display for LockOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            LockOp::Acquire { lock, owner } => write!(f, "{owner} acquires {lock}"),
            LockOp::Release { lock, owner } => write!(f, "{owner} releases {lock}"),
        }
    }
}

impl fmt::Display for LockRet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.0 { "→ done" } else { "→ refused" })
    }
}
