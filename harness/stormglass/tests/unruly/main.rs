//! The code of a user cannot hang or abort a command, or corrupt its results.
//!
//! This program is also the user's command and the user's test target, depending on an environment variable.

#![allow(clippy::unwrap_used, clippy::disallowed_methods, reason = "tests, which wait for real processes")]

mod system;

use std::fs::{self, File};
use std::panic::{self, AssertUnwindSafe};
use std::process::{Command, ExitCode, Stdio};
use std::sync::Mutex;
use std::time::Duration;

use libtest_mimic::{Arguments, Trial};
use stormglass::plan::workload::Kv;
use stormglass::threads::Patience;
use stormglass::{App, Library, Scenario, testing};
use stormglass_explore::watchdog;
use tempfile::TempDir;

const MODE: &str = "STORMGLASS_UNRULY";
/// A command that takes longer hangs. The time for which it waits for a core does not count.
const PATIENCE: Duration = Duration::from_secs(600);
const POLL: Duration = Duration::from_millis(5);

const SCENARIO: &str = r#"
name = "unruly/mine"
about = "The store answers."
system = "unruly"
seeds = 2
cluster = { nodes = 3, clients = 1 }
workload.kv = { rate = 20, keys = 1 }
phases.chaos = "1s"
"#;

fn main() -> ExitCode {
    let library = || Library::in_folder("scenarios");
    match std::env::var(MODE).as_deref() {
        Ok("tests") => testing::main(system::registry, library),
        Ok("check") => check_invalid_scenario(),
        Ok(mode) => {
            if mode == "impatient" {
                watchdog::start(Duration::from_millis(200), |_| {});
            }
            App::new(system::registry(), library()).main()
        }
        Err(_) => {
            macro_rules! trials {
                ($($test:ident,)*) => { vec![$(Trial::test(stringify!($test), || { $test(); Ok(()) })),*] };
            }
            let mut trials = trials![
                a_panic_anywhere_is_a_violation_that_every_command_can_show,
                a_panic_in_debug_changes_no_verdict,
                a_panic_before_the_first_run_is_an_error_with_its_place,
                the_story_of_a_panic_has_its_last_effects_and_true_counts,
                a_step_that_never_ends_names_its_seed,
                a_point_that_no_host_passes_gets_a_warning,
                files_that_do_not_run_are_failing_tests,
                an_invalid_scenario_is_a_sentence_at_the_place_of_the_test,
            ];
            let on_unix = trials![
                what_nodes_print_goes_to_standard_error,
                what_nodes_print_stays_out_of_json,
                an_abort_names_its_seed,
            ];
            trials.extend(on_unix.into_iter().map(|trial| trial.with_ignored_flag(!cfg!(unix))));
            libtest_mimic::run(&Arguments::from_args(), trials).exit_code()
        }
    }
}

/// A folder with the scenario `unruly/mine`, which ends with these lines.
struct Project(TempDir);

struct Output {
    stdout: String,
    stderr: String,
}

impl Output {
    /// Standard error, without the first word of a failure and the progress of minimizing.
    fn noise(&self) -> String {
        let is_ours =
            |line: &&str| ["VIOLATED  ", " replay   ", "["].iter().any(|start| line.starts_with(start));
        self.stderr.lines().filter(|line| !is_ours(line)).collect()
    }
}

impl Project {
    fn new(trouble: &str, lines: &str) -> Project {
        let folder = tempfile::tempdir().unwrap();
        fs::create_dir_all(folder.path().join("scenarios/unruly")).unwrap();
        let text = format!("{SCENARIO}params.trouble = '{trouble}'\n{lines}");
        fs::write(folder.path().join("scenarios/unruly/mine.toml"), text).unwrap();
        Project(folder)
    }

