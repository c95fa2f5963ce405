//! What the engine and hosts with an operating system tell each other about connections and lookups.

use crate::id::Address;
use crate::random::Ratio;
use crate::time::Duration;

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
