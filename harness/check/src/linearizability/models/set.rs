//! Sets of numbers, initially empty: one whose operations concern single elements, and one that is read as a whole.
//!
//! In the first, each element is an object of its own and is checked separately. A read of the whole set returns all
//! elements at one moment, so the second is one object. It only grows.

use std::collections::BTreeSet;
use std::fmt;

use crate::linearizability::generate::Perform;
use crate::linearizability::model::{Effect, Kind, ListAccess, Model, RegisterAccess};

/// A set whose operations each concern one element.
#[derive(Clone, Copy, Debug, Default)]
pub struct SetModel;

/// An operation on a set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum SetOp {
    /// Adds this element.
    Add(u64),
    /// Removes this element.
    Remove(u64),
    /// Checks whether the set contains this element.
    Contains(u64),
}

/// The result of an operation: whether the set contained the element before.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct SetRet(
    /// Whether it did.
    pub bool,
);

impl Model for SetModel {
    type Op = SetOp;
    type Ret = SetRet;
    type State = bool;
    type Key = u64;

    fn key(&self, op: &SetOp) -> u64 {
        match *op {
            SetOp::Add(element) | SetOp::Remove(element) | SetOp::Contains(element) => element,
        }
    }

    fn initial(&self, _key: &u64) -> bool {
        false
    }

    fn step(&self, state: &bool, op: &SetOp, ret: Option<&SetRet>) -> Option<bool> {
        ret.is_none_or(|ret| ret.0 == *state).then(|| self.perform(state, op).0)
    }

    fn subject(&self, key: &u64) -> Option<String> {
        Some(format!("element {key}"))
    }

    fn effect(&self, op: &SetOp, ret: Option<&SetRet>) -> Effect {
        match (op, ret) {
            (SetOp::Contains(_), _)
            | (SetOp::Add(_), Some(SetRet(true)))
            | (SetOp::Remove(_), Some(SetRet(false))) => Effect::ReadOnly,
            (SetOp::Add(_) | SetOp::Remove(_), None) => Effect::Overwrites,
            _ => Effect::Any,
        }
    }

    fn kind(&self) -> Kind<SetOp, SetRet> {
        const IN: Option<u64> = Some(1);
        const OUT: Option<u64> = None;
        Kind::Register(|op, ret| {
            let held = |ret: &SetRet| if ret.0 { IN } else { OUT };
            Some(match (op, ret.map(held)) {
                (SetOp::Contains(_), held) => RegisterAccess::Reads(held?),
                (SetOp::Add(_), None) => RegisterAccess::Writes(IN),
                (SetOp::Add(_), Some(held)) => RegisterAccess::Swaps(held, IN),
                (SetOp::Remove(_), None) => RegisterAccess::Writes(OUT),
                (SetOp::Remove(_), Some(held)) => RegisterAccess::Swaps(held, OUT),
            })
        })
    }
}

impl Perform for SetModel {
    fn perform(&self, state: &bool, op: &SetOp) -> (bool, SetRet) {
        let after = match op {
            SetOp::Add(_) => true,
            SetOp::Remove(_) => false,
            SetOp::Contains(_) => *state,
        };
        (after, SetRet(*state))
    }
}

/// A set that only grows and is read as a whole.
#[derive(Clone, Copy, Debug, Default)]
pub struct GrowingSetModel;

/// An operation on a growing set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum GrowingSetOp {
    /// Adds this element.
    Add(u64),
    /// Reads all elements.
    Read,
}

/// The result of an operation on a growing set.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum GrowingSetRet {
    /// The element was added.
    Added,
    /// All elements, in any order.
    Elements(Vec<u64>),
}

impl Model for GrowingSetModel {
    type Op = GrowingSetOp;
    type Ret = GrowingSetRet;
    type State = BTreeSet<u64>;
    type Key = ();

    fn key(&self, _op: &GrowingSetOp) {}

    fn initial(&self, _key: &()) -> BTreeSet<u64> {
        BTreeSet::new()
    }

    fn step(
        &self,
        state: &BTreeSet<u64>,
        op: &GrowingSetOp,
        ret: Option<&GrowingSetRet>,
    ) -> Option<BTreeSet<u64>> {
        let legal = match (op, ret) {
            (_, None) | (GrowingSetOp::Add(_), Some(GrowingSetRet::Added)) => true,
            (GrowingSetOp::Read, Some(GrowingSetRet::Elements(elements))) => {
                elements.len() == state.len() && elements.iter().copied().collect::<BTreeSet<u64>>() == *state
            }
            _ => false,
        };
        legal.then(|| self.perform(state, op).0)
    }

    fn effect(&self, op: &GrowingSetOp, _ret: Option<&GrowingSetRet>) -> Effect {
        match op {
            GrowingSetOp::Read => Effect::ReadOnly,
            GrowingSetOp::Add(_) => Effect::Any,
        }
    }

    fn feasible(&self, state: &BTreeSet<u64>, _op: &GrowingSetOp, ret: Option<&GrowingSetRet>) -> bool {
        match ret {
            Some(GrowingSetRet::Elements(elements)) => elements.len() >= state.len(),
            _ => true,
        }
    }

    fn kind(&self) -> Kind<GrowingSetOp, GrowingSetRet> {
        Kind::GrowingSet(|op, ret| match (op, ret) {
            (GrowingSetOp::Add(element), None | Some(GrowingSetRet::Added)) => {
                Some(ListAccess::Adds(*element))
            }
            (GrowingSetOp::Read, Some(GrowingSetRet::Elements(elements))) => {
                Some(ListAccess::Reads(elements))
            }
            _ => None,
        })
    }
}

impl Perform for GrowingSetModel {
    fn perform(&self, state: &BTreeSet<u64>, op: &GrowingSetOp) -> (BTreeSet<u64>, GrowingSetRet) {
        match op {
            GrowingSetOp::Read => (state.clone(), GrowingSetRet::Elements(state.iter().copied().collect())),
            GrowingSetOp::Add(element) => {
                let mut after = state.clone();
                after.insert(*element);
                (after, GrowingSetRet::Added)
            }
        }
    }
}

impl fmt::Display for SetOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SetOp::Add(element) => write!(f, "add {element}"),
            SetOp::Remove(element) => write!(f, "remove {element}"),
            SetOp::Contains(element) => write!(f, "contains {element}"),
        }
    }
}

impl fmt::Display for SetRet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.0 { "→ was in" } else { "→ was not in" })
    }
}

impl fmt::Display for GrowingSetOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            GrowingSetOp::Add(element) => write!(f, "add {element}"),
            GrowingSetOp::Read => f.write_str("read"),
        }
    }
}

impl fmt::Display for GrowingSetRet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            GrowingSetRet::Added => Ok(()),
            GrowingSetRet::Elements(elements) => write!(f, "→ {elements:?}"),
        }
    }
}
