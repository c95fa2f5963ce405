//! The check `alerts`: from the table of a scenario to a verdict.

use std::path::{Path, PathBuf};

use stormglass_core::milestone::{Milestone, MilestoneKind};
use stormglass_core::numbered::sort_by_key;
use stormglass_core::random::Seed;
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_explore::Case;
use stormglass_explore::report::{ALERTS, Line};
use stormglass_plan::alerts::Alerts;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Expect, Scenario};

use crate::alerts::coverage::Coverage;
use crate::alerts::expectation::{self, Expectation, Window, firing_except};
use crate::alerts::label_values::Exposed;
use crate::alerts::promtool::{FailedQuery, Promtool, RULES};
use crate::alerts::rule_test::{RuleTest, ScrapedRun, TestGroup};
use crate::alerts::rules::Rules;
use crate::alerts::schedule::Schedule;
use crate::alerts::scrape::{Incident, scrape, times};
use crate::alerts::validation::{fixed_labels, validate, validate_alerts};

const DEFAULT_INTERVAL: Duration = Duration::from_secs(1);

/// Alerting rules, and what a scenario asserts about them.
#[derive(Clone)]
pub struct AlertCheck {
    alerts: Alerts,
    fixed_labels: Vec<&'static str>,
    interval: Duration,
    file: PathBuf,
    /// The text of the file.
    text: String,
    schedule: Schedule,
    rewritten: Option<String>,
}

/// Whether the scenario expects that its rules fail their test. It cannot run without `promtool`.
#[must_use]
pub fn needs_promtool(scenario: &Scenario) -> bool {
    matches!(&scenario.expect, Expect::ViolatedBy(checks) if *checks == [ALERTS])
}

impl AlertCheck {
    /// Reads the rules of a scenario whose file is in `folder`; `None` if it asserts nothing about alerts.
    ///
    /// # Errors
    /// If its table `[alerts]` is invalid, or the rules cannot be read.
    pub fn of(scenario: &Scenario, folder: &Path) -> Result<Option<AlertCheck>, Problem> {
        AlertCheck::reading(scenario, folder, |file| {
            stormglass_files::text::decode(std::fs::read(file)?).map_err(std::io::Error::other)
        })
    }

    /// As [`AlertCheck::of`], with a function that returns the text of the file of rules.
    ///
    /// # Errors
    /// If the table `[alerts]` is invalid, or `read` fails.
    pub fn reading(
        scenario: &Scenario,
        folder: &Path,
        read: impl FnOnce(&Path) -> std::io::Result<String>,
    ) -> Result<Option<AlertCheck>, Problem> {
        let Some(alerts) = scenario.alerts.clone() else { return Ok(None) };
        let interval = alerts.interval.unwrap_or(DEFAULT_INTERVAL);
        validate(&alerts, interval, scenario)?;
        let file = folder.join(&alerts.rules);
        let text = read(&file).map_err(|error| {
            Problem::new("alerts.rules", format!("the rules `{}` cannot be read: {error}", file.display()))
        })?;
        let schedule = Rules::read(&text)
            .and_then(|rules| Schedule::new(rules, interval))
            .map_err(|error| in_rules(format!("the rules `{}` are invalid: {error}", file.display())))?;
        validate_alerts(&alerts, &schedule.rules, None)?;
        Ok(Some(AlertCheck {
            alerts,
            fixed_labels: fixed_labels(scenario),
            interval,
            file,
            text,
            rewritten: schedule.rewritten(),
            schedule,
        }))
    }

    /// The file with the rules.
    #[must_use]
    pub fn file(&self) -> &Path {
        &self.file
    }

    /// The rules that a test needs instead of that file, if `promtool` cannot read the file or would ignore intervals in it.
    #[must_use]
    pub fn rewritten_rules(&self) -> Option<&str> {
        self.rewritten.as_deref()
    }

