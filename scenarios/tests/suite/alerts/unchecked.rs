//! No report shows alerts as passed that were not checked.

use std::fs;

use super::{CORRECT, SCENARIO, check, folder};

#[test]
fn no_format_hides_unchecked_alerts() {
    let folder = folder(SCENARIO, CORRECT);
    let only_alerts =
        format!("expect.violated-by = ['alerts']{}", SCENARIO.replace("raft/paging", "raft/late"));
    fs::write(folder.path().join("late.toml"), only_alerts).unwrap();
    let run = |options: &str, expected| {
        check(&folder, &format!("PATH= run drill.toml late.toml{options}"), (0, expected))
    };
    assert!(!run("", "; alerts of 2 scenarios NOT CHECKED").contains("everything as expected"));
    assert_eq!(run(" --format json", "raft/late").matches(r#""not-checked":["alerts"]"#).count(), 2);
    let junit = run(" --format junit", r#"name="raft/late::alerts""#);
    assert_eq!((junit.matches("<testcase ").count(), junit.matches("<skipped ").count()), (3, 2), "{junit}");
    assert_eq!(run(" --format github", "::warning ").matches("::alerts NOT CHECKED").count(), 2);
    check(&folder, "PATH= run late.toml --format junit", (3, "<skipped "));
    check(&folder, "PATH= replay drill.toml --seed 0", (0, "each check that judged something except alerts"));
}

#[test]
fn a_fleet_says_that_it_checks_no_alerts() {
    let folder = folder(SCENARIO, CORRECT);
    check(&folder, "fleet run drill.toml --out night", (0, "NOT CHECKED"));
    let report = check(&folder, "fleet report night", (0, "; alerts of 1 scenario NOT CHECKED"));
    assert!(!report.contains("everything as expected"), "{report}");
    check(&folder, "fleet report night --format junit", (0, "<skipped "));
}

#[test]
fn no_page_shows_unchecked_alerts_in_green() {
    let folder = folder(SCENARIO, CORRECT);
    for (line, file, mark) in [
        ("compare drill.toml raft/storm --seeds 1 --html page.html", "page.html", r#"class="tag lost""#),
        ("run drill.toml --html .", "overview.html", r#"class="tag lost""#),
        ("replay drill.toml --seed 0 --format html -o run.html", "run.html", r#"class="badge partial""#),
    ] {
        check(&folder, &format!("PATH= {line}"), (0, ""));
        let page = crate::installed::read(&folder, file);
        assert!(page.contains(mark), "{line}");
        assert!(
            !page.contains(r#"class="tag good">ok; "#) && !page.contains(r#"class="badge ok""#),
            "{line}"
        );
    }
    // The conditions of the system are not the subject of a drill.
    let overview = crate::installed::read(&folder, "overview.html");
    let (before, _) = overview.split_once("<details><summary><h3>Reach").unwrap();
    assert!(before.contains("<details open><summary><h3>Checks"));
}
