//! Triggers: a fault can begin just after an event of the run, instead of at a fixed time.
//!
//! A fault with a trigger waits for the event from its time `at` on. Once it has begun, it lasts for `until - at`, but not beyond the
//! beginning of the heal phase. If the event does not happen before that, the fault never begins.
//!
//! A file has the trigger in the line of its fault: `after = { answer = { operation = 17 } }`. A [`Plan`] keeps its triggers in the
//! reserved entry of `params`, which systems never see.

use std::borrow::Cow;
use std::fmt;

use serde::{Deserialize, Serialize};
use toml::{Table, Value};

use crate::fault::Fault;
use crate::plan::{Plan, PlannedFault};
use crate::problem::Problem;
use crate::reserved::{self, RESERVED};

/// The table in the reserved entry that has the triggers, by the ids of their faults.
const TRIGGERS: &str = "triggers";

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

impl Plan {
    /// The trigger of the fault with this id. `None` if the fault begins at its own time.
    #[must_use]
    pub fn trigger(&self, fault: u64) -> Option<Trigger> {
        reserved::table(&self.params, TRIGGERS)?.get(&fault.to_string())?.clone().try_into().ok()
    }

    /// Sets or removes the trigger of the fault with this id.
    ///
    /// # Panics
    /// If the trigger contains a number that TOML cannot represent.
    pub fn set_trigger(&mut self, fault: u64, trigger: Option<&Trigger>) {
        let trigger = trigger.map(|trigger| Value::try_from(trigger).expect("ids are smaller than 2⁶³"));
        reserved::change(&mut self.params, TRIGGERS, |triggers| match trigger {
            Some(trigger) => drop(triggers.insert(fault.to_string(), trigger)),
            None => drop(triggers.remove(&fault.to_string())),
        });
    }

    /// The settings of the system: `params` without the reserved entry.
    #[must_use]
    pub fn settings(&self) -> Cow<'_, Table> {
        without_reserved(&self.params)
    }

    /// What is wrong with the trigger of a fault, which has this path.
    pub(crate) fn trigger_problem(&self, path: &str, fault: &PlannedFault) -> Option<Problem> {
        let trigger = self.trigger(fault.id)?;
        if matches!(fault.inject, Fault::Surge(_) | Fault::HotKey(_)) {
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

/// Checks that the `params` of a file do not contain the reserved entry.
///
/// # Errors
/// If they do.
pub fn check_unreserved(params: &Table) -> Result<(), Problem> {
    match params.contains_key(RESERVED) {
        true => Err(Problem::new(format!("params.{RESERVED}"), format!("the name `{RESERVED}` is reserved"))
            .expected("a setting of the system")),
        false => Ok(()),
    }
}

/// The settings of the system in the `params` of a plan.
#[must_use]
pub fn without_reserved(params: &Table) -> Cow<'_, Table> {
    let mut settings = Cow::Borrowed(params);
    if params.contains_key(RESERVED) {
        settings.to_mut().remove(RESERVED);
    }
    settings
}
