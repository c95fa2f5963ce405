//! Deterministic chaos testing for distributed systems.
//!
//! This crate has everything that the manual shows. `URL` is the address of this repository:
//!
//! ```console
//! $ cargo add --dev --git URL stormglass
//! ```
//!
//! ```no_run,test_harness
//! #[test]
//! fn ping() {
//!     let mut sim = stormglass::Sim::<u64>::new();
//!     let server = sim.node(async |cx| {
//!         loop {
//!             let (from, number) = cx.recv().await;
//!             cx.reply(from, number + 1);
//!         }
//!     });
//!     sim.client(async move |cx, round| assert_eq!(cx.call(server, round).await, round + 1));
//!     sim.run();
//! }
//! ```
//!
//! If a [`Sim`] of async functions is all you need, `stormglass-sim` builds much faster. `stormglass-hosts`, or the feature `hosts` of this crate, runs unmodified
//! tokio code.
//!
//! For a larger system, implement [`System`](core::system::System) with the types of
//! [`prelude`] and register it. Then you have a command line for your system, and a test for each scenario:
//!
//! ```no_run
//! use stormglass::{App, Library, Registry};
//!
//! fn main() -> std::process::ExitCode {
//!     let registry = Registry::new(); // .with(linearizable_kv::<MyStore>())
//!     App::new(registry, Library::in_folder("scenarios")).main()
//! }
//! ```
//!
//! `stormglass init FOLDER` writes such a crate, with a small system, scenarios, tests and a workflow for CI.
//!
//! # Where to look
//!
//! | to | see |
//! |---|---|
//! | write nodes as state machines | [`core::system`], [`core::context`] |
//! | write nodes as async functions or blocking code | [`async_nodes`] |
//! | run unmodified Linux programs as nodes | the module `programs` |
//! | check invariants during a run | [`core::monitor`] |
//! | check what clients saw | [`SystemUnderTest`], [`check`] |
//! | choose the cluster, the workload and the faults | [`Scenario`] |
//! | let code use real files, sockets or clocks | [`outside`] |
//! | run scenarios with `cargo test` | [`testing`] |
//!
//! `docs/reference/init.md` lists the features of this crate.

pub use stormglass_check as check;

#[cfg(feature = "proptest")]
pub mod strategies;
pub use stormglass_threads::outside;

/// What systems are built from: durable logs, clients that find the leader, state machines, and parts that embed a protocol.
pub mod kit {
    pub use stormglass_kit::{
        AdminAction, AdminAnswer, AdminOp, Answered, Boot, ClientTimeouts, Command, Configuration,
        Connection, Contacts, DISK_RETRY, Digest, DigestMap, DirectorySync, DurableLog, DurableOutbox,
        DurableRegister, Embeds, EncodedEntry, Entries, EventLog, ExactlyOnce, Group, GroupView, Groups,
        Index, InvalidSnapshot, JoinedNames, Log, LogClient, LogEntry, LogSystem, MachineCommand,
        MemberStatus, OperationStatus, Part, PartContext, PartMonitor, Protocol, ProtocolSettings,
        RecoveryError, Replicated, ReplicatedNode, Response, Sequence, Setup, Snapshot, StateMachine,
        TentativeReplies, TentativeReply, Votes, Word, bytes_as_records, commands, crc32c, digest_encoded,
        display_as_number, embed, merge_monitors, monitors, numbers, planted_bugs, setup,
    };
}

/// The system `programs`, which runs unmodified Linux programs.
#[cfg(feature = "programs")]
pub mod programs {
    pub use stormglass_programs::subject;
    #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
    pub use stormglass_programs::visit::{Shareable, prepare_visits, run_main};
}

/// What a [`SystemUnderTest`] is told about its promises, and what its closures get.
pub mod subject {
    pub use stormglass_subject::{
        Absence, AddEngines, AnySystem, FaultModel, Judgement, Measures, RecoveryObjective, WholeRun, Window,
        due_operations, linearizable_kv_losses, lost_kv_writes, served_at,
    };
}

/// The threads of the tested code.
pub mod threads {
    pub use stormglass_threads::{Patience, allow};
}

pub mod testing;
mod upgrade;

pub use stormglass_cli::{App, Library};
pub use stormglass_core::prelude;
pub use stormglass_explore::{Registry, SystemUnderTest, linearizable_kv};
#[cfg(feature = "hosts")]
#[doc(inline)]
pub use stormglass_hosts::{Hosts, hosts};
pub use stormglass_plan::scenario::Scenario;
pub use stormglass_regions::AvailabilityModel;
#[doc(inline)]
pub use stormglass_sim::{Journal, Known, Profile, Sim, async_nodes, core, plan, sim};
pub use stormglass_subject::{Migrations, NameKind};
pub use upgrade::Upgrade;
