//! How large the segments of a connection are, and when small ones and acknowledgements wait.

use crate::clock::{MILLISECOND, Nanos};
use crate::net::options::{self, Options};

/// The bytes of one segment on Ethernet and on the loopback interface.
const ETHERNET: usize = 1_448;

const LOOPBACK: usize = 65_483;
/// From this many waiting bytes on, several segments travel as one, as network cards join them.
const BULK: (usize, usize) = (32 << 10, 8);
/// The longest delay of an acknowledgement.
const DELAY: Nanos = 40 * MILLISECOND;

#[derive(Clone, Debug)]
pub(in crate::net) struct Pacing {
    pub(in crate::net) segment: usize,

    has_no_delay: bool,
    is_corked: bool,
    /// Whether the last write has announced more bytes.
    pub(in crate::net) expects_more: bool,
    /// The end of the last small segment.
    small_end: u64,
    /// Whether this end answers quickly, so that its acknowledgements can travel with its answers.
    is_interactive: bool,
    last_arrival: Option<Nanos>,
    /// When the delayed acknowledgement is due, and the bytes that it is for.
    pub(super) delayed: Option<(Nanos, usize)>,
}

impl Pacing {
    pub(super) fn new(is_local: bool, options: &Options) -> Pacing {
        let mut pacing = Pacing {
            segment: if is_local { LOOPBACK } else { ETHERNET },

            has_no_delay: false,
            is_corked: false,
            expects_more: false,
            small_end: 0,
            is_interactive: false,
            last_arrival: None,
            delayed: None,
        };
        pacing.configure(options);
        pacing
    }

    pub(super) fn configure(&mut self, options: &Options) {
        (self.has_no_delay, self.is_corked) =
            (options.is_on(options::NO_DELAY), options.is_on(options::CORK));
    }

    /// The most bytes of one packet while this many wait for their acknowledgement.
    pub(super) const fn largest(&self, waiting: usize) -> usize {
        if self.segment == ETHERNET && waiting >= BULK.0 { BULK.1 * ETHERNET } else { self.segment }
    }

    /// Whether the last `len` written bytes must wait: for more of them, or for the acknowledgement of the last small segment.
    pub(super) const fn holds(&self, len: usize, acknowledged: u64) -> bool {
        let is_nagled = !self.has_no_delay && self.small_end > acknowledged;
        len < self.segment && (self.is_corked || self.expects_more || is_nagled)
    }

    /// This end has sent `len` bytes up to a position.
    pub(super) fn note_sent(&mut self, len: usize, end: u64, now: Nanos) {
        self.small_end = if len < self.segment { end } else { self.small_end };
        self.is_interactive |= self.last_arrival.is_some_and(|arrived| now - arrived < DELAY);
    }

    /// Bytes have arrived in order. Returns whether their acknowledgement waits.
    pub(super) fn delays(&mut self, len: usize, now: Nanos) -> bool {
        let (due, earlier) = self.delayed.unwrap_or((now + DELAY, 0));
        self.last_arrival = Some(now);
        self.delayed = (self.is_interactive && earlier + len <= ETHERNET).then_some((due, earlier + len));
        self.delayed.is_some()
    }

    /// No answer has come in time, or the program wants quick acknowledgements. Returns whether one has waited.
    pub(in crate::net) const fn stop_delaying(&mut self) -> bool {
        self.is_interactive = false;
        self.delayed.take().is_some()
    }
}
