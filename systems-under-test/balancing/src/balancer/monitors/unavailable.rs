//! No request is sent to a server that has been down or draining for longer than the detection bound. Panic mode is an
//! exception, because it ignores health on purpose.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::{SortedMap, SortedSet};
use stormglass_kit::{GroupView, PartMonitor};

use super::{balancer, violation, with_drift};
use crate::balancer::{Event, Member, Settings};

#[derive(Clone, Copy, PartialEq, Eq)]
enum Reason {
    Down,
    Draining,
}

/// Tracks since when servers are unavailable, and which balancers are in panic mode.
#[derive(Clone)]
pub(super) struct Unavailable {
    reason: Reason,
    bound: Duration,
    since: SortedMap<NodeId, Time>,
    panics: SortedSet<NodeId>,
    cases: Coverage,
}

impl Unavailable {
    pub(super) fn down(settings: &Settings) -> Unavailable {
        Unavailable::new(Reason::Down, settings)
    }

    pub(super) fn draining(settings: &Settings) -> Unavailable {
        Unavailable::new(Reason::Draining, settings)
    }

    fn new(reason: Reason, settings: &Settings) -> Unavailable {
        let bound = with_drift(settings.detection_bound());
        Unavailable {
            reason,
            bound,
            since: SortedMap::new(),
            panics: SortedSet::new(),
            cases: Coverage::new("requests", 0, 0),
        }
    }

    /// Counts a request that a balancer sends while one of its servers is unavailable.
    fn count<N: Member>(&mut self, at: Time, node: NodeId, fleet: &dyn GroupView<N>) {
        let Some(balancer) = balancer(fleet, node) else { return };
        let servers = self.since.iter().filter(|&(server, _)| balancer.pool.loads.all().contains_key(server));
        if let Some(since) = servers.map(|(_, &since)| since).min() {
            self.cases.count(at.since(since) > self.bound && !self.panics.contains(&node));
        }
    }

    fn check(&self) -> &'static str {
        match self.reason {
            Reason::Down => "known-dead",
            Reason::Draining => "drained",
        }
    }

    fn word(&self) -> &'static str {
        match self.reason {
            Reason::Down => "down",
            Reason::Draining => "draining",
        }
    }
}

impl<N: Member> PartMonitor<N> for Unavailable {
    fn name(&self) -> &'static str {
        self.check()
    }

    fn about(&self) -> &'static str {
        match self.reason {
            Reason::Down => {
                "no balancer sends a request to a server that has been down for longer than the detection bound"
            }
            Reason::Draining => {
                "no balancer sends a request to a server that has been draining for longer than the detection bound"
            }
        }
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(
            event,
            Event::CandidatesChanged { .. } | Event::Draining(_) | Event::Sent { .. } | Event::Started
        )
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, fleet: &dyn GroupView<N>) -> Verdict {
        if matches!(event, Event::Sent { .. }) && !self.since.is_empty() {
            self.count(at, node, fleet);
        }
        match *event {
            Event::Started => _ = self.since.remove(&node),
            Event::Draining(true) if self.reason == Reason::Draining => {
                self.since.entry(node).or_insert(at);
            }
            Event::Draining(false) if self.reason == Reason::Draining => {
                self.since.remove(&node);
            }
            Event::CandidatesChanged { panic: true, .. } => {
                self.panics.insert(node);
            }
            Event::CandidatesChanged { panic: false, .. } => {
                self.panics.remove(&node);
            }
            Event::Sent { to, .. } if !self.panics.contains(&node) => {
                let Some(&since) = self.since.get(&to) else { return Verdict::Ok };
                if at.since(since) > self.bound {
                    let summary = format!(
                        "{node} sent a request to {to}, which had been {} for {}, longer than {}",
                        self.word(),
                        at.since(since).rounded(),
                        self.bound.rounded()
                    );
                    return violation(self.check(), at, to, summary);
                }
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn on_crash(&mut self, at: Time, node: NodeId, _fleet: &dyn GroupView<N>) -> Verdict {
        self.since.remove(&node);
        self.panics.remove(&node);
        if self.reason == Reason::Down {
            self.since.insert(node, at);
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.cases)
    }
}
