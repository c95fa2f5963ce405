//! Tests of what survives crashes, failed syncs and disk faults.

use super::*;
use crate::random::{CausalId, Draws, Purpose, Ratio, Seed};

fn draws(seed: u64) -> Draws {
    Draws::new(CausalId::root(Seed(seed), Purpose::Disk), Purpose::Disk)
}

fn disk_with(name: &str) -> (Disk, FileId) {
    let mut disk = Disk::new();
    let (file, _) = disk.open(name).unwrap();
    let sync = disk.begin_sync(SyncTarget::Directory);
    assert_eq!(disk.finish_sync(sync, SyncFate::Durable), Some(Ok(())));
    (disk, file)
}

#[test]
fn a_power_loss_keeps_only_writes_that_a_completed_sync_covers() {
    let (mut disk, file) = disk_with("log");
    disk.write(file, 0, b"one").unwrap();
    let sync = disk.begin_sync(SyncTarget::File(file));
    disk.write(file, 3, b"two").unwrap();
    assert_eq!(disk.read(file).unwrap(), b"onetwo");
    assert_eq!(disk.durable("log"), Some(&b""[..]), "the sync has not completed");
    disk.finish_sync(sync, SyncFate::Durable);
    assert_eq!(disk.durable("log"), Some(&b"one"[..]), "a sync does not cover later writes");
    let damage = disk.crash(CrashLoss::Everything, SECTOR, &mut draws(1));
    assert_eq!(damage.bytes_lost, 3);
    assert_eq!(disk.read(file).unwrap(), b"one");
    assert_eq!(disk.finish_sync(sync, SyncFate::Durable), None, "a crash aborts syncs in progress");
}

/// The restarted process reads unsynced writes. A later power loss destroys them, unless the restarted process syncs them.
#[test]
fn the_page_cache_survives_a_crash_of_the_process() {
    for synced in [false, true] {
        let (mut disk, file) = disk_with("log");
        disk.write(file, 0, b"one").unwrap();
        let sync = disk.begin_sync(SyncTarget::File(file));
        let damage = disk.crash(CrashLoss::Nothing, SECTOR, &mut draws(1));
        assert_eq!(damage, CrashDamage::default());
        assert_eq!(disk.finish_sync(sync, SyncFate::Durable), None, "the crash aborts the sync");
        assert_eq!((disk.cached("log"), disk.durable("log")), (Some(&b"one"[..]), Some(&b""[..])));
        if synced {
            let sync = disk.begin_sync(SyncTarget::File(file));
            disk.finish_sync(sync, SyncFate::Durable);
        }
        disk.crash(CrashLoss::Everything, SECTOR, &mut draws(1));
        assert_eq!(disk.read(file).unwrap(), if synced { &b"one"[..] } else { b"" });
    }
}

const HALF: CrashLoss = CrashLoss::Sectors(Ratio::from_percent(50));

/// Whether every unit of this many bytes is either completely old (zeros) or completely new.
fn is_whole(content: &[u8], unit: usize) -> bool {
    content.chunks(unit).all(|unit| unit.iter().all(|&byte| byte == unit[0]))
}

/// Over many power losses, every subset of the written units occurs. Units are sectors, or larger if the disk writes larger units
/// atomically.
#[test]
fn a_torn_write_keeps_an_arbitrary_subset_of_units() {
    for atomic in [SECTOR, 4_096] {
        let mut seen = [false; 8];
        for seed in 0..200 {
            let (mut disk, file) = disk_with("log");
            disk.write(file, 0, &vec![7; 3 * atomic]).unwrap();
            disk.crash(HALF, atomic, &mut draws(seed));
            let content = disk.read(file).unwrap();
            assert!(is_whole(content, atomic), "seed {seed}: a unit of {atomic} bytes was torn");
            let kept = |unit: usize| usize::from(content.get(unit * atomic) == Some(&7));
            seen[kept(0) | kept(1) << 1 | kept(2) << 2] = true;
        }
        assert_eq!(seen, [true; 8], "{atomic}");
    }
}

