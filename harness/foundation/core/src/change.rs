//! Commands of an operator: the tables `[[change]]` of a scenario that have `run`.
//!
//! A system accepts them in [`System::check_order`](crate::system::System::check_order), and executes them in
//! [`Node::on_order`](crate::system::Node::on_order).

use crate::time::Time;

/// A command that an operator gives to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Order<'a> {
    id: usize,
    at: Time,
    words: &'a [&'a str],
}

impl<'a> Order<'a> {
    /// The command of the change with the index `id`.
    #[must_use]
    pub const fn new(id: usize, at: Time, words: &'a [&'a str]) -> Order<'a> {
        Order { id, at, words }
    }

    /// The index of its change. It is the same each time that the operator repeats the command.
    #[must_use]
    pub const fn id(&self) -> usize {
        self.id
    }

    /// The time of its change. A node may get it later.
    #[must_use]
    pub const fn at(&self) -> Time {
        self.at
    }

    /// The command and its arguments: `["fail-over", "west"]`.
    #[must_use]
    pub const fn words(&self) -> &'a [&'a str] {
        self.words
    }
}

/// How far a node has come with an [`Order`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Progress {
    /// The command has taken effect.
    Done,
    /// The node waits for this. The operator repeats the command every 100 ms, also after a restart of the node.
    Waiting(&'static str),
    /// The command cannot succeed, for this reason. The run is undecided.
    Failed(String),
}
