//! The servers that a balancer currently chooses from: those that accept requests and are healthy. In panic mode,
//! health is ignored.
//!
//! When most servers seem dead, the cause is more likely a problem with the probes or the network. And if the servers
//! are really dead, sending all requests to the few others would overload them. So below the panic threshold health is
//! ignored.
//!
//! Draining servers are the last resort, as terminating endpoints are in Kubernetes: the healthy ones get requests if no other server is
//! healthy, and all of them do if there is no other server.

use stormglass_core::id::NodeId;
use stormglass_core::random::Ratio;
use stormglass_core::time::Time;

use super::breaker::Breakers;
use super::bugs::BalancingBug;
use super::event::Event;
use super::health::Health;
use super::system::Balancing;

/// The servers to choose from.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Candidates {
    /// The servers and their weights, in order of id.
    pub(super) servers: Vec<(NodeId, u64)>,
    /// Whether health is ignored.
    pub(super) panic: bool,
    pub(super) accepting: usize,
    pub(super) healthy: usize,
}

impl Candidates {
    /// Determines the candidates at `now`. `before` are the previous ones.
    pub(super) fn of(
        health: &Health,
        breakers: &Breakers,
        system: &Balancing,
        before: &Candidates,
        now: Time,
    ) -> Candidates {
        let works = |server, state| health.is_healthy(state, now) && breakers.allows(server, now, system);
        let (mut accepting, mut healthy) = (0, 0);
        for (server, state) in health.servers().filter(|(_, state)| !state.draining) {
            accepting += 1;
            healthy += usize::from(works(server, state));
        }
        let panic = panics(system, before, healthy, accepting);
        let chosen = health.servers().filter(|&(server, state)| match state.draining {
            false => panic || works(server, state),
            true => panic && (accepting == 0 || healthy == 0 && works(server, state)),
        });
        let servers = chosen.map(|(server, state)| (server, state.weight)).collect();
        Candidates { servers, panic, accepting, healthy }
    }

    /// Whether the balancer chooses differently than with `other`.
    pub(super) fn differs(&self, other: &Candidates) -> bool {
        self.servers != other.servers || self.panic != other.panic
    }

    /// Whether only weights differ from `other`.
    pub(super) fn has_members_of(&self, other: &Candidates) -> bool {
        let id = |&(server, _): &(NodeId, u64)| server;
        self.panic == other.panic && self.servers.iter().map(id).eq(other.servers.iter().map(id))
    }

    /// The event that reports this change.
    pub(super) fn event(&self, generation: u64) -> Event {
        let Candidates { servers, panic, accepting, healthy } = self;
        let (servers, panic, accepting, healthy) = (servers.clone(), *panic, *accepting, *healthy);
        Event::CandidatesChanged { generation, servers, accepting, healthy, panic }
    }
}

/// The weight of a server, if it is in this list of candidates.
pub(super) fn weight_in(servers: &[(NodeId, u64)], server: NodeId) -> Option<u64> {
    servers.binary_search_by_key(&server, |&(server, _)| server).ok().map(|index| servers[index].1)
}

/// Whether health is ignored, because too few servers are healthy.
fn panics(system: &Balancing, before: &Candidates, healthy: usize, accepting: usize) -> bool {
    if system.has(BalancingBug::NoPanic) {
        return false;
    }
    if system.has(BalancingBug::PanicSticky) && before.panic {
        return true;
    }
    too_few(system.settings().panic_threshold, healthy, accepting)
}

/// Whether `healthy` out of `accepting` servers is below the threshold. Zero healthy servers always are.
fn too_few(threshold: Ratio, healthy: usize, accepting: usize) -> bool {
    healthy == 0 || (healthy as u64) * 1_000_000 < u64::from(threshold.ppm()) * accepting as u64
}
