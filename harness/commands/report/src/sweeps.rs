//! The results of sweeps in the formats of other tools.

mod github;
#[cfg(feature = "junit")]
mod junit;
mod lines;
mod markdown;

use crate::findings::{Finding, Findings};
use crate::needs::beyond_promise;
use crate::totals::BeyondGroup;
use stormglass_core::finding::Class;
use stormglass_core::random::Seed;
use stormglass_core::verdict::Verdict;
use stormglass_plan::scenario::Scenario;

pub use github::github;
#[cfg(feature = "junit")]
pub use junit::junit;
#[cfg(feature = "junit")]
#[doc(hidden)]
pub use junit::junit_with;
pub use lines::json_lines;
#[doc(hidden)]
pub use {lines::json_lines_with, markdown::markdown};

use crate::result::{Outcome, Tally};

/// The result of the sweep of one scenario.
#[derive(Clone, Debug)]
pub struct ScenarioResult<'r> {
    /// The scenario.
    pub scenario: &'r Scenario,
    /// The path of the scenario file, if there is one.
    pub file: Option<String>,
    /// The combined results of all runs.
    pub tally: &'r Tally,
    /// The outcome, compared with what the scenario expects.
    pub outcome: Outcome,
    /// The verdict with its reasons.
    pub findings: Findings,
    /// The first failure of each kind.
    pub failures: Vec<ReportedFailure<'r>>,
}

/// A failure with its text page.
#[derive(Clone, Debug)]
pub struct ReportedFailure<'r> {
    /// The seed of the run.
    pub seed: Seed,
    /// The verdict: violated or unknown. It is ok for a failure beyond the promise.
    pub verdict: &'r Verdict,
    /// The failure page as text.
    pub page: String,
    /// The command that replays the run.
    pub replay: String,
}

impl ScenarioResult<'_> {
    /// Whether the outcome is what the scenario expects.
    #[must_use]
    pub const fn as_expected(&self) -> bool {
        matches!(self.outcome, Outcome::Ok | Outcome::Found)
    }

    /// Whether the scenario asserts something about alerts that no run has tested.
    const fn has_unchecked_alerts(&self) -> bool {
        self.scenario.alerts.is_some() && self.tally.alerts_checked == 0
    }

    /// The failures beyond the promise, each with its text and its command if the caller has supplied them among the failures.
    fn beyond(&self) -> Vec<(&BeyondGroup, Option<&ReportedFailure<'_>>)> {
        let page = |seed| self.failures.iter().find(|it| it.verdict.is_ok() && it.seed == seed);
        let groups = beyond_promise(&self.tally.totals).into_iter();
        groups
            .map(|group| {
                let page = page(group.first.seed);
                (group, page)
            })
            .collect()
    }

    /// A name and a text for each of them.
    fn beyond_texts(&self) -> impl Iterator<Item = (String, String)> {
        self.beyond().into_iter().map(|(group, reported)| {
            let name = &self.scenario.name;
            let page = reported.map_or_else(|| group.page(name, &group.replay(name)), |it| it.page.clone());
            (format!("beyond the promise, seed {}", group.first.seed), page)
        })
    }

    /// The findings that have no page of their own among the failures.
    fn without_pages(&self) -> impl Iterator<Item = &Finding> {
        let has_page = |it: &Finding| {
            self.failures.iter().any(|page| {
                Some(page.seed.0) == it.first_seed
                    && (page.verdict.check() == it.check
                        || page.verdict.is_ok() && it.class == Class::Accepted)
            })
        };
        self.findings.iter().filter(move |it| !has_page(it))
    }

    /// The failures that count.
    fn counted(&self) -> impl Iterator<Item = &ReportedFailure<'_>> {
        let beyond = beyond_promise(&self.tally.totals);
        self.failures.iter().filter(move |it| beyond.iter().all(|group| group.first.seed != it.seed))
    }
}

#[cfg(test)]
mod tests {
    use stormglass_core::verdict::Violation;

    use super::*;

