//! `exec` as the runner of Cargo and nextest.

use std::fs;
use std::process::Command;

use tempfile::{TempDir, tempdir};

use super::{STORMGLASS, outcome, repeat};

const TESTS: &str = r#"
#[test]
fn has_the_files_and_variables_of_cargo() {
    assert_eq!(std::env::var("CARGO_MANIFEST_DIR").unwrap(), env!("CARGO_MANIFEST_DIR"));
    assert_eq!(std::env::current_dir().unwrap().to_str(), Some(env!("CARGO_MANIFEST_DIR")));
    assert!(std::env::current_exe().unwrap().ancestors().any(|it| it.ends_with("debug/build/member")));
    assert!(std::env::var("CARGO_REGISTRY_TOKEN").is_err());
    std::fs::read(concat!(env!("CARGO_MANIFEST_DIR"), "/../Cargo.toml")).unwrap();
    std::fs::write("../written", "dropped").unwrap();
}

#[test]
fn has_a_busy_wait() {
    static STOP: std::sync::atomic::AtomicBool = std::sync::atomic::AtomicBool::new(false);
    std::thread::spawn(|| {
        std::thread::sleep(std::time::Duration::from_millis(1));
        STOP.store(true, std::sync::atomic::Ordering::SeqCst);
    });
    let mut rounds = 0_u64;
    while !STOP.load(std::sync::atomic::Ordering::SeqCst) {
        rounds += 1;
    }
    println!("{rounds}");
}

#[test]
fn fails() {
    let random = std::hash::BuildHasher::hash_one(&std::hash::RandomState::new(), 0);
    assert!(random % 4 == 0, "{} has drawn {random}", std::env::var("CARGO_PKG_NAME").unwrap());
}
"#;

fn workspace() -> TempDir {
    let folder = tempdir().unwrap();
    fs::create_dir(folder.path().join("member")).unwrap();
    for (file, text) in [
        ("Cargo.toml", "workspace = { members = ['member'], resolver = '3' }"),
        (
            "member/Cargo.toml",
            "package = { name = 'member', edition = '2024' }\nlib = { path = 'lib.rs', doctest = false }",
        ),
        ("member/lib.rs", TESTS),
    ] {
        fs::write(folder.path().join(file), text).unwrap();
    }
    folder
}

/// The status of Cargo, and all that it has printed.
fn cargo(folder: &TempDir, line: &str) -> (i32, String) {
    let mut cargo = Command::new(env!("CARGO"));
    let is_own = |name: &String| name.starts_with("NEXTEST") || name.starts_with("CARGO_BUILD");
    std::env::vars().map(|it| it.0).filter(is_own).for_each(|name| _ = cargo.env_remove(name));
    cargo.args(line.split(' ')).current_dir(folder).envs([
        ("CARGO_TARGET_X86_64_UNKNOWN_LINUX_GNU_RUNNER", &*format!("{STORMGLASS} exec --seeds 5 --")),
        ("CARGO_TARGET_DIR", "target"),
        ("CARGO_TERM_COLOR", "never"),
        ("CARGO_REGISTRY_TOKEN", "secret"),
    ]);
    let (status, out, errors) = outcome(&mut cargo);
    (status, out + &errors)
}

fn assert_fails_with_its_seed(folder: &TempDir, line: &str) {
    let (status, printed) = cargo(folder, line);
    let (again, out, errors) = repeat(folder, &printed);
    let both = out + &errors;
    let message = both.lines().find(|line| line.starts_with("member has drawn ")).expect(&both);
    assert!(status != 0 && again == 101 && printed.contains(message), "{printed}");
}

#[test]
fn cargo_lists_and_runs_the_tests_of_a_member() {
    let folder = workspace();
    assert!(cargo(&folder, "test -- --list").1.contains("fails: test"));
    let (status, printed) = cargo(&folder, "test of_cargo");
    assert!(status == 0 && printed.contains("1 passed") && printed.contains("all 5 seeds"), "{printed}");
    assert!(!folder.path().join("written").exists());
    assert_fails_with_its_seed(&folder, "test fails");
}

#[test]
#[ignore = "needs nextest: just races-test"]
fn nextest_lists_and_runs_the_tests_of_a_member() {
    let folder = workspace();
    let (status, printed) = cargo(&folder, "nextest run has_");
    assert!(status == 0 && printed.contains("2 tests run: 2 passed"), "{printed}");
    assert_fails_with_its_seed(&folder, "nextest run fails");
}
