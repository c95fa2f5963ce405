//! Every error in a file has a position, what was found and what was expected. No input causes a panic.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};
use stormglass_formats::Format;
use stormglass_formats::vocabulary::{
    AppendKv, Bank, Counter, FailedCas, Keys, Kv, ListTxns, Lock, Numbers, Queue, RegisterTxns, Set,
};

fn parse_error(format: Format, text: &str) -> String {
    format.read(text.as_bytes(), Kv::default()).expect_err(text).to_string()
}

const ASK: &str = "{:process 0 :type :invoke :f :read}\n";

/// Errors between events.
#[test]
fn contradicting_events_are_rejected() {
    let cases = [
        (
            "{:process 1 :type :ok :f :read :value 3}",
            "line 1, column 1: found a completion by process 1; expected an invocation by it first",
        ),
        (
            &format!("{ASK}\n  {ASK}"),
            "line 3, column 3: found a second invocation by process 0; expected the completion of its operation \
             invoked at line 1, column 1",
        ),
        (
            &format!("{ASK}{{:process 0 :type :ok :f :write}}"),
            "line 2, column 1: found the completion of `write`; expected that of `read`, which process 0 invoked at \
             line 1, column 1",
        ),
        (
            "{:process 0 :type :invoke :f :read :index 9}\n{:process 0 :type :ok :f :read :value 1 :index 9}",
            "line 2, column 1: found index 9; expected an index above 9, which is at line 1, column 1",
        ),
        ("", "line 1, column 1: found no events; expected events of clients"),
        (
            "{:process :nemesis :type :info}",
            "line 1, column 1: found only events of the nemesis; expected events of clients",
        ),
    ];
    for (text, why) in cases {
        assert_eq!(parse_error(Format::Edn, text), why, "{text}");
    }
}

/// Errors within one event.
#[test]
fn invalid_events_are_rejected() {
    let cases = [
        (
            "{:process 0 :type :invoked :f :read}",
            "line 1, column 19: found `:invoked`; expected one of invoke, ok, fail, info",
        ),
        (
            "{:process 0 :f :read}",
            "line 1, column 1: found an event without a type; expected its type: one of invoke, ok, fail, info",
        ),
        (
            "{:process -1 :type :invoke}",
            "line 1, column 11: found `-1`; expected the number or name of a process",
        ),
        (
            "{:process 0 :type :invoke :f :pop}",
            "line 1, column 1: found the operation `pop`; expected one of read, write, cas",
        ),
        (
            "{:process 0 :type :invoke}",
            "line 1, column 1: found an event without f; expected one of read, write, cas",
        ),
        (
            "{:process 0 :type :invoke :f :cas :value 7}",
            "line 1, column 42: found `7`; expected [from to], for a cas",
        ),
        (
            "{:process 0 :type :invoke :f :write}",
            "line 1, column 1: found `nil`; expected the value to write",
        ),
        (
            "{:process 0 :process 0 :type :invoke :f :read}",
            "line 1, column 13: found `:process`; expected each field of an event once",
        ),
        (
            "[[1]]",
            "line 1, column 2: found `[1]`; expected an event: a map such as {:process 0, :type :invoke, :f :read}",
        ),
    ];
    for (text, why) in cases {
        assert_eq!(parse_error(Format::Edn, text), why, "{text}");
    }
}

/// Errors in JSON and in logs have positions too.
#[test]
fn errors_in_json_and_logs_have_positions() {
    let json = |text: &str, why: &str| assert_eq!(parse_error(Format::Json, text), why, "{text}");
    json(
        r#"{"process": 0, "typ": "invoke"}"#,
        "line 1, column 1: found an event without a type; expected its type: one of invoke, ok, fail, info",
    );
    json(
        " [1]",
        "line 1, column 3: found `1`; expected an event: a map such as {:process 0, :type :invoke, :f :read}",
    );
    json(
        "[{\"process\": 0, \"type\": \"invoke\", \"f\": \"read\"}\n",
        "line 2, column 1: found the end of the file; expected `]` for the array opened at line 1, column 1",
    );
    json(
        "{\"process\": 0, \"type\": \"invoke\", \"f\": \"read\"}\n{\"process\": 0, \"type\" \"ok\"}",
        "line 2, column 23: found invalid JSON (expected `:`); expected events as JSON objects, one after another",
    );
    json(
        "{\"process\": 0,\n  \"type\": invoke}",
        "line 2, column 11: found invalid JSON (expected value); expected events as JSON objects, one after another",
    );
    let log = |text: &str, why: &str| assert_eq!(parse_error(Format::EtcdLog, text), why, "{text}");
    log(
        "INFO  jepsen.util - 0 :invoke :read",
        "line 1, column 36: found the end of the line; expected an event: a process, a type, an operation and a value",
    );
    log(
        "INFO  jepsen.util - 0 :begin :read nil",
        "line 1, column 23: found `:begin`; expected one of invoke, ok, fail, info",
    );
    log(
        "hello",
        "line 1, column 1: found `hello`, and no event after it; expected events: maps in EDN, objects in JSON, or lines of \
         Jepsen's history.txt or jepsen.log",
    );
}

/// An endless input that counts the bytes read from it.
struct Endless<'a> {
    text: &'a [u8],
    taken: &'a std::cell::Cell<usize>,
}

impl std::io::Read for Endless<'_> {
    fn read(&mut self, bytes: &mut [u8]) -> std::io::Result<usize> {
        let taken = self.taken.get();
        self.taken.set(taken + bytes.len());
        let text = self.text.repeat(bytes.len() / self.text.len() + 2);
        bytes.copy_from_slice(&text[taken % self.text.len()..][..bytes.len()]);
        Ok(bytes.len())
    }
}

