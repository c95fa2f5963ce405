//! A bandwidth limit for links.

use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};

/// Each link transmits this number of bytes per second, and has a queue for messages that wait.
#[derive(Clone, Debug)]
pub(crate) struct Meter {
    bytes_per_second: u64,
    queue_bytes: u64,
    /// For each link, by sender and receiver: when it will have transmitted its queue.
    free_at: SortedMap<(u32, u32), Time>,
}

impl Meter {
    pub(crate) const fn new(bytes_per_second: u64, queue_bytes: u64) -> Meter {
        Meter { bytes_per_second, queue_bytes, free_at: SortedMap::new() }
    }

    /// Returns how long a message of `size` bytes waits and is transmitted. `None` if the queue is full.
    pub(super) fn transmit(&mut self, link: (u32, u32), size: u64, now: Time) -> Option<Duration> {
        let free_at = self.free_at.entry(link).or_insert(now);
        let wait = if *free_at > now { free_at.since(now) } else { Duration::ZERO };
        let queued = u128::from(wait.as_nanos()) * u128::from(self.bytes_per_second) / 1_000_000_000;
        if queued > u128::from(self.queue_bytes) {
            return None;
        }
        let transmission = u128::from(size) * 1_000_000_000 / u128::from(self.bytes_per_second.max(1));
        let delay = wait + Duration::from_nanos(u64::try_from(transmission).unwrap_or(u64::MAX / 4));
        *free_at = now + delay;
        Some(delay)
    }
}
