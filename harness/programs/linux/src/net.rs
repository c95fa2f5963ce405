//! The TCP and UDP of one host, over IPv4. Packets are values that the simulated network can lose, repeat and reorder.
//!
//! [`Network`] has no clock and does no I/O. A step calls [`Network::advance`], passes packets and calls of sockets, and ends with
//! [`Network::take_packets`].

mod connection;
mod options;
mod packet;
mod segments;
mod tcp;
mod udp;

use std::collections::{BTreeMap, VecDeque};
use std::net::{Ipv4Addr, SocketAddrV4};

pub use nix::errno::Errno;
use slab::Slab;
use stormglass_core::random::{CausalId, Draws, Purpose};
use stormglass_core::time::Time;

pub(crate) use options::Options;
pub use packet::Packet;

use crate::clock::Nanos;
use crate::readiness::{Edges, Readiness};
use connection::Connection;
use packet::Body;

/// The ports that Linux chooses for sockets that name none.
const EPHEMERAL: std::ops::RangeInclusive<u16> = 32_768..=60_999;
const UNBOUND: SocketAddrV4 = SocketAddrV4::new(Ipv4Addr::UNSPECIFIED, 0);

/// A socket of one [`Network`]. It is valid until it is closed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Socket(usize);

/// The sockets of one host. Built-in clients use it without any process.
#[derive(Clone, Debug)]
pub struct Network {
    sockets: Slab<Endpoint>,
    wire: Wire,
    draws: Draws,
    /// The socket of each connection, by the id that this host has drawn for it.
    connections: BTreeMap<u64, Socket>,
    /// Connections that have ended recently, oldest first.
    time_wait: VecDeque<tcp::TimeWait>,
}

#[derive(Clone, Debug)]
struct Endpoint {
    state: State,
    local: SocketAddrV4,
    options: Options,
    /// The error that the next call returns.
    error: Option<Errno>,
    edges: Edges,
    /// The program has seen how many bytes have arrived, so its next read gets them all.
    has_looked: bool,
}

#[derive(Clone, Debug)]
enum State {
    /// A TCP socket that has not begun to listen or connect.
    Fresh,
    Listening {
        queue: VecDeque<Socket>,
        backlog: usize,
    },
    Connected(Box<Connection>),
    Udp(udp::Datagrams),
}

/// The time, and the packets that the host has sent.
#[derive(Clone, Debug)]
struct Wire {
    address: Ipv4Addr,
    now: Nanos,
    outgoing: Vec<(Ipv4Addr, Packet)>,
    /// Packets to the host itself. They arrive before the call that has sent them returns.
    local: VecDeque<(SocketAddrV4, SocketAddrV4, Body)>,
}

impl Wire {
    fn is_local(&self, address: Ipv4Addr) -> bool {
        address == self.address || address.is_loopback()
    }

    fn send(&mut self, from: SocketAddrV4, to: SocketAddrV4, body: Body) {
        match self.is_local(*to.ip()) {
            true => self.local.push_back((from, to, body)),
            false => self.outgoing.push((*to.ip(), Packet { from: from.port(), to: to.port(), body })),
        }
    }

    /// Both ends of a route from a socket with the address `local`.
    fn route(&self, local: SocketAddrV4, to: SocketAddrV4) -> Result<(SocketAddrV4, SocketAddrV4), Errno> {
        let target = if to.ip().is_unspecified() { Ipv4Addr::LOCALHOST } else { *to.ip() };
        let source = match *local.ip() {
            _ if !target.is_loopback() && target.octets()[0] != self.address.octets()[0] => {
                return Err(Errno::ENETUNREACH);
            }
            own if own.is_loopback() && !self.is_local(target) => return Err(Errno::EINVAL),
            Ipv4Addr::UNSPECIFIED if target.is_loopback() => Ipv4Addr::LOCALHOST,
            Ipv4Addr::UNSPECIFIED => self.address,
            own => own,
        };
        Ok((SocketAddrV4::new(source, local.port()), SocketAddrV4::new(target, to.port())))
    }
}

impl Network {
    pub(crate) fn listening_ports(&self) -> Vec<u16> {
        let listeners = self.sockets.iter().filter(|(_, it)| matches!(it.state, State::Listening { .. }));
        listeners.map(|(_, listener)| listener.local.port()).collect()
    }

    /// A host without sockets. It reaches the addresses that have the same first number as its own.
    #[must_use]
    pub fn new(address: Ipv4Addr) -> Network {
        Network {
            sockets: Slab::new(),
            wire: Wire { address, now: 0, outgoing: Vec::new(), local: VecDeque::new() },
            draws: Draws::new(CausalId::from_u64(address.to_bits().into()), Purpose::Node),
            connections: BTreeMap::new(),
            time_wait: VecDeque::new(),
        }
    }

