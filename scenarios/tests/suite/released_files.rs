//! The scenarios and plans of every release still open, and the plans give the result that they record.
//!
//! `snapshots/releases` has a folder for each release. Its files are never edited: a system that gives up a name declares a migration.
//! A folder has only the scenarios that are new or changed in its release.

use std::fs;
use std::path::{Path, PathBuf};

use stormglass::core::op::kv::KvOp;
use stormglass::core::op::lock::LockOp;
use stormglass::core::random::Seed;
use stormglass::plan::plan;
use stormglass::plan::workload::Workload;
use stormglass::{App, Library};
use stormglass_cli::exit::ExitStatus;
use stormglass_cli::kept;
use stormglass_files::composed::Composed;
use stormglass_files::{Source, to_toml};
use stormglass_scenarios::{library, registry};
use toml::{Table, Value};

use crate::support::stormglass;

/// The plans whose violation no run shows any more, because the tested system changed.
const OUTDATED: &[(&str, &str)] = &[
    ("32b6899/plans/lock-bug-no-grace-0.toml", "the bug now violates another check"),
    ("32b6899/plans/lock-bug-token-volatile-0.toml", "the bug was removed with the counter of tokens"),
];

/// These plans were saved from scenarios that no release has shipped.
const WITHOUT_SCENARIO: [&str; 2] = ["654261e6/plans/raft.only-1.toml", "d007551/plans/raft.rollout-1.toml"];

/// The systems of the other workspaces, which this program does not contain.
const OTHER_SYSTEMS: &[&str] = &[
    "axum",
    "consensus-library",
    "etcd-lock",
    "membership-library",
    "mini-redis",
    "openraft",
    "s3-backup",
    "shop",
    "storage-engine",
    "tonic",
];

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../snapshots/releases")
}

fn entries(folder: &Path) -> Vec<PathBuf> {
    let mut entries: Vec<PathBuf> = folder.read_dir().unwrap().map(|entry| entry.unwrap().path()).collect();
    entries.sort();
    entries
}

/// The folders with this name in all releases.
fn folders(name: &str) -> Vec<PathBuf> {
    let folders = entries(&root()).into_iter().map(|release| release.join(name));
    let folders: Vec<PathBuf> = folders.filter(|folder| folder.is_dir()).collect();
    assert!(!folders.is_empty(), "no release has {name}");
    folders
}

fn plans(folder: &str) -> Vec<PathBuf> {
    folders(folder).iter().flat_map(|folder| entries(folder)).collect()
}

/// The plans in this folder and in all folders below it.
fn plans_below(folder: &Path) -> Vec<PathBuf> {
    let (folders, mut files): (Vec<_>, Vec<_>) = entries(folder).into_iter().partition(|it| it.is_dir());
    files.retain(|file| file.extension().is_some_and(|ending| ending == "toml"));
    files.retain(|file| fs::read_to_string(file).unwrap().contains("\nformat = "));
    files.into_iter().chain(folders.iter().flat_map(|folder| plans_below(folder))).collect()
}

#[test]
fn no_released_file_is_missing() {
    for (release, scenarios, plans) in [
        ("32b6899", 108, 14),
        ("120c6c1", 424, 14),
        ("d007551", 46, 11),
        ("654261e6", 12, 7),
        ("b1654621", 17, 3),
    ] {
        let release = root().join(release);
        assert_eq!(Library::in_folder(release.join("scenarios")).names().unwrap().len(), scenarios);
        assert_eq!(entries(&release.join("plans")).len(), plans);
    }
}

#[test]
fn every_released_scenario_opens_and_draws_a_plan() {
    let (registry, mut refused) = (registry(), Vec::new());
    for library in folders("scenarios").into_iter().map(Library::in_folder) {
        for name in library.names().unwrap() {
            // Preparing a case draws the plan of seed 0.
            let case = library.load(&name, &registry).and_then(|loaded| loaded.case(&registry));
            refused.extend(case.err().map(|error| error.to_string()));
        }
    }
    assert!(refused.is_empty(), "{}", refused.join("\n"));
}

/// Their packages may be missing, so no plan is drawn.
#[test]
fn every_released_scenario_of_programs_opens() {
    let (registry, mut opened) = (registry(), 0);
    for library in folders("programs").into_iter().map(Library::in_folder) {
        for name in library.names().unwrap() {
            library.load(&name, &registry).unwrap_or_else(|error| panic!("{error}"));
            opened += 1;
        }
    }
    assert_eq!(opened, 132);
}

