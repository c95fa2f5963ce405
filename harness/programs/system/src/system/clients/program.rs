//! A client that is a program. It reads one line of JSON for each operation, and writes one line with the outcome.
//!
//! ```text
//! {"id":3,"type":"invoke","f":"cas","key":0,"value":[7,9]}      to the program
//! {"id":3,"type":"ok","swapped":false}                          from the program
//! ```

use serde_json::{Value, json};
use stormglass_core::history::Outcome;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::time::Duration;
use stormglass_linux::{Exit, Job, Stream};

use super::Stimulus;
use super::protocol::{NOT_A_NUMBER, complete, excerpt};
use crate::system::computer::{Computer, Happening};
use crate::system::event::{Event, Explanation, Timer};
use crate::system::launch::Launch;
use crate::system::layout::Member;
use crate::system::monitors::quoted;
use crate::system::programs::Cx;

/// The program of one client. It starts with the first operation, and again after a timeout or an exit.
#[derive(Default)]
pub(super) struct ClientProgram {
    computer: Computer,
    job: Option<Job>,
    /// The id of the last operation.
    id: u64,
    open: Option<KvOp>,
    has_answered: bool,
    has_announced_exit: bool,
}

/// What is wrong with a line.
#[derive(Debug, PartialEq)]
enum BadLine {
    /// The client does not follow the format.
    Malformed(String),
    /// The client reports that a read has returned something that no client has written.
    Garbage,
}

impl ClientProgram {
    pub(super) fn step(&mut self, stimulus: Stimulus, launch: &Launch, member: &Member, cx: &mut Cx<'_>) {
        if matches!(stimulus, Stimulus::Timeout) && self.open.take().is_some() {
            let why = match self.has_answered {
                true => "timed out",
                false => "timed out; the client has not answered yet, so it may not flush its output",
            };
            complete(Outcome::Info(why.into()), cx);
            self.job = None;
        }
        let happenings = self.computer.step(member, launch, cx, |input| {
            if self.job.is_none() {
                input.machine.kill(None, input.host);
            }
            match stimulus {
                Stimulus::Invoke(op) => {
                    let job = self.job.map_or_else(|| input.spawn(&launch.command), Ok)?;
                    (self.job, self.open, self.id) = (Some(job), Some(op), self.id + 1);
                    input.machine.write_input(job, request(self.id, op).as_bytes());
                }
                Stimulus::Packet(from, packet) => input.machine.receive(from, packet, input.host),
                Stimulus::Reset(peers) => input.machine.reset(&peers),
                Stimulus::Timeout | Stimulus::Wake => {}
            }
            Ok(())
        });
        for happening in happenings {
            match happening {
                Happening::Line(job, Stream::Out, line) if Some(job) == self.job => self.answer(&line, cx),
                Happening::Line(_, Stream::Error, line) => {
                    self.has_announced_exit |= launch.announces_exit(&line);
                    self.computer.log(line, cx);
                }
                Happening::Exited(job, exit) if Some(job) == self.job => self.exited(exit, launch, cx),
                _ => {}
            }
        }
    }

    pub(super) fn digest(&self) -> u64 {
        self.computer.digest()
    }

    fn answer(&mut self, line: &str, cx: &mut Cx<'_>) {
        if line.trim().is_empty() {
            return;
        }
        let unasked = || BadLine::Malformed("no operation is open; logs belong on standard error".to_owned());
        self.has_answered = true;
        match self.open.take().ok_or_else(unasked).and_then(|op| outcome(self.id, op, line)) {
            Ok(outcome) => complete(outcome, cx),
            Err(BadLine::Garbage) => {
                cx.emit(Event::Unreadable { why: NOT_A_NUMBER.to_owned(), evidence: line.to_owned() });
                complete(Outcome::Info("the answer is unreadable".into()), cx);
            }
            Err(BadLine::Malformed(why)) => {
                self.job = None;
                self.computer.fail(format!("the client wrote `{}`, but {why}", excerpt(line)), cx);
            }
        }
    }

    fn exited(&mut self, exit: Exit, launch: &Launch, cx: &mut Cx<'_>) {
        self.job = None;
        let (what, last_lines) =
            (format!("`{}` {exit}", launch.command.name), self.computer.take_last_lines());
        if !std::mem::take(&mut self.has_announced_exit) && !launch.allows(exit) {
            let cure =
                "a client must answer `fail` or `info` after an error, unless `may-exit` allows the exit";
            return self.computer.fail(format!("{what}; {cure}\n{}", quoted(&last_lines).join("\n")), cx);
        }
        if self.open.take().is_some() {
            complete(Outcome::Info(what.clone().into()), cx);
        }
        cx.emit(Event::Exited { what, explanation: Explanation::Setting, last_lines });
        cx.set_timer(Timer::Clean, Duration::ZERO);
    }
}