    /// Runs this program in another mode, and asserts its exit code and a part of its standard output.
    #[track_caller]
    fn run(&self, mode: &str, line: &str, code: i32, expected: &str) -> Output {
        let [stdout, stderr] = ["stdout", "stderr"].map(|name| self.0.path().join(name));
        let mut command = Command::new(std::env::current_exe().unwrap());
        command.args(line.split_whitespace()).env(MODE, mode).current_dir(&self.0).stdin(Stdio::null());
        command.stdout(File::create(&stdout).unwrap()).stderr(File::create(&stderr).unwrap());
        let (mut child, mut patience) = (command.spawn().unwrap(), Patience::new(PATIENCE));
        while child.try_wait().unwrap().is_none() && !patience.ends_after(POLL) {
            std::thread::sleep(POLL);
        }
        child.kill().unwrap();
        let status = child.wait().unwrap();
        let [stdout, stderr] =
            [stdout, stderr].map(|file| String::from_utf8_lossy(&fs::read(file).unwrap()).into_owned());
        let scenario = fs::read_to_string(self.0.path().join("scenarios/unruly/mine.toml")).unwrap();
        assert!(
            status.code() == Some(code) && stdout.contains(expected),
            "{line}: {status}\n{stdout}\n{stderr}\n{scenario}"
        );
        Output { stdout, stderr }
    }

    #[track_caller]
    fn command(&self, line: &str, code: i32, expected: &str) -> Output {
        self.run("command", line, code, expected)
    }
}

fn what_nodes_print_goes_to_standard_error() {
    let (correct, forgetful) = (Project::new("prints", ""), Project::new("prints", "params.forgets = true"));
    let planted = Project::new("prints", "bug = 'forgets'\nexpect.violated-by = ['linearizable']");
    for (project, line, code, expected) in [
        (&correct, "run", 0, "everything as expected"),
        (&correct, "run unruly/mine --jobs 1", 0, "everything as expected"),
        (&correct, "replay unruly/mine --seed 0", 0, "OK"),
        (&correct, "compare unruly/mine --vary cluster.clients=1,2", 0, "cluster.clients"),
        (&correct, "fleet run unruly/mine --out night", 0, "unruly/mine"),
        (&planted, "bugs unruly --searches 1", 0, "forgets"),
        (&forgetful, "run unruly/mine", 1, "linearizable"),
        (&forgetful, "blame unruly/mine --seed 0", 1, "linearizable"),
    ] {
        let Output { stdout, stderr } = project.command(line, code, expected);
        assert!(!stdout.contains("a line") && !stdout.contains("no line break"), "{line}: {stdout}");
        assert!(stderr.contains("a line") && stderr.contains("no line break"), "{line}: {stderr}");
    }
    correct.command("fleet report night", 0, "everything as expected");
}

fn what_nodes_print_stays_out_of_json() {
    let project = Project::new("prints", "");
    for (mode, line) in [
        ("command", "run --format json"),
        ("command", "replay unruly/mine --seed 0 --format json"),
        ("tests", "--format json"),
    ] {
        for json in project.run(mode, line, 0, "{").stdout.lines() {
            assert!(serde_json::from_str::<serde_json::Value>(json).is_ok(), "{line}: {json}");
        }
    }
}

fn a_panic_anywhere_is_a_violation_that_every_command_can_show() {
    let places = "message invoke node client monitors event end judge role node-drop client-drop monitor-drop \
                  message+node-drop+client-drop+monitor-drop node+node-drop message+debug";
    for trouble in places.split_whitespace() {
        let (project, first) = (Project::new(trouble, ""), trouble.split('+').next().unwrap());
        let message = format!("the code panicked: trouble in {first}");
        for line in ["run unruly/mine --html pages", "replay unruly/mine --seed 0 --shrink --trace"] {
            assert_eq!(project.command(line, 1, &message).noise(), "", "{trouble}: {line}");
        }
        project.command("blame unruly/mine --seed 0", 1, "panic");
        project.run("tests", "", 101, &message);
        let has_begun = !["node", "client", "monitors"].contains(&first);
        project.command("replay unruly/mine --seed 0 --at 60s --node n1", if has_begun { 0 } else { 2 }, "");
    }
}

fn a_panic_in_debug_changes_no_verdict() {
    let shown = "<formatting panicked: trouble in debug>";
    let project = Project::new("debug", "");
    project.command("replay unruly/mine --seed 0 --trace", 0, shown);
    project.command("replay unruly/mine --seed 0 --at 1s --node n1", 0, shown);
    let page = Project::new("debug", "params.forgets = true").command("run --html pages", 1, "linearizable");
    assert!(
        !page.stdout.contains("determinism") && page.noise().is_empty(),
        "{}{}",
        page.stdout,
        page.stderr
    );
}