    /// Begins a step: sets the monotonic clock and the random numbers, and fires timers.
    pub fn advance(&mut self, now: Time, draws: Draws) {
        self.draws = draws;
        self.wire.now = self.wire.now.max(now.as_nanos() as Nanos);
        self.fire_timers();
        self.deliver_local();
    }

    /// A packet arrives.
    pub fn receive(&mut self, from: Ipv4Addr, packet: Packet) {
        let to = SocketAddrV4::new(self.wire.address, packet.to);
        self.deliver(SocketAddrV4::new(from, packet.from), to, packet.body);
    }

    /// Sets whether the program has seen how many bytes have arrived, and returns what held before.
    pub(crate) fn replace_has_looked(&mut self, socket: Socket, has_looked: bool) -> bool {
        std::mem::replace(&mut self.sockets[socket.0].has_looked, has_looked)
    }

    pub(crate) fn edges_mut(&mut self, socket: Socket) -> &mut Edges {
        &mut self.sockets[socket.0].edges
    }

    /// Ends a step, and returns the packets to send.
    pub fn take_packets(&mut self) -> Vec<(Ipv4Addr, Packet)> {
        for (_, endpoint) in &mut self.sockets {
            if let State::Connected(connection) = &mut endpoint.state {
                connection.acknowledge(&mut self.wire);
            }
        }
        std::mem::take(&mut self.wire.outgoing)
    }

    /// When [`Network::advance`] must be called again.
    #[must_use]
    pub fn next_timer(&self) -> Option<Time> {
        let timers = self.sockets.iter().filter_map(|(_, endpoint)| match &endpoint.state {
            State::Connected(connection) => connection.next_timer(&endpoint.options),
            _ => None,
        });
        timers.min().map(|at| Time::from_nanos(at as u64))
    }

    /// Closes a socket. A connection still sends what was written to it.
    pub fn close(&mut self, socket: Socket) {
        match &self.sockets[socket.0].state {
            State::Connected(_) => self.close_connection(socket),
            State::Listening { .. } => {
                self.stop_listening(socket);
                self.sockets.remove(socket.0);
            }
            State::Fresh | State::Udp(_) => drop(self.sockets.remove(socket.0)),
        }
        self.deliver_local();
    }

    pub(crate) fn open_tcp(&mut self) -> Socket {
        self.open(State::Fresh)
    }

    pub(crate) fn open_udp(&mut self) -> Socket {
        self.open(State::Udp(udp::Datagrams::default()))
    }

    fn open(&mut self, state: State) -> Socket {
        let (options, edges) = (Options::default(), Edges::default());
        Socket(self.sockets.insert(Endpoint {
            state,
            local: UNBOUND,
            options,
            error: None,
            edges,
            has_looked: false,
        }))
    }

    /// Whether a packet waits to leave the host.
    pub(crate) fn has_packets(&self) -> bool {
        !self.wire.outgoing.is_empty()
    }

    pub(crate) fn is_udp(&self, socket: Socket) -> bool {
        matches!(self.sockets[socket.0].state, State::Udp(_))
    }

    pub(crate) fn is_listening(&self, socket: Socket) -> bool {
        matches!(self.sockets[socket.0].state, State::Listening { .. })
    }

    pub(crate) fn options(&mut self, socket: Socket) -> &mut Options {
        &mut self.sockets[socket.0].options
    }

    pub(crate) fn take_error(&mut self, socket: Socket) -> Option<Errno> {
        self.sockets[socket.0].error.take()
    }

    pub(crate) fn set_error(&mut self, socket: Socket, error: Errno) {
        self.sockets[socket.0].error = Some(error);
    }

    pub(crate) fn local_address(&self, socket: Socket) -> SocketAddrV4 {
        self.sockets[socket.0].local
    }

    pub(crate) fn peer_address(&self, socket: Socket) -> Option<SocketAddrV4> {
        match &self.sockets[socket.0].state {
            State::Connected(connection) if connection.is_open() => Some(connection.remote),
            State::Udp(datagrams) => datagrams.peer,
            _ => None,
        }
    }

    /// The bytes that a read would return, and those that the peer has not acknowledged.
    pub(crate) fn queued(&self, socket: Socket) -> (usize, usize) {
        match &self.sockets[socket.0].state {
            State::Connected(connection) => (connection.incoming.len(), connection.outgoing.len()),
            State::Udp(datagrams) => (datagrams.queue.front().map_or(0, |(_, bytes)| bytes.len()), 0),
            _ => (0, 0),
        }
    }

