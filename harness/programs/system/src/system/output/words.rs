//! The words by which lines of a log are classified.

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
const CERTIFICATE_DATES: [&str; 4] = ["not yet valid", "NotYetValid", "NOT_YET_VALID", "has expired"];

pub(crate) fn is_programming_error(line: &str) -> bool {
    has_any(line, &PROGRAMMING_ERRORS)
}

/// Whether a line shows a panic, a failed assertion or a programming error.
pub(crate) fn is_panic(line: &str) -> bool {
    is_programming_error(line) || has_any(line, &PANICS)
}

/// Whether a line is worth quoting although it is not among the last ones.
pub(super) fn reports_error(line: &str) -> bool {
    has_any(&line.to_ascii_lowercase(), &ERRORS)
}

pub(super) fn rejects_certificate_date(line: &str) -> bool {
    has_any(line, &CERTIFICATE_DATES)
}

fn has_any(line: &str, words: &[&str]) -> bool {
    words.iter().any(|word| line.contains(word))
}