/// An endless line is rejected after a few megabytes, in every format.
#[test]
fn an_endless_value_is_rejected_and_not_read_into_memory() {
    let texts: [&[u8]; 3] = [b"x", b"\"{", b"{\"a\":1,\"b\":[2],"];
    for format in [Format::Auto, Format::Edn, Format::Json, Format::EtcdLog] {
        for text in texts {
            let taken = std::cell::Cell::new(0);
            let input = std::io::BufReader::new(Endless { text, taken: &taken });
            let error = format.read(input, Kv::default()).expect_err("it never ends").to_string();
            assert!(error.starts_with("line 1, column "), "{format} of {text:?}: {error}");
            assert!(taken.get() < 17 << 20, "{format} of {text:?}: {} bytes were read: {error}", taken.get());
        }
    }
}

/// The text of a file cannot affect the terminal that shows the error.
#[test]
fn control_characters_in_errors_are_escaped() {
    let text = "{:process 0 :type :\u{1b}invoked\u{7} :f :read}";
    let error = parse_error(Format::Edn, text);
    assert_eq!(
        error,
        "line 1, column 19: found `:\\u{1b}invoked\\u{7}`; expected one of invoke, ok, fail, info"
    );
}

/// An input that fails during reading gives an input error.
#[test]
fn input_errors_differ_from_parse_errors() {
    struct Broken;
    impl std::io::Read for Broken {
        fn read(&mut self, _: &mut [u8]) -> std::io::Result<usize> {
            Err(std::io::Error::other("the cable is gone"))
        }
    }
    let error = Format::Auto.read(std::io::BufReader::new(Broken), Kv::default()).unwrap_err();
    assert_eq!(error.to_string(), "the input cannot be read: the cable is gone");
    assert!(error.parse_error().is_none());
}

/// Reads a text with every format and vocabulary. None may panic.
fn read_all(text: &[u8]) {
    for format in [Format::Auto, Format::Edn, Format::Json, Format::EtcdLog] {
        for keys in [Keys::InEvent, Keys::InValue] {
            let _ = format.read(text, Kv { keys, failed_cas: FailedCas::Compared });
        }
        let _ = format.read(text, AppendKv);
        let _ = format.read(text, Set);
        let _ = format.read(text, Queue);
        let _ = format.read(text, Counter);
        let _ = format.read(text, Bank);
        let _ = format.read(text, Lock);
        let _ = format.read(text, ListTxns);
        let _ = format.read(text, RegisterTxns);
        if let Ok(loaded) = format.read(text, Numbers) {
            let _ = loaded.names.translate(&String::from_utf8_lossy(text));
        }
    }
}

const EDN: &str = r#"; comment
[{:process 0, :type :invoke, :f :write, :key "é", :value [1 "a\n" #{2}], :time 5, :index 1}
 #op {:process 0, :type :ok, :f :write, :value {:from 1 :to 2 :amount 3}} #_ x ^m \a ##NaN 1.5 7N]"#;
const JSON: &str = r#"{"process": 0, "type": "invoke", "f": "read", "key": "é", "value": [1, {"a": null}], "time": 5}
{"process": 0, "type": "ok", "f": "read", "value": -2.5e3}"#;
const LOG: &str = "INFO  jepsen.util - 0\t:invoke\t:cas\t[1 2]\nINFO  jepsen.util - 0\t:fail\t:cas\t[1 2]\n";

/// Fragments that occur in histories, and some that should not.
const FRAGMENTS: &[&str] = &[
    "{",
    "}",
    "[",
    "]",
    "(",
    ")",
    "#{",
    "#_",
    "#",
    "##",
    "^",
    "'",
    "\\",
    "\"",
    ";",
    ":",
    "::",
    ",",
    "\n",
    " - ",
    "-",
    "nil",
    "null",
    "true",
    ":invoke",
    ":ok",
    ":f :drain",
    ":f :add",
    ":f :acquire",
    ":process",
    "\"type\"",
    "\\u12",
    "170141183460469231731687303715884105728",
    "-9223372036854775808",
    "1e308",
    "é",
    "\u{feff}",
    "🌩",
    "\0",
];

fn config() -> Config {
    Config { rng_seed: RngSeed::Fixed(7), failure_persistence: None, cases: 2000, ..Config::default() }
}

proptest! {
    #![proptest_config(config())]

    /// Arbitrary bytes.
    #[test]
    fn no_bytes_make_a_reader_panic(bytes in vec(any::<u8>(), 0..200)) {
        read_all(&bytes);
    }

    /// Fragments of histories in any order.
    #[test]
    fn no_text_makes_a_reader_panic(fragments in vec(prop::sample::select(FRAGMENTS), 0..40)) {
        read_all(fragments.join(" ").as_bytes());
        read_all(fragments.concat().as_bytes());
    }

    /// Histories in which fragments are inserted or replace other text.
    #[test]
    fn no_change_of_a_history_makes_a_reader_panic(
        base in prop::sample::select(&[EDN, JSON, LOG][..]),
        changes in vec((any::<prop::sample::Index>(), 0..6_usize, prop::sample::select(FRAGMENTS)), 1..5),
    ) {
        let mut text: Vec<char> = base.chars().collect();
        for (index, removed, fragment) in changes {
            let at = index.index(text.len() + 1);
            let end = (at + removed).min(text.len());
            text.splice(at..end, fragment.chars());
        }
        read_all(text.into_iter().collect::<String>().as_bytes());
    }
}
