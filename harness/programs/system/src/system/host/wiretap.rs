//! Follows the TCP connections between the hosts of a stack at both of their ends, and records their calls.

use std::collections::BTreeMap;

use stormglass_core::id::Address;
use stormglass_core::network::Segment;
use stormglass_core::time::Time;
use stormglass_linux::net::Packet;
use stormglass_plan::requests;

use super::calls::{Call, Ending, body_of, header};

/// A call keeps this many bytes of its request and of its answer.
const KEPT: usize = 2_048;
/// Beyond these numbers of calls, those of unknown protocols that succeed are only counted, and then all that succeed.
const MOST_CALLS: [usize; 2] = [10_000, 50_000];

#[derive(Clone, Default)]
pub(crate) struct Wiretap {
    /// By the numbers of their flows.
    connections: BTreeMap<u64, Connection>,
    /// The attempts to connect, by the ids of their sockets.
    attempts: BTreeMap<u64, Call>,
    /// In the order in which their connections have moved on.
    finished: Vec<Call>,
    /// When each host has last begun a call to each port that was answered without a failure.
    pub(crate) last_success: BTreeMap<(Address, u16), Time>,
    /// How many connections that were used again and again have broken. A pool may fail once for each.
    pub(crate) broken: usize,
    /// Earlier calls are not recorded.
    pub(crate) is_recording: bool,
}

#[derive(Clone)]
struct Connection {
    ends: (Address, Address),
    port: u16,
    /// How many bytes the caller and the callee have sent, and how many the caller has received.
    sent: [u64; 2],
    received: u64,
    /// The position of the present answer, and whether its latest bytes end a body in chunks.
    answer: (u64, bool),
    is_asking: bool,
    call: Option<Call>,
    calls: u32,
    /// Whether the callee has lost it with its power, so that the caller hears nothing.
    is_dead: bool,
}

impl Wiretap {
    pub(crate) fn sent(&mut self, (from, to): (Address, Address), packet: &Packet, now: Time) {
        let Some((flow, segment)) = packet.flow().zip(packet.segment()) else { return };
        match (segment, packet.opener()) {
            (Segment::Accepts(port), _) => {
                self.connections.entry(flow).or_insert_with(|| Connection::new((to, from), port));
            }
            (_, Some(socket)) if self.is_recording => {
                let attempt = || Call::new((from, to), packet.ports()[1], "a connection".to_owned(), now);
                self.attempts.entry(socket).or_insert_with(attempt);
            }
            _ => {}
        }
        let Some(connection) = self.connections.get_mut(&flow) else { return };
        match (segment, from == connection.ends.0) {
            (Segment::Data(position, bytes), true) => {
                let before = connection.ask(position, bytes, now);
                before.into_iter().for_each(|call| self.record(call));
            }
            (Segment::Data(position, bytes), false) => connection.answer(position, bytes, now),
            // A caller may end its stream, and still read the answer.
            (Segment::Ends, true) => connection.end(Ending::Abandoned, now),
            (Segment::Resets, true) => self.close(flow, Ending::Abandoned, now),
            _ => {}
        }
    }

    pub(crate) fn received(&mut self, host: Address, packet: &Packet, now: Time) {
        let Some((flow, segment)) = packet.flow().zip(packet.segment()) else { return };
        match (segment, packet.opener()) {
            (Segment::Accepts(_), Some(socket)) => _ = self.attempts.remove(&socket),
            (Segment::Resets, _) if let Some(attempt) = self.attempts.remove(&flow) => {
                self.record(Call { ended: Some(now), ending: Ending::Refused, ..attempt });
            }
            _ => {}
        }
        let Some(connection) = self.connections.get_mut(&flow).filter(|it| it.ends.0 == host) else { return };
        match segment {
            Segment::Data(position, bytes) => {
                let success = connection.receive(position + bytes.len() as u64, now);
                self.last_success.extend(success.map(|began| ((host, connection.port), began)));
            }
            Segment::Ends if connection.received >= connection.sent[1] => {
                self.close(flow, Ending::Closed, now);
            }
            Segment::Resets => self.close(flow, Ending::Reset, now),
            _ => {}
        }
    }

    /// A host has lost its power, and with it all its connections.
    pub(crate) fn note_boot(&mut self, host: Address, now: Time) {
        self.abandon(|_, it| it.ends.0 == host, now);
        self.connections.values_mut().filter(|it| it.ends.1 == host).for_each(|it| it.is_dead = true);
    }

    /// The calls whose answers can never come, and whose callers still wait.
    pub(crate) fn stranded(&self) -> impl Iterator<Item = &Call> {
        let calls = self.connections.values().filter(|it| it.is_dead).filter_map(|it| it.call.as_ref());
        calls.filter(|call| call.ending == Ending::Open && call.error().is_some())
    }

    /// The calls whose callers have no whole answer yet.
    pub(crate) fn open(&self) -> impl Iterator<Item = &Call> {
        let is_open = |it: &&Connection| {
            it.call.as_ref().is_some_and(|it| it.ending == Ending::Open) || !it.has_whole_answer()
        };
        self.connections.values().filter(is_open).filter_map(|it| it.call.as_ref())
    }

    /// Ends the dead connections that a host no longer has. It sends nothing when TCP gives up.
    pub(crate) fn keep_dead(&mut self, host: Address, flows: &[u64], now: Time) {
        self.abandon(|flow, it| it.is_dead && it.ends.0 == host && !flows.contains(&flow), now);
    }

    /// How many pooled connections are dead, although their callers have not noticed that.
    pub(crate) fn dead(&self) -> usize {
        self.connections.values().filter(|it| it.is_dead).count()
    }

