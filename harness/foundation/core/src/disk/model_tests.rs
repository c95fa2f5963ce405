//! Tests of failed syncs, holes and bit rot against what a file system with a page cache does.

use std::collections::BTreeSet;

use super::*;
use crate::random::{CausalId, Draws, Purpose, Seed};

fn cause(seed: u64) -> CausalId {
    CausalId::root(Seed(seed), Purpose::Disk)
}

fn draws(seed: u64) -> Draws {
    Draws::new(cause(seed), Purpose::Disk)
}

fn sync(disk: &mut Disk, target: SyncTarget, fate: SyncFate) {
    let sync = disk.begin_sync(target);
    disk.finish_sync(sync, fate);
}

/// Replaces the file `data` with this content, by a rename.
fn store(disk: &mut Disk, content: &[u8]) -> FileId {
    let (file, _) = disk.open("new").unwrap();
    disk.write(file, 0, content).unwrap();
    sync(disk, SyncTarget::File(file), SyncFate::Durable);
    disk.rename("new", "data").unwrap();
    sync(disk, SyncTarget::Directory, SyncFate::Durable);
    file
}

fn ones(disk: &Disk) -> u64 {
    disk.durable("data").unwrap().iter().map(|byte| u64::from(byte.count_ones())).sum()
}

#[test]
fn bit_rot_hits_only_the_live_file_and_each_bit_once() {
    for seed in 0..100 {
        let mut disk = Disk::new();
        (0..20).for_each(|_| _ = store(&mut disk, &[0; 2]));
        let bits = seed as u32 % 20;
        let flipped = disk.flip_bits(bits, &mut draws(seed));
        assert_eq!([flipped, ones(&disk)], [u64::from(bits.min(16)); 2]);
    }
}

#[test]
fn faults_have_no_effect_on_deleted_files() {
    let mut disk = Disk::new();
    let file = store(&mut disk, &[0; 64]);
    disk.remove("data").unwrap();
    assert_eq!(disk.flip_bits(1, &mut draws(1)), 0);
    disk.add_fault(DiskFault::new(1, cause(1), DiskFaultKind::Misdirected(crate::random::Ratio::ONE)));
    disk.write(file, 0, b"unsynced").unwrap();
    assert_eq!(disk.remove_fault(1), 0);
    let sync = disk.begin_sync(SyncTarget::File(file));
    assert!(!disk.can_lie(sync));
    assert_eq!(disk.clone().wipe(), 0);
    assert_eq!(disk.crash(CrashLoss::Everything, SECTOR, &mut draws(1)), CrashDamage::default());
}

#[test]
fn only_a_sync_with_something_to_write_can_lie() {
    let mut disk = Disk::new();
    let file = store(&mut disk, b"old");
    let idle = [SyncTarget::File(file), SyncTarget::Directory].map(|target| disk.begin_sync(target));
    disk.write(file, 0, b"new").unwrap();
    disk.open("other").unwrap();
    let busy = [SyncTarget::File(file), SyncTarget::Directory].map(|target| disk.begin_sync(target));
    assert_eq!([idle, busy].map(|syncs| syncs.map(|sync| disk.can_lie(sync))), [[false; 2], [true; 2]]);
}

/// The sectors that survive a failed sync of three, a successful sync without new writes, and a power loss.
fn survivors(empty: &Disk) -> BTreeSet<Vec<u8>> {
    let survive = |seed| {
        let mut disk = empty.clone();
        let file = store(&mut disk, &[0; 3 * SECTOR]);
        disk.write(file, 0, &[1; 3 * SECTOR]).unwrap();
        let failed = disk.begin_sync(SyncTarget::File(file));
        assert_eq!(disk.fail_sync(failed, SECTOR, &mut draws(seed)), Some(Err(DiskError::Io)));
        let written = disk.durable("data").unwrap().to_vec();
        sync(&mut disk, SyncTarget::File(file), SyncFate::Durable);
        assert_eq!(disk.read(file).unwrap(), [1; 3 * SECTOR]);
        disk.crash(CrashLoss::Any, SECTOR, &mut draws(seed));
        assert_eq!(disk.read(file).unwrap(), written);
        written.into_iter().step_by(SECTOR).collect()
    };
    (0..200).map(survive).collect()
}

#[test]
fn a_failed_sync_keeps_any_subset_of_its_sectors() {
    assert_eq!(survivors(&Disk::new()).len(), 8);
}

#[test]
fn a_failed_sync_of_the_directory_keeps_any_prefix_of_its_changes() {
    let names = |seed| {
        let mut disk = Disk::new();
        for name in ["a", "b"] {
            disk.open(name).unwrap();
        }
        let failed = disk.begin_sync(SyncTarget::Directory);
        disk.fail_sync(failed, SECTOR, &mut draws(seed));
        disk.crash(CrashLoss::Everything, SECTOR, &mut draws(seed));
        disk.names().collect::<String>()
    };
    assert_eq!(Vec::from_iter((0..50).map(names).collect::<BTreeSet<_>>()), ["", "a", "ab"]);
}

