//! The timers of a balancer fire neither early nor late, by its own clock.

use stormglass_core::coverage::Coverage;
use stormglass_core::excuse::Harm;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{GroupView, PartMonitor};

use super::{balancer, violation};
use crate::balancer::candidates::weight_in;
use crate::balancer::{Balancer, Event, Member};

const NAME: &str = "balancer-timers";

#[derive(Clone, Default)]
pub(super) struct Timers {
    /// Until when a breaker may block its server, by balancer and server.
    blocked: SortedMap<(NodeId, NodeId), Time>,
    judged: u64,
    excused: u64,
}

impl Timers {
    /// A server that has passed a probe within the detection bound is left out only while its breaker waits.
    fn unused_server<T>(&self, node: NodeId, balancer: &Balancer<T>, now: Time) -> Option<String> {
        let (pool, bound) = (&balancer.pool, balancer.pool.system.settings().detection_bound());
        if pool.candidates.servers.len() == pool.size() {
            return None;
        }
        let (server, _) = pool.health.servers().find(|&(server, state)| {
            state.up
                && !state.draining
                && state.last_good.is_some_and(|sent| now.since(sent) < bound)
                && self.blocked.get(&(node, server)).is_none_or(|&until| until < now)
                && weight_in(&pool.candidates.servers, server).is_none()
        })?;
        Some(format!("leaves out {server}, although it passes its probes and no breaker may block it"))
    }

    /// A timer can wait for other work of its node. After a fault that has held the node up, that can take any time.
    fn compare(
        &mut self,
        what: &str,
        (took, due): (Duration, Duration),
        is_disturbed: &dyn Fn() -> bool,
    ) -> Option<String> {
        let is_late = took > due + due / 4 + Duration::from_millis(10);
        let is_excused = is_late && is_disturbed();
        *(if is_excused { &mut self.excused } else { &mut self.judged }) += 1;
        (took < due || is_late && !is_excused)
            .then(|| format!("{what} after {} instead of {}", took.rounded(), due.rounded()))
    }
}

impl<N: Member> PartMonitor<N> for Timers {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "probes, timeouts and open breakers take the time of their settings, and a healthy server is not left out for longer"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(
            event,
            Event::Sent { .. }
                | Event::Probed { .. }
                | Event::BreakerOpened { .. }
                | Event::BreakerHalfOpen { .. }
                | Event::BreakerClosed { .. }
        )
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, fleet: &dyn GroupView<N>) -> Verdict {
        let Some((balancer, clock)) = balancer(fleet, node).zip(fleet.clock(node)) else {
            return Verdict::Ok;
        };
        let (settings, now) = (balancer.pool.system.settings(), clock.elapsed(at));
        let is_disturbed = &|| fleet.disturbances().iter().any(|it| it.does_to(Harm::HoldsUp, node));
        let mistake = match (event, balancer.pool.health.rounds) {
            (&Event::BreakerOpened { server }, _) => {
                let open_for = settings.breaker.unwrap_or_default().open_for;
                self.blocked.insert((node, server), now + open_for).and(None)
            }
            (&Event::BreakerHalfOpen { server }, _) => {
                self.blocked.insert((node, server), Time::MAX).and(None)
            }
            (&Event::BreakerClosed { server }, _) => self.blocked.remove(&(node, server)).and(None),
            (Event::Sent { after, .. }, _) => self.unused_server(node, balancer, now).or_else(|| {
                self.compare("ended an attempt", after.and(balancer.last_failed)?.timeout?, is_disturbed)
            }),
            (Event::Probed { answered: false, .. }, [Some(last), _]) => {
                self.compare("gave up a probe", (now.since(last), settings.probe_timeout), is_disturbed)
            }
            (Event::Probed { .. }, [Some(last), Some(before)]) => {
                self.compare("probed again", (last.since(before), settings.probe_interval), is_disturbed)
            }
            _ => None,
        };
        mistake.map_or(Verdict::Ok, |what| violation(NAME, at, node, format!("{node} {what}")))
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, _fleet: &dyn GroupView<N>) -> Verdict {
        self.blocked.retain(|&(own, _), _| own != node);
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("timers", self.judged, self.excused))
    }
}
