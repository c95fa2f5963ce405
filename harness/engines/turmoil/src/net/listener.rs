//! Accepts connections.

use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, ready};
use std::{fmt, io};

use super::address::{bindable, resolve};
use super::ttl::Ttl;
use super::waiters::lock;
use super::{TcpStream, ToSocketAddrs};

type Accepted = io::Result<(TcpStream, SocketAddr)>;

/// Listens for connections on a port of the calling host.
pub struct TcpListener {
    listener: Arc<turmoil::net::TcpListener>,
    address: SocketAddr,
    /// What `poll_accept` waits for.
    accepting: Mutex<Option<Pin<Box<dyn Future<Output = Accepted> + Send>>>>,
    ttl: Ttl,
}

impl TcpListener {
    /// Binds a port.
    ///
    /// # Errors
    /// If the port is in use, or the address does not belong to the host.
    pub async fn bind(address: impl ToSocketAddrs) -> io::Result<TcpListener> {
        let mut address = resolve(address)?;
        let listener = Arc::new(turmoil::net::TcpListener::bind(bindable(address)?).await?);
        address.set_port(listener.local_addr()?.port());
        Ok(TcpListener { listener, address, accepting: Mutex::default(), ttl: Ttl::default() })
    }

    /// Accepts the next connection. Returns it with the address of the client.
    pub async fn accept(&self) -> io::Result<(TcpStream, SocketAddr)> {
        accept(self.listener.clone()).await
    }

    /// Polls for the next connection.
    pub fn poll_accept(&self, cx: &mut Context<'_>) -> Poll<io::Result<(TcpStream, SocketAddr)>> {
        let mut accepting = lock(&self.accepting);
        let accepted = ready!(
            accepting.get_or_insert_with(|| Box::pin(accept(self.listener.clone()))).as_mut().poll(cx)
        );
        *accepting = None;
        Poll::Ready(accepted)
    }

    /// The local address.
    pub fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.address)
    }

    /// The time to live of packets.
    pub fn ttl(&self) -> io::Result<u32> {
        Ok(self.ttl.get())
    }

    /// Sets the time to live, from 1 to 255. All hosts are one hop apart.
    pub fn set_ttl(&self, ttl: u32) -> io::Result<()> {
        self.ttl.set(ttl)
    }
}

impl fmt::Debug for TcpListener {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("TcpListener").field("addr", &self.address).finish()
    }
}

async fn accept(listener: Arc<turmoil::net::TcpListener>) -> Accepted {
    let (stream, from) = listener.accept().await?;
    Ok((TcpStream::new(stream)?, from))
}
