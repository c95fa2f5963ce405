//! Protocols that are parts of larger systems.
//!
//! A protocol such as Raft is written once, as a [`Part`]. Its methods are generic over the system that contains it, and wrap its
//! messages, timers and events with [`Embeds`]. This costs nothing at run time. A system that consists of one part embeds it like any
//! other system.
//!
//! `docs/reference/parts.md` has the rules.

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
