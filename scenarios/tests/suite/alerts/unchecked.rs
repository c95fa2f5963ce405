//! No report shows alerts as passed that were not checked.

use super::{CORRECT, SCENARIO, check, folder};

#[test]
fn no_command_passes_unchecked_alerts() {
    let folder = folder(SCENARIO, CORRECT);
    for line in [
        "run drill.toml",
        "run drill.toml --format junit",
        "compare drill.toml raft/storm --seeds 1",
        "hunt drill.toml --for 1ms",
    ] {
        check(&folder, &format!("PATH= {line}"), (2, "promtool is not installed"));
    }
    check(&folder, "PATH= replay drill.toml --seed 0", (0, "each check that judged something except alerts"));
}

#[test]
fn each_format_shows_that_a_shipped_scenario_ran_without_its_alerts() {
    let folder = folder(SCENARIO, CORRECT);
    for (format, mark) in [
        ("text", " accepted "),
        ("json", r#""not-checked":["alerts"]"#),
        ("junit", "<skipped "),
        ("github", "::warning "),
    ] {
        let report = check(
            &folder,
            &format!("PATH= run deployment/region-loss --seeds 1 --format {format}"),
            (0, mark),
        );
        assert!(report.contains("promtool is not installed"), "{report}");
    }
}

#[test]
fn a_fleet_leaves_the_alerts_to_its_report() {
    let folder = folder(SCENARIO, CORRECT);
    check(&folder, "fleet run drill.toml --out night", (0, "workers do not test alerts"));
    check(&folder, "PATH= fleet report night", (2, "promtool is not installed"));
}

#[test]
fn pages_show_unchecked_alerts() {
    let folder = folder(SCENARIO, CORRECT);
    check(&folder, "PATH= replay drill.toml --seed 0 --format html -o run.html", (0, ""));
    assert!(crate::installed::read(&folder, "run.html").contains(r#"class="badge partial""#));
    check(&folder, "PATH= run deployment/region-loss --seeds 1 --html .", (0, ""));
    // The conditions of the system are not the subject of a drill.
    let overview = crate::installed::read(&folder, "overview.html");
    assert!(overview.contains(r#"<li class="accepted">"#));
    let (before, _) = overview.split_once("<details><summary><h3>Reach").unwrap();
    assert!(before.contains("<details open><summary><h3>Checks"));
}
