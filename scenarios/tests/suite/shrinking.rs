//! Tests of minimizing failures of real systems, keeping them, and running kept plans again; and of the errors for
//! invalid kept plans.

use std::path::Path;
use std::sync::atomic::AtomicBool;

use crate::support::{snapshots, stormglass};
use stormglass::App;
use stormglass_cli::exit::ExitStatus;
use stormglass_cli::kept;
use stormglass_scenarios::{library, registry};

use stormglass_explore::shrink::{Effort, EndReason, Options};
use stormglass_explore::{Minimized, Sweep};
use stormglass_files::Source;

/// Minimizes the first failure of a scenario, with this number of workers.
fn minimized(scenario: &str, check: &str, jobs: usize) -> Minimized {
    let (registry, library) = (registry(), library());
    let loaded = library.load(scenario, &registry).unwrap_or_else(|mistake| panic!("{mistake}"));
    let case = loaded.case(&registry).unwrap_or_else(|mistake| panic!("{mistake}"));
    let mut found = None;
    let sweep = Sweep { seeds: loaded.scenario.seed_range(), jobs: 1 };
    let each = |report: stormglass_explore::Report| {
        let broken =
            report.verdicts.iter().any(|verdict| verdict.violation().is_some() && verdict.check() == check);
        found = broken.then_some(report.seed);
        if broken { std::ops::ControlFlow::Break(()) } else { std::ops::ControlFlow::Continue(()) }
    };
    sweep.run(&case, each).unwrap();
    let seed = found.unwrap_or_else(|| panic!("{scenario}: no seed breaks {check}"));
    let stop = AtomicBool::new(false);
    let options = Options { effort: Effort::DEFAULT, jobs, stop: &stop, watch: &|_| {} };
    case.shrink(seed, check, &options, None)
        .unwrap()
        .unwrap_or_else(|| panic!("{scenario}: seed {seed} does not fail twice"))
}

/// Minimized failures of planted bugs are small, and show the same violation when replayed. The correct version passes
/// the same plan.
#[test]
fn minimized_failures_are_small_and_show_the_same_violation() {
    let cases = [
        ("raft/bug-read-local-leader", "linearizable"),
        ("raft/bug-vote-not-durable", "no-regress"),
        ("raft/bug-even-quorum", "committed-on-durable-quorum"),
        ("raft/bug-lease-on-wall-clock", "linearizable"),
        ("raft/bug-no-dedupe", "linearizable"),
        ("lock/bug-no-grace", "sessions-live"),
        ("two-phase-commit/bug-forget-early", "atomic-commitment"),
        // This check has the same name as a panic in the code.
        ("balancing/bug-panic-sticky", "panic-mode"),
    ];
    for (scenario, check) in cases {
        let Minimized { change, signature, ended, file, report, .. } = minimized(scenario, check, 2);
        assert!(change.after.faults <= 3 && change.after.operations <= 8, "{scenario}: {change}");
        assert!(
            change.after.nodes <= change.before.nodes && change.after.span < change.before.span,
            "{change}"
        );
        assert_eq!(
            (ended, &signature.check[..], report.verdict.check()),
            (EndReason::Minimal, check, check),
            "{scenario}"
        );
        let source = Source::new("kept.toml", file);
        let head = source.plan_head(&registry().names()).unwrap_or_else(|mistakes| panic!("{mistakes}"));
        let kept = registry()
            .get(&head.system)
            .unwrap()
            .saved(&source)
            .unwrap_or_else(|mistakes| panic!("{mistakes}"));
        let again = stormglass_explore::audited(&kept.case, report.seed).unwrap();
        assert_eq!((again.digest, &again.verdict), (report.digest, &report.verdict), "{scenario}");
        let twin = stormglass_explore::audited(&kept.correct_version.unwrap(), report.seed).unwrap();
        assert!(twin.verdict.is_ok(), "{scenario}: without the bug {}", twin.verdict);
    }
}

/// The minimized plan and the number of runs do not depend on the number of workers.
#[test]
fn the_minimized_plan_does_not_depend_on_the_number_of_workers() {
    let [one, three] = [1, 3].map(|jobs| minimized("raft/bug-no-dedupe", "linearizable", jobs));
    assert_eq!((one.file, one.runs, one.ended), (three.file, three.runs, three.ended));
}

