//! Tests of logs, records, times and the order of events.

use super::*;

/// A history with a stale read, or with a fresh one. Each event follows a prefix.
fn table(prefix: &str, read: u64) -> String {
    let rows = [
        "0\t:invoke\t:write\t1",
        "0\t:ok\t:write\t1",
        ":nemesis\t:info\t:start\t[:isolated {\"n1\" #{",
        "0\t:invoke\t:cas\t[1 3]",
        "0\t:fail\t:cas\t[1 3]\tno leader) \"",
        "2\t:invoke\t:write\t4",
        "2\t:info\t:write\t4\tindeterminate: closed\n\tat jepsen.util$retry.invoke(util.clj:40)",
        "0\t:invoke\t:write\t2",
        "0\t:ok\t:write\t2",
        "1\t:invoke\t:read\tnil",
        &format!("1\t:ok\t:read\t{read}"),
    ];
    rows.map(|row| format!("{prefix}{row}\n")).concat()
}

#[test]
fn every_layout_of_jepsen_gives_the_same_verdict() {
    for prefix in [
        "",
        "INFO  jepsen.util - ",
        "INFO [2026-03-02 09:15:04,120] jepsen worker 0 - jepsen.util ",
        "control | \u{1b}[32mINFO\u{1b}[0m [2026-03-02 09:15:04,120] jepsen worker 0 - jepsen.print ",
        "2026-03-02 09:15:04,120{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ",
        "[main] INFO jepsen.print - ",
        "2026-03-02 09:15:04,120{GMT}\tINFO\t[jepsen worker 0] jepsen.util: [ 1350999542 ] ",
        "INFO  jepsen.util - [1.35 s] [n1]\t",
    ] {
        let counts =
            "5 operations: 3 ok, 1 failed, 1 of unknown outcome; 1 events of the nemesis ignored; 1 lines";
        assert_result(&table(prefix, 2), "-m kv", OK, counts);
        assert_result(&table(prefix, 1), "-m kv", VIOLATED, counts);
        assert_result(&table(prefix, 1).replace('\n', "\r"), "-m kv", VIOLATED, counts);
        assert_result(&format!("\u{feff}{}", table(prefix, 2).replace('\n', "\r\n")), "-m kv", OK, counts);
    }
    let json =
        |row: &str| format!("{}\n", serde_json::json!({ "logger_name": "jepsen.util", "message": row }));
    assert_result(&table("", 1).lines().map(json).collect::<String>(), "-m kv", VIOLATED, "5 operations");
}

#[test]
fn a_log_has_one_history() {
    let log = table("INFO  jepsen.util - ", 2);
    assert_result(
        &format!("{log}INFO  jepsen.core - Analysis:\n{}", table("", 1)),
        "-m kv",
        OK,
        "5 operations",
    );
    let twice = format!("{log}INFO  jepsen.util - Relative time begins now\n{log}");
    assert_result(&twice, "-m kv", None, "line 13, column 1: found the beginning of a second test");
    assert_result(&table("", 2).replace("1\t:ok", "1\t:okay"), "-m kv", None, "found `:okay`");
    assert_result(&format!("// exported{STALE}"), "-m kv", None, "must not precede the map in line 2");
}

#[test]
fn the_dates_of_a_log_are_its_times() {
    let log = table("INFO [2026-03-02 23:59:59,500] w - jepsen.util ", 1);
    let log = log.replace("02 23:59:59,500] w - jepsen.util 1", "03 00:00:01,000] w - jepsen.util 1");
    assert_result(&log, "-m staleness --within 1.5s", OK, "");
    assert_result(&log, "-m staleness --within 1499ms", VIOLATED, "overwritten 1.5s before");
}

#[test]
fn records_are_ordered_by_their_times() {
    for record in [
        r#"{"client_id": "p{P}", "op": "{F}", "input": {IN}, "output": {OUT}, "call": {A}, "return": {B}}"#,
        r#"{"ClientId": {P}, "Input": {"Op": "{F}", "Value": {IN}}, "Call": {A}, "Output": {"Value": {OUT}}, "Return": {B}}"#,
        r#"{"type": "{F}", "value": {OUT}, "result": "ok", "start_ms": {A}, "end_ms": {B}}"#,
        r#"{:process {P} :type :ok :f :{F} :value {OUT} :start-time 1790000000.{A} :end-time 1790000000.{B}}"#,
        r#"{"f": "{F}", "value": {OUT}, "start": "2026-03-02T10:00:{A}+01:00", "end": "2026-03-02T09:00:{B}Z"}"#,
    ] {
        let line = |values: [&str; 6]| {
            let names = ["{P}", "{F}", "{IN}", "{OUT}", "{A}", "{B}"];
            names
                .iter()
                .zip(values)
                .fold(format!("{record}\n"), |line, (name, value)| line.replace(name, value))
        };
        let writes = line(["0", "put", "2", "2", "30", "40"]) + &line(["0", "put", "1", "1", "10", "20"]);
        assert_result(&(line(["1", "get", "null", "1", "40", "50"]) + &writes), "-m kv", OK, "3 ok");
        assert_result(&(line(["1", "get", "null", "1", "41", "50"]) + &writes), "-m kv", VIOLATED, "3 ok");
    }
}

