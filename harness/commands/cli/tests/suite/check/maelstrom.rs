//! Tests of the workloads of Maelstrom, by its names.

use super::*;

/// A table in which operations run one after another: the process, the type of the completion, the operation and both values.
fn table(operations: &[(u8, &str, &str, &str, &str)]) -> String {
    let rows = |(process, kind, f, argument, result): &(u8, &str, &str, &str, &str)| {
        format!("{process}\t:invoke\t:{f}\t{argument}\n{process}\t:{kind}\t:{f}\t{result}\n")
    };
    operations.iter().map(rows).collect()
}

#[test]
fn each_workload_has_a_model() {
    let cases = [
        (
            "echo",
            ("echo", "\"a\"", "{:echo \"a\", :type \"echo_ok\"}"),
            ("echo", "\"b\""),
            "{:echo \"b\"}",
            "{:echo \"a\"}",
        ),
        ("broadcast", ("broadcast", "1", "1"), ("read", "nil"), "[1]", "[1 2]"),
        ("g-set", ("add", "1", "1"), ("read", "nil"), "(1)", "[1 1]"),
        ("g-counter", ("add", "3", "3"), ("read", "nil"), "3", "0"),
        ("pn-counter", ("add", "-3", "-3"), ("read", "nil"), "-3", "3"),
        ("lin-kv", ("write", "[0 3]", "[0 3]"), ("read", "[1 nil]"), "[1 nil]", "[1 3]"),
        ("unique-ids", ("generate", "nil", "[\"n1\" 1]"), ("generate", "nil"), "[\"n2\" 1]", "[\"n1\" 1]"),
        (
            "txn-list-append",
            ("txn", "[[:append 9 1]]", "[[:append 9 1]]"),
            ("txn", "[[:r 9 nil]]"),
            "[[:r 9 [1]]]",
            "[[:r 9 nil]]",
        ),
        (
            "txn-rw-register",
            ("txn", "[[:w 9 1]]", "[[:w 9 1]]"),
            ("txn", "[[:r 9 nil]]"),
            "[[:r 9 1]]",
            "[[:r 9 2]]",
        ),
    ];
    for (workload, (f, argument, result), (last, its_argument), right, wrong) in cases {
        for (its_result, expected) in [(right, OK), (wrong, VIOLATED)] {
            let history = table(&[(0, "ok", f, argument, result), (1, "ok", last, its_argument, its_result)]);
            assert_result(&history, &format!("-m {workload}"), expected, "");
        }
    }
}

#[test]
fn only_final_reads_of_an_eventual_counter_count() {
    let adds = [
        (0, "ok", "add", "1", "1"),
        (1, "info", "add", "10", "10"),
        (2, "info", "add", "-4", "-4"),
        (0, "fail", "add", "2", "2"),
    ];
    let with =
        |read: &str| table(&adds) + &table(&[(0, "ok", "read", "nil", "0"), (0, "ok", "read", "nil", read)]);
    for sum in -4..13 {
        assert_result(
            &with(&sum.to_string()),
            "-m pn-counter",
            if [1, 11, -3, 7].contains(&sum) { OK } else { VIOLATED },
            "",
        );
    }
    assert_result(&table(&adds), "-m pn-counter", UNKNOWN, "no process ended with a read");
}

#[test]
fn anomalies_of_logs_are_found() {
    let send = |process, message: u8, offset: u8| {
        let (argument, result) =
            (format!("[[:send \"k\" {message}]]"), format!("[[:send \"k\" [{offset} {message}]]]"));
        table(&[(process, "ok", "send", &argument, &result)])
    };
    let poll = |process, entries: &str| {
        table(&[(process, "ok", "poll", "[[:poll]]", &format!("[[:poll {{\"k\" [{entries}]}}]]"))])
    };
    let unsent = |kind| table(&[(3, kind, "send", "[[:send \"k\" 4]]", "[[:send \"k\" 4]]")]);
    let (assign, timeout) = (
        table(&[(1, "ok", "assign", "[\"k\"]", "[\"k\"]")]),
        table(&[(2, "info", "poll", "[[:poll]]", "nil")]),
    );
    let all = "[0 1] [5 2] [6 3]";
    for (rest, expected, words) in [
        (poll(1, "[0 1]") + &poll(1, "") + &poll(1, "[5 2]"), OK, ""),
        (poll(1, all) + &assign + &poll(1, "[5 2]"), OK, ""),
        (unsent("info") + &poll(1, all) + &poll(1, "[9 4]"), OK, ""),
        (unsent("fail") + &poll(1, all) + &poll(1, "[9 4]"), VIOLATED, "whose send failed"),
        (send(4, 4, 6) + &poll(1, all), VIOLATED, "offset 6 has two messages"),
        (poll(1, all) + &poll(1, "[7 3]"), VIOLATED, "two offsets"),
        (poll(1, all) + &poll(1, "[6 3]"), VIOLATED, "polled offset 6 after offset 6"),
        (send(0, 4, 2) + &poll(1, "[0 1]"), VIOLATED, "sent to offset 2 after offset 6"),
        (poll(2, all) + &poll(1, "[0 1]") + &poll(1, "[6 3]"), VIOLATED, "skipped offset 5"),
        (poll(1, "[5 2]"), VIOLATED, "1 at offset 0 was lost"),
        (timeout + &poll(1, "[5 2]"), UNKNOWN, "never polled"),
        (poll(1, ""), UNKNOWN, "no poll returned"),
    ] {
        assert_result(
            &(send(0, 1, 0) + &send(0, 2, 5) + &send(0, 3, 6) + &rest),
            "-m kafka",
            expected,
            words,
        );
    }
}
