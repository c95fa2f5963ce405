//! Applies the plan's network to the TCP segments and datagrams of applications.
//!
//! ```text
//!  a host writes ──▶ turmoil's link, on hold ──deliver_due──▶ Packet { arrives, retry, held } ──deliver──▶ turmoil, at the next tick
//!                                                   └── byte_fate: latency, loss, partitions, regions of the plan
//! ```
//!
//! turmoil never retransmits, so a lost segment would block its connection forever. Here a lost segment is sent again after a timeout
//! that doubles each time, as in TCP ([RFC 6298]). turmoil keeps the order of segments for the receiver. Lost datagrams stay lost.
//!
//! turmoil completes a handshake without a reply message, so the first segment takes a full round trip. A crashed host is silent, like a
//! machine without power: it retransmits nothing, and its connections break when a peer writes to them after the restart.
//!
//! [RFC 6298]: https://www.rfc-editor.org/rfc/rfc6298

use std::collections::{BTreeMap, VecDeque};
use std::net::IpAddr;

use stormglass_core::random::CausalId;
use stormglass_core::time::{Duration, Time};
use stormglass_core::trace::{self, DropReason};
use stormglass_engine_driver::ByteFate;
use stormglass_plan::engine::Tracing;
use turmoil::{LinksIter, Protocol, Segment, SentRef};

use crate::packet_text::describe;

/// How long a sender waits for an acknowledgement before it sends a segment again. Doubles after every attempt.
const INITIAL_RETRY: Duration = Duration::from_millis(200);
/// The same for a handshake, when the round trip time is not known yet.
const HANDSHAKE_RETRY: Duration = Duration::from_secs(1);
/// The maximum time between two attempts.
const MAX_RETRY: Duration = Duration::from_millis(3_200);
/// The size of the headers of a segment or datagram, in bytes.
const HEADERS: u64 = 40;

/// Access to the hosts and to the plan's network.
pub(crate) trait NetworkView {
    /// The index of the host with this address.
    fn host(&self, address: IpAddr) -> usize;
    /// Whether the host is down.
    fn is_gone(&self, host: usize) -> bool;
    /// How often the host has crashed.
    fn crash_count(&self, host: usize) -> u64;
    /// What the network does to this number of bytes, sent now.
    fn byte_fate(&self, from: usize, to: usize, bytes: u64) -> ByteFate;
    /// Whether the fault with this index still holds messages back.
    fn is_fault_active(&self, fault: usize) -> bool;
    /// Whether a fault blocks all traffic from one host to another.
    fn is_cut(&self, from: usize, to: usize) -> bool;
    /// Adds an event of a packet to the trace.
    fn record(&self, kind: trace::Kind, host: usize, peer: usize, id: CausalId, text: &str);
    /// Adds the loss of a packet to the trace.
    fn record_drop(&self, from: usize, to: usize, id: CausalId, why: DropReason);
}

/// All packets in flight, by link, in turmoil's order.
pub(crate) struct PacketQueues {
    links: BTreeMap<(IpAddr, IpAddr), VecDeque<Packet>>,
    /// The number of packets so far; `None` if they are not traced.
    traced: Option<u64>,
}

struct Packet {
    from: usize,
    to: usize,
    kind: Kind,
    bytes: u64,
    /// How often the sender had crashed when it sent the packet.
    sender_boot: u64,
    /// The time until the next attempt if the packet is lost.
    retry_after: Duration,
    state: State,
    /// The id of the latest attempt and the text, if packets are traced.
    traced: Option<(CausalId, String)>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Handshake,
    Segment,
    Datagram,
}

#[derive(Clone, Copy)]
enum State {
    Arrives(Time),
    Retry(Time),
    Held(usize),
    Lost,
    Delivered,
}

impl PacketQueues {
    pub(crate) fn new(tracing: Tracing) -> PacketQueues {
        let traced = matches!(tracing, Tracing::On | Tracing::Before(_)).then_some(0);
        PacketQueues { links: BTreeMap::new(), traced }
    }

    /// Processes all packets in flight, and lets turmoil deliver those that have arrived.
    pub(crate) fn deliver_due(&mut self, links: LinksIter<'_>, now: Time, network: &impl NetworkView) {
        for link in links {
            let queue = self.links.entry(link.pair()).or_default();
            // At each tick turmoil removes the delivered packets and keeps the others in order.
            queue.retain(|packet| !matches!(packet.state, State::Delivered));
            let mut known = queue.len();
            for (index, sent) in link.enumerate() {
                if index == queue.len() {
                    self.traced = self.traced.map(|count| count + 1);
                    queue.push_back(Packet::new(&sent, self.traced.map(CausalId::from_u64), now, network));
                }
                known = known.saturating_sub(1);
                if queue[index].arrives(now, network) {
                    queue[index].state = State::Delivered;
                    queue[index].record_arrival(network);
                    sent.deliver();
                }
            }
            assert_eq!(known, 0, "turmoil removed packets that were not delivered");
        }
    }
}

