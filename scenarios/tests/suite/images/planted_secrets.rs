//! Each kind of input has a secret, which programs print and answer. No output and no file may have one.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::json;
use tempfile::{TempDir, tempdir};

use super::building::{Layer, layout};

const INPUTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../snapshots/inputs/secrets");
/// Each secret contains this, and none has a name or a look that tells what it is.
const PLANTED: &str = "madeup";
/// The programs say this beside each secret.
const SPOKEN: &str = "spoken";
const DOTENV: &str = r#"DB_PASSWORD=madeup55
SIGNER=madeup0123456789abcdef0123456789
CONNECTION=Server=db;User Id=sa;Pwd=madeup99
HOOK_URL=http://store/services/T0/madeuphook
ENCODED_URL=amqp://app:x%40madeup@store
QUOTED='a"madeup<&\ b'
ARGUMENT=madeupword
GRANTED=madeup
CONFIGURED=madeup-config
COOKIE=session=madeup31
PORT=5432
LEVEL=debug
PEER=http://store:80/health
TIMEOUT=300000
"#;
const FILES: [(&str, &str); 6] = [
    (".env", DOTENV),
    ("web.env", "OF_ENV_FILE=madeup-of-file\n"),
    ("secret.txt", "madeup secret\n"),
    ("config.ini", "[keys]\nsigner = madeupini\n"),
    ("settings.yaml", "database:\n  host: store\n  password: madeupyaml\n"),
    ("conf/deep/keys.json", r#"{"port":80,"signer":"madeup/json"}"#),
];
/// The first experiment with a fault of `store`.
const SEED: &str = "800000000000002";

struct Project(TempDir);

impl Project {
    fn new() -> Project {
        let project = Project(tempdir().unwrap());
        for name in ["compose.yaml", "app/Http.pm", "app/web.pl"] {
            project.write(name, &fs::read_to_string(Path::new(INPUTS).join(name)).unwrap());
        }
        FILES.iter().for_each(|(name, text)| project.write(name, text));
        let layer = Layer::new().programs(&["/bin/sh", "/bin/sleep", "/usr/bin/perl"]).bytes();
        let config = json!({ "Env": ["PATH=/bin:/usr/bin"] });
        layout(&project.0.path().join("layout"), "stormglass.invalid/app:1", &config, &[layer]);
        project.run("unpack compose.yaml", &[0]);
        project
    }

    /// The same with this Compose file.
    fn with(compose: &str) -> Project {
        let project = Project::new();
        project.write("compose.yaml", compose);
        project
    }

    fn write(&self, name: &str, text: &str) {
        let path = self.0.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    /// Asserts that the command exits with one of these codes and prints no secret, and returns its output.
    #[track_caller]
    fn run(&self, line: &str, codes: &[i32]) -> String {
        let output = Command::new(env!("CARGO_BIN_EXE_stormglass"))
            .args(line.split(' '))
            .current_dir(&self.0)
            .env("CARGO_PKG_NAME", "other")
            .env_remove("CARGO_MANIFEST_DIR")
            .env("CARGO_TARGET_DIR", self.0.path().join("target"))
            .env("STORMGLASS_PACKAGES", self.0.path().join("cache"))
            .env("OF_SHELL", "madeup-of-shell")
            .output()
            .unwrap();
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert!(output.status.code().is_some_and(|it| codes.contains(&it)), "{line}\n{text}");
        assert_lacks(&text, PLANTED, line);
        text
    }

    /// Asserts that no written file has a secret, and that only pages have what a program has said. Returns the names of the files.
    #[track_caller]
    fn search_files(&self) -> String {
        let mut open = Vec::from(["target", "snapshots", "out"].map(|it| self.0.path().join(it)));
        let mut names = String::new();
        while let Some(path) = open.pop() {
            open.extend(
                fs::read_dir(&path).into_iter().flatten().map(|it| -> PathBuf { it.unwrap().path() }),
            );
            let Ok(bytes) = fs::read(&path) else { continue };
            let (text, name) = (String::from_utf8_lossy(&bytes), path.display().to_string());
            assert_lacks(&text, PLANTED, &name);
            if path.extension().is_none_or(|it| it != "html") {
                assert_lacks(&text, SPOKEN, &name);
            }
            names.extend([&name, "\n"]);
        }
        names
    }

    /// Saves the plan of a seed, asserts that it has the digest of that seed, and returns it.
    #[track_caller]
    fn saved_plan(&self, seed: &str) -> String {
        self.run(&format!("explain compose.yaml --seed {seed} --save out/plan.toml"), &[0]);
        assert_eq!(self.digest("out/plan.toml"), self.digest(&format!("compose.yaml --seed {seed}")));
        self.search_files();
        fs::read_to_string(self.0.path().join("out/plan.toml")).unwrap()
    }

    #[track_caller]
    fn digest(&self, run: &str) -> String {
        let story = self.run(&format!("replay {run}"), &[0, 1]);
        let after = story.split_once("digest").expect(&story).1;
        after.split_whitespace().next().unwrap().to_owned()
    }
}

#[track_caller]
fn assert_lacks(text: &str, word: &str, place: &str) {
    let leaks = Vec::from_iter(text.match_indices(word).map(|(at, _)| {
        &text[text.floor_char_boundary(at.saturating_sub(60))..text.floor_char_boundary(at + 40)]
    }));
    assert!(leaks.is_empty(), "{place}: {leaks:#?}");
}

#[test]
fn no_output_has_a_planted_secret() {
    let project = Project::new();
    for line in ["compose".to_owned(), format!("explain compose.yaml --seed {SEED}")] {
        project.run(&line, &[0]);
    }
    for options in ["--format json", "--format html", "--trace --log calls"] {
        project.run(&format!("replay compose.yaml --seed {SEED} {options}"), &[1]);
    }
    for format in ["json", "junit", "markdown", "github"] {
        project.run(&format!("run compose.yaml --set seeds=1 --no-shrink --format {format}"), &[1]);
    }
}

#[test]
fn reports_show_what_programs_say_around_the_secrets() {
    let project = Project::new();
    let log = project.run(&format!("replay compose.yaml --seed {SEED} --log info"), &[1]);
    assert!(log.matches("error: spoken").count() >= 21, "{log}");
    for line in [
        "error: spoken postgres://app:***@store/shop",
        "error: spoken http://store/services/T0/***",
        "error: spoken settings 5432 debug http://store:80/health 300000 unreachable_backend",
    ] {
        assert!(log.contains(line), "{line}\n{log}");
    }
    let report = project.run("run compose.yaml --set seeds=1 --html out/pages", &[1]);
    let words = Vec::from_iter(report.split_whitespace()).join(" ");
    assert!(words.contains("gets 500 spoken *** postgres://app:***@store/shop"), "{report}");
    assert!(project.search_files().contains(".html"));
}

#[test]
fn a_kept_failure_has_nothing_that_a_program_has_said() {
    let project = Project::new();
    project.run(&format!("keep compose.yaml --seed {SEED} --name leak"), &[0]);
    assert!(project.search_files().contains("snapshots/regressions/leak.toml"));
    project.run("replay snapshots/regressions/leak.toml", &[1]);
    let report = project.run("run --kept", &[1]);
    assert!(!report.contains("follows its scenario in"), "{report}");
}

#[test]
fn an_older_plan_with_the_notes_of_its_rehearsal_runs_as_before() {
    let project = Project::new();
    let table = "params.set-up.stack.";
    let notes = format!("{table}gaps = [\"spoken\"]\n{table}guesses = [\"spoken\"]\n{table}");
    let old = project.saved_plan(SEED).replacen(table, &notes, 1);
    assert!(old.contains(SPOKEN));
    project.write("old.toml", &old);
    assert_eq!(project.digest("old.toml"), project.digest("out/plan.toml"));
    project.run("explain old.toml --save out/again.toml", &[0]);
    assert!(project.search_files().contains("again.toml"));
}

#[test]
fn a_body_in_the_compose_file_keeps_its_variables() {
    let compose = fs::read_to_string(Path::new(INPUTS).join("compose.yaml")).unwrap();
    let requests = r#"  requests: [{ request: POST /, body: { $ref: 1, word: "a \"${QUOTED}", more: ["${GRANTED}"] } }]"#;
    assert!(Project::with(&(compose + requests)).saved_plan(SEED).contains("${QUOTED}"));
}

#[test]
fn a_trigger_on_a_request_with_a_secret_still_finds_it() {
    let project = Project::new();
    let fault = r#"fault = [{ at = "10s", lasts = "1s", after = { event = { kind = "request", name = "POST /services/*/madeuphook" } }, inject = { pause = { target = "n1" } } }]"#;
    project.write(
        "hook.toml",
        &format!("name = \"hook\"\nabout = \"A pause.\"\nextends = \"compose.yaml\"\nphases.warm-up = \"5s\"\n{fault}\n[stack]"),
    );
    project.run("explain hook.toml --seed 0 --save out/plan.toml", &[0]);
    assert!(project.search_files().contains("plan.toml"));
    assert_eq!(project.digest("out/plan.toml"), project.digest("hook.toml --seed 0"));
    let trace = project.run("replay out/plan.toml --trace", &[0, 1]);
    assert!(trace.contains("fault pause"), "{trace}");
}

/// Its only service says a secret, and exits.
const CRASHING: &str = r#"
services:
  app:
    image: oci:layout
    command: [sh, /app/crash.sh]
    environment: [SIGNER]
    volumes: ["./app:/app:ro"]
"#;

fn crashing() -> Project {
    let project = Project::with(CRASHING);
    project.write("app/crash.sh", r#"sleep 1; echo "fatal: spoken $SIGNER"; exit 1"#);
    project
}

#[test]
fn a_fleet_stores_nothing_that_a_program_has_said() {
    let project = crashing();
    project.run("fleet run compose.yaml --seeds 2 --out out/fleet", &[0]);
    assert!(project.run("fleet status out/fleet", &[0, 1]).contains("keeps-running"));
    let report = project.run("fleet report out/fleet", &[1]);
    assert!(report.contains("fatal: spoken ***") && !report.contains("determinism"), "{report}");
    assert!(project.search_files().contains("out/fleet/results"));
}

#[test]
fn a_hunt_stores_nothing_that_a_program_has_said_and_still_shows_it() {
    let project = crashing();
    let hunt = |millis: u32| project.run(&format!("hunt compose.yaml --for {millis}ms --jobs 1"), &[1, 3]);
    assert!((0..10).map(|turn| hunt(500 << turn)).any(|report| report.contains("seed-0.toml")));
    let continued = hunt(500);
    assert!(continued.contains("fatal: spoken ***") && continued.contains("(fatal spoken)"), "{continued}");
    assert!(continued.contains("; 1 cause"), "{continued}");
    assert!(project.search_files().contains("hunt.json"));
}