#[test]
fn unclear_records_are_named() {
    let read = r#"{"process": 1, "f": "read", "output": 1, "call": 8, "return": 9}"#;
    let with = |fields: &str| {
        format!("{{\"process\": 0, \"f\": \"write\", \"value\": 1, \"call\": 2{fields}}}\n{read}")
    };
    assert_result(&with(""), "-m kv", OK, "1 of unknown outcome");
    assert_result(&with(r#", "return": 3, "error": "timeout""#), "-m kv", OK, "with an error but no type");
    assert_result(&with(r#", "return": 3, "status": "fail""#), "-m kv", VIOLATED, "1 failed");
    assert_result(&with(r#", "return": 3, "ok": false"#), "-m kv", None, "or info if it may have happened");
    assert_result(&with(r#", "return": 3, "output": false"#), "-m kv", None, "found `false`");
    assert_result(&with(r#", "return": 1"#), "-m kv", None, "ends before it begins");
    assert_result(&with(r#", "return": 9"#).replace("s\": 1", "s\": 0"), "-m kv", None, "overlap");
    assert_result(&read.replace("\"process\": 1, ", ""), "-m sequential", None, "have no `process`");
    assert_result(&with("").replace("\"process\": 0, ", ""), "-m kv", None, "a process in all operations");
}

fn event(process: u8, kind: &str, f: &str, value: &str, time: u64) -> String {
    format!("{{:process {process} :type :{kind} :f :{f} :value {value} :time {time}}}\n")
}

/// By the file, the read begins after the write. By the times, it ends before it.
#[test]
fn a_verdict_that_depends_on_the_order_is_unknown() {
    let history = |value: &str| {
        [
            event(1, "invoke", "read", "nil", 1),
            event(0, "invoke", "write", "1", 50),
            event(1, "ok", "read", "nil", 2),
            event(0, "ok", "write", "1", 60),
            event(1, "invoke", "read", "nil", 3),
            event(1, "ok", "read", value, 4),
        ]
        .concat()
    };
    assert_result(
        &history("1"),
        "-m kv",
        UNKNOWN,
        "valid with --order file, and violated with --order times",
    );
    assert_result(&history("1"), "-m kv --order file", OK, "");
    assert_result(&history("1"), "-m kv --order times", VIOLATED, "");
    assert_result(
        &history("nil"),
        "-m kv",
        UNKNOWN,
        "violated with --order file, and valid with --order times",
    );
    assert_result(&history("7"), "-m kv", VIOLATED, "the order of the file counts");
}

#[test]
fn indexes_order_joined_logs_without_times() {
    let history = "{:index 2 :process 1 :type :invoke :f :read} {:index 3 :process 1 :type :ok :value 5}
                   {:index 0 :process 0 :type :invoke :f :write :value 5} {:index 1 :process 0 :type :ok}";
    assert_result(history, "-m kv", OK, "their order counts");
    assert_result(&history.replace("index 1", "index 2"), "-m kv", None, "an index above 3");
}

#[test]
fn checks_of_time_know_the_unit() {
    let history = |start: u64, second: u64| {
        let events = [
            ("invoke", "write", "1", 0),
            ("ok", "write", "1", 1),
            ("invoke", "read", "nil", 2_000),
            ("ok", "read", "nil", 2_001),
        ];
        events.map(|(kind, f, value, time)| event(0, kind, f, value, (start + time) * second)).concat()
    };
    let micros = history(1_790_000_000, 1_000_000);
    assert_result(&micros, "-m staleness --within 5s", UNKNOWN, "add --time-unit us");
    assert_result(&micros, "-m staleness --within 5s --time-unit us", VIOLATED, "1999s");
    assert_result(&micros.replace(":time", ":time-us"), "-m staleness --within 1h", OK, "");
    assert_result(&micros, "-m durability --after 30m --time-unit us", VIOLATED, "was lost");
    assert_result(&micros, "-m kv --time-unit s", None, "more than 584 years");
    assert_result(&history(1, 1_000_000_000), "-m staleness --within 1999s", OK, "times are nanoseconds");
    assert_result(&history(0, 1).replace('}', ".5}"), "-m staleness --within 5s", None, "add --time-unit");
    assert_result(
        &micros.replacen(":time", ":when", 1),
        "-m durability --after 5s",
        None,
        "some events have no time",
    );
}

#[test]
fn convergence_needs_no_times() {
    assert_result(
        &edn(&[("read", "nil", "nil"), ("write", "1", "1"), ("read", "nil", "1")]),
        "-m convergence",
        OK,
        "",
    );
    assert_result(
        &edn(&[("write", "1", "1"), ("read", "nil", "nil"), ("read", "nil", "1")]),
        "-m convergence",
        VIOLATED,
        "differ",
    );
}

#[test]
fn completions_alone_show_anomalies_but_no_real_time() {
    let txn = |process: u8, steps: &str| format!("{{:process {process} :type :ok :value [{steps}]}}\n");
    let late = txn(0, "[:r :x [1]]")
        + &txn(0, "[:r :y nil]")
        + &txn(1, "[:append :z 1]")
        + &txn(1, "[:append :x 1]");
    assert_result(&late, "-m list-append --level strong-session-serializable", OK, "anomalies none");
    let skew = txn(0, "[:r :x nil] [:append :y 1]") + &txn(1, "[:r :y nil] [:append :x 1]");
    assert_result(&skew, "-m list-append --level serializable", VIOLATED, "G2-item");
    assert_result(&skew, "-m list-append --level strong-read-committed", None, "needs real time");
}

/// Both processes begin their second transaction when the first one ends, and one of them misses its own append.
#[test]
fn equal_times_do_not_affect_checks_without_real_time() {
    let txn = |process: u8, step: &str, call: u8| {
        format!("{{:process {process} :value [{step}] :call {call} :return {}}}\n", call + 1)
    };
    let history = txn(0, "[:append :x 1]", 0)
        + &txn(0, "[:r :x nil]", 1)
        + &txn(1, "[:r :y nil]", 0)
        + &txn(1, "[:r :y nil]", 1);
    assert_result(&history, "-m list-append --level strong-session-serializable", VIOLATED, "");
}