    /// Scrapes a seed with its faults and without them.
    ///
    /// # Errors
    /// If the seed cannot be scraped, or cannot test something that the scenario asserts.
    pub fn test(&self, case: &Case, seed: Seed) -> Result<RuleTest, Problem> {
        let (plan, simulation) = case.start(seed)?;
        let (rules, step) = (&self.schedule.rules, self.schedule.step());
        let (interval, end) = (self.interval, plan.timeline.end);
        let name = format!("{} seed {seed}", plan.scenario);
        let (series, incidents) = scrape(&plan, simulation, interval, rules)?;
        let (_, mut simulation) = case.start(seed)?;
        simulation.cancel_faults();
        let (calm_series, _) = scrape(&plan, simulation, interval, rules)?;

        let exposed = series.labels.iter().chain(&calm_series.labels).collect();
        let labels = Exposed { series: &exposed, fixed: &self.fixed_labels };
        let warnings = validate_alerts(&self.alerts, rules, Some(labels))?;
        let coverage = Coverage::new(rules, &exposed, &self.alerts.fires);
        let tested = firing_except(coverage.exempt());
        let phases = self.schedule.phases(incidents.first().map_or(Time::ZERO, |incident| incident.at));
        let expectations = expectation::of_run(&self.alerts, &tested, &incidents, step, end)?;
        let with_faults = ScrapedRun { name: name.clone(), series, incidents, expectations };
        let always = Window::between(Time::ZERO, end, step).expect("the first evaluation is at time zero");
        let calm = ScrapedRun {
            name: name + " without faults",
            series: calm_series,
            incidents: Vec::new(),
            expectations: vec![Expectation::quiet(&tested, &always, "in the same run without faults")],
        };
        let order = rules.groups.iter().map(|group| group.name.clone()).collect();
        Ok(RuleTest { interval, step, end, runs: [with_faults, calm], phases, order, coverage, warnings })
    }

