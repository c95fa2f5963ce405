//! What the engine and hosts with an operating system tell each other about connections and lookups.

use crate::id::Address;
use crate::random::Ratio;
use crate::system::System;
use crate::time::{Duration, Time};

/// A program may take this long to notice a forgotten connection. Without any remedy, Linux takes a quarter of an hour.
pub const TIME_TO_NOTICE: Duration = Duration::from_secs(120);

/// One end of a TCP connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Flow {
    /// Both ends and all packets of the connection have this number.
    pub id: u64,
    /// For how long it has heard nothing; `None` while it waits for an acknowledgement.
    pub idle: Option<Duration>,
    /// After how much silence it sends a keepalive, if it ever does.
    pub probes_after: Option<Duration>,
}

/// The ends that a node has, each with the host of the other end.
pub type Flows = Vec<(Address, Flow)>;

/// How the engine finds the connections of a system.
pub struct FlowsOf<S: System> {
    /// Those of a node whose monotonic clock shows this time.
    pub node: fn(&S::Node, Time) -> Flows,
    /// The [number](Flow::id) of the connection to which a message belongs.
    pub message: fn(&S::Message) -> Option<u64>,
    /// What a message means for its connection.
    pub segment: fn(&S::Message) -> Option<Segment<'_>>,
    /// A message of the same connection that none of its ends has sent.
    pub forge: fn(&S::Message, Forged<'_>) -> Option<S::Message>,
}

/// A TCP segment, as a proxy sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Segment<'m> {
    /// A server accepts a connection at this port.
    Accepts(u16),
    /// Bytes, and their position in the stream.
    Data(u64, &'m [u8]),
    /// The sender ends its stream.
    Ends,
    Resets,
    Other,
}

/// What a proxy sends instead of passing a segment on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Forged<'b> {
    ResetToSender,
    ResetToReceiver,
    /// To the sender: an acknowledgement, with these bytes at this position of the other stream. Without bytes, that stream ends there.
    Answer(u64, &'b [u8]),
}

/// The parameters of the fault `bad-lookups`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LookupFault {
    /// The share of the questions that it hits.
    pub rate: Ratio,
    /// Their answers are this late.
    pub delay: Duration,
    /// Whether their answers say that the server has failed.
    pub fails: bool,
}

/// Counts the open connections of a node with another host.
pub struct ConnectionsOf<N>(pub fn(&N, crate::id::Address) -> usize);
