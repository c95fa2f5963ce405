//! What all probes share: buffering, the limit on input, and the removal of passwords from texts.

use std::panic::{RefUnwindSafe, UnwindSafe};

use crate::probes::{Login, Reply, Session, Step, Task};

/// The name of the table, set, collection or prefix that holds the markers.
pub(super) const MARKERS: &str = "stormglass_markers";

/// The most bytes that a server may send for one task. This bounds both the memory and the number of round trips.
const MAX_INPUT: usize = 16 << 20;

/// The most characters of an error that are kept.
const MAX_TEXT: usize = 400;

/// The step that sends nothing and waits for the next message.
pub(super) const WAIT: Step = Step::Send(Vec::new());

/// The error is the reply that ends the task.
pub(super) type Result<T> = std::result::Result<T, Reply>;

/// The client's side of a wire protocol, in whole messages.
pub(super) trait Protocol: Clone + Send + Sync + UnwindSafe + RefUnwindSafe + 'static {
    /// Returns the first bytes to send for a task.
    fn request(&mut self, task: Task) -> Vec<u8>;

    /// Returns the length of the next message, or `None` if `input` is too short to tell.
    fn message_len(&self, input: &[u8]) -> Result<Option<usize>>;

    /// Handles one message, which has the length that [`Protocol::message_len`] returned.
    fn handle(&mut self, task: Task, message: &[u8]) -> Result<Step>;
}

/// Returns a session that speaks `protocol`.
pub(super) fn open(protocol: impl Protocol, login: &Login) -> Box<dyn Session> {
    let password = login.password.clone().unwrap_or_default();
    Box::new(Connection { protocol, password, task: None, input: Vec::new(), received: 0, failure: None })
}

/// Returns the failure for input that violates the protocol.
pub(super) fn malformed(what: &str) -> Reply {
    Reply::Failed(format!("the server sent a malformed or unexpected {what}"))
}

/// Parses a marker in decimal notation.
pub(super) fn parse_marker(digits: &[u8]) -> Result<u64> {
    str::from_utf8(digits).ok().and_then(|digits| digits.parse().ok()).ok_or_else(|| malformed("marker"))
}

/// Combines `bytes` with a repeating `mask`.
pub(super) fn xor(bytes: &[u8], mask: &[u8]) -> Vec<u8> {
    bytes.iter().zip(mask.iter().cycle()).map(|(byte, mask)| byte ^ mask).collect()
}

/// The unread part of a message. Reading past its end is an error.
pub(super) struct Reader<'m>(pub(super) &'m [u8]);

impl<'m> Reader<'m> {
    pub(super) fn take(&mut self, len: usize) -> Result<&'m [u8]> {
        self.0.split_off(..len).ok_or_else(|| malformed("message"))
    }

    pub(super) fn array<const N: usize>(&mut self) -> Result<[u8; N]> {
        Ok(self.take(N)?.try_into().expect("the slice has N bytes"))
    }

    pub(super) fn byte(&mut self) -> Result<u8> {
        Ok(self.take(1)?[0])
    }

    /// Reads a string that ends with a zero byte, and returns it without that byte.
    pub(super) fn c_string(&mut self) -> Result<&'m [u8]> {
        let len = self.0.iter().position(|&byte| byte == 0).ok_or_else(|| malformed("string"))?;
        Ok(&self.take(len + 1)?[..len])
    }
}

#[derive(Clone)]
struct Connection<P> {
    protocol: P,
    password: String,
    task: Option<Task>,
    /// The bytes that have not been handled yet.
    input: Vec<u8>,
    /// The number of bytes received since the last task began.
    received: usize,
    /// Set when the connection is no longer usable. Later calls repeat it.
    failure: Option<Reply>,
}

impl<P: Protocol> Session for Connection<P> {
    fn begin(&mut self, task: Task) -> Step {
        if let Some(failure) = &self.failure {
            return Step::Done(failure.clone());
        }
        if self.task.replace(task).is_some() {
            // The late answer to the previous task would be mistaken for the answer to this one.
            return self.finish(Reply::Failed("the previous task has not ended".into()));
        }
        self.received = self.input.len();
        Step::Send(self.protocol.request(task))
    }

    fn receive(&mut self, bytes: &[u8]) -> Step {
        if let Some(failure) = &self.failure {
            return Step::Done(failure.clone());
        }
        match self.advance(bytes) {
            Ok(Step::Done(reply)) | Err(reply) => self.finish(reply),
            Ok(step) => step,
        }
    }

    fn copy(&self) -> Box<dyn Session> {
        Box::new(self.clone())
    }
}

impl<P: Protocol> Connection<P> {
    /// Handles all complete messages, until the task ends. Bytes that arrive between tasks are kept for the next one.
    fn advance(&mut self, bytes: &[u8]) -> Result<Step> {
        let too_long = || Reply::Failed(format!("the answer is longer than {} MiB", MAX_INPUT >> 20));
        self.received = self.received.saturating_add(bytes.len());
        if self.received > MAX_INPUT {
            return Err(too_long());
        }
        self.input.extend_from_slice(bytes);
        let Some(task) = self.task else { return Ok(WAIT) };
        let (mut output, mut used) = (Vec::new(), 0);
        let step = loop {
            let rest = &self.input[used..];
            let message = match self.protocol.message_len(rest)? {
                Some(0) => break Err(malformed("message")),
                Some(len) if len > MAX_INPUT => break Err(too_long()),
                Some(len) if len <= rest.len() => &rest[..len],
                _ => break Ok(Step::Send(output)),
            };
            used += message.len();
            match self.protocol.handle(task, message) {
                Ok(Step::Send(bytes)) => output.extend(bytes),
                end => break end,
            }
        };
        self.input.drain(..used);
        step
    }

    fn finish(&mut self, reply: Reply) -> Step {
        let task = self.task.take();
        let reply = match reply {
            Reply::Denied(text) => Reply::Denied(self.redact(&text)),
            Reply::Failed(text) => Reply::Failed(self.redact(&text)),
            other => other,
        };
        if matches!((&reply, task), (Reply::Failed(_), _) | (Reply::Denied(_), Some(Task::LogIn))) {
            self.failure = Some(reply.clone());
            self.input = Vec::new();
        }
        Step::Done(reply)
    }

    /// Returns `text` as one short line without the password.
    fn redact(&self, text: &str) -> String {
        let text = if self.password.is_empty() { text.into() } else { text.replace(&self.password, "***") };
        text.trim().chars().take(MAX_TEXT).map(|c| if c.is_control() { ' ' } else { c }).collect()
    }
}
