//! Balancers and servers refuse new requests exactly while they are at their limits.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_kit::{GroupView, PartMonitor};

use super::{balancer, violation};
use crate::balancer::{Event, Limit, Member, Settings};

/// Compares each admission and refusal with the limits.
#[derive(Clone)]
pub(super) struct Shedding {
    queue: usize,
    delay: Option<Duration>,
    in_flight: usize,
    judged: u64,
}

impl Shedding {
    pub(super) fn new(settings: &Settings) -> Shedding {
        let in_flight = settings.max_in_flight.map_or(usize::MAX, |max| max as usize);
        Shedding { queue: settings.queue as usize, delay: settings.shed_after, in_flight, judged: 0 }
    }
}

impl<N: Member> PartMonitor<N> for Shedding {
    fn name(&self) -> &'static str {
        "shedding"
    }

    fn about(&self) -> &'static str {
        "new requests are refused exactly while a queue is too long or too slow, or a balancer has too many in flight"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(
            event,
            Event::Queued { .. }
                | Event::Refused { .. }
                | Event::Sent { .. }
                | Event::Served { .. }
                | Event::Shed { .. }
        )
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, fleet: &dyn GroupView<N>) -> Verdict {
        let in_flight = || balancer(fleet, node).map(|balancer| balancer.in_flight.len());
        let queued = || fleet.part(node)?.queued();
        let queue = || fleet.part(node).and_then(N::queue_limit).map_or(self.queue, |own| own as usize);
        let max = self.in_flight;
        self.judged += u64::from(match event {
            Event::Queued { .. }
            | Event::Shed { .. }
            | Event::Served { .. }
            | Event::Refused { limit: Limit::InFlight } => true,
            Event::Sent { .. } => max < usize::MAX,
            _ => false,
        });
        let summary = match *event {
            Event::Queued { ahead, delay } | Event::Shed { ahead, delay } => {
                let shed = matches!(event, Event::Shed { .. });
                if shed == (ahead >= queue() || self.delay.is_some_and(|limit| delay > limit)) {
                    return Verdict::Ok;
                }
                format!(
                    "{node} {} a request with {ahead} in its queue and a delay of {}; it allows {}{}",
                    if shed { "refused" } else { "accepted" },
                    delay.rounded(),
                    queue(),
                    self.delay.map(|limit| format!(" and {limit}")).unwrap_or_default()
                )
            }
            // One request has just left the queue.
            Event::Served { .. } if queued().is_some_and(|count| count >= queue()) => {
                format!("{node} had more than {} requests in its queue", queue())
            }
            Event::Sent { .. } if in_flight().is_some_and(|count| count > max) => {
                format!("{node} has more than {max} attempts in flight")
            }
            Event::Refused { limit: Limit::InFlight } if in_flight().is_some_and(|count| count < max) => {
                format!("{node} refused a request with fewer than {max} attempts in flight")
            }
            _ => return Verdict::Ok,
        };
        violation("shedding", at, node, summary)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("decisions", self.judged, 0))
    }
}
