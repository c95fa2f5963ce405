//! An operation of any system. Because of this type, the plans of all systems have the same type.

use std::any::Any;
use std::fmt::{self, Debug, Display};
use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::problem::{Part, Problem};
use crate::value_reader::read_value;
use crate::workload::{Operations, Schedule, Workload};

/// An operation of any system. [`Op::from`] makes it from the system's own type, and [`Op::get`] returns that.
///
/// ```
/// use stormglass_core::op::kv::KvOp;
/// use stormglass_plan::operation::Op;
///
/// let op = Op::from(KvOp::Read { key: 1 });
/// assert_eq!(op.get::<KvOp>(), &KvOp::Read { key: 1 });
/// assert_eq!(op.kind(), "read");
/// ```
#[derive(Clone)]
pub struct Op(Arc<dyn Erased>);

impl Op {
    /// The operation as the system's own type.
    ///
    /// # Panics
    /// If it has another type, because the plan belongs to another system.
    #[must_use]
    #[inline]
    pub fn get<O: 'static>(&self) -> &O {
        match self.downcast() {
            Some(op) => op,
            None => panic!("the operation `{self}` is not a {}", std::any::type_name::<O>()),
        }
    }

    /// The operation, if it has this type.
    #[must_use]
    pub fn downcast<O: 'static>(&self) -> Option<&O> {
        let inner: &dyn Any = &*self.0;
        inner.downcast_ref()
    }

    /// The kind of operation, as in [`Operations::kind`].
    #[must_use]
    pub fn kind(&self) -> &'static str {
        self.0.kind_of()
    }

    /// The key that the operation reads or writes, as in [`Operations::key`].
    #[must_use]
    pub fn key(&self) -> Option<u64> {
        self.0.key_of()
    }

    /// The same operations with smaller keys and values, as in [`Operations::simplify`]. All must have the same type.
    #[must_use]
    pub fn simplified(operations: &[Op]) -> Vec<Op> {
        operations.first().map(|first| first.0.simplified(operations)).unwrap_or_default()
    }

    /// Gives an operation that was read from a file the type that its system expects. `path` is its place in the file.
    ///
    /// # Errors
    /// If the file contains another operation, or an invalid value.
    pub fn read_as<O>(&self, path: &str) -> Result<Op, Problem>
    where
        O: Operations + for<'de> Deserialize<'de>,
    {
        let Unread(value) = self.get();
        read_value::<O>(path, value).map(Op::from).map_err(|problem| at_name(problem, path, value))
    }
}

/// In `{ raed = … }`, shows the error at the name, not at the whole value.
fn at_name(problem: Problem, path: &str, value: &toml::Value) -> Problem {
    match value.as_table() {
        Some(table) if problem.path == path && table.len() == 1 => {
            let name = table.keys().next().map_or("", String::as_str);
            Problem { path: format!("{path}.{name}"), part: Part::Key, ..problem }
        }
        _ => problem,
    }
}

impl<O: Operations> From<O> for Op {
    fn from(op: O) -> Op {
        Op(Arc::new(op))
    }
}

/// The methods of an operation whose type is unknown.
trait Erased: Any + Debug + Display + Send + Sync + erased_serde::Serialize {
    fn equals(&self, other: &dyn Any) -> bool;
    fn kind_of(&self) -> &'static str;
    fn key_of(&self) -> Option<u64>;
    fn simplified(&self, all: &[Op]) -> Vec<Op>;
}

impl<O: Operations> Erased for O {
    fn equals(&self, other: &dyn Any) -> bool {
        other.downcast_ref::<O>() == Some(self)
    }

    fn kind_of(&self) -> &'static str {
        self.kind()
    }

    fn key_of(&self) -> Option<u64> {
        Operations::key(self)
    }

    fn simplified(&self, all: &[Op]) -> Vec<Op> {
        let mut operations: Vec<O> = all.iter().map(|op| op.get::<O>().clone()).collect();
        O::simplify(&mut operations);
        operations.into_iter().map(Op::from).collect()
    }
}

impl PartialEq for Op {
    fn eq(&self, other: &Op) -> bool {
        Arc::ptr_eq(&self.0, &other.0) || self.0.equals(&*other.0)
    }
}

/// Compares with the system's own type.
impl<O: Operations> PartialEq<O> for Op {
    fn eq(&self, other: &O) -> bool {
        self.0.equals(other)
    }
}

impl Debug for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Debug::fmt(&*self.0, f)
    }
}

impl Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Display::fmt(&*self.0, f)
    }
}

impl Serialize for Op {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        erased_serde::serialize(&*self.0, serializer)
    }
}

/// Keeps the value from the file until the type is known.
impl<'de> Deserialize<'de> for Op {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Op, D::Error> {
        toml::Value::deserialize(deserializer).map(|value| Op::from(Unread(value)))
    }
}

/// An operation from a file, before its type is known.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(transparent)]
struct Unread(toml::Value);

impl Display for Unread {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Display::fmt(&self.0, f)
    }
}

impl Operations for Unread {
    const WORKLOAD: &'static str = "none";

    fn draw(workload: &Workload, _schedule: &mut Schedule<'_, Unread>) -> Result<(), Problem> {
        Err(Problem::wrong_workload(Self::WORKLOAD, workload.name()))
    }

    fn kind(&self) -> &'static str {
        "unread"
    }
}

#[cfg(test)]
mod tests {
    use stormglass_core::op::bank::BankOp;
    use stormglass_core::op::kv::KvOp;

    use super::*;

    #[test]
    fn operations_are_equal_if_type_and_value_are_equal() {
        let read = |key| Op::from(KvOp::Read { key });
        assert_eq!(read(1), read(1));
        assert_ne!(read(1), read(2));
        assert_ne!(read(1), BankOp::Read);
    }

    #[test]
    fn equal_keys_stay_equal_when_operations_are_simplified() {
        let operations = [17, 4, 17].map(|key| Op::from(KvOp::Read { key }));
        assert_eq!(Op::simplified(&operations), [0, 1, 0].map(|key| KvOp::Read { key }));
    }
}
