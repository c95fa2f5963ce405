//! The faults that only programs can have, as their system calls show them.

use std::collections::BTreeMap;

use stormglass_explore::Report;
use stormglass_plan::kind::Kind;

use crate::support::{log, prepare, python_server, run};

fn with_fault(task: &str, inject: &str) -> Report {
    let fault = format!("fault = [{{ at = '1s', lasts = '2s', inject = {inject} }}]\n");
    run(&(python_server("sockets.py", 2, &format!("'{{name}}', '{task}'"))
        + "network.link.latency.constant = '1ms'\n"
        + &fault))
}

/// For each call of n2, its results in order.
fn results(report: &Report) -> Vec<String> {
    let mut results: BTreeMap<String, String> = BTreeMap::new();
    for line in log(report) {
        let (call, result) = line.strip_prefix("n2 ").and_then(|line| line.rsplit_once(' ')).expect(&line);
        results.entry(call.to_owned()).or_default().push_str(&format!(" {result}"));
    }
    results.into_iter().map(|(call, results)| format!("{call}:{results}")).collect()
}

#[test]
fn a_rejecting_partition_answers_at_once_where_a_partition_is_silent() {
    let refused = [
        "7001: ok ECONNREFUSED ok",
        "7002: ok ECONNREFUSED ok",
        "old: ok ECONNRESET",
        "udp: ok ECONNREFUSED ok",
    ];
    assert_eq!(results(&with_fault("connect", "{ reject.side = 'n1' }")), refused);
    let silent = ["7001: ok timeout ok", "7002: ok timeout ok", "old: ok timeout", "udp: ok timeout ok"];
    assert_eq!(results(&with_fault("connect", "{ partition.side = 'n1' }")), silent);
}

#[test]
fn a_fault_for_one_port_leaves_the_others_alone() {
    let only = |port, inject| {
        results(&with_fault("connect", &format!("{{ only = {{ port = {port}, inject.{inject} }} }}")))
    };
    assert_eq!(
        only(7002, "reject.side = 'n1'"),
        ["7001: ok", "7002: ok ECONNREFUSED ok", "old: ok", "udp: ok"]
    );
    assert_eq!(
        only(7001, "loss.rate = 1.0"),
        ["7001: ok timeout ok", "7002: ok", "old: ok timeout", "udp: ok timeout ok"]
    );
}

#[test]
fn a_program_that_waits_for_edges_gets_all_bytes_of_short_transfers() {
    let report = with_fault("stream", "{ short-io = { target = 'n2', interrupted = 0.0 } }");
    assert_eq!(results(&report), ["echo: 0 1 2 3 4 5", "read: short", "write: short"]);
    assert!(report.effects[&Kind::ShortIo].1.disturbed > 10);
    assert_eq!(results(&with_fault("stream", "{ short-io.target = 'n1' }")), ["echo: 0 1 2 3 4 5"]);
}

#[test]
fn writes_that_block_are_short_too() {
    assert_eq!(
        results(&with_fault("write", "{ short-io.target = 'n2' }")),
        ["send: short", "sendfile: short"]
    );
    assert_eq!(results(&with_fault("write", "{ short-io.target = 'n1' }")), [""; 0]);
}

/// See "Interruption of system calls and library functions by stop signals" in signal(7).
#[test]
fn only_calls_that_linux_could_interrupt_are_interrupted() {
    let report = with_fault("wait", "{ short-io.target = 'n2' }");
    assert_eq!(results(&report), ["epoll_wait: EINTR", "poll with a handler: EINTR"]);
}

#[test]
fn programs_have_no_kinds_of_messages() {
    let fault = "fault = [{ at = '1s', inject.only = { message = 'Vote', inject.loss.rate = 0.5 } }]";
    let error = prepare(&(python_server("sockets.py", 2, "") + fault)).err().unwrap();
    assert!(error.contains("its packets have no kinds; name a `port`"), "{error}");
}
