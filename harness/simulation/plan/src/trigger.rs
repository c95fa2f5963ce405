//! Triggers: a fault or an operation can wait for a point of the run, instead of happening at a fixed time.
//!
//! A point is something that the system does, described so that it can be found again in a slightly different run. `docs/reference/search.md`
//! lists them. A step waits from its time `at` on. Once a fault has begun, it lasts for `until - at`, but not beyond the beginning of the heal
//! phase. If its point is not reached before that, the fault never begins.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::id::NodeId;
use stormglass_core::time::Duration;

use crate::secrets::without_secret;

/// The point for which a fault or an operation waits.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[non_exhaustive]
pub enum Trigger {
    /// A node has sent one message of the answer to an operation. The fault begins at the end of that step, so the answer is still in flight.
    #[cfg_attr(feature = "schema", schemars(skip))]
    #[non_exhaustive]
    Answer {
        /// The id of the operation.
        operation: u64,
        /// Which message is the answer, from 1. Those count that nodes send to the client while the operation is open, if they
        /// [have a payload](stormglass_core::system::System::has_payload).
        #[serde(default = "first", skip_serializing_if = "is_first")]
        message: u32,
    },
    /// A node has done something. The fault begins at that time, after the step. If its target leaves a choice, as `one` and `minority`
    /// do, this node is chosen first.
    #[non_exhaustive]
    Event {
        /// What the node has done.
        kind: NodeEvent,
        /// Which of these events it is, from 1. Those of all nodes count, from the time of the fault on.
        #[serde(default = "first", skip_serializing_if = "is_first")]
        nth: u32,
        /// For `condition`, its name in reports. For `role-change`, the new role. For `acknowledged`, the kind of the operation, such as
        /// `write`. For `request` and `answer`, how the request begins, such as `POST /orders`. Default: any.
        #[serde(default, skip_serializing_if = "Option::is_none", serialize_with = "without_secret")]
        name: Option<String>,
        /// How long after the event the fault begins.
        #[serde(default, skip_serializing_if = "is_at_once")]
        delay: Duration,
        /// A name for the node. After `by = "old"`, the target `"@old"` means this node. If a node has that name already, only its events count.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        by: Option<String>,
        /// Events count only after the fault with this id has begun.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "schema", schemars(skip))]
        since: Option<u64>,
    },
    /// Another step of the plan has reached a stage. That may have happened before the waiting began.
    #[cfg_attr(feature = "schema", schemars(skip))]
    #[non_exhaustive]
    Step {
        /// The stage, which also says whether the step is an operation or a fault.
        kind: Stage,
        /// The id of the step.
        id: u64,
        /// How long after that moment the waiting ends.
        #[serde(default, skip_serializing_if = "is_at_once")]
        delay: Duration,
        /// A name for the node that has answered.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        by: Option<String>,
    },
}

/// A moment of an operation or a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Stage {
    /// A client has invoked the operation.
    Invoked,
    /// As [`NodeEvent::Acknowledged`].
    Acknowledged,
    /// The fault has begun.
    FaultBegins,
    /// The fault has ended.
    FaultEnds,
}

/// Which node gets a name, if a fault uses that name before a point has given it. Nodes without a name come first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
#[non_exhaustive]
pub struct NodeChoice {
    /// Its role at that time. Any node that does not lead can stand in for a role other than `leader`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub role: Option<String>,
    /// The nodes to choose from. Default: all.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub among: Vec<NodeId>,
}

/// Something that a node does, after which a fault is most likely to show a bug.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum NodeEvent {
    /// It has taken another role.
    RoleChange,
    /// It has asked for a sync, which has not completed.
    UnsyncedWrite,
    /// It has sent a message to a client.
    Reply,
    /// It has started again after a crash.
    Restart,
    /// It has sent a message to a node, and none of its last 16 such messages was of this kind. The variants of enums are the kinds.
    UnusualMessage,
    /// One of its syncs has succeeded.
    Sync,
    /// One of its syncs has failed.
    FailedSync,
    /// Its program has renamed a file on the disk.
    Rename,
    /// Its program has logged a line, and none of its last 16 lines had the same words.
    UnusualLine,
    /// Its program has logged a line that matches a pattern of `sometimes`, or has asserted a condition that holds.
    Condition,
    /// It has sent the whole answer with which an operation succeeds. Only the client knows that an answer is whole, so the network
    /// delivers the awaited answer without a delay.
    Acknowledged,
    /// Its program has begun to send a request on a TCP connection that it has opened.
    Request,
    /// Its program has begun to send the answer to such a request.
    Answer,
}

impl NodeEvent {
    /// Whether only real programs do this.
    #[must_use]
    pub const fn needs_operating_system(self) -> bool {
        use NodeEvent::{Answer, Condition, Rename, Request, UnusualLine};
        matches!(self, Rename | UnusualLine | Condition | Request | Answer)
    }
}