/// The line for an operation.
fn request(id: u64, op: KvOp) -> String {
    let (f, value) = match op {
        KvOp::Read { .. } => ("read", Value::Null),
        KvOp::Write { value, .. } => ("write", json!(value)),
        KvOp::Cas { expect, value, .. } => ("cas", json!([expect, value])),
    };
    format!("{{\"id\":{id},\"type\":\"invoke\",\"f\":\"{f}\",\"key\":{},\"value\":{value}}}\n", op.key())
}

/// Reads the line that answers an operation. Other fields are ignored, so a client can change the request and write it back.
fn outcome(id: u64, op: KvOp, line: &str) -> Result<Outcome<KvRet>, BadLine> {
    let malformed = |why: &str| Err(BadLine::Malformed(why.to_owned()));
    let Ok(Value::Object(fields)) = serde_json::from_str(line) else {
        return malformed("each line must be a JSON object; logs belong on standard error");
    };
    if fields.get("id") != Some(&json!(id)) {
        return malformed(&format!("`id` must be {id}, as in the open operation"));
    }
    let reason = match fields.get("error") {
        None | Some(Value::Null) => "the client gave no reason".to_owned(),
        Some(Value::String(text)) => excerpt(text),
        Some(other) => excerpt(other.to_string()),
    };
    match fields.get("type").and_then(Value::as_str) {
        Some("ok") => {}
        Some("fail") => return Ok(Outcome::Fail(reason.into())),
        Some("info") => return Ok(Outcome::Info(reason.into())),
        _ => return malformed("`type` must be \"ok\", \"fail\" or \"info\""),
    }
    let returned = match (op, fields.get("value"), fields.get("swapped")) {
        (KvOp::Read { .. }, None, _) => return malformed("a read needs `value`: a number, or null for none"),
        (KvOp::Read { .. }, Some(Value::Null), _) => KvRet::Value(None),
        (KvOp::Read { .. }, Some(value), _) => {
            let number = value.as_u64().or_else(|| value.as_str()?.parse().ok());
            KvRet::Value(Some(number.ok_or(BadLine::Garbage)?))
        }
        (KvOp::Write { .. }, ..) => KvRet::Written,
        (KvOp::Cas { .. }, _, Some(&Value::Bool(swapped))) => KvRet::Swapped(swapped),
        (KvOp::Cas { .. }, ..) => return malformed("a cas needs `swapped`: true or false"),
    };
    Ok(Outcome::Ok(returned))
}

#[cfg(test)]
mod tests {
    use super::*;

    const READ: KvOp = KvOp::Read { key: 1 };
    const CAS: KvOp = KvOp::Cas { key: 1, expect: 7, value: 9 };

    #[test]
    fn an_answer_has_the_result_of_its_kind_of_operation() {
        assert_eq!(
            request(3, CAS),
            "{\"id\":3,\"type\":\"invoke\",\"f\":\"cas\",\"key\":1,\"value\":[7,9]}\n"
        );
        for (op, fields, expected) in [
            (READ, r#""type":"ok","value":null"#, Outcome::Ok(KvRet::Value(None))),
            (READ, r#""type":"ok","value":"12","f":"read""#, Outcome::Ok(KvRet::Value(Some(12)))),
            (CAS, r#""type":"ok","swapped":false"#, Outcome::Ok(KvRet::Swapped(false))),
            (CAS, r#""type":"fail","error":"no leader""#, Outcome::Fail("no leader".into())),
            (CAS, r#""type":"info","error":[1]"#, Outcome::Info("[1]".into())),
        ] {
            assert_eq!(outcome(3, op, &format!("{{\"id\":3,{fields}}}")), Ok(expected));
        }
    }

    #[test]
    fn a_malformed_line_has_no_outcome() {
        for (op, line, part) in [
            (READ, "connected", "JSON object"),
            (READ, r#"{"id":2,"type":"ok","value":1}"#, "`id` must be 3"),
            (READ, r#"{"id":3,"type":"invoke"}"#, "`type`"),
            (READ, r#"{"id":3,"type":"ok"}"#, "`value`"),
            (CAS, r#"{"id":3,"type":"ok","value":false}"#, "`swapped`"),
        ] {
            assert!(
                matches!(outcome(3, op, line), Err(BadLine::Malformed(why)) if why.contains(part)),
                "{line}"
            );
        }
        assert_eq!(outcome(3, READ, r#"{"id":3,"type":"ok","value":"1\u0000"}"#), Err(BadLine::Garbage));
    }
}
