//! Clients that are programs.

use stormglass_core::trace::Kind;
use stormglass_explore::Report;

use crate::built_in_clients::assert_all_ok;
use crate::support::{log, python_server, records, run, violated};

fn python(arguments: &str) -> Report {
    let server = python_server("http_server.py", 1, "'10.0.0.1', 'rest'");
    let command = format!("['/usr/bin/python3', '-BS', 'client.py', {arguments}]");
    let client = format!("[client]\ncommand = {command}\nfiles.'client.py'.from = 'tests/suite/client.py'");
    run(&format!("{server}cluster.clients = 2\nworkload.kv = {{ keys = 6, rate = 30 }}\n{client}"))
}

fn shell(script: &str, more: &str) -> Report {
    let server = "program.server = { nodes = 1, command = ['sleep', '99'] }\nworkload.kv.rate = 5";
    run(&format!("{server}\n[client]\nwait = '0s'\ncommand = ['sh', '-c', '{script}']\n{more}"))
}

fn starts(report: &Report) -> usize {
    log(report).iter().filter(|line| line.ends_with(" starts")).count()
}

#[test]
fn a_program_executes_the_operations() {
    let report = python("");
    assert_all_ok(&report);
    assert_eq!(starts(&report), 2);
}

#[test]
fn after_a_timeout_the_outcome_is_unknown_and_the_program_starts_again() {
    let report = python("'hang'");
    let timeouts = records(&report, Kind::Complete).iter().filter(|line| line.contains("timed out")).count();
    assert!(timeouts >= 4 && starts(&report) >= timeouts, "{timeouts} timeouts, {} starts", starts(&report));
    assert!(!violated(&report).contains(&"linearizable"));
}

#[test]
fn a_malformed_line_ends_the_run() {
    let verdict = shell("read line; echo connected; sleep 99", "").verdict.to_string();
    assert!(verdict.starts_with("unknown: limits: c"), "{verdict}");
    assert!(
        verdict.contains("the client wrote `connected`, but each line must be a JSON object"),
        "{verdict}"
    );
}

#[test]
fn an_exit_ends_the_run_unless_it_is_allowed() {
    let script = "read line; echo no driver >&2; exit 4";
    let verdict = shell(script, "").verdict.to_string();
    assert!(verdict.contains("`sh` exits with status 4") && verdict.ends_with("\n  no driver"), "{verdict}");
    let completed = records(&shell(script, "may-exit.statuses = [4]"), Kind::Complete);
    assert!(completed.len() > 5 && completed.iter().all(|line| line.contains("info")), "{completed:#?}");
}
