//! The path of a request.
//!
//! ```text
//! client ── request ─▶ balancer ── forward ─▶ server ─▶ store of the same region
//!                                               └─────▶ store of the primary region, if that is another one
//! ```
//!
//! **Promises.** A request keeps its client and sequence number on every hop and in every retry, so the store executes it once (in
//! active–active mode: once in each region). A server never passes a request to another balancer, so there are no loops.
//!
//! **Assumptions.** None about DNS: a client with an old answer is served, only more slowly, while the old region is up.

mod client;
mod frontend;
mod server;

pub use client::DeploymentClient;
pub(crate) use frontend::Frontend;
pub(crate) use server::Server;
