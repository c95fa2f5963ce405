//! What the closures of a test can use. With a [`Script`], the test decides when faults happen:
//!
//! ```no_run
//! # use stormglass_hosts as stormglass;
//! use tokio::io::{AsyncReadExt, AsyncWriteExt};
//! use tokio::net::{TcpListener, TcpStream};
//!
//! let mut sim = stormglass::Hosts::new();
//! sim.host("server", async || {
//!     let listener = TcpListener::bind("0.0.0.0:7000").await?;
//!     loop {
//!         _ = listener.accept().await?.0.write_u8(7).await;
//!     }
//! });
//! sim.script(async |t| {
//!     let down = t.kill("server");
//!     assert!(TcpStream::connect("server:7000").await.is_err());
//!     down.end();
//!     t.ready("server").await;
//!     assert_eq!(TcpStream::connect("server:7000").await?.read_u8().await?, 7);
//!     Ok(())
//! });
//! sim.run();
//! ```
//!
//! Each host, client and script is a process of its own, which runs the test again up to [`Hosts::run`]. So **closures share no memory**, not even through
//! an `Arc` or a static. They talk through the network, and report to monitors and to the script with [`emit`].

mod builder;
mod date;
mod fast_calls;
mod faults;
mod guest;
mod names;
mod panics;
#[cfg_attr(all(target_os = "linux", target_arch = "x86_64"), path = "hosts/linux.rs")]
#[cfg_attr(not(all(target_os = "linux", target_arch = "x86_64")), path = "hosts/unsupported.rs")]
mod platform;
mod reports;
mod runtime;
mod script;
mod server;
mod test;

#[doc(inline)]
pub use crate::fast_calls;
pub use builder::Hosts;
pub use date::Date;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[doc(hidden)]
pub use fast_calls::visits;
pub use faults::{ActiveFault, HeldMessage};
pub use names::Names;
pub use reports::{emit, set_role};
pub use runtime::Runtime;
pub use script::Script;
pub use server::Server;
pub use stormglass_core::history::Outcome;
pub use stormglass_core::system::Role;
pub use stormglass_sim::sim::{Error, Result};