fn a_panic_before_the_first_run_is_an_error_with_its_place() {
    let error = Project::new("cluster", "").command("run", 2, "").stderr;
    assert!(error.contains("trouble in cluster, at harness/stormglass/tests/unruly/system.rs:"), "{error}");
}

fn the_story_of_a_panic_has_its_last_effects_and_true_counts() {
    let project = Project::new("message", "");
    let page = project.command("replay unruly/mine --seed 0", 1, "n1  \"last words\"").stdout;
    // Four starts, two requests of three steps each, and two steps of the third.
    assert!(
        page.contains("after 12 events, 2 of 3 operations ok") && !page.contains("0000000000000000"),
        "{page}"
    );
    project.command("replay unruly/mine --seed 0 --format json", 1, "last words");
    project.command(
        "replay unruly/mine --seed 0 --at 60s",
        0,
        "the run ends here: the code panicked: trouble in message",
    );
}

fn an_abort_names_its_seed() {
    for (trouble, cause) in
        [("message+local-drop", "trouble in local-drop"), ("overflow", "overflowed its stack")]
    {
        let page = Project::new(trouble, "").command("run unruly/mine --seeds 7..8", 1, "").stderr;
        assert!(page.contains("VIOLATED  unruly/mine   seed 7   abort") && page.contains(cause), "{page}");
    }
}

fn a_step_that_never_ends_names_its_seed() {
    let page = Project::new("loop", "").run("impatient", "run unruly/mine --seeds 7..8", 3, "").stderr;
    assert!(page.contains("UNDECIDED unruly/mine   seed 7   hang"), "{page}");
}

fn a_point_that_no_host_passes_gets_a_warning() {
    let warnings = |point: &str| {
        let hold = format!("[[fault]]\nat = '1s'\nlasts = '200ms'\ninject.hold.until.point = '{point}'");
        Project::new("", &hold).command("run unruly/mine", 0, "").stderr
    };
    assert_eq!(warnings("received"), "");
    let warning = warnings("recieved");
    assert!(
        warning.contains("no host passes the point `recieved`")
            && warning.contains("did you mean `received`?"),
        "{warning}"
    );
}

fn files_that_do_not_run_are_failing_tests() {
    let project = Project::new("", "");
    for (file, name) in
        [("top.toml", "top"), ("unruly/loud.TOML", "unruly/loud"), ("unruly/old.toml.txt", "unruly/old")]
    {
        fs::write(project.0.path().join("scenarios").join(file), SCENARIO.replace("unruly/mine", name))
            .unwrap();
    }
    project.run("tests", "", 101, "3 passed; 1 failed");
    project.run("tests", "", 101, "old.toml.txt` is left out");
}

fn an_invalid_scenario_is_a_sentence_at_the_place_of_the_test() {
    let message = Project::new("", "").run("check", "", 0, "").stderr;
    assert!(message.starts_with(&format!("{}: scenario `unruly/mine` is invalid: ", file!())), "{message}");
    assert!(message.contains("checks") && !message.contains("Problem {"), "{message}");
}

/// Prints the file and the message of the panic.
#[allow(clippy::print_stderr, reason = "the test reads it")]
fn check_invalid_scenario() -> ExitCode {
    static SEEN: Mutex<String> = Mutex::new(String::new());
    panic::set_hook(Box::new(|panic| {
        *SEEN.lock().unwrap() =
            format!("{}: {}", panic.location().unwrap().file(), panic.payload_as_str().unwrap());
    }));
    let scenario =
        Scenario::named("unruly/mine").about("The store answers.").system("unruly").workload(Kv::default());
    let scenario = Scenario { checks: Some(Vec::new()), ..scenario };
    drop(panic::catch_unwind(AssertUnwindSafe(|| testing::check(&system::registry(), &scenario))));
    eprint!("{}", SEEN.lock().unwrap());
    ExitCode::SUCCESS
}
