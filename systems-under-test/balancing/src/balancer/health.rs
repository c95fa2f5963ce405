//! Active health checks: probes, with rise and fall thresholds against flapping.
//!
//! Two rules decide whether a server is healthy. *Rise and fall*: `fall` failed probes in a row take a server down, and
//! `rise` successful ones bring it up. *Freshness*: the last successful probe was **sent** within the detection bound.
//! The second rule keeps the bound when the balancer itself was paused, or when replies are late: what counts is when
//! the server was certainly alive, not when the reply arrived.

use stormglass_core::id::NodeId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;

use super::bugs::BalancingBug;
use super::conditions;
use super::event::Event;
use super::host::Host;
use super::message::Message;
use super::system::Balancing;

/// The health of one server.
#[derive(Clone, Debug)]
pub(super) struct ServerState {
    pub(super) up: bool,
    /// Whether it accepts no new requests, by its last report.
    pub(super) draining: bool,
    /// Its weight, by its last report.
    pub(super) weight: u64,
    /// When its last successful probe was sent.
    pub(super) last_good: Option<Time>,
    good_in_row: u32,
    bad_in_row: u32,
    /// The number of the unanswered probe, and when it was sent.
    open: Option<(u64, Time)>,
}

/// The health of all servers.
#[derive(Clone, Debug)]
pub(super) struct Health {
    system: Balancing,
    servers: SortedMap<NodeId, ServerState>,
    probes: u64,
    /// When the last two rounds of probes began, the latest first. Only a monitor reads it.
    pub(super) rounds: [Option<Time>; 2],
}

impl Health {
    /// No server has answered a probe yet, so all are down.
    pub(super) fn new(system: Balancing, servers: impl Iterator<Item = (NodeId, u64)>) -> Health {
        let state = |weight| ServerState {
            up: false,
            draining: false,
            weight,
            last_good: None,
            good_in_row: 0,
            bad_in_row: 0,
            open: None,
        };
        Health {
            system,
            servers: servers.map(|(server, weight)| (server, state(weight))).collect(),
            probes: 0,
            rounds: [None; 2],
        }
    }

    pub(super) fn servers(&self) -> impl Iterator<Item = (NodeId, &ServerState)> {
        self.servers.iter().map(|(&server, state)| (server, state))
    }

    pub(super) fn is_up(&self, server: NodeId) -> bool {
        self.servers.get(&server).is_some_and(|state| state.up)
    }

    /// Whether a server is healthy at `now`.
    pub(super) fn is_healthy(&self, state: &ServerState, now: Time) -> bool {
        state.up && self.is_fresh(state, now)
    }

    /// What decides whether a server is chosen: whether it is healthy, whether it is draining, and its weight.
    pub(super) fn status(&self, server: NodeId, now: Time) -> Option<(bool, bool, u64)> {
        self.servers.get(&server).map(|state| (self.is_healthy(state, now), state.draining, state.weight))
    }

    /// Until when all healthy servers stay fresh without further replies.
    pub(super) fn next_expiry(&self, now: Time) -> Time {
        let bound = self.system.settings().detection_bound();
        let expiries = self.servers.values().filter_map(|state| Some(state.last_good? + bound));
        expiries.filter(|&expiry| expiry >= now).fold(Time::MAX, Time::min)
    }

    fn is_fresh(&self, state: &ServerState, now: Time) -> bool {
        if self.system.has(BalancingBug::TrustAfterPause) {
            return true;
        }
        state.last_good.is_some_and(|sent| now.since(sent) <= self.system.settings().detection_bound())
    }

    /// Probes all servers. `first` is greater than the number of any probe before the last restart.
    pub(super) fn probe(&mut self, first: u64, cx: &mut dyn Host) {
        self.probes = self.probes.max(first) + 1;
        let now = cx.elapsed();
        self.rounds = [Some(now), self.rounds[0].filter(|it| it.as_nanos() > first)];
        if self.servers.values().any(|state| state.up && !self.is_fresh(state, now)) {
            cx.sometimes(conditions::PROBE_TOO_OLD, true);
        }
        for (&server, state) in &mut self.servers {
            state.open = Some((self.probes, now));
            cx.send(server.into(), Message::Probe { probe: self.probes });
        }
    }

    /// Counts unanswered probes as failed.
    pub(super) fn time_out(&mut self, cx: &mut dyn Host) {
        for (&server, state) in &mut self.servers {
            if state.open.take().is_some() {
                state.failed(&self.system, server, cx);
            }
        }
    }

    /// Handles the reply to a probe.
    pub(super) fn answered(
        &mut self,
        server: NodeId,
        probe: u64,
        draining: bool,
        weight: u64,
        cx: &mut dyn Host,
    ) {
        let now = cx.elapsed();
        let Some(state) = self.servers.get_mut(&server) else { return };
        if self.system.has(BalancingBug::DrainByLateAnswer) {
            (state.draining, state.weight) = (draining, weight);
        }
        let Some(sent) = state.sent(&self.system, probe, now) else { return };
        state.open = None;
        state.draining = !self.system.has(BalancingBug::DrainIgnored) && draining;
        state.weight = weight;
        state.last_good = Some(sent);
        state.succeeded(&self.system, server, cx);
    }
}

impl ServerState {
    /// When the last successful probe of a server that is down was sent, if there was one.
    pub(super) fn down_since(&self) -> Option<Time> {
        self.last_good.filter(|_| !self.up)
    }

    /// When the answered probe was sent, or `None` if the balancer does not wait for it any more.
    fn sent(&self, system: &Balancing, probe: u64, now: Time) -> Option<Time> {
        if system.has(BalancingBug::LateHealth) {
            return Some(now);
        }
        self.open.filter(|&(open, _)| open == probe).map(|(_, sent)| sent)
    }

    fn succeeded(&mut self, system: &Balancing, server: NodeId, cx: &mut dyn Host) {
        (self.good_in_row, self.bad_in_row) = (self.good_in_row.saturating_add(1), 0);
        cx.emit(Event::Probed { server, answered: true });
        if !self.up && self.good_in_row >= system.settings().rise {
            self.up = true;
            cx.emit(Event::HealthChanged { server, up: true });
        }
    }

    fn failed(&mut self, system: &Balancing, server: NodeId, cx: &mut dyn Host) {
        (self.good_in_row, self.bad_in_row) = (0, self.bad_in_row.saturating_add(1));
        cx.emit(Event::Probed { server, answered: false });
        if self.up && self.bad_in_row >= fall(system) {
            self.up = false;
            cx.emit(Event::HealthChanged { server, up: false });
        }
    }
}

/// How many failed probes in a row take a server down.
fn fall(system: &Balancing) -> u32 {
    if system.has(BalancingBug::NoHysteresis) {
        return 1;
    }
    system.settings().fall
}
