//! Tests of sparse files, with ordinary files as the oracle, and of metadata.

use std::collections::BTreeSet;

use super::content::Content;
use super::*;
use crate::random::{CausalId, Draws, Purpose, Ratio, Seed};

const TERABYTE: u64 = 1 << 40;

fn cause(seed: u64) -> CausalId {
    CausalId::root(Seed(seed), Purpose::Disk)
}

fn draws(seed: u64) -> Draws {
    Draws::new(cause(seed), Purpose::Disk)
}

fn sync(disk: &mut Disk, target: SyncTarget) {
    let sync = disk.begin_sync(target);
    disk.finish_sync(sync, SyncFate::Durable);
}

/// A disk with one sparse file, `data`, whose name is durable.
fn with_file() -> (Disk, FileId) {
    let mut disk = Disk::new();
    let file = disk.open_sparse("data").unwrap();
    sync(&mut disk, SyncTarget::Directory);
    (disk, file)
}

fn pages_in_memory(disk: &Disk) -> usize {
    let mut addresses = BTreeSet::new();
    for content in disk.files.iter().flat_map(|file| [&file.cached, &file.durable]) {
        if let Content::Sparse(pages) = content {
            addresses.extend(pages.allocations());
        }
    }
    addresses.len()
}

/// Applies a random operation or fault. Returns its result as text.
fn act(disk: &mut Disk, file: FileId, syncs: &mut Vec<SyncId>, draws: &mut Draws) -> String {
    let mut place = || [draws.below(20_000), draws.below(5) * 4_096, disk.len(file)][draws.below(3) as usize];
    let (offset, other) = (place(), place());
    let len = [draws.below(4), draws.below(9_000), 4_096][draws.below(3) as usize];
    let bytes: Vec<u8> = (0..len).map(|_| draws.next() as u8).collect();
    let atomic = [1, SECTOR, 4_096][draws.below(3) as usize];
    let result: &dyn fmt::Debug = match draws.below(16) {
        0..=3 => &disk.write(file, offset, &bytes).map(|mark| disk.describe(mark)),
        4 | 5 => &disk.set_len(file, offset),
        6 | 7 => &syncs.push(disk.begin_sync(SyncTarget::File(file))),
        8 => &syncs.pop().map(|sync| disk.finish_sync(sync, SyncFate::Durable)),
        9 => &syncs.pop().map(|sync| (disk.can_lie(sync), disk.fail_sync(sync, atomic, draws))),
        10 => {
            let losses = [CrashLoss::Nothing, CrashLoss::Any, CrashLoss::Sectors(Ratio::from_percent(60))];
            &disk.crash(losses[draws.below(3) as usize], atomic, draws)
        }
        11 => {
            disk.keep_undo(true);
            let marks =
                [disk.write(file, offset, &bytes), disk.set_len(file, other), disk.write(file, 9, b"x")];
            &marks[draws.below(3) as usize].clone().map(|mark| disk.undo_from(mark))
        }
        12 => {
            let half = Ratio::from_percent(50);
            let kinds =
                [DiskFaultKind::Full, DiskFaultKind::Misdirected(half), DiskFaultKind::Unreadable(half)];
            let affected = disk.remove_fault(1);
            disk.add_fault(DiskFault::new(1, cause(draws.next()), kinds[draws.below(3) as usize]));
            &{ affected }
        }
        13 => &disk.remove_fault(1),
        14 => &disk.reserve(file, offset..other),
        _ => {
            let mut buffer = bytes;
            &(disk.read_at(file, offset, &mut buffer), buffer)
        }
    };
    format!("{result:?}")
}

fn observe(disk: &Disk, file: FileId) -> impl PartialEq + use<> {
    let File { cached, durable, .. } = &disk.files[file.0 as usize];
    let contents = [cached, durable].map(|content| {
        let mut bytes = vec![1; content.len()];
        content.get(0, &mut bytes);
        (bytes, content.extents())
    });
    (contents, disk.has_unsynced(file))
}

