//! Invariants of a fleet, checked against the events and the state of its nodes.
//!
//! Unlike balancers, monitors know when servers really go down and come back.

mod unavailable;
mod panic;
mod hysteresis;
mod turns;
mod starvation;
mod retries;
mod answers;
mod reports;
mod in_flight;
mod expired;
mod converged;
mod weights;
mod least_load;
mod hashing;
mod attempts;
mod breakers;
mod shedding;
mod sharing;
mod usage;

use stormglass_core::id::NodeId;
use stormglass_core::monitor::{Monitor, View};
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Duration;
use stormglass_kit::monitors::{violated, violation};

use super::attempts::{Attempt, Balancer};
use super::dispatcher::Request;
use super::event::Event;
use super::server::Server;
use super::settings::Settings;
use super::system::Balancing;

/// New monitors for one run.
pub(super) fn all(settings: &Settings) -> Vec<Box<dyn Monitor<Balancing>>> {
    let mut monitors: Vec<Box<dyn Monitor<Balancing>>> = vec![
        Box::new(unavailable::Unavailable::down(settings)),
        Box::new(unavailable::Unavailable::draining(settings)),
        Box::new(panic::Panic::new(settings)),
        Box::new(panic::ServerToChoose::default()),
        Box::new(hysteresis::RiseAndFall::new(settings)),
        Box::new(turns::Turns::default()),
        Box::new(starvation::Starvation::default()),
        Box::new(retries::RetryElsewhere::default()),
        Box::new(answers::ServedAsTold::default()),
        Box::new(reports::InOrder::default()),
        Box::new(reports::LatestKnown::new(settings)),
        Box::new(in_flight::InFlightCounters::new(settings)),
        Box::new(expired::NoExpiredWork::new(settings)),
        Box::new(converged::AllChosenAgain::new(settings)),
        Box::new(weights::Weights::default()),
        Box::new(least_load::LeastOutstanding::default()),
        Box::new(least_load::TwoChoices::default()),
        Box::new(hashing::BoundedLoad::default()),
        Box::new(hashing::Affinity::default()),
        Box::new(attempts::AttemptLimit::default()),
        Box::new(attempts::WithinBudget::default()),
        Box::new(attempts::WithinDeadline::default()),
        Box::new(breakers::BreakerRules::new(settings)),
        Box::new(shedding::Shedding::new(settings)),
        Box::new(sharing::Moves::new(settings)),
    ];
    if settings.figures {
        monitors.push(Box::new(usage::Usage::new(settings)));
    }
    monitors
}

/// An attempt that a balancer has just sent.
struct Dispatch<'w> {
    balancer: &'w Balancer<Request>,
    attempt: &'w Attempt<Request>,
    is_retry: bool,
}

impl<'w> Dispatch<'w> {
    /// The attempt that an event reports, if any. A step sends at most one, so it is the latest in flight.
    #[inline]
    fn of(node: NodeId, event: &Event, world: &'w dyn View<Balancing>) -> Option<Dispatch<'w>> {
        let Event::Sent { after, .. } = event else { return None };
        let balancer = balancer(world, node)?;
        let (_, attempt) = balancer.in_flight.last_key_value()?;
        Some(Dispatch { balancer, attempt, is_retry: after.is_some() })
    }

    fn settings(&self) -> &'w Settings {
        self.balancer.pool.system.settings()
    }

    fn candidates(&self) -> &'w [(NodeId, u64)] {
        &self.balancer.pool.candidates.servers
    }

    /// Each candidate, its weight, and how many attempts were in flight to it before this one.
    fn outstanding(&self) -> Vec<(NodeId, u64, u64)> {
        let mut servers: Vec<_> =
            self.candidates().iter().map(|&(server, weight)| (server, weight, 0)).collect();
        for attempt in self.balancer.in_flight.values().rev().skip(1) {
            if let Ok(index) = servers.binary_search_by_key(&attempt.to, |&(server, ..)| server) {
                servers[index].2 += 1;
            }
        }
        servers
    }
}

/// A value for each balancer and server. One flat map would be slow to fill in a large fleet.
type ByPair<T> = SortedMap<NodeId, SortedMap<NodeId, T>>;

/// A duration, and what local clocks may differ by in it: one part in a thousand, well above 200 ppm.
fn with_drift(span: Duration) -> Duration {
    span + span / 1_000
}

/// The state of this node, if it is a balancer and up.
fn balancer(world: &dyn View<Balancing>, id: NodeId) -> Option<&Balancer<Request>> {
    world.node(id)?.balancer()
}

/// All balancers that are up.
fn balancers(world: &dyn View<Balancing>) -> impl Iterator<Item = (NodeId, &Balancer<Request>)> {
    world.cluster().nodes().iter().filter_map(|&id| Some((id, balancer(world, id)?)))
}

/// All servers that are up.
fn servers(world: &dyn View<Balancing>) -> impl Iterator<Item = (NodeId, &Server)> {
    world.cluster().nodes().iter().filter_map(|&id| Some((id, world.node(id)?.server()?)))
}