/// If the atomic unit is smaller than a sector, a record within one sector can lose its beginning or its end. It is torn only
/// between two units.
#[test]
fn a_small_record_tears_if_the_disk_writes_single_bytes() {
    for atomic in [1, 8, SECTOR] {
        let (mut beginning_lost, mut end_lost) = (0, 0);
        for seed in 0..200 {
            let (mut disk, file) = disk_with("log");
            disk.write(file, 0, &[0; 64]).unwrap();
            let sync = disk.begin_sync(SyncTarget::File(file));
            disk.finish_sync(sync, SyncFate::Durable);
            disk.write(file, 0, &[7; 64]).unwrap();
            disk.crash(HALF, atomic, &mut draws(seed));
            let content = disk.read(file).unwrap();
            assert!(is_whole(content, atomic.min(64)), "seed {seed}: a unit of {atomic} bytes was torn");
            beginning_lost += u32::from(content[0] == 0 && content[63] == 7);
            end_lost += u32::from(content[0] == 7 && content[63] == 0);
        }
        let tears = atomic < SECTOR;
        assert_eq!([beginning_lost > 10, end_lost > 10], [tears; 2], "{atomic}: {beginning_lost} {end_lost}");
    }
}

#[test]
fn a_later_write_to_a_sector_survives_only_with_the_earlier_one() {
    let mut seen = std::collections::BTreeSet::new();
    for seed in 0..200 {
        let (mut disk, file) = disk_with("log");
        disk.write(file, 0, b"one").unwrap();
        disk.write(file, 3, b"two").unwrap();
        disk.crash(HALF, SECTOR, &mut draws(seed));
        seen.insert(disk.read(file).unwrap().to_vec());
    }
    assert_eq!(seen.into_iter().collect::<Vec<_>>(), [&b""[..], b"one", b"onetwo"]);
}

/// The file is truncated and then grows again. New data behind the truncation never survives without the truncation. A truncation
/// without later data can be lost.
#[test]
fn a_truncation_survives_if_later_data_survives() {
    let mut seen = std::collections::BTreeSet::new();
    for seed in 0..500 {
        let (mut disk, file) = disk_with("log");
        disk.write(file, 0, b"abcdef").unwrap();
        let sync = disk.begin_sync(SyncTarget::File(file));
        disk.finish_sync(sync, SyncFate::Durable);
        disk.set_len(file, 2).unwrap();
        disk.write(file, 2, b"X").unwrap();
        disk.set_len(file, 1).unwrap();
        disk.crash(HALF, SECTOR, &mut draws(seed));
        seen.insert(disk.read(file).unwrap().to_vec());
    }
    assert_eq!(seen.into_iter().collect::<Vec<_>>(), [&b"a"[..], b"ab", b"abX", b"abcdef"]);
}

/// A later sync succeeds, but does not write them either.
#[test]
fn a_failed_sync_drops_its_writes() {
    let (mut disk, file) = disk_with("log");
    disk.write(file, 0, b"gone").unwrap();
    let first = disk.begin_sync(SyncTarget::File(file));
    assert_eq!(disk.finish_sync(first, SyncFate::Failed), Some(Err(DiskError::Io)));
    let second = disk.begin_sync(SyncTarget::File(file));
    assert_eq!(disk.finish_sync(second, SyncFate::Durable), Some(Ok(())));
    assert_eq!(disk.read(file).unwrap(), b"gone");
    disk.crash(CrashLoss::Nothing, SECTOR, &mut draws(1));
    assert_eq!(disk.read(file).unwrap(), b"gone", "the restarted process reads data that is not durable");
    disk.crash(CrashLoss::Everything, SECTOR, &mut draws(1));
    assert_eq!(disk.read(file).unwrap(), b"");
}

#[test]
fn names_are_durable_only_after_a_directory_sync() {
    let (mut disk, old) = disk_with("state");
    disk.write(old, 0, b"old").unwrap();
    let (new, _) = disk.open("state.new").unwrap();
    disk.write(new, 0, b"new").unwrap();
    for file in [old, new] {
        let sync = disk.begin_sync(SyncTarget::File(file));
        disk.finish_sync(sync, SyncFate::Durable);
    }
    disk.rename("state.new", "state").unwrap();
    assert_eq!(disk.cached("state"), Some(&b"new"[..]));
    let mut lost = disk.clone();
    lost.crash(CrashLoss::Everything, SECTOR, &mut draws(1));
    assert_eq!(lost.cached("state"), Some(&b"old"[..]));
    let sync = disk.begin_sync(SyncTarget::Directory);
    disk.finish_sync(sync, SyncFate::Durable);
    disk.crash(CrashLoss::Everything, SECTOR, &mut draws(1));
    assert_eq!(disk.cached("state"), Some(&b"new"[..]));
    assert_eq!(disk.rename("absent", "x"), Err(DiskError::NotFound));
}

