//! One seed as a [unit test of rules](https://prometheus.io/docs/prometheus/latest/configuration/unit_testing_rules/).

use stormglass_core::time::{Duration, Time};

use crate::alerts::coverage::Coverage;
use crate::alerts::expectation::Expectation;
use crate::alerts::schedule::Phase;
use crate::alerts::scrape::Incident;
use crate::alerts::series::{SeriesSet, quoted};

/// The metrics of one seed with and without its faults, and what the rules must do with them.
pub struct RuleTest {
    /// The time between two scrapes.
    pub(crate) interval: Duration,
    /// The time between two evaluations of `promtool`.
    pub(crate) step: Duration,
    pub(crate) end: Time,
    pub(crate) runs: [ScrapedRun; 2],
    /// Each run is tested in each phase. There is at least one.
    pub(crate) phases: Vec<Phase>,
    /// The names of the groups, in the order of their evaluation. Otherwise `promtool` takes a random one.
    pub(crate) order: Vec<String>,
    pub(crate) coverage: Coverage,
    /// About doubtful labels in `[alerts]`.
    pub(crate) warnings: Vec<String>,
}

/// One group of a test.
#[derive(Clone, Copy)]
pub(crate) struct TestGroup<'t> {
    pub(crate) run: &'t ScrapedRun,
    pub(crate) phase: &'t Phase,
    pub(crate) expectations: &'t [Expectation],
}

/// The series and faults of a run, and what the rules must do in it.
pub(crate) struct ScrapedRun {
    pub(crate) name: String,
    pub(crate) series: SeriesSet,
    pub(crate) incidents: Vec<Incident>,
    pub(crate) expectations: Vec<Expectation>,
}

impl RuleTest {
    /// The file for `promtool test rules`. `rules` is the path from its folder to the rules.
    #[must_use]
    pub fn file(&self, rules: &str) -> String {
        self.file_with(rules, &self.groups())
    }

    /// What the test asserts, one sentence each.
    pub fn assertions(&self) -> impl Iterator<Item = &str> {
        self.runs.iter().flat_map(|run| &run.expectations).map(|expectation| &expectation.text[..])
    }

    /// What the rules read that no node exposes, which alerts are therefore not tested, and which labels may be misspelled, one sentence each.
    #[must_use]
    pub fn remarks(&self) -> Vec<String> {
        [self.coverage.remarks(), self.warnings.clone()].concat()
    }

    /// The first one has the run with faults.
    pub(crate) fn groups(&self) -> Vec<TestGroup<'_>> {
        let groups = self.runs.iter().flat_map(|run| {
            self.phases.iter().map(move |phase| TestGroup { run, phase, expectations: &run.expectations })
        });
        groups.collect()
    }

    /// A test with these groups. Each query ends with a comment with its number and meaning, which `promtool` prints if it fails.
    pub(crate) fn file_with(&self, rules: &str, groups: &[TestGroup<'_>]) -> String {
        let (interval, step) = (self.interval.as_millis(), self.step.as_millis());
        let order: Vec<String> = self.order.iter().map(|name| scalar(name)).collect();
        let mut file = format!("rule_files: [{}]\nevaluation_interval: {step}ms\n", scalar(rules));
        file += &format!("group_eval_order: [{}]\ntests:\n", order.join(", "));
        let mut numbers = 0..;
        for TestGroup { run, phase, expectations } in groups {
            file += &format!(
                "  - name: {}\n    interval: {interval}ms\n    promql_expr_test:\n",
                scalar(&run.name)
            );
            for (Expectation { text, query, at }, number) in expectations.iter().zip(&mut numbers) {
                let query = scalar(&format!("{query} #{number}: {text}"));
                let at = at.since(Time::ZERO).as_millis();
                file +=
                    &format!("      - expr: {query}\n        eval_time: {at}ms\n        exp_samples: []\n");
            }
            file += "    input_series:\n";
            let scrapes = self.end.since(Time::ZERO).as_millis() / interval;
            let constants = phase.series().map(|(name, value)| (name, format!("{value}+0x{scrapes}")));
            for (name, values) in
                run.series.written().map(|(name, values)| (name.to_owned(), values)).chain(constants)
            {
                file += &format!("      - series: {}\n        values: '{values}'\n", scalar(&name));
            }
        }
        file
    }
}

/// A string of YAML, without escapes if possible.
fn scalar(text: &str) -> String {
    match text.contains(|letter: char| letter == '\'' || letter.is_control()) {
        true => quoted(text),
        false => format!("'{text}'"),
    }
}
