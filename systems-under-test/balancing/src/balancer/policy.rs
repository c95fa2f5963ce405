//! The policies that choose a server. They choose only for the first attempt. A retry goes to the next server and does
//! not change the policy's state.

use stormglass_core::id::NodeId;
use stormglass_core::random::Draws;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;

use super::bugs::BalancingBug;
use super::host::Host;
use super::load::Loads;
use super::ring::Ring;
use super::settings::Policy;
use super::system::Balancing;

/// A policy with its state.
#[derive(Clone, Debug)]
pub(super) enum Chooser {
    Random,
    /// The last chosen server. The next one follows by id, also when servers come and go.
    RoundRobin {
        last: Option<NodeId>,
        /// The list index of the next server. Only the bug `turn-by-place` uses it.
        cursor: usize,
    },
    /// The current weight of each server, as in nginx.
    SmoothWeighted {
        current_weight: SortedMap<NodeId, i64>,
    },
    TwoChoices,
    LeastOutstanding,
    ConsistentHash(Ring),
}

impl Chooser {
    pub(super) fn new(system: &Balancing, balancer: usize, servers: &[NodeId]) -> Chooser {
        match system.settings().policy.of(balancer) {
            Policy::RoundRobin => Chooser::RoundRobin { last: None, cursor: 0 },
            Policy::SmoothWeighted => Chooser::SmoothWeighted { current_weight: SortedMap::new() },
            Policy::TwoChoices => Chooser::TwoChoices,
            Policy::LeastOutstanding => Chooser::LeastOutstanding,
            Policy::ConsistentHash => Chooser::ConsistentHash(Ring::new(servers, balancer, system)),
            Policy::Random | Policy::Each => Chooser::Random,
        }
    }

    /// Whether choices depend only on weights, and not on load.
    pub(super) fn is_by_weight(&self) -> bool {
        matches!(self, Chooser::Random | Chooser::RoundRobin { .. } | Chooser::SmoothWeighted { .. })
    }

    /// The weight that this policy uses.
    pub(super) fn weight(&self, weight: u64) -> u64 {
        match self {
            Chooser::RoundRobin { .. } => 1,
            _ => weight,
        }
    }

    /// Handles a change of the servers. The remaining ones keep their current weight, up to two cycles.
    pub(super) fn changed(&mut self, servers: &[(NodeId, u64)], system: &Balancing) {
        if let Chooser::SmoothWeighted { current_weight } = self {
            if system.has(BalancingBug::WeightedRebuilt) {
                current_weight.clear();
            }
            // After weights have fallen a hundredfold, an old lead would last for a hundred cycles.
            let most = 2 * servers.iter().map(|&(_, weight)| weight as i64).sum::<i64>();
            let kept = |&(server, _): &(NodeId, u64)| {
                (server, current_weight.get(&server).copied().unwrap_or(0).clamp(-most, most))
            };
            *current_weight = servers.iter().map(kept).collect();
        }
    }

    /// Chooses one of the servers, or returns `None` if there are none.
    pub(super) fn choose(
        &mut self,
        key: u64,
        servers: &[(NodeId, u64)],
        loads: &Loads,
        system: &Balancing,
        cx: &mut dyn Host,
    ) -> Option<NodeId> {
        let (now, draws) = (cx.elapsed(), cx.rng());
        match self {
            Chooser::Random => random(servers, system, draws),
            Chooser::RoundRobin { last, cursor } => {
                let next = in_turn(servers, *last, *cursor, system)?;
                (*last, *cursor) = (Some(servers[next].0), next + 1);
                *last
            }
            Chooser::SmoothWeighted { current_weight } => smooth_weighted(servers, current_weight),
            Chooser::TwoChoices => least_of_two(servers, loads, now, system, draws),
            Chooser::LeastOutstanding => least_outstanding(servers, loads, system, draws),
            Chooser::ConsistentHash(ring) => ring.choose(key, servers, loads, system),
        }
    }
}

/// Chooses at random by weight: the server at a random point in the sum of all weights.
fn random(servers: &[(NodeId, u64)], system: &Balancing, draws: &mut Draws) -> Option<NodeId> {
    let weights: u64 = servers.iter().map(|&(_, weight)| weight).sum();
    let mut point = draws.below(points(weights, servers, system));
    for &(server, weight) in servers {
        match point.checked_sub(weight) {
            None => return Some(server),
            Some(rest) => point = rest,
        }
    }
    None
}

/// The range to draw the random point from.
fn points(weights: u64, servers: &[(NodeId, u64)], system: &Balancing) -> u64 {
    if system.has(BalancingBug::RandomSpareLast) && servers.len() > 1 {
        return weights - servers[servers.len() - 1].1;
    }
    if system.has(BalancingBug::WeightSumOverflow) {
        return u64::from(weights as u8);
    }
    weights
}

/// The index of the next server: the first one after `last` by id, or else the first of all.
fn in_turn(
    servers: &[(NodeId, u64)],
    last: Option<NodeId>,
    cursor: usize,
    system: &Balancing,
) -> Option<usize> {
    if system.has(BalancingBug::TurnByPlace) {
        return cursor.checked_rem(servers.len());
    }
    let next = servers.partition_point(|&(server, _)| Some(server) <= last);
    next.checked_rem(servers.len())
}