/// The length is in the journal of the file system, not in the pages that failed.
#[test]
fn a_failed_sync_keeps_changes_of_the_length() {
    let (mut disk, file) = disk_with("log");
    disk.write(file, 0, b"abcdef").unwrap();
    let sync = disk.begin_sync(SyncTarget::File(file));
    disk.finish_sync(sync, SyncFate::Durable);
    disk.set_len(file, 2).unwrap();
    let failed = disk.begin_sync(SyncTarget::File(file));
    disk.finish_sync(failed, SyncFate::Failed);
    disk.write(file, 2, b"X").unwrap();
    let sync = disk.begin_sync(SyncTarget::File(file));
    disk.finish_sync(sync, SyncFate::Durable);
    assert_eq!(disk.durable("log"), Some(&b"abX"[..]));
}

/// Both the cached content and the pending writes are restored.
#[test]
fn a_crash_within_a_step_undoes_exactly_the_later_changes() {
    type Change = fn(&mut Disk, FileId) -> WriteMark;
    let changes: [Change; 7] = [
        |disk, file| disk.write(file, 2, b"XY").unwrap(),
        |disk, file| disk.write(file, 9, b"far").unwrap(),
        |disk, file| disk.set_len(file, 3).unwrap(),
        |disk, _| disk.open("new").unwrap().1.unwrap(),
        |disk, file| disk.write(file, 0, b"Z").unwrap(),
        |disk, _| disk.rename("new", "log").unwrap(),
        |disk, file| disk.set_len(file, 20).unwrap(),
    ];
    for kept in 0..changes.len() {
        let (mut disk, file) = disk_with("log");
        disk.write(file, 0, b"before").unwrap();
        disk.keep_undo(true);
        let mut crash_before = None;
        let mut expected = None;
        for (index, change) in changes.iter().enumerate() {
            if index == kept {
                expected = Some(disk.clone());
            }
            let mark = change(&mut disk, file);
            if index == kept {
                crash_before = Some(mark);
            }
        }
        disk.undo_from(crash_before.unwrap());
        let mut expected = expected.unwrap();
        for power in [CrashLoss::Nothing, HALF] {
            for disk in [&mut disk, &mut expected] {
                disk.crash(power, SECTOR, &mut draws(kept as u64));
            }
            let seen = |disk: &mut Disk| {
                let names: Vec<_> = disk.names().map(str::to_owned).collect();
                (names, disk.read(file).unwrap().to_vec())
            };
            assert_eq!(seen(&mut disk), seen(&mut expected), "crash before change {kept}, {power:?}");
        }
    }
}

fn fault(kind: DiskFaultKind) -> DiskFault {
    DiskFault::new(1, CausalId::root(Seed(9), Purpose::Disk), kind)
}

#[test]
fn writes_of_a_lying_sync_are_lost_unless_an_honest_sync_follows() {
    for honest in [false, true] {
        let (mut disk, file) = disk_with("log");
        disk.write(file, 0, b"kept?").unwrap();
        let sync = disk.begin_sync(SyncTarget::File(file));
        assert_eq!(disk.finish_sync(sync, SyncFate::Lied), Some(Ok(())));
        assert_eq!(disk.durable("log"), Some(&b""[..]));
        if honest {
            let sync = disk.begin_sync(SyncTarget::File(file));
            disk.finish_sync(sync, SyncFate::Durable);
        }
        disk.crash(CrashLoss::Everything, SECTOR, &mut draws(1));
        assert_eq!(disk.read(file).unwrap(), if honest { &b"kept?"[..] } else { b"" });
    }
}

