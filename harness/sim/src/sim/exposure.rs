//! Notices that the clients of a test are done before the faults begin.

use std::cell::Cell;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use stormglass_core::finding::{Note, Sign};
use stormglass_core::time::Time;

/// In how many runs one client has used the network: at all, and after the warm-up.
#[derive(Default)]
pub(super) struct Exposure {
    active: AtomicU64,
    exposed: AtomicU64,
}

impl Exposure {
    pub(super) fn forget(&self) {
        self.active.store(0, Ordering::Relaxed);
        self.exposed.store(0, Ordering::Relaxed);
    }
}

/// Counts one run of one client.
pub(super) struct Counter {
    all_runs: Arc<Exposure>,
    warm_up: Time,
    last_use: Cell<Option<Time>>,
}

impl Counter {
    pub(super) const fn new(all_runs: Arc<Exposure>, warm_up: Time) -> Counter {
        Counter { all_runs, warm_up, last_use: Cell::new(None) }
    }

    pub(super) fn uses_network(&self, now: Time) {
        let before = self.last_use.replace(Some(now));
        if before.is_none() {
            self.all_runs.active.fetch_add(1, Ordering::Relaxed);
        }
        if now > self.warm_up && before <= Some(self.warm_up) {
            self.all_runs.exposed.fetch_add(1, Ordering::Relaxed);
        }
    }
}

/// Rounds begin at random times, so even a short script outlasts the warm-up in a few runs.
pub(super) fn doubt(clients: &[Arc<Exposure>]) -> Option<Note> {
    let active = clients.iter().map(|it| it.active.load(Ordering::Relaxed)).max()?;
    let exposed = clients.iter().map(|it| it.exposed.load(Ordering::Relaxed)).max()?;
    (exposed * 2 < active).then(|| Sign::EarlyClients.note("clients", "in most runs, the clients are done before the faults begin; let them use the network in each round"))
}
