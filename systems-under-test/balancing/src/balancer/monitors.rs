//! Invariants of a fleet, checked against the events and the state of its nodes.
//!
//! Unlike balancers, monitors know when servers really go down and come back. A node that is both a balancer and a server reports
//! `Started` twice, so monitors forget its candidates when it crashes.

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
mod early;
mod timers;
mod sharing;
mod usage;

use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::{violated, violation};
use stormglass_kit::{Embeds, Group, GroupView, Part, PartMonitor};

use super::Dropped;
use super::attempts::Attempt;
use super::{Balancer, Balancing, Event, FleetNode, Reporter, Settings};

/// The part of a node that belongs to a fleet: a balancer, a server, or both. Monitors read it.
pub trait Member: Part<Event = Event> {
    /// The requests that the balancer distributes.
    type Request;

    /// The balancer, if the node is one.
    fn balancer(&self) -> Option<&Balancer<Self::Request>>;

    /// The reporter, if the node is a server.
    fn reporter(&self) -> Option<&Reporter>;

    /// How many jobs wait for a worker, if the node is a server.
    fn queued(&self) -> Option<usize>;

    /// The setting `queue` of this server, if it can differ from that of the fleet.
    fn queue_limit(&self) -> Option<u32> {
        None
    }

    /// The job that the queue of this server has dropped last.
    #[doc(hidden)]
    fn last_dropped(&self) -> Option<Dropped> {
        None
    }
}

/// New monitors of one fleet, for one run. The group has all its balancers and servers.
#[must_use]
pub fn monitors<N: Member, S: Embeds<N>>(settings: &Settings, group: &Group) -> Vec<Box<dyn Monitor<S>>> {
    vec![
        unavailable::Unavailable::down(settings).lift(group),
        unavailable::Unavailable::draining(settings).lift(group),
        panic::Panic::new(settings).lift(group),
        panic::ServerToChoose::default().lift(group),
        hysteresis::RiseAndFall::new(settings).lift(group),
        turns::Turns::default().lift(group),
        starvation::Starvation::default().lift(group),
        retries::RetryElsewhere::default().lift(group),
        answers::ServedAsTold::default().lift(group),
        reports::InOrder::default().lift(group),
        reports::LatestKnown::new(settings).lift(group),
        in_flight::InFlightCounters::new(settings).lift(group),
        expired::NoExpiredWork::new(settings).lift(group),
        converged::AllChosenAgain::new(settings).lift(group),
        weights::Weights::default().lift(group),
        least_load::LeastOutstanding::default().lift(group),
        least_load::TwoChoices::default().lift(group),
        hashing::BoundedLoad::default().lift(group),
        hashing::Affinity::default().lift(group),
        attempts::AttemptLimit::default().lift(group),
        attempts::WithinBudget::default().lift(group),
        attempts::WithinDeadline::default().lift(group),
        breakers::BreakerRules::new(settings).lift(group),
        shedding::Shedding::new(settings).lift(group),
        early::NothingEarly::default().lift(group),
        timers::Timers::default().lift(group),
    ]
}

/// The monitors of the system `balancing`, whose servers also share load.
pub(super) fn all(settings: &Settings) -> Vec<Box<dyn Monitor<Balancing>>> {
    let mut monitors = monitors::<FleetNode, _>(settings, &Group::ALL);
    monitors.push(sharing::Moves::new(settings).lift(&Group::ALL));
    if settings.figures {
        monitors.push(usage::Usage::new(settings).lift(&Group::ALL));
    }
    monitors
}

/// An attempt that a balancer has just sent.
struct Dispatch<'w, T> {
    balancer: &'w Balancer<T>,
    attempt: &'w Attempt<T>,
    is_retry: bool,
}

impl<'w, T> Dispatch<'w, T> {
    /// The attempt that an event reports, if any. A step sends at most one, so it is the latest in flight.
    #[inline]
    fn of<N: Member<Request = T>>(node: NodeId, event: &Event, fleet: &'w dyn GroupView<N>) -> Option<Self> {
        let Event::Sent { after, .. } = event else { return None };
        let balancer = balancer(fleet, node)?;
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
fn balancer<N: Member>(fleet: &dyn GroupView<N>, id: NodeId) -> Option<&Balancer<N::Request>> {
    fleet.part(id)?.balancer()
}

/// All balancers that are up.
fn balancers<N: Member>(fleet: &dyn GroupView<N>) -> impl Iterator<Item = (NodeId, &Balancer<N::Request>)> {
    fleet.nodes().iter().filter_map(|&id| Some((id, balancer(fleet, id)?)))
}

/// All servers that are up.
fn servers<N: Member>(fleet: &dyn GroupView<N>) -> impl Iterator<Item = (NodeId, &Reporter)> {
    fleet.nodes().iter().filter_map(|&id| Some((id, fleet.part(id)?.reporter()?)))
}
