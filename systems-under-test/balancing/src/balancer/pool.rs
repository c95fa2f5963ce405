//! What a balancer knows about its servers: health, load and breakers. It chooses a server from that.

use stormglass_core::id::NodeId;
use stormglass_core::op::request::Tally;
use stormglass_core::sorted::SortedMap;
use stormglass_core::system::Awaited;
use stormglass_core::time::{Duration, Time};

use super::breaker::Breakers;
use super::bugs::BalancingBug;
use super::candidates::Candidates;
use super::conditions;
use super::event::{Event, Failure};
use super::health::Health;
use super::host::Host;
use super::load::Loads;
use super::message::{AttemptId, Message, Timer};
use super::policy::Chooser;
use super::system::Balancing;

/// Up to this many servers, the candidates are updated after each reply to a probe. Larger pools wait for the next
/// request or the end of the round, so that the cost of a round is not quadratic.
const SMALL: usize = 32;

/// The servers of one balancer.
#[derive(Clone, Debug)]
pub(super) struct Pool {
    pub(super) system: Balancing,
    /// When the balancer started, by its monotonic clock. The number increases with every start.
    boot: Time,
    pub(super) health: Health,
    breakers: Breakers,
    pub(super) loads: Loads,
    pub(super) candidates: Candidates,
    /// From this time on, the candidates may be out of date.
    review_at: Time,
    generation: u64,
    pub(super) chooser: Chooser,
    /// First attempts by server, in this generation.
    tally: SortedMap<NodeId, u64>,
    /// When the policy last chose a server.
    pub(super) last_choice: Time,
}

impl Pool {
    pub(super) fn new(system: Balancing, balancer: usize, servers: &[NodeId]) -> Pool {
        let weights = system.settings().weights.into_iter().cycle();
        Pool {
            system,
            boot: Time::ZERO,
            health: Health::new(system, servers.iter().copied().zip(weights)),
            breakers: Breakers::new(servers.len()),
            loads: Loads::new(system, servers),
            candidates: Candidates::default(),
            review_at: Time::ZERO,
            generation: 0,
            chooser: Chooser::new(&system, balancer, servers),
            tally: SortedMap::new(),
            last_choice: Time::ZERO,
        }
    }

    /// The number of servers, whether healthy or not.
    pub(super) fn size(&self) -> usize {
        self.loads.all().len()
    }

    pub(super) fn start(&mut self, cx: &mut dyn Host) {
        self.boot = cx.elapsed();
        cx.emit(Event::Started);
        let next = cx.first_period(self.system.settings().probe_interval);
        self.probe(next, cx);
        self.update_candidates(cx);
    }

    pub(super) fn on_message(&mut self, server: NodeId, message: &Message, cx: &mut dyn Host) {
        match *message {
            Message::Health { probe, draining, weight } => {
                let before = self.health.status(server, cx.elapsed());
                self.health.answered(server, probe, draining, weight, cx);
                if self.health.status(server, cx.elapsed()) != before {
                    self.invalidate();
                }
                if self.size() <= SMALL {
                    self.update_candidates(cx);
                }
            }
            Message::Load { boot, sequence, waiting } => {
                self.loads.reported(server, boot, sequence, waiting, cx.elapsed());
            }
            _ => {}
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut dyn Host) {
        match timer {
            Timer::Probe => self.probe(self.system.settings().probe_interval, cx),
            Timer::ProbeTimeout => {
                self.health.time_out(cx);
                self.invalidate();
                self.update_candidates(cx);
            }
            _ => {}
        }
    }

    /// The choice of the policy, or for a retry the server after the one that failed.
    pub(super) fn choose(&mut self, key: u64, after: Option<NodeId>, cx: &mut dyn Host) -> Option<NodeId> {
        self.update_candidates(cx);
        if let Some(failed) = after {
            return self.next_after(failed);
        }
        self.last_choice = cx.elapsed();
        let chosen = self.chooser.choose(key, &self.candidates.servers, &self.loads, &self.system, cx)?;
        *self.tally.entry(chosen).or_default() += 1;
        Some(chosen)
    }

    pub(super) fn sent(&mut self, server: NodeId, attempt: AttemptId, cx: &mut dyn Host) {
        self.loads.sent(server);
        if self.breakers.sent(server, attempt, cx) {
            self.invalidate();
        }
    }

    pub(super) fn ended(
        &mut self,
        server: NodeId,
        attempt: AttemptId,
        failure: Option<Failure>,
        cx: &mut dyn Host,
    ) {
        if !(self.system.has(BalancingBug::InFlightLeak) && failure == Some(Failure::Timeout)) {
            self.loads.ended(server);
        }
        if self.breakers.ended(server, attempt, failure, &self.system, cx) {
            self.invalidate();
        }
    }

    pub(super) fn tally(&self, balancer: NodeId) -> Tally {
        let sent = |&(server, weight): &(NodeId, u64)| {
            let got = self.tally.get(&server).copied().unwrap_or_default();
            (server, self.chooser.weight(weight), got)
        };
        Tally {
            balancer,
            boot: self.boot.as_nanos(),
            generation: self.generation,
            by_weight: self.chooser.is_by_weight(),
            sent: self.candidates.servers.iter().map(sent).collect(),
        }
    }

    /// What the balancer waits for: servers that do not answer probes.
    pub(super) fn awaits(&self) -> Option<Awaited> {
        let silent: Vec<String> = self
            .health
            .servers()
            .filter(|(_, state)| !state.up)
            .map(|(server, _)| server.to_string())
            .collect();
        let since = self.health.servers().filter_map(|(_, state)| state.down_since()).min();
        (!silent.is_empty()).then(|| Awaited {
            what: format!("successful probes of {}", silent.join(", ")),
            since: since.unwrap_or(self.boot),
        })
    }

    fn probe(&mut self, next: Duration, cx: &mut dyn Host) {
        self.health.probe(self.boot.as_nanos(), cx);
        cx.set_timer(Timer::ProbeTimeout, self.system.settings().probe_timeout);
        cx.set_timer(Timer::Probe, next);
    }

    fn invalidate(&mut self) {
        self.review_at = Time::ZERO;
    }

    /// Updates the servers to choose from. They can change with time alone.
    fn update_candidates(&mut self, cx: &mut dyn Host) {
        let now = cx.elapsed();
        if now < self.review_at {
            return;
        }
        self.review_at = self.health.next_expiry(now).min(self.breakers.next_trial(now));
        let candidates = Candidates::of(&self.health, &self.breakers, &self.system, &self.candidates, now);
        if self.system.has(BalancingBug::WeightChangeIgnored) && candidates.has_members_of(&self.candidates) {
            return;
        }
        if candidates.differs(&self.candidates) {
            if candidates.panic && !self.candidates.panic && self.candidates.healthy > 0 {
                cx.sometimes(conditions::PANIC_BEGINS, true);
            }
            self.generation += 1;
            self.tally.clear();
            self.chooser.changed(&candidates.servers, &self.system);
            cx.emit(candidates.event(self.generation));
        }
        if candidates.accepting == 0 {
            cx.sometimes(conditions::ALL_DRAINING, true);
        }
        self.candidates = candidates;
    }

    /// The next server by id after the one that failed. It is the same server only if there is no other.
    fn next_after(&self, failed: NodeId) -> Option<NodeId> {
        let servers = &self.candidates.servers;
        if self.system.has(BalancingBug::RetrySameServer) && servers.iter().any(|&(one, _)| one == failed) {
            return Some(failed);
        }
        let next = servers.partition_point(|&(server, _)| server <= failed);
        servers.get(next).or(servers.first()).map(|&(server, _)| server)
    }
}
