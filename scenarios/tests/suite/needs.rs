//! A failure says what it needs, and only those within the promise of a scenario count.

use std::fs;

use serde_json::{Value, json};
use tempfile::{TempDir, tempdir};

use crate::installed::{read, run};

const EVERYDAY: &str = r#"--set promises=["everyday-faults"]"#;

/// A folder with the inputs, and with `a.toml`: the storm of Raft with this bug.
fn folder(bug: &str) -> TempDir {
    let folder = tempdir().unwrap();
    for entry in fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../snapshots/inputs/needs")).unwrap() {
        let entry = entry.unwrap();
        fs::copy(entry.path(), folder.path().join(entry.file_name())).unwrap();
    }
    let storm = format!("bug = '{bug}'\n{}", include_str!("../../raft/storm.toml"));
    fs::write(folder.path().join("a.toml"), storm).unwrap();
    folder
}

#[track_caller]
fn sweep(folder: &TempDir, arguments: &str, code: i32) -> Value {
    let output = run(folder, &format!("run {arguments} --no-shrink --format json --jobs 1"), code);
    serde_json::from_str(output.lines().next().unwrap()).unwrap()
}

/// Writes `accepted.toml`: the scenario with the entries that the report of this seed prints.
fn paste(folder: &TempDir, file: &str, arguments: &str) {
    let page = run(folder, &format!("replay {file} {arguments}"), 1);
    let lines = page.lines().skip_while(|line| !line.starts_with(" accept")).skip(1);
    let entries: Vec<&str> = lines.take_while(|line| line.starts_with("   ")).collect();
    fs::write(folder.path().join("accepted.toml"), read(folder, file) + &entries.join("\n")).unwrap();
}

#[test]
fn the_entry_of_a_failure_that_needs_faults_says_so() {
    let failure = &sweep(&folder("read-local-leader"), "a.toml --seeds 16", 1)["failures"][0];
    assert!(
        failure["known-entries"][0].as_str().unwrap().contains("needs = [\"everyday-faults\"]"),
        "{failure}"
    );
}

#[test]
fn a_failure_without_faults_says_so_and_its_entry_accepts_it() {
    let folder = folder("even-quorum");
    let failure = &sweep(&folder, "a.toml --set cluster.nodes=4 --seeds 1", 1)["failures"][0];
    assert_eq!(failure["needs"]["hazards"], json!([]), "{failure}");
    paste(&folder, "a.toml", "--set cluster.nodes=4 --seed 0");
    assert!(run(&folder, "replay accepted.toml --set cluster.nodes=4 --seed 0", 0).contains("KNOWN"));
}

/// These bugs have nothing to do with disks, but the storms that find them have power losses and disk errors too.
#[test]
fn a_promise_hides_no_bug_of_everyday_faults() {
    for bug in ["no-dedupe", "truncate-always"] {
        let folder = folder(bug);
        let promised = sweep(&folder, &format!("a.toml --seeds 12 {EVERYDAY}"), 1);
        assert_eq!(promised["violated"], sweep(&folder, "a.toml --seeds 12", 1)["violated"], "{bug}");
    }
}

