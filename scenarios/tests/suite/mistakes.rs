//! Tests of error messages: they show the place, what was found, what was expected, and the nearest valid word.

use std::path::PathBuf;

use crate::support::{snapshots, stormglass};

/// The error message of an invalid command.
fn answer(arguments: &[&str]) -> String {
    match stormglass(arguments) {
        Err(answer) => answer,
        Ok((page, status)) => {
            panic!("{arguments:?} is invalid, but ended with {status:?} and printed\n{page}")
        }
    }
}

/// The error message for a file with this content.
fn answer_to_file(content: &[u8], command: &[&str]) -> String {
    let folder = tempfile::tempdir().expect("the machine has a folder for temporary files");
    let file: PathBuf = folder.path().join("mine.toml");
    std::fs::write(&file, content).expect("a temporary file can be written");
    let mut arguments = command.to_vec();
    arguments.insert(1, file.to_str().expect("a temporary path is text"));
    answer(&arguments)
}

const SCENARIO: &str = r#"name = "mine"
about = "Something holds."
system = "raft"

[cluster]
nodes = 5

[workload.kv]

[[fault]]
at = "2s"
lasts = "1s"
inject = { isolate = { target = "leader" } }
"#;

/// Each error in a scenario is reported with its line and column.
#[test]
fn an_error_in_a_scenario_is_shown_with_its_position() {
    let cases = [
        ("unknown_field", "nodes = 5", "nodez = 5"),
        ("unknown_system", "\"raft\"", "\"rafd\""),
        ("unknown_fault", "isolate", "isolat"),
        ("unknown_target", "\"leader\"", "\"leeder\""),
        ("unknown_role", "\"leader\"", "{ role = \"observer\" }"),
        ("no_regions", "\"leader\"", "\"leader-region\""),
        (
            "no_leader",
            "system = \"raft\"\n\n[cluster]\nnodes = 5\n\n[workload.kv]",
            "system = \"balancing\"\n\n[workload.requests]",
        ),
        ("unknown_bug", "system = \"raft\"", "system = \"raft\"\nbug = \"vote-durable\""),
        ("unknown_setting", "[cluster]", "[params]\nheartbeat-intervall = \"50ms\"\n\n[cluster]"),
        ("unknown_check", "system = \"raft\"", "system = \"raft\"\nchecks = [\"linearisable\"]"),
        ("wrong_unit", "\"1s\"", "\"1 parsec\""),
        ("contradictory_times", "at = \"2s\"", "at = \"40s\""),
        ("absent_node", "\"leader\"", "[\"n1\", \"n9\"]"),
        ("wrong_setting", "[cluster]", "[params]\nelection-timeout-min = \"1s\"\n\n[cluster]"),
    ];
    for (name, right, wrong) in cases {
        let text = SCENARIO.replace(right, wrong);
        assert_ne!(text, SCENARIO, "{name}");
        let answer = answer_to_file(text.as_bytes(), &["run", "--seeds", "1"]);
        snapshots(|| insta::assert_snapshot!(format!("mistake_{name}"), answer));
    }
}

/// Files that are not text, and plans that are truncated, too new, or of an unknown system, are rejected with a reason.
#[test]
fn the_error_for_an_unreadable_file_explains_why() {
    let latin = answer_to_file(b"name = \"caf\xe9\"\n", &["run"]);
    snapshots(|| insta::assert_snapshot!("mistake_not_utf8", latin));

    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("plan.toml");
    stormglass(&["explain", "raft/storm", "--seed", "0", "--save", file.to_str().unwrap()]).unwrap();
    let plan = std::fs::read_to_string(&file).unwrap();
    let operations = plan.find("operations = [").unwrap();
    let truncated = &plan[..operations + 400];
    let newer = plan.replacen("format = 4", "format = 99", 1);
    let unknown_system = plan.replacen("system = \"raft\"", "system = \"roft\"", 1);
    for (name, text) in
        [("truncated_plan", truncated), ("newer_plan", &newer), ("plan_of_no_system", &unknown_system)]
    {
        let answer = answer_to_file(text.as_bytes(), &["replay"]);
        assert!(answer.starts_with("error: "), "{name}: {answer}");
        snapshots(|| insta::assert_snapshot!(format!("mistake_{name}"), answer));
    }
}