#[test]
fn a_sparse_file_behaves_like_an_ordinary_file() {
    for seed in 0..500 {
        let (sparse, file) = with_file();
        let mut ordinary = Disk::new();
        ordinary.open("data").unwrap();
        sync(&mut ordinary, SyncTarget::Directory);
        let mut both = [sparse, ordinary].map(|disk| (disk, Vec::new(), draws(seed)));
        for step in 0..80 {
            let [sparse, ordinary] = both
                .each_mut()
                .map(|(disk, syncs, draws)| (act(disk, file, syncs, draws), observe(disk, file)));
            assert_eq!(sparse.0, ordinary.0, "seed {seed}, step {step}");
            assert!(sparse.1 == ordinary.1, "seed {seed}, step {step}");
        }
    }
}

#[test]
fn only_written_pages_take_memory_and_synced_ones_only_once() {
    let (mut disk, file) = with_file();
    disk.set_len(file, TERABYTE).unwrap();
    disk.reserve(file, 0..TERABYTE).unwrap();
    disk.write(file, 4_095, b"ab").unwrap();
    disk.write(file, TERABYTE, b"end").unwrap();
    sync(&mut disk, SyncTarget::File(file));
    assert_eq!(pages_in_memory(&disk), 3);
    disk.crash(CrashLoss::Any, SECTOR, &mut draws(1));
    assert_eq!(pages_in_memory(&disk), 3);
    assert_eq!(disk.extents(file), [3_584..4_608, TERABYTE..TERABYTE + 3]);
    let mut buffer = [1; 6];
    assert_eq!((disk.peek_at(file, TERABYTE - 2, &mut buffer), &buffer), (5, b"\0\0end\x01"));
    assert_eq!((disk.cached("data"), disk.durable_len("data")), (None, Some(TERABYTE + 3)));
    assert_eq!((disk.wipe(), pages_in_memory(&disk)), (1_027, 0));
}

#[test]
fn the_memory_of_a_sparse_file_is_freed_when_it_cannot_come_back() {
    let (mut disk, file) = with_file();
    disk.write(file, 0, b"old").unwrap();
    sync(&mut disk, SyncTarget::File(file));
    disk.remove("data").unwrap();
    let new = disk.open_sparse("new").unwrap();
    disk.write(new, 0, b"new").unwrap();
    sync(&mut disk, SyncTarget::File(new));
    disk.crash(CrashLoss::Everything, SECTOR, &mut draws(1));
    assert_eq!((disk.file("data"), disk.len(file), pages_in_memory(&disk)), (Some(file), 3, 1));
    disk.remove("data").unwrap();
    sync(&mut disk, SyncTarget::Directory);
    assert_eq!(pages_in_memory(&disk), 0);
}

#[test]
fn bit_rot_hits_only_written_sectors_and_not_the_cache() {
    let (mut disk, file) = with_file();
    disk.write(file, 1 << 30, &[0; SECTOR]).unwrap();
    disk.write(file, TERABYTE, &[0; 2]).unwrap();
    sync(&mut disk, SyncTarget::File(file));
    let ones = |disk: &Disk| {
        let mut bytes = [0; SECTOR + 2];
        disk.peek_at(file, 1 << 30, &mut bytes[..SECTOR]);
        disk.peek_at(file, TERABYTE, &mut bytes[SECTOR..]);
        bytes.iter().map(|byte| byte.count_ones()).sum::<u32>()
    };
    assert_eq!((disk.flip_bits(10_000, &mut draws(1)), ones(&disk)), (514 * 8, 0));
    disk.crash(CrashLoss::Everything, SECTOR, &mut draws(1));
    assert_eq!(ones(&disk), 514 * 8);
}

