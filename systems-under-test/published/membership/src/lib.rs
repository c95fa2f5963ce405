//! A cluster on the membership library foca, an implementation of SWIM (Das, Gupta, Motivala, 2002). `[params]` chooses its version.
//!
//! **Promise.** After the faults, every node lists exactly the other nodes, at a constant cost in messages.
//! **Assumptions.** Packets are not corrupted. A restarted node has a newer identity.
//!
//! ```text
//! agent ── announce, to a node that is missing from its list ──▶ agent
//! agent ◀─────────────── packets of the library ───────────────▶ agent ◀── count members ── client
//! ```

mod agent;
mod client;
mod foca;
mod member;
mod monitors;
mod system;

pub use system::system;
