//! Rise and fall: a server is taken down exactly after `fall` failed probes in a row, and brought up exactly after `rise`
//! successful ones.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{GroupView, PartMonitor};

use super::{ByPair, balancer, violation};
use crate::balancer::{Event, Member, Settings};

/// Counts equal probe results in a row, by balancer and server.
#[derive(Clone)]
pub(super) struct RiseAndFall {
    rise: u32,
    fall: u32,
    /// The result of the latest probes, and how many in a row had it.
    streaks: ByPair<(bool, u32)>,
    judged: u64,
}

impl RiseAndFall {
    pub(super) fn new(settings: &Settings) -> RiseAndFall {
        RiseAndFall { rise: settings.rise, fall: settings.fall, streaks: SortedMap::new(), judged: 0 }
    }
}

impl<N: Member> PartMonitor<N> for RiseAndFall {
    fn name(&self) -> &'static str {
        "rise-and-fall"
    }

    fn about(&self) -> &'static str {
        "a server is taken down exactly after `fall` failed probes in a row, and brought up exactly after `rise` successful ones"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::HealthChanged { .. } | Event::Probed { .. } | Event::Started)
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, fleet: &dyn GroupView<N>) -> Verdict {
        match *event {
            Event::Started => _ = self.streaks.remove(&node),
            Event::Probed { server, answered } => {
                let streak = self.streaks.entry(node).or_default().entry(server).or_insert((answered, 0));
                *streak = if streak.0 == answered { (answered, streak.1 + 1) } else { (answered, 1) };
                if streak.1 == if answered { self.rise } else { self.fall }
                    && balancer(fleet, node).is_some_and(|it| it.pool.health.is_up(server) != answered)
                {
                    let (word, kind) = if answered { ("down", "successful") } else { ("up", "failed") };
                    let summary = format!(
                        "{node} still considers {server} {word} after {} {kind} probes in a row",
                        streak.1
                    );
                    return violation("rise-and-fall", at, server, summary);
                }
            }
            Event::HealthChanged { server, up } => {
                let streak = self
                    .streaks
                    .entry(node)
                    .or_default()
                    .get(&server)
                    .copied()
                    .filter(|&(answered, _)| answered == up);
                let (seen, needed) =
                    (streak.map_or(0, |(_, count)| count), if up { self.rise } else { self.fall });
                self.judged += 1;
                if seen < needed {
                    let (word, kind) = if up { ("up", "successful") } else { ("down", "failed") };
                    let summary = format!(
                        "{node} considered {server} {word} after {seen} {kind} probes in a row; {needed} are needed"
                    );
                    return violation("rise-and-fall", at, server, summary);
                }
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("health changes", self.judged, 0))
    }
}
