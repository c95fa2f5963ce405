//! Scripts that take their steps with `stormglass-script`.

use stormglass_core::random::Seed;
use stormglass_explore::Report;
use stormglass_plan::engine::Tracing;

use crate::support::{case, log, prepare, shell, times_of};

const PHASES: &str =
    "phases = { warm-up = '999ms', chaos = '2s', idle = '0s', settle = '0s', finish = '0s' }\n";
/// Counts its starts on its disk, and logs ten times a second.
const COUNTER: &str =
    "echo x >>starts; sync starts .; echo \"start $(wc -l <starts)\"; while sleep 0.1; do echo tick; done";

fn scenario(groups: &str, script: &str) -> String {
    format!(
        "{PHASES}{groups}[script]\ntime-limit = '40s'\ncommand = ['sh', '-ec', '''s() {{ stormglass-script \"$@\"; }}\n{script} ''']\n"
    )
}

fn counters() -> String {
    shell("db", COUNTER, "ready = 'start'\nroles.leader = 'start 2'")
        + &shell("api", COUNTER, "ready = 'start'").replace("nodes = 1", "nodes = 2")
}

/// The bash of the script can connect to its port 80.
fn web() -> String {
    "program.web = { nodes = 1, command = ['/usr/bin/python3', '-BS', '-c', '''
import socket
with socket.create_server(('', 80)) as server:
    while True:
        print('got', server.accept()[0].recv(9).decode(), flush=True)
'''] }\n"
        .to_owned()
}

fn run(groups: &str, script: &str) -> Report {
    case(&scenario(groups, script)).run(Seed(0), Tracing::On).unwrap()
}

/// What the script has printed. Its run must pass.
#[track_caller]
fn printed(groups: &str, script: &str) -> Vec<String> {
    let report = run(groups, script);
    assert!(report.verdict.is_ok(), "{:?}", report.verdicts);
    log(&report)
        .iter()
        .filter_map(|line| {
            Some(line.strip_prefix('c')?.split_once(' ')?.1.trim_start_matches("| ").to_owned())
        })
        .collect()
}

/// The summary and the evidence of its failure.
#[track_caller]
fn failure(script: &str) -> String {
    let report = run(&counters(), script);
    let violation = report.verdict.violation().unwrap_or_else(|| panic!("{script}: {:?}", report.verdicts));
    assert_eq!(violation.check, "script");
    format!("{}\n{}", violation.summary, violation.evidence.join("\n"))
}

#[test]
fn a_script_restarts_nodes_and_sees_their_lines_and_roles() {
    let script = "s hosts; s log db start; down=$(s kill db); s role-of db; s end $down; s role leader; s log db start; s ready; s role-of api-2";
    assert_eq!(printed(&counters(), script), ["api n1 n2", "db db", "start 1", "db", "start 2", "api"]);
}

#[test]
fn a_changed_disk_stays_so_after_a_power_loss() {
    for verb in ["kill", "power-off"] {
        let script = format!(
            "down=$(s {verb} db); s change-disk db sh -c 'cat starts; seq 7 >starts'; s end $down; s ready; s end $(s power-off db); s log db start"
        );
        assert_eq!(printed(&counters(), &script), ["x", "start 9"], "{verb}");
    }
}

#[test]
fn a_fault_can_begin_just_after_a_line() {
    let report = run(
        &counters(),
        "s --after-log api-1 tick pause db; s log api-1 tick; echo paused; sleep 2; s heal; s log db tick",
    );
    assert!(report.verdict.is_ok(), "{:?}", report.verdicts);
    let paused = times_of(&report, "paused")[0];
    let ticks =
        times_of(&report, "tick").into_iter().filter(|at| (paused + 0.05..paused + 1.95).contains(at));
    assert!((34..=40).contains(&ticks.count()), "two of the three nodes log");
}

#[test]
fn a_script_holds_lists_and_releases_packets() {
    let script = "hold=$(s hold script web); bash -c 'echo -n hello >/dev/tcp/web/80' &
        s release $(s next $hold | cut -d' ' -f1); s next $hold | cut -d' ' -f2,3; s held $hold | grep -c hello; s end $hold; s log web got";
    assert_eq!(printed(&web(), script), ["script web", "1", "got hello"]);
}

#[test]
fn cuts_and_injected_faults_take_names() {
    let script = "send() { timeout 1 bash -c \"echo -n $1 >/dev/tcp/web/80\" || echo \"$1 is late\"; }
        s cut script web >/dev/null; send cut; s heal
        s inject 'delay = { from = \"script\", to = \"web\", add.constant = \"2s\" }' >/dev/null; send delayed; s heal
        send healed; s log web 'got h'";
    assert_eq!(printed(&web(), script), ["cut is late", "delayed is late", "got healed"]);
}

#[test]
fn drawn_faults_happen_only_in_storms() {
    let faults = |script| {
        (0..3)
            .map(|seed| case(&scenario(&counters(), script)).run(Seed(seed), Tracing::Off).unwrap().faults)
            .sum::<usize>()
    };
    assert_eq!(faults("sleep 2"), 0);
    assert!(faults("s storm 2s") > 0);
}

#[test]
fn a_cancelled_wait_does_not_fail_the_script() {
    let script = "s patience 2s; timeout 1 stormglass-script log db never || echo silent; sleep 2";
    assert_eq!(printed(&counters(), script), ["silent"]);
}

#[test]
fn an_abandoned_wait_is_a_doubt() {
    let report = run(&counters(), "s --at test.sh:1 log db never & sleep 1");
    assert!(
        report
            .counts
            .notes
            .iter()
            .any(|(note, _)| note.text.contains("has ended before its wait at test.sh:1 did"))
    );
}

#[test]
fn a_failed_step_ends_the_run_with_its_reason() {
    for (script, parts) in [
        (
            "s --at test.py:7 kill bd || :",
            &["no host has the name `bd`; there are `api` (n1, n2), `db` and `script`", "at test.py:7"][..],
        ),
        ("s inject 'pause = { target = \"ap\" }'", &["no host has the name `ap`"]),
        (
            "s patience 1s; s --at test.py:9 log db 'start 2'",
            &["has waited 1s for the moment when `db` logs `start 2`", "test.py:9", "logged `tick`"],
        ),
        ("s patience 1s; s kill db; s ready", &["its nodes to be ready", "n3 is down"]),
        ("s role lead", &["no node can have the role `lead`"]),
        ("s --after-log db never kill api; sleep 1", &["never began"]),
        ("s change-disk db ls", &["is running"]),
        ("s kill db; s change-disk db rm absent", &["`rm` exits with status 1", "No such file"]),
        ("s cut db", &["expected `cut HOSTS HOSTS`"]),
        ("s end 3", &["no fault 3"]),
        ("s log db '('", &["not a usable regular expression"]),
        ("echo wrong total; exit 3", &["exits with status 3", "wrong total"]),
        ("s kill api,db; sleep 99", &["has not returned after 40s"]),
    ] {
        let text = failure(script);
        assert!(parts.iter().all(|part| text.contains(part)), "{script}: {text}");
    }
}

#[test]
fn the_test_of_a_script_is_a_variable() {
    let text = scenario(&counters(), "test \"$STORMGLASS_TEST\" = 'a b'");
    let passes =
        |keys: &str| case(&format!("{text}{keys}")).run(Seed(0), Tracing::Off).unwrap().verdict.is_ok();
    assert_eq!([passes("test = 'a b'"), passes("")], [true, false]);
    assert!(prepare(&text.replace("40s", "0s")).err().unwrap().contains("time-limit"));
}
