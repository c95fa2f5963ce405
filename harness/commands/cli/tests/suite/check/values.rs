//! Tests of keys, nil, initial values and equality, in every model that has them.

use super::*;

type Operations = &'static [(&'static str, &'static str, &'static str)];

/// Models without keys of their own, each with a history that is valid alone but not twice in a row on one object.
const KEYLESS: [(&str, Operations); 12] = [
    ("queue", &[("enqueue", "1", "1"), ("enqueue", "2", "2"), ("dequeue", "nil", "1")]),
    ("set", &[("add", "N", "N"), ("read", "nil", "[N]")]),
    ("set-full", &[("add", "N", "N"), ("read", "nil", "[N]")]),
    ("linearizable-set", &[("add", "N", "N"), ("read", "nil", "[N]")]),
    ("counter", &[("add", "1", "1"), ("read", "nil", "1")]),
    ("linearizable-counter", &[("add", "1", "1"), ("read", "nil", "1")]),
    ("eventual-counter", &[("add", "1", "1"), ("read", "nil", "1")]),
    ("bank", &[("read", "nil", "{0 N}"), ("read", "nil", "{0 N}")]),
    ("unique-ids", &[("generate", "nil", "1")]),
    ("monotonic", &[("next", "nil", "1")]),
    ("list-append", &[("txn", "[[:r 1 nil] [:append 1 N]]", "[[:r 1 nil] [:append 1 N]]")]),
    ("rw-register", &[("txn", "[[:r 1 nil] [:w 1 N]]", "[[:r 1 nil] [:w 1 N]]")]),
];

#[test]
fn each_key_is_an_object_of_its_own() {
    for (model, operations) in KEYLESS {
        let copy = |number: &str, key: &str| {
            edn(operations).replace('N', number).replace(":f ", &format!(":key {key} :f "))
        };
        assert_result(
            &(copy("5", ":a") + &copy("6", ":b")),
            &format!("-m {model}"),
            OK,
            "each of the 2 keys",
        );
        assert_result(
            &(copy("5", ":a") + &copy("6", ":a") + &copy("7", ":b")),
            &format!("-m {model}"),
            VIOLATED,
            "key :a",
        );
        let mixed = copy("5", ":a") + &copy("6", ":b") + &copy("7", "nil");
        assert_result(&mixed, &format!("-m {model}"), None, "an operation without a key");
        let other = copy("5", ":a").replace(":ok :key :a", ":ok :key :b");
        assert_result(&other, &format!("-m {model}"), None, "the key of the invocation");
    }
}

#[test]
fn keys_may_be_in_the_values() {
    let sets = edn(&[
        ("add", "[:a 1]", "[:a 1]"),
        ("add", "[:b 2]", "[:b 2]"),
        ("read", "[:a nil]", "[:a #{1}]"),
        ("read", "[:b nil]", "[:b [2]]"),
    ]);
    assert_result(&sets, "-m set", OK, "each of the 2 keys");
    let unclear =
        edn(&[("write", "[:a 1]", "[:a 1]"), ("write", "[:b 2]", "[:b 2]"), ("read", "[:a 1]", "[:a 1]")]);
    assert_result(&unclear, "-m kv", VIOLATED, "add --independent");
    assert_result(&unclear, "-m kv --independent", OK, "");
    assert_result(&edn(&[("write", "[1 2]", "[1 2]"), ("read", "nil", "[1 2]")]), "-m kv", OK, "");
}

#[test]
fn equal_values_are_equal_in_every_model() {
    let equal = [
        ("{:a 1 :b #{2 3}}", "{:b #{3 2.0} :a 1N}"),
        ("1.50", "15e-1"),
        ("#{[1] {:x 1 :y 2}}", "#{{:y 2 :x 1} (1)}"),
    ];
    let different = [("[1 2]", "[2 1]"), ("9007199254740993", "9007199254740992.0"), ("1", "\"1\"")];
    for (pairs, expected) in [(equal, OK), (different, VIOLATED)] {
        for (one, other) in pairs {
            let (list, write, read) =
                (format!("[{other}]"), format!("[[:w :k {one}]]"), format!("[[:r :k {other}]]"));
            assert_result(&edn(&[("write", one, one), ("read", "nil", other)]), "-m kv", expected, "");
            assert_result(&edn(&[("add", one, one), ("read", "nil", &list)]), "-m set-full", expected, "");
            assert_result(&edn(&[("enqueue", one, one), ("dequeue", "nil", other)]), "-m bag", expected, "");
            assert_result(
                &edn(&[("txn", &write, &write), ("txn", "[[:r :k]]", &read)]),
                "-m rw-register",
                expected,
                "",
            );
        }
    }
    assert_result(&edn(&[("add", "2.0", "2.0"), ("read", "nil", "2e0")]), "-m counter", OK, "");
}