/// Smooth weighted round robin: every server gains its weight, the one with the greatest current weight is chosen and
/// loses the sum of all weights.
fn smooth_weighted(servers: &[(NodeId, u64)], current_weight: &mut SortedMap<NodeId, i64>) -> Option<NodeId> {
    let mut most: Option<(i64, NodeId)> = None;
    let mut weights = 0;
    for (&(server, weight), current_weight) in servers.iter().zip(current_weight.values_mut()) {
        *current_weight += weight as i64;
        weights += weight as i64;
        if most.is_none_or(|(most, _)| *current_weight > most) {
            most = Some((*current_weight, server));
        }
    }
    let (_, chosen) = most?;
    *current_weight.entry(chosen).or_default() -= weights;
    Some(chosen)
}

/// Draws two different servers and chooses the one with less load for its weight. If they are equal, the first one
/// wins.
fn least_of_two(
    servers: &[(NodeId, u64)],
    loads: &Loads,
    now: Time,
    system: &Balancing,
    draws: &mut Draws,
) -> Option<NodeId> {
    let first = draws.below(servers.len() as u64) as usize;
    let &(one, weight) = servers.get(first)?;
    if servers.len() == 1 {
        return Some(one);
    }
    let others = servers.len() as u64 - u64::from(!system.has(BalancingBug::SameChoiceTwice));
    let second = (first + 1 + draws.below(others) as usize) % servers.len();
    let (other, other_weight) = servers[second];
    let less = match (loads.waiting(one, now), loads.waiting(other, now)) {
        // A server without a recent report is avoided, because it may not be idle.
        (Some(_), None) => true,
        (None, Some(_)) => false,
        (Some(mine), Some(theirs)) => mine * other_weight <= theirs * weight,
        (None, None) => loads.in_flight(one) * other_weight <= loads.in_flight(other) * weight,
    };
    Some(if less { one } else { other })
}

/// Chooses the server with the fewest attempts in flight for its weight, and at random among equal ones.
fn least_outstanding(
    servers: &[(NodeId, u64)],
    loads: &Loads,
    system: &Balancing,
    draws: &mut Draws,
) -> Option<NodeId> {
    // The load 1/0 is greater than any other.
    let (mut least, mut least_weight, mut equal) = (1, 0, Vec::new());
    for (server, weight, load) in loads.of(servers) {
        let weight = if system.has(BalancingBug::LeastIgnoresWeights) { 1 } else { weight };
        let order = (load.in_flight * least_weight).cmp(&(least * weight));
        if order.is_lt() {
            (least, least_weight) = (load.in_flight, weight);
            equal.clear();
        }
        if order.is_le() {
            equal.push(server);
        }
    }
    if system.has(BalancingBug::TiesToFirst) {
        return equal.first().copied();
    }
    draws.pick(&equal).copied()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::balancer::Settings;

    fn system() -> Balancing {
        Balancing::new(Settings::default()).unwrap()
    }

    /// The example from nginx: weights 5, 1, 1 give a, a, b, a, c, a, a.
    #[test]
    fn smooth_weighted_puts_light_servers_between_heavy_ones() {
        let servers = [(NodeId(1), 5), (NodeId(2), 1), (NodeId(3), 1)];
        let mut current_weight = servers.iter().map(|&(server, _)| (server, 0)).collect();
        let chosen: Vec<u32> = (0..7)
            .filter_map(|_| smooth_weighted(&servers, &mut current_weight))
            .map(|server| server.0)
            .collect();
        assert_eq!(chosen, [1, 1, 2, 1, 3, 1, 1]);
        assert!(
            current_weight.values().all(|&current_weight| current_weight == 0),
            "after a full cycle all current weights are zero"
        );
    }

    #[test]
    fn a_lead_from_greater_weights_lasts_at_most_two_cycles() {
        let servers = [(NodeId(1), 1), (NodeId(2), 1)];
        let mut chooser = Chooser::SmoothWeighted {
            current_weight: [(NodeId(1), 100), (NodeId(2), -100)].into_iter().collect(),
        };
        chooser.changed(&servers, &system());
        let Chooser::SmoothWeighted { mut current_weight } = chooser else { unreachable!() };
        assert!((0..6).any(|_| smooth_weighted(&servers, &mut current_weight) == Some(NodeId(2))));
    }

    /// The next turn follows by id, also when servers come and go.
    #[test]
    fn the_next_turn_follows_by_id() {
        let servers = |ids: &[u32]| ids.iter().map(|&id| (NodeId(id), 1)).collect::<Vec<_>>();
        let next = |last: u32, ids: &[u32]| {
            in_turn(&servers(ids), Some(NodeId(last)), 0, &system()).map(|index| ids[index])
        };
        assert_eq!(next(2, &[2, 3, 4]), Some(3));
        assert_eq!(next(2, &[3, 4]), Some(3));
        assert_eq!(next(4, &[2, 3, 4]), Some(2));
        assert_eq!(next(4, &[]), None);
    }
}
