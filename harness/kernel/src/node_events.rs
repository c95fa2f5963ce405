//! The faults that wait for an [event of a node](NodeEvent), and what the kernel must remember to notice such events.

use std::sync::Arc;

use stormglass_core::random::CausalId;
use stormglass_core::time::Duration;
use stormglass_plan::plan::OpenPlan;
use stormglass_plan::trigger::{NodeEvent, Trigger};

/// A message is unusual if none of this many earlier messages of its sender was of its kind.
const RECENT: u64 = 16;

#[derive(Clone, Debug)]
pub(crate) struct NodeEvents {
    waiting: Vec<WaitingFault>,
    /// The faults whose events have happened, each with the node of its event.
    fired: Vec<(usize, usize)>,
    /// What each node has sent to other nodes. Empty if no fault waits for an unusual message.
    sent: Vec<SentKinds>,
    /// While a fault begins: the node of its event.
    pub(crate) preferred: Option<usize>,
}

#[derive(Clone, Debug)]
struct WaitingFault {
    event: NodeEvent,
    /// The condition that must hold, if not any.
    name: Option<Arc<str>>,
    delay: Duration,
    /// How many more such events must happen.
    left: u32,
    /// Its index in the plan.
    fault: usize,
    id: CausalId,
}

#[derive(Clone, Debug, Default)]
struct SentKinds {
    messages: u64,
    /// Each kind, with the number of the last message of it.
    last: Vec<(u32, u64)>,
}

impl NodeEvents {
    /// `None` if no fault of the plan waits for an event of a node. A run with a boot may continue with any plan.
    pub(crate) fn of(plan: &OpenPlan) -> Option<NodeEvents> {
        let events: Vec<NodeEvent> =
            plan.faults.iter().filter_map(|fault| fault.after.as_ref()?.node_event()).collect();
        let senders =
            if events.contains(&NodeEvent::UnusualMessage) { plan.cluster.nodes().len() } else { 0 };
        let sent = vec![SentKinds::default(); senders];
        (!events.is_empty() || plan.boot.is_some()).then_some(NodeEvents {
            waiting: Vec::new(),
            fired: Vec::new(),
            sent,
            preferred: None,
        })
    }

    /// Makes a fault wait for the event of its trigger.
    pub(crate) fn wait(&mut self, trigger: Trigger, fault: usize, id: CausalId) {
        if let Trigger::Event { kind, nth, name, delay, .. } = trigger {
            self.waiting.push(WaitingFault {
                event: kind,
                name: name.map(Arc::from),
                delay,
                left: nth,
                fault,
                id,
            });
        }
    }

    /// The faults that still wait will never begin.
    pub(crate) fn end_waiting(&mut self) {
        self.waiting.clear();
    }

    pub(crate) const fn needs_kinds(&self) -> bool {
        !self.sent.is_empty()
    }

    /// A node sends a message of this kind to a node. Returns whether that is unusual.
    pub(crate) fn is_unusual(&mut self, node: usize, kind: u32) -> bool {
        let SentKinds { messages, last } = &mut self.sent[node];
        *messages += 1;
        match last.iter_mut().find(|(known, _)| *known == kind) {
            Some((_, number)) => *messages - std::mem::replace(number, *messages) > RECENT,
            None => {
                last.push((kind, *messages));
                true
            }
        }
    }

    /// A node has done something. `name` is that of a condition. `begin` gets the faults that must begin, each with its delay.
    pub(crate) fn happened(
        &mut self,
        (event, name): (NodeEvent, &str),
        node: usize,
        begin: &mut dyn FnMut(usize, CausalId, Duration),
    ) {
        self.waiting.retain_mut(|waiting| {
            if waiting.event != event || waiting.name.as_deref().is_some_and(|own| own != name) {
                return true;
            }
            waiting.left = waiting.left.saturating_sub(1);
            if waiting.left == 0 {
                self.fired.push((waiting.fault, node));
                begin(waiting.fault, waiting.id, waiting.delay);
            }
            waiting.left > 0
        });
    }

    /// The node whose event a fault has waited for.
    pub(crate) fn node_of(&self, fault: usize) -> Option<usize> {
        self.fired.iter().rev().find(|(fired, _)| *fired == fault).map(|&(_, node)| node)
    }
}
