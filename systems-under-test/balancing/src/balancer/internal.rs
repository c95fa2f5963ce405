//! What only the crates of Stormglass share. Nothing here is promised to other programs.

use stormglass_core::time::Duration;

use super::candidates::weight_in;
use super::{Balancer, Host, Queue, Timer};

/// A job that a queue has dropped.
#[derive(Clone, Copy, Debug)]
pub struct Dropped {
    pub(super) waited: Duration,
    pub(super) patience: Duration,
}

/// The job that the queue has dropped last.
#[must_use]
pub const fn last_dropped<T>(queue: &Queue<T>) -> Option<Dropped> {
    queue.last_dropped
}

/// Lets the attempts time out now whose servers have been taken down, so that they are retried while their clients still wait.
pub fn abandon_dead_servers<T>(balancer: &mut Balancer<T>, cx: &mut dyn Host) {
    let pool = &balancer.pool;
    for (&id, attempt) in &mut balancer.in_flight {
        if weight_in(&pool.candidates.servers, attempt.to).is_none() && !pool.health.is_up(attempt.to) {
            attempt.is_abandoned = true;
            cx.set_timer(Timer::Attempt(id), Duration::ZERO);
        }
    }
}
