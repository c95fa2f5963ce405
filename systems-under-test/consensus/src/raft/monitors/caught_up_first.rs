//! A server gets a vote or the lead only when it has caught up (dissertation §3.10, §4.2.1).
//!
//! No result is wrong otherwise. But a voter that lags can block commits, and a successor that lags deposes the leader without winning.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::violation;
use stormglass_kit::{AdminAction, Configuration, GroupView, PartMonitor, StateMachine};

use super::configurations::logged_configuration;
use crate::raft::types::Index;
use crate::raft::{Event, Raft};

const NAME: &str = "caught-up-first";

#[derive(Clone, Debug, Default)]
pub(super) struct CaughtUpFirst {
    /// The greatest index that each server has ever had. A leader cannot know what a server has lost since.
    reached: SortedMap<NodeId, Index>,
    /// The configuration of each leader, and the end of its log after its election.
    leaders: SortedMap<NodeId, (Configuration, Index)>,
    judged: u64,
}

impl CaughtUpFirst {
    fn judge(&mut self, at: Time, leader: NodeId, did: &str, server: NodeId, needed: Index) -> Verdict {
        self.judged += 1;
        let reached = self.reached.get(&server).copied().unwrap_or_default();
        if reached >= needed {
            return Verdict::Ok;
        }
        let summary = format!("{leader} {did} {server}, which has reached only index {reached} of {needed}");
        violation(NAME, at, server, summary)
    }
}

impl<M: StateMachine> PartMonitor<Raft<M>> for CaughtUpFirst {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "a leader promotes a learner, or transfers the lead, only when that server has caught up"
    }

    fn reads(&self, event: &Event) -> bool {
        !matches!(event, Event::Committed { .. } | Event::Applied { .. } | Event::LeaseRead { .. })
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, group: &dyn GroupView<Raft<M>>) -> Verdict {
        // A leader that resigns hands over to the best server that there is, and no longer leads after that step.
        let leader = || group.part(node).and_then(Raft::replica).filter(|it| it.is_leader());
        match *event {
            Event::Started { last, .. }
            | Event::Appended { last, .. }
            | Event::Installed { index: last, .. } => {
                let reached = self.reached.entry(node).or_default();
                *reached = last.max(*reached);
            }
            Event::BecameLeader { .. } => {
                let last = leader().map_or(Index::ZERO, |it| it.log.last_index());
                self.leaders.insert(node, (logged_configuration(group, node).unwrap_or_default(), last));
            }
            Event::ChangeProposed { op, .. } => {
                let (configuration, needed) = self.leaders.entry(node).or_default();
                let (target, needed) = (configuration.target(op), *needed);
                configuration.apply(op);
                if let (AdminAction::Promote, Some(learner)) = (op.action, target) {
                    return self.judge(at, node, "promoted", learner, needed);
                }
            }
            Event::HandedOver { to } => {
                if let Some(leader) = leader() {
                    return self.judge(at, node, "handed over to", to, leader.log.last_index());
                }
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("promotions and transfers", self.judged, 0))
    }
}
