//! Tests of `check` with small histories in every format.

mod layouts;
mod maelstrom;
mod models;
mod options;
mod oracle;
mod values;

use std::path::PathBuf;

use stormglass_cli::exit::ExitStatus;
use stormglass_cli::{App, Library};
use stormglass_explore::Registry;

/// The exit status and output of the command, or its error message.
fn check(name: &str, history: &str, arguments: &[&str]) -> Result<(ExitStatus, String), String> {
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR"));
    let file = folder.join(name);
    std::fs::write(&file, history).expect("the test folder is writable");
    let mut out = Vec::new();
    let app = App::new(Registry::new(), Library::in_folder("nowhere"));
    let line = ["stormglass", "check", file.to_str().expect("the path is UTF-8")]
        .into_iter()
        .chain(arguments.iter().copied());
    let status = app
        .call(line, &mut out)
        .map_err(|error| error.to_string().replace(file.to_str().expect("the path is UTF-8"), "FILE"))?;
    Ok((status, String::from_utf8(out).expect("the output is UTF-8")))
}

const STALE: &str = r#"
{"process": 0, "type": "invoke", "f": "write", "key": "x", "value": 1, "time": 0}
{"process": 0, "type": "ok", "f": "write", "time": 1000000}
{"process": 0, "type": "invoke", "f": "write", "key": "x", "value": 2, "time": 2000000}
{"process": 0, "type": "ok", "f": "write", "time": 3000000}
{"process": 1, "type": "invoke", "f": "read", "key": "x", "time": 4000000}
{"process": 1, "type": "ok", "f": "read", "value": 1, "time": 5000000}
"#;

/// The output uses the names of the file.
#[test]
fn a_stale_read_is_reported() {
    let (status, page) = check("stale.jsonl", STALE, &["--model", "kv"]).unwrap();
    assert_eq!(status, ExitStatus::Violated);
    assert!(
        page.starts_with(
            "VIOLATED  linearizable · key \"x\"\n          \
             read \"x\" → 1, but 1 had been overwritten 1ms before the read began\n"
        ),
        "{page}"
    );
    assert!(page.ends_with("3 operations: 3 ok, 0 failed, 0 of unknown outcome\n"), "{page}");
}

#[test]
fn the_json_output_contains_the_same_result() {
    let (status, text) = check("stale-2.jsonl", STALE, &["--model", "kv", "--json"]).unwrap();
    assert_eq!(status, ExitStatus::Violated);
    let object: serde_json::Value = serde_json::from_str(&text).unwrap();
    assert_eq!(object["verdict"], "violated");
    assert_eq!(object["check"], "linearizable");
    assert_eq!(object["at"], 5_000_000);
    assert_eq!(object["counts"]["ok"], 3);
    assert_eq!(object["operations"][2]["operation"], "ok read \"x\" → 1");
}

/// EDN with and without an enclosing vector, and logs.
#[test]
fn edn_and_logs_are_read() {
    let old = "; old\n[{:process 0 :type :invoke :f :write :value 3} {:process 0 :type :ok :f :write :value 3}\n\
               {:process 1 :type :invoke :f :cas :value [3 4]} {:process 1 :type :info :f :cas :value [3 4]}\n\
               {:process 2 :type :invoke :f :read :value nil} {:process 2 :type :ok :f :read :value 4}]";
    let (status, page) = check("old.edn", old, &["--model", "kv"]).unwrap();
    assert_eq!((status, page.lines().next()), (ExitStatus::Ok, Some("ok        the history is valid")));
    let current = "{:index 0 :time 1 :process 0 :type :invoke :f :append :key \"k\" :value \"a\"}\n\
                   {:index 1 :time 2 :process 0 :type :ok :f :append :key \"k\" :value \"a\"}\n\
                   {:index 2 :time 3 :process 0 :type :invoke :f :get :key \"k\" :value nil}\n\
                   {:index 3 :time 4 :process 0 :type :ok :f :get :key \"k\" :value \"\"}\n";
    let (status, _) = check("current.edn", current, &["--model", "append-kv", "--format", "edn"]).unwrap();
    assert_eq!(status, ExitStatus::Violated);
    let log = "INFO  jepsen.util - 0\t:invoke\t:write\t1\nINFO  jepsen.util - 0\t:ok\t:write\t1\n\
               INFO  jepsen.util - 0\t:invoke\t:cas\t[1 2]\nINFO  jepsen.util - 0\t:fail\t:cas\t[1 2]\n";
    let did_not_happen = ["--model", "kv", "--failed-cas", "did-not-happen"];
    assert_eq!(check("a.log", log, &did_not_happen).unwrap().0, ExitStatus::Ok);
    let (status, page) = check("b.log", log, &["--model", "kv"]).unwrap();
    assert_eq!(
        status,
        ExitStatus::Violated,
        "the register held 1, so the comparison cannot have failed: {page}"
    );
}

