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

    /// The id of the operation that the trigger needs, if any.
    #[must_use]
    pub const fn operation(&self) -> Option<u64> {
        match self {
            Trigger::Answer { operation, .. } => Some(*operation),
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
        let Trigger::Answer { operation, message } = self.trigger(fault.id)?;
        if matches!(fault.inject, Fault::Surge(_) | Fault::HotKey(_)) {
            let what =
                format!("{} cannot wait, because its operations have fixed times", fault.inject.name());
            return Some(Problem::new(format!("{path}.after"), what).help("remove `after`"));
        }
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
