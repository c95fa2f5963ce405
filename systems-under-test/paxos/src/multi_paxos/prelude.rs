//! The names that all roles of a server use.

pub(super) use stormglass_core::prelude::*;
pub(super) use stormglass_core::sorted::SortedMap;
pub(super) use stormglass_kit::{Command, Embeds, Entries, Index, PartContext, StateMachine};

pub(super) use super::message::MessageOf;
pub(super) use super::replica::{Replica, RoleState};
pub(super) use super::{Event, Message, MultiPaxos, MultiPaxosBug, MultiPaxosSetup};
pub(super) use super::{Proposal, Settings, Snapshot, Timer};
pub(super) use crate::Ballot;

/// The context of a handler that changes only memory.
pub(super) trait Cx<M: StateMachine>: PartContext<MultiPaxos<M>> {}

impl<M: StateMachine, C: PartContext<MultiPaxos<M>>> Cx<M> for C {}