#[test]
fn numbers_grow_by_their_values() {
    let numbers = |values: [&str; 3]| edn(&values.map(|value| ("next", "nil", value)));
    assert_result(&numbers(["-1.5", "-1.25", "3"]), "-m monotonic", OK, "");
    assert_result(&numbers(["1.25", "1.5", "1.3"]), "-m monotonic", VIOLATED, "got 1.3 after c1 had got 1.5");
    assert_result(
        &numbers(["1", "18000000000000000001", "18000000000000000000"]),
        "-m monotonic",
        VIOLATED,
        "",
    );
    assert_result(&numbers(["1", "\"b\"", "\"a\""]), "-m monotonic", UNKNOWN, "is not a number");
}

#[test]
fn objects_may_have_an_initial_value() {
    let cases: [(&str, &str, Operations); 9] = [
        ("kv", "{\"a\":1.0}", &[("cas", "[{\"a\" 1} 2]", "nil")]),
        ("append-kv", "x", &[("append", "\"y\"", "nil"), ("get", "nil", "\"xy\"")]),
        ("rw-register", "0", &[("txn", "[[:r 1 nil] [:w 1 5]]", "[[:r 1 0] [:w 1 5]]")]),
        ("set-full", "[1,2]", &[("read", "nil", "[2 1]")]),
        ("queue", "[1,2]", &[("dequeue", "nil", "1")]),
        ("total-queue", "[1]", &[("drain", "nil", "[1]")]),
        ("counter", "-1_000", &[("increment", "nil", "nil"), ("read", "nil", "-999")]),
        ("linearizable-counter", "5", &[("read", "nil", "5")]),
        ("sequential", "0", &[("read", "nil", "0")]),
    ];
    for (model, initial, operations) in cases {
        assert_result(&edn(operations), &format!("-m {model} --initial {initial}"), OK, "");
        assert_result(&edn(operations), &format!("-m {model}"), VIOLATED, "");
    }
    assert_result(
        &edn(&[("read", "nil", "nil")]),
        "-m kv --initial 0",
        VIOLATED,
        "stand for the initial value",
    );
    assert_result(&edn(&[("read", "nil", "1")]), "-m counter --initial x", None, "a whole number");
}

/// One client replaces the initial value, and then reads.
#[test]
fn judges_of_unique_values_know_the_initial_value() {
    for model in ["causal", "sessions", "staleness --versions 0"] {
        for initial in ["nil", "0"] {
            let cas = format!("[{initial} 7]");
            let history =
                |read| edn(&[("cas", &cas, &cas), ("read", "nil", read)]).replace(":process 1", ":process 0");
            let arguments = format!("-m {model} --initial {initial}");
            assert_result(&history("7"), &arguments, OK, "");
            assert_result(&history(initial), &arguments, VIOLATED, "");
            assert_result(
                &edn(&[("write", initial, initial)]),
                &arguments,
                UNKNOWN,
                "does not identify its write",
            );
        }
    }
}

#[test]
fn no_field_is_dropped_in_silence() {
    let write = edn(&[("write", "1", "1")]);
    assert_result(
        &write.replace(":f ", ":token 3 :node 2 :f "),
        "-m kv",
        OK,
        "ignored fields of events: node, token",
    );
    assert_result(
        &write.replace(":ok ", ":ok :error :late "),
        "-m kv",
        OK,
        "errors of events whose type is invoke or ok",
    );
    assert_result(&edn(&[("write", "1", "2")]), "-m kv", OK, "results that differ");
    assert_result(&edn(&[("read", ":x", "nil")]), "-m kv", OK, "arguments of operations that take none");
    assert_result(&edn(&[("write", "nil", "2")]), "-m kv", None, "nil, which the invocation writes");
    assert_result(&edn(&[("enqueue", "1", "false")]), "-m queue", None, "found `false`");
    assert_result(
        &(write.replace(":f ", ":key 1 :f ") + &write),
        "-m kv",
        OK,
        "without a key belong to key 0",
    );
    assert_result(
        &edn(&[("add", "1", "1"), ("remove", "1", "1"), ("read", "nil", "[]")]),
        "-m set",
        UNKNOWN,
        "only grow",
    );
}

#[test]
fn a_value_that_is_seen_before_it_is_written_suggests_an_initial_value() {
    let hint = "add --initial 0";
    let concurrent = "0 :invoke :write 1\n1 :invoke :read nil\n1 :ok :read 0\n0 :ok :write 1\n";
    let swapped = "0 :invoke :cas [0 1]\n0 :ok :cas [0 1]\n1 :invoke :read nil\n1 :ok :read 1\n";
    let late = "0 :invoke :write 1\n0 :ok :write 1\n1 :invoke :read nil\n1 :ok :read 0\n";
    for history in [concurrent, swapped] {
        assert_result(history, "-m kv", VIOLATED, hint);
        assert_result(history, "-m kv --initial 0", OK, "");
    }
    assert_result(late, "-m sequential", VIOLATED, hint);
    assert_result(late, "-m causal", UNKNOWN, hint);
    // No initial value makes this one linearizable.
    assert!(!check("late.txt", late, &["-m", "kv"]).unwrap().1.contains("--initial"));
}
