//! Opinions become right, and never go back to older news.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_core::tolerance::Impact;
use stormglass_kit::{GroupView, PartMonitor};

use super::{Observer, opinion, peers_of, violation};
use crate::service::message::{Event, News};
use crate::service::node::Member;
use crate::service::settings::Settings;

#[derive(Clone)]
pub(crate) struct ViewsConverge {
    settings: Settings,
    /// Observers with a wrong opinion of a peer: its true weight, and since when they miss it.
    wrong: SortedMap<(NodeId, NodeId), (u64, Time)>,
    cases: Coverage,
}

impl ViewsConverge {
    pub(crate) const fn new(settings: Settings) -> ViewsConverge {
        ViewsConverge { settings, wrong: SortedMap::new(), cases: Coverage::new("rounds", 0, 0) }
    }
}

impl<O: Observer> PartMonitor<O> for ViewsConverge {
    fn name(&self) -> &'static str {
        "views-converge"
    }

    fn about(&self) -> &'static str {
        "without faults, or while the same members stay down, every member soon trusts every other one, and knows its weight"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, group: &dyn GroupView<O>) -> Verdict {
        let Event::Round = event else { return Verdict::Ok };
        let faults = group.disturbances();
        let disturbing = faults.iter().filter(|it| it.hinders() && it.impact != Impact::DiskFails);
        let calm = disturbing.map(|it| it.last_change(at)).max().unwrap_or(Time::ZERO);
        if calm == at && at > Time::ZERO {
            self.cases.excused += 1;
            return Verdict::Ok;
        }
        let within = self.settings.converges_within(group.nodes().len());
        // The first rounds of a run need no excuse.
        if calm > Time::ZERO || at.since(calm) > within {
            self.cases.count(at.since(calm) > within);
        }
        for peer in peers_of(node, group) {
            let believed = opinion(node, peer, group);
            let before = self.wrong.remove(&(node, peer));
            let Some(weight) = O::true_weight(peer, group).filter(|&weight| believed != Some(weight)) else {
                continue;
            };
            let since =
                before.filter(|&(missed, _)| missed == weight).map_or(at, |(_, since)| since.max(calm));
            self.wrong.insert((node, peer), (weight, since));
            if at.since(since) > within {
                let belief = believed
                    .map_or("has failed".to_owned(), |wrong| format!("has weight {wrong}, not {weight}"));
                let summary =
                    format!("after {within} without faults, {node} still believes that {peer} {belief}");
                return violation("views-converge", at, peer, summary);
            }
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.cases)
    }
}

#[derive(Clone, Default)]
pub(super) struct NewsMovesForward {
    known: SortedMap<(NodeId, NodeId), News>,
    judged: u64,
}

impl PartMonitor<Member> for NewsMovesForward {
    fn name(&self) -> &'static str {
        "news-moves-forward"
    }

    fn about(&self) -> &'static str {
        "in gossip, a member goes from alive to suspect to dead, and returns only with a later incarnation"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, _group: &dyn GroupView<Member>) -> Verdict {
        let (Event::Learned(news) | Event::Concluded(news)) = *event else { return Verdict::Ok };
        let known = self.known.insert((node, news.member), news);
        self.judged += u64::from(known.is_some());
        match known {
            Some(known) if known.rank() > news.rank() => violation(
                self.name(),
                at,
                news.member,
                format!("{node} replaced `{known:?}` by the older `{news:?}`"),
            ),
            _ => Verdict::Ok,
        }
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, _group: &dyn GroupView<Member>) -> Verdict {
        self.known.retain(|&(observer, _), _| observer != node);
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("updates", self.judged, 0))
    }
}

#[derive(Clone, Default)]
pub(super) struct BootsGrow {
    boots: SortedMap<NodeId, u64>,
    judged: u64,
}

impl PartMonitor<Member> for BootsGrow {
    fn name(&self) -> &'static str {
        "boots-grow"
    }

    fn about(&self) -> &'static str {
        "each boot of a member has a greater number, so that its messages count as new"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, _group: &dyn GroupView<Member>) -> Verdict {
        let Event::Started { boot } = *event else { return Verdict::Ok };
        let before = self.boots.insert(node, boot);
        self.judged += u64::from(before.is_some());
        match before {
            Some(before) if before >= boot => violation(
                self.name(),
                at,
                node,
                format!("{node} started as boot {boot}, but has already run as boot {before}"),
            ),
            _ => Verdict::Ok,
        }
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("restarts", self.judged, 0))
    }
}
