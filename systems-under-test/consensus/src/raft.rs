//! Raft: Ongaro and Ousterhout, *In Search of an Understandable Consensus Algorithm* (USENIX ATC 2014, extended
//! version), with extensions from Ongaro's dissertation *Consensus: Bridging Theory and Practice* (Stanford 2014).
//! "Figure" and "§" refer to the paper, "dissertation §" to the dissertation.
//!
//! `docs/reference/systems/raft.md` describes how it works, and what it promises.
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
