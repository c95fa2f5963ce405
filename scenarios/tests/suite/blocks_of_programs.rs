//! The blocks of a script in which the search tries each fault, with real programs.

use std::fs;

use tempfile::tempdir;

/// The server counts payments. The script runs `STEPS`, in which `pay` repeats a payment after the errors that it is given.
const SCENARIO: &str = r#"
name = "programs/pay"
about = "A payment is executed at most once."
system = "programs"
seeds = 1
nemesis.faults = ["exchange"]

[program.bank]
nodes = 1
ready = "listening"
command = ["/usr/bin/python3", "-BS", "-c", '''
import _thread, os, socket
paid = []
def serve(connection):
    with connection:
        try:
            words = connection.recv(99).split()
            if words[:1] == [b"POST"]:
                paid.append(words[-1])
                open("new", "w").close()
                os.rename("new", "old")
            connection.sendall(b"%d" % paid.count(b"last"))
        except OSError:
            pass
with socket.create_server(("", 80)) as server:
    print("listening", flush=True)
    while True:
        _thread.start_new_thread(serve, server.accept()[:1])
''']

[script]
command = ["/usr/bin/python3", "-BS", "-c", '''
import os, socket, time
step = lambda words: os.popen("stormglass-script " + words).read()
def ask(method, body="", timeout=1):
    with socket.create_connection(("bank", 80), timeout) as bank:
        bank.sendall((method + " /pay HTTP/1.1\r\n\r\n" + body).encode())
        return bank.recv(99)
def pay(name, repeats=(), timeout=1):
    try:
        ask("POST", name, timeout)
    except repeats:
        pay(name)
    except OSError:
        pass
block = step("each-fault")
STEPS
step("end " + block)
step("ready")
for _ in range(20):
    assert int(ask("GET")) <= 1, "paid twice"
    time.sleep(0.02)
''']
"#;

#[track_caller]
fn run(steps: &str, options: &str, code: i32) -> String {
    let folder = tempdir().unwrap();
    fs::write(folder.path().join("pay.toml"), SCENARIO.replace("STEPS", steps)).unwrap();
    crate::installed::run(&folder, format!("run pay.toml --no-shrink {options}").trim_end(), code)
}

#[test]
fn each_of_several_equal_requests_gets_each_fault() {
    let steps =
        "pay('a'); step('end ' + block); block = step('each-fault'); pay('b'); pay('last', ConnectionError)";
    let report = run(steps, "", 1);
    assert!(report.contains("paid twice") && report.contains("of 24 tries"), "{report}");
}

#[test]
fn a_fault_outlasts_a_timeout_of_30_seconds() {
    let report = run("pay('last', TimeoutError, 30)", "", 1);
    assert!(report.contains("paid twice") && report.contains("fault exchange"), "{report}");
}

#[test]
fn a_longer_timeout_causes_a_warning_and_is_reached_once_it_is_named() {
    let steps = "pay('last', TimeoutError, 45)";
    let report = run(steps, "", 0);
    assert!(report.contains("the caller of `POST /pay` still waited after 40s"), "{report}");
    assert!(run(steps, "--set=nemesis.timers=['45s']", 1).contains("paid twice"));
}

#[test]
fn no_fault_begins_after_its_block() {
    let report = run("pay('last')", "--set=nemesis.faults=['crash']", 0);
    assert!(report.contains("one fault at") && !report.contains("no fault happened"), "{report}");
    assert!(report.trim_end().ends_with("everything as expected"), "{report}");
}

#[test]
fn a_block_without_tries_is_no_pass() {
    assert!(run("pass", "", 3).contains("no fault was tried in the blocks"));
    assert!(run("pay('last')", "--set=nemesis.tries=0", 3).contains("`nemesis.tries` is 0"));
}

#[test]
fn the_saved_plan_of_a_try_gets_forms_once_its_scenario_is_named() {
    let folder = tempdir().unwrap();
    let scenario = SCENARIO.replace("STEPS", "pay('last', ConnectionError)");
    fs::write(folder.path().join("pay.toml"), scenario).unwrap();
    let report = crate::installed::run(&folder, "run pay.toml", 1);
    let plan = report.split_whitespace().find(|it| it.starts_with("target/stormglass/")).unwrap();
    let alone = crate::installed::run(&folder, &format!("keep {plan} --name alone"), 3);
    assert!(alone.contains("keep it again with `--from SCENARIO`") && !alone.contains("too rare"), "{alone}");
    let named = crate::installed::run(&folder, &format!("keep {plan} --from pay.toml"), 0);
    assert!(named.contains("runs with other timing and draws") && !named.contains("stale"), "{named}");
}
