//! Failures that a scenario lists as known.

use std::fs;

use tempfile::{TempDir, tempdir};

use crate::installed::run;

const STALE: &str = "check = 'linearizable'\npattern = 'had been overwritten|had been written'\nlink = 'https://example.com/1'";

/// A scenario whose seed 135 reads a stale value.
fn with_known(entry: &str) -> TempDir {
    let folder = tempdir().unwrap();
    let scenario = include_str!("../../raft/bug-read-local-leader.toml").replace("expect =", "# expect =");
    let scenario = scenario.replace("raft/bug-read-local-leader", "mine");
    fs::write(folder.path().join("mine.toml"), format!("{scenario}\n[[known]]\n{entry}")).unwrap();
    folder
}

#[test]
fn a_known_failure_is_counted_apart() {
    let folder = with_known(STALE);
    let report = run(&folder, "run mine.toml --seeds 134..136", 0);
    assert!(
        report.contains("known failure 1 (linearizable, https://example.com/1) occurred in 1 of 2 runs"),
        "{report}"
    );
    assert!(report.contains("ok; accepted: known failure 1"), "{report}");
    for (format, part) in [("json", r#"/1)":1}"#), ("junit", "<skipped"), ("github", "occurred in 1 of 2")] {
        let text = run(&folder, &format!("run mine.toml --seeds 134..136 --format {format}"), 0);
        assert!(text.contains(part), "{text}");
    }
    assert!(run(&folder, "replay mine.toml --seed 135 --format html", 0).contains("<title>KNOWN"));
    let page = run(&folder, "replay mine.toml --seed 135", 0);
    assert!(
        page.contains("KNOWN     mine") && page.contains("https://example.com/1") && !page.contains("OK  "),
        "{page}"
    );
    run(&folder, "replay mine.toml --seed 135 --set known=[]", 1);
}

#[test]
fn a_check_that_a_known_failure_stops_in_every_run_is_undecided() {
    let report = run(&with_known(STALE), "run mine.toml --seeds 135..136", 3);
    assert!(report.contains("has violated `linearizable` in every run"), "{report}");
}

#[test]
fn an_entry_that_does_not_match_hides_nothing_and_is_reported() {
    for entry in [STALE.replace("had been", "never"), STALE.replace("linearizable", "recovers")] {
        let report = run(&with_known(&entry), "run mine.toml --seeds 134..136 --no-shrink", 1);
        assert!(report.contains("matched none of 2 runs"), "{report}");
    }
}

#[test]
fn a_wrong_entry_is_refused_at_its_place() {
    for (from, to, error) in [
        ("linearizable", "linearisable", "raft has no check `linearisable`"),
        ("had been overwritten|", "(", "not a usable regular expression"),
        ("had been overwritten", "", "matches any line"),
        ("had been overwritten", ".", "matches any line"),
        ("https://example.com/1", " ", "where the bug is described"),
    ] {
        let text = run(&with_known(&STALE.replace(from, to)), "run mine.toml", 2);
        assert!(text.contains(error) && text.contains("mine.toml:"), "{text}");
    }
}

#[test]
fn a_log_line_tells_the_bug_and_other_violations_of_the_run_still_count() {
    let folder = tempdir().unwrap();
    let scenario = r#"
        name = "mine"
        about = "It complains, and exits."
        system = "programs"
        checks = ["-vacuity"]
        known = [{ check = "no-forbidden-lines", pattern = "^the cause$", link = "the tracker" }]
        [program.mine]
        nodes = 1
        ready = "up"
        never = ["oops"]
        command = ["sh", "-c", "echo up; sleep 1; echo the $WORD; echo oops; sleep $LIFE"]
        env = { WORD = "cause", LIFE = "1000" }"#;
    fs::write(folder.path().join("mine.toml"), scenario).unwrap();
    assert!(run(&folder, "replay mine.toml --seed 0", 0).contains("KNOWN"));
    let page = run(&folder, "replay mine.toml --seed 0 --set program.mine.env.WORD=other", 1);
    assert!(page.contains("seed 0   no-forbidden-lines"), "{page}");
    // A line of n1 explains nothing that n2 does.
    let two = scenario
        .replace("nodes = 1", "nodes = 2")
        .replace("the cause", "the n1")
        .replace("\"cause\"", "\"{name}\"");
    fs::write(
        folder.path().join("two.toml"),
        two.replace("echo oops;", "sleep 1; test $WORD = n1 || echo oops;"),
    )
    .unwrap();
    assert!(run(&folder, "replay two.toml --seed 0", 1).contains("n2 logged a line"));
    let page = run(&folder, "replay mine.toml --seed 0 --set program.mine.env.LIFE='1'", 1);
    assert!(page.contains("seed 0   keeps-running") && page.contains("the tracker"), "{page}");
}

#[test]
fn a_later_violation_of_the_same_check_still_counts_and_is_the_one_that_is_minimized() {
    let folder = tempdir().unwrap();
    let scenario = r#"
        name = "mine"
        about = "It complains three times."
        system = "programs"
        checks = ["-vacuity"]
        known = [{ check = "no-forbidden-lines", pattern = "^oops: old$", link = "the tracker" }]
        [program.mine]
        nodes = 1
        ready = "up"
        never = ["oops"]
        command = ["sh", "-c", "echo up; for it in old old $LAST; do sleep 1; echo oops: $it; done; sleep 1000"]
        env = { LAST = "new" }"#;
    fs::write(folder.path().join("mine.toml"), scenario).unwrap();
    assert!(run(&folder, "replay mine.toml --seed 0 --set program.mine.env.LAST=old", 0).contains("KNOWN"));
    for command in ["replay mine.toml --seed 0", "replay mine.toml --seed 0 --shrink"] {
        let page = run(&folder, command, 1);
        let verdict = page.split("logged a line that matches `oops`\n").last().unwrap();
        assert!(verdict.contains("oops: new") && verdict.contains("violated this check before"), "{page}");
    }
    let report = run(&folder, "replay mine.toml --seed 0 --set known=[] --format json", 1);
    assert!(!report.contains("  oops: new"), "{report}");
}
