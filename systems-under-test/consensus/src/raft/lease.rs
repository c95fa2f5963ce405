//! Leader leases (dissertation §6.4.1), if `lease-reads` is set.
//!
//! A server that has heard from the leader votes for no other during the minimum election timeout. So after a majority has responded to a
//! heartbeat, the leader can serve reads alone until this time has passed since it *sent* the heartbeat. This needs:
//!
//! - **Bounded drift.** The lease is shorter by `max-drift-ppm` in both directions, and uses the monotonic clock.
//! - **Promises that survive a crash.** A restarted server behaves as if it had just heard from a leader.
//! - **No transfer.** TimeoutNow releases the voters from their promise, whenever it arrives. A leader that has sent it uses ReadIndex for
//!   the rest of its term.

use stormglass_core::clock::LocalClock;
use stormglass_core::context::Context;
use stormglass_core::time::{Duration, Time};
use stormglass_kit::{Embeds, StateMachine};

use super::bugs::RaftBug;
use super::part::Raft;
use super::replica::{Replica, RoleState};

/// The time during which no other server can become leader.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Lease {
    /// The heartbeat round that will extend the lease, and when it started.
    renewal: Option<(u64, Time)>,
    /// When the lease ends.
    until: Time,
    /// Whether the leader has allowed another server to take over.
    pub(super) revoked: bool,
}

impl<M: StateMachine> Replica<M> {
    /// Whether a leader keeps a lease. The bug `lease-on-wall-clock` brings its own, so that every storm can find it.
    #[inline]
    pub(super) fn uses_lease(&self) -> bool {
        self.setup.settings.lease_reads || self.has(RaftBug::LeaseOnWallClock)
    }

    /// Starts a round that extends the lease, unless the last one is still in progress.
    #[inline(never)]
    pub(super) fn start_lease_renewal<S: Embeds<Raft<M>>>(&mut self, cx: &Context<'_, S>) {
        let now = self.lease_clock(cx);
        if let RoleState::Leader(leader) = &mut self.role
            && leader.lease.renewal.is_none()
        {
            leader.round += 1;
            leader.lease.renewal = Some((leader.round, now));
        }
        // A single voter needs no responses.
        self.extend_lease(cx);
    }

    /// Extends the lease if a majority has responded to its round.
    #[inline(never)]
    pub(super) fn extend_lease<S: Embeds<Raft<M>>>(&mut self, cx: &Context<'_, S>) {
        let RoleState::Leader(leader) = &self.role else {
            return;
        };
        let Some((_, sent)) = leader.lease.renewal.filter(|&(round, _)| self.is_confirmed(leader, round))
        else {
            return;
        };
        let start = if self.has(RaftBug::LeaseFromResponse) { self.lease_clock(cx) } else { sent };
        let until = start + self.lease_span();
        if let RoleState::Leader(leader) = &mut self.role {
            leader.lease = Lease { renewal: None, until, ..leader.lease };
        }
    }

    /// Whether the lease is valid and the leader has applied its read index.
    #[inline(never)]
    pub(super) fn lease_holds<S: Embeds<Raft<M>>>(&self, cx: &Context<'_, S>) -> bool {
        self.lease_holds_at(self.lease_clock(cx))
    }

    /// Whether the server would answer a read by itself at this moment. For monitors.
    pub(super) fn would_read_alone(&self, clock: &LocalClock, now: Time) -> bool {
        let shown = if self.has(RaftBug::LeaseOnWallClock) { clock.wall(now) } else { clock.elapsed(now) };
        self.setup.settings.lease_reads && self.lease_holds_at(shown)
    }

    fn lease_holds_at(&self, shown: Time) -> bool {
        let RoleState::Leader(leader) = &self.role else {
            return false;
        };
        !leader.lease.revoked && shown < leader.lease.until && self.read_index() <= self.last_applied
    }

    fn lease_span(&self) -> Duration {
        if self.has(RaftBug::LeaseNoDriftMargin) {
            return self.setup.settings.election_timeout_min;
        }
        self.setup.settings.lease_span()
    }

    fn lease_clock<S: Embeds<Raft<M>>>(&self, cx: &Context<'_, S>) -> Time {
        if self.has(RaftBug::LeaseOnWallClock) {
            return cx.wall_clock();
        }
        cx.elapsed()
    }
}
