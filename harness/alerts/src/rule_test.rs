//! One seed as a [unit test of rules](https://prometheus.io/docs/prometheus/latest/configuration/unit_testing_rules/).

use stormglass_core::time::{Duration, Time};

use crate::expectation::Expectation;
use crate::scrape::Incident;
use crate::series::{SeriesSet, quoted};

/// The metrics of one seed with and without its faults, and what the rules must do with them.
pub struct RuleTest {
    pub(crate) interval: Duration,
    pub(crate) end: Time,
    pub(crate) runs: [ScrapedRun; 2],
}

/// A run, which is one group of the test.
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
        file(rules, self.interval, &self.runs.each_ref().map(|run| (run, &run.expectations[..])))
    }

    /// What the test asserts, one sentence each.
    pub fn assertions(&self) -> impl Iterator<Item = &str> {
        self.runs.iter().flat_map(|run| &run.expectations).map(|expectation| &expectation.text[..])
    }
}

/// A test with these groups. Each query ends with a comment with its number and meaning, which `promtool` prints if it fails.
pub(crate) fn file(rules: &str, interval: Duration, groups: &[(&ScrapedRun, &[Expectation])]) -> String {
    let interval = interval.as_millis();
    let mut file = format!("rule_files: [{}]\nevaluation_interval: {interval}ms\ntests:\n", scalar(rules));
    let mut numbers = 0..;
    for (run, expectations) in groups {
        file +=
            &format!("  - name: {}\n    interval: {interval}ms\n    promql_expr_test:\n", scalar(&run.name));
        for (Expectation { text, query, at }, number) in expectations.iter().zip(&mut numbers) {
            let query = scalar(&format!("{query} #{number}: {text}"));
            let at = at.since(Time::ZERO).as_millis();
            file += &format!("      - expr: {query}\n        eval_time: {at}ms\n        exp_samples: []\n");
        }
        file += "    input_series:\n";
        for (name, values) in run.series.written() {
            file += &format!("      - series: {}\n        values: '{values}'\n", scalar(name));
        }
    }
    file
}

/// A string of YAML, without escapes if possible.
fn scalar(text: &str) -> String {
    match text.contains(|letter: char| letter == '\'' || letter.is_control()) {
        true => quoted(text),
        false => format!("'{text}'"),
    }
}
