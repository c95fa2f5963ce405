//! Which socket has which address and port.

use std::net::SocketAddr;

use super::options::{self, Options};
use super::{Errno, Network, Socket, State, unbound};

impl Network {
    /// Gives a socket an address. For the port 0 it gets a free one. With `is_free`, the host need not have the address.
    pub(crate) fn bind(
        &mut self,
        socket: Socket,
        mut address: SocketAddr,
        is_free: bool,
    ) -> Result<(), Errno> {
        let (endpoint, ip) = (&self.sockets[socket.0], address.ip());
        if ip.is_ipv4() && endpoint.is_ipv6 && endpoint.options.is_on(options::ONLY_IPV6) {
            return Err(Errno::EINVAL);
        }
        let is_free = is_free || options::FREE_BIND.iter().any(|&option| endpoint.options.is_on(option));
        if !(is_free || ip.is_unspecified() || self.wire.is_local(ip) || self.wire.is_for_many(ip)) {
            return Err(Errno::EADDRNOTAVAIL);
        }
        if endpoint.local.port() != 0 {
            return Err(Errno::EINVAL);
        }
        match address.port() {
            _ if self.kind(socket) == libc::SOCK_RAW => address.set_port(0),
            0 => address.set_port(self.free_port()?),
            _ if self.is_taken(socket, address) => return Err(Errno::EADDRINUSE),
            _ => {}
        }
        self.sockets[socket.0].local = address;
        Ok(())
    }

    pub(super) fn bind_if_needed(&mut self, socket: Socket) -> Result<(), Errno> {
        match self.sockets[socket.0].local {
            local if local.port() == 0 => self.bind(socket, local, true),
            _ => Ok(()),
        }
    }

    /// The address with which a socket sends to another one. It may have no IP address yet.
    pub(super) fn local_for(&self, socket: Socket, to: SocketAddr) -> Result<SocketAddr, Errno> {
        let endpoint = &self.sockets[socket.0];
        let local = endpoint.local;
        match (local.is_ipv6(), to.is_ipv6()) {
            (true, false) if endpoint.options.is_on(options::ONLY_IPV6) => Err(Errno::ENETUNREACH),
            (true, false) if local.ip().is_unspecified() => Ok((unbound(false).ip(), local.port()).into()),
            (true, false) => Err(Errno::ENETUNREACH),
            (false, true) => Err(Errno::EAFNOSUPPORT),
            _ => Ok(local),
        }
    }

    fn free_port(&mut self) -> Result<u16, Errno> {
        let (lowest, highest) = self.wire.sysctls.ports().into_inner();
        let first = self.draws.between(lowest.into(), highest.into()) as u16;
        let mut ports = (first..=highest).chain(lowest..first);
        let is_free = |port: &u16| self.sockets.iter().all(|(_, other)| other.local.port() != *port);
        // A host with very many connections that have just ended uses their ports again.
        let is_unused =
            |port: &u16| is_free(port) && self.time_wait.iter().all(|it| it.local.port() != *port);
        ports.clone().take(64).find(is_unused).or_else(|| ports.find(is_free)).ok_or(Errno::EADDRNOTAVAIL)
    }

    /// Whether another socket, or a connection that has just ended, keeps this socket from an address.
    pub(super) fn is_taken(&self, socket: Socket, address: SocketAddr) -> bool {
        let (options, kind) = (&self.sockets[socket.0].options, self.kind(socket));
        let conflicts = |local: SocketAddr, other: &Options, listens: bool| {
            let shared = |option| options.is_on(option) && other.is_on(option);
            let overlaps = accepts(local, other, address) || accepts(address, options, local);
            overlaps && !shared(options::REUSE_PORT) && (listens || !shared(options::REUSE_ADDRESS))
        };
        let others = self.sockets.iter().map(|(index, other)| (Socket(index), other));
        let mut others = others.filter(|&(id, _)| id != socket && self.kind(id) == kind);
        others.any(|(id, other)| conflicts(other.local, &other.options, self.is_listening(id)))
            || kind == libc::SOCK_STREAM
                && self.time_wait.iter().any(|it| conflicts(it.local, &it.options, false))
    }

    /// The sockets whose address and state fit a packet for `to`.
    pub(super) fn receivers(&self, to: SocketAddr, wants: &dyn Fn(&State) -> bool) -> Vec<Socket> {
        let matching =
            self.sockets.iter().filter(|(_, it)| accepts(it.local, &it.options, to) && wants(&it.state));
        matching.map(|(index, _)| Socket(index)).collect()
    }

    /// The one that gets a new connection or a datagram. Equally exact ones share them by the port of the sender.
    pub(super) fn receiver(
        &self,
        from: SocketAddr,
        to: SocketAddr,
        wants: &dyn Fn(&State) -> bool,
    ) -> Option<Socket> {
        let exactness = |&socket: &Socket| {
            let local = self.local_address(socket);
            (self.peer_address(socket).is_some(), local == to, local.is_ipv6() == to.is_ipv6())
        };
        let mut best = self.receivers(to, wants);
        let most = best.iter().map(exactness).max()?;
        best.retain(|socket| exactness(socket) == most);
        Some(best[usize::from(from.port()) % best.len()])
    }
}

/// Whether a socket with the address `local` gets packets for `to`.
fn accepts(local: SocketAddr, options: &Options, to: SocketAddr) -> bool {
    let has_family =
        || local.is_ipv6() == to.is_ipv6() || local.is_ipv6() && !options.is_on(options::ONLY_IPV6);
    local.port() == to.port() && (local.ip() == to.ip() || local.ip().is_unspecified() && has_family())
}