    pub(crate) fn readiness(&self, socket: Socket) -> Readiness {
        let endpoint = &self.sockets[socket.0];
        let readiness = Readiness::new(endpoint.edges).with(libc::POLLERR, endpoint.error.is_some());
        match &endpoint.state {
            State::Fresh => readiness.with(libc::POLLOUT | libc::POLLHUP, true),
            State::Listening { queue, .. } => readiness.with(libc::POLLIN, !queue.is_empty()),
            State::Connected(connection) => connection.readiness(readiness, &endpoint.options),
            State::Udp(datagrams) => readiness
                .with(libc::POLLOUT, true)
                .with(libc::POLLIN, !datagrams.queue.is_empty())
                .with(libc::POLLIN | libc::POLLRDHUP, datagrams.shut[0])
                .with(libc::POLLHUP, datagrams.shut == [true; 2]),
        }
    }

    /// Gives a socket an address. For the port 0 it gets a free one.
    pub(crate) fn bind(&mut self, socket: Socket, mut address: SocketAddrV4) -> Result<(), Errno> {
        if !address.ip().is_unspecified() && !self.wire.is_local(*address.ip()) {
            return Err(Errno::EADDRNOTAVAIL);
        }
        if self.sockets[socket.0].local.port() != 0 {
            return Err(Errno::EINVAL);
        }
        match address.port() {
            0 => address.set_port(self.free_port()?),
            _ if self.is_taken(socket, address) => return Err(Errno::EADDRINUSE),
            _ => {}
        }
        self.sockets[socket.0].local = address;
        Ok(())
    }

    fn bind_if_needed(&mut self, socket: Socket) -> Result<(), Errno> {
        if self.sockets[socket.0].local.port() == 0 { self.bind(socket, UNBOUND) } else { Ok(()) }
    }

    fn free_port(&mut self) -> Result<u16, Errno> {
        let first = self.draws.between((*EPHEMERAL.start()).into(), (*EPHEMERAL.end()).into()) as u16;
        let mut ports = (first..=*EPHEMERAL.end()).chain(*EPHEMERAL.start()..first);
        let is_free = |port: &u16| self.sockets.iter().all(|(_, other)| other.local.port() != *port);
        ports.find(is_free).ok_or(Errno::EADDRNOTAVAIL)
    }

    /// Whether another socket, or a connection that has just ended, keeps this socket from an address.
    fn is_taken(&self, socket: Socket, address: SocketAddrV4) -> bool {
        let (options, is_udp) = (&self.sockets[socket.0].options, self.is_udp(socket));
        let conflicts = |local: SocketAddrV4, other: &Options, listens: bool| {
            let shared = |option| options.is_on(option) && other.is_on(option);
            let overlaps = accepts(local, address) || accepts(address, local);
            overlaps && !shared(options::REUSE_PORT) && (listens || !shared(options::REUSE_ADDRESS))
        };
        let others = self.sockets.iter().map(|(index, other)| (Socket(index), other));
        let mut others = others.filter(|&(id, _)| id != socket && self.is_udp(id) == is_udp);
        others.any(|(id, other)| conflicts(other.local, &other.options, self.is_listening(id)))
            || !is_udp && self.time_wait.iter().any(|ended| conflicts(ended.local, &ended.options, false))
    }

    /// The socket that gets a new connection or a datagram. Equally exact addresses share them by the port of the sender.
    fn receiver(
        &self,
        from: SocketAddrV4,
        to: SocketAddrV4,
        wants: &dyn Fn(&State) -> bool,
    ) -> Option<Socket> {
        let matching = self.sockets.iter().filter(|(_, it)| accepts(it.local, to) && wants(&it.state));
        let (exact, any): (Vec<_>, Vec<_>) = matching.partition(|(_, it)| it.local == to);
        let best = if exact.is_empty() { any } else { exact };
        Some(Socket(best[usize::from(from.port()).checked_rem(best.len())?].0))
    }

    fn deliver(&mut self, from: SocketAddrV4, to: SocketAddrV4, body: Body) {
        match body {
            Body::Segment(segment) => self.receive_segment(from, to, segment),
            Body::Datagram(bytes) => self.receive_datagram(from, to, bytes),
            Body::Unreachable => self.receive_unreachable(from, to),
        }
    }

    fn deliver_local(&mut self) {
        while let Some((from, to, body)) = self.wire.local.pop_front() {
            self.deliver(from, to, body);
        }
    }
}

/// Whether a socket with the address `local` gets packets for `to`.
fn accepts(local: SocketAddrV4, to: SocketAddrV4) -> bool {
    local.port() == to.port() && (local.ip().is_unspecified() || local.ip() == to.ip())
}
