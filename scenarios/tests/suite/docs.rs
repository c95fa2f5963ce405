//! Tests of the documentation: its links work, and its commands do what the text says.
//!
//! Each guide is executed from top to bottom in an empty folder. A block with `file=PATH` is written to that file. Each
//! line of a `sh` block runs, and must exit with 0 unless its comment is `# exits with N`.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

fn project() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

fn pages() -> Vec<PathBuf> {
    let root = project();
    let top = ["README.md", "ARCHITECTURE.md", "CONTRIBUTING.md", "CHANGELOG.md"].map(|name| root.join(name));
    let inside = |folder: &str| {
        let entries = fs::read_dir(root.join(folder)).unwrap().map(|entry| entry.unwrap().path());
        entries.filter(|path| path.extension().is_some_and(|ending| ending == "md")).collect::<Vec<_>>()
    };
    top.into_iter()
        .chain(["docs", "docs/decisions", "docs/reference", "docs/servers"].into_iter().flat_map(inside))
        .collect()
}

/// The anchors that GitHub gives to the headings of a page.
fn anchors(text: &str) -> BTreeSet<String> {
    let headings = text.lines().filter(|line| line.starts_with('#'));
    let anchor = |heading: &str| {
        let kept = heading.trim_start_matches('#').trim().to_lowercase();
        let kept = kept.chars().filter(|c| c.is_alphanumeric() || [' ', '-', '_'].contains(c));
        kept.map(|c| if c == ' ' { '-' } else { c }).collect()
    };
    headings.map(anchor).collect()
}

#[test]
fn every_link_works() {
    let mut broken = Vec::new();
    for page in pages() {
        let text = fs::read_to_string(&page).unwrap();
        for rest in text.split("](").skip(1) {
            let target = rest.split(')').next().unwrap_or_default();
            if target.contains("://") {
                continue;
            }
            let (file, anchor) = target.split_once('#').unwrap_or((target, ""));
            let file = if file.is_empty() { page.clone() } else { page.parent().unwrap().join(file) };
            let found = file.exists()
                && (anchor.is_empty() || anchors(&fs::read_to_string(&file).unwrap()).contains(anchor));
            if !found {
                broken.push(format!("{}: {target}", page.display()));
            }
        }
    }
    assert!(broken.is_empty(), "broken links:\n{}", broken.join("\n"));
}

#[test]
fn the_lines_that_add_a_fault_are_in_the_code() {
    let text = fs::read_to_string(project().join("CONTRIBUTING.md")).unwrap();
    let files = Vec::from_iter(text.split("```\n").next().unwrap().split("+++ b/").skip(1));
    assert_eq!(files.len(), 3);
    for (path, diff) in files.iter().filter_map(|file| file.split_once('\n')) {
        let code = fs::read_to_string(project().join(path)).unwrap();
        for line in diff.lines().filter_map(|line| line.strip_prefix('+')) {
            assert!(code.lines().any(|own| own == line), "{path} lacks: {line}");
        }
    }
}

/// The guide's copy is compiled and run.
#[test]
fn the_readme_shows_the_first_test_of_the_guide() {
    let [readme, guide] =
        ["README.md", "docs/first-test.md"].map(|page| fs::read_to_string(project().join(page)).unwrap());
    let test = readme.split("```rust\n").nth(1).unwrap().split("```").next().unwrap();
    assert!(guide.contains(test) && test.lines().count() <= 15, "{test}");
}

/// Executes one line of a guide.
fn execute(line: &str, folder: &Path) {
    let (command, comment) = line.split_once('#').unwrap_or((line, ""));
    let expected = comment.split_once("exits with ").map_or(0, |(_, code)| code.trim().parse().unwrap());
    // As in a shell, what stands between single quotes is one word.
    let parts = command.split('\'').enumerate();
    let words: Vec<&str> = parts
        .flat_map(|(i, part)| if i % 2 == 1 { vec![part] } else { part.split_whitespace().collect() })
        .collect();
    match words[..] {
        ["stormglass", ..] => {
            let run = Command::new(env!("CARGO_BIN_EXE_stormglass"))
                .args(&words[1..])
                .current_dir(folder)
                .env_remove("CARGO_MANIFEST_DIR")
                .output()
                .unwrap();
            let output = [run.stdout, run.stderr].map(|bytes| String::from_utf8_lossy(&bytes).into_owned());
            assert_eq!(run.status.code(), Some(expected), "`{line}`:\n{}", output.join("\n"));
        }
        ["just", recipe, ..] => {
            let justfile = fs::read_to_string(project().join("justfile")).unwrap();
            let known = justfile.lines().any(|line| line.split([' ', ':']).next() == Some(recipe));
            assert!(known, "there is no recipe `{recipe}`");
        }
        _ => panic!("no test can check the line `{line}` of a guide"),
    }
}

pub(crate) fn follow(guide: &str) {
    let folder = tempfile::tempdir().unwrap();
    let text = fs::read_to_string(project().join("docs").join(guide)).unwrap();
    let mut lines = text.lines();
    while let Some(fence) = lines.next() {
        let Some(info) = fence.strip_prefix("```") else { continue };
        let block: Vec<&str> = lines.by_ref().take_while(|line| *line != "```").collect();
        if let Some((_, file)) = info.split_once("file=") {
            let file = folder.path().join(file);
            fs::create_dir_all(file.parent().unwrap()).unwrap();
            fs::write(&file, block.join("\n") + "\n").unwrap();
            #[cfg(unix)]
            if block.first().is_some_and(|line| line.starts_with("#!")) {
                fs::set_permissions(file, std::os::unix::fs::PermissionsExt::from_mode(0o755)).unwrap();
            }
        } else if info == "sh" {
            block.iter().for_each(|line| execute(line, folder.path()));
        }
    }
}

#[test]
fn the_guides_to_comparisons_and_alerts_work() {
    follow("comparing.md");
    follow("alerts.md");
}

#[test]
fn the_guides_to_downtime_and_elections_work() {
    follow("downtime.md");
    follow("elections.md");
}

#[test]
fn the_guide_to_changes_works() {
    follow("changes.md");
}

#[test]
fn the_guide_to_a_first_scenario_works() {
    follow("first-scenario.md");
}

#[test]
fn the_guide_to_installation_works() {
    follow("install.md");
}

#[test]
fn the_guide_to_balancing_works() {
    follow("balancing.md");
}

#[test]
fn the_guide_to_debugging_works() {
    follow("debugging.md");
}

#[test]
fn the_guide_to_reach_works() {
    follow("reach.md");
}

#[test]
fn the_guides_to_pages_and_new_crates_work() {
    follow("page.md");
    follow("your-crate.md");
}

#[test]
fn the_guides_to_ci_and_engines_work() {
    follow("ci.md");
    follow("engines.md");
}

#[test]
fn the_guide_to_settings_works() {
    follow("settings.md");
}

#[test]
fn the_guide_to_backups_works() {
    follow("backup.md");
}

#[test]
fn the_guide_to_sweeps_on_many_machines_works() {
    follow("fleet.md");
}

#[test]
fn the_guides_to_faults_checks_and_systems_work() {
    follow("faults.md");
    follow("routing.md");
    follow("checks.md");
    follow("histories.md");
    follow("systems.md");
    follow("storage.md");
}

#[test]
fn the_guides_to_regions_work() {
    follow("replication.md");
    follow("deployment.md");
}

#[test]
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
fn the_guide_to_programs_works() {
    follow("programs.md");
}

#[test]
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
fn the_guide_to_maelstrom_works() {
    follow("maelstrom.md");
}