impl Packet {
    fn new(sent: &SentRef<'_>, id: Option<CausalId>, now: Time, network: &impl NetworkView) -> Packet {
        let (from, to) = (network.host(sent.pair().0.ip()), network.host(sent.pair().1.ip()));
        let traced = id.map(|id| (id, describe(sent.pair(), sent.protocol())));
        let (kind, bytes) = match sent.protocol() {
            Protocol::Tcp(Segment::Syn(_)) => (Kind::Handshake, 0),
            Protocol::Tcp(Segment::Data(_, bytes)) => (Kind::Segment, bytes.len()),
            Protocol::Tcp(Segment::Fin(_) | Segment::Rst) => (Kind::Segment, 0),
            Protocol::Udp(datagram) => (Kind::Datagram, datagram.0.len()),
        };
        let retry_after = if kind == Kind::Handshake { HANDSHAKE_RETRY } else { INITIAL_RETRY };
        let (bytes, sender_boot) = (bytes as u64 + HEADERS, network.crash_count(from));
        let mut packet =
            Packet { from, to, kind, bytes, sender_boot, retry_after, state: State::Lost, traced };
        // The host has crashed, but its tasks have not been stopped yet: nothing that they send leaves the host.
        if !network.is_gone(from) {
            packet.send(now, network);
        }
        packet
    }

    /// Sends the packet now: the plan's network decides its fate.
    fn send(&mut self, now: Time, network: &impl NetworkView) {
        if let Some((id, text)) = &mut self.traced {
            *id = id.child(0);
            network.record(trace::Kind::Send, self.from, self.to, *id, text);
        }
        let there = network.byte_fate(self.from, self.to, self.bytes);
        let back = (self.kind == Kind::Handshake).then(|| network.byte_fate(self.to, self.from, HEADERS));
        self.state = match (delay_of(there), back.map_or(Ok(Duration::ZERO), delay_of)) {
            (Ok(there), Ok(back)) => State::Arrives(now + there + back),
            (Err(Some(fault)), _) | (_, Err(Some(fault))) => State::Held(fault),
            _ if network.is_cut(self.from, self.to) => self.after_loss(now, DropReason::LinkCut, network),
            (Ok(_), _) => self.after_loss(now, DropReason::HandshakeUnanswered, network),
            _ => self.after_loss(now, DropReason::Random, network),
        };
    }

    /// A lost datagram stays lost. TCP sends a lost segment again, each time after a longer delay.
    fn after_loss(&mut self, now: Time, why: DropReason, network: &impl NetworkView) -> State {
        if let Some((id, _)) = self.traced {
            network.record_drop(self.from, self.to, id, why);
        }
        if self.kind == Kind::Datagram {
            return State::Lost;
        }
        let retry_at = now + self.retry_after;
        self.retry_after = (self.retry_after + self.retry_after).min(MAX_RETRY);
        State::Retry(retry_at)
    }

    fn record_arrival(&self, network: &impl NetworkView) {
        if let Some((id, text)) = &self.traced {
            network.record(trace::Kind::Deliver, self.to, self.from, *id, text);
        }
    }

    /// Updates the state to the current time. Returns whether the packet has arrived.
    fn arrives(&mut self, now: Time, network: &impl NetworkView) -> bool {
        match self.state {
            State::Retry(at) if at <= now => {
                if self.sender_boot == network.crash_count(self.from) {
                    self.send(now, network);
                } else {
                    self.state = State::Lost;
                }
            }
            State::Held(fault) if !network.is_fault_active(fault) => self.state = State::Arrives(now),
            _ => {}
        }
        match self.state {
            // The receiver is down.
            State::Arrives(at) if at <= now && network.is_gone(self.to) => {
                self.state = self.after_loss(now, DropReason::ReceiverDown, network);
                false
            }
            State::Arrives(at) => at <= now,
            State::Retry(_) | State::Held(_) | State::Lost | State::Delivered => false,
        }
    }
}

/// The delay until arrival. Otherwise the fault that holds the packet back, if there is one.
fn delay_of(fate: ByteFate) -> Result<Duration, Option<usize>> {
    match fate {
        ByteFate::After(delay) => Ok(delay),
        ByteFate::Twice(one, other) => Ok(one.min(other)),
        ByteFate::Held(fault) => Err(Some(fault)),
        ByteFate::Lost => Err(None),
    }
}
