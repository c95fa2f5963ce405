//! A client that is a program. It reads one line of JSON for each operation, and writes one line with the outcome.

use serde_json::Value;
use stormglass_core::history::Outcome;
use stormglass_core::time::Duration;
use stormglass_linux::{Exit, Job, Stream};

use super::Stimulus;
use super::consumer::Consumer;
use super::lines::{self, BadLine, request};
use super::protocol::{NOT_A_NUMBER, complete, resolve};
use crate::system::host::context::Cx;
use crate::system::host::driver::{HostDriver, ProcessEvent};
use crate::system::host::event::{Event, Timer};
use crate::system::host::exits::{Announced, ExitFacts, Meaning};
use crate::system::host::member::Member;
use crate::system::output::text::excerpt;
use crate::system::settings::launch::Launch;
use crate::system::workloads::operation::{Answer, Operation};

/// The program of one client. It starts when the nodes are ready, and again with the next operation after a timeout or an exit.
#[derive(Clone, Default)]
pub(super) struct ClientProgram {
    host: HostDriver,
    job: Option<Job>,
    /// The id of the last operation.
    id: u64,
    open: Option<Operation>,
    consumer: Consumer,
    has_answered: bool,
    has_announced_exit: bool,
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
        let is_awaited = cx.commons().awaits_answer;
        let events = self.host.step(member, launch, cx, |input| {
            if self.job.is_none() {
                self.consumer.forget_messages();
                input.machine.kill(None, input.host);
            }
            match stimulus {
                Stimulus::Start => self.job = Some(input.spawn(&launch.command)?),
                Stimulus::Invoke(op) => {
                    let job = self.job.map_or_else(|| input.spawn(&launch.command), Ok)?;
                    input.machine.write_input(
                        job,
                        request(self.id + 1, &op, &self.consumer, member.settings.promises.accounts)
                            .as_bytes(),
                    );
                    (self.job, self.open, self.id) = (Some(job), Some(op), self.id + 1);
                }
                Stimulus::Packet(from, packet) => {
                    input.machine.receive(from, packet, input.host);
                    if is_awaited {
                        input.machine.acknowledge_quickly();
                    }
                }
                Stimulus::Reset(peers) => input.machine.reset(&peers),
                Stimulus::Timeout | Stimulus::Wake => {}
            }
            Ok(())
        });
        for event in events {
            match event {
                ProcessEvent::Line(job, Stream::Out, line) if Some(job) == self.job => {
                    self.answer(&line, member, cx);
                }
                ProcessEvent::Line(_, Stream::Error, line) | ProcessEvent::Logged(line) => {
                    self.has_announced_exit |= launch.announces_exit(&line);
                    self.host.log(line, cx);
                }
                ProcessEvent::Exited(job, exit) if Some(job) == self.job => self.exited(exit, launch, cx),
                _ => {}
            }
        }
    }

    pub(super) fn digest(&self) -> u64 {
        self.host.digest()
    }

    fn answer(&mut self, line: &str, member: &Member, cx: &mut Cx<'_>) {
        if line.trim().is_empty() {
            return;
        }
        let unasked = || BadLine::Malformed("no operation is open; logs belong on standard error".to_owned());
        self.has_answered = true;
        match self
            .open
            .take()
            .ok_or_else(unasked)
            .and_then(|op| outcome(self.id, &op, line, member, &mut self.consumer))
        {
            Ok(outcome) => complete(outcome, cx),
            Err(BadLine::Garbage) => {
                cx.emit(Event::Unreadable { why: NOT_A_NUMBER.to_owned(), evidence: line.to_owned() });
                complete(Outcome::Info("the answer is unreadable".into()), cx);
            }
            Err(BadLine::Malformed(why)) => {
                self.job = None;
                self.host.fail(format!("the client wrote `{}`, but {why}", excerpt(line)), cx);
            }
        }
    }

    fn exited(&mut self, exit: Exit, launch: &Launch, cx: &mut Cx<'_>) {
        self.job = None;
        let (what, evidence) = (format!("`{}` {exit}", launch.command.name), self.host.take_evidence());
        let announced = std::mem::take(&mut self.has_announced_exit).then_some(Announced::InLastLines);
        let facts = ExitFacts {
            exit: Some(exit),
            is_allowed: launch.allows(exit),
            announced,
            ..ExitFacts::default()
        };
        if facts.meaning() == Meaning::Unexplained {
            let cure =
                "a client must answer `fail` or `info` after an error, unless `may-exit` allows the exit";
            return self.host.fail(format!("{what}; {cure}\n{}", evidence.text()), cx);
        }
        if self.open.take().is_some() {
            complete(Outcome::Info(what.clone().into()), cx);
        }
        cx.emit(Event::Exited { what, facts, evidence });
        cx.set_timer(Timer::Clean, Duration::ZERO);
    }
}

/// The outcome in a line. With weights, it must name the node that has served the operation.
fn outcome(
    id: u64,
    op: &Operation,
    line: &str,
    member: &Member,
    consumer: &mut Consumer,
) -> Result<Outcome<Answer>, BadLine> {
    let fields = lines::fields(id, line)?;
    let outcome = consumer.note(op, lines::outcome(op, &fields)?);
    let mut node = None;
    if outcome.ok().is_some() && !member.settings.promises.weights.is_empty() {
        let named = fields.get("node").and_then(Value::as_str).and_then(|name| resolve(name, 0, member));
        let why = "`weights` needs `node`: the name or address of the node that has served the operation";
        let found = named.and_then(|address| member.layout.host_at(*address.ip())?.node());
        node = Some(found.ok_or_else(|| BadLine::Malformed(why.to_owned()))?);
    }
    Ok(outcome.map(|returned| Answer { returned: returned.clone(), node }))
}
