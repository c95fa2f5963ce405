//! The protocol of Maelstrom: a node reads messages as lines of JSON from standard input, and writes them to standard output.
//!
//! ```text
//!  Caller ──request──▶ Port ──▶ standard input          Port ──▶ Port       between nodes
//!  Caller ◀──reply──── Port ◀── standard output         Port ◀─▶ Services   on the host of the first client
//! ```
//!
//! Each line is one message of the kernel. Between nodes, all faults of the network apply to it. Correct nodes rely on more from clients
//! and services, so their messages are never duplicated, and a request to a service is repeated until it is answered.
//!
//! `docs/reference/maelstrom.md` has the rules.

pub(crate) mod caller;
mod rpc;
mod services;
mod stores;
