//! Round robin: between two turns of one server, every server that was available all the time has had a turn.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{GroupView, PartMonitor};

use super::{balancer, violation};
use crate::balancer::candidates::weight_in;
use crate::balancer::policy::Chooser;
use crate::balancer::{Event, Member};

/// Counts the turns of each balancer.
#[derive(Clone, Default)]
pub(super) struct Turns {
    rounds: SortedMap<NodeId, Round>,
    judged: u64,
}

/// The turns of one balancer.
#[derive(Clone, Default)]
struct Round {
    turns: u64,
    /// For each available server: the turn at which it became available, and its last turn.
    servers: SortedMap<NodeId, (u64, Option<u64>)>,
}

impl Round {
    fn changed(&mut self, servers: &[(NodeId, u64)]) {
        let turns = self.turns;
        self.servers.retain(|server, _| weight_in(servers, *server).is_some());
        for &(server, _) in servers {
            self.servers.entry(server).or_insert((turns, None));
        }
    }

    /// A server that was skipped between this turn of `to` and its last one, if any.
    fn turn(&mut self, to: NodeId) -> Option<NodeId> {
        self.turns += 1;
        let (_, last) = self.servers.get_mut(&to)?;
        let before = last.replace(self.turns)?;
        let was_skipped =
            |since: u64, last: Option<u64>| since < before && last.is_none_or(|last| last < before);
        let found = self.servers.iter().find(|&(_, &(since, last))| was_skipped(since, last));
        found.map(|(&server, _)| server)
    }
}

impl<N: Member> PartMonitor<N> for Turns {
    fn name(&self) -> &'static str {
        "turns"
    }

    fn about(&self) -> &'static str {
        "round robin: between two turns of one server, every server that was available all the time has a turn"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::CandidatesChanged { .. } | Event::Sent { .. })
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, fleet: &dyn GroupView<N>) -> Verdict {
        match event {
            Event::CandidatesChanged { servers, .. } => self.rounds.entry(node).or_default().changed(servers),
            &Event::Sent { to, after: None }
                if balancer(fleet, node)
                    .is_some_and(|balancer| matches!(balancer.pool.chooser, Chooser::RoundRobin { .. })) =>
            {
                let round = self.rounds.entry(node).or_default();
                self.judged += u64::from(round.servers.get(&to).is_some_and(|(_, last)| last.is_some()));
                if let Some(skipped) = round.turn(to) {
                    let summary = format!("{node} gave {to} two turns and skipped {skipped} in between");
                    return violation("turns", at, skipped, summary);
                }
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, _fleet: &dyn GroupView<N>) -> Verdict {
        self.rounds.remove(&node);
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("turns", self.judged, 0))
    }
}
