//! The requests of HTTP that the program of a container has read, and has not begun to answer.

use stormglass_core::sorted::{SortedMap, SortedSet};
use stormglass_core::time::Duration;

use crate::clock::{Nanos, SECOND};
use crate::net::Socket;
use crate::os::Os;

const METHODS: [&[u8]; 7] = [b"GET /", b"PUT /", b"POST /", b"HEAD /", b"PATCH /", b"DELETE /", b"OPTIONS /"];
/// A request that takes longer waits for an event, or hangs. No stop can wait for it.
const SLOWEST: Nanos = 10 * SECOND;
const MOST_KINDS: usize = 256;
const LONGEST_LINE: usize = 200;

/// A request whose connection was closed while its container stopped.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Unanswered {
    /// Its method and path, without the query, which may have secrets.
    pub line: String,
    /// How long ago the program has read it.
    pub age: Duration,
    /// Whether the container has answered such a request quickly before. Otherwise it may be one that waits for an event.
    pub is_usual: bool,
    /// Whether its process has ended at once after the stop signal, so that nothing can have kept it waiting.
    pub is_abandoned: bool,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Requests {
    pub(crate) are_watched: bool,
    /// The line of each one, and when it was read.
    open: SortedMap<Socket, (Vec<u8>, Nanos)>,
    answered: SortedSet<Vec<u8>>,
    /// The time of the stop signal, and what was dropped since; `None` before it.
    pub(crate) stop: Option<(Nanos, Vec<Unanswered>)>,
    /// Whether the descriptors of a process that has ended are being closed.
    pub(crate) is_exiting: bool,
}

/// A program has read these bytes of a connection.
pub(crate) fn note_read(os: &mut Os, socket: Socket, bytes: &[u8]) {
    if os.requests.are_watched && METHODS.iter().any(|method| bytes.starts_with(method)) {
        let mut words = bytes[..bytes.len().min(LONGEST_LINE)].split(|byte| b" ?\r\n".contains(byte));
        let line = [words.next(), words.next()].map(Option::unwrap_or_default).join(&b' ');
        os.requests.open.insert(socket, (line, os.clock.now));
    }
}

/// A program writes to a connection.
pub(crate) fn note_write(os: &mut Os, socket: Socket) {
    if let Some((line, read)) = os.requests.open.remove(&socket)
        && os.clock.now - read < SLOWEST
        && os.requests.answered.len() < MOST_KINDS
    {
        os.requests.answered.insert(kind_of(&line));
    }
}

/// A connection is about to be closed.
pub(crate) fn note_close(os: &mut Os, socket: Socket) {
    let (Some((line, read)), Some((signalled, dropped))) =
        (os.requests.open.remove(&socket), &mut os.requests.stop)
    else {
        return;
    };
    let own = os.network.local_address(socket).ip();
    let is_remote = os
        .network
        .peer_address(socket)
        .is_some_and(|peer| peer.ip() != own && !peer.ip().to_canonical().is_loopback());
    let has_left = os.network.readiness(socket).of(libc::POLLRDHUP) != 0;
    if is_remote && !has_left && os.clock.now - read < SLOWEST {
        dropped.push(Unanswered {
            line: line.escape_ascii().to_string(),
            age: Duration::from_nanos((os.clock.now - read) as u64),
            is_abandoned: os.requests.is_exiting && os.clock.now - *signalled < SECOND,
            is_usual: os.requests.answered.contains(&kind_of(&line)),
        });
    }
}

/// A line without the parts of its path that have digits, which are mostly ids.
fn kind_of(line: &[u8]) -> Vec<u8> {
    let parts = line.split(|&byte| byte == b'/');
    Vec::from_iter(parts.map(|part| if part.iter().any(u8::is_ascii_digit) { &[] } else { part })).join(&b'/')
}
