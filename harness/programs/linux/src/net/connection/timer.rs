//! When a connection sends again, probes its peer, and gives up. Timeouts follow Linux.

use super::{Connection, Phase};
use crate::clock::{MILLISECOND, Nanos, SECOND};
use crate::net::options::{self, Options};
use crate::net::packet::Kind;
use crate::net::wire::Wire;
use crate::net::{Errno, Sysctl, Sysctls};

const FIRST_TIMEOUT: Nanos = SECOND;
const SHORTEST_TIMEOUT: Nanos = 200 * MILLISECOND;
const LONGEST_TIMEOUT: Nanos = 120 * SECOND;
/// Timeouts double this often before they reach the longest one.
const DOUBLINGS: i64 = 9;
/// A setting of 0 sends probes as fast as the timers of Linux tick.
const TICK: Nanos = 4 * MILLISECOND;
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
    pub(in crate::net) fn next_timer(&self, options: &Options, sysctls: &Sysctls) -> Option<Nanos> {
        match (self.timeout(options, sysctls), self.pacing.delayed.filter(|_| self.is_open())) {
            (timeout, None) => timeout,
            (timeout, Some((due, _))) => Some(timeout.map_or(due, |timeout| timeout.min(due))),
        }
    }

    fn timeout(&self, options: &Options, sysctls: &Sysctls) -> Option<Nanos> {
        match (self.phase, self.timer.due, self.closed_at) {
            (Phase::Closed, ..) => None,
            (_, Some(due), _) => Some(self.user_deadline(options).map_or(due, |deadline| deadline.min(due))),
            (_, None, Some(closed_at)) => Some(closed_at + sysctls.get(Sysctl::FinTimeout) * SECOND),
            (_, None, None) => {
                self.next_watch().into_iter().chain(self.next_keep_alive(options, sysctls)).min()
            }
        }
    }

    fn next_watch(&self) -> Option<Nanos> {
        Some(self.timer.watched?.max(self.timer.last_heard) + WATCH_INTERVAL)
    }

    fn next_keep_alive(&self, options: &Options, sysctls: &Sysctls) -> Option<Nanos> {
        options.is_on(options::KEEP_ALIVE).then(|| {
            let span = |key| (sysctls.value(options, key) * SECOND).max(TICK);
            let probing = self.timer.keep_alive_probes * span(options::KEEP_INTERVAL);
            self.timer.last_heard + span(options::KEEP_IDLE) + probing
        })
    }

    /// When it has last heard of its peer, unless it waits for an acknowledgement.
    pub(in crate::net) fn idle_since(&self) -> Option<Nanos> {
        self.timer.due.is_none().then_some(self.timer.last_heard)
    }

    /// Since when it has sent bytes again and again, if it does.
    pub(in crate::net) fn stalled_since(&self) -> Option<Nanos> {
        let is_stalled = self.sender.sent > self.sender.acknowledged && self.timer.retries > 0;
        is_stalled.then_some(self.timer.waits_since)
    }

    /// After how much silence it probes its peer, if it ever does.
    pub(in crate::net) fn probes_after(&self, options: &Options, sysctls: &Sysctls) -> Option<Nanos> {
        let own =
            options.is_on(options::KEEP_ALIVE).then(|| sysctls.value(options, options::KEEP_IDLE) * SECOND);
        self.timer.watched.map(|_| WATCH_INTERVAL).or(own)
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
        // A peer that has returned with another address cannot answer the probes with a reset.
        if self.timer.watched.is_some() && self.is_open() && wire.has_left(self.remote.ip()) {
            return Err(Errno::ECONNRESET);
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
        if self.gives_up(options, wire) {
            return Err(Errno::ETIMEDOUT);
        }
        self.timer.retries += 1;
        (self.timer.due, self.timer.timed) = (Some(wire.now + self.timer.timeout()), None);
        self.sender.recovers_to = self.sender.sent;
        self.send_oldest(wire);
        Ok(())
    }

    fn gives_up(&self, options: &Options, wire: &Wire) -> bool {
        let retries = self.timer.retries;
        let most = match self.phase {
            Phase::Connecting => wire.sysctls.value(options, options::SYN_COUNT),
            Phase::Accepting(_) => options.value(options::SYN_COUNT),
            _ => wire.sysctls.get(Sysctl::Retries),
        };
        match self.user_deadline(options) {
            Some(deadline) if deadline <= wire.now => true,
            _ if !self.is_open() || self.sender.sent == self.sender.acknowledged => retries >= most,
            // The timeout of the program takes the place of the setting, also if it is longer.
            Some(_) => false,
            // Linux waits as long as this many retries would take on the fastest link.
            None => {
                let doubling = ((2 << most.min(DOUBLINGS)) - 1) * SHORTEST_TIMEOUT;
                let longest = doubling + (most - DOUBLINGS).max(0) * LONGEST_TIMEOUT;
                retries > 0 && wire.now - self.timer.waits_since >= longest
            }
        }
    }

    /// A router or a cloud answers ARP for a host that is down, and a switch does not. The id decides which of them is on the way.
    /// A bridge of containers is a switch, and the firewall between two such bridges never answers.
    fn is_unreachable(&self, wire: &Wire) -> bool {
        let host = wire.host_with(self.remote.ip()).filter(|_| !wire.is_local(self.remote.ip()));
        let Some(host) = host.filter(|&host| !wire.is_separate_from(host)) else { return false };
        let asks = self.id & 2 == 0 || wire.is_vacant(host);
        asks && wire.neighbours.is_silent(host, wire.now)
    }

    fn keep_alive(&mut self, options: &Options, wire: &mut Wire) -> Result<(), Errno> {
        if self.closed_at.is_none() && self.next_watch().is_some_and(|due| due <= wire.now) {
            self.timer.watched = Some(wire.now);
            self.send(Kind::Probe, 0, Vec::new(), wire);
            return Ok(());
        }
        let probes = self.timer.keep_alive_probes;
        let gives_up = match options.value(options::USER_TIMEOUT) * MILLISECOND {
            0 => probes >= wire.sysctls.value(options, options::KEEP_COUNT),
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