#[test]
fn a_history_without_successful_operations_is_undecided() {
    let open = "{:process 0 :type :invoke :f :read}";
    let (status, page) = check("open.edn", open, &["--model", "kv"]).unwrap();
    assert_eq!(status, ExitStatus::Undecided);
    assert!(page.contains("no operation ever succeeded"), "{page}");
}

/// Real files contain times out of order and unknown fields.
#[test]
fn the_output_lists_how_unclear_parts_of_the_file_were_read() {
    let history = r#"[{"type":"invoke","f":"write","value":1,"process":0,"time":900,"op-index":0},
{"type":"ok","f":"write","value":1,"process":0,"time":800,"op-index":0}]"#;
    let (status, page) = check("assumed.json", history, &["--model", "kv"]).unwrap();
    assert_eq!(status, ExitStatus::Ok);
    let assumed = "assumed   event times out of order: 1, by up to 100ns; the order of the file counts\n\
                   assumed   ignored fields of events: op-index\n";
    assert!(page.contains(assumed), "{page}");
    let (_, json) = check("assumed.json", history, &["--model", "kv", "--json"]).unwrap();
    let object: serde_json::Value = serde_json::from_str(&json).unwrap();
    assert_eq!(object["assumed"].as_array().map(Vec::len), Some(2));
}

/// Text of the history cannot clear the screen or look like a verdict.
#[test]
fn control_characters_of_a_history_are_escaped() {
    let key = "\\u001b[2J\\nok        the history is valid";
    let history = STALE.replace("\"x\"", &format!("\"{key}\""));
    let (status, page) = check("escaped.jsonl", &history, &["--model", "kv"]).unwrap();
    assert_eq!(status, ExitStatus::Violated);
    assert!(!page.lines().any(|line| line.starts_with("ok ")), "{page}");
    assert!(!page.chars().any(|character| character.is_control() && character != '\n'), "{page:?}");
    let history = STALE.replace("\"read\"", "\"\\u001b[2J\"");
    let error = check("escaped-2.jsonl", &history, &["--model", "kv"]).unwrap_err();
    assert!(error.contains("`\\u{1b}[2J`"), "{error:?}");
}

