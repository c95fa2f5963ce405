//! gRPC over turmoil's sockets: a tonic server and channels.

use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use http::{HeaderValue, Response, Uri, header};
use hyper_util::rt::TokioIo;
use stormglass_engine_driver::BoxError;
use tonic::body::Body;
use tonic::service::Routes;
use tonic::transport::server::Connected;
use tonic::transport::{Channel, Endpoint, Error, Server};
use tower::util::MapResponseLayer;

use crate::net::{TcpListener, TcpStream};

/// Serves the given tonic routes on this port of the calling host, until the host crashes.
///
/// # Errors
/// If the port is in use, or the server fails.
pub async fn serve(port: u16, services: Routes) -> Result<(), BoxError> {
    let listener = TcpListener::bind((Ipv4Addr::UNSPECIFIED, port)).await?;
    let server = Server::builder().layer(MapResponseLayer::new(with_fixed_date)).add_routes(services);
    Ok(server.serve_with_incoming(Incoming(listener)).await?)
}

/// Replaces hyper's date header, which contains the real date. Header compression would make the segment lengths depend on it.
fn with_fixed_date(mut response: Response<Body>) -> Response<Body> {
    response.headers_mut().insert(header::DATE, HeaderValue::from_static("Thu, 01 Jan 1970 00:00:00 GMT"));
    response
}

/// Opens a channel to a server. If the connection breaks, the channel reconnects for the next request.
///
/// # Errors
/// If the server cannot be reached within `timeout`.
pub async fn connect(server: IpAddr, port: u16, timeout: Duration) -> Result<Channel, Error> {
    endpoint(server, port, timeout).connect_with_connector(tower::service_fn(stream)).await
}

/// Creates a channel to a server that connects on first use.
#[must_use]
pub fn channel(server: IpAddr, port: u16, timeout: Duration) -> Channel {
    endpoint(server, port, timeout).connect_with_connector_lazy(tower::service_fn(stream))
}

fn endpoint(server: IpAddr, port: u16, timeout: Duration) -> Endpoint {
    let address = SocketAddr::new(server, port);
    Endpoint::from_shared(format!("http://{address}"))
        .expect("an address and a port make a valid URI")
        .connect_timeout(timeout)
        .timeout(timeout)
        // A crashed server does not close its connections. Without keep-alive, clients would wait until it is back.
        .http2_keep_alive_interval(timeout)
        .keep_alive_timeout(timeout)
        .keep_alive_while_idle(true)
}

async fn stream(to: Uri) -> io::Result<TokioIo<TcpStream>> {
    let address = to.authority().map(ToString::to_string).unwrap_or_default();
    let address: SocketAddr =
        address.parse().map_err(|error| io::Error::new(io::ErrorKind::InvalidInput, error))?;
    Ok(TokioIo::new(TcpStream::connect(address).await?))
}

/// A stream of accepted connections.
struct Incoming(TcpListener);

impl tokio_stream::Stream for Incoming {
    type Item = io::Result<TcpStream>;

    fn poll_next(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        self.0.poll_accept(cx).map_ok(|(stream, _)| stream).map(Some)
    }
}

/// Gives services access to the address of the client.
impl Connected for TcpStream {
    type ConnectInfo = SocketAddr;

    fn connect_info(&self) -> SocketAddr {
        self.addresses().1
    }
}
