//! Events: the invocation or completion of an operation, with its process, value and time.
//!
//! All formats have the same fields. Vocabularies give the operations their meaning.

use crate::node::{Data, Node};
use crate::parse_error::{ParseError, Position};

/// One event of a history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    /// Its position in the file.
    pub position: Position,
    /// The process.
    pub process: Process,
    /// Whether it is an invocation, or how the operation completed.
    pub kind: Kind,
    /// The name of the operation, such as `read`. Histories of transactions may omit it.
    pub f: Option<String>,
    /// The object of the operation, if it is not part of the value.
    pub key: Option<Node>,
    /// The argument or the result; nil if there is none.
    pub value: Node,
    /// Nanoseconds since the run began.
    pub time: Option<u64>,
    /// The number of the event.
    pub index: Option<i128>,
    /// Why the operation failed or its outcome is unknown, in the words of the system.
    pub error: Option<String>,
    /// The fencing token of an operation on a lock.
    pub token: Option<Node>,
}

/// The name of a process: a sequential thread of operations.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Process {
    /// A number.
    Number(u64),
    /// A name.
    Name(String),
}

/// The type of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The operation begins.
    Invoke,
    /// The operation happened.
    Ok,
    /// The operation did not happen and never will.
    Fail,
    /// The outcome is unknown.
    Info,
}

impl Kind {
    /// The type that a word names, in any case.
    pub(crate) fn named(node: &Node) -> Option<Kind> {
        Some(match node.word()?.trim_start_matches(':').to_ascii_lowercase().as_str() {
            "invoke" | "call" => Kind::Invoke,
            "ok" | "success" => Kind::Ok,
            "fail" | "failed" => Kind::Fail,
            "info" | "unknown" | "timeout" => Kind::Info,
            _ => return None,
        })
    }
}

impl Event {
    /// Whether the operation has one of the usual names of those that take no argument.
    pub(crate) fn takes_no_argument(&self) -> bool {
        let names = ["read", "get", "r", "dequeue", "drain", "acquire", "generate", "next"];
        self.f.as_deref().is_some_and(|f| names.iter().any(|name| f.eq_ignore_ascii_case(name)))
    }
}

/// The fields of an event as they are in the file.
#[derive(Default)]
pub(crate) struct Parts {
    pub(crate) process: Option<Node>,
    pub(crate) kind: Option<Node>,
    pub(crate) f: Option<Node>,
    pub(crate) key: Option<Node>,
    pub(crate) value: Option<Node>,
    pub(crate) index: Option<Node>,
    pub(crate) error: Option<Node>,
    pub(crate) token: Option<Node>,
}

impl Parts {
    /// The event at `position`; `None` for events of the nemesis. It has no time yet.
    pub(crate) fn event(self, position: Position) -> Result<Option<Event>, ParseError> {
        let some = |node: Option<Node>| node.filter(|node| !node.is_nil());
        // Histories with a single process need not name it.
        let process = match some(self.process) {
            None => Process::Number(0),
            Some(node) => process(&node)?,
        };
        if process == Process::Name("nemesis".to_owned()) {
            return Ok(None);
        }
        let kinds = "one of invoke, ok, fail, info";
        let Some(kind) = some(self.kind) else {
            let expected = format!("its type: {kinds}");
            return Err(ParseError { position, found: "an event without a type".to_owned(), expected });
        };
        let kind = Kind::named(&kind).ok_or_else(|| kind.expected(kinds))?;
        let f = some(self.f).map(|f| match f.word() {
            Some(word) => Ok(word.strip_prefix(':').unwrap_or(word).to_owned()),
            None => Err(f.expected("the name of an operation")),
        });
        let index = some(self.index).map(|index| index.integer("the number of the event"));
        Ok(Some(Event {
            position,
            process,
            kind,
            f: f.transpose()?,
            key: some(self.key),
            value: self.value.unwrap_or(Node { position, data: Data::Nil }),
            time: None,
            index: index.transpose()?,
            error: self.error.filter(is_error).map(|error| said(&error)),
            token: some(self.token),
        }))
    }
}

fn process(node: &Node) -> Result<Process, ParseError> {
    match &node.data {
        Data::Integer(number) => {
            let number = u64::try_from(*number);
            number.map(Process::Number).map_err(|_| node.expected("the number or name of a process"))
        }
        Data::Keyword(name) | Data::Text(name) | Data::Other(name) => {
            Ok(Process::Name(name.strip_prefix(':').unwrap_or(name).to_owned()))
        }
        _ => Err(node.expected("the number or name of a process")),
    }
}

/// Whether a field `error` reports one. Some languages write an empty text or `false` for none.
pub(crate) fn is_error(node: &Node) -> bool {
    !matches!(node.data, Data::Nil | Data::Bool(false)) && node.word() != Some("")
}

/// The reason as text.
fn said(node: &Node) -> String {
    node.word().map_or_else(|| node.data.to_string(), str::to_owned)
}
