//! Connections for the client of `hyper-util`.

use std::io::{self, ErrorKind};
use std::pin::Pin;
use std::task::{Context, Poll};

use http::Uri;
use hyper_util::client::legacy::connect::{Connected, Connection};
use hyper_util::rt::TokioIo;

use super::TcpStream;

/// Replaces the `HttpConnector` of `hyper-util`: `Client::builder(TokioExecutor::new()).build(HttpConnector::new())`.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct HttpConnector;

impl HttpConnector {
    /// A connector for `http://` URLs.
    #[must_use]
    pub fn new() -> HttpConnector {
        HttpConnector
    }
}

impl tower::Service<Uri> for HttpConnector {
    type Response = TokioIo<TcpStream>;
    type Error = io::Error;
    type Future = Pin<Box<dyn Future<Output = io::Result<Self::Response>> + Send>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, uri: Uri) -> Self::Future {
        Box::pin(async move {
            let (Some("http"), Some(host)) = (uri.scheme_str(), uri.host()) else {
                return Err(io::Error::new(
                    ErrorKind::InvalidInput,
                    format!("`{uri}` does not begin with http://"),
                ));
            };
            TcpStream::connect((host, uri.port_u16().unwrap_or(80))).await.map(TokioIo::new)
        })
    }
}

impl Connection for TcpStream {
    fn connected(&self) -> Connected {
        Connected::new()
    }
}
