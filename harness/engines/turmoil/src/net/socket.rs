//! A TCP socket before it listens or connects.

use std::io::{self, ErrorKind};
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use super::waiters::{at_once, lock};
use super::{TcpListener, TcpStream};

/// A TCP socket that does not listen and is not connected yet.
#[derive(Debug)]
pub struct TcpSocket {
    /// Holds the port, and says whether the caller has chosen it.
    bound: Mutex<Option<(TcpListener, bool)>>,
    reuseaddr: AtomicBool,
    nodelay: AtomicBool,
}

impl TcpSocket {
    /// A socket for IPv4.
    pub fn new_v4() -> io::Result<TcpSocket> {
        Ok(TcpSocket { bound: Mutex::default(), reuseaddr: false.into(), nodelay: false.into() })
    }

    /// Always fails, as on a machine without IPv6.
    pub fn new_v6() -> io::Result<TcpSocket> {
        Err(io::Error::new(ErrorKind::Unsupported, "simulated hosts have only IPv4 addresses"))
    }

    /// Binds a port, as [`TcpListener::bind`] does.
    pub fn bind(&self, address: SocketAddr) -> io::Result<()> {
        let mut bound = lock(&self.bound);
        if bound.is_some() {
            return Err(io::Error::new(ErrorKind::InvalidInput, "the socket is already bound"));
        }
        *bound = Some((at_once(TcpListener::bind(address))?, address.port() != 0));
        Ok(())
    }

    /// The local address.
    pub fn local_addr(&self) -> io::Result<SocketAddr> {
        lock(&self.bound)
            .as_ref()
            .map_or(Ok((Ipv4Addr::UNSPECIFIED, 0).into()), |(bound, _)| bound.local_addr())
    }

    /// Listens for connections. Up to 1,024 can wait, whatever the backlog.
    pub fn listen(self, _backlog: u32) -> io::Result<TcpListener> {
        match lock(&self.bound).take() {
            Some((listener, _)) => Ok(listener),
            None => at_once(TcpListener::bind((Ipv4Addr::UNSPECIFIED, 0))),
        }
    }

    /// Connects to a server from a new port. Fails if the socket was bound to another port than 0.
    pub async fn connect(self, address: SocketAddr) -> io::Result<TcpStream> {
        if lock(&self.bound).take().is_some_and(|(_, is_chosen)| is_chosen) {
            let why = "a simulated connection cannot choose its local port; bind port 0";
            return Err(io::Error::new(ErrorKind::Unsupported, why));
        }
        let stream = TcpStream::connect(address).await?;
        stream.set_nodelay(self.nodelay()?)?;
        Ok(stream)
    }

    /// The value of `SO_REUSEADDR`.
    pub fn reuseaddr(&self) -> io::Result<bool> {
        Ok(self.reuseaddr.load(Relaxed))
    }

    /// Sets `SO_REUSEADDR`. With either value, a port is free as soon as its listener is dropped.
    pub fn set_reuseaddr(&self, reuseaddr: bool) -> io::Result<()> {
        self.reuseaddr.store(reuseaddr, Relaxed);
        Ok(())
    }

    /// The value of `TCP_NODELAY`.
    pub fn nodelay(&self) -> io::Result<bool> {
        Ok(self.nodelay.load(Relaxed))
    }

    /// See [`TcpStream::set_nodelay`].
    pub fn set_nodelay(&self, nodelay: bool) -> io::Result<()> {
        self.nodelay.store(nodelay, Relaxed);
        Ok(())
    }
}
