//! The fault `exchange`, and the points of requests and answers.

use stormglass_core::trace::Kind;
use stormglass_explore::Report;

use crate::support::{FIXED, log, prepare, run, times_of};

/// It asks three times, from 1.2 s on. After a failure, it takes a new connection. `REQUEST` has the bytes.
const PROGRAMS: &str = r#"
program.server = { nodes = 1, command = ['/usr/bin/python3', '-BS', '-c', '''
import _thread, socket
def serve(connection):
    try:
        while request := connection.recv(99):
            print('executes', request[-1:].decode(), flush=True)
            connection.sendall(b'HTTP/1.1 200 OK')
    except OSError:
        pass
with socket.create_server(('', 80)) as server:
    while True:
        _thread.start_new_thread(serve, server.accept()[:1])
'''] }
program.caller = { nodes = 1, command = ['/usr/bin/python3', '-BS', '-c', '''
import socket, sys, time
own, connection = socket.create_server(('', 81)), None
time.sleep(1.2)
for name in 'abc':
    connection = connection or socket.create_connection((sys.argv[1], 80), timeout=0.3)
    try:
        connection.sendall(REQUEST.replace('NAME', name).encode())
        print(name, 'gets', connection.recv(99).split()[1].decode(), flush=True)
    except OSError as error:
        print(name, 'gets', type(error).__name__, flush=True)
        connection = connection.close()
    time.sleep(0.1)
    if name == 'b' and 'HTTP' in REQUEST:
        connection = connection and connection.close()
time.sleep(99)
''', '{server.0.ip}'] }
"#;
const HTTP: &str = r"'POST /NAME HTTP/1.1\r\n\r\nNAME'";
const TLS: &str = r"'\x17\x03\x03\x00\x01NAME'";

fn run_with(request: &str, fault: &str) -> Report {
    run(&format!(
        "{FIXED}network.link.latency.constant = '1ms'\nfault = [{fault}]\n{}",
        PROGRAMS.replace("REQUEST", request)
    ))
}

fn story(report: &Report) -> String {
    let lines = log(report);
    let words = lines.iter().filter(|line| line.contains("executes") || line.contains("gets"));
    Vec::from_iter(words.map(|line| line.split_once(' ').unwrap().1.trim_start_matches("| "))).join(", ")
}

#[test]
fn each_action_takes_one_exchange_and_needs_no_protocol() {
    for (action, second, late) in [
        ("lose-request", "b gets TimeoutError", ""),
        ("lose-answer", "executes b, b gets TimeoutError", ""),
        ("delay-request", "b gets TimeoutError", ", executes b"),
        ("delay-answer", "executes b, b gets TimeoutError", ""),
        ("reset-request", "b gets ConnectionResetError", ""),
        ("reset-answer", "executes b, b gets ConnectionResetError", ""),
    ] {
        let report =
            run_with(TLS, &format!("{{ at = '1280ms', lasts = '1s', inject.exchange.action = '{action}' }}"));
        assert_eq!(
            story(&report),
            format!("executes a, a gets 200, {second}, executes c, c gets 200{late}"),
            "{action}"
        );
    }
}

#[test]
fn the_end_of_the_fault_releases_a_delay_and_resets_a_loss() {
    for (action, result) in [("delay-answer", "b gets 200"), ("lose-answer", "b gets ConnectionResetError")] {
        let report = run_with(
            TLS,
            &format!("{{ at = '1280ms', lasts = '220ms', inject.exchange.action = '{action}' }}"),
        );
        assert!((1.5..1.51).contains(&times_of(&report, result)[0]), "{action}: {}", story(&report));
    }
}

#[test]
fn only_plain_http_gets_a_503_and_a_name_selects_the_request() {
    let fault =
        |keys| format!("{{ at = '1s', lasts = '1s', inject.exchange = {{ action = 'answer-503'{keys} }} }}");
    let calm = "executes a, a gets 200, executes b, b gets 200, executes c, c gets 200";
    assert_eq!(
        story(&run_with(HTTP, &fault(", request = 'POST /b'"))),
        calm.replace("executes b, b gets 200", "b gets 503")
    );
    for (request, keys) in [(TLS, ""), (HTTP, ", port = 81"), (HTTP, ", from = { role = 'server' }")] {
        assert_eq!(story(&run_with(request, &fault(keys))), calm, "{keys}");
    }
}

#[test]
fn a_fault_can_wait_for_a_request_or_its_answer() {
    for (kind, role, before) in [("request", "caller", "a gets"), ("answer", "server", "executes b")] {
        let event = format!("kind = '{kind}', name = 'POST /b'");
        let report = run_with(
            HTTP,
            &format!(
                "{{ at = '1s', lasts = '1s', after.event = {{ {event} }}, inject.crash.target = 'one' }}"
            ),
        );
        let records = &report.trace.as_ref().unwrap().records;
        let begin = records.iter().find(|it| it.kind == Kind::Fault).unwrap();
        let gap = begin.at.as_nanos() as f64 / 1e9 - times_of(&report, before)[0];
        assert!(
            begin.text.contains(role) && gap < if kind == "request" { 0.102 } else { 0.002 },
            "{begin} after {gap}"
        );
    }
}

#[test]
fn a_name_that_no_request_can_have_is_refused() {
    let fault = "fault = [{ at = '1s', inject.exchange = { action = 'lose-answer', request = '/orders' } }]";
    let error = prepare(&format!("{FIXED}{fault}\n{PROGRAMS}")).err().unwrap();
    assert!(error.contains("no request has such a name") && error.contains("POST /orders"), "{error}");
}

#[test]
fn a_written_exchange_that_meets_no_request_has_had_no_target() {
    for (request, has_target) in [("POST /b", true), ("POST /z", false)] {
        let keys = format!("action = 'lose-answer', request = '{request}'");
        let report =
            run_with(HTTP, &format!("{{ at = '1s', lasts = '1s', inject.exchange = {{ {keys} }} }}"));
        let targets = report.counts.cases_of("fault[0]").map(|it| it.judged + it.excused);
        assert_eq!(targets.sum::<u64>() > 0, has_target, "{request}");
    }
}
