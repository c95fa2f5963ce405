//! No available server is skipped for long, also while others come and go and weights change.
//!
//! The limit depends on the policy. Round robin: twice as many requests as there are servers. Smooth weighted: four
//! cycles of W ÷ w requests, plus twice the number of servers. Random: forty cycles, which a correct balancer exceeds
//! with probability (1 − w/W)^(40·W/w) < e⁻⁴⁰ ≈ 4·10⁻¹⁸ for each server and request. Least of two: forty times as many
//! requests as there are servers, counted while the server was known to be idle. An idle server is drawn first with
//! probability 1/n and then chosen, so the same bound e⁻⁴⁰ holds. Least outstanding is the same. Consistent hashing
//! follows the keys, and promises no share.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_kit::{GroupView, PartMonitor};

use super::{ByPair, balancer, violated};
use crate::balancer::policy::Chooser;
use crate::balancer::{Event, Member};

/// Counts how often each server was skipped.
#[derive(Clone, Default)]
pub(super) struct Starvation {
    /// For exactly the candidates.
    skips: ByPair<Option<Skips>>,
    judged: u64,
}

/// How often a server was skipped since it was last chosen, or first available.
#[derive(Clone, Copy)]
struct Skips {
    count: u64,
    /// The largest sum of weights, and the smallest weight of the server, in that time.
    sum: u64,
    weight: u64,
}

/// How often a server may be skipped in a row.
fn max_skips(chooser: &Chooser, skips: &Skips, servers: u64) -> u64 {
    let cycle = skips.sum.div_ceil(skips.weight.max(1));
    match chooser {
        Chooser::RoundRobin { .. } => 2 * servers,
        Chooser::SmoothWeighted { .. } => 4 * cycle + 2 * servers,
        Chooser::Random => 40 * cycle,
        Chooser::TwoChoices | Chooser::LeastOutstanding => 40 * servers,
        Chooser::ConsistentHash(_) => u64::MAX,
    }
}

impl Starvation {
    fn sent<N: Member>(&mut self, at: Time, node: NodeId, to: NodeId, fleet: &dyn GroupView<N>) -> Verdict {
        let Some((balancer, skips)) = balancer(fleet, node).zip(self.skips.get_mut(&node)) else {
            return Verdict::Ok;
        };
        let (pool, nodes) = (&balancer.pool, fleet.nodes().len() as u64);
        let candidates = &pool.candidates.servers;
        self.judged += u64::from(candidates.len() > 1 && !matches!(pool.chooser, Chooser::ConsistentHash(_)));
        let sum = candidates.iter().map(|&(_, weight)| weight).sum();
        for ((server, weight, load), skips) in pool.loads.of(candidates).zip(skips.values_mut()) {
            let fresh = Skips { count: 0, sum, weight };
            let skips = skips.get_or_insert(fresh);
            if server == to {
                *skips = fresh;
                continue;
            }
            let counts = match pool.chooser {
                Chooser::TwoChoices => load.waiting(pool.last_choice, &pool.system) == Some(0),
                Chooser::LeastOutstanding => load.in_flight == 0,
                _ => true,
            };
            skips.count += u64::from(counts);
            (skips.sum, skips.weight) = (skips.sum.max(sum), skips.weight.min(weight));
            let max = max_skips(&pool.chooser, skips, nodes);
            if skips.count > max {
                let summary =
                    format!("{node} skipped {server} {} times in a row; the limit is {max}", skips.count);
                let evidence = vec![format!(
                    "its weight was {} of {}, and it was available all the time",
                    skips.weight, skips.sum
                )];
                return violated("starvation", at, server.to_string(), summary, evidence);
            }
        }
        Verdict::Ok
    }
}

impl<N: Member> PartMonitor<N> for Starvation {
    fn name(&self) -> &'static str {
        "starvation"
    }

    fn about(&self) -> &'static str {
        "no available server is skipped for long, also while servers and weights change"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::CandidatesChanged { .. } | Event::Sent { .. })
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, fleet: &dyn GroupView<N>) -> Verdict {
        match event {
            Event::CandidatesChanged { servers, .. } => {
                let skips = self.skips.entry(node).or_default();
                *skips = servers
                    .iter()
                    .map(|&(server, _)| (server, skips.get(&server).copied().flatten()))
                    .collect();
            }
            &Event::Sent { to, after: None } => return self.sent(at, node, to, fleet),
            _ => {}
        }
        Verdict::Ok
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, _fleet: &dyn GroupView<N>) -> Verdict {
        self.skips.remove(&node);
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("choices", self.judged, 0))
    }
}
