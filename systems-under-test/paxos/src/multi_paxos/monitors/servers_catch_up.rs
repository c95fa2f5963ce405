//! A server that has missed commands learns them when it is connected again.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{GroupView, Index, PartMonitor, StateMachine};

use super::violation;
use crate::multi_paxos::settings::Settings;
use crate::multi_paxos::{Event, MultiPaxos};

const NAME: &str = "servers-catch-up";

/// When commands were chosen, and when servers were added.
#[derive(Clone, Debug)]
pub(super) struct ServersCatchUp {
    /// Servers may still lack commands if these were chosen, or the servers were added, so shortly before the end of the run.
    within: Duration,
    chosen: Vec<(Time, Index)>,
    /// The last command that any server has executed.
    executed: Index,
    /// The servers that have not always been members, and since when they are. `None` for a spare one.
    added: SortedMap<NodeId, Option<Time>>,
    judged: u64,
    excused: u64,
}

impl ServersCatchUp {
    pub(super) fn new(settings: &Settings) -> ServersCatchUp {
        ServersCatchUp {
            within: settings.election_timeout_max * 20,
            chosen: Vec::new(),
            executed: Index::ZERO,
            added: SortedMap::new(),
            judged: 0,
            excused: 0,
        }
    }
}

impl<M: StateMachine> PartMonitor<MultiPaxos<M>> for ServersCatchUp {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "at the end of a run, long after the last fault, all running members have executed what was chosen"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event<M::Command>,
        group: &dyn GroupView<MultiPaxos<M>>,
    ) -> Verdict {
        if let Event::Chosen { index, .. } = *event {
            self.chosen.push((at, index));
        }
        if M::ADMINISTERED
            && let Event::Applied { .. } = event
            && let Some(replica) = group.part(node).and_then(MultiPaxos::replica)
            && replica.learner.applied > self.executed
        {
            self.executed = replica.learner.applied;
            for &server in group.nodes() {
                if !replica.is_member(server) {
                    self.added.insert(server, None);
                } else if let Some(added) = self.added.get_mut(&server) {
                    added.get_or_insert(at);
                }
            }
        }
        Verdict::Ok
    }

    fn on_end(&mut self, at: Time, group: &dyn GroupView<MultiPaxos<M>>) -> Verdict {
        let old = self.chosen.iter().filter(|&&(chosen_at, _)| chosen_at + self.within <= at);
        let Some(due) = old.map(|&(_, index)| index).max() else {
            if !self.chosen.is_empty() {
                let is_member = |server: &&NodeId| self.added.get(server) != Some(&None);
                self.excused += group.nodes().iter().filter(is_member).count() as u64;
            }
            return Verdict::Ok;
        };
        let replicas = group.nodes().iter().filter_map(|&server| group.part(server)?.replica());
        let latest = replicas.max_by_key(|replica| replica.learner.applied);
        for &server in group.nodes() {
            let added = self.added.get(&server).copied();
            if added == Some(None) || latest.is_some_and(|latest| !latest.is_member(server)) {
                continue;
            }
            let had_time = added.flatten().is_none_or(|added| added + self.within <= at);
            let Some(replica) = group.part(server).and_then(MultiPaxos::replica).filter(|_| had_time) else {
                self.excused += 1;
                continue;
            };
            self.judged += 1;
            if replica.learner.applied < due {
                let summary = format!(
                    "{server} has executed the commands up to index {}, but index {due} was chosen more than {} before the end",
                    replica.learner.applied, self.within
                );
                return violation(NAME, at, format!("index {due}"), summary).after_settling(
                    at,
                    self.within,
                    &group.faults(),
                );
            }
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("servers", self.judged, self.excused))
    }
}
