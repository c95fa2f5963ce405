//! The command outside the checkout: it contains the shipped scenarios, and the user's own come first.

use std::fs;
use std::path::Path;
use std::process::Command;

use stormglass_scenarios::library;
use tempfile::{TempDir, tempdir};

/// Asserts the exit code, and returns the output. The command starts as it would in a test of another package.
#[track_caller]
pub(crate) fn run(folder: &TempDir, line: &str, code: i32) -> String {
    let mut command = Command::new(env!("CARGO_BIN_EXE_stormglass"));
    command.args(line.split(' ')).current_dir(folder).env("CARGO_PKG_NAME", "other");
    let output = command.output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert_eq!(output.status.code(), Some(code), "{line}\n{text}");
    text
}

pub(crate) fn read(folder: impl AsRef<Path>, file: &str) -> String {
    fs::read_to_string(folder.as_ref().join(file)).unwrap()
}

#[test]
fn every_scenario_is_inside_the_program() {
    let list = run(&tempdir().unwrap(), "list scenarios", 0);
    for name in [library().names().unwrap(), library().skipped()].concat() {
        assert!(
            list.contains(&format!("{name} ")),
            "{name} is missing; after adding a folder, touch build.rs"
        );
    }
}

#[test]
fn a_failure_of_a_shipped_scenario_can_be_kept() {
    let folder = tempdir().unwrap();
    run(&folder, "keep raft/bug-even-quorum --seed 0 --name quorum", 0);
    run(&folder, "replay snapshots/regressions/quorum.toml", 1);
}

#[test]
fn a_kept_plan_in_which_nothing_succeeds_is_undecided() {
    let folder = tempdir().unwrap();
    let plan = r#"format = 4
        scenario = "raft/mine"
        system = "raft"
        seed = 0
        cluster = { nodes = ["n1"], clients = 1 }
        timeline = { warm-up = "0s", chaos = "END", heal = "END", settle = "END", end = "END" }
        network = { link = { latency = { constant = "1ms" } } }
        disk = { sync = { constant = "1ms" } }
        checks = ["linearizable"]
        expect = "ok"
        limits = {}
        faults = []
        operations = [{ id = 1, at = "0s", client = "c0", op = { write = { key = 0, value = 1 } } }]"#;
    run(&folder, "new raft/mine", 0);
    fs::create_dir_all(folder.path().join("snapshots/regressions")).unwrap();
    for (end, is_checked) in [("2s", true), ("1ms", false)] {
        fs::write(folder.path().join("snapshots/regressions/a.toml"), plan.replace("END", end)).unwrap();
        let report = run(&folder, "run --all --seeds 1", 3);
        assert!(report.contains("STALE") && !report.contains("everything as expected"), "{report}");
        let page = run(&folder, "replay snapshots/regressions/a.toml", 0);
        assert_eq!(page.contains("linearizable was not tested"), !is_checked, "{page}");
    }
    let crash = "faults = [{ id = 1, at = '0s', until = '1s', inject.crash-at-point = { target = 'all', point = 'renamed' } }]";
    fs::write(folder.path().join("a.toml"), plan.replace("END", "2s").replace("faults = []", crash)).unwrap();
    for line in ["replay a.toml", "replay a.toml --format json"] {
        assert!(run(&folder, line, 0).contains("the crash-at-point of this plan never had an effect"));
    }
}

#[test]
fn the_scenarios_of_the_user_come_first() {
    let folder = tempdir().unwrap();
    run(&folder, "new raft/mine", 0);
    for line in ["run --all --seeds 1", "run raft --seeds 1"] {
        let report = run(&folder, line, 0);
        assert!(report.contains("raft/mine") && !report.contains("raft/storm"), "{report}");
    }
    for line in ["list scenarios", "list scenarios raft"] {
        let list = run(&folder, line, 0);
        assert!(list.contains("raft/mine") && list.contains("raft/storm"), "{list}");
    }
    assert!(run(&folder, "run raft/mine raft/storm --seeds 1", 2).contains("copy raft/storm"));
    run(&folder, "bugs raft/even-quorum --searches 1", 0);
}

#[test]
fn shipped_scenarios_never_pass_in_the_place_of_misplaced_files() {
    let folder = tempdir().unwrap();
    assert!(run(&folder, "--folder typo run raft/storm", 2).contains("cannot be read"));
    run(&folder, "run scenarios/raft/storm.toml", 2);
    run(&folder, "run scenarios/raft", 2);
    fs::create_dir(folder.path().join("scenarios")).unwrap();
    fs::write(folder.path().join("scenarios/mine.txt"), "").unwrap();
    assert!(run(&folder, "run", 2).contains("contains no scenario"));
}

