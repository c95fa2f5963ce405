//! Compares `check` with the known verdicts of published histories, which are not part of this project.
//!
//! `just check-corpora FOLDER` passes the folder in `STORMGLASS_CORPORA`. The folder
//! contains `etcd/` (logs of one register, and `expected.json`), `kv/` (texts), `knossos/`
//! (registers: `good/` and `bad/`), `elle-cli/` (one file for each of several checkers) and `append/` (transactions).

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use stormglass_cli::exit::ExitStatus;
use stormglass_cli::{App, Library};
use stormglass_explore::Registry;

fn folder() -> PathBuf {
    std::env::var_os("STORMGLASS_CORPORA").expect("STORMGLASS_CORPORA names the folder").into()
}

/// The exit status of `check` for a file, and its output.
fn check(file: &Path, arguments: &[&str]) -> (ExitStatus, String) {
    let mut out = Vec::new();
    let app = App::new(Registry::new(), Library::in_folder("nowhere"));
    let file = file.to_str().expect("the path is UTF-8");
    let line = ["stormglass", "check", file].into_iter().chain(arguments.iter().copied());
    let status = app.call(line, &mut out).unwrap_or_else(|error| panic!("{file}: {error}"));
    (status, String::from_utf8(out).expect("the output is UTF-8"))
}

/// Asserts that the history in a file is valid, or that it is not.
fn assert_valid(file: &Path, arguments: &[&str], valid: bool) {
    let (status, page) = check(file, arguments);
    let expected = if valid { ExitStatus::Ok } else { ExitStatus::Violated };
    assert_eq!(status, expected, "{} {arguments:?}\n{page}", file.display());
}

fn files(folder: &Path) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let mut files: Vec<PathBuf> = entries.map(|entry| entry.expect("the entry can be read").path()).collect();
    files.sort();
    assert!(!files.is_empty(), "{} is empty", folder.display());
    files
}

#[test]
#[ignore = "needs published histories: just check-corpora FOLDER"]
fn published_histories_of_registers_have_their_verdicts() {
    let folder = folder();
    let expected = std::fs::read_to_string(folder.join("etcd/expected.json"))
        .expect("the folder contains the verdicts of the logs");
    let expected: BTreeMap<String, String> =
        serde_json::from_str(&expected).expect("the file contains a verdict for each log");
    for (file, verdict) in &expected {
        assert_valid(&folder.join("etcd").join(file), &["--model", "kv"], verdict == "linearizable");
    }
    for file in files(&folder.join("kv")) {
        let valid = file.to_string_lossy().ends_with("-ok.txt");
        assert_valid(&file, &["--model", "append-kv", "--format", "edn"], valid);
    }
    for (kind, valid) in [("good", true), ("bad", false)] {
        for file in files(&folder.join("knossos").join(kind)) {
            assert_valid(&file, &["--model", "kv"], valid);
        }
    }
}

/// Each history is checked with the options to which its verdict refers.
#[test]
#[ignore = "needs published histories: just check-corpora FOLDER"]
fn published_histories_of_other_objects_have_their_verdicts() {
    let folder = folder();
    let of = |name: &str| folder.join("elle-cli").join(name);
    assert_valid(&of("list-append-gh-30.edn"), &["--model", "list-append", "--level", "serializable"], false);
    // For some values that are read, the history contains no write.
    let outside = ["--model", "rw-register", "--unwritten", "is-from-outside"];
    assert_valid(&of("rw-register.edn"), &outside, true);
    assert_valid(&of("counter.edn"), &["--model", "counter"], true);
    assert_valid(&of("counter.edn"), &["--model", "linearizable-counter"], true);
    assert_valid(&of("set.edn"), &["--model", "set"], true);
    assert_valid(&of("set_full.edn"), &["--model", "set-full"], false);
    assert_valid(&of("bank.edn"), &["--model", "bank"], true);
    // There is only one read, so the total must be specified.
    assert_valid(&of("bank-neg.edn"), &["--model", "bank", "--allow-negative", "--total", "30"], true);
    assert_valid(&of("long-fork.edn"), &["--model", "long-fork"], false);
    for file in files(&folder.join("append")) {
        let name = file.file_name().expect("a file has a name").to_string_lossy().into_owned();
        if name.starts_with("append_ser") {
            assert_valid(&file, &["--model", "list-append"], true);
        } else if name.starts_with("append_si") {
            let (status, page) = check(&file, &["--model", "list-append"]);
            assert_eq!(status, ExitStatus::Violated, "{name}: {page}");
            assert!(page.contains("G2-item"), "{name}: {page}");
            assert_valid(&file, &["--model", "list-append", "--level", "snapshot-isolation"], true);
        }
    }
}
