//! One end of a TCP connection: its two streams, and when it sends and resends segments.
//!
//! Timeouts follow Linux. There is no congestion control: a fixed number of bytes can be in flight.

mod pacing;

use std::collections::{BTreeMap, VecDeque};
use std::net::SocketAddr;

use super::options::{self, Options};
use super::packet::{Body, Kind, Segment};
use super::tcp::TcpState;
use super::wire::Wire;
use super::{Errno, Socket};
use crate::clock::{MILLISECOND, Nanos, SECOND};
use crate::readiness::Readiness;
use pacing::Pacing;

const MOST_IN_FLIGHT: u64 = 256 << 10;

const FIRST_TIMEOUT: Nanos = SECOND;
const SHORTEST_TIMEOUT: Nanos = 200 * MILLISECOND;
const LONGEST_TIMEOUT: Nanos = 120 * SECOND;
/// How often data is sent again before the connection fails (`tcp_retries2`).
const RETRIES: i64 = 15;
/// How long a closed socket waits for the peer to close (`tcp_fin_timeout`).
const FIN_TIMEOUT: Nanos = 60 * SECOND;
const WATCH_INTERVAL: Nanos = 2 * SECOND;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Phase {
    Connecting,
    /// It waits for the last segment of the handshake, and then joins the queue of this listener.
    Accepting(Socket),
    Open,
    /// It was reset, has timed out, or both streams have ended.
    Closed,
}