/// Creates a folder of scenarios with one unexpected failure.
pub(crate) fn broken(folder: &Path) -> String {
    let scenarios = folder.join("scenarios/raft");
    std::fs::create_dir_all(&scenarios).unwrap();
    let text = r#"name = "raft/mine"
about = "A leader cut off from the majority must not answer reads."
system = "raft"
bug = "read-local-leader"
seeds = 60
checks = ["linearizable"]

[cluster]
nodes = 5
clients = 4

[workload.kv]
rate = 40
keys = 2

[[fault]]
at = "2s"
lasts = "2s"
repeat = { every = "3s", times = 4 }
inject = { isolate = { target = "leader" } }
"#;
    std::fs::write(scenarios.join("mine.toml"), text).unwrap();
    folder.join("scenarios").to_str().unwrap().to_owned()
}

/// The page of a failure shows the minimized run, how much was removed, and the command that keeps it. The command
/// works.
#[test]
fn a_failure_is_shown_minimized_and_can_be_kept() {
    let folder = tempfile::tempdir().unwrap();
    let scenarios = broken(folder.path());
    let (page, status) = stormglass(&["--folder", &scenarios, "run", "raft/mine", "--jobs", "1"]).unwrap();
    assert_eq!(status, ExitStatus::Violated);
    snapshots(|| insta::assert_snapshot!("failure_minimized", page));
    let keep = page.lines().find_map(|line| line.strip_prefix(" keep     stormglass ")).unwrap();
    let keep: Vec<&str> = keep.split("   ").next().unwrap().split(' ').collect();
    let (_, status) = stormglass(&keep).unwrap();
    assert_eq!(status, ExitStatus::Ok);
    let app = App::new(registry(), library().moved_to(&scenarios));
    let kept = app.library.kept().unwrap();
    assert_eq!(kept.len(), 1);
    let text = std::fs::read_to_string(&kept[0]).unwrap();
    snapshots(|| insta::assert_snapshot!("kept_plan", text));
    assert_eq!(kept::judge(&app, &kept[0]), Ok(()));
    let (page, status) = stormglass(&["replay", kept[0].to_str().unwrap()]).unwrap();
    assert!(status == ExitStatus::Violated && page.contains("linearizable · key 0"), "{page}");
}

/// All options of `replay --shrink` apply to the minimized run: its counts, its events, and the state of its nodes. The
/// saved plan gives the same run.
#[test]
fn every_option_of_replay_applies_to_the_minimized_run() {
    let folder = tempfile::tempdir().unwrap();
    let scenarios = broken(folder.path());
    let saved = folder.path().join("small.toml");
    let saved = saved.to_str().unwrap();
    let minimized = |more: &[&str]| {
        let words = ["--folder", &scenarios, "replay", "raft/mine", "--seed", "0", "--shrink"];
        stormglass(&[&words, more].concat()).unwrap().0
    };
    let page = minimized(&["--trace", "--save", saved]);
    assert_eq!(page.lines().filter(|line| line.contains("  invokes ")).count(), 3, "{page}");
    let digest = |page: &str| page.lines().find(|line| line.starts_with(" digest")).unwrap().to_owned();
    assert!(digest(&page).ends_with(" 3 of 3 operations ok"), "{page}");
    let replayed = |more: &[&str]| stormglass(&[&["replay", saved], more].concat()).unwrap().0;
    assert_eq!(digest(&replayed(&[])), digest(&page));
    for more in [&["--at", "0.43s"][..], &["--at", "0.43s", "--node", "n3"], &["--format", "json"]] {
        assert_eq!(minimized(more), replayed(more), "{more:?}");
    }
}

/// With `--shrink`, a run that passes is shown unchanged, and options that need a minimized run are rejected.
#[test]
fn a_run_that_passes_has_no_minimized_run() {
    let replay =
        |more: &[&str]| stormglass(&[&["replay", "raft/isolated-leader", "--seed", "1"], more].concat());
    assert!(replay(&["--shrink"]).unwrap().0.starts_with("OK "));
    for more in [&["--at", "1s"][..], &["--step"], &["--format", "json"], &["--save", "small.toml"]] {
        let answer = replay(&[&["--shrink"], more].concat()).unwrap_err();
        assert!(answer.contains("has no minimized run"), "{more:?}: {answer}");
    }
    let ignored = replay(&["--effort", "2"]).unwrap_err();
    assert!(ignored.contains("--shrink"), "{ignored}");
}

