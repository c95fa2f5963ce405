//! Counters: `add` amount, `increment` and `decrement` by an amount or by 1, `read` → sum. Nil is the sum 0.

use stormglass_core::op::counter::{CounterOp, CounterRet};

use super::{Vocabulary, f, unknown};
use crate::event::Event;
use crate::names::Names;
use crate::parse_error::ParseError;

/// One counter.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counter;

impl Vocabulary for Counter {
    type Op = CounterOp;
    type Ret = CounterRet;

    fn op(&mut self, _names: &mut Names, event: &Event) -> Result<CounterOp, ParseError> {
        let expected = "a whole number that fits 64 bits";
        let amount = || event.value.integer::<i64>(expected);
        let step = || if event.value.is_nil() { Ok(1) } else { amount() };
        match f(event).as_str() {
            "add" => Ok(CounterOp::Add { amount: amount()? }),
            "increment" | "incr" | "inc" => Ok(CounterOp::Add { amount: step()? }),
            "decrement" | "decr" | "dec" => {
                let negative = step()?.checked_neg().ok_or_else(|| event.value.expected(expected))?;
                Ok(CounterOp::Add { amount: negative })
            }
            "read" | "get" => Ok(CounterOp::Read),
            _ => Err(unknown(event, "add, increment, decrement, read")),
        }
    }

    fn ret(&mut self, _names: &mut Names, op: &CounterOp, event: &Event) -> Result<CounterRet, ParseError> {
        match op {
            CounterOp::Add { .. } => Ok(CounterRet::Added),
            CounterOp::Read if event.value.is_nil() => Ok(CounterRet::Value(0)),
            CounterOp::Read => event.value.integer("the sum, a whole number").map(CounterRet::Value),
        }
    }

    fn fields(&self) -> Option<&'static [&'static str]> {
        Some(&[])
    }

    fn ignores_result(&self, op: &CounterOp, _event: &Event) -> bool {
        *op != CounterOp::Read
    }
}