    /// One scenario that failed with markup in its text, and one that passed.
    fn results<'r>(
        scenarios: &'r [Scenario; 2],
        tally: &'r Tally,
        verdict: &'r Verdict,
    ) -> [ScenarioResult<'r>; 2] {
        let failure = ReportedFailure {
            seed: Seed(7),
            verdict,
            page: "VIOLATED  a/b   seed 7\n 100% <script>".to_owned(),
            replay: "stormglass replay a/b --seed 7".to_owned(),
        };
        let file = Some("scenarios/a/b,c.toml".to_owned());
        [
            ScenarioResult {
                scenario: &scenarios[0],
                file,
                tally,
                outcome: Outcome::Violated,
                findings: Findings::of(&scenarios[0], tally),
                failures: vec![failure],
            },
            ScenarioResult {
                scenario: &scenarios[1],
                file: None,
                tally,
                outcome: Outcome::Ok,
                findings: Findings::of(&scenarios[1], tally),
                failures: Vec::new(),
            },
        ]
    }

    fn written(write: fn(&[ScenarioResult<'_>]) -> String) -> String {
        let scenarios = [Scenario::named("a/b").system("a"), Scenario::named("a/ok").system("a")];
        let tally = Tally { runs: 10, ok: 9, violated: 1, operations: 5, ..Tally::default() };
        let verdict = Violation::new("linearizable", "read 0 → <1> & \"2\"").into();
        write(&results(&scenarios, &tally, &verdict))
    }

    #[test]
    fn junit_escapes_markup_in_the_text_of_systems() {
        let xml = written(junit);
        assert!(!xml.contains("<script>"), "{xml}");
        assert!(xml.contains(r#"<testcase name="a/b" classname="a""#), "{xml}");
        assert!(
            xml.contains(r#"<failure message="read 0 → &lt;1&gt; &amp; &quot;2&quot;" type="linearizable">"#),
            "{xml}"
        );
        assert!(xml.contains(r#"tests="2""#) && xml.contains(r#"failures="1""#), "{xml}");
    }

    #[test]
    fn junit_has_only_characters_that_xml_allows() {
        let text: String = ('\0'..='\u{10100}').flat_map(|char| [char, 'm']).collect();
        let scenarios = [Scenario::named(&text).system(&text), Scenario::named("\u{fffe}")];
        let (tally, verdict) = (Tally::default(), Violation::new("\u{ffff}", &text).into());
        let mut results = results(&scenarios, &tally, &verdict);
        results[0].failures[0].page.clone_from(&text);
        let is_allowed = |char: &char| matches!(char, '\t' | '\n' | '\r' | ' '..='\u{fffd}' | '\u{10000}'..);
        assert_eq!(junit(&results).chars().find(|char| !is_allowed(char)), None);
    }

    /// Line breaks, and commas in paths, are escaped.
    #[test]
    fn every_github_annotation_is_one_line() {
        assert_eq!(
            written(github),
            "::error file=scenarios/a/b%2Cc.toml,title=a/b seed 7%3A linearizable::VIOLATED  a/b   seed 7%0A 100%25 <script>\n"
        );
    }

    /// GitHub cuts off the end of an annotation, which has the command that replays the failure.
    #[test]
    fn a_long_github_annotation_loses_its_middle() {
        let scenarios = [Scenario::named("a/b"), Scenario::named("a/ok")];
        let (tally, verdict) = (Tally::default(), Violation::new("linearizable", "read 0").into());
        for timeline in ["n1 → 🦀\n".repeat(900), "🦀".repeat(2100) + "\n"] {
            let mut results = results(&scenarios, &tally, &verdict);
            results[0].failures[0].page = format!("VIOLATED\n{timeline} replay   a/b --seed 7");
            let annotation = github(&results).trim_end().replace("%0A", "\n");
            let (_, message) = annotation.rsplit_once("::").unwrap();
            assert!(message.encode_utf16().count() <= 4096);
            assert!(
                message.starts_with("VIOLATED\n") && message.ends_with("\n replay   a/b --seed 7"),
                "{message}"
            );
        }
    }

    #[test]
    fn every_scenario_is_one_line_of_json() {
        let text = written(json_lines);
        let lines: Vec<serde_json::Value> =
            text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
        assert_eq!(lines.len(), 2);
        assert_eq!((&lines[0]["outcome"], &lines[1]["outcome"]), (&"violated".into(), &"ok".into()));
        assert_eq!(lines[0]["failures"][0]["seed"], 7);
        assert_eq!(lines[0]["failures"][0]["replay"], "stormglass replay a/b --seed 7");
    }
}
