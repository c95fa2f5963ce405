//! What the users want of the test suite, and how each of its passes has ended.

use std::ops::{Range, RangeInclusive};

use stormglass_core::time::Time;
use stormglass_files::programs::rehearsed;
use stormglass_linux::Exit;
use stormglass_plan::secrets::checksum;

use crate::system::output::printed_tests::PrintedTests;
use crate::system::output::summaries::{marks_a_failed_test, skipped_tests, sums_up_a_failure};
use crate::system::output::test_results::{Test, TestResults};

/// This many of the last lines of a suite are kept.
const LAST_LINES: usize = 400;
/// A runner prints its summary within this many lines of its end.
const SUMMARY_LINES: usize = 8;

#[derive(Clone, Default)]
pub(crate) struct Suite {
    /// The users set this, and the node of the suite follows it.
    pub(crate) wanted: Wanted,
    /// The last one may still run.
    pub(crate) passes: Vec<Pass>,
    /// Whether all services refuse its connections.
    pub(crate) is_refused: bool,
    /// When it has stood still. The end is `Time::MAX` until it goes on.
    pub(crate) held: Option<Range<Time>>,
    /// The present pass is killed when it has begun this many calls.
    pub(crate) aborts_after: Option<usize>,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Wanted {
    #[default]
    Stopped,
    Running,
    /// From this time on.
    Held(Time),
}

/// One run of the test suite.
#[derive(Clone, Default)]
pub(crate) struct Pass {
    pub(crate) began: Time,
    pub(crate) ended: Option<Time>,
    /// `None` if it was killed.
    pub(crate) exit: Option<Exit>,
    /// Those of its JUnit files, or else the printed ones.
    pub(crate) results: TestResults,
    pub(crate) output: Vec<String>,
    pub(crate) printed: PrintedTests,
    /// Whether it has looked up the name of a container that was down.
    pub(crate) has_missed_name: bool,
    /// Whether it is stopped because its other tests cannot meet the fault.
    pub(crate) is_enough: bool,
    has_junit: bool,
}

impl Suite {
    pub(crate) fn running(&mut self) -> Option<&mut Pass> {
        self.passes.last_mut().filter(|pass| pass.ended.is_none())
    }

    /// When this pass has stood still.
    pub(crate) fn hold_of(&self, pass: &Pass) -> Option<&Range<Time>> {
        self.held.as_ref().filter(|it| (pass.began..=pass.ended.unwrap_or(Time::MAX)).contains(&it.start))
    }

    pub(crate) fn is_busy(&self) -> bool {
        self.wanted != Wanted::Stopped || self.passes.last().is_some_and(|pass| pass.ended.is_none())
    }
}

impl Pass {
    pub(crate) fn new(began: Time) -> Pass {
        Pass { began, ..Pass::default() }
    }

    pub(crate) fn add_line(&mut self, line: &str, now: Time) {
        if self.output.len() >= 2 * LAST_LINES {
            self.output.drain(..LAST_LINES);
        }
        self.output.extend(Some(line.to_owned()).filter(|it| !it.trim().is_empty()));
        self.printed.add_line(line, now);
    }

    /// It has ended with these results in JUnit files.
    pub(crate) fn end(&mut self, now: Time, exit: Option<Exit>, junit: TestResults) {
        let printed = std::mem::take(&mut self.printed.results);
        (self.ended, self.exit, self.has_junit) = (Some(now), exit, junit.len() > 0);
        self.results = if self.has_junit { junit } else { printed };
    }

    /// A test that has passed in the rehearsal fails if it no longer runs.
    pub(crate) fn fail_missing_tests(&mut self, suite: &str, rehearsed: &rehearsed::Suite) {
        let rehearsed::Suite { passing, skips, .. } = rehearsed;
        if let Some((now, usual)) = self.printed_skips().zip(*skips).filter(|(now, usual)| now > usual)
            && self.has_passed()
        {
            let why = format!("it skips {now} of its tests, and {usual} without faults");
            self.results.tests.push(Test::failed(suite, &why));
        }
        let TestResults { tests, skipped } = &mut self.results;
        let is_missing =
            |name: &&String| passing.contains(&checksum(name)) && tests.iter().all(|it| it.name != **name);
        let missing = Vec::from_iter(skipped.iter().filter(is_missing));
        tests.extend(
            missing.into_iter().map(|it| Test::failed(it, "it passes without faults, and is now skipped")),
        );
        let count = tests.len();
        if self.has_passed() && count < passing.len() {
            let why = format!("it has {count} tests, and {} without faults", passing.len());
            self.results.tests.push(Test::failed(suite, &why));
        }
    }

