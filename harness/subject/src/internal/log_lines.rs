//! All the words by which lines of a program's log are classified and ranked.

/// What runtimes print for a mistake in the program itself, which no error of a disk explains.
const PROGRAMMING_ERRORS: [&str; 12] = [
    "runtime error: ",
    "index out of bounds",
    "called `Option::unwrap()` on a `None` value",
    "with overflow",
    "NullPointerException",
    "IndexOutOfBoundsException",
    "'NoneType' object",
    "UnboundLocalError",
    "NameError: ",
    "Cannot read properties of ",
    "double free",
    "Segmentation fault",
];
const PANICS: [&str; 4] = ["panic: ", "panicked at ", "ASSERTION FAILED", "AssertionError"];
const ERRORS: [&str; 7] = ["error", "fatal", "panic", "emerg", "alert", "exception", "denied"];
const LOSSES: [&str; 16] = [
    "discard",
    "flushing",
    "truncat",
    "corrupt",
    "damag",
    "rewind",
    "roll back",
    "rollback",
    "rolled back",
    "overwrit",
    "conflict",
    "mismatch",
    "inconsisten",
    "data loss",
    "integrity",
    "ignoring",
];
const TROUBLES: [&str; 12] = [
    "error",
    "fatal",
    "panic",
    "exception",
    "fail",
    "invalid",
    "unexpected",
    "not found",
    "missing",
    "lost",
    "cannot",
    "unable",
];
const TURNS: [&str; 6] = ["failover", "promot", "demot", "elected", "switch", "step down"];
/// The words of a line that names the cause of an exit, the strongest first.
const CAUSES: [&str; 5] = ["panic", "fatal", "assert", "exception", "error"];
const CERTIFICATE_DATES: [&str; 4] = ["not yet valid", "NotYetValid", "NOT_YET_VALID", "has expired"];

#[must_use]
pub fn is_programming_error(line: &str) -> bool {
    has_any(line, &PROGRAMMING_ERRORS)
}

/// Whether a line shows a panic, a failed assertion or a programming error.
#[must_use]
pub fn is_panic(line: &str) -> bool {
    is_programming_error(line) || has_any(line, &PANICS)
}

/// Whether a line is worth quoting although it is not among the last ones.
#[must_use]
pub fn reports_error(line: &str) -> bool {
    has_any(&line.to_ascii_lowercase(), &ERRORS)
}

#[must_use]
pub fn rejects_certificate_date(line: &str) -> bool {
    has_any(line, &CERTIFICATE_DATES)
}

/// How much the words of a line recommend it for a story. `None` for a frame of a stack, which is never shown.
#[must_use]
pub fn weight(line: &str) -> Option<i32> {
    let lower = line.to_ascii_lowercase();
    let has = |words: &[&str]| i32::from(has_any(&lower, words));
    let is_frame = line.starts_with(['\t', ' '])
        && (line.contains(".go:") || line.trim_start().starts_with("at "))
        || line.contains("(0x")
        || line.ends_with("()");
    (!is_frame).then(|| (4 * has(&LOSSES)).max(2 * has(&TROUBLES)).max(2 * has(&TURNS)))
}

/// Of the last lines of a log, the one that most likely names the cause of an exit.
#[must_use]
pub fn cause(lines: &[String]) -> Option<&String> {
    // A traceback of Python ends with its exception. The errors before it differ from run to run.
    let exception = lines.last().filter(|_| lines.iter().any(|line| python_frame(line).is_some()));
    exception.or_else(|| {
        CAUSES.iter().find_map(|word| lines.iter().find(|it| it.to_ascii_lowercase().contains(word)))
    })
}

/// The place in the source, if a log ends with an exception of Python, a panic of Rust or a failed `assert` of C.
#[must_use]
pub fn place_of_crash(lines: &[String]) -> Option<String> {
    // The message, a quoted line and a hint can follow the place.
    let mut last = lines.iter().rev().take(5);
    let (file, line) =
        last.find_map(|it| python_frame(it).or_else(|| rust_panic(it)).or_else(|| c_assertion(it)))?;
    Some(format!("at {file}:{line}"))
}

/// `File "app.py", line 2, in run`
fn python_frame(line: &str) -> Option<(&str, u32)> {
    let (file, rest) = line.trim_start().strip_prefix("File \"")?.split_once("\", line ")?;
    Some((file, rest.split(',').next()?.parse().ok()?))
}

/// `thread 'main' panicked at src/main.rs:2:5:`
fn rust_panic(line: &str) -> Option<(&str, u32)> {
    let mut parts = line.split_once("panicked at ")?.1.split(':');
    Some((parts.next()?, parts.next()?.parse().ok()?))
}

/// ``app: app.c:2: main: Assertion `n > 0' failed.``
fn c_assertion(line: &str) -> Option<(&str, u32)> {
    let mut places = line.split_once(": Assertion `")?.0.split(": ").filter_map(|part| part.rsplit_once(':'));
    places.find_map(|(file, line)| Some((file, line.parse().ok()?)))
}

fn has_any(line: &str, words: &[&str]) -> bool {
    words.iter().any(|word| line.contains(word))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn log(text: &str) -> Vec<String> {
        text.lines().map(str::to_owned).collect()
    }

    #[test]
    fn a_traceback_is_known_by_its_exception() {
        let lines = log("ERROR: no answer in 3s\n  File \"a.py\", line 2, in run\nFailed: no machines");
        assert_eq!(cause(&lines).unwrap(), "Failed: no machines");
    }

    #[test]
    fn a_crash_at_the_end_of_a_log_has_a_place() {
        let python = "  File \"a.py\", line 9, in <module>\n    run()\n  File \"b.py\", line 2, in run\n    assert x\nAssertionError";
        for (text, place) in [
            (python, Some("at b.py:2")),
            ("thread 'main' (7) panicked at src/main.rs:2:5:\nno\nnote: run with", Some("at src/main.rs:2")),
            ("app: app.cc:12: void A::f(): Assertion `n > 0' failed.", Some("at app.cc:12")),
            (&format!("{python}\nretrying\nserving\nshutting down"), None),
            ("12:30:01 fatal: no space", None),
        ] {
            assert_eq!(place_of_crash(&log(text)).as_deref(), place, "{text}");
        }
    }
}
