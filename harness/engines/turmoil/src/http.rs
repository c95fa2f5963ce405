//! HTTP over turmoil's sockets: a server for axum routers, and a client that reports whether a request may have taken effect.
//!
//! The client keeps its connection open and sends one request at a time. It never retries, because only the caller knows whether that is safe.

use std::fmt;
use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::Duration;

use axum::Router;
use bytes::Bytes;
use http::{Method, Request, StatusCode, header};
use http_body_util::{BodyExt as _, Full};
use hyper::client::conn::http1::{SendRequest, handshake};
use hyper_util::rt::TokioIo;
use serde::Serialize;
use serde::de::DeserializeOwned;
use stormglass_core::history::Outcome;
use stormglass_engine_driver::{Application, BoxError, ClientHost};
use tokio::time::Instant;

use crate::net::{TcpListener, TcpStream};

/// The default timeout for a response.
const DEFAULT_TIMEOUT: Duration = Duration::from_secs(1);

/// Serves a router on this port of the calling host, until the host crashes.
///
/// # Errors
/// If the port is in use.
pub async fn serve(port: u16, router: Router) -> Result<(), BoxError> {
    let listener = TcpListener::bind((Ipv4Addr::UNSPECIFIED, port)).await?;
    Ok(axum::serve(listener, router).await?)
}

/// Makes `axum::serve(listener, router)` work as usual.
impl axum::serve::Listener for TcpListener {
    type Io = TcpStream;
    type Addr = SocketAddr;

    async fn accept(&mut self) -> (TcpStream, SocketAddr) {
        loop {
            // Only this connection failed, and its client gets an error.
            if let Ok(accepted) = TcpListener::accept(self).await {
                return accepted;
            }
        }
    }

    fn local_addr(&self) -> io::Result<SocketAddr> {
        TcpListener::local_addr(self)
    }
}

/// Connections that were idle for longer are closed, because their server may have restarted without notice.
const MAX_IDLE: Duration = Duration::from_secs(1);

/// An HTTP client of one server.
pub struct Client {
    server: SocketAddr,
    timeout: Duration,
    /// The open connection, and when it was last used.
    connection: Option<(Connection, Instant)>,
}

/// The response of a server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Response {
    /// The status code.
    pub status: StatusCode,
    /// The complete body.
    pub body: Bytes,
}

impl Response {
    /// The body as text. Invalid UTF-8 is replaced.
    #[must_use]
    pub fn text(&self) -> String {
        String::from_utf8_lossy(&self.body).into_owned()
    }

    /// Parses the body as JSON.
    ///
    /// # Errors
    /// If the body is not valid JSON for this type.
    pub fn json<T: DeserializeOwned>(&self) -> Result<T, RequestError> {
        serde_json::from_slice(&self.body)
            .map_err(|error| RequestError::Unknown(format!("invalid response: {error}")))
    }
}

/// Why a request did not succeed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RequestError {
    /// The request was not sent, so it had no effect.
    NotSent(String),
    /// The request was sent, and may have taken effect.
    Unknown(String),
}

impl<R> From<RequestError> for Outcome<R> {
    /// A request that was not sent has failed. The outcome of all others is unknown.
    fn from(error: RequestError) -> Outcome<R> {
        match error {
            RequestError::NotSent(why) => Outcome::Fail(why.into()),
            RequestError::Unknown(why) => Outcome::Info(why.into()),
        }
    }
}

impl fmt::Display for RequestError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            RequestError::NotSent(why) | RequestError::Unknown(why) => f.write_str(why),
        }
    }
}

impl std::error::Error for RequestError {}

impl Client {
    /// Creates a client with a timeout of one second. It connects on first use.
    #[must_use]
    pub fn new(server: IpAddr, port: u16) -> Client {
        Client { server: SocketAddr::new(server, port), timeout: DEFAULT_TIMEOUT, connection: None }
    }

    /// Sets the timeout for connecting and receiving the response together.
    #[must_use]
    pub fn timeout(mut self, timeout: Duration) -> Client {
        self.timeout = timeout;
        self
    }

