//! Multi-Paxos: a replicated state machine, after Lamport, *Paxos Made Simple* (2001), §3 "Implementing a State Machine". "§" refers
//! to this paper. [`paxos`](crate::paxos) shows the algorithm for a single value.
//!
//! # Guarantees
//! - The system is linearizable, and executes every operation at most once.
//! - If a majority of the acceptors is running and connected, they elect a leader and serve all clients. During a reconfiguration, this
//!   takes majorities of the old and the new acceptors.
//!
//! # Assumptions
//! - Servers can crash and restart. Disks keep all synced data.
//! - Messages can be lost, duplicated, delayed and reordered. Clocks can be wrong: safety does not depend on time.
//!
//! # Protocol
//! The state machine executes a sequence of commands. Instance *i* of Paxos chooses the command at index *i*.
//!
//! ```text
//!  new leader ── Prepare b, first ──▶ all acceptors      phase 1, once for all instances from `first` on
//!             ◀─ Promise b, accepted ── a majority        b is on their disks: they accept nothing with a lower ballot any more
//!
//!      client ── Request ──▶ leader                       all operations, reads too, are commands of the log
//!                            leader ── Accept b, i, command ──▶ all acceptors    phase 2, for each instance
//!                            leader ◀─ Accepted b, i ── a majority               the command is on their disks: it is chosen
//!      client ◀─ Reply ───── leader                       after it has executed all commands up to i
//!
//!                            leader ── Heartbeat b, chosen ──▶ all others        they execute what is chosen, and ask for what they lack
//!                            leader ── Snapshot ──▶ a server                     if the leader has trimmed what the server lacks
//! ```
//! A new leader finishes the instances that its predecessor left open. It proposes the commands that a majority has reported, and fills
//! the gaps between them with no-ops.
//!
//! | part | where | source |
//! |---|---|---|
//! | proposal numbers | [`Ballot`](crate::Ballot) | §2.2 |
//! | what an acceptor promises and accepts, in memory and on disk | `acceptor` | §2.2, phases 1b and 2b; §2.5 |
//! | a server becomes leader | `take_over` | §2.2, phase 1a; §3 |
//! | the leader proposes commands, and sends them again | `leader` | §2.2, phase 2a; §3 |
//! | learning and executing chosen commands | `learner` | §2.3, §3 |
//! | snapshots replace executed instances | `trimming` | *Paxos Made Live*, §5.5 |
//! | commands change the set of acceptors | `reconfiguration` | §3, last paragraph |
//! | the state machine; the client | [`stormglass_kit`] | |
//! | planted bugs | `bugs` | see `mirrors` of each bug |
//! | monitors for the invariants | `monitors` | §2.2 |
//!
//! The most important rule: **an acceptor sends a promise, or says that it has accepted a proposal, only after it is on disk.**
//!
//! Not implemented: leases for reads, and snapshots that are too large for one message.
//!
//! # Design
//!
//! **Multi-Paxos changes its acceptors after a window.** A change takes effect `window` instances later, as in *Paxos Made Simple*, and the leader then repeats phase 1. Unlike with a stop sign, no chosen
//! command is ever discarded, so the invariants of a single instance stay as they are.

mod prelude;
mod part;
mod settings;
mod types;
mod message;
mod event;
mod replica;
mod acceptor;
mod take_over;
mod leader;
mod learner;
mod trimming;
mod reconfiguration;
mod bugs;
mod conditions;
mod monitors;

pub use bugs::MultiPaxosBug;
pub use event::Event;
pub use message::{Message, Timer};
pub use part::{MultiPaxos, MultiPaxosSetup};
pub use settings::Settings;
pub use types::{Proposal, Snapshot};
