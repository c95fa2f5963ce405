//! Runs that have tested nothing, and excuses that must not last, do not pass.

use stormglass_explore::Report;

use crate::support::{run, violated};

/// A server for the HTTP client. It runs `before` at its start, and refuses the requests for which `refuses` is true.
fn server(before: &str, refuses: &str) -> String {
    format!(
        r#"
        workload.kv = {{ keys = 1, rate = 30, mix = {{ read = 1, write = 1, cas = 0 }} }}
        client = {{ protocol = "http", read.request = "GET /", write.request = "PUT /{{value}}", retry = false }}
        [program.db]
        nodes = 1
        command = ["/usr/bin/python3", "-BS", "/app.py"]
        files."/app.py" = """
import socket, time
began, value = time.monotonic(), b""
{before}
listener = socket.create_server(("", 80))
while True:
    connection, _ = listener.accept()
    method, path, *_ = connection.recv(999).split()
    status = 500 if {refuses} else 200
    value = path[1:] if (method, status) == (b"PUT", 200) else value
    connection.sendall(b"HTTP/1.0 %d\\r\\n\\r\\n%s" % (status, value))
    connection.close()
"""
        "#
    )
}

/// How many cases of this kind a check has judged, and how many it has excused.
fn cases(report: &Report, check: &str, of: &str) -> (u64, u64) {
    report.counts.cases_of(check).find(|it| it.of == of).map_or((0, 0), |it| (it.judged, it.excused))
}

#[test]
fn a_server_that_only_reads_has_not_recovered() {
    assert!(run(&server("", "False")).verdict.is_ok());
    let report = run(&server("", "method == b'PUT' and time.monotonic() > began + 2"));
    assert_eq!(violated(&report), ["every-kind-recovers"]);
}

#[test]
fn the_requests_that_show_a_dead_server_count_as_judged() {
    let fault = "fault = [{ at = '1500ms', lasts = '100ms', inject.pause.target = 'all' }]";
    let report = run(&format!("{fault}\n{}", server("", "time.monotonic() > began + 1.4")));
    assert!(violated(&report).contains(&"recovers"));
    assert!(cases(&report, "recovers", "requests").0 > 0);
}

#[test]
fn a_run_without_any_success_names_the_most_frequent_error() {
    let verdict = run(&server("time.sleep(99)", "False")).verdict.to_string();
    assert!(verdict.contains("10.0.0.1:80: connection refused"), "{verdict}");
}

#[test]
fn a_fault_before_the_clients_begin_is_excused() {
    let fault = "fault = [{ at = '1500ms', lasts = '100ms', inject.pause.target = 'all' }]";
    for (before, expected) in [("", (1, 0)), ("time.sleep(2)", (0, 1))] {
        let report = run(&format!("{fault}\n{}", server(before, "False")));
        assert_eq!(cases(&report, "faults-meet-clients", "faults"), expected, "{before}");
    }
}

#[test]
fn a_program_that_is_not_ready_at_the_end_is_undecided() {
    let crash =
        "fault = [{ at = '1s', lasts = '100ms', inject.crash = { target = 'all', unsynced = 'nothing' } }]";
    for (script, expected) in
        [("echo other", "never became ready"), ("mkdir once && echo up", "is not ready again")]
    {
        let report = run(&format!(
            "{crash}\n[program.db]\nnodes = 1\nready = '^up'\ncommand = ['sh', '-c', '{script}; while sleep 1; do :; done']"
        ));
        assert!(
            report.verdicts.iter().any(|verdict| verdict.to_string().contains(expected)),
            "{:?}",
            report.verdicts
        );
    }
}

#[test]
fn an_error_of_the_disk_explains_neither_a_late_exit_nor_a_wrong_address() {
    for (reaction, expected) in [("sleep 4; exit 1", 0), ("sleep 5.2; exit 1", 1), ("kill -SEGV $$", 1)] {
        let report = run(&format!(
            "phases.chaos = '2s'\nfault = [{{ at = '1s', lasts = '100ms', inject.full-disk.target = 'all' }}]\n[program.db]\nnodes = 1\n\
             command = ['sh', '-c', 'sleep 1.01; mkdir new || {{ {reaction}; }}; sleep 99']"
        ));
        assert_eq!(violated(&report).len(), expected, "{reaction}");
        assert_eq!(cases(&report, "keeps-running", "events").1, 1 - expected as u64, "{reaction}");
    }
}

#[test]
fn a_crash_of_a_child_process_is_a_violation() {
    let report =
        run(r#"program.db = { nodes = 1, command = ["sh", "-c", "sh -c 'kill -SEGV $$'; sleep 99"] }"#);
    assert!(
        report.verdict.to_string().contains("a process of `sh` is killed by SIGSEGV"),
        "{}",
        report.verdict
    );
}
