//! Sources of numbers: `generate` or `next` → a number or any other value.

use stormglass_core::op::number::{NumberOp, NumberRet};

use super::{Vocabulary, f, unknown};
use crate::event::Event;
use crate::names::Names;
use crate::parse_error::ParseError;

/// A source of unique ids, of timestamps, of a sequence.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Numbers;

impl Vocabulary for Numbers {
    type Op = NumberOp;
    type Ret = NumberRet;

    fn op(&mut self, _names: &mut Names, event: &Event) -> Result<NumberOp, ParseError> {
        match f(event).as_str() {
            "generate" | "next" | "read" => Ok(NumberOp::Next),
            _ => Err(unknown(event, "generate, next, read")),
        }
    }

    fn ret(&mut self, names: &mut Names, _op: &NumberOp, event: &Event) -> Result<NumberRet, ParseError> {
        match event.value.is_nil() {
            true => Err(event.value.expected("the generated value")),
            false => Ok(NumberRet::Number(names.number(&event.value))),
        }
    }

    fn fields(&self) -> Option<&'static [&'static str]> {
        Some(&[])
    }
}
