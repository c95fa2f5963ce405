//! Queues: `enqueue` value, `dequeue` → value or nil, `drain` → values.

use stormglass_core::op::queue::{QueueOp, QueueRet};

use super::{Vocabulary, elements, f, unknown};
use crate::event::Event;
use crate::names::Names;
use crate::node::Data;
use crate::parse_error::ParseError;

/// One queue. A dequeue that fails with the error `empty` or `exhausted` found the queue empty. A drain that is `ok`
/// emptied it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Queue;

impl Vocabulary for Queue {
    type Op = QueueOp;
    type Ret = QueueRet;

    fn op(&mut self, names: &mut Names, event: &Event) -> Result<QueueOp, ParseError> {
        match f(event).as_str() {
            "enqueue" if event.value.is_nil() => Err(event.value.expected("the value to enqueue")),
            "enqueue" => Ok(QueueOp::Enqueue { value: names.number(&event.value) }),
            "dequeue" => Ok(QueueOp::Dequeue),
            "drain" => Ok(QueueOp::Drain),
            _ => Err(unknown(event, "enqueue, dequeue, drain")),
        }
    }

    fn ret(&mut self, names: &mut Names, op: &QueueOp, event: &Event) -> Result<QueueRet, ParseError> {
        Ok(match op {
            QueueOp::Enqueue { .. } => QueueRet::Enqueued,
            QueueOp::Dequeue => {
                QueueRet::Dequeued((event.value.data != Data::Nil).then(|| names.number(&event.value)))
            }
            QueueOp::Drain => {
                let values = elements(&event.value, "the drained values: [1 2 3]")?;
                QueueRet::Drained(values.iter().map(|value| names.number(value)).collect())
            }
        })
    }

    fn refused(
        &mut self,
        _: &mut Names,
        op: &QueueOp,
        event: &Event,
    ) -> Result<Option<QueueRet>, ParseError> {
        let words = [event.error.as_deref(), event.value.word()];
        let empty = words.iter().any(|word| matches!(word, Some("empty" | "exhausted")));
        Ok((empty && *op == QueueOp::Dequeue).then_some(QueueRet::Dequeued(None)))
    }

    fn fields(&self) -> Option<&'static [&'static str]> {
        Some(&[])
    }

    fn ignores_result(&self, op: &QueueOp, _event: &Event) -> bool {
        matches!(op, QueueOp::Enqueue { .. })
    }
}
