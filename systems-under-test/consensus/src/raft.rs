//! Raft: Ongaro and Ousterhout, *In Search of an Understandable Consensus Algorithm* (USENIX ATC 2014, extended
//! version), with extensions from Ongaro's dissertation *Consensus: Bridging Theory and Practice* (Stanford 2014).
//! "Figure" and "§" refer to the paper, "dissertation §" to the dissertation.
//!
//! **Promise.** Clients see a single copy of the state machine, which executes each operation once. It makes progress while a majority of
//! the voters is running and connected.
//!
//! **Assumptions.** Servers can crash, but keep what they have synced. Messages can be lost, delayed, duplicated and reordered; with
//! `checksums` also corrupted. Safety depends on clocks only with `lease-reads`: then none may drift by more than `max-drift-ppm`.
//!
//! ```text
//!  client         candidate, then leader          follower
//!    │                     │──── RequestVote ───────▶│
//!    │                     │◀─────── Vote ───────────│  after the sync of the vote
//!    │───── Request ──────▶│─── AppendEntries ──────▶│  InstallSnapshot if the entries are gone
//!    │◀───── Reply ────────│◀───── Appended ─────────│  after the sync of the entries
//!    │                     │───── TimeoutNow ───────▶│  to hand over
//! ```
//!
//! | part of the protocol | where | source |
//! |---|---|---|
//! | the state of a server | `replica`, `term_and_vote` | Figure 2, "State" |
//! | elections, pre-vote, check-quorum | `election` | §5.2, §5.4.1; dissertation §4.2.3, §6.2, §9.6 |
//! | replication by the leader, with pipelining and batches | `replication`, `progress` | §5.3; dissertation §10.2 |
//! | storage by a follower | `follower` | §5.3, Figure 2, "AppendEntries RPC" |
//! | commit and apply | `commit` | §5.3, §5.4.2, Figure 8 |
//! | snapshots | `snapshot` | §7, Figure 13 |
//! | reads | `read` | §8; dissertation §6.4 |
//! | reads under a lease | `lease` | dissertation §6.4.1 |
//! | membership changes, learners | `membership`, `admin` | dissertation §4.1, §4.2 |
//! | leader transfer | `handover` | dissertation §3.10 |
//! | clients, exactly-once execution | `client`, [`ExactlyOnce`](stormglass_kit::ExactlyOnce) | §8; dissertation §6.3 |
//! | commands that the leader proposes by itself | `own_commands` | |
//! | the log, in memory and on stable storage | [`stormglass_kit`] | §5.1, §5.3 |
//! | Raft in the nodes of a system | `part` | |
//! | planted bugs | `bugs` | see `mirrors` of each bug |
//! | monitors for the invariants | `monitors` | Figure 3 |
//!
//! The most important rule: **a server sends a message that promises durability only after the sync of that data has completed.**
//! Message and timer handlers change only memory. Then `replica::Replica::persist_and_respond` writes the changes, starts syncs, and
//! sends the messages whose data is durable.
//!
//! # Design
//!
//! **Raft changes one server at a time.** The majorities of two such configurations overlap, so Raft needs no joint consensus. The leader also sends heartbeats to servers outside the configuration: they redirect clients, and start no elections.
//!
//! **A leader that has tried to hand over has no lease for the rest of its term.** TimeoutNow can arrive at any later time. Reads then use ReadIndex.

mod part;
mod settings;
mod types;
mod message;
mod event;
mod replica;
mod election;
mod replication;
mod progress;
mod follower;
mod commit;
mod read;
mod snapshot;
mod lease;
mod membership;
mod admin;
mod handover;
mod own_commands;
mod client;
mod term_and_vote;
mod bugs;
mod conditions;
mod monitors;
mod no_effect;

pub use bugs::RaftBug;
pub use conditions::conditions_without_clients;
pub use event::Event;
pub use message::{Ballot, Entries, Message, Timer};
pub use no_effect::{dependent_settings, unused_when_embedded};
pub use part::{Raft, RaftSetup};
pub use settings::Settings;
pub use snapshot::Chunk;
pub use types::{Command, Entry, Index, Position, Sequence, Term};
