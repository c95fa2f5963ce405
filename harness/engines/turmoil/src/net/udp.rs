//! Datagrams.

use std::fmt;
use std::future::poll_fn;
use std::io::{self, ErrorKind};
use std::net::{Ipv4Addr, SocketAddr};
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, ready};

use bytes::BufMut;
use tokio::io::{Interest, ReadBuf, Ready};

use super::ToSocketAddrs;
use super::address::{bindable, destination, resolve};
use super::ttl::Ttl;
use super::waiters::{Waiters, lock, or_would_block};

/// The most bytes in a datagram over IPv4.
const MAX_PAYLOAD: usize = 65_507;

/// A UDP socket of the calling host. The plan's network delays, reorders and loses its datagrams.
pub struct UdpSocket {
    socket: Arc<turmoil::net::UdpSocket>,
    address: SocketAddr,
    peer: Mutex<Option<SocketAddr>>,
    next: Mutex<Next>,
    readers: Arc<Waiters>,
    ttl: Ttl,
}

/// The next datagram. turmoil's socket can neither peek nor be polled.
enum Next {
    Awaited(Pin<Box<dyn Future<Output = io::Result<Next>> + Send>>),
    Arrived(Vec<u8>, SocketAddr),
}

#[derive(Clone, Copy, PartialEq)]
enum Access {
    Peek,
    Take,
}

impl UdpSocket {
    /// Binds a port. Fails if it is in use, or the address does not belong to the host.
    pub async fn bind<A: ToSocketAddrs>(address: A) -> io::Result<UdpSocket> {
        let mut address = resolve(address)?;
        let socket = Arc::new(turmoil::net::UdpSocket::bind(bindable(address)?).await?);
        address.set_port(socket.local_addr()?.port());
        let (peer, readers, ttl) = Default::default();
        Ok(UdpSocket { next: Mutex::new(Next::of(socket.clone())), socket, address, peer, readers, ttl })
    }

    /// Sets the peer to which `send` sends. Datagrams of other senders are dropped.
    pub async fn connect<A: ToSocketAddrs>(&self, address: A) -> io::Result<()> {
        let peer = destination(address)?;
        *lock(&self.peer) = Some(peer);
        self.socket.connect(peer).await
    }

