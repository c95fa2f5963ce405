//! Commands take several Compose files, and name them again in what they print and save.

use std::fs;

use serde_json::json;
use tempfile::{TempDir, tempdir};

use super::building::{Layer, layout};
use super::{run, shell, write};

const BASE: &str = r#"
services:
  app:
    image: box:1
    command: sh -c 'sleep 1; stormglass-assert always "the mode is not prod" test $$MODE != prod; exec httpd -f'
    environment: { MODE: base }
"#;

/// Only `prod.yaml` makes the project fail.
fn project() -> TempDir {
    let folder = tempdir().unwrap();
    let tools = Layer::new().file("bin/httpd", "#!/bin/sh\nexec sleep 9999").file("etc/hidden", "text");
    layout(&folder.path().join("box"), "box:1", &json!({}), &[shell(), tools.bytes()]);
    run(&folder, "unpack oci:box", 0);
    write(&folder, "compose.yaml", BASE);
    write(&folder, "prod.yaml", include_str!("../../../../snapshots/inputs/compose/files/prod.yaml"));
    let other = include_str!("../../../../snapshots/inputs/compose/files/docker-compose.override.yml");
    write(&folder, "docker-compose.override.yml", other);
    folder
}

#[test]
fn the_option_names_exactly_its_files() {
    let folder = project();
    for (line, code, expected) in [
        ("compose", 0, "MODE = \"override\""),
        ("compose -f compose.yaml", 0, "MODE = \"base\""),
        ("compose -fcompose.yaml --file=prod.yaml", 0, "MODE = \"prod\""),
        ("compose compose.yaml,prod.yaml", 0, "MODE = \"prod\""),
        ("unpack -f compose.yaml -f prod.yaml", 0, "cached"),
        ("run -f compose.yaml -f prod.toml", 2, "and `prod.toml` does not"),
        ("run -f compose.yaml -f gone.yaml", 2, "gone.yaml"),
        ("list scenarios -f compose.yaml", 2, "unexpected argument '-f'"),
    ] {
        let output = run(&folder, line, code);
        assert!(output.contains(expected), "{line}\n{output}");
    }
    write(&folder, ".env", "COMPOSE_FILE=compose.yaml:prod.yaml");
    assert!(run(&folder, "compose", 0).contains("MODE = \"prod\""));
}

#[test]
fn a_failure_of_several_files_can_be_repeated() {
    let (folder, files) = (project(), "-f compose.yaml -f prod.yaml");
    let replay = format!("replay {files} --seed 0");
    assert!(run(&folder, "run -f compose.yaml --seeds 1 -f prod.yaml --no-shrink", 1).contains(&replay));
    let annotation =
        run(&folder, &format!("run {files} --seeds 1 --no-shrink --set seeds=1 --format github"), 1);
    assert!(annotation.contains("::error file=compose.yaml,"), "{annotation}");
    run(&folder, &format!("fleet run {files} --seeds 1 --out fleet"), 0);
    assert!(run(&folder, "fleet report fleet --no-shrink", 1).contains(&replay));
    run(&folder, &format!("keep {files} --seed 0 --name a"), 0);
    let kept = fs::read_to_string(folder.path().join("snapshots/regressions/a.toml")).unwrap();
    assert!(kept.contains("\"compose.yaml,prod.yaml\""), "{kept}");
    fs::remove_file(folder.path().join("prod.yaml")).unwrap();
    assert!(run(&folder, "replay snapshots/regressions/a.toml", 1).contains("the mode is not prod"));
}

#[test]
fn a_scenario_extends_several_files() {
    let folder = project();
    fs::create_dir(folder.path().join("tests")).unwrap();
    write(&folder, "tests/more.toml", "name = 'more'\nabout = ''\nextends = '../base.toml'");
    for (files, code, expected) in [
        ("['compose.yaml', 'prod.yaml']", 1, "the mode is not prod"),
        ("['compose.yaml', 'other.toml']", 2, "a list has Compose files"),
        ("[]", 2, "this names no file"),
    ] {
        write(&folder, "base.toml", &format!("name = 'base'\nabout = ''\nextends = {files}"));
        let output = run(&folder, "replay tests/more.toml --seed 0", code);
        assert!(output.contains(expected), "{output}");
    }
}

#[test]
fn a_volume_in_memory_is_shared_and_the_null_device_hides_a_file() {
    let folder = project();
    write(&folder, "memory.yaml", include_str!("../../../../snapshots/inputs/compose/tmpfsvol.yaml"));
    let hiding = r#"
services:
  app:
    image: box:1
    command: sh -c 'for f in /etc/hidden /app/prod.yaml; do stormglass-assert always "$$f is empty" test -e $$f -a ! -s $$f; done; exec httpd'
    volumes: [.:/app:ro, /dev/null:/etc/hidden, /dev/null:/app/prod.yaml]
"#;
    write(&folder, "hiding.yaml", hiding);
    for file in ["memory.yaml", "hiding.yaml"] {
        let report = run(&folder, &format!("run {file} --seeds 1 --set nemesis.faults=[\"delay\"]"), 0);
        assert!(
            report.contains("the volume is shared") || report.contains("/app/prod.yaml is empty"),
            "{report}"
        );
    }
}

#[test]
fn long_conditions_with_one_beginning_are_counted_apart() {
    let (folder, start) = (project(), "x".repeat(160));
    let command = format!(
        "stormglass-assert sometimes {start}a true; stormglass-assert sometimes {start}b false; exec httpd"
    );
    write(
        &folder,
        "long.yaml",
        &format!("services: {{ app: {{ image: 'box:1', command: [sh, -c, '{command}'] }} }}"),
    );
    let report = run(&folder, "run long.yaml --seeds 1 --all-conditions --set nemesis.faults=[\"delay\"]", 3);
    assert!(report.contains("x…\" #"), "{report}");
}
