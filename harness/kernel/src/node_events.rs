//! The faults that wait for an [event of a node](NodeEvent), and what the kernel must remember to notice such events.

use stormglass_core::random::CausalId;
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

#[derive(Clone, Copy, Debug)]
struct WaitingFault {
    event: NodeEvent,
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
    /// `None` if no fault of the plan waits for an event of a node.
    pub(crate) fn of(plan: &OpenPlan) -> Option<NodeEvents> {
        let event = |trigger: &Trigger| match *trigger {
            Trigger::Event { kind, .. } => Some(kind),
            _ => None,
        };
        let events: Vec<NodeEvent> =
            plan.faults.iter().filter_map(|fault| event(fault.after.as_ref()?)).collect();
        let senders =
            if events.contains(&NodeEvent::UnusualMessage) { plan.cluster.nodes().len() } else { 0 };
        let sent = vec![SentKinds::default(); senders];
        (!events.is_empty()).then_some(NodeEvents {
            waiting: Vec::new(),
            fired: Vec::new(),
            sent,
            preferred: None,
        })
    }

    /// Makes a fault wait for the `nth` such event.
    pub(crate) fn wait(&mut self, event: NodeEvent, nth: u32, fault: usize, id: CausalId) {
        self.waiting.push(WaitingFault { event, left: nth, fault, id });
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

    /// A node has done something. `begin` gets the faults that must begin now.
    pub(crate) fn happened(&mut self, event: NodeEvent, node: usize, begin: &mut dyn FnMut(usize, CausalId)) {
        self.waiting.retain_mut(|waiting| {
            if waiting.event != event {
                return true;
            }
            waiting.left = waiting.left.saturating_sub(1);
            if waiting.left == 0 {
                self.fired.push((waiting.fault, node));
                begin(waiting.fault, waiting.id);
            }
            waiting.left > 0
        });
    }

    /// The node whose event a fault has waited for.
    pub(crate) fn node_of(&self, fault: usize) -> Option<usize> {
        self.fired.iter().rev().find(|(fired, _)| *fired == fault).map(|&(_, node)| node)
    }
}
