//! Transactions. The value contains their steps: `[[:r key nil] [:append key value]]` or `[[:r key nil] [:w key
//! value]]`. An `ok` completion repeats them with the results of the reads. Knossos writes `:read` and `:write`.
//! The invocation of a read may be `[:r key]`.

use stormglass_core::op::txn::{
    ListOp, ListReads, ListTxn, Reads, RegisterOp, RegisterReads, RegisterTxn, Txn,
};

use super::Vocabulary;
use crate::event::{Event, Kind};
use crate::names::Names;
use crate::node::{Data, Node};
use crate::parse_error::{ParseError, Position};

/// Transactions over lists that are appended to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ListTxns;

/// Transactions over registers, and reads of several registers at once, as `:f :read`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RegisterTxns;

/// A step as it is written in the file.
struct Step<'a> {
    node: &'a Node,
    f: &'a str,
    key: &'a Node,
    /// Nil if a read has only two words.
    value: &'a Node,
}

static NIL: Node = Node { position: Position { line: 1, column: 1 }, data: Data::Nil };

const STEPS: &str = "the steps of a transaction: [[:r key nil] …]";

/// The steps in the value of an event; `write` is the name of the writing step.
fn steps<'a>(event: &'a Event, write: &'static str) -> Result<Vec<Step<'a>>, ParseError> {
    let step = |node: &'a Node| {
        let expected = || format!("a step of a transaction: [:r key nil] or [:{write} key value]");
        let word = |f: &'a Node| f.word().map(|word| word.trim_start_matches(':'));
        let (f, key, value) = match &node.data {
            Data::Sequence(words) if words.len() == 3 => (&words[0], &words[1], &words[2]),
            // A completion must say what was read.
            Data::Sequence(words)
                if words.len() == 2
                    && event.kind != Kind::Ok
                    && matches!(word(&words[0]), Some("r" | "read")) =>
            {
                (&words[0], &words[1], &NIL)
            }
            _ => return Err(node.expected(expected())),
        };
        let f = match word(f) {
            Some("r" | "read") => "r",
            Some(word) if word == write || word == "write" && write == "w" => write,
            _ => return Err(f.expected(format!("one of r, {write}"))),
        };
        Ok(Step { node, f, key, value })
    };
    event.value.sequence(STEPS)?.iter().map(step).collect()
}

/// The reads in a completion. Its steps must be those of the invocation.
fn reads<'a, M>(
    asked: &[M],
    ended: &'a [Step<'a>],
    event: &Event,
    mut same: impl FnMut(&M, &Step<'a>) -> bool,
) -> Result<Vec<&'a Step<'a>>, ParseError> {
    if asked.len() != ended.len() {
        return Err(event.value.expected(format!("the {} steps of the invocation", asked.len())));
    }
    for (asked, ended) in asked.iter().zip(ended) {
        if !same(asked, ended) {
            return Err(ended.node.expected("the step of the invocation"));
        }
    }
    Ok(ended.iter().filter(|step| step.f == "r").collect())
}

impl Vocabulary for ListTxns {
    type Op = ListTxn;
    type Ret = ListReads;

    fn op(&mut self, names: &mut Names, event: &Event) -> Result<ListTxn, ParseError> {
        let step = |step: &Step<'_>| match step.f {
            "r" => ListOp::Read { key: names.number(step.key) },
            _ => ListOp::Append { key: names.number(step.key), value: names.number(step.value) },
        };
        Ok(Txn(steps(event, "append")?.iter().map(step).collect()))
    }

    fn ret(&mut self, names: &mut Names, op: &ListTxn, event: &Event) -> Result<ListReads, ParseError> {
        let ended = steps(event, "append")?;
        let reads = reads(&op.0, &ended, event, |asked, ended| match *asked {
            ListOp::Read { key } => ended.f == "r" && key == names.number(ended.key),
            ListOp::Append { key, value } => {
                ended.f != "r" && key == names.number(ended.key) && value == names.number(ended.value)
            }
        })?;
        let mut list = |step: &&Step<'_>| match step.value.is_nil() {
            // The list is empty.
            true => Ok(Vec::new()),
            false => {
                let values = step.value.sequence("the list that was read, or nil")?;
                Ok(values.iter().map(|value| names.number(value)).collect())
            }
        };
        reads.iter().map(&mut list).collect::<Result<_, _>>().map(Reads)
    }

    fn fields(&self) -> Option<&'static [&'static str]> {
        Some(&[])
    }
}

impl Vocabulary for RegisterTxns {
    type Op = RegisterTxn;
    type Ret = RegisterReads;

    fn op(&mut self, names: &mut Names, event: &Event) -> Result<RegisterTxn, ParseError> {
        let step = |step: &Step<'_>| match step.f {
            "r" => Ok(RegisterOp::Read { key: names.number(step.key) }),
            _ if step.value.is_nil() => Err(step
                .value
                .expected("another value, because a read of nil must mean that the key was never written")),
            _ => Ok(RegisterOp::Write { key: names.number(step.key), value: names.number(step.value) }),
        };
        steps(event, "w")?.iter().map(step).collect::<Result<_, _>>().map(Txn)
    }

    fn ret(
        &mut self,
        names: &mut Names,
        op: &RegisterTxn,
        event: &Event,
    ) -> Result<RegisterReads, ParseError> {
        let ended = steps(event, "w")?;
        let reads = reads(&op.0, &ended, event, |asked, ended| match *asked {
            RegisterOp::Read { key } => ended.f == "r" && key == names.number(ended.key),
            RegisterOp::Write { key, value } => {
                ended.f != "r" && key == names.number(ended.key) && value == names.number(ended.value)
            }
        })?;
        let value = |step: &&Step<'_>| (!step.value.is_nil()).then(|| names.number(step.value));
        Ok(Reads(reads.iter().map(value).collect()))
    }

    fn fields(&self) -> Option<&'static [&'static str]> {
        Some(&[])
    }
}