/// The error for an unknown name suggests the nearest one. A replay without a seed asks for it.
#[test]
fn the_error_for_an_unknown_name_helps() {
    let answers = [
        answer(&["run", "raft/strom"]),
        answer(&["replay", "raft/storm"]),
        answer(&["bugs", "rafd"]),
        answer(&["--folder", "nowhere", "run"]),
        answer(&["run", "--seeds", "9..3"]),
    ];
    snapshots(|| insta::assert_snapshot!("mistake_in_commands", answers.join("\n\n")));
}

/// The error for a mistyped word suggests the nearest valid one, and the error for a misplaced option names the right
/// command.
#[test]
fn the_error_for_a_mistyped_word_suggests_another() {
    let commands = [
        &["rpelay"][..],
        &["raft/storm"],
        &["--seeds", "5"],
        &["run", "--trace"],
        &["run", "--seed", "5"],
        &["run", "raft/bog-*"],
        &["run", "raff"],
        &["replay", "two-phase-commit/b*-a*", "--seed", "1"],
        &["bugs", "raft/no-dedup"],
        &["list", "bugs", "rafd"],
        &["list", "faults", "raft"],
        &["run", "--format", "json", "--faults"],
        &["replay", "raft/storm", "--seed", "0", "--format", "html", "--availability"],
        &["replay", "raft/storm", "--seed", "-1"],
        &["new", "raft"],
    ];
    let answers = commands.map(|command| format!("$ {}\n{}", command.join(" "), answer(command)));
    snapshots(|| insta::assert_snapshot!("mistake_in_words", answers.join("\n\n")));
}

/// Errors name files that are missing, empty, of the wrong kind, or would be overwritten. Nothing is written.
#[test]
fn a_wrong_file_is_named_and_left_alone() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path().to_str().unwrap();
    std::fs::create_dir_all(folder.path().join("empty")).unwrap();
    std::fs::write(folder.path().join("nothing.toml"), "").unwrap();
    std::fs::write(folder.path().join("mine.toml"), SCENARIO).unwrap();
    stormglass(&["explain", "raft/storm", "--seed", "0", "--save", &format!("{root}/plan.toml")]).unwrap();
    let commands = [
        "run ROOT/missing.toml",
        "run ROOT/nothing.toml",
        "run ROOT/plan.toml",
        "run ROOT/empty",
        "run ROOT/mine.toml --html ROOT/plan.toml",
        "replay ROOT/plan.toml --seed 3",
        "replay ROOT/mine.toml --seed 0 --format json --output ROOT/empty",
        "explain ROOT/mine.toml --seed 0 --save ROOT/mine.toml",
        "explain ROOT/mine.toml --seed 0 --save ROOT/plan.toml/other",
        "schema --output ROOT/empty",
        "replay raft/bug-no-dedupe --seed 0 --shrink --save ROOT/mine.toml",
        "keep raft/bug-no-dedupe --seed 1 --check linear",
        "keep raft/bug-no-dedupe --seed 1 --name ../mine",
        "--folder ROOT/empty run",
        "--folder ROOT/plan.toml run",
    ];
    let files = || {
        let entries = std::fs::read_dir(folder.path()).unwrap().map(|entry| entry.unwrap().path());
        let mut files: Vec<_> = entries.map(|path| (std::fs::read(&path).ok(), path)).collect();
        files.sort();
        files
    };
    let before = files();
    let answers = commands.map(|command| {
        let words = command.replace("ROOT", root);
        let answer = answer(&words.split(' ').collect::<Vec<_>>());
        format!("$ {command}\n{}", answer.replace(root, "ROOT"))
    });
    assert!(files() == before, "a file was changed");
    snapshots(|| insta::assert_snapshot!("mistake_in_files", answers.join("\n\n")));
}

/// The name of a scenario must match its file name, so names are unique.
#[test]
fn a_scenario_has_the_name_of_its_file() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::create_dir(folder.path().join("raft")).unwrap();
    std::fs::write(folder.path().join("raft/mine.toml"), SCENARIO).unwrap();
    let answer = answer(&["--folder", folder.path().to_str().unwrap(), "run"]);
    snapshots(|| insta::assert_snapshot!("mistake_name_of_file", answer));
}