/// `a node changes its role`.
impl fmt::Display for NodeEvent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            NodeEvent::RoleChange => "a node changes its role",
            NodeEvent::UnsyncedWrite => "a node asks for a sync",
            NodeEvent::Reply => "a node replies to a client",
            NodeEvent::Restart => "a node restarts",
            NodeEvent::UnusualMessage => "a node sends an unusual message",
            NodeEvent::Sync => "a sync ends",
            NodeEvent::FailedSync => "a sync fails",
            NodeEvent::Rename => "a node renames a file",
            NodeEvent::UnusualLine => "a node logs an unusual line",
            NodeEvent::Condition => "a condition holds",
            NodeEvent::Acknowledged => "an operation is acknowledged",
            NodeEvent::Request => "a node sends a request",
            NodeEvent::Answer => "a node answers a request",
        })
    }
}

const fn first() -> u32 {
    1
}

const fn is_first(message: &u32) -> bool {
    *message == 1
}

const fn is_at_once(delay: &Duration) -> bool {
    delay.is_zero()
}

impl Trigger {
    /// Waits until a node has sent this message of the answer to the operation with this id.
    #[must_use]
    pub const fn answer(operation: u64, message: u32) -> Trigger {
        Trigger::Answer { operation, message }
    }

    /// Waits until nodes have done this `nth` times.
    #[must_use]
    pub const fn event(kind: NodeEvent, nth: u32) -> Trigger {
        Trigger::Event { kind, nth, name: None, delay: Duration::ZERO, by: None, since: None }
    }

    /// Waits until the operation or fault with this id has reached a stage.
    #[must_use]
    pub const fn step(kind: Stage, id: u64) -> Trigger {
        Trigger::Step { kind, id, delay: Duration::ZERO, by: None }
    }

    /// The name that it gives to its node, if any.
    #[must_use]
    pub fn node_name(&self) -> Option<&str> {
        match self {
            Trigger::Event { by, .. } | Trigger::Step { by, .. } => by.as_deref(),
            Trigger::Answer { .. } => None,
        }
    }

    /// How long after its point the waiting ends.
    #[must_use]
    pub const fn delay(&self) -> Duration {
        match self {
            Trigger::Event { delay, .. } | Trigger::Step { delay, .. } => *delay,
            Trigger::Answer { .. } => Duration::ZERO,
        }
    }

    /// The id of the fault that the trigger needs, if any.
    #[must_use]
    pub const fn fault(&self) -> Option<u64> {
        match self {
            Trigger::Step { kind: Stage::FaultBegins | Stage::FaultEnds, id, .. } => Some(*id),
            Trigger::Event { since, .. } => *since,
            _ => None,
        }
    }

    /// The same trigger of an event, but its fault begins this much later.
    #[must_use]
    pub fn delayed(mut self, by: Duration) -> Trigger {
        if let Trigger::Event { delay, .. } | Trigger::Step { delay, .. } = &mut self {
            *delay = by;
        }
        self
    }

    /// The event for which it waits, if any.
    #[must_use]
    pub const fn node_event(&self) -> Option<NodeEvent> {
        if let Trigger::Event { kind, .. } = self { Some(*kind) } else { None }
    }

    /// The id of the operation that the trigger needs, if any.
    #[must_use]
    pub const fn operation(&self) -> Option<u64> {
        match self {
            Trigger::Answer { operation, .. } => Some(*operation),
            Trigger::Step { kind: Stage::Invoked | Stage::Acknowledged, id, .. } => Some(*id),
            _ => None,
        }
    }
}

/// `just after the answer to operation 17 is sent`.
impl fmt::Display for Trigger {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Trigger::Answer { operation, message: 1 } => {
                write!(f, "just after the answer to operation {operation} is sent")
            }
            Trigger::Answer { operation, message } => {
                write!(f, "just after message {message} of the answer to operation {operation} is sent")
            }
            Trigger::Event { kind, nth, name, delay, since, .. } => {
                if delay.is_zero() { f.write_str("just") } else { delay.fmt(f) }?;
                match (kind, name) {
                    (NodeEvent::RoleChange, Some(role)) => write!(f, " after a node becomes {role}"),
                    (NodeEvent::Acknowledged, Some(kind)) => write!(f, " after `{kind}` is acknowledged"),
                    (NodeEvent::Request, Some(name)) => write!(f, " after a node sends `{name}`"),
                    (NodeEvent::Answer, Some(name)) => write!(f, " after a node answers `{name}`"),
                    (_, Some(name)) => write!(f, " after `{name}` holds"),
                    (_, None) => write!(f, " after {kind}"),
                }?;
                if *nth == 1 { Ok(()) } else { write!(f, ", once that has happened {nth} times") }?;
                since.map_or(Ok(()), |fault| write!(f, ", counted from fault {fault}"))
            }
            Trigger::Step { kind, id, delay, .. } => {
                if delay.is_zero() { f.write_str("just") } else { delay.fmt(f) }?;
                match kind {
                    Stage::Invoked => write!(f, " after operation {id} is invoked"),
                    Stage::Acknowledged => write!(f, " after operation {id} is acknowledged"),
                    Stage::FaultBegins => write!(f, " after fault {id} begins"),
                    Stage::FaultEnds => write!(f, " after fault {id} ends"),
                }
            }
        }?;
        self.node_name().map_or(Ok(()), |name| write!(f, " (on @{name})"))
    }
}
