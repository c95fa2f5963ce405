//! JUnit XML, which CI systems show as a table of tests. Each scenario is one test, whose output has its findings and claims.
//! A finding that the project accepts is a skipped test.

use quick_junit::{NonSuccessKind, Report, TestCase, TestCaseStatus, TestSuite};
use stormglass_core::finding::Class;

use stormglass_explore::resilience::Experiment;

use super::ScenarioResult;
use crate::resilience::Surveyed;
use crate::result::Outcome;

/// One XML document. It contains no times, because CI systems would show virtual time as real time.
#[must_use]
pub fn junit(results: &[ScenarioResult<'_>]) -> String {
    junit_with(results, &[])
}

/// The same, with the survey of each of the first results. Each test of its suite is a test here too.
#[must_use]
pub fn junit_with(results: &[ScenarioResult<'_>], surveys: &[Option<Surveyed<'_>>]) -> String {
    let mut suite = TestSuite::new("scenarios");
    for (index, result) in results.iter().enumerate() {
        suite.add_test_case(case(result));
        let accepted =
            result.without_pages().filter(|it| it.class == Class::Accepted && it.check != "checks");
        suite.add_test_cases(accepted.map(|it| skipped(result, &it.check, &it.line())));
        suite.add_test_cases(result.beyond_texts().map(|(name, page)| skipped(result, &name, &page)));
        for surveyed in surveys.get(index).into_iter().flatten() {
            suite.add_test_cases(
                surveyed.test_results().into_iter().map(|(name, failure)| of_suite(surveyed, name, failure)),
            );
        }
    }
    let mut report = Report::new("stormglass");
    report.add_test_suite(suite);
    let xml = report.to_string().expect("writing to a string cannot fail");
    // XML forbids most control characters, which `quick_junit` removes, and these two.
    xml.replace('\u{fffe}', "\\ufffe").replace('\u{ffff}', "\\uffff")
}

fn case(result: &ScenarioResult<'_>) -> TestCase {
    let status = match result.outcome {
        Outcome::Ok | Outcome::Found => TestCaseStatus::success(),
        Outcome::Violated | Outcome::NotFound => failed(result, NonSuccessKind::Failure),
        Outcome::Unknown => failed(result, NonSuccessKind::Error),
    };
    let mut case = TestCase::new(result.scenario.name.clone(), status);
    case.set_classname(result.scenario.system.clone());
    let tally = result.tally;
    for (name, count) in [("seeds", tally.runs), ("operations", tally.operations), ("faults", tally.faults)] {
        case.add_property((name, count.to_string().as_str()));
    }
    let claims = tally.claims(result.scenario);
    if claims.iter().next().is_some() && !tally.settled() {
        case.set_system_out(format!(
            "{}\n\n{}",
            result.findings.text(usize::MAX),
            claims.short_table(usize::MAX)
        ));
    }
    case
}

fn of_suite(surveyed: &Surveyed<'_>, name: &str, failure: Option<&Experiment>) -> TestCase {
    let mut status = failure
        .map_or_else(TestCaseStatus::success, |_| TestCaseStatus::non_success(NonSuccessKind::Failure));
    if let Some(experiment) = failure {
        status.set_message(format!("it fails when {}", experiment.title));
        status.set_description(format!("{}\n{}", experiment.verdict, surveyed.replay_of(experiment)));
    }
    let mut case = TestCase::new(name.to_owned(), status);
    case.set_classname(surveyed.name.to_owned());
    case
}

fn skipped(result: &ScenarioResult<'_>, name: &str, why: &str) -> TestCase {
    let mut status = TestCaseStatus::skipped();
    status.set_message(why);
    let mut case = TestCase::new(format!("{}::{name}", result.scenario.name), status);
    case.set_classname(result.scenario.system.clone());
    case
}

/// The message is from the first failure. The description has the reasons, and all failure pages.
fn failed(result: &ScenarioResult<'_>, kind: NonSuccessKind) -> TestCaseStatus {
    let mut status = TestCaseStatus::non_success(kind);
    match result.counted().next() {
        Some(first) => {
            let message = first
                .verdict
                .violation()
                .map_or_else(|| first.verdict.to_string(), |violation| violation.summary.clone());
            status.set_message(message);
            status.set_type(first.verdict.check().to_owned());
        }
        None => result
            .findings
            .iter()
            .take(1)
            .for_each(|it| _ = status.set_message(it.line()).set_type(it.check.clone())),
    }
    let pages = result.counted().map(|failure| failure.page.clone());
    status.set_description(Vec::from_iter([result.findings.text(0)].into_iter().chain(pages)).join("\n\n"));
    status
}
