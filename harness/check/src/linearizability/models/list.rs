//! The append-only list: one list per key, initially empty.

use std::fmt;

use crate::linearizability::generate::Perform;
use crate::linearizability::model::{Effect, Kind, ListAccess, Model};

/// A list of numbers per key.
#[derive(Clone, Copy, Debug, Default)]
pub struct ListModel;

/// An operation on a list.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ListOp {
    /// Appends `value` to the list of `key`.
    Append {
        /// The key.
        key: u64,
        /// The value.
        value: u64,
    },
    /// Reads the list of `key`.
    Read {
        /// The key.
        key: u64,
    },
}

/// The result of an operation on a list.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ListRet {
    /// The value was appended.
    Appended,
    /// All values of the list, in order.
    Values(Vec<u64>),
}

impl Model for ListModel {
    type Op = ListOp;
    type Ret = ListRet;
    type State = Vec<u64>;
    type Key = u64;

    fn key(&self, op: &ListOp) -> u64 {
        match *op {
            ListOp::Append { key, .. } | ListOp::Read { key } => key,
        }
    }

    fn initial(&self, _key: &u64) -> Vec<u64> {
        Vec::new()
    }

    fn step(&self, state: &Vec<u64>, op: &ListOp, ret: Option<&ListRet>) -> Option<Vec<u64>> {
        let legal = match (op, ret) {
            (_, None) | (ListOp::Append { .. }, Some(ListRet::Appended)) => true,
            (ListOp::Read { .. }, Some(ListRet::Values(values))) => values == state,
            _ => false,
        };
        legal.then(|| self.perform(state, op).0)
    }

    fn subject(&self, key: &u64) -> Option<String> {
        Some(format!("key {key}"))
    }

    fn effect(&self, op: &ListOp, _ret: Option<&ListRet>) -> Effect {
        match op {
            ListOp::Read { .. } => Effect::ReadOnly,
            ListOp::Append { .. } => Effect::Any,
        }
    }

    fn feasible(&self, state: &Vec<u64>, _op: &ListOp, ret: Option<&ListRet>) -> bool {
        match ret {
            Some(ListRet::Values(values)) => values.starts_with(state),
            _ => true,
        }
    }

    fn kind(&self) -> Kind<ListOp, ListRet> {
        Kind::List(|op, ret| match (op, ret) {
            (ListOp::Append { value, .. }, None | Some(ListRet::Appended)) => Some(ListAccess::Adds(*value)),
            (ListOp::Read { .. }, Some(ListRet::Values(values))) => Some(ListAccess::Reads(values)),
            _ => None,
        })
    }
}

impl Perform for ListModel {
    fn perform(&self, state: &Vec<u64>, op: &ListOp) -> (Vec<u64>, ListRet) {
        match op {
            ListOp::Read { .. } => (state.clone(), ListRet::Values(state.clone())),
            ListOp::Append { value, .. } => {
                let mut after = state.clone();
                after.push(*value);
                (after, ListRet::Appended)
            }
        }
    }
}

impl fmt::Display for ListOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ListOp::Append { key, value } => write!(f, "append {key} ← {value}"),
            ListOp::Read { key } => write!(f, "read {key}"),
        }
    }
}

impl fmt::Display for ListRet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ListRet::Appended => Ok(()),
            ListRet::Values(values) => write!(f, "→ {values:?}"),
        }
    }
}
