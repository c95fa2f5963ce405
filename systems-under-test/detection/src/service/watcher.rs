//! The failure detectors of an observer in another system, which the monitors of this one check.

use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{EventLog, GroupView, Part};

use super::NORMAL_WEIGHT;
use super::message::{Event, Stamp};
use super::monitors::{Accuracy, Completeness, Observer, ViewsConverge};
use super::settings::{Method, Settings};
use crate::{DetectionBug, Detector, ObserverClock};

/// Watches all nodes of a cluster with a fixed timeout. The host carries the heartbeats, and begins a round once per period. All times are those of
/// its monotonic clock.
#[derive(Clone, Debug)]
pub struct Watcher {
    clock: ObserverClock,
    peers: Peers,
    log: EventLog<Event>,
}

#[derive(Clone, Debug)]
struct Peers(SortedMap<NodeId, Peer>);

#[derive(Clone, Debug)]
struct Peer {
    detector: Detector,
    heartbeats: u64,
    trusted: bool,
}

impl Watcher {
    /// Trusts all nodes, until they have been silent for `timeout`.
    #[must_use]
    pub fn new(
        cluster: &Cluster,
        period: Duration,
        timeout: Duration,
        bug: Option<DetectionBug>,
        now: Time,
    ) -> Watcher {
        let detector = Detector::timeout(timeout, now).with_bug_in_rounds(bug, period);
        let peer = |&node| (node, Peer { detector: detector.clone(), heartbeats: 0, trusted: true });
        let mut log = EventLog::new(32 * cluster.nodes().len());
        log.push(Event::Started { boot: 0 });
        let clock = ObserverClock::new(period, now).with_bug(bug);
        Watcher { clock, peers: Peers(cluster.nodes().iter().map(peer).collect()), log }
    }

    /// New monitors of all watchers of a system, for one run. `find` returns the watcher of a node.
    #[must_use]
    pub fn monitors<S: System>(
        period: Duration,
        timeout: Duration,
        find: fn(&S::Node) -> Option<&Watcher>,
    ) -> Vec<Box<dyn Monitor<S>>> {
        let settings = Settings { method: Method::Heartbeats, period, timeout, ..Settings::default() };
        // A watcher also declares failures between its rounds, so the last round of a silence may not have ended.
        let accuracy = Accuracy::new(Settings { timeout: timeout.saturating_sub(period), ..settings });
        // Heartbeats may be much rarer than rounds, so the 15 periods in which a view must converge last at least half the timeout.
        let convergence = ViewsConverge::new(Settings { period: period.max(timeout / 30), ..settings });
        vec![
            EventLog::lift::<S, _>(Completeness::new(settings), move |node| find(node).map(Watcher::parts)),
            EventLog::lift::<S, _>(accuracy, move |node| find(node).map(Watcher::parts)),
            EventLog::lift::<S, _>(convergence, move |node| find(node).map(Watcher::parts)),
        ]
    }

    /// Begins a round.
    pub fn on_round(&mut self, now: Time) {
        self.clock.tick(now);
        self.declare_failures(now);
        self.log.push(Event::Round);
    }

    /// Records a heartbeat.
    pub fn heard(&mut self, node: NodeId, now: Time) {
        let Some(peer) = self.peers.0.get_mut(&node) else { return };
        peer.detector.heard(self.clock.read(now));
        peer.heartbeats += 1;
        self.log.push(Event::Heard { peer: node, stamp: Stamp { boot: 0, count: peer.heartbeats } });
        if !std::mem::replace(&mut peer.trusted, true) {
            self.log.push(Event::TrustedAgain { peer: node });
        }
    }

    /// The nodes that have been silent for too long.
    pub fn silent(&mut self, now: Time) -> Vec<NodeId> {
        self.declare_failures(now);
        self.peers.0.iter().filter(|(_, peer)| !peer.trusted).map(|(&node, _)| node).collect()
    }

    /// The clock that stops while this observer is paused, for the host's own detectors.
    #[must_use]
    pub const fn clock(&self) -> ObserverClock {
        self.clock
    }

    fn declare_failures(&mut self, now: Time) {
        let now = self.clock.read(now);
        for (&node, peer) in &mut self.peers.0 {
            if peer.trusted && peer.detector.suspects(now) {
                peer.trusted = false;
                self.log.push(Event::DeclaredFailed { peer: node });
            }
        }
    }

    const fn parts(&self) -> (&Peers, &EventLog<Event>) {
        (&self.peers, &self.log)
    }
}

impl Part for Peers {
    type Message = ();
    type Timer = ();
    type Event = Event;
}

impl Observer for Peers {
    fn opinion(&self, peer: NodeId) -> Option<u64> {
        self.0.get(&peer)?.trusted.then_some(NORMAL_WEIGHT)
    }

    fn true_weight(peer: NodeId, group: &dyn GroupView<Peers>) -> Option<u64> {
        group.is_up(peer).then_some(NORMAL_WEIGHT)
    }
}
