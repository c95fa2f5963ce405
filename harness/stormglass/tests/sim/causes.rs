//! The stories of a store whose nodes emit no events must still show the cause.

mod store;

use std::process::Command;

/// Asserts that the story of a plan is short, and has these lines in this order.
#[track_caller]
fn assert_story(bug: &str, expected: &[&str]) {
    let output = Command::new(std::env::current_exe().unwrap())
        .args(["--ignored", "--exact", "causes::store::failover", "--nocapture"])
        .env("BUG", bug)
        .env("STORMGLASS_ARGS", format!("replay tests/sim/causes/{bug}.toml"))
        .output()
        .unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    let is_timed =
        |line: &&str| line.trim_start().split_once("s  ").is_some_and(|it| it.0.parse::<f64>().is_ok());
    let story: Vec<&str> = text.lines().skip_while(|line| !is_timed(line)).take_while(is_timed).collect();
    assert!(story.len() <= 30, "{text}");
    let mut lines = story.iter();
    for part in expected {
        assert!(lines.any(|line| line.contains(part)), "`{part}` is missing or too early in:\n{text}");
    }
}

/// No message from n3 to n2 lies between the third view and the fourth.
#[test]
fn a_backup_is_promoted_before_it_has_the_log() {
    assert_story(
        "promote-unready",
        &[
            "without any fault, 0.16% of all messages are lost; a sync takes 2.22ms",
            "n3  became leader",
            "fault partition n3 (leader) from the others, outward only",
            "n1 → n2  View number 3, primary n3, backup n2",
            "n1 → n2  View number 4, primary n2",
            "n2  became leader",
            "• c0 ok write 0 ← 1 from n3",
            "• c0 ok cas 0 1 ⇒ 2 → not swapped from n2",
        ],
    );
}

#[test]
fn a_restarted_node_accepts_a_copy_of_an_old_view() {
    assert_story(
        "volatile-fence",
        &[
            "fault pause n2 (leader)",
            "n2  became leader",
            "• c0 ok write 15 ← 111 from n2",
            "fault crash n2 (leader)",
            "n3 → n2  Copy view 3, from 0, entries [(…, write 9 ← 26), (…, write 15 ← 28)]   (sent 1.35s earlier)",
            "• c1 ok read 15 → 28 from n2",
        ],
    );
}
