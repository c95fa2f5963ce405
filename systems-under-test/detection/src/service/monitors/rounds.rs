//! An observer declares a failure neither too late nor too early, counted in its own rounds.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{GroupView, PartMonitor};

use super::{Observer, opinion, peers_of, violation};
use crate::service::message::{Event, Stamp, Status};
use crate::service::settings::{Method, Settings};

/// For each observer, how long it has had no news of each peer.
#[derive(Clone, Default)]
struct Silences(SortedMap<NodeId, SortedMap<NodeId, Silence>>);

#[derive(Clone, Default)]
struct Silence {
    /// The newest heartbeat or incarnation.
    newest: Stamp,
    rounds: u64,
    /// Whether the observer has declared the peer failed. Its state may be later than its events, and trust the peer again.
    is_declared: bool,
}

impl Silences {
    /// Records an event, and returns the silences of its observer.
    fn update(
        &mut self,
        node: NodeId,
        event: &Event,
        group: &dyn GroupView<impl Observer>,
    ) -> &mut SortedMap<NodeId, Silence> {
        let peers = self.0.entry(node).or_default();
        let mut hear = |peer, stamp| {
            if let Some(silence) = peers.get_mut(&peer).filter(|silence| stamp > silence.newest) {
                (silence.newest, silence.rounds) = (stamp, 0);
            }
        };
        match *event {
            Event::Heard { peer, stamp } => hear(peer, stamp),
            Event::Learned(news) => hear(news.member, news.incarnation),
            Event::Started { .. } => {
                *peers = peers_of(node, group).map(|peer| (peer, Silence::default())).collect();
            }
            Event::Round => peers.values_mut().for_each(|silence| silence.rounds += 1),
            Event::DeclaredFailed { peer } | Event::TrustedAgain { peer } => {
                let Some(silence) = peers.get_mut(&peer) else { return peers };
                silence.is_declared = matches!(event, Event::DeclaredFailed { .. });
            }
            _ => {}
        }
        peers
    }
}

#[derive(Clone)]
pub(crate) struct Completeness {
    settings: Settings,
    silences: Silences,
    judged: u64,
}

impl Completeness {
    pub(crate) fn new(settings: Settings) -> Completeness {
        Completeness { settings, silences: Silences::default(), judged: 0 }
    }
}

impl<O: Observer> PartMonitor<O> for Completeness {
    fn name(&self) -> &'static str {
        "completeness"
    }

    fn about(&self) -> &'static str {
        "every observer declares a crashed peer failed, a bounded number of rounds after the crash or the last news of it"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, group: &dyn GroupView<O>) -> Verdict {
        let peers = self.silences.update(node, event, group);
        let Event::Round = event else { return Verdict::Ok };
        let most = self.settings.most_rounds(peers.len() + 1);
        let mut due =
            peers.iter().filter(|&(&peer, silence)| silence.rounds >= most && !group.is_up(peer)).peekable();
        self.judged += u64::from(due.peek().is_some());
        let overlooked =
            due.find(|&(&peer, silence)| !silence.is_declared && opinion(node, peer, group).is_some());
        let Some((&peer, &Silence { rounds, .. })) = overlooked else { return Verdict::Ok };
        let summary = format!(
            "{node} trusts the crashed {peer} after {rounds} rounds without news of it; {most} must be enough"
        );
        violation("completeness", at, peer, summary)
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, _group: &dyn GroupView<O>) -> Verdict {
        for silence in self.silences.0.values_mut().filter_map(|peers| peers.get_mut(&node)) {
            silence.rounds = 0;
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("rounds after a crash", self.judged, 0))
    }
}

#[derive(Clone)]
pub(crate) struct Accuracy {
    settings: Settings,
    /// With gossip, the rounds count from the beginning of a suspicion.
    silences: Silences,
    judged: u64,
}

impl Accuracy {
    pub(crate) fn new(settings: Settings) -> Accuracy {
        Accuracy { settings, silences: Silences::default(), judged: 0 }
    }
}

impl<O: Observer> PartMonitor<O> for Accuracy {
    fn name(&self) -> &'static str {
        "accuracy"
    }

    fn about(&self) -> &'static str {
        "an observer declares a failure only after it has listened for the whole timeout without a heartbeat or a refutation"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, group: &dyn GroupView<O>) -> Verdict {
        let peers = self.silences.update(node, event, group);
        let peer = match *event {
            Event::Learned(news) | Event::Concluded(news) if news.status == Status::Suspect => {
                peers.entry(news.member).or_default().rounds = 0;
                return Verdict::Ok;
            }
            Event::Concluded(news) => news.member,
            Event::DeclaredFailed { peer } if self.settings.method != Method::Gossip => peer,
            _ => return Verdict::Ok,
        };
        let Some(&Silence { rounds, .. }) = peers.get(&peer) else { return Verdict::Ok };
        let fewest = self.settings.fewest_rounds();
        self.judged += 1;
        if rounds >= fewest {
            return Verdict::Ok;
        }
        let summary = format!(
            "{node} declared {peer} failed in round {rounds} after the last news of it; it must listen for {fewest} rounds"
        );
        violation("accuracy", at, peer, summary)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("declared failures", self.judged, 0))
    }
}
