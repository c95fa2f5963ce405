//! Disk faults: read errors, a full disk and misdirected writes.
//!
//! A misdirected write changes only the durable content. Reads see it after a power loss, when the cache is empty.

use super::Disk;
use crate::random::{CausalId, Draws, Purpose, Ratio};

/// An active fault of a disk.
#[derive(Clone, Debug)]
pub struct DiskFault {
    fault: u64,
    key: CausalId,
    kind: DiskFaultKind,
    /// How many accesses the fault could affect.
    accesses: u64,
    /// How many accesses it affected.
    affected: u64,
}

impl DiskFault {
    /// The effect of fault number `fault`. `key` is the cause of its random draws.
    #[must_use]
    pub const fn new(fault: u64, key: CausalId, kind: DiskFaultKind) -> DiskFault {
        DiskFault { fault, key, kind, accesses: 0, affected: 0 }
    }
}

/// The kind of a disk fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DiskFaultKind {
    /// This share of reads fails with an input/output error.
    Unreadable(Ratio),
    /// Changes that need space fail: new files, changes that make a file larger, and writes into a hole.
    Full,
    /// This share of writes reaches a wrong sector of the file on disk. The cached content is correct.
    Misdirected(Ratio),
}

/// Gives a disk other active faults, and returns those that it had.
pub const fn replace_disk_faults(disk: &mut Disk, faults: Vec<DiskFault>) -> Vec<DiskFault> {
    std::mem::replace(&mut disk.disk_faults, faults)
}

impl Disk {
    /// Starts a fault.
    pub fn add_fault(&mut self, disk_fault: DiskFault) {
        self.disk_faults.push(disk_fault);
    }

    /// Ends a fault. Returns how many accesses it affected.
    pub fn remove_fault(&mut self, fault: u64) -> u64 {
        let affected = self
            .disk_faults
            .iter()
            .filter(|disk_fault| disk_fault.fault == fault)
            .map(|disk_fault| disk_fault.affected);
        let affected = affected.sum();
        self.disk_faults.retain(|disk_fault| disk_fault.fault != fault);
        affected
    }

    /// Whether a fault affects this access. `rate` returns the probability for faults of the kind in question. Returns further
    /// draws of the fault.
    pub(super) fn triggers(&mut self, rate: impl Fn(&DiskFaultKind) -> Option<Ratio>) -> Option<Draws> {
        for disk_fault in &mut self.disk_faults {
            let Some(rate) = rate(&disk_fault.kind) else { continue };
            let mut draws = Draws::new(disk_fault.key.child(disk_fault.accesses), Purpose::Disk);
            disk_fault.accesses += 1;
            if draws.chance(rate) {
                disk_fault.affected += 1;
                return Some(draws);
            }
        }
        None
    }

    /// Whether a change that needs space fails.
    pub(super) fn is_full(&mut self) -> bool {
        !self.disk_faults.is_empty()
            && self.triggers(|kind| (*kind == DiskFaultKind::Full).then_some(Ratio::ONE)).is_some()
    }
}
