//! What reports call the failure of a pass. Failures differ by their assertions, and not by the tests that run them.

use stormglass_explore::resilience::TestResult;
use stormglass_subject::log_lines::stable_words;

use super::super::findings::Findings;
use super::super::visits::Step;
use crate::system::host::suite::Pass;

/// Runners begin the message of any assertion with these words, so the name of the test must tell such failures apart.
const GENERIC: [&str; 6] =
    ["assert", "Expected values", "expect ", "The expression evaluated", "Failed test", "Error Trace"];
const KINDS: [&str; 4] = ["AssertionError ", "ERR ASSERTION ", "Error ", "Failed "];

fn name_of_suite<'s>(step: &Step<'s>) -> &'s str {
    step.stack.written.test.as_deref().unwrap_or_default()
}

/// The test that has failed first, or the whole suite.
pub(super) fn culprit(pass: &Pass, step: &Step<'_>) -> String {
    pass.first_failure()
        .map_or_else(|| format!("the suite `{}`", name_of_suite(step)), |(name, _)| format!("`{name}`"))
}

/// The words of its first failed assertion that are the same in each run.
pub(super) fn assertion(pass: &Pass) -> String {
    let Some((name, lines)) = pass.first_failure() else {
        let lines = pass.complaints();
        return stable_words(
            lines.iter().find(|it| it.contains("FAIL")).or(lines.last()).map_or("", |it| it),
        );
    };
    let words = stable_words(lines.first().map_or("", |it| it));
    let is_generic =
        |words: &str| words.split(' ').count() < 3 || GENERIC.iter().any(|it| words.starts_with(it));
    let mut rest = &words[..];
    while let Some(after) = KINDS.iter().find_map(|it| rest.strip_prefix(it)).filter(|_| !is_generic(rest)) {
        rest = after;
    }
    if is_generic(rest) { format!("`{name}`") } else { rest.to_owned() }
}

/// `failure` is the result of the tests that have failed.
pub(super) fn note_tests(pass: &Pass, failure: TestResult, step: &Step<'_>, findings: &mut Findings) {
    // A runner that names only its failed tests has no results to compare.
    let is_listed = step.rehearsed.suite.as_ref().is_some_and(|it| !it.passing.is_empty());
    for test in pass.results.tests.iter().filter(|_| is_listed) {
        findings.note_test(&test.name, if test.failure.is_some() { failure } else { TestResult::Passed });
    }
    if !is_listed || !pass.has_passed() && !pass.has_passed_enough() && pass.first_failure().is_none() {
        findings.note_test(name_of_suite(step), failure);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::system::output::test_results::Test;

    #[test]
    fn an_assertion_is_named_by_its_message_unless_any_assertion_has_that() {
        for (message, expected) in [
            ("AssertionError: order 17 was never paid", "order was never paid"),
            ("AssertionError [ERR_ASSERTION]: the job is not done", "the job is not done"),
            ("AssertionError [ERR_ASSERTION]: Expected values to be strictly equal:", "`t`"),
            ("AssertionError: assert 'new' == 'paid'", "`t`"),
            ("AssertionError: 1 != 2", "`t`"),
            ("", "`t`"),
        ] {
            let mut pass = Pass::default();
            pass.results.tests.push(Test::failed("t", message));
            assert_eq!(assertion(&pass), expected);
        }
    }
}
