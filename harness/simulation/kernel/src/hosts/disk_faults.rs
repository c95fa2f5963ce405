//! The active faults of a disk that change its syncs.

use stormglass_core::disk::{Disk, DiskError, SyncFate, SyncId};
use stormglass_core::random::{CausalId, Draws, Purpose, Ratio};
use stormglass_core::time::{Duration, Time};
use stormglass_plan::fault::{FailSync, FailSyncOnce, Fault, LyingSync, ReorderSyncs, SlowDisk};
use stormglass_plan::latency::Latency;
use stormglass_plan::plan::PlannedFault;

use crate::injected_faults::InjectedFaults;
use crate::queue::FOLLOW_UP;

/// They decide what a sync has written if it fails at the event with this id.
pub(crate) fn draws_of_failure(id: CausalId) -> Draws {
    Draws::new(id.child(FOLLOW_UP), Purpose::Disk)
}

#[derive(Clone, Debug)]
pub(crate) struct DiskFaults {
    active: Vec<ActiveDiskFault>,
    /// Syncs that cannot end before a fault ends.
    stalled: Vec<(SyncId, CausalId)>,
}

#[derive(Clone, Debug)]
struct ActiveDiskFault {
    /// The index of the fault in the plan.
    fault: usize,
    /// The id of the fault in the plan. Its random draws depend on it.
    id: u64,
    kind: SyncFault,
}

#[derive(Clone, Debug)]
enum SyncFault {
    Slow(Latency),
    Fail(Ratio),
    /// This number of syncs fail.
    FailNext(u32),
    /// Syncs take longer, by up to this time, so they end in a different order.
    Reorder(Duration),
    /// Syncs do not end.
    Stall,
    /// This share of the syncs succeeds without making anything durable.
    Lie(Ratio),
}

impl DiskFaults {
    pub(super) const fn new() -> DiskFaults {
        DiskFaults { active: Vec::new(), stalled: Vec::new() }
    }

    /// Begins a fault of syncs. `index` is its index in the plan.
    pub(crate) fn begin(&mut self, index: usize, fault: &PlannedFault) {
        let kind = match &fault.inject {
            Fault::SlowDisk(SlowDisk { sync, .. }) => SyncFault::Slow(sync.clone()),
            Fault::FailSync(FailSync { rate, .. }) => SyncFault::Fail(*rate),
            Fault::FailSyncOnce(FailSyncOnce { times, .. }) => SyncFault::FailNext(*times),
            Fault::ReorderSyncs(ReorderSyncs { within, .. }) => SyncFault::Reorder(*within),
            Fault::StallDisk(_) => SyncFault::Stall,
            Fault::LyingSync(LyingSync { rate, .. }) => SyncFault::Lie(*rate),
            other => unreachable!("{} is not a fault of syncs", other.name()),
        };
        self.active.push(ActiveDiskFault { fault: index, id: fault.id, kind });
    }

    /// Ends a fault. Returns the syncs that it has stalled, unless another fault still stalls them.
    pub(crate) fn end(&mut self, fault: usize) -> Vec<(SyncId, CausalId)> {
        self.active.retain(|active| active.fault != fault);
        match self.active.iter().any(|active| matches!(active.kind, SyncFault::Stall)) {
            true => Vec::new(),
            false => std::mem::take(&mut self.stalled),
        }
    }

    /// The host has crashed: its syncs never end.
    pub(super) fn forget_syncs(&mut self) {
        self.stalled.clear();
    }

    /// When a sync ends that begins now. Without faults it takes the time `normal`.
    pub(crate) fn sync_end(
        &self,
        id: CausalId,
        now: Time,
        normal: &Latency,
        faults: &mut InjectedFaults,
    ) -> Time {
        let slow = self.active.iter().rev().find_map(|active| match &active.kind {
            SyncFault::Slow(latency) => Some((active.fault, latency)),
            _ => None,
        });
        let latency = slow.map_or(normal, |(_, latency)| latency);
        let mut ends = now + latency.sample(&mut Draws::new(id, Purpose::Disk));
        if let Some((fault, _)) = slow {
            faults.note_slow_sync(fault, ends);
        }
        for active in &self.active {
            if let SyncFault::Reorder(within) = active.kind {
                let mut draws = Draws::new(id.child(active.id), Purpose::Disk);
                ends += Duration::from_nanos(draws.below(within.as_nanos() + 1));
                faults.note_slow_sync(active.fault, ends);
            }
        }
        ends
    }

    /// Ends a sync that is due. `None` if a fault stalls it, or if a crash has aborted it. A sync that fails writes whole pages of
    /// `page` bytes.
    pub(crate) fn end_sync(
        &mut self,
        disk: &mut Disk,
        sync: SyncId,
        id: CausalId,
        page: usize,
        faults: &mut InjectedFaults,
    ) -> Option<Result<(), DiskError>> {
        match self.sync_fate(disk, sync, id, faults)? {
            SyncFate::Failed => disk.fail_sync(sync, page, &mut draws_of_failure(id)),
            fate => disk.finish_sync(sync, fate),
        }
    }

    fn sync_fate(
        &mut self,
        disk: &Disk,
        sync: SyncId,
        id: CausalId,
        faults: &mut InjectedFaults,
    ) -> Option<SyncFate> {
        if self.active.is_empty() {
            return Some(SyncFate::Durable);
        }
        if !disk.is_syncing(sync) {
            return None;
        }
        let mut fate = (SyncFate::Durable, None);
        for active in &mut self.active {
            let mut draws = Draws::new(id.child(active.id), Purpose::Disk);
            let changed = match &mut active.kind {
                SyncFault::Stall => {
                    self.stalled.push((sync, id));
                    faults.effect(active.fault).syncs += 1;
                    return None;
                }
                SyncFault::Fail(rate) if draws.chance(*rate) => SyncFate::Failed,
                SyncFault::FailNext(left) if *left > 0 => {
                    *left -= 1;
                    SyncFate::Failed
                }
                SyncFault::Lie(rate) if draws.chance(*rate) => SyncFate::Lied,
                _ => continue,
            };
            fate = (changed, Some(active.fault));
            // A failed sync cannot also lie.
            if changed == SyncFate::Failed {
                break;
            }
        }
        if let (_, Some(fault)) = fate
            && (fate.0 == SyncFate::Failed || disk.can_lie(sync))
        {
            faults.effect(fault).syncs += 1;
        }
        Some(fate.0)
    }
}
