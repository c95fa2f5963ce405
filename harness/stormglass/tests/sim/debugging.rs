//! Follows the lines that a failing test prints.

use std::path::Path;
use std::process::Command;

use stormglass::outside::Real;

use crate::assert_contains;
use crate::first_test::tickets;

const TEST: &str = "debugging::tickets_grow";

/// The tests below run this one with bugs.
#[test]
fn tickets_grow() {
    let mut sim = tickets(std::env::var_os("FORGET").is_none());
    if std::env::var_os("ABORT").is_some() {
        sim.node(async |_| std::process::abort());
    }
    if let Some(file) = std::env::var_os("INTERRUPT") {
        sim.allow(Real::Files);
        sim.client(async move |_, _| {
            if Path::new(&file).exists() {
                std::process::exit(130);
            }
        });
    }
    sim.run();
}

/// All failures of the test are saved in one file beside its program, so the tests that cause them take turns.
fn alone() -> std::fs::File {
    let file =
        std::fs::File::create(Path::new(env!("CARGO_TARGET_TMPDIR")).join("tickets_grow.lock")).unwrap();
    file.lock().unwrap();
    file
}

/// Runs a printed line with this program in place of cargo.
fn follow(line: &str, folder: &Path) -> (bool, String) {
    let (variables, cargo) = line.split_once("cargo test").unwrap();
    assert!(cargo.ends_with(&format!(" -p stormglass --test sim -- --exact {TEST}")), "{cargo}");
    let mut shell = Command::new("sh");
    shell
        .arg("-c")
        .arg(format!("{variables} \"$0\" --exact {TEST} 2>&1"))
        .arg(std::env::current_exe().unwrap());
    let output = shell.env_remove("STORMGLASS_CAPTURE").current_dir(folder).output().unwrap();
    (output.status.success(), String::from_utf8(output.stdout).unwrap())
}

#[test]
#[cfg(unix)]
fn a_failure_can_be_repeated_traced_inspected_and_kept() {
    let (folder, _alone) = (tempfile::tempdir().unwrap(), alone());
    let run = |line: &str| follow(&format!("FORGET=1 {line}"), folder.path());
    let plain = format!("cargo test -p stormglass --test sim -- --exact {TEST}");
    let (passed, output) = run(&plain);
    assert!(!passed);
    let line = |word: &str| {
        output.lines().rev().find_map(|line| line.strip_prefix(&format!(" {word:<8} "))).expect(&output)
    };
    assert_contains(&std::fs::read_to_string(line("page")).unwrap(), &["<html", "came after"]);
    let replayed = run(line("replay")).1;
    assert!(line("replay").contains(line("plan")) && !replayed.contains("Minimizing"), "{replayed}");
    assert_contains(&replayed, &["VIOLATED", "came after"]);
    assert_contains(&run(line("repeat")).1, &[line("shrunk")]);
    let (at_once, _) = output.split_once("Minimizing").expect(&output);
    assert_contains(at_once, &["VIOLATED", "seed 0", "came after"]);
    assert_contains(&run(line("trace")).1, &["n1 ← c0  receives 0", "came after"]);
    assert_contains(&run(&line("trace").replace("--trace", "--at 0s --node n1")).1, &["last: 0"]);
    assert_contains(
        &run(&line("trace").replace("--trace", "--tracer")).1,
        &["STORMGLASS_ARGS: ", "--tracer", "FAILED"],
    );

    let replayed = run(at_once.lines().find_map(|line| line.strip_prefix(" replay ")).expect(at_once)).1;
    assert_contains(&replayed, &[" digest "]);
    let minimize = replayed.lines().find_map(|line| line.strip_prefix(" minimize ")).expect(&replayed);
    assert_contains(&run(minimize).1, &[" shrunk ", "--seed 0 --shrink' cargo test"]);
    let compare = "compare sim/debugging/tickets_grow --vary phases.idle=1s,2s --seeds 3";
    let compared = run(&format!("STORMGLASS_ARGS='{compare}' {plain}")).1;
    let replay = compared.lines().find_map(|line| line.strip_prefix(" replay ")).expect(&compared);
    assert_contains(&run(replay).1, &["VIOLATED", " digest "]);
    assert_contains(&run(&line("replay").replace(".toml", "-gone.toml")).1, &["does not exist", "FAILED"]);
    let (is_kept, kept) = run(line("keep"));
    assert!(is_kept && !kept.contains("warning"), "{kept}");
    assert_contains(&run(&plain).1, &["snapshots/tests/sim.debugging.tickets_grow/", "It must pass now"]);
    assert!(follow(&plain, folder.path()).0);
}

#[test]
#[cfg(unix)]
fn a_run_that_ends_the_process_can_be_repeated() {
    let (folder, _alone) = (tempfile::tempdir().unwrap(), alone());
    let run = |line: &str| follow(&format!("ABORT=1 {line}"), folder.path());
    let (passed, output) = run(&format!("cargo test -p stormglass --test sim -- --exact {TEST}"));
    assert!(!passed);
    let replay = output.lines().find_map(|line| line.strip_prefix(" replay ")).expect(&output);
    assert_contains(&run(replay).1, &["VIOLATED", "called `abort`", replay]);
}

#[test]
#[cfg(unix)]
fn a_test_that_is_ended_while_it_minimizes_leaves_a_plan_that_fails() {
    let (folder, _alone) = (tempfile::tempdir().unwrap(), alone());
    let run = |line: &str| follow(&format!("FORGET=1 {line}"), folder.path()).1;
    let plain = format!("cargo test -p stormglass --test sim -- --exact {TEST}");
    let complete = run(&format!("INTERRUPT=never {plain}"));
    let plan = complete.lines().find_map(|line| line.strip_prefix(" plan     ")).expect(&complete);
    std::fs::remove_file(folder.path().join(plan)).unwrap();

    let interrupted = run(&format!("INTERRUPT='{plan}' {plain}"));
    assert!(!interrupted.contains(" shrunk "), "{interrupted}");
    let replay =
        interrupted.lines().rev().find_map(|line| line.strip_prefix(" replay ")).expect(&interrupted);
    assert_contains(&std::fs::read_to_string(folder.path().join(plan)).unwrap(), &["the best plan so far"]);
    assert_contains(&run(&format!("INTERRUPT=never {replay}")), &["VIOLATED", "came after"]);
}
