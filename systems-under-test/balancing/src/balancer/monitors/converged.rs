//! When all faults are over, every balancer uses every available server again, without panic mode.
//!
//! A single moment is not enough: probes are also lost without faults, sometimes `fall` of them in a row. So a server
//! must have been left out, or panic mode have lasted, for several times the readmission bound.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{GroupView, PartMonitor};

use super::{ByPair, balancers, servers, violation};
use crate::balancer::candidates::weight_in;
use crate::balancer::{Event, Member, Settings};

/// The allowed multiple of the readmission bound.
const TIMES: u64 = 4;

/// Tracks since when each balancer leaves out which servers, and since when servers accept requests.
#[derive(Clone)]
pub(super) struct AllChosenAgain {
    bound: Duration,
    /// When each balancer last had each server among its candidates.
    seen: ByPair<Time>,
    chosen: SortedMap<NodeId, Vec<NodeId>>,
    booted: SortedMap<NodeId, Time>,
    /// Since when each balancer is in panic mode.
    panics: SortedMap<NodeId, Time>,
    /// When a server last restarted or was drained or restored.
    changed: SortedMap<NodeId, Time>,
    cases: Coverage,
}

impl AllChosenAgain {
    pub(super) fn new(settings: &Settings) -> AllChosenAgain {
        AllChosenAgain {
            bound: settings.readmission_bound() * TIMES
                + settings
                    .breaker
                    .map_or(Duration::ZERO, |breaker| breaker.open_for + settings.attempt_timeout),
            seen: SortedMap::new(),
            chosen: SortedMap::new(),
            booted: SortedMap::new(),
            panics: SortedMap::new(),
            changed: SortedMap::new(),
            cases: Coverage::new("servers", 0, 0),
        }
    }

    fn chooses(&mut self, at: Time, node: NodeId, servers: &[(NodeId, u64)], panic: bool) {
        let before = self.chosen.insert(node, servers.iter().map(|&(server, _)| server).collect());
        let left = before.into_iter().flatten().filter(|&server| weight_in(servers, server).is_none());
        self.seen.entry(node).or_default().extend(left.map(|server| (server, at)));
        match panic {
            true => _ = self.panics.entry(node).or_insert(at),
            false => _ = self.panics.remove(&node),
        }
    }

    /// How long a balancer has left out a server. Zero if it uses the server.
    fn absent(&self, at: Time, balancer: NodeId, server: NodeId) -> Duration {
        if self.chosen.get(&balancer).is_some_and(|chosen| chosen.binary_search(&server).is_ok()) {
            return Duration::ZERO;
        }
        let moments = [
            self.seen.get(&balancer).and_then(|seen| seen.get(&server)),
            self.booted.get(&balancer),
            self.changed.get(&server),
        ];
        at.since(moments.into_iter().flatten().max().copied().unwrap_or(Time::ZERO))
    }
}

impl<N: Member> PartMonitor<N> for AllChosenAgain {
    fn name(&self) -> &'static str {
        "all-chosen-again"
    }

    fn about(&self) -> &'static str {
        "after all faults are over, every balancer uses every available server, without panic mode"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::CandidatesChanged { .. } | Event::Draining(_) | Event::Started)
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, _fleet: &dyn GroupView<N>) -> Verdict {
        match event {
            Event::Started => {
                self.booted.insert(node, at);
                self.changed.insert(node, at);
            }
            Event::Draining(_) => _ = self.changed.insert(node, at),
            Event::CandidatesChanged { servers, panic, .. } => self.chooses(at, node, servers, *panic),
            _ => {}
        }
        Verdict::Ok
    }

    fn on_end(&mut self, at: Time, fleet: &dyn GroupView<N>) -> Verdict {
        let accepting: Vec<NodeId> =
            servers(fleet).filter(|(_, server)| !server.draining).map(|(id, _)| id).collect();
        for (node, _) in balancers(fleet) {
            if let Some(&since) = self.panics.get(&node).filter(|_| !accepting.is_empty()) {
                let lasted = at.since(since.max(self.latest_change()));
                if lasted > self.bound {
                    self.cases.judged += 1;
                    let summary = format!(
                        "{node} has ignored health for {}, although all faults are over",
                        lasted.rounded()
                    );
                    return violation("all-chosen-again", at, node, summary).after_settling(
                        at,
                        self.bound,
                        &fleet.faults(),
                    );
                }
            }
            for &server in &accepting {
                let absent = self.absent(at, node, server);
                self.cases.count(absent.is_zero() || absent > self.bound);
                if absent > self.bound {
                    let summary = format!(
                        "{node} has left out {server} for {}, although all faults are over",
                        absent.rounded()
                    );
                    return violation("all-chosen-again", at, server, summary).after_settling(
                        at,
                        self.bound,
                        &fleet.faults(),
                    );
                }
            }
        }
        Verdict::Ok
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, _fleet: &dyn GroupView<N>) -> Verdict {
        self.chosen.remove(&node);
        self.panics.remove(&node);
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.cases)
    }
}

impl AllChosenAgain {
    fn latest_change(&self) -> Time {
        self.changed.values().max().copied().unwrap_or(Time::ZERO)
    }
}
