//! Registers: `read` → value, `write` value, `delete`, `cas` `[from to]`. Nil is the value of an empty register.

use stormglass_core::op::kv::{KvOp, KvRet};

use super::{Vocabulary, f, unknown};
use crate::event::Event;
use crate::format::Loaded;
use crate::initial;
use crate::names::Names;
use crate::node::{Data, Node};
use crate::parse_error::ParseError;

/// One register, or one per key.
///
/// A [`KvOp`] cannot name an empty register, so nil has a number in writes and compare-and-sets. [`Format::read`](crate::Format::read)
/// begins these registers with a write of nil, which suits checks of real time. [`initial`] has the same for other checks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Kv {
    /// Where the key is.
    pub keys: Keys,
    /// What a failed compare-and-set means.
    pub failed_cas: FailedCas,
}

/// Where the key of an operation is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Keys {
    /// In the event, as `:key`. Events without it are about one register, which has key 0.
    #[default]
    InEvent,
    /// In the value, which is `[key value]`, as in Jepsen's independent registers.
    InValue,
}

/// What `fail` means for a compare-and-set.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum FailedCas {
    /// The operation did not happen. The result tells nothing about the register.
    #[default]
    DidNotHappen,
    /// If the completion repeats the argument, the comparison failed: the register did not hold the expected value.
    Compared,
}

/// The key and the value of an event.
struct Parts<'a> {
    key: u64,
    value: &'a Node,
}

impl Kv {
    fn parts<'a>(self, names: &mut Names, event: &'a Event) -> Result<Parts<'a>, ParseError> {
        match self.keys {
            Keys::InEvent => {
                let key = event.key.as_ref().map_or(0, |key| names.number(key));
                Ok(Parts { key, value: &event.value })
            }
            Keys::InValue => match event.value.sequence("[key value]")? {
                [key, value] => Ok(Parts { key: names.number(key), value }),
                _ => Err(event.value.expected("[key value]")),
            },
        }
    }
}

impl Vocabulary for Kv {
    type Op = KvOp;
    type Ret = KvRet;

    fn op(&mut self, names: &mut Names, event: &Event) -> Result<KvOp, ParseError> {
        let name = match f(event).as_str() {
            "read" | "get" | "r" => "read",
            "write" | "put" | "set" | "w" => "write",
            "delete" | "del" | "remove" => "delete",
            "cas" | "compare-and-set" | "compare-and-swap" => "cas",
            _ => return Err(unknown(event, "read, write, cas")),
        };
        let Parts { key, value } = self.parts(names, event)?;
        match name {
            "read" => Ok(KvOp::Read { key }),
            // A value that is left out has the position of its event. It may be in a field with another name.
            "write" if value.position == event.position => Err(value.expected("the value to write")),
            "write" => Ok(KvOp::Write { key, value: names.number(value) }),
            "delete" if !value.is_nil() => Err(value.expected("nil, because a delete has no argument")),
            "delete" => Ok(KvOp::Write { key, value: names.nil() }),
            _ => match value.sequence("[from to], for a cas")? {
                [from, to] => Ok(KvOp::Cas { key, expect: names.number(from), value: names.number(to) }),
                _ => Err(value.expected("[from to], for a cas")),
            },
        }
    }

    fn ret(&mut self, names: &mut Names, op: &KvOp, event: &Event) -> Result<KvRet, ParseError> {
        let is_pair = matches!(&event.value.data, Data::Sequence(pair) if pair.len() == 2);
        let mut value = &event.value;
        if self.keys == Keys::InValue && (is_pair || matches!(op, KvOp::Read { .. })) {
            let parts = self.parts(names, event)?;
            if parts.key != op.key() {
                return Err(event.value.expected("the value of the key in the invocation"));
            }
            value = parts.value;
        }
        Ok(match op {
            KvOp::Read { .. } => KvRet::Value((!value.is_nil()).then(|| names.number(value))),
            KvOp::Write { .. } => KvRet::Written,
            KvOp::Cas { .. } => KvRet::Swapped(value.data != Data::Bool(false)),
        })
    }

    fn refused(&mut self, _names: &mut Names, op: &KvOp, event: &Event) -> Result<Option<KvRet>, ParseError> {
        let compared = self.failed_cas == FailedCas::Compared
            && matches!(op, KvOp::Cas { .. })
            && event.value.sequence("").is_ok();
        Ok(compared.then_some(KvRet::Swapped(false)))
    }

    fn finish(&mut self, loaded: &mut Loaded<KvOp, KvRet>) {
        let nil = loaded.names.nil();
        if let Some(history) = initial::written_first(&loaded.history, nil, nil) {
            loaded
                .assumed
                .push(format!("{} stands for the initial value, nil", initial::client(&loaded.history)));
            loaded.history = history;
        }
    }

    fn fields(&self) -> Option<&'static [&'static str]> {
        Some(&["key"])
    }

    fn ignores_result(&self, op: &KvOp, event: &Event) -> bool {
        match op {
            KvOp::Read { .. } => false,
            // A delete may answer whether there was a value.
            KvOp::Write { .. } => matches!(f(event).as_str(), "write" | "put" | "set" | "w" | ""),
            KvOp::Cas { .. } => !matches!(event.value.data, Data::Bool(_)),
        }
    }
}
