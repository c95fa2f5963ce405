//! Clients do not notice that a recovered endpoint stays out of the answers, until the others fail or are overloaded.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::Embeds;
use stormglass_kit::monitors::{intact_since, violation};

use crate::service::Dns;
use crate::service::message::{DnsEvent, Event};
use crate::service::settings::Settings;
use crate::{Endpoint, Endpoints, Records, Zone};

/// Compares answers with the active plan, and samples the health checks of all name servers.
#[derive(Clone, Debug)]
pub(super) struct EndpointsReturn {
    /// The shortest time between samples. Checks are also lost without faults, but not all in this time.
    period: Duration,
    sampled: Time,
    /// Until when each name server then considered each endpoint healthy.
    healthy_until: SortedMap<NodeId, Vec<Time>>,
    judged: u64,
}

impl EndpointsReturn {
    pub(super) fn new(settings: &Settings) -> EndpointsReturn {
        let period = settings.check_timeout + settings.check_interval * 4;
        EndpointsReturn { period, sampled: Time::ZERO, healthy_until: SortedMap::new(), judged: 0 }
    }

    /// Every endpoint must have passed a check since the last sample, if there was no fault in between.
    fn sample(&mut self, at: Time, world: &dyn View<Dns>) -> Verdict {
        if at.since(self.sampled) < self.period {
            return Verdict::Ok;
        }
        let since = std::mem::replace(&mut self.sampled, at);
        let was_calm = intact_since(world).is_some_and(|calm| Time::ZERO < calm && calm <= since);
        for &id in world.cluster().nodes() {
            let before = self.healthy_until.remove(&id).filter(|_| was_calm).unwrap_or_default();
            let Some(server) = world.node(id).and_then(|node| node.authority.as_ref()) else { continue };
            self.judged += before.len() as u64;
            if let Some(place) = before.iter().zip(&server.healthy_until).position(|(old, new)| old == new) {
                let summary = format!(
                    "all faults are over, but e{place} has passed no health check of {id} since {since}"
                );
                return violation(self.name(), at, id, summary);
            }
            self.healthy_until.insert(id, server.healthy_until.clone());
        }
        Verdict::Ok
    }
}

impl Monitor<Dns> for EndpointsReturn {
    fn name(&self) -> &'static str {
        "endpoints-return"
    }

    fn about(&self) -> &'static str {
        "after faults have ended, all endpoints pass their health checks again; an answer names every healthy primary endpoint"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &DnsEvent, world: &dyn View<Dns>) -> Verdict {
        if let DnsEvent::Public(Event::Answered { reply, healthy, .. }) = event
            && let Some(zone) = world.node(node).and_then(<Dns as Embeds<Zone>>::part_of)
            && let Some((_, plan)) = zone.active(reply.query.name)
        {
            self.judged += 1;
            if let Some(endpoint) = overlooked(at, node, *healthy, world) {
                let summary =
                    format!("{endpoint:?} passes the health checks of {node}, but does not count as healthy");
                return violation(self.name(), at, node, summary);
            }
            if let Some(missing) = left_out(plan, *healthy, reply.answer.records()) {
                return violation(
                    self.name(),
                    at,
                    node,
                    format!("{node} answered without the healthy endpoints {missing:?}"),
                );
            }
        }
        self.sample(at, world)
    }

    fn on_end(&mut self, at: Time, world: &dyn View<Dns>) -> Verdict {
        self.sample(at, world)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("answers and endpoints", self.judged, 0))
    }
}

fn left_out(plan: Records, healthy: Endpoints, answer: Records) -> Option<Records> {
    let named: Endpoints = answer.iter().map(|(endpoint, _)| endpoint).collect();
    plan.only(&|endpoint, record| {
        healthy.contains(endpoint) && !record.is_backup() && !named.contains(endpoint)
    })
}

/// A name server that finds nothing healthy names all endpoints, which hides that its checks are of no use.
fn overlooked(at: Time, node: NodeId, healthy: Endpoints, world: &dyn View<Dns>) -> Option<Endpoint> {
    let (now, server) = (world.clock(node)?.elapsed(at), world.node(node)?.authority.as_ref()?);
    let passing = (0..).zip(&server.healthy_until).filter(|&(_, &until)| now < until);
    passing.map(|(place, _)| Endpoint(place)).find(|&endpoint| !healthy.contains(endpoint))
}