    /// Some runners exit with 0 whatever their tests do.
    pub(crate) fn has_passed(&self) -> bool {
        self.exit == Some(Exit::Status(0)) && self.results.failed().next().is_none() && !self.prints_failure()
    }

    /// Whether it was stopped after the tests that matter, and none has failed.
    pub(crate) fn has_passed_enough(&self) -> bool {
        self.is_enough && self.exit.is_none() && self.first_failure().is_none()
    }

    /// Without a JUnit file: whether its output reports a failure, or that no test has run. A pipe such as `| tee` hides the status of a runner.
    fn prints_failure(&self) -> bool {
        let is_summary = self.output.iter().rev().take(SUMMARY_LINES).any(|it| sums_up_a_failure(it));
        !self.has_junit && (is_summary || self.output.iter().any(|it| marks_a_failed_test(it)))
    }

    /// If it names no skipped test: how many it has skipped or expected to fail, by its last lines.
    pub(crate) fn printed_skips(&self) -> Option<u32> {
        let counts = self.output.iter().rev().take(SUMMARY_LINES).map(|it| skipped_tests(it));
        (!self.has_junit && self.results.skipped.is_empty()).then(|| counts.max().unwrap_or(0))
    }

    /// The first failed test that has a message. A group of tests fails too, and has none.
    pub(crate) fn first_failure(&self) -> Option<(&str, &[String])> {
        self.results.failed().find(|(_, lines)| !lines.is_empty()).or_else(|| self.results.failed().next())
    }

    /// When the first failed test has run, as far as the output shows that. A runner that reports no results ends with its first failure.
    pub(crate) fn span_of_failure(&self) -> Option<RangeInclusive<Time>> {
        let (reported, end) = (&self.printed.reported, self.ended.unwrap_or(Time::MAX));
        let Some(index) = reported.iter().position(|&(_, has_failed)| has_failed) else {
            let began = reported.last().map_or(self.began, |it| it.0);
            return (self.results.failed().next().is_none() || self.results.len() == 1)
                .then_some(began..=end);
        };
        let (began, ended) =
            (index.checked_sub(1).map_or(self.began, |it| reported[it].0), reported[index].0);
        // A buffer has kept all lines until the end.
        let is_buffered = reported.len() > 1 && reported.iter().all(|it| it.0 == ended);
        (!is_buffered).then_some(began..=ended)
    }

    /// The lines that say best what has failed.
    pub(crate) fn complaints(&self) -> Vec<String> {
        if let Some((name, [first, rest @ ..])) = self.first_failure() {
            let others = self.results.failed().filter(|(other, _)| *other != name).take(2);
            let others = others.filter_map(|(name, lines)| Some(format!("{name}: {}", lines.first()?)));
            let rest = rest.iter().map(|it| format!("  {it}"));
            return [format!("{name}: {first}")].into_iter().chain(rest).chain(others).collect();
        }
        let marks = ["FAIL", "ERROR ", "E  ", "✕", "✖", "AssertionError"];
        let marked = self.output.iter().filter(|line| {
            marks_a_failed_test(line) || marks.iter().any(|it| line.trim_start().starts_with(it))
        });
        let mut marked = Vec::from_iter(marked.cloned());
        // The first line of an error has its message, and a summary follows at the end.
        marked.drain(marked.len().min(2)..marked.len().saturating_sub(2).max(marked.len().min(2)));
        let named = self.first_failure().map(|(name, _)| format!("{name} has failed"));
        let last = &self.output[self.output.len().saturating_sub(6)..];
        named.into_iter().chain(if marked.is_empty() { last.to_vec() } else { marked }).collect()
    }
}
