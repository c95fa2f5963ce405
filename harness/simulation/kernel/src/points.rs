//! Matches the points of a run with the [triggers](stormglass_plan::trigger) of the steps that wait for them.

use stormglass_core::random::CausalId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_plan::plan::Plan;
use stormglass_plan::points::{Point, Reached, matches_request};
use stormglass_plan::trigger::{NodeEvent, Stage, Trigger};

use crate::listing::Listing;

/// A message is unusual if none of this many earlier messages of its sender was of its kind.
const RECENT: u64 = 16;

/// A step, by its index in the plan.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Waiter {
    Fault(u32),
    /// The end of a fault.
    End(u32),
    Operation(u32),
    /// A wait of the script, by its number.
    Script(u32),
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Points {
    waiting: Vec<Waiting>,
    /// The steps whose points were reached: when each may happen, and the node of its point.
    released: SortedMap<Waiter, (Time, Option<usize>)>,
    /// Those of them that the world must still schedule.
    pub(crate) due: Vec<(Waiter, CausalId, Time)>,
    /// The faults that have waited for a message. They begin at the end of the step that sends it.
    pub(crate) due_in_step: Vec<(u32, CausalId)>,
    /// The stages of steps, the changes of roles and the renames so far, if the run follows its steps.
    pub(crate) reached: Option<Vec<Reached>>,
    /// The indexes of the nodes that have names.
    pub(crate) names: SortedMap<String, usize>,
    /// What each node has sent to other nodes. Empty if no step waits for an unusual message.
    sent: Vec<SentKinds>,
    /// While a fault begins: the node of its point.
    pub(crate) preferred: Option<usize>,
    /// Only if a search has asked for the classes of points.
    pub(crate) listing: Option<Box<Listing>>,
    /// When a node has last restarted, or taken another role.
    pub(crate) last_change: Time,
}

#[derive(Clone, Debug)]
struct Waiting {
    trigger: Trigger,
    /// How many more such points must be reached.
    left: u32,
    /// The id of a fault that must still begin before points count.
    since: Option<u64>,
    step: Waiter,
    id: CausalId,
}

#[derive(Clone, Debug, Default)]
struct SentKinds {
    messages: u64,
    /// Each kind, with the number of the last message of it.
    last: Vec<(u32, u64)>,
}

impl Points {
    /// `None` if the run has no use for its points.
    pub(crate) fn of(plan: &Plan, follows_steps: bool) -> Option<Points> {
        let needs_kinds = plan.triggers().any(|it| it.node_event() == Some(NodeEvent::UnusualMessage));
        (follows_steps || plan.triggers().next().is_some()).then(|| Points {
            sent: vec![SentKinds::default(); if needs_kinds { plan.cluster.nodes().len() } else { 0 }],
            reached: follows_steps.then(Vec::new),
            ..Points::default()
        })
    }

    /// Makes a step wait. If it waits for a stage that another step has passed, it is released at once.
    pub(crate) fn wait(&mut self, trigger: Trigger, step: Waiter, id: CausalId) {
        let earlier = |point| self.reached.iter().flatten().rfind(|it| it.point == point);
        let (left, since, passed) = match trigger {
            Trigger::Event { nth, since, .. } => {
                (nth, since.filter(|&fault| earlier(Point::Step(Stage::FaultBegins, fault)).is_none()), None)
            }
            Trigger::Step { kind, id, .. } => (1, None, earlier(Point::Step(kind, id)).cloned()),
            _ => (1, None, None),
        };
        self.waiting.push(Waiting { trigger, left, since, step, id });
        passed.iter().for_each(|passed| self.release(passed, &|trigger| passed.point.matches(trigger)));
    }

    /// The faults that still wait will never begin.
    pub(crate) fn end_waiting(&mut self) {
        self.waiting.retain(|it| matches!(it.step, Waiter::Operation(_)));
    }

    pub(crate) fn forget(&mut self, step: Waiter) {
        self.waiting.retain(|it| it.step != step);
    }

    /// From now on, it notices the unusual messages of this many nodes.
    pub(crate) fn watch_kinds(&mut self, nodes: usize) {
        self.sent.resize(nodes, SentKinds::default());
    }

    pub(crate) fn reach(&mut self, reached: Reached) {
        self.release(&reached, &|trigger| reached.point.matches(trigger));
        if let Point::Event(NodeEvent::RoleChange | NodeEvent::Restart, _) = reached.point {
            self.last_change = reached.at;
        }
        if let (Some(all), Point::Step(..) | Point::Event(NodeEvent::RoleChange | NodeEvent::Rename, _)) =
            (&mut self.reached, reached.point)
        {
            all.push(reached);
        }
    }

    /// A node has begun to send a request with this name, or its answer.
    pub(crate) fn reach_request(&mut self, event: NodeEvent, name: &str, node: usize, at: Time) {
        let reached = Reached { at, point: Point::Event(event, ""), node: Some(node), roles: Vec::new() };
        self.release(&reached, &|trigger| matches_request(event, name, trigger));
    }

    fn release(&mut self, &Reached { at, point, node, .. }: &Reached, matches: &dyn Fn(&Trigger) -> bool) {
        self.waiting.retain_mut(|Waiting { trigger, left, since, step, id }| {
            since.take_if(|fault| point == Point::Step(Stage::FaultBegins, *fault));
            if since.is_some() || !matches(trigger) {
                return true;
            }
            let name = trigger.node_name().map(str::to_owned);
            let named = name.as_ref().and_then(|name| self.names.get(name));
            *left = left.saturating_sub(named.is_none_or(|&named| Some(named) == node).into());
            if *left > 0 {
                return true;
            }
            if let Some((name, node)) = name.zip(node) {
                self.names.insert(name, node);
            }
            self.released.insert(*step, (at + trigger.delay(), node));
            match (point, *step) {
                (Point::Message(..), Waiter::Fault(fault)) => self.due_in_step.push((fault, *id)),
                _ => self.due.push((*step, *id, at + trigger.delay())),
            }
            false
        });
    }

    /// Whether this point can release a step now.
    pub(crate) fn is_awaited(&self, point: Point) -> bool {
        self.waiting.iter().any(|it| it.left == 1 && it.since.is_none() && point.matches(&it.trigger))
    }

    pub(crate) fn is_released(&self, step: Waiter, now: Time) -> bool {
        self.released.get(&step).is_some_and(|&(at, _)| at <= now)
    }

    /// The node of the point for which a step has waited.
    pub(crate) fn node_of(&self, step: Waiter) -> Option<usize> {
        self.released.get(&step)?.1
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
}