#[test]
fn a_copy_has_its_rules_and_replaces_the_shipped_scenario() {
    let folder = tempdir().unwrap();
    run(&folder, "run deployment/region-loss --seeds 1", 0);
    assert!(
        run(&folder, "alerts deployment/region-loss --seed 0 --save t.yml", 2).contains("copy deployment/")
    );
    run(&folder, "copy deployment/region-loss", 0);
    let own = folder.path().join("scenarios");
    for file in ["deployment/region-loss.toml", "deployment/alerts.yml"] {
        assert_eq!(read(&own, file), read(library().folder(), file));
        fs::write(own.join(file), "edited").unwrap();
    }
    assert!(run(&folder, "run deployment/region-loss", 2).contains("edited"));
    assert!(run(&folder, "copy deployment/region-loss", 2).contains("already exists"));
    run(&folder, "copy deployment/region-loss second", 0);
    assert_eq!(read(&own, "deployment/alerts.yml"), "edited");
}

#[test]
fn a_copy_can_have_another_name_and_folder() {
    let folder = tempdir().unwrap();
    run(&folder, "--folder drills copy raft/storm team/raft/mine", 0);
    assert!(read(&folder, "drills/team/raft/mine.toml").starts_with("#:schema ../../scenario.schema.json\n"));
    run(&folder, "--folder drills run team/raft/mine --seeds 1", 0);
    assert!(run(&folder, "copy raft/storm ../outside", 2).contains("not a valid name"));
    assert!(run(&folder, "copy raft/strom", 2).contains("did you mean `raft/storm`?"));
}

/// Writes a scenario with the name of a shipped one. Its seeds fail.
fn write_failing(folder: &TempDir, file: &str) {
    let file = folder.path().join(file);
    fs::create_dir_all(file.parent().unwrap()).unwrap();
    let text = "name = 'raft/storm'\nabout = 'Mine.'\nsystem = 'raft'\nbug = 'even-quorum'\nseeds = 1\n\
                cluster.nodes = 4\n[workload.kv]";
    fs::write(file, text).unwrap();
}

#[test]
fn a_shipped_scenario_is_not_taken_for_a_file_in_another_folder() {
    let folder = tempdir().unwrap();
    for line in
        ["run raft/storm --seeds 1", "replay raft/storm --seed 0", "bugs raft/even-quorum --searches 1"]
    {
        assert!(run(&folder, line, 0).contains("is a shipped scenario"));
    }
    write_failing(&folder, "raft/storm.toml");
    assert!(run(&folder, "run raft/storm --seeds 1", 2).contains("`--folder .`"));
}

#[test]
fn the_report_of_a_fleet_names_the_scenario_that_ran() {
    let folder = tempdir().unwrap();
    write_failing(&folder, "mine/raft/storm.toml");
    run(&folder, "--folder mine fleet run raft/storm --out night", 0);
    assert!(
        run(&folder, "fleet report night --no-shrink", 1).contains("replay mine/raft/storm.toml --seed 0")
    );
    fs::write(folder.path().join("mine/raft/storm.toml"), read(library().folder(), "raft/storm.toml"))
        .unwrap();
    assert!(run(&folder, "fleet report night --no-shrink", 1).contains("has changed"));
}

#[test]
fn a_fleet_gives_no_scenario_the_results_of_another() {
    let folder = tempdir().unwrap();
    write_failing(&folder, "mine.toml");
    assert!(
        run(&folder, "fleet run raft/storm mine.toml --seeds 1 --out night", 2).contains("two scenarios")
    );
    run(&folder, "fleet run raft/storm --seeds 1 --out night", 0);
    fs::remove_file(folder.path().join("night/manifest.json")).unwrap();
    assert!(run(&folder, "fleet run mine.toml --out night", 2).contains("results of another sweep"));
}

#[test]
fn every_format_reports_a_kept_plan_that_lost_its_violation() {
    let folder = tempdir().unwrap();
    run(&folder, "new raft/mine", 0);
    write_failing(&folder, "failing.toml");
    let kept = run(&folder, "keep failing.toml --seed 0 --name lost", 0);
    let plan = "snapshots/regressions/lost.toml";
    fs::write(folder.path().join(plan), read(&folder, plan).replace("\nbug =", "\n# bug =")).unwrap();
    for (format, expected) in [
        ("junit", "failures=\"1\""),
        ("json", "\"scenario\":\"kept/lost\""),
        ("github", "::error file=snapshots/regressions/lost.toml"),
    ] {
        let report = run(&folder, &format!("run --seeds 1 --format {format}"), 1);
        assert!(report.contains(expected), "{report}");
    }
    assert!(kept.contains("must still find the planted bug"), "{kept}");
}
