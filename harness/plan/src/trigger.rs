//! Triggers: a fault can begin just after an event of the run, instead of at a fixed time.
//!
//! A fault with a trigger waits for the event from its time `at` on. Once it has begun, it lasts for `until - at`, but not beyond the
//! beginning of the heal phase. If the event does not happen before that, the fault never begins.
//!
//! | key of a fault | meaning |
//! |---|---|
//! | `after = { answer = { operation = 17 } }` | It waits until a node has sent the answer to the operation with the id 17. It begins at the end of that step, while the answer is in flight. |
//! | `after = { answer = { operation = 17, message = 2 } }` | The same for the second message that nodes send to the client during this operation. Acknowledgements of TCP do not count (`System::has_payload`). |
//! | `after = { event = { kind = "reply", nth = 2 } }` | It waits for an event of a node: see [`nemesis`](crate::nemesis). |
//!
//! Only the kernel runs faults that wait for an answer. The minimizer writes them for any system that sets `System::COSTLY`.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::fault::OpenFault;
use crate::plan::{OpenPlan, OpenPlannedFault};
use crate::problem::Problem;

pub use crate::compat::reserved::{check_unreserved, without_reserved};

/// The event for which a fault waits.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[non_exhaustive]
pub enum Trigger {
    /// A node has sent the answer to an operation. The fault begins at the end of that step, so the answer is still in flight.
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
    },
}

/// Something that a node does, after which a fault is most likely to show a bug.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
        })
    }
}

const fn first() -> u32 {
    1
}

const fn is_first(message: &u32) -> bool {
    *message == 1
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
        Trigger::Event { kind, nth }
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
            Trigger::Event { kind, nth: 1 } => write!(f, "just after {kind}"),
            Trigger::Event { kind, nth } => {
                write!(f, "just after {kind}, once that has happened {nth} times")
            }
        }
    }
}

impl OpenPlan {
    /// What is wrong with the trigger of a fault, which has this path.
    pub(crate) fn trigger_problem(&self, path: &str, fault: &OpenPlannedFault) -> Option<Problem> {
        let trigger = fault.after.clone()?;
        if matches!(fault.inject, OpenFault::Surge(_) | OpenFault::HotKey(_)) {
            let what =
                format!("{} cannot wait, because its operations have fixed times", fault.inject.name());
            return Some(Problem::new(format!("{path}.after"), what).help("remove `after`"));
        }
        let (operation, message) = match trigger {
            Trigger::Answer { operation, message } => (operation, message),
            Trigger::Event { nth, .. } => {
                let problem = Problem::new(format!("{path}.after.event.nth"), "events are counted from 1");
                return (nth == 0).then(|| problem.expected("at least 1"));
            }
        };
        if message == 0 {
            let problem = Problem::new(format!("{path}.after.answer.message"), "messages are counted from 1");
            return Some(problem.expected("at least 1"));
        }
        self.operations.iter().all(|planned| planned.id != operation).then(|| {
            let what = format!("the plan has no operation with the id {operation}");
            Problem::new(format!("{path}.after.answer.operation"), what)
                .expected("the id of an operation")
                .help("remove `after`, so that the fault begins at its own time")
        })
    }
}
