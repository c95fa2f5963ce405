//! Events that reach the monitors of a part without a variant in the `Event` of the system.

use std::collections::VecDeque;
use std::fmt;

use stormglass_core::counts::Counts;
use stormglass_core::coverage::Coverage;
use stormglass_core::history::Retractions;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;

use super::monitor::Members;
use crate::{Group, GroupView, Part, PartMonitor};

/// The latest events of a part, in the memory of its node. It is for a system whose `Event` is released, and so cannot gain a variant.
///
/// Monitors read the log when the node next emits any event, so they see a later time and a later state. Timelines do not show these events.
#[derive(Clone)]
pub struct EventLog<E> {
    latest: VecDeque<E>,
    capacity: usize,
    count: usize,
}

impl<E> EventLog<E> {
    /// An empty log. If a monitor falls behind by more than `capacity` events, it excuses this node until it restarts.
    #[must_use]
    pub const fn new(capacity: usize) -> EventLog<E> {
        EventLog { latest: VecDeque::new(), capacity, count: 0 }
    }

    /// Adds an event.
    pub fn push(&mut self, event: E) {
        self.count += 1;
        self.latest.push_back(event);
        if self.latest.len() > self.capacity {
            self.latest.pop_front();
        }
    }

    /// The events after the first `count`; `None` if some of them are gone.
    fn after(&self, count: usize) -> Option<impl Iterator<Item = &E>> {
        Some(self.latest.range(self.latest.len().checked_sub(self.count - count)?..))
    }

    /// Converts a monitor of a part to one of the system. `find` returns the part and its log in the nodes that run it.
    pub fn lift<S: System, P: Part<Event = E>>(
        monitor: impl PartMonitor<P>,
        find: impl Fn(&S::Node) -> Option<(&P, &EventLog<E>)> + Copy + 'static,
    ) -> Box<dyn Monitor<S>> {
        Box::new(LogReader { monitor, find, read: SortedMap::new(), missed: 0 })
    }
}

/// The printed states of nodes leave the events out.
impl<E> fmt::Debug for EventLog<E> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("EventLog").finish_non_exhaustive()
    }
}

#[derive(Clone)]
struct LogReader<T, F> {
    monitor: T,
    find: F,
    /// For each node, how many of its events have passed, and whether the monitor has seen all of them.
    read: SortedMap<NodeId, (usize, bool)>,
    missed: u64,
}

/// All nodes, with their parts.
fn members<S: System, P>(part_of: impl Fn(&S::Node) -> Option<&P>, world: &dyn View<S>) -> impl GroupView<P> {
    Members { group: &Group::ALL, world, part_of, folder: "" }
}

#[deny(clippy::missing_trait_methods)]
impl<S: System, P: Part, T: PartMonitor<P>, F> Monitor<S> for LogReader<T, F>
where
    F: Fn(&S::Node) -> Option<(&P, &EventLog<P::Event>)> + Copy + 'static,
{
    fn name(&self) -> &'static str {
        self.monitor.name()
    }

    fn about(&self) -> &'static str {
        self.monitor.about()
    }

    fn on_event(&mut self, at: Time, node: NodeId, _: &S::Event, world: &dyn View<S>) -> Verdict {
        let Some((_, log)) = world.node(node).and_then(self.find) else { return Verdict::Ok };
        let (passed, is_complete) = self.read.entry(node).or_insert((0, true));
        if *passed == log.count {
            return Verdict::Ok;
        }
        let before = std::mem::replace(passed, log.count);
        let Some(events) = log.after(before).filter(|_| *is_complete) else {
            *is_complete = false;
            self.missed += (log.count - before) as u64;
            return Verdict::Ok;
        };
        let group = members(|node| Some((self.find)(node)?.0), world);
        for event in events {
            match self.monitor.on_event(at, node, event, &group) {
                Verdict::Ok => {}
                Verdict::Violated(mut violation) => {
                    violation
                        .evidence
                        .push(format!("since its previous event, {node} has logged: {event:?}"));
                    return Verdict::Violated(violation);
                }
                unknown @ Verdict::Unknown(_) => return unknown,
            }
        }
        Verdict::Ok
    }

    /// Any event of a node can follow new entries of its log.
    fn reads(&self, _: &S::Event) -> bool {
        true
    }

    /// A part runs only in nodes.
    fn on_client_event(&mut self, _: Time, _: ClientId, _: &S::Event, _: &dyn View<S>) -> Verdict {
        Verdict::Ok
    }

    fn on_crash(&mut self, at: Time, node: NodeId, world: &dyn View<S>) -> Verdict {
        self.read.remove(&node);
        self.monitor.on_crash(at, node, &members(|node| Some((self.find)(node)?.0), world))
    }

    fn on_end(&mut self, at: Time, world: &dyn View<S>) -> Verdict {
        self.monitor.on_end(at, &members(|node| Some((self.find)(node)?.0), world))
    }

    fn add_counts(&self, _: &mut Counts) {}

    fn figures(&self) -> Vec<Figure> {
        self.monitor.figures()
    }

    fn retractions(&self) -> Option<Retractions> {
        self.monitor.retractions()
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.monitor.coverage()?.plus(Coverage::new("", 0, self.missed)))
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_reader_gets_all_new_events_or_none() {
        let mut log = super::EventLog::new(2);
        "abc".chars().for_each(|event| log.push(event));
        let after = |count| log.after(count).map(String::from_iter);
        assert_eq!([0, 1, 2, 3].map(after), [None, Some("bc".into()), Some("c".into()), Some("".into())]);
    }
}
