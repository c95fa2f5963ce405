//! The clients for HTTP and Redis, against small servers.

use stormglass_core::trace::Kind;
use stormglass_explore::Report;

use crate::support::{log, python_server, records, run, violated};

pub(crate) const REST: &str = r#"
    workload.kv = { keys = 6, rate = 30 }
    [client]
    protocol = "http"
    read.request = "GET /{key}"
    write = { request = "PUT /{key}", body = "{value}" }
    cas = { request = "PUT /{key}?was={expect}", body = "{value}" }
"#;

fn http(nodes: u32, style: &str, more: &str) -> Report {
    run(&format!("{}{REST}{more}", python_server("http_server.py", nodes, &format!("'10.0.0.1', '{style}'"))))
}

fn redis(client: &str) -> Report {
    let server = python_server("redis_server.py", 2, "'n2'");
    run(&format!("{server}workload.kv = {{ keys = 6, rate = 30 }}\n[client]\nprotocol = 'redis'\n{client}"))
}

#[track_caller]
pub(crate) fn assert_all_ok(report: &Report) {
    assert!(report.verdict.is_ok(), "{}\n{:#?}", report.verdict, log(report));
    assert_eq!(report.succeeded, report.invoked, "{:#?}", records(report, Kind::Complete));
    let completed = records(report, Kind::Complete).concat();
    assert!(["→ swapped", "→ not swapped", "→ nothing"].iter().all(|result| completed.contains(result)));
}

/// Whether there are writes, and the line of each contains all these words.
fn all_writes(report: &Report, words: &[&str]) -> bool {
    let writes: Vec<String> =
        records(report, Kind::Complete).into_iter().filter(|it| it.contains("write")).collect();
    !writes.is_empty() && writes.iter().all(|write| words.iter().all(|word| write.contains(word)))
}

#[test]
fn redirects_are_followed_once() {
    let report = http(2, "rest", "");
    assert_all_ok(&report);
    assert!(log(&report).len() < report.invoked / 4, "{:?}", log(&report));
}

#[test]
fn connections_are_kept_unless_the_scenario_says_otherwise() {
    let [kept, closed] = ["", "keep-alive = false"].map(|setting| http(1, "rest", setting));
    assert!(log(&kept).len() < kept.invoked / 4);
    assert_eq!(log(&closed).len(), closed.invoked);
}

#[test]
fn a_slow_first_start_is_no_failure_to_recover() {
    let server = python_server("http_server.py", 1, "'10.0.0.1', 'rest'")
        .replace("command = [", "command = ['sh', '-c', 'sleep 20; exec \"$@\"', 'sh', ");
    let scenario = format!("{server}{REST}wait = '30s'\n[params]\nrecovers-within = '5s'");
    let report = run(&format!("phases.warm-up = '30s'\n{}", scenario.replace("rate = 30", "rate = 2")));
    assert!(report.verdict.is_ok() && report.succeeded > 20, "{}", report.verdict);
}

#[test]
fn values_can_be_in_json_and_base64() {
    let client = r#"
        workload.kv = { keys = 6, rate = 30 }
        [client]
        protocol = "http"
        read = { request = "POST /range", body = '{"key":"{key.base64}"}', value = "/kvs/0/value", base64 = true }
        write = { request = "POST /put", body = '{"key":"{key.base64}","value":"{value.base64}"}' }
        [client.cas]
        request = "POST /txn"
        body = '{"key":"{key.base64}","value":"{value.base64}","expect":"{expect.base64}"}'
        answers = [{ status = 200, body = '"succeeded":true', means = "ok" }, { status = 200, means = "mismatch" }]
    "#;
    assert_all_ok(&run(&(python_server("http_server.py", 1, "'10.0.0.1', 'json'") + client)));
}

#[test]
fn a_refused_operation_is_tried_on_the_next_node() {
    let rule = "answers = [{ status = 503, means = 'fail' }]\nchoose = 'random'\n";
    assert_all_ok(&http(2, "refuse", rule));
    let once = http(2, "refuse", &format!("{rule}retry = false"));
    assert!(once.verdict.check() == "recovers" && once.succeeded < once.invoked * 3 / 4, "{}", once.verdict);
}

#[test]
fn a_write_without_a_clear_answer_has_an_unknown_outcome() {
    for (style, reason) in [("error", "answered 500 oops"), ("silent", "did not answer in time")] {
        let report = http(1, style, "timeout = '200ms'");
        assert!(all_writes(&report, &["info", reason]), "{:#?}", records(&report, Kind::Complete));
        assert!(!violated(&report).contains(&"linearizable"));
    }
}

#[test]
fn a_write_that_was_never_sent_fails() {
    let report = http(1, "rest", "port = 81\ntimeout = '200ms'");
    assert!(
        all_writes(&report, &["fail", "10.0.0.1:81: connection refused"]),
        "{:#?}",
        records(&report, Kind::Complete)
    );
}

#[test]
fn clients_wait_until_the_nodes_are_ready() {
    let [waiting, eager] = ["", "wait = '0s'"].map(|wait| http(1, "late", &format!("retry = false\n{wait}")));
    assert_eq!(waiting.succeeded, waiting.invoked);
    assert!(eager.succeeded < eager.invoked * 3 / 4);
}

#[test]
fn a_value_that_is_not_a_number_is_a_violation() {
    let report = http(1, "garbage", "");
    assert_eq!(report.verdict.check(), "readable-answers");
    assert!(report.verdict.violation().unwrap().evidence[0].contains("garbage"));
}

#[test]
fn sentinels_name_the_primary() {
    assert_all_ok(&redis("port = 6379\nsentinel.master = 'main'"));
    assert!(all_writes(&redis("port = 6379\nsentinel.master = 'other'"), &["fail"]));
}

#[test]
fn without_sentinels_a_replica_refuses_writes_and_serves_stale_reads() {
    let report = redis("choose = 'random'");
    assert_eq!((report.succeeded, violated(&report)), (report.invoked, vec!["linearizable"]));
}

#[test]
fn a_run_is_undecided_if_slow_clients_leave_keys_unread() {
    let server = python_server("http_server.py", 1, "'10.0.0.1', 'rest'");
    let slow = "cluster.clients = 1\nnetwork.link.latency = { uniform = { min = '9ms', max = '10ms' } }\n";
    let verdict =
        run(&format!("{server}{slow}{}", REST.replace("keys = 6", "keys = 90"))).verdict.to_string();
    assert!(
        verdict.contains("final-reads: no read of the last phase") && verdict.contains("phases.finish"),
        "{verdict}"
    );
}
