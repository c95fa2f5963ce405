//! Consistent hashing with bounded loads.
//!
//! Servers have points on a ring. A request goes to the first server after its key that is a candidate and has room. A
//! server has room below ⌈c · m · w/W⌉ attempts in flight, where c is the balance factor, m the number of all attempts
//! with the new one, and w/W its share of the weights. These bounds add up to at least m, so some server has room.

use stormglass_core::id::NodeId;
use stormglass_core::random::mix;

use super::bugs::BalancingBug;
use super::candidates::weight_in;
use super::load::Loads;
use super::system::Balancing;

/// The number of points of each server.
const POINTS: u64 = 32;

/// The points of all servers, in order. All balancers have the same ring.
#[derive(Clone, Debug)]
pub(super) struct Ring {
    points: Vec<(u64, NodeId)>,
    seed: u64,
}

impl Ring {
    pub(super) fn new(servers: &[NodeId], balancer: usize, system: &Balancing) -> Ring {
        let seed = if system.has(BalancingBug::HashSeededLocally) { balancer as u64 } else { 0 };
        let mut points = Vec::new();
        for &server in servers {
            points.extend((0..POINTS).map(|point| (mix(mix(seed, server.0.into()), point), server)));
        }
        points.sort_unstable();
        Ring { points, seed }
    }

    /// Chooses the server for a key among the candidates.
    pub(super) fn choose(
        &self,
        key: u64,
        servers: &[(NodeId, u64)],
        loads: &Loads,
        system: &Balancing,
    ) -> Option<NodeId> {
        let hash = mix(mix(self.seed, key), POINTS);
        let weights: u64 = servers.iter().map(|&(_, weight)| weight).sum();
        let allowed = u64::from(system.settings().hash_balance_factor) * (loads.total_in_flight() + 1);
        let has_room = |server: &NodeId| {
            weight_in(servers, *server).is_some_and(|weight| {
                loads.in_flight(*server) < bound(allowed * weight, 100 * weights, system)
            })
        };
        if system.has(BalancingBug::HashModulo) {
            let (before, after) = servers.split_at(hash.checked_rem(servers.len() as u64)? as usize);
            return after.iter().chain(before).map(|&(server, _)| server).find(has_room);
        }
        let (before, after) = self.points.split_at(self.points.partition_point(|&(point, _)| point < hash));
        let before = if system.has(BalancingBug::RingNoWrap) { &[] } else { before };
        after.iter().chain(before).map(|&(_, server)| server).find(has_room)
    }
}

fn bound(numerator: u64, denominator: u64, system: &Balancing) -> u64 {
    if system.has(BalancingBug::HashUnbounded) {
        return u64::MAX;
    }
    if system.has(BalancingBug::BoundRoundedDown) {
        return (numerator / denominator).max(1);
    }
    numerator.div_ceil(denominator)
}