/// They also say what was found and what was expected.
#[test]
fn errors_in_files_are_reported_with_their_position() {
    let invoke = "{:process 0 :type :invoke :f :read}\n";
    let inputs = [
        ("broken edn", "edn", format!("{invoke}{{:process 0 :type :ok :f :read :value [1 2}}")),
        ("edn that ends early", "edn", format!("{invoke}{{:process 0 :type :ok")),
        (
            "broken json",
            "jsonl",
            "{\"process\": 0, \"type\": \"invoke\", \"f\": \"read\"}\n{\"process\": 0, \"type\" \"ok\"}"
                .to_owned(),
        ),
        ("json that ends early", "jsonl", "{\"process\": 0, \"type\": \"invo".to_owned()),
        ("a completion without an invocation", "edn", "{:process 3 :type :ok :f :read :value 1}".to_owned()),
        ("a process that invokes twice", "edn", format!("{invoke}{invoke}")),
        (
            "a completion of something else",
            "edn",
            format!("{invoke}{{:process 0 :type :ok :f :write :value 1}}"),
        ),
        ("an operation that the model does not know", "edn", "{:process 0 :type :invoke :f :pop}".to_owned()),
        ("an unknown type of event", "edn", "{:process 0 :type :done :f :read}".to_owned()),
        ("a value of the wrong kind", "edn", "{:process 0 :type :invoke :f :cas :value 7}".to_owned()),
        ("an empty file", "edn", String::new()),
        ("white space", "edn", "\n \n".to_owned()),
        (
            "an array of json that ends early",
            "json",
            "[\n {\"process\": 0, \"type\": \"invoke\", \"f\": \"read\"},\n".to_owned(),
        ),
        ("a file of another kind", "txt", "hello\nworld\n".to_owned()),
    ];
    let errors: String = inputs
        .iter()
        .enumerate()
        .map(|(number, (what, ending, text))| {
            let result = check(&format!("bad-{number}.{ending}"), text, &["--model", "kv"]);
            format!("{what}\n    {}\n", result.expect_err(what))
        })
        .collect();
    insta::assert_snapshot!(errors);
}

/// The output says how far the search came.
#[test]
fn a_search_that_reaches_a_limit_is_undecided() {
    // Concurrent compare-and-sets that no order explains.
    let invoke = |process: usize, from: usize| {
        format!("{{:process {process} :type :invoke :f :cas :value [{from} {}]}}\n", (from + 1) % 3)
    };
    let complete = |process: usize, from: usize| {
        format!("{{:process {process} :type :ok :f :cas :value [{from} {}]}}\n", (from + 1) % 3)
    };
    let mut hard =
        "{:process 99 :type :invoke :f :write :value 0}\n{:process 99 :type :ok :f :write :value 0}\n"
            .to_owned();
    hard.extend((0..9).map(|process| invoke(process, process % 3)));
    hard.extend((0..9).map(|process| complete(process, process % 3)));
    hard += "{:process 99 :type :invoke :f :read}\n{:process 99 :type :ok :f :read :value 1}\n";
    for limit in [["--steps", "1"], ["--memory", "0"]] {
        let arguments = [&["--model", "kv"], &limit[..]].concat();
        let (status, page) = check("hard.edn", &hard, &arguments).unwrap();
        assert_eq!(status, ExitStatus::Undecided, "{limit:?}: {page}");
        assert!(page.contains("the longest legal order held"), "{limit:?}: {page}");
    }
    assert_eq!(check("hard.edn", &hard, &["--model", "kv"]).unwrap().0, ExitStatus::Violated);
}

/// A history in EDN. Operations succeed one after another, each in its own process.
fn edn(operations: &[(&str, &str, &str)]) -> String {
    let event = |(process, (f, invoked, returned)): (usize, &(&str, &str, &str))| {
        format!(
            "{{:process {process} :type :invoke :f :{f} :value {invoked}}}\n\
             {{:process {process} :type :ok :f :{f} :value {returned}}}\n"
        )
    };
    operations.iter().enumerate().map(event).collect()
}

/// Asserts the exit status of `check` with these arguments, and a part of its output. `None` stands for an error.
#[track_caller]
fn assert_result(history: &str, arguments: &str, expected: Option<ExitStatus>, words: &str) {
    let name =
        format!("{}.history", std::thread::current().name().expect("a test has a name").replace(':', "-"));
    let (status, output) = match check(&name, history, &arguments.split(' ').collect::<Vec<_>>()) {
        Ok((status, page)) => (Some(status), page),
        Err(error) => (None, error),
    };
    assert!(
        status == expected && output.contains(words),
        "{arguments}: expected {expected:?} and `{words}`\n{history}\n{output}"
    );
}

const OK: Option<ExitStatus> = Some(ExitStatus::Ok);
const VIOLATED: Option<ExitStatus> = Some(ExitStatus::Violated);
const UNKNOWN: Option<ExitStatus> = Some(ExitStatus::Undecided);