    /// The verdict of `promtool`. A violation comes with the timeline of its run.
    ///
    /// # Errors
    /// If `promtool` cannot run, or rejects the rules.
    pub fn judge(&self, promtool: &Promtool, test: &RuleTest) -> Result<(Verdict, Vec<Line>), Problem> {
        let failures = self.run(promtool, &test.file(RULES))?;
        let all = test
            .groups()
            .into_iter()
            .flat_map(|group| group.expectations.iter().map(move |one| (group, one)));
        let all: Vec<(TestGroup<'_>, &Expectation)> = all.collect();
        let mut failed = failures.iter().map(|failure| all[failure.number]);
        let Some((group, first)) = failed.next() else { return Ok((Verdict::Ok, Vec::new())) };
        let mut evidence = Vec::new();
        // Each expectation can fail in several phases.
        for (_, other) in failed.filter(|(_, other)| other.text != first.text) {
            let line = format!("also failed: {}", other.text);
            if !evidence.contains(&line) {
                evidence.push(line);
            }
        }
        evidence.extend(self.schedule.delays(group.phase));
        evidence.extend(test.remarks());
        evidence.push(format!("promtool tested the rules in {}", self.alerts.rules));
        let violation = Violation::new(ALERTS, format!("failed: {}", first.text));
        let violation = Violation { at: Some(first.at), evidence, ..violation };
        let changes = lines(self.changes_in(promtool, test, group, &failures[0].alerts)?);
        Ok((violation.into(), with_faults(&group.run.incidents, changes)))
    }

    /// When alerts began and ceased to fire in the run with faults.
    ///
    /// # Errors
    /// If `promtool` cannot run, or rejects the rules.
    pub fn changes(&self, promtool: &Promtool, test: &RuleTest) -> Result<Vec<Line>, Problem> {
        self.changes_in(promtool, test, test.groups()[0], &[]).map(lines)
    }

    /// These [changes](AlertCheck::changes) and the faults, in order of time.
    ///
    /// # Errors
    /// If `promtool` cannot run, or rejects the rules.
    pub fn timeline(&self, promtool: &Promtool, test: &RuleTest) -> Result<Vec<Line>, Problem> {
        Ok(with_faults(&test.runs[0].incidents, self.changes(promtool, test)?))
    }

    /// These [changes](AlertCheck::changes) for the page of the run.
    pub(crate) fn milestones(
        &self,
        promtool: &Promtool,
        test: &RuleTest,
    ) -> Result<Vec<(Time, Milestone)>, Problem> {
        let changes = self.changes_in(promtool, test, test.groups()[0], &[])?;
        Ok(changes.into_iter().map(|(kind, line)| (line.at, Milestone::new(kind, line.text))).collect())
    }

    /// `promtool` prints results only for failed queries, so this asserts for each evaluation that no alert fires.
    fn changes_in(
        &self,
        promtool: &Promtool,
        test: &RuleTest,
        group: TestGroup<'_>,
        marked: &[String],
    ) -> Result<Vec<(MilestoneKind, Line)>, Problem> {
        let tested = firing_except(test.coverage.exempt());
        let probe = |at| Expectation { text: String::new(), query: tested.clone(), at };
        let probes: Vec<Expectation> = times(test.step, test.end).map(probe).collect();
        let file = test.file_with(RULES, &[TestGroup { expectations: &probes, ..group }]);
        let mut firing = vec![Vec::new(); probes.len() + 1];
        for failure in self.run(promtool, &file)? {
            firing[failure.number + 1] = failure.alerts;
        }
        let mut lines = Vec::new();
        for (probe, pair) in probes.iter().zip(firing.windows(2)) {
            for (kind, verb, with, without) in [
                (MilestoneKind::Resolution, "resolves", &pair[0], &pair[1]),
                (MilestoneKind::Alert, "fires", &pair[1], &pair[0]),
            ] {
                lines.extend(with.iter().filter(|alert| !without.contains(alert)).map(|alert| {
                    let text = format!("alert {alert} {verb}");
                    (kind, Line { at: probe.at, text, conflicting: marked.contains(alert), is_fault: false })
                }));
            }
        }
        Ok(lines)
    }

    fn run(&self, promtool: &Promtool, test: &str) -> Result<Vec<FailedQuery>, Problem> {
        match &self.rewritten {
            None => promtool.test(&self.text, test),
            Some(rules) => promtool.test(rules, test).map_err(|error| without_positions(&error)),
        }
        .map_err(in_rules)
    }
}

/// Removes positions such as `12:7: `, which refer to the rewritten rules. The message still names the group and the rule.
fn without_positions(message: &str) -> String {
    let is_number = |text: &str| text.parse::<u32>().is_ok();
    let is_position = |word: &str| {
        let parts = word.strip_suffix(':').and_then(|word| word.split_once(':'));
        parts.is_some_and(|(line, column)| is_number(line) && is_number(column))
    };
    let line = |line: &str| line.split(' ').filter(|word| !is_position(word)).collect::<Vec<_>>().join(" ");
    message.lines().map(line).collect::<Vec<_>>().join("\n")
}

fn in_rules(message: String) -> Problem {
    Problem::new("alerts.rules", message)
}

fn with_faults(incidents: &[Incident], changes: Vec<Line>) -> Vec<Line> {
    let mut lines = Vec::new();
    for Incident { kind, at, until, targets, .. } in incidents {
        let instances = targets.iter().flatten().filter(|(label, _)| *label == "instance");
        let nodes: String = instances.map(|(_, node)| format!(" {node}")).collect();
        lines.push(Line {
            at: *at,
            text: format!("fault {kind}{nodes}"),
            conflicting: false,
            is_fault: true,
        });
        if at < until {
            lines.push(Line {
                at: *until,
                text: format!("fault {kind} ends"),
                conflicting: false,
                is_fault: true,
            });
        }
    }
    lines.extend(changes);
    sort_by_key(&mut lines, |line| line.at);
    lines
}

fn lines(changes: Vec<(MilestoneKind, Line)>) -> Vec<Line> {
    changes.into_iter().map(|(_, line)| line).collect()
}