/// This holds for files of any size. Reads see the wrong content only after a power loss.
#[test]
fn a_misdirected_write_lands_in_another_sector() {
    for sectors in [0, 1, 3] {
        let (mut disk, file) = disk_with("log");
        disk.write(file, 0, &vec![1; sectors * SECTOR]).unwrap();
        let sync = disk.begin_sync(SyncTarget::File(file));
        disk.finish_sync(sync, SyncFate::Durable);
        disk.add_fault(fault(DiskFaultKind::Misdirected(Ratio::ONE)));
        disk.write(file, 8, &[2; 16]).unwrap();
        assert_eq!(disk.cached("log").unwrap()[8..24], [2; 16]);
        assert_eq!(disk.remove_fault(1), 1);
        let sync = disk.begin_sync(SyncTarget::File(file));
        disk.finish_sync(sync, SyncFate::Durable);
        disk.crash(CrashLoss::Everything, SECTOR, &mut draws(1));
        let found = disk.read(file).unwrap();
        let written: Vec<usize> = (0..found.len()).filter(|&at| found[at] == 2).collect();
        assert_eq!(written.len(), 16, "the complete write is on disk");
        assert!(written[0] >= SECTOR && written[0] % SECTOR == 8, "at {}, {sectors} sectors", written[0]);
    }
}

#[test]
fn reads_see_bit_rot_only_after_a_power_loss() {
    let (mut disk, file) = disk_with("log");
    assert_eq!(disk.flip_bits(3, &mut draws(1)), 0, "nothing is durable yet");
    disk.write(file, 0, &[0; 64]).unwrap();
    let sync = disk.begin_sync(SyncTarget::File(file));
    disk.finish_sync(sync, SyncFate::Durable);
    assert_eq!(disk.flip_bits(3, &mut draws(1)), 3);
    assert_eq!(disk.read(file).unwrap(), [0; 64]);
    disk.crash(CrashLoss::Everything, SECTOR, &mut draws(1));
    assert_eq!(disk.read(file).unwrap().iter().map(|byte| byte.count_ones()).sum::<u32>(), 3);
}

/// A full disk rejects only changes that make a file larger. An unreadable disk rejects only reads.
#[test]
fn a_full_or_unreadable_disk_still_does_everything_else() {
    let (mut disk, file) = disk_with("log");
    disk.write(file, 0, b"old").unwrap();
    disk.add_fault(fault(DiskFaultKind::Full));
    assert_eq!(disk.write(file, 1, b"new").map(|_| ()), Err(DiskError::Full));
    assert_eq!(disk.set_len(file, 4).map(|_| ()), Err(DiskError::Full));
    assert_eq!(disk.open("other").map(|_| ()), Err(DiskError::Full));
    assert!(disk.write(file, 0, b"new").is_ok() && disk.set_len(file, 2).is_ok());
    assert_eq!(disk.remove_fault(1), 3, "three accesses failed");
    disk.add_fault(fault(DiskFaultKind::Unreadable(Ratio::ONE)));
    assert_eq!(disk.read(file).map(|_| ()), Err(DiskError::Io));
    assert!(disk.write(file, 2, b"!").is_ok());
    assert_eq!((disk.remove_fault(1), disk.read(file)), (1, Ok(&b"ne!"[..])));
}

#[test]
fn any_loss_often_keeps_only_the_header_or_all_but_the_header() {
    let outcomes = |loss, atomic| {
        (0..200).map(move |seed| {
            let (mut disk, file) = disk_with("data");
            disk.write(file, SECTOR as u64, &[1; 64 * SECTOR]).unwrap();
            disk.write(file, 0, &[2; 100]).unwrap();
            disk.crash(loss, atomic, &mut draws(seed));
            let count = |value| disk.cached("data").unwrap().iter().filter(|&&byte| byte == value).count();
            (count(2), count(1))
        })
    };
    for (atomic, header, pages) in
        [(SECTOR, 100..101, 0), (SECTOR, 0..1, 64 * SECTOR), (1, 1..100, 0), (1, 1..100, 64 * SECTOR)]
    {
        let times =
            |loss| outcomes(loss, atomic).filter(|kept| header.contains(&kept.0) && kept.1 == pages).count();
        assert!(times(CrashLoss::Any) > 15, "{header:?} {pages}");
        assert_eq!(times(CrashLoss::Sectors(Ratio::from_percent(50))), 0);
    }
    assert!(outcomes(CrashLoss::Any, SECTOR).all(|(header, pages)| header % 100 == 0 && pages % SECTOR == 0));
}
