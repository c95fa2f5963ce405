//! What crashes and faults of the disk do to files, and what programs cannot do to real files.

use std::collections::BTreeSet;
use std::fs;

use stormglass_core::disk::{CrashLoss, DiskFault, DiskFaultKind, SyncFate};
use stormglass_core::random::{CausalId, Ratio};

use crate::support::{HOSTS, Probe, SERVER, World};

const SYNCED: &str =
    "folder/synced: synced\nfolder/new: ENOENT\nmapped: synced\ndirect: synced\nflagged: synced\n";

fn after_a_crash(loss: CrashLoss, seed: u64) -> World {
    let mut world = World::single(&HOSTS, seed);
    assert_eq!(world.run(&["write_files"]), "");
    world.reboot(SERVER, loss);
    world
}

fn read_synced(world: &mut World) -> String {
    world.run(&["read_files", "folder/synced", "folder/new", "mapped", "direct", "flagged"])
}

fn read_unsynced(world: &mut World) -> String {
    world.run(&["read_files", "appended", "unsynced", "unnamed", "/tmp/memory"])
}

fn add_fault(world: &mut World, kind: DiskFaultKind) {
    world.hosts[SERVER].disk.add_fault(DiskFault::new(1, CausalId::from_u64(1), kind));
}

#[test]
fn a_power_loss_keeps_what_is_synced_and_can_lose_the_rest() {
    let mut world = after_a_crash(CrashLoss::Everything, 1);
    assert_eq!(read_synced(&mut world), SYNCED);
    assert_eq!(
        read_unsynced(&mut world),
        "appended: synced\nunsynced: \nunnamed: ENOENT\n/tmp/memory: ENOENT\n"
    );
}

#[test]
fn the_sync_of_a_file_covers_names_only_if_the_settings_say_so() {
    for (syncs_names, files) in
        [(false, "new: ENOENT\nunsynced: ENOENT\n"), (true, "new: synced\nunsynced: \n")]
    {
        let mut world = World::new(&HOSTS, 1, 1, &|config| config.syncs_names = syncs_names);
        assert_eq!(world.run(&["sync_only_a_file"]), "");
        world.reboot(SERVER, CrashLoss::Everything);
        assert_eq!(world.run(&["read_files", "new", "unsynced"]), files);
    }
}

#[test]
fn the_seed_decides_what_else_survives_a_power_loss() {
    let mut outcomes = BTreeSet::new();
    for seed in 1..=10 {
        let mut world = after_a_crash(CrashLoss::Any, seed);
        assert_eq!(read_synced(&mut world), SYNCED, "seed {seed}");
        outcomes.insert(read_unsynced(&mut world));
    }
    assert!(outcomes.len() > 1, "{outcomes:?}");
}

#[test]
fn any_synced_tree_survives_a_power_loss() {
    let probe = Probe::compile("random_files", &[]);
    for seed in 1..=5 {
        let mut world = World::single(&probe, seed);
        for round in 0..3 {
            world.run(&["sequence", &(10 * seed + round).to_string()]);
            let before = world.run(&["tree"]);
            assert!(before.contains("has type"), "{before}");
            world.reboot(SERVER, CrashLoss::Everything);
            assert_eq!(world.run(&["tree"]), before, "seed {seed}, round {round}");
        }
    }
}

#[test]
fn the_page_cache_outlives_its_processes() {
    let mut world = World::single(&HOSTS, 1);
    assert_eq!(world.run(&["write_files"]), "");
    world.step(SERVER, |machine, host| machine.kill(None, host));
    let everything = "appended: synced and more\nunsynced: cached\nunnamed: cached\n/tmp/memory: cached\n";
    assert_eq!(read_unsynced(&mut world), everything);
}

#[test]
fn a_failed_sync_is_an_error_of_the_call() {
    let mut world = World::single(&HOSTS, 1);
    world.sync_fate = SyncFate::Failed;
    let output = world.run(&["write_files"]);
    assert!(output.contains(r#"fsync(file_with("folder/new", "synced")) = EIO"#), "{output}");
}

#[test]
fn a_full_disk_is_an_error_of_the_call() {
    let mut world = World::single(&HOSTS, 1);
    add_fault(&mut world, DiskFaultKind::Full);
    let output = world.run(&["write_much"]);
    assert!(output.contains("= ENOSPC"), "{output}");
}

#[test]
fn an_unreadable_disk_is_an_error_of_the_call() {
    let mut world = after_a_crash(CrashLoss::Everything, 1);
    add_fault(&mut world, DiskFaultKind::Unreadable(Ratio::ONE));
    assert_eq!(world.run(&["read_files", "direct"]), "direct: EIO\n");
}

#[test]
fn saved_files_have_the_names_and_bytes_that_programs_see() {
    let (world, folder) = (after_a_crash(CrashLoss::Nothing, 1), tempfile::tempdir().unwrap());
    stormglass_linux::save_files(&world.hosts[SERVER].disk, folder.path()).unwrap();
    assert_eq!(fs::read_to_string(folder.path().join("data/folder/synced")).unwrap(), "synced");
    assert_eq!(fs::read_to_string(folder.path().join("data/appended")).unwrap(), "synced and more");
}

#[test]
fn programs_cannot_change_real_files() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("file");
    fs::write(&file, "real").unwrap();
    fs::create_dir(folder.path().join("folder")).unwrap();
    let state = || {
        let names: BTreeSet<_> = fs::read_dir(&folder).unwrap().map(|entry| entry.unwrap().path()).collect();
        let metadata = fs::metadata(&file).unwrap();
        (names, fs::read(&file).unwrap(), metadata.permissions(), metadata.modified().unwrap())
    };
    let before = state();
    let mount = ("/real".to_owned(), folder.path().to_owned());
    let mut world = World::new(&HOSTS, 1, 1, &|config| config.mounts.push(mount.clone()));
    assert_eq!(world.run(&["change_real_files"]), "Copy\n");
    assert_eq!(state(), before);
}
