//! Replaces `tokio::net`: the same names and signatures, on the network of the plan.
//!
//! `docs/reference/turmoil.md` has the rules.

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
