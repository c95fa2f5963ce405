//! Tests of the options of `check`.

use super::*;

#[test]
fn options_change_the_verdict() {
    let owing = edn(&[("read", "nil", "{0 -5, 1 15}"), ("read", "nil", "{0 0, 1 10}")]);
    assert_eq!(check("owing.edn", &owing, &["--model", "bank"]).unwrap().0, ExitStatus::Violated);
    assert_eq!(
        check("owing.edn", &owing, &["--model", "bank", "--allow-negative"]).unwrap().0,
        ExitStatus::Ok
    );
    let total = ["--model", "bank", "--allow-negative", "--total", "11"];
    assert_eq!(check("owing.edn", &owing, &total).unwrap().0, ExitStatus::Violated);
    let counted = edn(&[("read", "nil", "5")]);
    assert_eq!(check("counted.edn", &counted, &["--model", "counter"]).unwrap().0, ExitStatus::Violated);
    assert_eq!(
        check("counted.edn", &counted, &["--model", "counter", "--initial", "5"]).unwrap().0,
        ExitStatus::Ok
    );
    let keys = edn(&[("write", "[:a 1]", "[:a 1]"), ("read", "[:b nil]", "[:b nil]")]);
    assert_eq!(check("keys.edn", &keys, &["--model", "kv", "--independent"]).unwrap().0, ExitStatus::Ok);
    let skew = "{:process 0 :type :invoke :value [[:r 1 nil] [:append 2 1]]}\n\
                {:process 1 :type :invoke :value [[:r 2 nil] [:append 1 1]]}\n\
                {:process 0 :type :ok :value [[:r 1 nil] [:append 2 1]]}\n\
                {:process 1 :type :ok :value [[:r 2 nil] [:append 1 1]]}\n";
    let (status, page) =
        check("skew.edn", skew, &["--model", "list-append", "--level", "serializable"]).unwrap();
    assert_eq!(status, ExitStatus::Violated);
    assert!(page.contains("G2-item"), "{page}");
    let snapshot = ["--model", "list-append", "--level", "snapshot-isolation"];
    assert_eq!(check("skew.edn", skew, &snapshot).unwrap().0, ExitStatus::Ok);
}

#[test]
fn options_limit_how_old_the_result_of_a_read_may_be() {
    // The value 2 replaces 1. A read returns 1 when 2 has been there for 9 ms.
    let old = STALE.replace("4000000", "12000000").replace("5000000", "13000000");
    let status = |arguments: &[&str]| check("behind.jsonl", &old, arguments).unwrap().0;
    for (bound, expected) in [
        (["--within", "9ms"], ExitStatus::Ok),
        (["--within", "8.9ms"], ExitStatus::Violated),
        (["--versions", "1"], ExitStatus::Ok),
        (["--versions", "0"], ExitStatus::Violated),
    ] {
        assert_eq!(status(&["--model", "staleness", bound[0], bound[1]]), expected, "{bound:?}");
    }
    assert_eq!(status(&["--model", "durability", "--after", "4ms"]), ExitStatus::Violated);
    assert_eq!(status(&["--model", "durability", "--after", "14ms"]), ExitStatus::Undecided);
    assert_eq!(status(&["--model", "convergence"]), ExitStatus::Ok);
    let fresh = "{\"process\": 2, \"type\": \"invoke\", \"f\": \"read\", \"key\": \"x\", \"time\": 14000000}\n\
                 {\"process\": 2, \"type\": \"ok\", \"f\": \"read\", \"value\": 2, \"time\": 15000000}\n";
    let both = format!("{old}{fresh}");
    let converges = |arguments: &[&str]| check("both.jsonl", &both, arguments).unwrap().0;
    assert_eq!(converges(&["--model", "convergence"]), ExitStatus::Violated);
    assert_eq!(converges(&["--model", "convergence", "--after", "14ms"]), ExitStatus::Ok);
}

/// A model without an option that it needs is rejected, too.
#[test]
fn options_that_the_model_would_ignore_are_rejected() {
    let error = |arguments: &[&str]| check("stale-3.jsonl", STALE, arguments).unwrap_err();
    assert_eq!(
        error(&["--model", "kv", "--total", "10"]),
        "`--total` has no effect on --model kv; it works with bank"
    );
    assert!(
        error(&["--model", "bank", "--level", "serializable"])
            .contains("works with list-append, rw-register")
    );
    assert!(error(&["--model", "causal", "--memory", "1"]).contains("has no effect on --model causal"));
    assert!(error(&["--model", "staleness"]).contains("needs `--within`"));
    assert!(error(&["--model", "durability"]).contains("needs `--after`"));
}

#[test]
fn a_value_without_a_write_is_an_anomaly_or_from_outside() {
    let read = edn(&[("txn", "[[:r 1 nil]]", "[[:r 1 7]]")]);
    let model = ["--model", "rw-register"];
    assert_eq!(check("unwritten.edn", &read, &model).unwrap().0, ExitStatus::Violated);
    let outside = ["--model", "rw-register", "--unwritten", "is-from-outside"];
    assert_eq!(check("unwritten.edn", &read, &outside).unwrap().0, ExitStatus::Ok);
}