#[derive(Clone, Debug)]
pub(super) struct Connection {
    pub(super) phase: Phase,
    pub(super) id: u64,
    pub(super) peer_id: u64,
    pub(super) local: SocketAddr,
    pub(super) remote: SocketAddr,
    /// Whether a call of `connect` has reported the result of the handshake.
    pub(super) is_reported: bool,
    /// When the program closed the socket.
    pub(super) closed_at: Option<Nanos>,
    /// The written bytes that the peer has not acknowledged.
    pub(super) outgoing: VecDeque<u8>,
    /// The received bytes that the program has not read.
    pub(super) incoming: VecDeque<u8>,
    pub(super) sender: Sender,
    pub(super) receiver: Receiver,
    pub(super) pacing: Pacing,
    timer: Timer,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Sender {
    acknowledged: u64,
    sent: u64,
    pub(super) window_end: u64,
    /// The position of the end of the stream, once the program has shut it down.
    pub(super) end: Option<u64>,
    /// Whether this host ended its stream before the peer did. It then remembers the connection for a while.
    pub(super) ended_first: bool,
    /// Acknowledgements in a row that acknowledged nothing new.
    duplicates: u32,
    /// After a loss: what had been sent by then. Each acknowledgement before it reveals another gap.
    recovers_to: u64,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Receiver {
    pub(super) received: u64,
    /// Segments that have overtaken others, by position. The end of the stream has no bytes.
    early: BTreeMap<u64, Vec<u8>>,
    /// Whether the peer has ended its stream.
    pub(super) has_ended: bool,
    /// Whether the program has shut down reading.
    pub(super) is_shut: bool,
    capacity: u64,
    announced: u64,
    pub(super) owes_acknowledgement: bool,
}

#[derive(Clone, Debug, Default)]
struct Timer {
    /// When the oldest unacknowledged segment is sent again.
    due: Option<Nanos>,
    /// Timeouts in a row, and when the wait for an answer began.
    retries: i64,
    waits_since: Nanos,
    /// The smoothed round trip and its variation (RFC 6298).
    round_trip: Option<(Nanos, Nanos)>,
    /// The position whose acknowledgement is being timed, and when it was sent.
    timed: Option<(u64, Nanos)>,
    last_heard: Nanos,
    keep_alive_probes: i64,
    /// If its host watches its peers: the last probe for that. These probes never end a connection by themselves.
    watched: Option<Nanos>,
}

impl Timer {
    fn timeout(&self) -> Nanos {
        let base =
            self.round_trip.map_or(FIRST_TIMEOUT, |(mean, spread)| mean + SHORTEST_TIMEOUT.max(4 * spread));
        (base << self.retries.min(10)).min(LONGEST_TIMEOUT)
    }

    fn restart(&mut self, now: Nanos) {
        (self.retries, self.waits_since) = (0, now);
        self.due = Some(now + self.timeout());
    }

    /// The peer has acknowledged everything before a position.
    fn measure(&mut self, position: u64, now: Nanos) {
        let Some((_, sent)) = self.timed.take_if(|(timed, _)| *timed <= position) else { return };
        let sample = now - sent;
        self.round_trip = Some(self.round_trip.map_or((sample, sample / 2), |(mean, spread)| {
            ((7 * mean + sample) / 8, (3 * spread + (mean - sample).abs()) / 4)
        }));
    }
}

impl Connection {
    /// Sends the first segment of this end.
    pub(super) fn open(
        phase: Phase,
        (id, peer_id): (u64, u64),
        (local, remote): (SocketAddr, SocketAddr),
        options: &Options,
        wire: &mut Wire,
    ) -> Connection {
        let mut connection = Connection {
            phase,
            id,
            peer_id,
            local,
            remote,
            is_reported: phase != Phase::Connecting,
            closed_at: None,
            outgoing: VecDeque::new(),
            incoming: VecDeque::new(),
            sender: Sender::default(),
            receiver: Receiver {
                capacity: options.value(options::RECEIVE_BUFFER) as u64,
                ..Receiver::default()
            },
            pacing: Pacing::new(wire.behaviours.tcp_is_prompt, wire.is_local(remote.ip()), options),
            timer: Timer {
                timed: Some((0, wire.now)),
                watched: (wire.watches_peers && !wire.is_local(remote.ip())).then_some(0),
                ..Timer::default()
            },
        };
        connection.timer.restart(wire.now);
        connection.send_oldest(wire);
        connection
    }

    pub(super) fn is_open(&self) -> bool {
        self.phase == Phase::Open
    }

    /// The handshake is complete.
    pub(super) fn establish(&mut self, now: Nanos) {
        self.phase = Phase::Open;
        self.timer.measure(0, now);
        (self.timer.due, self.timer.retries, self.timer.last_heard) = (None, 0, now);
    }

    pub(super) fn readiness(&self, readiness: Readiness, options: &Options) -> Readiness {
        let is_closed = self.phase == Phase::Closed;
        let reads_no_more = is_closed || self.receiver.has_ended || self.receiver.is_shut;
        let writes_no_more = is_closed || self.sender.end.is_some();
        readiness
            .with(
                libc::POLLIN,
                !self.incoming.is_empty()
                    && self.incoming.len() as i64 >= options.value(options::LEAST_READABLE),
            )
            .with(libc::POLLIN | libc::POLLRDHUP, reads_no_more)
            .with(libc::POLLOUT, writes_no_more || self.is_open() && self.is_writable(options))
            .with(libc::POLLHUP, reads_no_more && writes_no_more)
    }

    /// The state, and the round trip.
    pub(super) fn describe(&self) -> (TcpState, Nanos) {
        let state = match (self.phase, self.sender.end.is_some(), self.receiver.has_ended) {
            (Phase::Connecting, ..) => TcpState::SynSent,
            (Phase::Accepting(_), ..) => TcpState::SynReceived,
            (Phase::Closed, ..) => TcpState::Closed,
            (Phase::Open, false, false) => TcpState::Established,
            (Phase::Open, false, true) => TcpState::CloseWait,
            (Phase::Open, true, false) if self.has_finished() => TcpState::FinWait2,
            (Phase::Open, true, false) => TcpState::FinWait1,
            (Phase::Open, true, true) if self.sender.ended_first => TcpState::Closing,
            (Phase::Open, true, true) => TcpState::LastAck,
        };
        (state, self.timer.round_trip.map_or(0, |(mean, _)| mean))
    }

    /// As in Linux, a third of the buffer must be free.
    pub(super) fn is_writable(&self, options: &Options) -> bool {
        self.space(options) >= self.outgoing.len() / 2
    }

    pub(super) fn space(&self, options: &Options) -> usize {
        (options.value(options::SEND_BUFFER) as usize).saturating_sub(self.outgoing.len())
    }

    /// Ends the outgoing stream.
    pub(super) fn finish(&mut self, wire: &mut Wire) {
        if self.sender.end.is_none() {
            self.sender.end = Some(self.sender.acknowledged + self.outgoing.len() as u64);
            self.sender.ended_first = !self.receiver.has_ended;
            self.send_new(wire);
        }
    }

    /// Whether the peer has acknowledged the end of the outgoing stream.
    pub(super) fn has_finished(&self) -> bool {
        self.sender.end.is_some_and(|end| self.sender.acknowledged > end)
    }

    fn window_end(&self) -> u64 {
        let free = self.receiver.capacity.saturating_sub(self.incoming.len() as u64);
        self.receiver.announced.max(self.receiver.received + free)
    }

    /// Sends a segment. Each one acknowledges what has arrived.
    pub(super) fn send(&mut self, kind: Kind, position: u64, bytes: Vec<u8>, wire: &mut Wire) {
        let (sender, receiver, received) = (self.id, self.peer_id, self.receiver.received);
        let window_end = self.window_end();
        (self.receiver.announced, self.receiver.owes_acknowledgement) = (window_end, false);
        self.pacing.delayed = None;
        let segment = Segment { kind, sender, receiver, position, received, window_end, bytes };
        wire.send(self.local, self.remote, Body::Segment(segment));
    }

    pub(super) fn acknowledge(&mut self, wire: &mut Wire) {
        if self.receiver.owes_acknowledgement {
            self.send(Kind::Ack, 0, Vec::new(), wire);
        }
    }

    /// The program has read bytes. Tells the peer if its window has grown enough.
    pub(super) fn announce_window(&mut self, wire: &mut Wire) {
        if self.is_open() && self.window_end() - self.receiver.announced >= self.receiver.capacity / 4 {
            self.send(Kind::Ack, 0, Vec::new(), wire);
        }
    }

    /// Sends the segment at a position, with bytes before `limit`. Returns the next position; `None` if there is nothing to send.
    fn send_from(&mut self, position: u64, limit: u64, wire: &mut Wire) -> Option<u64> {
        if self.sender.end == Some(position) {
            self.send(Kind::Fin, position, Vec::new(), wire);
            return Some(position + 1);
        }
        let start = (position - self.sender.acknowledged) as usize;
        let len = self.outgoing.len().saturating_sub(start).min(self.pacing.largest(self.outgoing.len()));
        let len = len.min(limit.saturating_sub(position) as usize);
        (len > 0).then(|| {
            self.send(Kind::Data, position, self.outgoing.range(start..start + len).copied().collect(), wire);
            position + len as u64
        })
    }

    /// The program has changed an option.
    pub(super) fn configure(&mut self, key: options::Key, options: &Options, wire: &mut Wire) {
        self.pacing.configure(options);
        match (key, options.is_on(key)) {
            _ if !self.is_open() => {}
            (options::NO_DELAY, true) | (options::CORK, false) => self.send_written(true, wire),
            (options::QUICK_ACKNOWLEDGEMENTS, true) if self.pacing.stop_delaying() => {
                self.send(Kind::Ack, 0, Vec::new(), wire);
            }
            _ => {}
        }
    }

    /// Sends what the window allows.
    pub(super) fn send_new(&mut self, wire: &mut Wire) {
        self.send_written(self.sender.end.is_some(), wire);
    }

    /// The same. With `pushes`, a small segment does not wait.
    fn send_written(&mut self, pushes: bool, wire: &mut Wire) {
        let limit = self.sender.window_end.min(self.sender.acknowledged + MOST_IN_FLIGHT);
        let unsent = |it: &Connection| {
            it.outgoing.len().saturating_sub((it.sender.sent - it.sender.acknowledged) as usize)
        };
        while (pushes || !self.pacing.holds(unsent(self), self.sender.acknowledged))
            && let Some(next) = self.send_from(self.sender.sent, limit, wire)
        {
            if self.sender.sent == self.sender.acknowledged && self.timer.retries == 0 {
                self.timer.restart(wire.now);
            }
            self.pacing.note_sent((next - self.sender.sent) as usize, next, wire.now);
            self.sender.sent = next;
            self.timer.timed.get_or_insert((next, wire.now));
        }
        let waits = !self.outgoing.is_empty() || self.sender.sent > self.sender.acknowledged;
        match (waits, self.timer.due) {
            (true, None) => self.timer.restart(wire.now),
            (false, _) => self.timer.due = None,
            (true, Some(_)) => {}
        }
    }

    pub(super) fn send_oldest(&mut self, wire: &mut Wire) {
        match self.phase {
            Phase::Connecting => self.send(Kind::Syn, 0, Vec::new(), wire),
            Phase::Accepting(_) => self.send(Kind::SynAck, 0, Vec::new(), wire),
            _ if self.sender.sent == self.sender.acknowledged => self.send(Kind::Probe, 0, Vec::new(), wire),
            _ => {
                // The acknowledgement may be for either copy, so it measures nothing.
                self.timer.timed = None;
                self.send_from(self.sender.acknowledged, self.sender.sent, wire);
            }
        }
    }

    /// Processes the acknowledgement and the window of a segment.
    pub(super) fn take_acknowledgement(&mut self, segment: &Segment, wire: &mut Wire) {
        (self.timer.last_heard, self.timer.keep_alive_probes) = (wire.now, 0);
        let (received, sender) = (segment.received.min(self.sender.sent), &mut self.sender);
        let is_update = segment.window_end > sender.window_end;
        sender.window_end = sender.window_end.max(segment.window_end);
        if received > sender.acknowledged {
            self.outgoing.drain(..self.outgoing.len().min((received - sender.acknowledged) as usize));
            (sender.acknowledged, sender.duplicates) = (received, 0);
            self.timer.measure(received, wire.now);
            self.timer.restart(wire.now);
            if received < self.sender.recovers_to {
                self.send_oldest(wire);
            }
        } else if sender.sent == sender.acknowledged {
            // A peer that answers probes of its window is alive.
            self.timer.retries = self.timer.retries.min(RETRIES - 1);
            self.timer.due = self.timer.due.filter(|_| !is_update);
        } else if segment.kind == Kind::Ack && received == sender.acknowledged {
            sender.duplicates += 1;
            if sender.duplicates == 3 && received >= sender.recovers_to {
                sender.recovers_to = sender.sent;
                self.send_oldest(wire);
            }
        }
        self.send_new(wire);
    }

    /// Takes bytes, or the end of the stream if there are none. Returns whether the program can read something new.
    pub(super) fn take_data(&mut self, position: u64, bytes: Vec<u8>, now: Nanos) -> bool {
        let (before, receiver) = (self.receiver.received, &mut self.receiver);
        let is_expected = position == before && !bytes.is_empty() && receiver.early.is_empty();
        receiver.owes_acknowledgement |= !(is_expected && self.pacing.delays(bytes.len(), now));
        if receiver.early.get(&position).is_none_or(|known| known.len() < bytes.len()) {
            receiver.early.insert(position, bytes);
        }
        while let Some(entry) = receiver.early.first_entry().filter(|it| *it.key() <= receiver.received) {
            let (position, bytes) = entry.remove_entry();
            let new = bytes.get((receiver.received - position) as usize..).unwrap_or_default();
            self.incoming.extend(new);
            receiver.received += new.len() as u64;
            if bytes.is_empty() && !receiver.has_ended {
                (receiver.has_ended, receiver.received) = (true, position + 1);
            }
        }
        receiver.received > before
    }

    pub(super) fn next_timer(&self, options: &Options) -> Option<Nanos> {
        match (self.timeout(options), self.pacing.delayed.filter(|_| self.is_open())) {
            (timeout, None) => timeout,
            (timeout, Some((due, _))) => Some(timeout.map_or(due, |timeout| timeout.min(due))),
        }
    }

    fn timeout(&self, options: &Options) -> Option<Nanos> {
        match (self.phase, self.timer.due, self.closed_at) {
            (Phase::Closed, ..) => None,
            (_, Some(due), _) => Some(self.user_deadline(options).map_or(due, |deadline| deadline.min(due))),
            (_, None, Some(closed_at)) => Some(closed_at + FIN_TIMEOUT),
            (_, None, None) => self.next_watch().into_iter().chain(self.next_keep_alive(options)).min(),
        }
    }

    fn next_watch(&self) -> Option<Nanos> {
        Some(self.timer.watched?.max(self.timer.last_heard) + WATCH_INTERVAL)
    }

    fn next_keep_alive(&self, options: &Options) -> Option<Nanos> {
        options.is_on(options::KEEP_ALIVE).then(|| {
            let probing = self.timer.keep_alive_probes * options.value(options::KEEP_INTERVAL);
            self.timer.last_heard + (options.value(options::KEEP_IDLE) + probing) * SECOND
        })
    }

    fn user_deadline(&self, options: &Options) -> Option<Nanos> {
        let timeout = options.value(options::USER_TIMEOUT) * MILLISECOND;
        (timeout > 0).then_some(self.timer.waits_since + timeout)
    }

    /// The [next timer](Connection::next_timer) is due. After an error, the connection has failed.
    pub(super) fn time_out(&mut self, options: &Options, wire: &mut Wire) -> Result<(), Errno> {
        if self.pacing.delayed.is_some_and(|(due, _)| due <= wire.now) && self.pacing.stop_delaying() {
            self.send(Kind::Ack, 0, Vec::new(), wire);
            return Ok(());
        }
        if self.timer.due.is_none() {
            return self.keep_alive(options, wire);
        }
        // A cork holds bytes for as long as a timeout takes.
        if self.is_open()
            && self.sender.sent == self.sender.acknowledged
            && self.sender.sent < self.sender.window_end
        {
            self.timer.due = None;
            self.send_written(true, wire);
            return Ok(());
        }
        if self.phase == Phase::Connecting && self.timer.retries > 0 && self.is_unreachable(wire) {
            return Err(Errno::EHOSTUNREACH);
        }
        let most = if self.is_open() { RETRIES } else { options.value(options::SYN_COUNT) };
        if self.timer.retries >= most
            || self.user_deadline(options).is_some_and(|deadline| deadline <= wire.now)
        {
            return Err(Errno::ETIMEDOUT);
        }
        self.timer.retries += 1;
        (self.timer.due, self.timer.timed) = (Some(wire.now + self.timer.timeout()), None);
        self.sender.recovers_to = self.sender.sent;
        self.send_oldest(wire);
        Ok(())
    }

    /// A router or a cloud answers ARP for a host that is down, and a switch does not. The id decides which of them is on the way.
    fn is_unreachable(&self, wire: &Wire) -> bool {
        let host = wire.host_with(self.remote.ip()).filter(|_| !wire.is_local(self.remote.ip()));
        let asks = !wire.behaviours.neighbours_always_answer && self.id & 2 == 0;
        asks && host.is_some_and(|host| wire.neighbours.is_silent(host, wire.now))
    }

    fn keep_alive(&mut self, options: &Options, wire: &mut Wire) -> Result<(), Errno> {
        if self.closed_at.is_none() && self.next_watch().is_some_and(|due| due <= wire.now) {
            self.timer.watched = Some(wire.now);
            self.send(Kind::Probe, 0, Vec::new(), wire);
            return Ok(());
        }
        let probes = self.timer.keep_alive_probes;
        let gives_up = match options.value(options::USER_TIMEOUT) * MILLISECOND {
            0 => probes >= options.value(options::KEEP_COUNT),
            timeout => probes > 0 && wire.now - self.timer.last_heard >= timeout,
        };
        if gives_up || self.closed_at.is_some() {
            self.send(Kind::Reset, 0, Vec::new(), wire);
            return Err(Errno::ETIMEDOUT);
        }
        self.timer.keep_alive_probes += 1;
        self.send(Kind::Probe, 0, Vec::new(), wire);
        Ok(())
    }
}
