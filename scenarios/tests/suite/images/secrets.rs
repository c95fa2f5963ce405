//! Secrets reach neither reports nor the files that people commit or upload.

use std::fs;
use std::path::Path;

use serde_json::json;
use tempfile::{TempDir, tempdir};

use super::building::{Layer, layout};
use super::{output, run, write};

/// Each secret contains this.
const WORD: &str = "made-up";
const DOTENV: &str =
    "PASSWORD=made-up-word\nX='made-up/\"{ip}$1'\nBUG=dual-write\nWORKERS=1\nPOSTGRES_PASSWORD=postgres\n";
const STACK: &str = r#"
services:
  app:
    image: oci:layout
    command: sh /app.sh --requirepass '${X}' ${WORKERS}
    env_file: app.env
    environment: ["BUG=${BUG:-none}", POSTGRES_PASSWORD]
    secrets: [one, two]
secrets: { one: { environment: PASSWORD }, two: { file: two.txt } }
"#;
const SCRIPT: &str = r#"sleep 1; read one </run/secrets/one; read two </run/secrets/two
echo "error: $BUG in $3 $POSTGRES_PASSWORD with $one $two $2 $URL"
stormglass-assert unreachable "refused $one"; sleep 999"#;

fn project(compose: &str) -> TempDir {
    let folder = tempdir().unwrap();
    let layer = Layer::new()
        .programs(&["/bin/sh", "/bin/sleep", "/bin/bash", "/bin/cat", "/usr/bin/perl"])
        .file("app.sh", SCRIPT);
    layout(
        &folder.path().join("layout"),
        "stormglass.invalid/app:1",
        &json!({ "Env": ["PATH=/bin:/usr/bin"] }),
        &[layer.bytes()],
    );
    write(&folder, "compose.yaml", compose);
    write(&folder, ".env", DOTENV);
    write(&folder, "app.env", "URL=redis://:made-up-url@db/${WORKERS}");
    write(&folder, "two.txt", "made-up-file\n");
    run(&folder, "unpack compose.yaml", 0);
    folder
}

#[track_caller]
fn assert_clean(text: &str) {
    let leak = text.lines().find(|line| line.replace('\\', "").replace(' ', "-").contains(WORD));
    assert_eq!(leak, None);
}

fn all_text(path: &Path) -> String {
    match fs::read_dir(path) {
        Ok(entries) => entries.map(|entry| all_text(&entry.unwrap().path())).collect(),
        Err(_) => fs::read_to_string(path).unwrap(),
    }
}

#[test]
fn no_report_and_no_folder_has_a_secret() {
    let folder = project(STACK);
    for (line, code) in [
        ("compose", 0),
        ("run compose.yaml --seeds 1 --format junit --html out/pages", 1),
        ("run compose.yaml --seeds 1 --no-shrink --format json", 1),
        ("run compose.yaml --seeds 1 --no-shrink --format github", 1),
        ("replay compose.yaml --seed 0 --format json", 1),
        ("replay compose.yaml --seed 0 --trace --log calls", 1),
        ("explain compose.yaml --seed 0 --set program.app.command[0]=\"bash\" --save out/plan.toml", 0),
        ("fleet run compose.yaml --seeds 1 --out out/fleet", 0),
        ("fleet report out/fleet --no-shrink", 1),
    ] {
        assert_clean(&run(&folder, line, code));
    }
    let has_plan = |turn: u32| {
        let line = format!("hunt compose.yaml --for {}ms --jobs 1 --output out/hunt", 500 << turn);
        assert_clean(&output(&folder, &line).0);
        folder.path().join("out/hunt/seed-0.toml").exists()
    };
    assert!((0..10).any(has_plan));
    let files = all_text(&folder.path().join("out"));
    assert_clean(&files);
    assert!(!files.contains("\"13 bytes, CRC"), "a file has the checksum of a secret");
}

#[test]
fn a_kept_plan_looks_its_variables_up_again() {
    let folder = project(STACK);
    run(&folder, "keep compose.yaml --seed 0 --name a", 0);
    let plan = all_text(&folder.path().join("snapshots"));
    assert_clean(&plan);
    assert!(!plan.contains("dual-write"), "{plan}");
    for (dotenv, code, expected) in [
        (DOTENV.to_owned(), 1, "error: *** in 1 postgres with *** *** *** redis://:***@db/1"),
        (DOTENV.replace("dual-write", "other"), 1, "the variable BUG has another value"),
        (DOTENV.replace("BUG", "OTHER"), 2, "the variable BUG, which is missing now"),
        (DOTENV.replace("made-up-word", "").replace("X=", "Y="), 2, "not set: PASSWORD (.env), X (.env)"),
    ] {
        write(&folder, ".env", &dotenv);
        let story = run(&folder, "replay snapshots/regressions/a.toml", code);
        assert!(story.contains(expected), "{story}");
    }
}

#[test]
fn a_plan_with_references_has_the_digest_of_its_seed() {
    let folder = project(STACK);
    run(&folder, "explain compose.yaml --seed 0 --save a.toml", 0);
    let digest =
        |line| run(&folder, line, 1).lines().find(|it| it.starts_with(" digest")).unwrap().to_owned();
    assert_eq!(digest("replay a.toml"), digest("replay compose.yaml --seed 0"));
}

#[test]
fn the_password_of_a_redis_command_is_masked() {
    // The image has Perl and Bash in the place of BusyBox.
    let listen = r#"perl -e 'socket S,2,1,0; bind S,pack("Snx12",2,6379); listen S,9; sleep 999'"#;
    let compose = include_str!("../../../../snapshots/inputs/stories/password.yaml")
        .replace("box:1", "oci:layout")
        .replace("httpd -f -p 6379", &format!("{listen:?}"))
        .replace("httpd; ", "")
        .replace("- sh", "- bash")
        .replace("nc db 6379 >/dev/null", "cat >/a; cat /a >/dev/tcp/db/6379");
    let page = run(&project(&compose), "replay compose.yaml --seed 0 --format html", 1);
    assert_clean(&page);
    assert!(page.contains("AUTH ***"));
}
