//! The options of a socket, with the defaults of Linux.

use libc::{IPPROTO_IP, IPPROTO_TCP, SOL_SOCKET};

/// The level and the name of an option.
pub(crate) type Key = (i32, i32);

pub(super) const REUSE_ADDRESS: Key = (SOL_SOCKET, libc::SO_REUSEADDR);
pub(super) const REUSE_PORT: Key = (SOL_SOCKET, libc::SO_REUSEPORT);
pub(super) const KEEP_ALIVE: Key = (SOL_SOCKET, libc::SO_KEEPALIVE);
pub(super) const KEEP_IDLE: Key = (IPPROTO_TCP, libc::TCP_KEEPIDLE);
pub(super) const KEEP_INTERVAL: Key = (IPPROTO_TCP, libc::TCP_KEEPINTVL);
pub(super) const KEEP_COUNT: Key = (IPPROTO_TCP, libc::TCP_KEEPCNT);
pub(super) const SYN_COUNT: Key = (IPPROTO_TCP, libc::TCP_SYNCNT);
pub(super) const USER_TIMEOUT: Key = (IPPROTO_TCP, libc::TCP_USER_TIMEOUT);
pub(super) const SEND_BUFFER: Key = (SOL_SOCKET, libc::SO_SNDBUF);
pub(super) const RECEIVE_BUFFER: Key = (SOL_SOCKET, libc::SO_RCVBUF);
pub(super) const LINGER: Key = (SOL_SOCKET, libc::SO_LINGER);

/// The options that programs can set. Those of the second group only tune what the simulation does not have.
const DEFAULTS: [(Key, i64); 28] = [
    (REUSE_ADDRESS, 0),
    (REUSE_PORT, 0),
    (KEEP_ALIVE, 0),
    (KEEP_IDLE, 7200),
    (KEEP_INTERVAL, 75),
    (KEEP_COUNT, 9),
    (SYN_COUNT, 6),
    (USER_TIMEOUT, 0),
    (SEND_BUFFER, 1 << 20),
    (RECEIVE_BUFFER, 1 << 20),
    // Seconds, or -1 if it is off.
    (LINGER, -1),
    // Nanoseconds.
    ((SOL_SOCKET, libc::SO_RCVTIMEO), 0),
    ((SOL_SOCKET, libc::SO_SNDTIMEO), 0),
    //
    ((SOL_SOCKET, libc::SO_BROADCAST), 0),
    ((SOL_SOCKET, libc::SO_OOBINLINE), 0),
    ((SOL_SOCKET, libc::SO_PRIORITY), 0),
    ((IPPROTO_IP, libc::IP_TOS), 0),
    ((IPPROTO_IP, libc::IP_TTL), 64),
    ((IPPROTO_IP, libc::IP_RECVERR), 0),
    ((IPPROTO_IP, libc::IP_MTU_DISCOVER), 1),
    ((IPPROTO_IP, libc::IP_BIND_ADDRESS_NO_PORT), 0),
    ((IPPROTO_TCP, libc::TCP_NODELAY), 0),
    ((IPPROTO_TCP, libc::TCP_CORK), 0),
    ((IPPROTO_TCP, libc::TCP_QUICKACK), 1),
    ((IPPROTO_TCP, libc::TCP_MAXSEG), super::connection::LARGEST_SEGMENT as i64),
    ((IPPROTO_TCP, libc::TCP_DEFER_ACCEPT), 0),
    ((IPPROTO_TCP, libc::TCP_FASTOPEN), 0),
    ((IPPROTO_TCP, libc::TCP_NOTSENT_LOWAT), 0),
];

/// The values of the options, in the order of [`DEFAULTS`].
#[derive(Clone, Debug)]
pub(crate) struct Options([i64; DEFAULTS.len()]);

impl Default for Options {
    fn default() -> Options {
        Options(DEFAULTS.map(|(_, value)| value))
    }
}

impl Options {
    /// `None` if the option is unknown.
    pub(crate) fn get(&self, key: Key) -> Option<i64> {
        Some(self.0[index_of(key)?])
    }

    /// Returns `false` if the option is unknown.
    pub(crate) fn set(&mut self, key: Key, value: i64) -> bool {
        index_of(key).map(|index| self.0[index] = value).is_some()
    }

    #[inline]
    pub(super) fn value(&self, key: Key) -> i64 {
        self.get(key).unwrap_or(0)
    }

    pub(super) fn is_on(&self, key: Key) -> bool {
        self.value(key) != 0
    }
}

fn index_of(key: Key) -> Option<usize> {
    DEFAULTS.iter().position(|(known, _)| *known == key)
}