#[test]
fn every_released_plan_gives_its_recorded_result() {
    let app = App::new(registry(), library());
    let mut plans = plans("plans");
    plans.retain(|file| !OUTDATED.iter().any(|(outdated, _)| file.ends_with(outdated)));
    plans.retain(|file| !WITHOUT_SCENARIO.iter().any(|it| file.ends_with(it)));
    if !cfg!(all(target_os = "linux", target_arch = "x86_64")) {
        plans.retain(|file| !file.file_name().unwrap().to_string_lossy().starts_with("programs."));
    }
    let wrong: Vec<String> = plans.iter().filter_map(|file| kept::judge(&app, file).err()).collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    // `replay` finds the same violations.
    for file in plans.iter().filter(|file| fs::read_to_string(file).unwrap().contains("violated-by")) {
        let (page, status) = stormglass(&["replay", file.to_str().unwrap()]).unwrap();
        assert_eq!(status, ExitStatus::Violated, "{page}");
    }
}

#[test]
fn plans_without_their_scenario_run_as_recorded_and_stay_undecided() {
    for file in WITHOUT_SCENARIO {
        let (page, status) = stormglass(&["replay", root().join(file).to_str().unwrap()]).unwrap();
        assert!(
            page.contains("OK  ")
                && page.contains("nearby runs pass")
                && page.contains("without its scenario"),
            "{page}"
        );
        assert_eq!(status, ExitStatus::Undecided);
    }
}

#[test]
fn outdated_plans_open_and_say_that_their_violation_is_missing() {
    let app = App::new(registry(), library());
    for (file, reason) in OUTDATED {
        let file = root().join(file);
        let (page, status) = stormglass(&["replay", file.to_str().unwrap()]).unwrap();
        assert!(page.contains("This plan no longer shows what it expects"), "{reason}, but:\n{page}");
        assert_ne!(status, ExitStatus::Ok, "{page}");
        let page = kept::judge(&app, &file).unwrap_err();
        assert!(page.contains("This plan no longer"), "{page}");
    }
}

/// The names of checks, bugs and settings, and custom workloads, can only be checked by their systems.
#[test]
fn scenarios_of_the_other_workspaces_are_valid() {
    let systems = [OTHER_SYSTEMS, &registry().names()].concat();
    for folder in [folders("engines/scenarios"), folders("published/scenarios")].concat() {
        for name in Library::in_folder(&folder).names().unwrap() {
            let file = folder.join(format!("{name}.toml"));
            let read =
                |base: &str| Source::open(&file.with_file_name(base)).map_err(|error| error.to_string());
            let source = Composed::new(Source::open(&file).unwrap(), &read).unwrap();
            let scenario = source.scenario(&systems).unwrap_or_else(|errors| panic!("{errors}"));
            let drawn = match scenario.workload {
                Some(Workload::Custom(_)) => continue,
                Some(Workload::Lock(_)) => plan::<LockOp>(&scenario, Seed(0)),
                _ => plan::<KvOp>(&scenario, Seed(0)),
            };
            assert_eq!(drawn.err(), None, "{}", file.display());
        }
    }
}

/// Their operations stay untyped.
#[test]
fn plans_of_the_other_workspaces_are_valid() {
    for file in plans("published/plans") {
        let plan = Source::open(&file).unwrap().plan_with(OTHER_SYSTEMS, &|op, _| Ok(op.clone()));
        assert!(plan.unwrap_or_else(|errors| panic!("{errors}")).expect.is_some(), "{}", file.display());
    }
}

/// These plans belong to users' systems. `just releases-test` replays those for which a crate of the last release has a system.
#[test]
fn plans_of_users_crates_open_whole() {
    let files = Vec::from_iter(folders("crates").iter().flat_map(|folder| plans_below(folder)));
    assert_eq!(files.len(), 90);
    for file in files {
        let text = fs::read_to_string(&file).unwrap();
        let mut written: Table = text.replace(" way = ", " direction = ").parse().unwrap();
        // A migration may change the format, and the forms of a kept failure are not part of its plan.
        written.retain(|key, _| !["format", "kept-format", "kept"].contains(&key));
        let systems = ["probe", "programs", "shop", "sim"];
        let plan = Source::open(&file).unwrap().plan_with(&systems, &|op, _| Ok(op.clone()));
        let saved = to_toml(&plan.unwrap_or_else(|errors| panic!("{errors}"))).unwrap();
        let saved: Table = saved.parse().unwrap();
        assert_contains(&saved.into(), &written.into(), &file.display().to_string());
    }
}

/// A later release may add keys.
fn assert_contains(saved: &Value, written: &Value, place: &str) {
    match (saved, written) {
        (Value::Table(saved), Value::Table(written)) => {
            for (key, written) in written {
                let saved = saved.get(key).unwrap_or_else(|| panic!("{place}: `{key}` is lost"));
                assert_contains(saved, written, &format!("{place}: {key}"));
            }
        }
        (Value::Array(saved), Value::Array(written)) if saved.len() == written.len() => {
            saved.iter().zip(written).for_each(|(saved, written)| assert_contains(saved, written, place));
        }
        _ => assert_eq!(saved, written, "{place}"),
    }
}
