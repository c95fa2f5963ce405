//! Vocabularies turn events into operations and results, one module per kind of object.

mod append_kv;
mod bank;
mod counter;
mod echo;
mod kv;
mod lock;
mod log;
mod number;
mod queue;
mod set;
mod txn;

use crate::event::Event;
use crate::format::Loaded;
use crate::names::Names;
use crate::node::{Data, Node};
use crate::parse_error::ParseError;

pub use append_kv::AppendKv;
pub use bank::Bank;
pub use counter::Counter;
pub use echo::Echo;
pub use kv::{FailedCas, Keys, Kv};
pub use lock::Lock;
pub use log::Logs;
pub use number::Numbers;
pub use queue::Queue;
pub use set::Set;
pub use txn::{ListTxns, RegisterTxns};

/// How events become operations of one kind of object.
pub trait Vocabulary {
    /// An operation of the object.
    type Op;
    /// A result of an operation.
    type Ret;

    /// The operation of an invocation.
    ///
    /// # Errors
    /// If the object has no such operation, or the argument is invalid.
    fn op(&mut self, names: &mut Names, event: &Event) -> Result<Self::Op, ParseError>;

    /// The result in an `ok` completion of `op`.
    ///
    /// # Errors
    /// If the operation cannot return this result.
    fn ret(&mut self, names: &mut Names, op: &Self::Op, event: &Event) -> Result<Self::Ret, ParseError>;

    /// The result in a `fail` completion, if the object answered with a refusal. Usually there is none, because the
    /// operation did not happen.
    ///
    /// # Errors
    /// If the operation cannot return this result.
    fn refused(
        &mut self,
        _names: &mut Names,
        _op: &Self::Op,
        _event: &Event,
    ) -> Result<Option<Self::Ret>, ParseError> {
        Ok(None)
    }

    /// Which of the fields `key` and `token` the operations contain. Without `key`, each key is an object with a history of its
    /// own. The reader then also checks that completions fit their invocations, and reports what is ignored. The default is
    /// `None`: the vocabulary is responsible for all fields.
    fn fields(&self) -> Option<&'static [&'static str]> {
        None
    }

    /// Whether the value of this `ok` completion of `op` has no meaning.
    fn ignores_result(&self, _op: &Self::Op, _event: &Event) -> bool {
        false
    }

    /// Rewrites what single operations cannot express. [`Format::read`](crate::Format::read) calls it last.
    fn finish(&mut self, _loaded: &mut Loaded<Self::Op, Self::Ret>) {}
}

/// The error for an operation that the object does not have.
fn unknown(event: &Event, known: &str) -> ParseError {
    let found = match &event.f {
        Some(f) => format!("the operation `{f}`"),
        None => "an event without f".to_owned(),
    };
    ParseError { position: event.position, found, expected: format!("one of {known}") }
}

/// The name of the operation in lower case; empty if the event has none.
fn f(event: &Event) -> String {
    event.f.as_deref().unwrap_or_default().to_ascii_lowercase().replace('_', "-")
}

/// The elements of a collection. Clojure and Go write an empty one as nil.
fn elements<'a>(node: &'a Node, expected: &str) -> Result<&'a [Node], ParseError> {
    if node.is_nil() { Ok(&[]) } else { node.sequence(expected) }
}

/// The number of a key of a map. JSON keys are always strings, so digits are read as a number.
fn map_key(names: &mut Names, key: &Node) -> u64 {
    let number = key.word().and_then(|word| word.parse().ok()).map(Data::Integer);
    names.number(&Node { position: key.position, data: number.unwrap_or_else(|| key.data.clone()) })
}