    /// Sends a GET request.
    ///
    /// # Errors
    /// If there is no response in time, or its status is not a success.
    pub async fn get(&mut self, path: &str) -> Result<Response, RequestError> {
        self.request(Method::GET, path, Bytes::new()).await
    }

    /// Sends a PUT request with `body` as JSON.
    ///
    /// # Errors
    /// If there is no response in time, or its status is not a success.
    pub async fn put(&mut self, path: &str, body: &impl Serialize) -> Result<Response, RequestError> {
        self.request(Method::PUT, path, json(body)?).await
    }

    /// Sends a POST request with `body` as JSON.
    ///
    /// # Errors
    /// If there is no response in time, or its status is not a success.
    pub async fn post(&mut self, path: &str, body: &impl Serialize) -> Result<Response, RequestError> {
        self.request(Method::POST, path, json(body)?).await
    }

    /// Sends a request. After an error, the next request opens a new connection.
    ///
    /// # Errors
    /// If there is no response in time, or its status is not a success.
    pub async fn request(
        &mut self,
        method: Method,
        path: &str,
        body: impl Into<Bytes>,
    ) -> Result<Response, RequestError> {
        let request = Request::builder()
            .method(method)
            .uri(path)
            .header(header::HOST, self.server.to_string())
            .header(header::CONTENT_TYPE, "application/json")
            .body(Full::new(body.into()))
            .map_err(|error| RequestError::NotSent(format!("`{path}` is not a valid path: {error}")))?;
        let mut sent = false;
        // The connection is reused only after a success.
        let connection = self.connection.take().filter(|(_, used)| used.elapsed() < MAX_IDLE);
        let connection = connection.map(|(connection, _)| connection);
        let exchange = exchange(self.server, connection, request, &mut sent);
        match tokio::time::timeout(self.timeout, exchange).await {
            Ok(Ok((response, connection))) => {
                self.connection = Some((connection, Instant::now()));
                let success = response.status.is_success();
                if success { Ok(response) } else { Err(RequestError::Unknown(response.status.to_string())) }
            }
            Ok(Err(error)) if sent => Err(RequestError::Unknown(error.to_string())),
            Ok(Err(error)) => Err(RequestError::NotSent(error.to_string())),
            Err(_) if sent => Err(RequestError::Unknown(format!("no response within {:?}", self.timeout))),
            Err(_) => Err(RequestError::NotSent(format!("no connection within {:?}", self.timeout))),
        }
    }
}

fn json(body: &impl Serialize) -> Result<Vec<u8>, RequestError> {
    serde_json::to_vec(body)
        .map_err(|error| RequestError::NotSent(format!("the body cannot be written as JSON: {error}")))
}

/// Takes the operations of a client one at a time, and completes each with the result of `request`.
///
/// # Errors
/// None: it runs forever.
pub async fn for_each_op<A: Application>(
    host: ClientHost<A>,
    mut request: impl AsyncFnMut(A::Op) -> Result<A::Ret, RequestError> + 'static,
) -> Result<(), BoxError> {
    loop {
        let response = request(host.next().await).await;
        host.complete(response.map_or_else(Outcome::from, Outcome::Ok));
    }
}

type Connection = SendRequest<Full<Bytes>>;

async fn exchange(
    server: SocketAddr,
    connection: Option<Connection>,
    request: Request<Full<Bytes>>,
    sent: &mut bool,
) -> Result<(Response, Connection), BoxError> {
    let mut connection = match if_open(connection).await {
        Some(connection) => connection,
        None => connect(server).await?,
    };
    *sent = true;
    let response = connection.send_request(request).await?;
    let status = response.status();
    let body = response.into_body().collect().await?.to_bytes();
    Ok((Response { status, body }, connection))
}

async fn if_open(connection: Option<Connection>) -> Option<Connection> {
    let mut connection = connection?;
    connection.ready().await.is_ok().then_some(connection)
}

async fn connect(server: SocketAddr) -> Result<Connection, BoxError> {
    let stream = TcpStream::connect(server).await?;
    let (mut connection, driver) = handshake(TokioIo::new(stream)).await?;
    // Errors of the connection are also returned to the pending request.
    tokio::spawn(async move { drop(driver.await) });
    connection.ready().await?;
    Ok(connection)
}
