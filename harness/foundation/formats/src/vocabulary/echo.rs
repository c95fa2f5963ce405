//! Maelstrom's echo: `echo` value → the value, or a reply that has it in `echo`.

use super::{Vocabulary, f, unknown};
use crate::event::Event;
use crate::names::Names;
use crate::node::Data;
use crate::parse_error::ParseError;

/// A server that returns what it is sent. Operations and results are the numbers of the values.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Echo;

impl Vocabulary for Echo {
    type Op = u64;
    type Ret = u64;

    fn op(&mut self, names: &mut Names, event: &Event) -> Result<u64, ParseError> {
        match f(event).as_str() {
            "echo" => Ok(names.number(&event.value)),
            _ => Err(unknown(event, "echo")),
        }
    }

    fn ret(&mut self, names: &mut Names, op: &u64, event: &Event) -> Result<u64, ParseError> {
        let whole = names.number(&event.value);
        let Data::Map(entries) = &event.value.data else { return Ok(whole) };
        let inner = entries.iter().find(|(key, _)| key.word() == Some("echo")).filter(|_| whole != *op);
        Ok(inner.map_or(whole, |(_, value)| names.number(value)))
    }

    fn fields(&self) -> Option<&'static [&'static str]> {
        Some(&[])
    }
}
