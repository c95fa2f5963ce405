//! What the kernel and the stages above it share about the points of [triggers](crate::trigger).

use super::secrets::stands_for;
use stormglass_core::system::Role;
use stormglass_core::time::{Duration, Time};

use super::requests::begins_with;
use crate::plan::Plan;
use crate::trigger::{NodeEvent, Stage, Trigger};

/// Something for which a step can wait.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Point {
    /// With its name, which is empty if it has none.
    Event(NodeEvent, &'static str),
    /// With the id of the operation or fault.
    Step(Stage, u64),
    /// The id of an operation, and the number of a message of its answer.
    Message(u64, u32),
}

/// A point that a run has reached.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reached {
    pub at: Time,
    pub point: Point,
    /// The index of the node that did it.
    pub node: Option<usize>,
    /// Where a fault begins: the role of each node just before, or `None` if it was down.
    pub roles: Vec<Option<Role>>,
}

impl Point {
    /// Whether the trigger waits for such a point. Its node and its count are not considered.
    #[must_use]
    pub fn matches(self, trigger: &Trigger) -> bool {
        match (self, trigger) {
            (Point::Event(event, own), Trigger::Event { kind, name, .. }) => {
                event == *kind && name.as_ref().is_none_or(|name| stands_for(name, own))
            }
            (_, &Trigger::Step { kind, id, .. }) => self == Point::Step(kind, id),
            (_, &Trigger::Answer { operation, message }) => self == Point::Message(operation, message),
            _ => false,
        }
    }
}

/// Whether the trigger waits for this event of a request with this [name](super::requests::name).
#[must_use]
pub fn matches_request(event: NodeEvent, own: &str, trigger: &Trigger) -> bool {
    matches!(trigger, Trigger::Event { kind, name, .. } if *kind == event && name.as_ref().is_none_or(|name| begins_with(own, name)))
}

/// The event with this name, or with any name if it is empty. It counts only after the fault with the id `since` has begun.
#[must_use]
pub fn named_event(kind: NodeEvent, name: &str, nth: u32, since: Option<u64>) -> Trigger {
    let name = (!name.is_empty()).then(|| name.to_owned());
    Trigger::Event { kind, nth, name, delay: Duration::ZERO, by: None, since }
}

/// Whether a run must follow its operations and faults to find the point of this trigger. Only the kernel does that.
#[must_use]
pub fn needs_steps(trigger: &Trigger) -> bool {
    trigger.fault().is_some() || trigger.node_event().is_none_or(|event| event == NodeEvent::Acknowledged)
}

/// Whether a run of this plan follows them. A run with a boot may continue with any plan.
#[must_use]
pub fn follows_steps(plan: &Plan) -> bool {
    plan.boot.is_some()
        || plan.script.is_some()
        || !plan.names.is_empty()
        || !plan.waits.is_empty()
        || plan.triggers().any(needs_steps)
}
