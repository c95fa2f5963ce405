//! Protocols that are parts of larger systems.
//!
//! A protocol such as Raft is written once, as a [`Part`]. Its methods are generic over the system that contains it, and wrap its
//! messages, timers and events with [`Embeds`]. This costs nothing at run time. A system that consists of one part embeds it like any
//! other system.
//!
//! # Monitors
//!
//! A `PartMonitor` sees the events of its part, crashes, and the part's state in each node of its group.
//!
//! | the part runs on | create its monitors with |
//! |---|---|
//! | all nodes, or a range of them | a `Group`. Pass the same nodes to `Protocol::new`. |
//! | several groups, or any nodes | `Group::ALL`, and pass them to `Groups::each`. Each group gets its own copy. |
//!
//! If several parts have checks with equal names, `merge_monitors` makes one check of them. `replicated-commit` has two Rafts in one node, and the
//! deployment has six kinds of parts.
//!
//! A system whose `Event` cannot gain a variant keeps the events of a part in an `EventLog` in the node. The monitors read it when the node next emits any
//! event, so a verdict has that later time. Its evidence quotes the logged event, which the timeline lacks. Name servers and failure detectors have such logs.
//! The deployment also emits an event when an answer or a suspicion changes, so its stories show it at its own time.
//!
//! # Settings and bugs
//!
//! `setup!` declares a system that holds checked settings and one planted bug, and `planted_bugs!()` in its `impl System` lets scenarios name the bug:
//!
//! ```text
//! stormglass::kit::setup! {
//!     pub struct Lock {
//!         settings: Settings,
//!         bug: LockBug,
//!         raft_bug: RaftBug = "raft/",
//!     }
//! }
//! ```
//!
//! A scenario now plants a bug of Raft with `bug = "raft/even-quorum"`, and the system passes `raft_bug` to the part in its `Setup`. A bug has no effect in a
//! service that does not use the feature, such as learners.
//!
//! `lock`, `failover`, `dns` and `replicated-commit` take the settings of Raft in `[params.raft]`, and `cross-region` in `[params.store.raft]`.
//! The deployment has no such table: it derives the settings of all its parts from its own.
//!
//! `drawn_settings` names a setting of a part by its path below `[params]`, such as `raft.max-entries-per-append` or `store.batch`. Declare only ranges within
//! which the whole system keeps its promises.
//!
//! # Conditions and points
//!
//! The system adds those of its parts to its own conditions and `buggify` points: see `Protocol::conditions` and `Protocol::buggify_points`.
//!
//! # More
//!
//! - A handler that does not use the disk can take `&mut impl PartContext<MyPart>`, which wraps messages, timers and events. Multi-Paxos is written this way.
//! - Parts of one node need folders of their own on its disk: `Embeds::FOLDER`. `Boot` holds the state of a part until it has read its folder.
//! - Raft replaces its log by snapshots if `snapshot-after` is set. Nothing changes for the host.
//! - Members can join, leave and hand over the lead if the state machine is wrapped: `Raft<Administered<MyMachine>>`. These actions are operations of the
//!   workload, as in `scenarios/raft-admin/storm.toml`.
//! - With `checksums`, the host returns `Protocol::checksum` from `System::checksum`. It then covers the messages of all parts.

pub(crate) mod context;
pub(crate) mod setup;
pub(crate) mod boot;
pub(crate) mod monitor;
pub(crate) mod groups;
pub(crate) mod merge;
pub(crate) mod event_log;

use std::fmt::Debug;

use serde::Serialize;
use serde::de::DeserializeOwned;
use stormglass_core::id::Address;
use stormglass_core::milestone::Milestone;
use stormglass_core::system::System;

use crate::command::Command;
use crate::replicated::Protocol;
use crate::state_machine::StateMachine;
use crate::values::Index;

/// A protocol that nodes of a larger system run.
pub trait Part: Clone + Debug + 'static {
    /// The messages between the nodes that run this part, and their clients.
    type Message: Clone + Debug + Serialize + DeserializeOwned + Send + 'static;
    /// The timers of this part.
    type Timer: Copy + Ord + Debug + Send + 'static;
    /// The events that this part reports to its monitors.
    type Event: Clone + Debug + Serialize + Send + 'static;

    /// As [`System::milestone`], in a system that consists of this part alone.
    fn milestone(_event: &Self::Event) -> Option<Milestone> {
        None
    }

    /// As [`System::frequent_kind`].
    fn frequent_kind(_event: &Self::Event) -> Option<u8> {
        None
    }
}

/// A system whose nodes run the part `P`. [`embed!`](crate::embed) writes most of its methods.
pub trait Embeds<P: Part>: System {
    /// The folder of the part's files on the disk of a node, with a slash at its end. Parts in the same node need different folders.
    const FOLDER: &'static str = "";

    /// Wraps a message of the part.
    fn message(message: P::Message) -> Self::Message;

    /// Wraps a timer of the part.
    fn timer(timer: P::Timer) -> Self::Timer;

    /// Wraps an event of the part.
    fn event(event: P::Event) -> Self::Event;

    /// An event about a command that the part has executed, for monitors of the state machine. The answer
    /// is `None` if the leader proposed the command by itself. `notices` are those of [`StateMachine::notices`].
    #[inline]
    fn executed(
        _index: Index,
        _command: Command<<P::Machine as StateMachine>::Command>,
        _answer: Option<<P::Machine as StateMachine>::Answer>,
        _notices: &[(Address, <P::Machine as StateMachine>::Answer)],
    ) -> Option<Self::Event>
    where
        P: Protocol,
    {
        None
    }

    /// The part's event in an event of this system, for monitors; `None` if another part reported it.
    fn event_of(event: &Self::Event) -> Option<&P::Event>;

    /// The part in a node, for monitors; `None` if the node does not run it, or has not read its disk yet.
    fn part_of(node: &Self::Node) -> Option<&P>;
}

/// Writes the methods of [`Embeds`] that wrap and unwrap the messages, timers and events of a part.
///
/// `embed!(Raft<Zone>: Message::Zone, Timer::Zone, Event::Zone)` names the part, and the variants that hold them, boxed or not. If the system uses
/// the part's own messages or timers, name [`identity`](std::convert::identity). If it uses the part's own events, leave the last variant out.
#[macro_export]
macro_rules! embed {
    ($Part:ty: $message:path, $timer:path $(, $event:path)?) => {
        #[inline]
        fn message(message: <$Part as $crate::Part>::Message) -> Self::Message {
            $message(message.into())
        }

        #[inline]
        #[allow(unreachable_code, reason = "a part may have no timers")]
        fn timer(timer: <$Part as $crate::Part>::Timer) -> Self::Timer {
            $timer(timer)
        }

        #[inline]
        fn event(event: <$Part as $crate::Part>::Event) -> Self::Event {
            $(let event = $event(event.into());)?
            event
        }

        #[inline]
        fn event_of(event: &Self::Event) -> Option<&<$Part as $crate::Part>::Event> {
            $(let $event(event) = event else { return None };)?
            Some(event)
        }
    };
}
