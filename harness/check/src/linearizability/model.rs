//! The sequential specification of an object.
//!
//! A [`Model`] defines what the object does when its operations run one at a time. It does not deal with time,
//! processes or concurrency: the checker decides whether a concurrent history is consistent with some sequential order
//! that the model allows.

use std::fmt::Display;
use std::hash::Hash;

use stormglass_core::history::Operation;

/// The operations of a model, as recorded in a history.
pub type OperationOf<M> = Operation<<M as Model>::Op, <M as Model>::Ret>;

/// A deterministic sequential specification.
///
/// The three required methods are the specification. The others are optional hints: their defaults are correct for
/// every model. A wrong hint makes the checker wrong.
pub trait Model {
    /// An operation on the object. Equal operations are interchangeable.
    type Op: Eq + Hash + Display;
    /// The result of an operation.
    type Ret: Eq + Hash + Display;
    /// The state of the object. Objects with equal states behave the same forever.
    type State: Clone + Eq + Hash;
    /// Identifies one of several independent objects in a history; `()` if there is only one.
    type Key: Clone + Ord + Hash;

    /// The object that `op` operates on. Linearizability is local (Herlihy and Wing, 1990): a history is linearizable
    /// if and only if the history of each object is. Checking small histories is much cheaper than checking a large
    /// one.
    fn key(&self, op: &Self::Op) -> Self::Key;

    /// The initial state of the object.
    fn initial(&self, key: &Self::Key) -> Self::State;

    /// Returns the state after `op` returned `ret`, or `None` if `op` cannot return `ret` in `state`.
    ///
    /// `ret` is `None` if the result is unknown. Then every result is allowed.
    fn step(&self, state: &Self::State, op: &Self::Op, ret: Option<&Self::Ret>) -> Option<Self::State>;

    /// The name of a key in a verdict: `key 1`.
    fn subject(&self, _key: &Self::Key) -> Option<String> {
        None
    }

    /// How `op` with this result can change a state.
    fn effect(&self, _op: &Self::Op, _ret: Option<&Self::Ret>) -> Effect {
        Effect::Any
    }

    /// Whether `op` could still become legal after `state`, if only legal operations follow that do not
    /// [overwrite](Effect::Overwrites) it. `false` must be certain; `true` may be a guess.
    fn feasible(&self, _state: &Self::State, _op: &Self::Op, _ret: Option<&Self::Ret>) -> bool {
        true
    }

    /// The kind of object, if the checker has a faster algorithm for it.
    fn kind(&self) -> Kind<Self::Op, Self::Ret> {
        Kind::Other
    }

    /// One sentence that explains why the operations of a window are impossible. `None`: the checker writes a general
    /// one.
    fn explain(&self, _window: &Window<'_, OperationOf<Self>>) -> Option<String> {
        None
    }
}

/// A minimal set of operations on one object that cannot all have happened as recorded.
#[derive(Clone, Debug)]
pub struct Window<'a, O> {
    /// The operations, in order of invocation.
    pub operations: Vec<&'a O>,
    /// The operation whose completion made the violation certain.
    pub last: &'a O,
    /// All operations of the history.
    pub history: &'a [O],
}

/// How an operation can change a state. The checker uses it to save work.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Effect {
    /// In any way.
    Any,
    /// It never changes the state: a read, or a failed compare-and-swap.
    ReadOnly,
    /// It is legal in every state, and the new state does not depend on the old one: a write.
    Overwrites,
}

/// A kind of object for which the checker has faster algorithms.
///
/// Each function translates one operation and its result (`None`: unknown) for such an object, or returns `None` if the
/// kind has no such operation. Numbers stand for values: equal numbers are equal values.
pub enum Kind<Op, Ret> {
    /// Any other object.
    Other,
    /// It holds one value at a time; at first [none](RegisterAccess).
    Register(fn(&Op, Option<&Ret>) -> Option<RegisterAccess>),
    /// First in, first out; initially empty.
    Queue(fn(&Op, Option<&Ret>) -> Option<QueueAccess>),
    /// Last in, first out; initially empty.
    Stack(fn(&Op, Option<&Ret>) -> Option<QueueAccess>),
    /// A list that supports only appends and reads; initially empty.
    List(for<'a> fn(&'a Op, Option<&'a Ret>) -> Option<ListAccess<'a>>),
    /// A counter that supports additions and reads; initially zero.
    Counter(fn(&Op, Option<&Ret>) -> Option<CounterAccess>),
    /// A set that supports only additions and reads; initially empty.
    GrowingSet(for<'a> fn(&'a Op, Option<&'a Ret>) -> Option<ListAccess<'a>>),
}

/// An operation on a register. The value `None` is the initial one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RegisterAccess {
    /// Legal only while the register holds this value. Does not change it.
    Reads(Option<u64>),
    /// Always legal. The register then holds this value.
    Writes(Option<u64>),
    /// Legal only while the register holds the first value. The register then holds the second. If the outcome is
    /// unknown, it may also have had no effect.
    Swaps(Option<u64>, Option<u64>),
    /// Legal only while the register holds another value. Does not change it.
    Differs(Option<u64>),
}

/// An operation on a queue or a stack.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum QueueAccess {
    /// It adds this value.
    Puts(u64),
    /// It removes this value.
    Takes(u64),
    /// It finds the object empty.
    FindsNothing,
    /// It removes the next value, if there is one. Its result is unknown.
    TakesSomething,
}

/// An operation on a counter.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CounterAccess {
    /// It adds this number.
    Adds(i64),
    /// It reads this sum.
    Reads(i64),
}

/// An operation on a list or a set that only grows.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ListAccess<'a> {
    /// It adds a value.
    Adds(u64),
    /// It reads all values: of a list in order, of a set in any order.
    Reads(&'a [u64]),
}
