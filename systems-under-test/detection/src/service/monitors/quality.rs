//! The quality of service of a detector, measured against the true crashes.

use stormglass_core::coverage::Coverage;
use stormglass_core::figure::Figure;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{GroupView, PartMonitor};

use super::{Observer, opinion, peers_of, violation};
use crate::service::message::Event;
use crate::service::node::Member;
use crate::service::settings::Settings;

/// Measures each pair of a crash and an observer that trusted the peer at that moment.
#[derive(Clone, Default)]
pub(super) struct DetectionTime {
    settings: Settings,
    /// Observers, the crashed peers that they still trust, and the times of the crashes.
    undetected: SortedMap<(NodeId, NodeId), Time>,
    times: Vec<Duration>,
    /// How often a peer returned unnoticed, although it was down for as long as a timely observer can need.
    missed: usize,
    /// All pairs so far. Those that a restart, a crash or the end of the run cuts short are excused.
    pairs: u64,
    was_late: bool,
}

impl DetectionTime {
    pub(super) fn new(settings: Settings) -> DetectionTime {
        DetectionTime { settings, ..DetectionTime::default() }
    }

    fn check(&self, at: Time) -> Verdict {
        let Some(bound) = self.settings.detection_at_most else { return Verdict::Ok };
        let late = self.undetected.iter().find(|&(_, &crashed)| at.since(crashed) > bound);
        let Some((&(observer, peer), crashed)) = late else { return Verdict::Ok };
        violation(
            self.name(),
            at,
            peer,
            format!("{peer} crashed at {crashed}, and {observer} still trusted it {bound} later"),
        )
    }
}

impl PartMonitor<Member> for DetectionTime {
    fn name(&self) -> &'static str {
        "detection-time"
    }

    fn about(&self) -> &'static str {
        "every observer detects a crash within `detection-at-most`, if the scenario sets it"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, group: &dyn GroupView<Member>) -> Verdict {
        let verdict = self.check(at);
        self.was_late |= !matches!(verdict, Verdict::Ok);
        match *event {
            Event::DeclaredFailed { peer } => {
                self.times.extend(self.undetected.remove(&(node, peer)).map(|crashed| at.since(crashed)));
            }
            Event::Started { .. } => {
                let due = self.settings.period * self.settings.most_rounds(group.nodes().len());
                self.undetected.retain(|&(_, peer), crashed| {
                    self.missed += usize::from(peer == node && at.since(*crashed) > due);
                    peer != node
                });
            }
            _ => {}
        }
        verdict
    }

    fn on_crash(&mut self, at: Time, node: NodeId, group: &dyn GroupView<Member>) -> Verdict {
        self.undetected.retain(|&(observer, _), _| observer != node);
        for observer in peers_of(node, group).filter(|&observer| opinion(observer, node, group).is_some()) {
            self.pairs += u64::from(!self.undetected.contains_key(&(observer, node)));
            self.undetected.entry((observer, node)).or_insert(at);
        }
        Verdict::Ok
    }

    fn figures(&self) -> Vec<Figure> {
        let Some(&longest) = self.times.iter().max() else {
            return (self.missed > 0).then(|| Figure::share("completeness", 0.0)).into_iter().collect();
        };
        let (detected, all) = (self.times.len(), self.times.len() + self.missed);
        let mean = self.times.iter().fold(Duration::ZERO, |sum, &time| sum + time) / detected as u64;
        vec![
            Figure::share("completeness", detected as f64 / all as f64).about(format!(
                "{detected} of {all} times, an observer noticed a crash that lasted long enough"
            )),
            Figure::time("detection time", mean),
            Figure {
                at_most: self.settings.detection_at_most.map(Duration::as_secs_f64),
                ..Figure::time("longest detection time", longest)
            },
        ]
    }

    fn coverage(&self) -> Option<Coverage> {
        let judged = (self.times.len() + self.missed).max(self.was_late.into()) as u64;
        Some(Coverage::new("detections", self.pairs, 0).judged_at_most(judged))
    }
}

/// A member that is paused or cut off has not crashed, so an alarm about it is false.
#[derive(Clone, Default)]
pub(super) struct FalseAlarms {
    settings: Settings,
    /// The running members, and from when an alarm can no longer be about their last crash.
    running: SortedMap<NodeId, Time>,
    alarms: u32,
    /// In each round, an observer has one opinion of each running peer.
    opinions: u64,
    right: u64,
}

impl FalseAlarms {
    pub(super) fn new(settings: Settings) -> FalseAlarms {
        FalseAlarms { settings, ..FalseAlarms::default() }
    }
}

impl PartMonitor<Member> for FalseAlarms {
    fn name(&self) -> &'static str {
        "false-alarms"
    }

    fn about(&self) -> &'static str {
        "running members are declared failed at most `false-alarms-at-most` times, if the scenario sets it"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, group: &dyn GroupView<Member>) -> Verdict {
        match *event {
            Event::Started { boot } => {
                let rounds = if boot == 1 { 0 } else { self.settings.most_rounds(group.nodes().len()) };
                self.running.insert(node, at + self.settings.period * rounds);
            }
            Event::Round => {
                let Some(observer) = group.part(node) else { return Verdict::Ok };
                for &peer in self.running.keys().filter(|&&peer| peer != node) {
                    self.opinions += 1;
                    self.right += u64::from(observer.opinion(peer).is_some());
                }
            }
            Event::DeclaredFailed { peer } if self.running.get(&peer).is_some_and(|&from| from <= at) => {
                self.alarms += 1;
                if let Some(bound) = self.settings.false_alarms_at_most.filter(|&bound| self.alarms > bound) {
                    let summary = format!(
                        "{node} declared {peer} failed, which has not crashed; the scenario allows {bound} false alarms"
                    );
                    return violation(self.name(), at, peer, summary);
                }
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, _group: &dyn GroupView<Member>) -> Verdict {
        self.running.remove(&node);
        Verdict::Ok
    }

    fn figures(&self) -> Vec<Figure> {
        if self.opinions == 0 {
            return Vec::new();
        }
        let at_most = self.settings.false_alarms_at_most.map(f64::from);
        vec![
            Figure::share("accuracy", self.right as f64 / self.opinions as f64)
                .about("the share of rounds in which an observer trusted a running peer"),
            Figure { at_most, ..Figure::count("false alarms", self.alarms.into()) },
        ]
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("opinions", self.opinions, 0))
    }
}
