//! What the protocols of built-in clients have in common: they turn an operation into requests, and bytes into replies.

use std::net::SocketAddrV4;

use stormglass_core::history::Outcome;
use stormglass_core::op::kv::KvRet;

use crate::system::host::context::Cx;
use crate::system::host::event::Timer;
use crate::system::host::member::Member;
use crate::system::workloads::operation::Answer;

/// Why the answer to a read is unreadable.
pub(super) const NOT_A_NUMBER: &str = "has a value that is not a number";

/// Bytes for a server, which answers them with one reply.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Request {
    pub(super) to: SocketAddrV4,
    pub(super) bytes: Vec<u8>,
    pub(super) purpose: Purpose,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Purpose {
    /// The request is the operation itself.
    Operation,
    /// It asks a Sentinel for the primary.
    Discovery,
    /// It asks a server whether it is the primary.
    Verification,
}

/// What an answer means for the operation.
#[derive(Debug, PartialEq)]
pub(super) enum Reply {
    Done(KvRet),
    /// The operation has not happened, and continues with this request.
    Next(Request),
    /// The operation has not happened, and never will.
    Refused(String),
    /// The operation may or may not happen.
    Unknown(String),
    /// The answer makes no sense. The text completes `an answer that …`.
    Unreadable(&'static str),
}

/// The reply in a complete answer, and whether the connection can take another request.
pub(super) type Parsed = (Reply, bool);

/// Completes the open operation.
pub(crate) fn complete(outcome: Outcome<Answer>, cx: &mut Cx<'_>) {
    cx.cancel_timer(Timer::Timeout);
    cx.complete(outcome);
}

/// The address of a host that a server names by its IP address or its name.
pub(super) fn resolve(host: &str, port: u16, member: &Member) -> Option<SocketAddrV4> {
    Some(SocketAddrV4::new(host.parse().ok().or_else(|| member.find_name(host))?, port))
}

/// The reply to a read that has returned these bytes.
pub(super) fn value(bytes: &[u8]) -> Reply {
    let number = str::from_utf8(bytes).ok().and_then(|text| text.parse().ok());
    number.map_or(Reply::Unreadable(NOT_A_NUMBER), |number| Reply::Done(KvRet::Value(Some(number))))
}
