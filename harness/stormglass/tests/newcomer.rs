//! A new user tests their own system: `cargo test` fails, and the printed command shows the minimized failure.
//!
//! This program has three modes, set by an environment variable: the user's test target, the user's command line, and the test that starts
//! the other two.

mod shop;

use std::path::Path;
use std::process::{Command, ExitCode, Output};

use libtest_mimic::{Arguments, Failed, Trial};
use stormglass::{App, Library, testing};

/// The variable with the mode of this process.
const MODE: &str = "STORMGLASS_NEWCOMER";
/// The variable with the folder of the user's scenarios.
const FOLDER: &str = "STORMGLASS_NEWCOMER_FOLDER";

const SCENARIO: &str = r#"
name = "shop/mine"
about = "Sales are never lost."
system = "shop"
seeds = 20

[cluster]
nodes = 1
clients = 3

[workload.kv]
rate = 20
keys = 2

[phases]
chaos = "10s"

[[fault]]
at = "3s"
lasts = "500ms"
repeat = { every = "2s", times = 3 }
inject = { crash = { target = "one" } }
"#;

fn library() -> Library {
    Library::in_folder(std::env::var(FOLDER).expect("the test sets the folder"))
}

fn main() -> ExitCode {
    match std::env::var(MODE).as_deref() {
        Ok("tests") => testing::main(shop::registry, library),
        Ok("command") => App::new(shop::registry(), library()).main(),
        _ => {
            let trials = vec![
                Trial::test(
                    "a_failing_test_prints_a_command_that_shows_the_minimized_failure",
                    replayed_failure,
                ),
                Trial::test("each_kind_of_failure_is_minimized_once_after_the_last_test", one_of_each_kind),
                Trial::test("panics_of_the_tested_code_are_only_in_the_result", panics),
                Trial::test("without_promtool_alerts_fail", unchecked_alerts),
                Trial::test("a_renamed_folder_of_kept_plans_fails", renamed_folder),
            ];
            libtest_mimic::run(&Arguments::from_args(), trials).exit_code()
        }
    }
}

/// Runs this program in another mode.
fn run_as(mode: &str, folder: &Path, arguments: &[&str]) -> Output {
    let program = std::env::current_exe().expect("this program is a file");
    let mut command = Command::new(program);
    command.args(arguments).env(MODE, mode).env(FOLDER, folder).env("STORMGLASS_COMMAND", "just storms");
    command.env("PATH", "").env_remove("STORMGLASS_PROMTOOL");
    command.output().expect("this program can be started")
}

/// `cargo test` prints a command. Without changes, it shows the minimized failure.
fn replayed_failure() -> Result<(), Failed> {
    let folder = tempfile::tempdir()?;
    std::fs::create_dir(folder.path().join("shop"))?;
    std::fs::write(folder.path().join("shop/mine.toml"), SCENARIO)?;
    let tests = run_as("tests", folder.path(), &["--test-threads", "1"]);
    let output = String::from_utf8(tests.stdout)?;
    if tests.status.success() || !output.contains("shop/mine") {
        return Err(format!("the test does not fail:\n{output}").into());
    }
    let printed =
        output.lines().find_map(|line| line.split_once("just storms replay ").map(|(_, rest)| rest));
    let arguments: Vec<&str> =
        ["replay"].into_iter().chain(printed.ok_or("no command")?.split(' ')).collect();
    let shown = run_as("command", folder.path(), &arguments);
    let page = String::from_utf8(shown.stdout)?;
    let expected = [
        "VIOLATED  shop/mine",
        "Sales are never lost.",
        "fault crash begins on n1",
        "operations → ",
        "faults → 1, 1 node",
    ];
    for text in expected {
        if !page.contains(text) {
            return Err(format!("`{text}` is missing after {printed:?}:\n{page}").into());
        }
    }
    let conflicting = page.lines().filter(|line| line.contains("  • ")).count();
    match conflicting {
        1..=3 => Ok(()),
        _ => Err(format!("{conflicting} conflicting operations are too many:\n{page}").into()),
    }
}

/// A folder with these scenarios of the shop.
fn scenarios(files: &[(&str, String)]) -> Result<tempfile::TempDir, Failed> {
    let folder = tempfile::tempdir()?;
    std::fs::create_dir(folder.path().join("shop"))?;
    for (name, text) in files {
        std::fs::write(folder.path().join(format!("shop/{name}.toml")), text)?;
    }
    Ok(folder)
}

