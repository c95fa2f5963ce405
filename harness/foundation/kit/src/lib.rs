//! Building blocks for systems that replicate a log of client commands, by consensus or from a primary to its backups.
//!
//! | part | where |
//! |---|---|
//! | small types: indexes, sequence numbers, commands | `values`, `command` |
//! | the log, in memory and in its file | `log`, `entries`; `log_file`, `record` |
//! | snapshots, which replace the start of a log | `snapshot`, `file_switch` |
//! | a few integers on disk that change together: a vote, an epoch | `durable_register` |
//! | a journal, and messages that wait until its records are durable | `durable_outbox` |
//! | whether the names of the files are durable | `directory_sync` |
//! | the log that a disk would hold after a power failure, for monitors | `durable_log` |
//! | monitors for any replicated log: equal states, durable entries and promises | [`monitors`] |
//! | replies that count only if enough replicas agree | `tentative` |
//! | the servers that have voted for a leader or a proposal | `votes` |
//! | a checksum for messages | `checksum` |
//! | a map with a digest, to compare the states of replicas | `digest_map` |
//! | a client that finds the leader or primary; a connection for larger systems | `client`, `connection` |
//! | state machines that protocols replicate, their commands, and exactly-once execution | `state_machine`, `machine_command`, `exactly_once` |
//! | protocols as parts of larger systems, with their monitors, settings and bugs; the start of a node | `part` |
//! | administrative operations, and the configuration of a group | `admin` |
//! | a complete system from a protocol and a state machine | `replicated` |
//!
//! Each system defines what an entry holds besides its command, such as a term or an epoch: see [`LogEntry`].
//!
//! This crate contains no protocol: no elections, no replication, no rule for when an entry is committed.
//!
//! # Design
//!
//! **Shared monitors check claims.** A protocol translates its events to claims (`kit::monitors`): applied, durable on these disks, promised. The monitors need nothing else of it.
//!
//! **The configuration is a part of the state machine.** `Administered<M>` adds it to any state machine, and administrative operations are commands. So sessions, snapshots and clients work unchanged, and
//! a group with fixed members pays nothing. An operation picks among the servers that it applies to, because a plan cannot know the configuration.
//!
//! **Monitors belong to the system, judges to its crate.** `System::monitors` check nodes and disks; `systems()` of the crate adds the judges of histories. One line registers all of it.

mod admin;
mod checksum;
mod client;
mod command;
mod connection;
mod digest_map;
mod directory_sync;
mod durable_log;
mod durable_outbox;
mod durable_register;
mod entries;
mod exactly_once;
mod log;
mod log_file;
mod file_switch;
mod machine_command;
mod part;
mod record;
mod replicated;
mod snapshot;
mod state_machine;
mod tentative;
mod values;
mod votes;

pub mod monitors;

pub use stormglass_core::journal::RecoveryError;

pub use admin::{AdminAction, AdminAnswer, AdminOp, Configuration, MemberStatus};
pub use checksum::crc32c;
pub use client::{ClientTimeouts, LogClient, LogSystem, Response};
pub use command::{Command, EncodedEntry, LogEntry};
pub use connection::{Answered, Connection};
pub use digest_map::{Digest, DigestMap, digest_encoded};
pub use directory_sync::DirectorySync;
pub use durable_log::DurableLog;
pub use durable_outbox::{DurableOutbox, bytes_as_records};
pub use durable_register::DurableRegister;
pub use entries::Entries;
pub use exactly_once::{ExactlyOnce, OperationStatus};
pub use log::Log;
pub use machine_command::{MachineCommand, Word};
pub use part::boot::{Boot, DISK_RETRY};
pub use part::context::PartContext;
pub use part::event_log::EventLog;
pub use part::groups::Groups;
pub use part::merge::merge_monitors;
pub use part::monitor::{Group, GroupView, PartMonitor};
pub use part::setup::{ProtocolSettings, Setup};
pub use part::{Embeds, Part};
pub use replicated::{JoinedNames, Protocol, Replicated, ReplicatedNode};
pub use snapshot::Snapshot;
pub use state_machine::{Contacts, InvalidSnapshot, StateMachine};
pub use tentative::{TentativeReplies, TentativeReply};
pub use values::{Index, Sequence};
pub use votes::Votes;

// The macros use them.
#[doc(hidden)]
pub use {serde, stormglass_core};

/// The usual name of the file of the log.
pub const LOG_FILE: &str = "log";
