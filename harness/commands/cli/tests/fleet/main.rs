//! Sweeps with real processes, which are killed.
//!
//! This program is the tests, and also the command that they start: a variable says which.

#![allow(clippy::unwrap_used, reason = "tests")]

#[path = "../../../../stormglass/tests/shop/mod.rs"]
mod shop;
#[cfg(unix)]
mod unix;
mod workers;

use std::fs;
use std::path::Path;
use std::process::{Command, ExitCode, Stdio};
use std::time::Instant;

use libtest_mimic::{Arguments, Trial};
use stormglass::{App, Library};

/// Where the scenarios of the command are. Without it, this program runs the tests.
const FOLDER: &str = "STORMGLASS_FLEET_TEST";

/// A store that forgets everything in a crash.
const SCENARIO: &str = r#"
name = "shop/mine"
about = "What was sold stays sold."
system = "shop"

[cluster]
nodes = 1

[workload.kv]
rate = 20
keys = 2

[phases]
chaos = "2s"

[[fault]]
at = "2s"
inject = { crash = { target = "one" } }
"#;

/// A name and a test.
type Test = (&'static str, fn());

fn main() -> ExitCode {
    if let Some(folder) = std::env::var_os(FOLDER) {
        return App::new(shop::registry(), Library::in_folder(folder)).main();
    }
    let tests: &[Test] = &[
        ("a_sweep_that_is_killed_ten_times_has_the_results_of_one_run", || killed(10)),
        ("killed::long_fifty_times", || killed(50)),
        #[cfg(unix)]
        ("a_seed_that_ends_its_process_is_found", deadly_seeds),
        ("a_sweep_accepts_no_other_build_scenario_or_seeds", other_sweeps),
    ];
    let tests = [
        tests,
        workers::TESTS,
        #[cfg(unix)]
        unix::TESTS,
    ];
    let trials = tests.concat().into_iter().map(|(name, test)| {
        Trial::test(name, move || {
            test();
            Ok(())
        })
        .with_ignored_flag(name.contains("::long_"))
    });
    libtest_mimic::run(&Arguments::from_args(), trials.collect()).exit_code()
}

/// A folder with the scenario, in which the command runs.
struct Place(tempfile::TempDir);

impl Place {
    fn new(scenario: &str) -> Place {
        let place = Place(tempfile::tempdir().unwrap());
        place.write(scenario);
        place
    }

    fn write(&self, scenario: &str) {
        fs::create_dir_all(self.0.path().join("shop")).unwrap();
        fs::write(self.0.path().join("shop/mine.toml"), scenario).unwrap();
    }

    fn path(&self) -> &Path {
        self.0.path()
    }

    fn command(&self, words: &str) -> Command {
        let mut command = Command::new(std::env::current_exe().unwrap());
        command.args(words.split(' ')).current_dir(self.path());
        command.env(FOLDER, self.path()).env("STORMGLASS_COMMAND", "stormglass").stderr(Stdio::null());
        command
    }

    /// What the command prints, and its exit code.
    fn call(&self, words: &str) -> (String, Option<i32>) {
        let output = self.command(words).stderr(Stdio::piped()).output().unwrap();
        let printed = if output.stdout.is_empty() { output.stderr } else { output.stdout };
        (String::from_utf8(printed).unwrap(), output.status.code())
    }

    fn refuses(&self, words: &str, expected: &str) {
        let (error, code) = self.call(words);
        assert!(code == Some(2) && error.contains(expected), "{words}: {error}");
    }
}

/// The supervisor is killed, or first its worker and then the supervisor, at so many moments. Another supervisor continues each time.
#[allow(clippy::disallowed_methods, reason = "the processes that are killed run in real time")]
fn killed(times: u32) {
    let place = Place::new(SCENARIO);
    // How long a range takes, including the start of both processes, depends on the machine and its load.
    let start = Instant::now();
    assert_eq!(place.call("fleet run shop/mine --seeds 10 --out first").1, Some(0));
    let range = start.elapsed();
    let (count, seeds) = (60 * times, format!("1000..{}", 1000 + 60 * times));
    let sweep = &format!("fleet run shop/mine --seeds {seeds} --task-seeds 10 --out sweep");
    let finished = || fs::read_dir(place.path().join("sweep/results/shop/mine")).map_or(0, Iterator::count);
    let has_result = || {
        let files = fs::read_dir(place.path().join("sweep/results/shop/mine")).into_iter().flatten();
        files.flatten().any(|file| file.path().extension().is_some_and(|it| it == "json"))
    };
    for kill in 0..times {
        // The load may have fallen since then. So a wait also ends before the sweep could run out of ranges. It may also have risen,
        // so the later waits last until there is a result.
        let wait = |step: u32| {
            let end = Instant::now() + range * ((kill * 7919 + step * 104_729) % 200) / 100;
            while Instant::now() < end && finished() < 4 * (kill as usize + 1)
                || kill > times / 2 && !has_result()
            {
                std::thread::sleep(std::time::Duration::from_millis(1));
            }
        };
        let mut supervisor = place.command(sweep).stdout(Stdio::null()).spawn().unwrap();
        wait(1);
        if kill % 2 == 1 {
            let process = supervisor.id();
            let workers = fs::read_to_string(format!("/proc/{process}/task/{process}/children"));
            for worker in workers.unwrap_or_default().split_whitespace() {
                // It may have ended by itself.
                let _ = Command::new("kill").args(["-KILL", worker]).stderr(Stdio::null()).status();
            }
            wait(2);
        }
        supervisor.kill().unwrap();
        supervisor.wait().unwrap();
    }
    let (status, _) = place.call("fleet status sweep");
    assert!(status.contains(" seeds left: about "), "some ranges are finished, but not all:\n{status}");
    let (status, code) = place.call(sweep);
    assert!(code == Some(0) && status.contains(&format!("shop/mine  {count:<12}0 ")), "{status}");
    // The test on Slurm compares minimized failures.
    for options in ["--no-shrink --format json", "--no-shrink"] {
        let merged = place.call(&format!("fleet report sweep {options}"));
        assert_eq!(merged, place.call(&format!("run shop/mine --seeds {seeds} {options}")));
        assert!(merged.0.contains("linearizable") && merged.1 == Some(1), "{merged:?}");
    }
}

/// Ranges that end their worker are halved until the seed is known. All other seeds have their results.
#[cfg(unix)]
fn deadly_seeds() {
    let place = Place::new(&format!("params = {{ deadly = true }}\n{SCENARIO}"));
    let (status, code) = place.call("fleet run shop/mine --seeds 300 --task-seeds 200 --out sweep");
    assert!(code == Some(0) && status.contains("shop/mine  300         0 "), "{status}");
    let (report, code) = place.call("fleet report sweep --format json --no-shrink");
    let report: serde_json::Value = serde_json::from_str(&report).unwrap();
    assert_eq!((&report["seeds"], code), (&300.into(), Some(1)));
    let deadly = &report["kinds"][0];
    assert_eq!(deadly["check"], "abort", "{report}");
    for seed in deadly["first"].as_array().unwrap() {
        let (page, code) = place.call(&format!("replay shop/mine --seed {seed}"));
        assert!(code == Some(1) && page.contains(&format!("seed {seed}   abort")), "{code:?}: {page}");
    }
}

/// The same command continues; anything else is refused with the difference.
fn other_sweeps() {
    let place = Place::new(SCENARIO);
    let run = "fleet run shop/mine --seeds 20 --out sweep";
    assert_eq!(place.call(run).1, Some(0));
    assert_eq!(place.call(run).1, Some(0));
    place.refuses(
        "fleet run shop/mine --seeds 30 --out sweep",
        "`sweeps[0].seeds.end` is 20 there, and 30 now",
    );
    place.write(&SCENARIO.replace("\"2s\"\n\n", "\"3s\"\n\n"));
    place.refuses(run, "`sweeps[0].scenario.phases.chaos` is \"2s\" there, and \"3s\" now");
    place.refuses("fleet work sweep 7", "the sweep has no task 7: its 1 tasks are numbered from 0");
    place.refuses("fleet status elsewhere", "`elsewhere` has no sweep");
    let manifest = place.path().join("sweep/manifest.json");
    let text = fs::read_to_string(&manifest).unwrap();
    let build = text.split('"').skip_while(|word| *word != "build").nth(2).unwrap();
    fs::write(&manifest, text.replace(build, "of-last-week")).unwrap();
    for words in [run, "fleet work sweep 0"] {
        place.refuses(words, "belongs to build of-last-week, and this is build ");
    }
}