#[test]
fn a_promise_is_checked_and_does_not_hide_an_expected_violation() {
    let folder = folder("no-dedupe");
    assert!(run(&folder, r#"run a.toml --set promises=["power"]"#, 2).contains("power-loss"));
    let report = run(&folder, &format!("run a.toml --set expect=violated {EVERYDAY}"), 0);
    assert!(report.contains("`promises` has no effect"), "{report}");
}

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod programs {
    use super::*;

    const POWER_LOSS: &str = r#"--set promises=["power-loss"]"#;

    #[test]
    fn a_failure_of_a_harsh_disk_names_the_setting() {
        let folder = folder("");
        let page = run(&folder, "replay strict-disk.toml --seed 0", 1);
        assert!(page.contains(r#"it does not occur with `file-system = "ext4"`"#), "{page}");
        let page = run(&folder, "replay torn-sector.toml --set disk.atomic-write=1 --seed 0 --shrink", 1);
        assert!(
            page.contains("harsher than ext4 (`atomic-write = 1`") && !page.contains("a sync takes"),
            "{page}"
        );
    }

    #[test]
    fn a_failure_beyond_the_promise_is_shown_apart_in_every_format() {
        let (folder, promised) = (folder(""), format!("strict-disk.toml {POWER_LOSS}"));
        let result = sweep(&folder, &format!("{promised} --seeds 2"), 0);
        let beyond = &result["beyond-promise"][0];
        assert_eq!(
            [&beyond["seed"], &beyond["seeds"], &result["failures"]],
            [&json!(0), &json!(2), &json!([])]
        );
        assert_eq!(beyond["needs"]["hazards"], json!(["power-loss", "harsh-disk"]));
        let (_, replay) = beyond["replay"].as_str().unwrap().split_once(" replay ").unwrap();
        let story = run(&folder, &format!("replay {}", replay.replace('\'', "")), 1);
        assert!(story.contains(beyond["message"].as_str().unwrap()), "{story}");
        for line in ["run X --html pages", "run X --format junit", "replay X --seed 0"] {
            let report = run(&folder, &line.replace('X', &promised), 0);
            assert!(report.contains("BEYOND") && report.contains("harsher than ext4"), "{report}");
        }
        assert!(read(&folder, "pages/overview.html").contains("harsher than ext4"));
    }

    #[test]
    fn a_promise_covers_only_what_it_lists_and_is_not_inherited() {
        let folder = folder("");
        sweep(&folder, r#"strict-disk.toml --set promises=["harsh-disk"]"#, 1);
        let base = format!("promises = ['disk-errors']\n{}", read(&folder, "strict-disk.toml"));
        fs::write(folder.path().join("base.toml"), base).unwrap();
        fs::write(folder.path().join("a.toml"), "name = 'a/b'\nabout = 'It holds.'\nextends = 'base.toml'")
            .unwrap();
        sweep(&folder, "base.toml", 0);
        sweep(&folder, "a.toml", 1);
    }

    /// The full disk ends the drawn run in another way than the restart ends the gentler one.
    #[test]
    fn any_failure_of_the_gentler_run_counts_and_can_be_kept() {
        let folder = folder("");
        let scenario = read(&folder, "two-exits.toml")
            .replace("fault = [", "fault = [{ at = '1s', lasts = '5s', inject.full-disk.target = 'n1' }, ")
            .replace("    if end == \"first\"", "    try: open('more', 'w')\n    except OSError: os.kill(os.getpid(), 11)\n    if end == \"first\"");
        fs::write(folder.path().join("a.toml"), scenario).unwrap();
        let page = run(&folder, "replay a.toml --seed 0", 1);
        assert!(page.contains("needs    disk errors (full-disk)"), "{page}");
        let page = run(&folder, &format!("keep a.toml --seed 0 --name kept {POWER_LOSS}"), 0);
        assert!(page.contains("needs    everyday faults") && !page.contains("SIGSEGV"), "{page}");
        assert!(!read(&folder, "snapshots/regressions/kept.toml").contains("full-disk"));
        run(&folder, "replay snapshots/regressions/kept.toml", 1);
    }

    #[test]
    fn a_pasted_entry_accepts_no_other_message_or_place() {
        let folder = folder("");
        let ending = |end| format!("--seed 0 --set program.store.env.END={end}");
        for (own, other) in [("state", "index"), ("first", "second")] {
            paste(&folder, "two-exits.toml", &ending(own));
            run(&folder, &format!("replay accepted.toml {}", ending(own)), 0);
            run(&folder, &format!("replay accepted.toml {}", ending(other)), 1);
        }
    }

    #[test]
    fn a_pasted_entry_does_not_accept_the_same_message_with_fewer_needs() {
        let folder = folder("");
        paste(&folder, "strict-disk.toml", "--seed 0");
        run(&folder, "replay accepted.toml --seed 1", 0);
        fs::write(
            folder.path().join("set_server.py"),
            read(&folder, "set_server.py").replace("os.fsync", "id"),
        )
        .unwrap();
        let page = run(&folder, "replay accepted.toml --seed 0", 1);
        assert!(page.contains("was lost") && page.contains("needs    a power loss (crash)\n"), "{page}");
    }
}
