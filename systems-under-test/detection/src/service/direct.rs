//! Every member watches every other one by itself, with pushed or pulled heartbeats.
//!
//! ```text
//! observer                 peer          observer                 peer
//!    │◀── heartbeat #2.7 ───│               │──── probe #1.9 ─────▶│
//!    │◀── heartbeat #2.8 ───│               │◀── heartbeat #1.9 ───│
//! ```
//!
//! **Promise.** An observer declares a peer failed exactly when it has listened for the timeout without a new heartbeat. The next new
//! heartbeat restores the trust. **Assumption.** Disks keep the number of boots.
//!
//! Source: Chen, Toueg and Aguilera, *On the quality of service of failure detectors* (2002).

use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;

use super::message::{Event, Message, Stamp};
use super::settings::Method;
use super::{Detection, NORMAL_WEIGHT, conditions};
use crate::{DetectionBug, Detector, ObserverClock};

#[derive(Clone, Debug)]
pub(super) struct Direct {
    system: Detection,
    /// The weight of this member.
    pub weight: u64,
    round: Stamp,
    clock: ObserverClock,
    peers: SortedMap<NodeId, Peer>,
}

#[derive(Clone, Debug)]
struct Peer {
    detector: Detector,
    newest: Option<Stamp>,
    trusted: bool,
    weight: u64,
}

impl Direct {
    pub(super) fn new(
        system: Detection,
        me: NodeId,
        members: &[NodeId],
        boot: u64,
        cx: &Context<'_, Detection>,
    ) -> Direct {
        let clock = ObserverClock::new(system.settings.period, cx.elapsed()).with_bug(system.bug);
        let now = now(&system, clock, cx);
        let detector = system.settings.detector(now).with_bug_in_rounds(system.bug, system.settings.period);
        let peer = Peer { detector, newest: None, trusted: true, weight: NORMAL_WEIGHT };
        let peers = members.iter().filter(|&&id| id != me).map(|&id| (id, peer.clone())).collect();
        Direct { system, weight: NORMAL_WEIGHT, round: Stamp { boot, count: 0 }, clock, peers }
    }

    pub(super) fn opinion(&self, peer: NodeId) -> Option<u64> {
        self.peers.get(&peer).filter(|peer| peer.trusted).map(|peer| peer.weight)
    }

    pub(super) fn on_round(&mut self, cx: &mut Context<'_, Detection>) {
        let skipped = self.clock.skipped(cx.elapsed());
        self.clock.tick(cx.elapsed());
        self.round.count += 1;
        let now = now(&self.system, self.clock, cx);
        for (&id, peer) in &mut self.peers {
            let unwatched = peer.newest.is_none() && self.system.has(DetectionBug::UnheardNeverSuspected);
            if peer.trusted && peer.detector.suspects(now) && !unwatched {
                peer.trusted = false;
                cx.sometimes(conditions::NEVER_HEARD, peer.newest.is_none());
                cx.emit(Event::DeclaredFailed { peer: id });
            } else if peer.trusted && skipped >= self.system.settings.period {
                cx.sometimes(conditions::OWN_PAUSE, peer.detector.suspects(now + skipped));
            }
            cx.point("between-peers");
            match self.system.settings.method {
                Method::Probes if !peer.trusted && self.system.has(DetectionBug::DeadNotProbed) => {}
                Method::Probes => cx.send(id, Message::Probe(self.round)),
                _ => cx.send(id, Message::Heartbeat { stamp: self.round, weight: self.weight }),
            }
        }
    }

    pub(super) fn on_heartbeat(
        &mut self,
        from: NodeId,
        stamp: Stamp,
        weight: u64,
        cx: &mut Context<'_, Detection>,
    ) {
        let Some(peer) = self.peers.get_mut(&from) else { return };
        let is_new = peer.newest.is_none_or(|newest| match self.system.bug {
            Some(DetectionBug::LateHeartbeatCounts) => true,
            Some(DetectionBug::BootIgnored) => stamp.count > newest.count,
            _ => stamp > newest,
        });
        if !is_new {
            cx.sometimes(conditions::OVERTAKEN_HEARTBEAT, Some(stamp) < peer.newest);
            cx.sometimes(
                conditions::EARLIER_BOOT,
                peer.newest.is_some_and(|newest| stamp.boot < newest.boot),
            );
            return;
        }
        if !peer.trusted {
            cx.sometimes(conditions::TRUSTED_AGAIN, true);
            cx.emit(Event::TrustedAgain { peer: from });
        } else if self.system.settings.method != Method::Probes
            && peer.newest.is_some_and(|newest| newest.boot < stamp.boot)
        {
            cx.sometimes(conditions::UNNOTICED_RESTART, true);
        }
        peer.detector.heard(now(&self.system, self.clock, cx));
        (peer.newest, peer.trusted, peer.weight) = (Some(stamp), true, weight);
    }
}

/// The time for detectors.
fn now(system: &Detection, clock: ObserverClock, cx: &Context<'_, Detection>) -> Time {
    match system.bug {
        Some(DetectionBug::WallClock) => cx.wall_clock(),
        _ => clock.read(cx.elapsed()),
    }
}