/// If two scenarios fail in the same way, the first is shown minimized and the second refers to it.
#[test]
fn each_kind_of_failure_is_minimized_once() {
    let folder = tempfile::tempdir().unwrap();
    let scenarios = broken(folder.path());
    let mine = std::fs::read_to_string(folder.path().join("scenarios/raft/mine.toml")).unwrap();
    let other = mine.replace("raft/mine", "raft/other");
    std::fs::write(folder.path().join("scenarios/raft/other.toml"), other).unwrap();
    let run = |format: &str| {
        let words = ["--folder", &scenarios, "run", "raft", "--seeds", "1", "--format", format];
        stormglass(&words).unwrap().0
    };
    let text = run("text");
    assert_eq!(text.matches("VIOLATED  raft/").count(), 1, "{text}");
    assert!(text.contains("failures like raft/mine seed 0: raft/other seed 0"), "{text}");
    let junit = run("junit");
    let place = "shrunk   raft/mine seed 0 fails in the same way and is shown minimized";
    assert!(junit.matches("873 operations → 3").count() == 1 && junit.contains(place), "{junit}");
}

/// The plan that `keep` writes for a planted bug, in a separate folder.
fn kept_text(folder: &Path) -> String {
    let scenarios = broken(folder);
    stormglass(&["--folder", &scenarios, "keep", "raft/mine", "--seed", "0", "--name", "mine"]).unwrap();
    std::fs::read_to_string(folder.join("snapshots/regressions/mine.toml")).unwrap()
}

/// Errors for invalid kept plans explain the problem and its position: an old version, a truncated file, an unknown
/// system, bug or check, a missing expectation. If a plan no longer shows its bug, or fails without it, the error shows
/// the run.
#[test]
fn the_error_for_an_invalid_kept_plan_explains_why() {
    let folder = tempfile::tempdir().unwrap();
    let text = kept_text(folder.path());
    let app = App::new(registry(), library().moved_to(folder.path().join("scenarios")));
    let operations = text.find("operations = [").unwrap();
    let fixed = text.replacen("bug = \"read-local-leader\"\n", "", 1);
    let cases = [
        ("older", text.replacen("format = 4", "format = 0", 1)),
        ("truncated", text[..operations + 60].to_owned()),
        ("no_system", text.replacen("system = \"raft\"", "system = \"other\"", 1)),
        ("no_bug", text.replacen("\"read-local-leader\"", "\"read-local-leaders\"", 1)),
        ("no_check", text.replacen("violated-by = [\"linearizable\"]", "violated-by = [\"linear\"]", 1)),
        ("no_end", text.lines().filter(|line| !line.starts_with("expect")).collect::<Vec<_>>().join("\n")),
        ("lost", text.replacen("\"read-local-leader\"", "\"snapshot-sets-term\"", 1)),
        ("not_fixed", text.replacen("expect = { violated-by = [\"linearizable\"] }", "expect = \"ok\"", 1)),
    ];
    for (name, wrong) in cases {
        assert_ne!(wrong, text, "{name}");
        let file = folder.path().join(format!("{name}.toml"));
        std::fs::write(&file, wrong).unwrap();
        let answer = kept::judge(&app, &file).unwrap_err();
        // The list of systems is not part of this test.
        let answer =
            answer.split_once("`regions`").map_or(answer.clone(), |(before, _)| format!("{before}…"));
        snapshots(|| insta::assert_snapshot!(format!("kept_{name}"), answer));
    }
    let file = folder.path().join("fixed.toml");
    std::fs::write(
        &file,
        fixed.replacen("expect = { violated-by = [\"linearizable\"] }", "expect = \"ok\"", 1),
    )
    .unwrap();
    assert_eq!(kept::judge(&app, &file), Ok(()));
}

/// Only failures can be kept.
#[test]
fn a_run_that_passes_is_not_kept() {
    let answer = stormglass(&["keep", "raft/isolated-leader", "--seed", "1"]).unwrap_err();
    assert!(answer.contains("only failures can be kept"), "{answer}");
}
