//! When a connection sends again, probes its peer, and gives up. Timeouts follow Linux.

use super::{Connection, Phase};
use crate::clock::{MILLISECOND, Nanos, SECOND};
use crate::net::Errno;
use crate::net::options::{self, Options};
use crate::net::packet::Kind;
use crate::net::wire::Wire;

const FIRST_TIMEOUT: Nanos = SECOND;
const SHORTEST_TIMEOUT: Nanos = 200 * MILLISECOND;
const LONGEST_TIMEOUT: Nanos = 120 * SECOND;
/// How often data is sent again before the connection fails (`tcp_retries2`).
pub(super) const RETRIES: i64 = 15;
/// How long a closed socket waits for the peer to close (`tcp_fin_timeout`).
const FIN_TIMEOUT: Nanos = 60 * SECOND;
const WATCH_INTERVAL: Nanos = 2 * SECOND;

#[derive(Clone, Debug, Default)]
pub(super) struct Timer {
    /// When the oldest unacknowledged segment is sent again.
    pub(super) due: Option<Nanos>,
    /// Timeouts in a row, and when the wait for an answer began.
    pub(super) retries: i64,
    pub(super) waits_since: Nanos,
    /// The smoothed round trip and its variation (RFC 6298).
    pub(super) round_trip: Option<(Nanos, Nanos)>,
    /// The position whose acknowledgement is being timed, and when it was sent.
    pub(super) timed: Option<(u64, Nanos)>,
    pub(super) last_heard: Nanos,
    pub(super) keep_alive_probes: i64,
    /// If its host watches its peers: the last probe for that. These probes never end a connection by themselves.
    pub(super) watched: Option<Nanos>,
}

impl Timer {
    pub(super) fn timeout(&self) -> Nanos {
        let base =
            self.round_trip.map_or(FIRST_TIMEOUT, |(mean, spread)| mean + SHORTEST_TIMEOUT.max(4 * spread));
        (base << self.retries.min(10)).min(LONGEST_TIMEOUT)
    }

    pub(super) fn restart(&mut self, now: Nanos) {
        (self.retries, self.waits_since) = (0, now);
        self.due = Some(now + self.timeout());
    }

    /// The peer has acknowledged everything before a position.
    pub(super) fn measure(&mut self, position: u64, now: Nanos) {
        let Some((_, sent)) = self.timed.take_if(|(timed, _)| *timed <= position) else { return };
        let sample = now - sent;
        self.round_trip = Some(self.round_trip.map_or((sample, sample / 2), |(mean, spread)| {
            ((7 * mean + sample) / 8, (3 * spread + (mean - sample).abs()) / 4)
        }));
    }
}

impl Connection {
    pub(in crate::net) fn next_timer(&self, options: &Options) -> Option<Nanos> {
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
    pub(in crate::net) fn time_out(&mut self, options: &Options, wire: &mut Wire) -> Result<(), Errno> {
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