#[test]
fn a_later_write_to_a_failed_page_makes_all_of_it_durable() {
    let mut disk = Disk::new();
    let file = store(&mut disk, b"....");
    disk.write(file, 0, b"AA").unwrap();
    sync(&mut disk, SyncTarget::File(file), SyncFate::Failed);
    disk.write(file, 2, b"BB").unwrap();
    sync(&mut disk, SyncTarget::File(file), SyncFate::Durable);
    assert_eq!(disk.durable("data").unwrap(), b"AABB");
}

#[test]
fn a_failed_sync_does_not_bring_back_truncated_bytes() {
    for seed in 0..50 {
        let mut disk = Disk::new();
        let file = store(&mut disk, b"");
        disk.write(file, 0, b"truncated").unwrap();
        disk.set_len(file, 0).unwrap();
        let failed = disk.begin_sync(SyncTarget::File(file));
        disk.write(file, 0, b"new").unwrap();
        disk.fail_sync(failed, SECTOR, &mut draws(seed));
        sync(&mut disk, SyncTarget::File(file), SyncFate::Durable);
        assert_eq!(disk.durable("data").unwrap(), b"new");
    }
}

/// The oracle is a cache with one dirty bit for each page. A sync clears the bits when it begins, whatever its result is.
#[test]
fn a_successful_sync_writes_exactly_the_dirty_pages() {
    const PAGES: usize = 4;
    for seed in 0..400 {
        let (mut draws, mut disk, mut dirty) = (draws(seed), Disk::new(), [false; PAGES]);
        let (atomic, page) = [(1, SECTOR), (SECTOR, SECTOR), (4_096, 4_096)][seed as usize % 3];
        let file = store(&mut disk, &vec![0; PAGES * page]);
        let write = |disk: &mut Disk, dirty: &mut [bool; PAGES], draws: &mut Draws| {
            let offset = draws.below(3 * page as u64) as usize;
            let bytes = vec![draws.next() as u8; draws.between(1, page as u64) as usize];
            disk.write(file, offset as u64, &bytes).unwrap();
            dirty[offset / page..=(offset + bytes.len() - 1) / page].fill(true);
        };
        for _ in 0..20 {
            write(&mut disk, &mut dirty, &mut draws);
            let mut expected = disk.durable("data").unwrap().to_vec();
            let (sync, covered) = (disk.begin_sync(SyncTarget::File(file)), std::mem::take(&mut dirty));
            if draws.below(2) == 0 {
                (0..draws.below(2)).for_each(|_| write(&mut disk, &mut dirty, &mut draws));
                disk.fail_sync(sync, atomic, &mut draws);
                continue;
            }
            disk.finish_sync(sync, SyncFate::Durable);
            for bytes in
                (0..PAGES).filter(|&number| covered[number]).map(|number| number * page..(number + 1) * page)
            {
                expected[bytes.clone()].copy_from_slice(&disk.cached("data").unwrap()[bytes]);
            }
            assert!(disk.durable("data").unwrap() == expected, "seed {seed}");
        }
    }
}

/// The oracle is one flag for each sector: whether something was written to it.
#[test]
fn a_full_disk_rejects_exactly_the_writes_into_holes() {
    for seed in 0..200 {
        let (mut draws, mut disk) = (draws(seed), Disk::new());
        let (file, mut written) = (store(&mut disk, &[]), Vec::new());
        for _ in 0..8 {
            let (offset, len) = (draws.below(8_000) as usize, draws.between(1, 1_000) as usize);
            if draws.below(3) == 0 {
                disk.set_len(file, offset as u64).unwrap();
                written.resize(offset.div_ceil(SECTOR), false);
            } else {
                disk.write(file, offset as u64, &vec![0; len]).unwrap();
                written.resize(written.len().max((offset + len).div_ceil(SECTOR)), false);
                written[offset / SECTOR..=(offset + len - 1) / SECTOR].fill(true);
            }
        }
        // Neither a write that a crash undoes, nor one that a power loss destroys, fills a hole.
        sync(&mut disk, SyncTarget::File(file), SyncFate::Durable);
        disk.keep_undo(true);
        let mark = disk.write(file, 0, &[1; 4_000]).unwrap();
        match seed % 2 {
            0 => disk.undo_from(mark),
            _ => _ = disk.crash(CrashLoss::Everything, SECTOR, &mut draws),
        }
        disk.add_fault(DiskFault::new(1, cause(1), DiskFaultKind::Full));
        let accepts = |sector| disk.write(file, (sector * SECTOR) as u64, &[1]).is_ok();
        assert_eq!((0..written.len()).map(accepts).collect::<Vec<_>>(), written, "seed {seed}");
    }
}