/// Two tests fail in the same way. The first by name is shown minimized, whatever the order of the tests, and names the other.
fn one_of_each_kind() -> Result<(), Failed> {
    let other = SCENARIO.replace("shop/mine", "shop/other");
    let folder = scenarios(&[("mine", SCENARIO.to_owned()), ("other", other)])?;
    let minimized = |threads: &str| -> Result<String, Failed> {
        let output = String::from_utf8(run_as("tests", folder.path(), &["--test-threads", threads]).stdout)?;
        let (tests, after) = output.split_once("\ntest result: ").ok_or("the tests did not end")?;
        match tests.contains("operations → ") {
            true => Err(format!("a test minimized its own failure:\n{output}").into()),
            false => Ok(after.split_once('\n').unwrap_or_default().1.to_owned()),
        }
    };
    let page = minimized("1")?;
    let shown = page.matches("VIOLATED  shop/").count() == 1 && page.contains("VIOLATED  shop/mine");
    if !shown
        || !page.contains(" operations → ")
        || !page.contains("1 more test fails in this way: shop/other")
    {
        return Err(format!("the page does not show one minimized failure of two tests:\n{page}").into());
    }
    match minimized("2")? == page {
        true => Ok(()),
        false => Err("what is shown depends on the number of threads".into()),
    }
}

/// If a system panics, tests and commands print only the result, and nothing on standard error.
fn panics() -> Result<(), Failed> {
    let fragile = SCENARIO.replace("seeds = 20", "seeds = 1\nparams = { fragile = true }");
    let folder = scenarios(&[("mine", fragile)])?;
    for (mode, arguments) in
        [("tests", &[][..]), ("command", &["replay", "shop/mine", "--seed", "0", "--shrink"])]
    {
        let output = run_as(mode, folder.path(), arguments);
        let (shown, printed) = (String::from_utf8(output.stdout)?, String::from_utf8(output.stderr)?);
        let is_ours = |line: &str| ["VIOLATED", " replay", "["].iter().any(|start| line.starts_with(start));
        if !shown.contains("the code panicked: the shop is full") || !printed.lines().all(is_ours) {
            return Err(format!("{mode}: {shown}\nand on standard error:\n{printed}").into());
        }
    }
    Ok(())
}

/// The tests and the command pass without the kept plan, and both say so.
fn renamed_folder() -> Result<(), Failed> {
    let package = tempfile::tempdir()?;
    let (folder, path) = (package.path().join("scenarios"), |path: &str| package.path().join(path));
    std::fs::create_dir_all(folder.join("shop"))?;
    std::fs::write(folder.join("shop/mine.toml"), SCENARIO)?;
    assert!(run_as("command", &folder, &["keep", "shop/mine", "--seed", "0"]).status.success());
    let (calm, _) = SCENARIO.split_once("[[fault]]").ok_or("no fault")?;
    std::fs::write(folder.join("shop/mine.toml"), calm.replace("seeds = 20", "seeds = 1"))?;
    let assert_refused = |expected: bool| {
        for (mode, arguments) in [("tests", &[][..]), ("command", &["run"])] {
            let output = run_as(mode, &folder, arguments);
            let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
            assert!(
                !output.status.success() && text.contains("` NOT RUN: kept plans belong in") == expected,
                "{mode}: {text}"
            );
        }
    };
    assert_refused(false);
    std::fs::rename(path("snapshots/regressions"), path("snapshots/kept"))?;
    assert_refused(true);
    std::fs::rename(path("snapshots/kept"), path("snapshots/regressions"))?;
    std::fs::rename(path("snapshots"), path("plans"))?;
    assert_refused(true);
    Ok(())
}

/// nextest asks for this list. A test that is started although it is ignored fails.
fn unchecked_alerts() -> Result<(), Failed> {
    let alerts = "[alerts]\nrules = 'rules.yml'\nresolve-within = '2s'\nfires = []";
    let folder = scenarios(&[("mine", format!("{SCENARIO}{alerts}"))])?;
    let output = run_as("tests", folder.path(), &[]);
    let text = String::from_utf8(output.stdout)?;
    assert!(!output.status.success() && text.contains("shop/mine::alerts ... FAILED"), "{text}");
    Ok(())
}
