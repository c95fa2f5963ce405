//! Replaces `tokio::net`: the same names and signatures, on the network of the plan.
//!
//! Hosts have IPv4 addresses. The names `n1`, `c0` and so on resolve to them, and `localhost` to 127.0.0.1. The fault `reset` breaks these
//! connections, but not those of `turmoil::net`.
//!
//! These are the differences from tokio on Linux:
//!
//! - `connect` completes when the server accepts the connection. There is no backlog that completes it earlier.
//! - Each write is one segment, and a read returns at most one. A writer waits when 1,024 segments are unread.
//! - A datagram to a closed port causes no error.
//! - Errors have the same `ErrorKind`, but no error number.
//! - Unix sockets, conversions from and to `std`, slices of addresses, `linger` and the sizes of buffers do not compile.
//! - The network neither splits nor joins segments. Lost segments are sent again, and lost datagrams stay lost.
//! - Binding `[::]` works, and other IPv6 addresses return an error.
//!
//! With `NETWORK = TEST_NETWORK`, the addresses begin at 198.18.0.1, in a range that is reserved for tests. Otherwise they begin at 10.0.0.1, which
//! a real machine near you may have.

mod address;
#[cfg(feature = "hyper-client")]
mod connector;
mod listener;
mod resets;
mod socket;
mod stream;
pub mod tcp;
mod ttl;
mod udp;
mod waiters;

pub use address::lookup_host;
pub(crate) use address::register_names;
#[cfg(feature = "hyper-client")]
pub use connector::HttpConnector;
pub use listener::TcpListener;
pub(crate) use resets::reset;
pub use socket::TcpSocket;
pub use stream::TcpStream;
pub use turmoil::ToSocketAddrs;
pub use udp::UdpSocket;
