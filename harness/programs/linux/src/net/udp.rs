//! UDP sockets.

use std::collections::VecDeque;
use std::net::SocketAddrV4;

use super::packet::Body;
use super::{Errno, Network, Socket, State, options};

const LARGEST_DATAGRAM: usize = 65_507;
/// What a datagram takes in the receive buffer, in addition to its bytes.
const OVERHEAD: usize = 768;

#[derive(Clone, Debug, Default)]
pub(super) struct Datagrams {
    pub(super) peer: Option<SocketAddrV4>,
    /// The received datagrams with their senders.
    pub(super) queue: VecDeque<(SocketAddrV4, Vec<u8>)>,
    used: usize,
    /// Whether the program has shut down reading, and writing.
    pub(super) shut: [bool; 2],
}

impl Network {
    /// Sets or removes the only peer of a socket.
    pub(crate) fn connect_udp(&mut self, socket: Socket, to: Option<SocketAddrV4>) -> Result<(), Errno> {
        let mut peer = None;
        if let Some(to) = to {
            self.bind_if_needed(socket)?;
            let (local, remote) = self.wire.route(self.local_address(socket), to)?;
            (self.sockets[socket.0].local, peer) = (local, Some(remote));
        }
        if let State::Udp(datagrams) = &mut self.sockets[socket.0].state {
            datagrams.peer = peer;
        }
        Ok(())
    }

    pub(crate) fn send_datagram(
        &mut self,
        socket: Socket,
        to: Option<SocketAddrV4>,
        bytes: &[u8],
    ) -> Result<(), Errno> {
        self.bind_if_needed(socket)?;
        let to = to.or(self.peer_address(socket)).ok_or(Errno::EDESTADDRREQ)?;
        if to.port() == 0 {
            return Err(Errno::EINVAL);
        }
        if bytes.len() > LARGEST_DATAGRAM {
            return Err(Errno::EMSGSIZE);
        }
        let (from, to) = self.wire.route(self.local_address(socket), to)?;
        self.take_error(socket).map_or(Ok(()), Err)?;
        if matches!(&self.sockets[socket.0].state, State::Udp(datagrams) if datagrams.shut[1]) {
            return Err(Errno::EPIPE);
        }
        self.wire.send(from, to, Body::Datagram(bytes.to_vec()));
        self.deliver_local();
        Ok(())
    }

    /// The next datagram and its sender. It stays in the queue if `keeps` is true.
    pub(crate) fn next_datagram(
        &mut self,
        socket: Socket,
        keeps: bool,
    ) -> Result<(SocketAddrV4, Vec<u8>), Errno> {
        self.take_error(socket).map_or(Ok(()), Err)?;
        let State::Udp(datagrams) = &mut self.sockets[socket.0].state else { return Err(Errno::EINVAL) };
        if keeps {
            return datagrams.queue.front().cloned().ok_or(Errno::EAGAIN);
        }
        let datagram = datagrams.queue.pop_front().ok_or(Errno::EAGAIN)?;
        datagrams.used -= datagram.1.len() + OVERHEAD;
        Ok(datagram)
    }

    pub(super) fn receive_datagram(&mut self, from: SocketAddrV4, to: SocketAddrV4, bytes: Vec<u8>) {
        let wants =
            |state: &State| matches!(state, State::Udp(it) if it.peer.is_none_or(|peer| peer == from));
        let Some(socket) = self.receiver(from, to, &wants) else {
            return self.wire.send(to, from, Body::Unreachable);
        };
        let endpoint = &mut self.sockets[socket.0];
        if let State::Udp(datagrams) = &mut endpoint.state
            && datagrams.used < endpoint.options.value(options::RECEIVE_BUFFER) as usize
        {
            datagrams.used += bytes.len() + OVERHEAD;
            datagrams.queue.push_back((from, bytes));
            endpoint.edges.readable();
        }
    }

    /// Only a connected socket learns that its peer has no such port.
    pub(super) fn receive_unreachable(&mut self, from: SocketAddrV4, to: SocketAddrV4) {
        if let Some(socket) =
            self.receiver(from, to, &|state| matches!(state, State::Udp(it) if it.peer == Some(from)))
        {
            self.sockets[socket.0].error = Some(Errno::ECONNREFUSED);
            self.sockets[socket.0].edges.both();
        }
    }
}
