//! A TCP connection.

use std::fmt;
use std::future::poll_fn;
use std::io::{self, ErrorKind, IoSlice, IoSliceMut, Read as _};
use std::net::SocketAddr;
use std::pin::{Pin, pin};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll};

use bytes::BufMut;
use tokio::io::{AsyncRead as _, AsyncWrite as _, Interest, ReadBuf, Ready};

use super::ToSocketAddrs;
use super::address::destination;
use super::resets::ConnectionEnd;
use super::ttl::Ttl;
use super::waiters::{Waiters, lock, or_would_block};

/// A connection.
pub struct TcpStream {
    /// `None` after a reset.
    stream: Mutex<Option<turmoil::net::TcpStream>>,
    end: Arc<ConnectionEnd>,
    nodelay: AtomicBool,
    ttl: Ttl,
}

impl TcpStream {
    /// Connects to a server.
    ///
    /// # Errors
    /// If no server listens there.
    pub async fn connect(address: impl ToSocketAddrs) -> io::Result<TcpStream> {
        TcpStream::new(turmoil::net::TcpStream::connect(destination(address)?).await?)
    }

    /// The local address.
    pub fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.addresses().0)
    }

    /// The address of the other end.
    pub fn peer_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.addresses().1)
    }

    /// Waits for bytes, and copies them without removing them.
    pub async fn peek(&self, buffer: &mut [u8]) -> io::Result<usize> {
        poll_fn(|cx| self.end.readers.wait(cx, self.peek_now(&mut ReadBuf::new(buffer)))).await
    }

    /// Polls for [`peek`](TcpStream::peek).
    pub fn poll_peek(&self, cx: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<usize>> {
        self.end.readers.set_poller(cx);
        self.peek_now(buffer)
    }

    /// Waits until the stream is ready for one of these operations.
    pub async fn ready(&self, interest: Interest) -> io::Result<Ready> {
        poll_fn(|cx| {
            let mut ready = Ready::EMPTY;
            if interest.is_readable()
                && let Poll::Ready(read) = self.end.readers.wait(cx, self.read_readiness())
            {
                ready |= read;
            }
            if interest.is_writable() && self.end.writers.wait(cx, self.write_readiness()).is_ready() {
                ready |= Ready::WRITABLE;
            }
            if ready.is_empty() { Poll::Pending } else { Poll::Ready(Ok(ready)) }
        })
        .await
    }

    /// Waits until a read would not wait.
    pub async fn readable(&self) -> io::Result<()> {
        self.ready(Interest::READABLE).await.map(drop)
    }

    /// Waits until a write would not wait.
    pub async fn writable(&self) -> io::Result<()> {
        self.ready(Interest::WRITABLE).await.map(drop)
    }

    /// Polls for [`readable`](TcpStream::readable).
    pub fn poll_read_ready(&self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.end.readers.set_poller(cx);
        self.read_readiness().map(|_| Ok(()))
    }

    /// Polls for [`writable`](TcpStream::writable).
    pub fn poll_write_ready(&self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.end.writers.set_poller(cx);
        self.write_readiness().map(Ok)
    }

    /// Reads bytes that have arrived, or fails with `WouldBlock`.
    pub fn try_read(&self, buffer: &mut [u8]) -> io::Result<usize> {
        let mut buffer = ReadBuf::new(buffer);
        or_would_block(self.access(&self.end.readers, |stream, cx| stream.poll_read(cx, &mut buffer)))?;
        Ok(buffer.filled().len())
    }

    /// As [`try_read`](TcpStream::try_read), into several buffers.
    pub fn try_read_vectored(&self, buffers: &mut [IoSliceMut<'_>]) -> io::Result<usize> {
        let mut bytes = vec![0; buffers.iter().map(|buffer| buffer.len()).sum()];
        let length = self.try_read(&mut bytes)?;
        (&bytes[..length]).read_vectored(buffers)
    }

    /// As [`try_read`](TcpStream::try_read), and advances the buffer.
    pub fn try_read_buf<B: BufMut>(&self, buffer: &mut B) -> io::Result<usize> {
        let mut bytes = vec![0; buffer.chunk_mut().len()];
        self.try_read(&mut bytes).inspect(|&length| buffer.put_slice(&bytes[..length]))
    }

    /// Sends bytes, or fails with `WouldBlock`.
    pub fn try_write(&self, bytes: &[u8]) -> io::Result<usize> {
        or_would_block(self.access(&self.end.writers, |stream, cx| stream.poll_write(cx, bytes)))
    }

    /// As [`try_write`](TcpStream::try_write), from several buffers.
    pub fn try_write_vectored(&self, buffers: &[IoSlice<'_>]) -> io::Result<usize> {
        self.try_write(&buffers.iter().flat_map(|buffer| buffer.iter().copied()).collect::<Vec<u8>>())
    }

    /// The value of `TCP_NODELAY`.
    pub fn nodelay(&self) -> io::Result<bool> {
        Ok(self.nodelay.load(Relaxed))
    }

    /// Sets `TCP_NODELAY`. With either value, segments leave at once.
    pub fn set_nodelay(&self, nodelay: bool) -> io::Result<()> {
        self.nodelay.store(nodelay, Relaxed);
        Ok(())
    }

    /// The time to live of packets.
    pub fn ttl(&self) -> io::Result<u32> {
        Ok(self.ttl.get())
    }

    /// Sets the time to live, from 1 to 255. All hosts are one hop apart.
    pub fn set_ttl(&self, ttl: u32) -> io::Result<()> {
        self.ttl.set(ttl)
    }

    pub(super) fn new(stream: turmoil::net::TcpStream) -> io::Result<TcpStream> {
        let end = ConnectionEnd::open((stream.local_addr()?, stream.peer_addr()?));
        Ok(TcpStream { stream: Mutex::new(Some(stream)), end, nodelay: false.into(), ttl: Ttl::default() })
    }

    /// The local and the remote address.
    pub(crate) fn addresses(&self) -> (SocketAddr, SocketAddr) {
        self.end.addresses
    }

    pub(super) fn poll_receive(&self, cx: &Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        self.end.readers.set_poller(cx);
        self.access(&self.end.readers, |stream, cx| stream.poll_read(cx, buffer))
    }

    /// Polls a method of turmoil's `AsyncWrite`.
    pub(super) fn poll_writer<T>(
        &self,
        cx: &Context<'_>,
        poll: impl FnOnce(Pin<&mut turmoil::net::TcpStream>, &mut Context<'_>) -> Poll<io::Result<T>>,
    ) -> Poll<io::Result<T>> {
        self.end.writers.set_poller(cx);
        self.access(&self.end.writers, poll)
    }

    fn peek_now(&self, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<usize>> {
        self.access(&self.end.readers, |mut stream, cx| stream.poll_peek(cx, buffer))
    }

    fn read_readiness(&self) -> Poll<Ready> {
        self.peek_now(&mut ReadBuf::new(&mut [0])).map(|peeked| match peeked {
            Ok(1..) => Ready::READABLE,
            _ => Ready::READABLE | Ready::READ_CLOSED,
        })
    }

    /// A broken stream is ready: the next write returns its error.
    fn write_readiness(&self) -> Poll<()> {
        self.access(&self.end.writers, |stream, cx| pin!(stream.writable()).poll(cx)).map(drop)
    }

    /// Polls turmoil's stream for these waiters, unless it was reset.
    fn access<T>(
        &self,
        waiters: &Arc<Waiters>,
        poll: impl FnOnce(Pin<&mut turmoil::net::TcpStream>, &mut Context<'_>) -> Poll<io::Result<T>>,
    ) -> Poll<io::Result<T>> {
        let mut stream = lock(&self.stream);
        if self.end.is_reset() {
            *stream = None;
        }
        let reset = || io::Error::new(ErrorKind::ConnectionReset, "the connection was reset");
        let stream = stream.as_mut().ok_or_else(reset)?;
        waiters.poll(|cx| poll(Pin::new(stream), cx))
    }
}

impl fmt::Debug for TcpStream {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (local, peer) = self.addresses();
        f.debug_struct("TcpStream").field("addr", &local).field("peer", &peer).finish()
    }
}
