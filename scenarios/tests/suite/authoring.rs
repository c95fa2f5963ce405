//! Tests for authors of scenarios: the command `new`, and the lists of faults and profiles.

use std::path::Path;

use crate::support::{snapshots, stormglass};
use stormglass_cli::exit::ExitStatus;
use stormglass_scenarios::registry;

fn in_folder(folder: &Path, arguments: &[&str]) -> Result<(String, ExitStatus), String> {
    let mut all = vec!["--folder", folder.to_str().expect("a temporary path is text")];
    all.extend(arguments);
    stormglass(&all)
}

/// The scenario that `new` writes runs unchanged for every system, and all runs have the expected result.
#[test]
fn a_new_scenario_of_every_system_runs_as_it_is() {
    run_new_scenarios(&["--seeds", "4..5"]);
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_a_new_scenario_of_every_system_runs_as_it_is() {
    run_new_scenarios(&[]);
}

fn run_new_scenarios(options: &[&str]) {
    let folder = tempfile::tempdir().unwrap();
    let runs_here =
        |system: &&str| *system != "programs" || cfg!(all(target_os = "linux", target_arch = "x86_64"));
    for system in registry().names().into_iter().filter(runs_here) {
        let name = format!("{system}/mine");
        let (page, _) = in_folder(folder.path(), &["new", &name]).unwrap();
        assert!(
            page.contains(&format!(
                "run it with: stormglass --folder {} run {name}",
                folder.path().display()
            )),
            "{page}"
        );
        let (page, status) = in_folder(folder.path(), &[&["run", &name], options].concat()).unwrap();
        // One seed need not have a failover, or an effect of each kind of fault.
        assert!(
            status == ExitStatus::Ok
                || !options.is_empty()
                    && status == ExitStatus::Undecided
                    && page.contains(r#"check = "untested""#),
            "{page}"
        );
    }
    assert!(folder.path().join("scenario.schema.json").is_file());
}

/// The commented settings of a new scenario are the defaults: removing the comment marks does not change the plan.
#[test]
fn the_settings_in_the_comments_of_a_new_scenario_are_the_defaults() {
    let folder = tempfile::tempdir().unwrap();
    in_folder(folder.path(), &["new", "raft/mine"]).unwrap();
    let file = folder.path().join("raft/mine.toml");
    let text = std::fs::read_to_string(&file).unwrap();
    // The page starts with [params], which differs. Compare the rest.
    let explain = || {
        let page = in_folder(folder.path(), &["explain", "raft/mine", "--seed", "3"]).unwrap().0;
        page.split_once("\nnetwork").map(|(_, rest)| rest.to_owned()).expect("a plan has a network")
    };
    let short = explain();
    let settings = |line: &str| {
        let line = line.strip_prefix("# ")?;
        let setting =
            line.starts_with('[') || line.split_once(" = ").is_some_and(|(key, _)| !key.contains(' '));
        let other = ["bug", "expect", "availability", "unavailable-at-most", "[availability]"];
        (setting && !other.iter().any(|word| line.starts_with(word))).then(|| line.to_owned())
    };
    let long: Vec<String> =
        text.lines().map(|line| settings(line).unwrap_or_else(|| line.to_owned())).collect();
    assert!(long.contains(&"election-timeout-min = \"150ms\"".to_owned()), "{long:?}");
    assert!(long.contains(&"chaos = \"20s\"".to_owned()), "{long:?}");
    std::fs::write(&file, long.join("\n")).unwrap();
    assert_eq!(explain(), short);
}

/// `new` does not overwrite an existing scenario.
#[test]
fn an_existing_scenario_is_not_overwritten() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("raft/mine.toml");
    in_folder(folder.path(), &["new", "raft/mine"]).unwrap();
    std::fs::write(&file, "mine").unwrap();
    let answer = in_folder(folder.path(), &["new", "mine", "--system", "raft"]).unwrap_err();
    assert!(answer.contains("already exists"), "{answer}");
    assert_eq!(std::fs::read_to_string(&file).unwrap(), "mine");
}

/// `new` rejects invalid names and unknown systems, and suggests what would be valid.
#[test]
fn new_rejects_invalid_names_and_unknown_systems() {
    let folder = tempfile::tempdir().unwrap();
    let cases = [
        (&["new", "mine"][..], "--system"),
        (&["new", "rafd/mine"], "did you mean `raft`?"),
        (&["new", "raft/../mine"], "is not a valid name"),
        (&["new", "raft/"], "is not a valid name"),
        (&["new", "Mine", "--system", "raft"], "is not a valid name"),
    ];
    for (arguments, expected) in cases {
        let answer = in_folder(folder.path(), arguments).unwrap_err();
        assert!(answer.contains(expected), "{arguments:?}: {answer}");
    }
    assert!(std::fs::read_dir(folder.path()).unwrap().next().is_none());
}

/// The lists of faults and profiles, so that changes are reviewed.
#[test]
fn the_lists_of_faults_and_profiles_are_complete() {
    snapshots(|| {
        for what in ["faults", "profiles"] {
            let (page, _) = stormglass(&["list", what]).unwrap();
            insta::assert_snapshot!(format!("list_{what}"), page);
        }
    });
}