    /// All calls that have begun at this time or later, in order.
    pub(crate) fn calls_since(&self, since: Time) -> Vec<&Call> {
        let open = self.connections.values().filter_map(|it| it.call.as_ref()).chain(self.attempts.values());
        let mut all = Vec::from_iter(self.finished.iter().chain(open).filter(|call| call.began >= since));
        all.sort_by_key(|call| call.began);
        all
    }

    fn abandon(&mut self, is_meant: impl Fn(u64, &Connection) -> bool, now: Time) {
        let flows =
            Vec::from_iter(self.connections.iter().filter(|(flow, it)| is_meant(**flow, it)).map(|it| *it.0));
        flows.into_iter().for_each(|flow| self.close(flow, Ending::Abandoned, now));
    }

    fn close(&mut self, flow: u64, ending: Ending, now: Time) {
        let Some(mut connection) = self.connections.remove(&flow) else { return };
        self.broken += usize::from(self.is_recording && connection.calls > 1 && ending != Ending::Abandoned);
        connection.end(ending, now);
        connection.call.into_iter().for_each(|call| self.record(call));
    }

    fn record(&mut self, call: Call) {
        let most = MOST_CALLS[usize::from(!call.name.is_empty() || call.ending != Ending::Answered)];
        if self.is_recording && self.finished.len() < most {
            self.finished.push(call);
        }
    }
}

impl Connection {
    const fn new(ends: (Address, Address), port: u16) -> Connection {
        let (sent, answer) = ([0; 2], (0, false));
        Connection {
            ends,
            port,
            sent,
            received: 0,
            answer,
            is_asking: false,
            call: None,
            calls: 0,
            is_dead: false,
        }
    }

    /// The caller sends bytes. Returns the call before, if they begin another one.
    fn ask(&mut self, position: u64, bytes: &[u8], now: Time) -> Option<Call> {
        let bytes = new_part(&mut self.sent[0], position, bytes)?;
        let mut before = None;
        if !std::mem::replace(&mut self.is_asking, true) {
            before = self.call.replace(Call::new(self.ends, self.port, requests::name(bytes), now));
            (self.calls, self.answer) = (self.calls + 1, (self.sent[1], false));
        }
        self.call.iter_mut().filter(|it| !it.name.is_empty()).for_each(|call| keep(&mut call.request, bytes));
        // Both ends of a stream send whenever they like.
        before.map(|it| {
            if it.ending == Ending::Open {
                Call { ended: Some(now), ending: Ending::Answered, ..it }
            } else {
                it
            }
        })
    }

    fn answer(&mut self, position: u64, bytes: &[u8], now: Time) {
        let Some(bytes) = new_part(&mut self.sent[1], position, bytes) else { return };
        if bytes.starts_with(b"HTTP/1.1 100") {
            self.answer.0 = self.sent[1];
            return;
        }
        (self.is_asking, self.answer.1) = (false, bytes.ends_with(b"0\r\n\r\n"));
        if let Some(call) = &mut self.call {
            call.executed.get_or_insert(now);
            if !call.name.is_empty() {
                keep(&mut call.answer, bytes);
            }
        }
    }

    /// The caller gets the bytes up to this position. Returns when its call began, if they show that it has succeeded.
    fn receive(&mut self, end: u64, now: Time) -> Option<Time> {
        self.received = self.received.max(end);
        let is_waiting = |it: &&mut Call| matches!(it.ending, Ending::Open | Ending::Abandoned);
        let call = self.call.as_mut().filter(is_waiting).filter(|_| end > self.answer.0)?;
        (call.ended, call.ending) =
            (Some(now), if call.executed.is_some() { Ending::Answered } else { Ending::Forged });
        call.failure().is_none().then_some(call.began)
    }

    fn end(&mut self, ending: Ending, now: Time) {
        let is_cut = ending != Ending::Abandoned && !self.has_whole_answer();
        match &mut self.call {
            Some(call) if call.ending == Ending::Open => (call.ended, call.ending) = (Some(now), ending),
            Some(call) if call.ending == Ending::Answered && is_cut => call.ending = Ending::Cut,
            _ => {}
        }
    }

    /// Only HTTP says how long its answer is.
    fn has_whole_answer(&self) -> bool {
        let Some(call) = self.call.as_ref().filter(|it| it.is_http() && !it.name.starts_with("HEAD ")) else {
            return true;
        };
        let (answer, got) = (&call.answer, self.received.saturating_sub(self.answer.0));
        let length =
            header(answer, "content-length").and_then(|it| str::from_utf8(it).ok()?.parse::<u64>().ok());
        match length {
            _ if matches!(call.status(), Some(101 | 204 | 304)) => true,
            Some(length) => got >= length.saturating_add((answer.len() - body_of(answer).len()) as u64),
            None => {
                self.received >= self.sent[1]
                    && (header(answer, "transfer-encoding").is_none() || self.answer.1)
            }
        }
    }
}

/// The bytes that have not been sent before. `sent` counts them.
fn new_part<'b>(sent: &mut u64, position: u64, bytes: &'b [u8]) -> Option<&'b [u8]> {
    let new =
        bytes.get(usize::try_from(sent.saturating_sub(position)).ok()?..).filter(|it| !it.is_empty())?;
    *sent = position + bytes.len() as u64;
    Some(new)
}

fn keep(kept: &mut Vec<u8>, bytes: &[u8]) {
    kept.extend(&bytes[..bytes.len().min(KEPT.saturating_sub(kept.len()))]);
}