    /// The local address.
    pub fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.address)
    }

    /// The address of the peer. Fails if the socket is not connected.
    pub fn peer_addr(&self) -> io::Result<SocketAddr> {
        lock(&self.peer).ok_or_else(|| ErrorKind::NotConnected.into())
    }

    /// Sends a datagram.
    pub async fn send_to<A: ToSocketAddrs>(&self, bytes: &[u8], target: A) -> io::Result<usize> {
        self.try_send_to(bytes, resolve(target)?)
    }

    /// Sends a datagram to the peer.
    pub async fn send(&self, bytes: &[u8]) -> io::Result<usize> {
        self.try_send(bytes)
    }

    /// Sends a datagram. Sending never has to wait.
    pub fn try_send_to(&self, bytes: &[u8], target: SocketAddr) -> io::Result<usize> {
        if bytes.len() > MAX_PAYLOAD {
            return Err(io::Error::other(format!(
                "a datagram has at most {MAX_PAYLOAD} bytes, not {}",
                bytes.len()
            )));
        }
        self.socket.try_send_to(bytes, destination(target)?)
    }

    /// Sends a datagram to the peer.
    pub fn try_send(&self, bytes: &[u8]) -> io::Result<usize> {
        self.try_send_to(bytes, self.peer_addr().map_err(io::Error::other)?)
    }

    /// Polls for [`send_to`](UdpSocket::send_to).
    pub fn poll_send_to(
        &self,
        _: &mut Context<'_>,
        bytes: &[u8],
        target: SocketAddr,
    ) -> Poll<io::Result<usize>> {
        Poll::Ready(self.try_send_to(bytes, target))
    }

    /// Polls for [`send`](UdpSocket::send).
    pub fn poll_send(&self, _: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Poll::Ready(self.try_send(bytes))
    }

    /// Waits for a datagram, and returns its length and sender. Bytes that do not fit are dropped.
    pub async fn recv_from(&self, buffer: &mut [u8]) -> io::Result<(usize, SocketAddr)> {
        poll_fn(|cx| self.readers.wait(cx, self.receive(buffer, Access::Take))).await
    }

    /// As [`recv_from`](UdpSocket::recv_from), without the sender.
    pub async fn recv(&self, buffer: &mut [u8]) -> io::Result<usize> {
        Ok(self.recv_from(buffer).await?.0)
    }

    /// As [`recv_from`](UdpSocket::recv_from), and advances the buffer.
    pub async fn recv_buf_from<B: BufMut>(&self, buffer: &mut B) -> io::Result<(usize, SocketAddr)> {
        self.readable().await?;
        self.try_recv_buf_from(buffer)
    }

    /// As [`recv`](UdpSocket::recv), and advances the buffer.
    pub async fn recv_buf<B: BufMut>(&self, buffer: &mut B) -> io::Result<usize> {
        Ok(self.recv_buf_from(buffer).await?.0)
    }

    /// Receives a datagram that has arrived, or fails with `WouldBlock`.
    pub fn try_recv_from(&self, buffer: &mut [u8]) -> io::Result<(usize, SocketAddr)> {
        or_would_block(self.receive(buffer, Access::Take))
    }

    /// As [`try_recv_from`](UdpSocket::try_recv_from), without the sender.
    pub fn try_recv(&self, buffer: &mut [u8]) -> io::Result<usize> {
        Ok(self.try_recv_from(buffer)?.0)
    }

    /// As [`try_recv_from`](UdpSocket::try_recv_from), and advances the buffer.
    pub fn try_recv_buf_from<B: BufMut>(&self, buffer: &mut B) -> io::Result<(usize, SocketAddr)> {
        let mut bytes = vec![0; buffer.chunk_mut().len()];
        self.try_recv_from(&mut bytes).inspect(|&(length, _)| buffer.put_slice(&bytes[..length]))
    }

    /// As [`try_recv`](UdpSocket::try_recv), and advances the buffer.
    pub fn try_recv_buf<B: BufMut>(&self, buffer: &mut B) -> io::Result<usize> {
        Ok(self.try_recv_buf_from(buffer)?.0)
    }

    /// Polls for [`recv_from`](UdpSocket::recv_from).
    pub fn poll_recv_from(
        &self,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<SocketAddr>> {
        self.readers.set_poller(cx);
        let (length, sender) = ready!(self.receive(buffer.initialize_unfilled(), Access::Take))?;
        buffer.advance(length);
        Poll::Ready(Ok(sender))
    }

    /// Polls for [`recv`](UdpSocket::recv).
    pub fn poll_recv(&self, cx: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        self.poll_recv_from(cx, buffer).map_ok(drop)
    }

    /// As [`recv_from`](UdpSocket::recv_from), without removing the datagram.
    pub async fn peek_from(&self, buffer: &mut [u8]) -> io::Result<(usize, SocketAddr)> {
        poll_fn(|cx| self.readers.wait(cx, self.receive(buffer, Access::Peek))).await
    }

    /// As [`recv`](UdpSocket::recv), without removing the datagram.
    pub async fn peek(&self, buffer: &mut [u8]) -> io::Result<usize> {
        Ok(self.peek_from(buffer).await?.0)
    }

    /// Waits for a datagram, and returns its sender without removing it.
    pub async fn peek_sender(&self) -> io::Result<SocketAddr> {
        Ok(self.peek_from(&mut []).await?.1)
    }

    /// As [`try_recv_from`](UdpSocket::try_recv_from), without removing the datagram.
    pub fn try_peek_from(&self, buffer: &mut [u8]) -> io::Result<(usize, SocketAddr)> {
        or_would_block(self.receive(buffer, Access::Peek))
    }

    /// Waits until the socket is ready for one of these operations.
    pub async fn ready(&self, interest: Interest) -> io::Result<Ready> {
        poll_fn(|cx| {
            let mut ready = if interest.is_writable() { Ready::WRITABLE } else { Ready::EMPTY };
            if interest.is_readable() && self.readers.wait(cx, self.receive(&mut [], Access::Peek)).is_ready()
            {
                ready |= Ready::READABLE;
            }
            if ready.is_empty() { Poll::Pending } else { Poll::Ready(Ok(ready)) }
        })
        .await
    }

    /// Waits for a datagram.
    pub async fn readable(&self) -> io::Result<()> {
        self.ready(Interest::READABLE).await.map(drop)
    }

    /// Returns at once.
    pub async fn writable(&self) -> io::Result<()> {
        Ok(())
    }

    /// Polls for [`readable`](UdpSocket::readable).
    pub fn poll_recv_ready(&self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.readers.set_poller(cx);
        self.receive(&mut [], Access::Peek).map_ok(drop)
    }

    /// Polls for [`writable`](UdpSocket::writable).
    pub fn poll_send_ready(&self, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    /// Whether the socket may send to 255.255.255.255, which reaches all hosts.
    pub fn broadcast(&self) -> io::Result<bool> {
        self.socket.broadcast()
    }

    /// Allows or forbids broadcasts.
    pub fn set_broadcast(&self, on: bool) -> io::Result<()> {
        self.socket.set_broadcast(on)
    }

    /// Joins a multicast group.
    pub fn join_multicast_v4(&self, group: Ipv4Addr, interface: Ipv4Addr) -> io::Result<()> {
        bindable((interface, 0).into())?;
        self.socket.join_multicast_v4(group, Ipv4Addr::UNSPECIFIED)
    }

    /// Leaves a multicast group.
    pub fn leave_multicast_v4(&self, group: Ipv4Addr, interface: Ipv4Addr) -> io::Result<()> {
        bindable((interface, 0).into())?;
        self.socket.leave_multicast_v4(group, Ipv4Addr::UNSPECIFIED)
    }

    /// The time to live of packets.
    pub fn ttl(&self) -> io::Result<u32> {
        Ok(self.ttl.get())
    }

    /// Sets the time to live, from 1 to 255. All hosts are one hop apart.
    pub fn set_ttl(&self, ttl: u32) -> io::Result<()> {
        self.ttl.set(ttl)
    }

    fn receive(&self, buffer: &mut [u8], access: Access) -> Poll<io::Result<(usize, SocketAddr)>> {
        let mut next = lock(&self.next);
        let received = loop {
            match &mut *next {
                Next::Awaited(arrival) => *next = ready!(self.readers.poll(|cx| arrival.as_mut().poll(cx)))?,
                Next::Arrived(bytes, sender) => break (io::Read::read(&mut &bytes[..], buffer)?, *sender),
            }
        };
        if access == Access::Take {
            *next = Next::of(self.socket.clone());
        }
        Poll::Ready(Ok(received))
    }
}

impl fmt::Debug for UdpSocket {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("UdpSocket").field("addr", &self.address).finish()
    }
}

impl Next {
    fn of(socket: Arc<turmoil::net::UdpSocket>) -> Next {
        Next::Awaited(Box::pin(async move {
            let mut bytes = vec![0; MAX_PAYLOAD];
            let (length, sender) = socket.recv_from(&mut bytes).await?;
            bytes.truncate(length);
            Ok(Next::Arrived(bytes, sender))
        }))
    }
}
