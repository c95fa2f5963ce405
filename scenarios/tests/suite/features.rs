//! `cargo test --workspace` uses the libraries that `cargo run` has built.

use std::collections::BTreeSet;
use std::process::Command;

/// Each package with its features.
fn packages(options: &[&str]) -> BTreeSet<String> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["tree", "--frozen", "--prefix=none", "--format={p} {f}"]).args(options);
    let output = cargo.current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/..")).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    str::from_utf8(&output.stdout).unwrap().lines().map(|line| line.replace(" (*)", "")).collect()
}

#[test]
#[ignore = "needs the sources of all dependencies: just long-test"]
fn long_tests_turn_on_no_feature_below_the_top_crate() {
    let (command, tests) = (packages(&["--edges=normal,build"]), packages(&["--workspace"]));
    let rebuilt = Vec::from_iter(command.difference(&tests).filter(|it| !it.starts_with("stormglass v")));
    assert!(
        rebuilt.is_empty(),
        "the command must turn on the features that these have in tests: {rebuilt:#?}"
    );
}
