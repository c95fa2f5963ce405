//! Texts by key: `get` → text, `put` text, `append` text, `delete`. Nil is the empty text.

use stormglass_core::op::append_kv::{AppendKvOp, AppendKvRet};

use super::{Vocabulary, f, unknown};
use crate::event::Event;
use crate::names::Names;
use crate::node::{Data, Node};
use crate::parse_error::ParseError;

/// A store of texts that can be appended to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AppendKv;

/// A string, or a word or number as a string.
fn text(node: &Node, expected: &str) -> Result<String, ParseError> {
    match &node.data {
        Data::Nil => Ok(String::new()),
        Data::Text(text) | Data::Keyword(text) | Data::Other(text) => Ok(text.clone()),
        Data::Integer(number) => Ok(number.to_string()),
        _ => Err(node.expected(expected)),
    }
}

impl Vocabulary for AppendKv {
    type Op = AppendKvOp;
    type Ret = AppendKvRet;

    fn op(&mut self, _names: &mut Names, event: &Event) -> Result<AppendKvOp, ParseError> {
        let key =
            event.key.as_ref().map_or(Ok("0".to_owned()), |key| text(key, "a key: a text or a number"))?;
        let value = || match event.value.position == event.position {
            // The value is left out. It may be in a field with another name.
            true => Err(event.value.expected("the text to store")),
            false => text(&event.value, "the text to store"),
        };
        Ok(match f(event).as_str() {
            "get" | "read" => AppendKvOp::Get { key },
            "put" | "write" => AppendKvOp::Put { key, value: value()? },
            "delete" => AppendKvOp::Put { key, value: String::new() },
            "append" => AppendKvOp::Append { key, value: value()? },
            _ => return Err(unknown(event, "get, put, append")),
        })
    }

    fn ret(&mut self, _names: &mut Names, op: &AppendKvOp, event: &Event) -> Result<AppendKvRet, ParseError> {
        match op {
            AppendKvOp::Get { .. } => text(&event.value, "the text that was found").map(AppendKvRet::Text),
            AppendKvOp::Put { .. } | AppendKvOp::Append { .. } => Ok(AppendKvRet::Done),
        }
    }

    fn fields(&self) -> Option<&'static [&'static str]> {
        Some(&["key"])
    }

    fn ignores_result(&self, op: &AppendKvOp, event: &Event) -> bool {
        // Go writes an absent result as an empty text.
        !matches!(op, AppendKvOp::Get { .. }) && event.value.word() != Some("")
    }
}
