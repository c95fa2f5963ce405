//! Triggers: a fault can begin just after an event of the run, instead of at a fixed time.
//!
//! A fault with a trigger waits for the event from its time `at` on. Once it has begun, it lasts for `until - at`, but not beyond the
//! beginning of the heal phase. If the event does not happen before that, the fault never begins.
//!
//! | key of a fault | meaning |
//! |---|---|
//! | `after = { answer = { operation = 17 } }` | It waits until a node has sent the answer to the operation with the id 17. It begins at the end of that step, while the answer is in flight. |
//! | `after = { answer = { operation = 17, message = 2 } }` | The same for the second message that nodes send to the client during this operation. Acknowledgements of TCP do not count (`System::has_payload`). |
//! | `after = { event = { kind = "reply", nth = 2 } }` | It waits for an event of a node: see [`nemesis`](crate::nemesis). A fault of a scenario can have this too. |
//! | ``after = { event = { kind = "condition", name = "db logs `sent a snapshot`", delay = "5ms" } }`` | It begins 5 ms after this condition of a program has held. The name is the one that reports show. |
//!
//! Only the kernel runs faults that wait for an answer. The minimizer writes them for any system that sets `System::COSTLY`.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::time::Duration;

use crate::fault::OpenFault;
use crate::plan::{OpenPlan, OpenPlannedFault};
use crate::problem::Problem;

pub use crate::compat::reserved::{check_unreserved, without_reserved};

/// The event for which a fault waits.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[non_exhaustive]
pub enum Trigger {
    /// A node has sent the answer to an operation. The fault begins at the end of that step, so the answer is still in flight.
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
        /// For `condition`: the condition, by the name that reports show. Default: any.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        name: Option<String>,
        /// How long after the event the fault begins.
        #[serde(default, skip_serializing_if = "is_at_once")]
        delay: Duration,
    },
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
}

impl NodeEvent {
    /// Whether only real programs do this.
    #[must_use]
    pub const fn needs_operating_system(self) -> bool {
        matches!(self, NodeEvent::Rename | NodeEvent::UnusualLine | NodeEvent::Condition)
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
        Trigger::Event { kind, nth, name: None, delay: Duration::ZERO }
    }

    /// The same trigger of an event, but its fault begins this much later.
    #[must_use]
    pub fn delayed(mut self, by: Duration) -> Trigger {
        if let Trigger::Event { delay, .. } = &mut self {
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
            Trigger::Event { .. } => None,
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
            Trigger::Event { kind, nth, name, delay } => {
                if delay.is_zero() { f.write_str("just") } else { delay.fmt(f) }?;
                match name {
                    Some(name) => write!(f, " after `{name}` holds"),
                    None => write!(f, " after {kind}"),
                }?;
                if *nth == 1 { Ok(()) } else { write!(f, ", once that has happened {nth} times") }
            }
        }
    }
}

impl Trigger {
    /// What is wrong with it as the trigger of a fault, which has this path. `has_operation` tells whether an id exists.
    pub(crate) fn problem(
        &self,
        path: &str,
        fault: &OpenFault,
        has_operation: &dyn Fn(u64) -> bool,
    ) -> Option<Problem> {
        let at = |key: &str, what: &str| Problem::new(format!("{path}.after{key}"), what);
        Some(match *self {
            _ if matches!(fault, OpenFault::Surge(_) | OpenFault::HotKey(_)) => {
                at("", &format!("{} cannot wait, because its operations have fixed times", fault.name()))
                    .help("remove `after`")
            }
            Trigger::Event { nth: 0, .. } => {
                at(".event.nth", "events are counted from 1").expected("at least 1")
            }
            Trigger::Event { kind, name: Some(_), .. } if kind != NodeEvent::Condition => {
                at(".event.name", "only a condition has a name")
                    .help("remove it, or set `kind = \"condition\"`")
            }
            Trigger::Answer { message: 0, .. } => {
                at(".answer.message", "messages are counted from 1").expected("at least 1")
            }
            Trigger::Answer { operation, .. } if !has_operation(operation) => {
                at(".answer.operation", &format!("the plan has no operation with the id {operation}"))
                    .expected("the id of an operation")
                    .help("remove `after`, so that the fault begins at its own time")
            }
            _ => return None,
        })
    }
}

impl OpenPlan {
    /// What is wrong with the trigger of a fault, which has this path.
    pub(crate) fn trigger_problem(&self, path: &str, fault: &OpenPlannedFault) -> Option<Problem> {
        let has_operation = |id| self.operations.iter().any(|planned| planned.id == id);
        fault.after.as_ref()?.problem(path, &fault.inject, &has_operation)
    }
}
