//! Load reports: an older report never replaces a newer one, and in the end the balancers know the latest ones.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{GroupView, PartMonitor};

use super::{balancer, balancers, servers, violation};
use crate::balancer::{Event, Member, Settings};

/// How many of a server's latest reports may still be in flight.
const MAX_IN_FLIGHT: u64 = 10;

/// Tracks the latest report that each balancer has used.
#[derive(Clone, Default)]
pub(super) struct InOrder {
    /// In the order of the servers.
    latest: SortedMap<NodeId, Vec<(u64, u64)>>,
    judged: u64,
}

impl<N: Member> PartMonitor<N> for InOrder {
    fn name(&self) -> &'static str {
        "reports-in-order"
    }

    fn about(&self) -> &'static str {
        "a balancer never replaces a server's load report with an older one"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::Sent { .. } | Event::Started)
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, fleet: &dyn GroupView<N>) -> Verdict {
        match event {
            Event::Started => _ = self.latest.remove(&node),
            Event::Sent { .. } => {
                let Some(balancer) = balancer(fleet, node) else { return Verdict::Ok };
                let latest = self.latest.entry(node).or_insert_with(|| vec![(0, 0); balancer.pool.size()]);
                for ((&server, load), latest) in balancer.pool.loads.all().iter().zip(latest) {
                    let Some(report) = &load.report else { continue };
                    let now = (report.boot, report.sequence);
                    self.judged += u64::from(now != *latest);
                    if now < *latest {
                        let summary = format!(
                            "{node} uses report {} of {server}, although it had report {}",
                            now.1, latest.1
                        );
                        return violation("reports-in-order", at, server, summary);
                    }
                    *latest = now;
                }
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("load reports", self.judged, 0))
    }
}

/// Compares the reports that balancers know at the end with those that servers sent.
#[derive(Clone)]
pub(super) struct LatestKnown {
    /// The time in which a server sends [`MAX_IN_FLIGHT`] reports.
    in_flight: Duration,
    cases: Coverage,
}

impl LatestKnown {
    pub(super) fn new(settings: &Settings) -> LatestKnown {
        LatestKnown {
            in_flight: settings.heartbeat_interval * MAX_IN_FLIGHT,
            cases: Coverage::new("load reports", 0, 0),
        }
    }
}

impl<N: Member> PartMonitor<N> for LatestKnown {
    fn name(&self) -> &'static str {
        "reports-heard"
    }

    fn about(&self) -> &'static str {
        "after all faults are over, every balancer knows a recent load report of every server"
    }

    fn reads(&self, _: &Event) -> bool {
        false
    }

    fn on_event(&mut self, _: Time, _: NodeId, _: &Event, _: &dyn GroupView<N>) -> Verdict {
        Verdict::Ok
    }

    fn on_end(&mut self, at: Time, fleet: &dyn GroupView<N>) -> Verdict {
        for (node, balancer) in balancers(fleet) {
            self.cases.excused += balancer.pool.size().saturating_sub(servers(fleet).count()) as u64;
            for (id, server) in servers(fleet) {
                self.cases.judged += 1;
                let (boot, sent) = server.reported();
                let known = balancer.pool.loads.report(id);
                let known = known.filter(|report| report.boot == boot).map_or(0, |report| report.sequence);
                if sent > known + MAX_IN_FLIGHT {
                    let summary = format!(
                        "{node} knows load report {known} of the current incarnation of {id}, which has sent {sent}"
                    );
                    return violation("reports-heard", at, id, summary).after_settling(
                        at,
                        self.in_flight,
                        &fleet.faults(),
                    );
                }
            }
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.cases)
    }
}
