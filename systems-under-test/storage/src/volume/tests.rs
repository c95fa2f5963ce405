//! Arrays and files together, at all widths. The scenarios test the rest.

use stormglass_core::disk::Disk;

use super::array::Write;
use super::controller::read_volume;
use super::{Level, Settings, Setup, layout};

fn setups() -> impl Iterator<Item = Setup> {
    let levels =
        (2..=8).map(|drives| (Level::Mirror, drives)).chain((3..=8).map(|drives| (Level::Parity, drives)));
    levels.map(|(level, drives)| Setup {
        settings: Settings { level, drives: Some(drives), ..Settings::default() },
        bug: None,
    })
}

fn slices(drives: &[Vec<u8>]) -> Vec<&[u8]> {
    drives.iter().map(Vec::as_slice).collect()
}

fn apply(drives: &mut [Vec<u8>], writes: &[Write]) {
    for Write { drive, offset, bytes } in writes {
        let (drive, end) = (&mut drives[*drive], offset + bytes.len());
        drive.resize(drive.len().max(end), 0);
        drive[*offset..end].copy_from_slice(bytes);
    }
}

type Content = Vec<(String, Vec<u8>)>;

/// Files with these names and lengths.
fn content(files: &[(&str, usize)]) -> Content {
    files
        .iter()
        .map(|&(name, len)| (name.to_owned(), (0..len).map(|at| ((at + len) % 251) as u8).collect()))
        .collect()
}

/// The writes that replace all files of a volume.
fn commit(setup: Setup, drives: &[Vec<u8>], content: &Content) -> Vec<Write> {
    let (mut array, mut files) = read_volume(setup, &slices(drives)).unwrap();
    let mut disk = Disk::new();
    for (name, bytes) in content {
        let (file, _) = disk.open(name).unwrap();
        disk.write(file, 0, bytes).unwrap();
    }
    array.commit(&files.update(&disk, layout::block_size(&setup.settings)))
}

fn read(setup: Setup, drives: &[Vec<u8>]) -> Option<Content> {
    let disk = read_volume(setup, &slices(drives))?.1.to_disk();
    Some(disk.names().map(|name| (name.to_owned(), disk.durable(name).unwrap().to_vec())).collect())
}

#[test]
fn a_commit_is_atomic_even_if_a_crash_also_takes_a_drive() {
    let states = [&[][..], &[("a", 2_000), ("b", 0)], &[("a", 10), ("c", 700)], &[("c", 3_000)]].map(content);
    for setup in setups() {
        let mut drives = vec![Vec::new(); setup.settings.width()];
        let format = commit(setup, &drives, &states[0]);
        apply(&mut drives, &format);
        for pair in states.windows(2) {
            // The superblock arrives first.
            for write in commit(setup, &drives, &pair[1]).chunks(1).rev() {
                apply(&mut drives, write);
                for lost in 0..drives.len() {
                    let mut rest = drives.clone();
                    rest[lost].clear();
                    assert!(pair.contains(&read(setup, &rest).unwrap()), "{setup:?}");
                }
            }
            assert_eq!(read(setup, &drives).as_ref(), Some(&pair[1]));
        }
    }
}

#[test]
fn each_drive_is_rebuilt_exactly_and_two_lost_drives_defeat_parity() {
    for setup in setups() {
        let mut drives = vec![Vec::new(); setup.settings.width()];
        let writes = commit(setup, &drives, &content(&[("a", 5_000)]));
        apply(&mut drives, &writes);
        for lost in 0..drives.len() {
            let before = std::mem::take(&mut drives[lost]);
            let (array, _) = read_volume(setup, &slices(&drives)).unwrap();
            let repairs = array.repairs(&slices(&drives)).unwrap();
            apply(&mut drives, &repairs);
            assert_eq!(drives[lost], before);
        }
        drives[..2].fill(Vec::new());
        assert_eq!(read(setup, &drives).is_none(), setup.settings.level == Level::Parity);
    }
}