#[test]
fn reserved_space_can_be_written_on_a_full_disk_until_it_is_truncated() {
    let (mut disk, file) = with_file();
    disk.set_len(file, TERABYTE).unwrap();
    for bytes in [8_192..TERABYTE / 2, 1_024..2_048, 2_048..8_192] {
        disk.reserve(file, bytes).unwrap();
    }
    sync(&mut disk, SyncTarget::File(file));
    disk.crash(CrashLoss::Everything, SECTOR, &mut draws(1));
    disk.add_fault(DiskFault::new(1, cause(1), DiskFaultKind::Full));
    assert!(!disk.has_space());
    assert_eq!(disk.reserve(file, 1_024..TERABYTE / 2), Ok(()));
    assert_eq!(disk.reserve(file, 1_024..TERABYTE), Err(DiskError::Full));
    let fits = |disk: &mut Disk, offset| disk.write(file, offset, &[1; 2]).is_ok();
    assert_eq!(
        [1_023, 2_047, 8_191, TERABYTE / 2 - 1].map(|at| fits(&mut disk, at)),
        [false, true, true, false]
    );
    assert_eq!(disk.remove_fault(1), 4);
    disk.set_len(file, 4_096).unwrap();
    disk.set_len(file, TERABYTE).unwrap();
    disk.add_fault(DiskFault::new(1, cause(1), DiskFaultKind::Full));
    assert_eq!([4_000, 5_000].map(|at| fits(&mut disk, at)), [true, false]);
}

fn set(disk: &mut Disk, changes: &[(&str, Option<&str>)]) {
    disk.update_metadata(changes.iter().map(|&(key, value)| (key.into(), value.map(Into::into))).collect());
}

/// The metadata and the names, as one text.
fn entries(disk: &Disk) -> String {
    let metadata =
        disk.metadata().map(|(key, value)| format!("{}={}", key.escape_ascii(), value.escape_ascii()));
    metadata.chain(disk.names().map(str::to_owned)).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_power_loss_keeps_a_prefix_of_the_changes_of_names_and_metadata() {
    let mut disk = Disk::new();
    set(&mut disk, &[("b", Some("1"))]);
    sync(&mut disk, SyncTarget::Directory);
    set(&mut disk, &[("b", None), ("c", Some("1")), ("a", Some("2"))]);
    disk.open_sparse("file").unwrap();
    set(&mut disk, &[("a", Some("3"))]);
    let after = |loss, seed| {
        let mut disk = disk.clone();
        disk.crash(loss, SECTOR, &mut draws(seed));
        entries(&disk)
    };
    assert_eq!(after(CrashLoss::Nothing, 1), "a=3 c=1 file");
    let possible: BTreeSet<_> = (0..50).map(|seed| after(CrashLoss::Any, seed)).collect();
    assert_eq!(Vec::from_iter(possible), ["a=2 c=1", "a=2 c=1 file", "a=3 c=1 file", "b=1"]);
}

#[test]
fn metadata_can_be_undone_and_wiped() {
    let mut disk = Disk::new();
    disk.keep_undo(true);
    set(&mut disk, &[("a", Some("1"))]);
    set(&mut disk, &[("a", Some("2"))]);
    assert_eq!(disk.describe(WriteMark(1)).unwrap(), "change the folder entries");
    disk.undo_from(WriteMark(1));
    assert_eq!(entries(&disk), "a=1");
    sync(&mut disk, SyncTarget::Directory);
    disk.wipe();
    disk.crash(CrashLoss::Any, SECTOR, &mut draws(1));
    assert_eq!(entries(&disk), "");
}

#[test]
fn changes_and_syncs_are_listed_in_their_order() {
    let (mut disk, file) = with_file();
    disk.begin_sync(SyncTarget::Directory);
    let before = disk.progress();
    disk.begin_sync(SyncTarget::Directory);
    disk.write(file, 0, b"a").unwrap();
    set(&mut disk, &[]);
    disk.begin_sync(SyncTarget::File(file));
    disk.begin_sync(SyncTarget::Directory);
    disk.remove("data").unwrap();
    let mut actions = Vec::new();
    disk.actions_since(before, &mut |action| actions.push(action));
    let (write, sync) = (|mark| Action::Write(WriteMark(mark)), |id| Action::Sync(SyncId(id)));
    assert_eq!(actions, [sync(3), write(1), write(2), sync(4), sync(5), write(3)]);
}
