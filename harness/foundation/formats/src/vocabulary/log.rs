//! Maelstrom's logs in the style of Kafka: `send` `[[:send key message]]` → `[[:send key [offset message]]]`, `poll` `[[:poll]]` →
//! `[[:poll {key [[offset message] …]}]]`, `assign` and `crash`.

use stormglass_core::op::log::{LogOp, LogRet};

use super::{Vocabulary, elements, f, map_key, unknown};
use crate::event::Event;
use crate::names::Names;
use crate::node::{Data, Node};
use crate::parse_error::ParseError;

/// Logs by key, without transactions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Logs;

const SEND: &str = "one step: [[:send key message]], or in the completion [[:send key [offset message]]]";
const POLL: &str = "one step: [[:poll {key [[offset message] …]}]]";

/// The arguments of the only step of an event.
fn arguments<'a>(event: &'a Event, expected: &str) -> Result<&'a [Node], ParseError> {
    let [step] = event.value.sequence(expected)? else { return Err(event.value.expected(expected)) };
    Ok(step.sequence(expected)?.get(1..).unwrap_or_default())
}

/// The offset and the message of `[offset message]`.
fn entry(names: &mut Names, node: &Node) -> Result<(u64, u64), ParseError> {
    match node.sequence("[offset message]")? {
        [offset, message] => Ok((offset.integer("an offset: a whole number from 0")?, names.number(message))),
        _ => Err(node.expected("[offset message]")),
    }
}

impl Vocabulary for Logs {
    type Op = LogOp;
    type Ret = LogRet;

    fn op(&mut self, names: &mut Names, event: &Event) -> Result<LogOp, ParseError> {
        match f(event).as_str() {
            "send" => match arguments(event, SEND)? {
                [key, message] => {
                    Ok(LogOp::Send { key: map_key(names, key), message: names.number(message) })
                }
                _ => Err(event.value.expected(SEND)),
            },
            "poll" => Ok(LogOp::Poll),
            "assign" | "crash" => Ok(LogOp::Assign),
            _ => Err(unknown(event, "send, poll, assign, crash")),
        }
    }

    fn ret(&mut self, names: &mut Names, op: &LogOp, event: &Event) -> Result<LogRet, ParseError> {
        match *op {
            LogOp::Send { key, message } => {
                let [own, sent] = arguments(event, SEND)? else { return Err(event.value.expected(SEND)) };
                let (offset, sent) = entry(names, sent)?;
                match (map_key(names, own), sent) == (key, message) {
                    true => Ok(LogRet::Offset(offset)),
                    false => Err(event.value.expected("the key and the message of the invocation")),
                }
            }
            LogOp::Poll => {
                let logs = match arguments(event, POLL)? {
                    [Node { data: Data::Map(logs), .. }] => &logs[..],
                    [Node { data: Data::Nil, .. }] => &[],
                    _ => return Err(event.value.expected(POLL)),
                };
                let mut messages = Vec::new();
                for (key, log) in logs {
                    let key = map_key(names, key);
                    for node in elements(log, POLL)? {
                        let (offset, message) = entry(names, node)?;
                        messages.push((key, offset, message));
                    }
                }
                Ok(LogRet::Messages(messages))
            }
            _ => Ok(LogRet::Assigned),
        }
    }

    fn fields(&self) -> Option<&'static [&'static str]> {
        Some(&[])
    }
}
