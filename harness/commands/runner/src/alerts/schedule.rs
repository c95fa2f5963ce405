//! When groups are evaluated. `promtool` evaluates all groups at every step, so the rules of other groups are rewritten:
//!
//! ```text
//! expr ──record──▶ now ──record──▶ held ──▶ the rule, with `for` rounded up to its interval
//!                                   takes `now` when the group is due, and keeps its value in between
//! ```
//!
//! Prometheus derives the phase of a group from a hash of its name and file, so a test tries several phases.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use stormglass_core::time::{Duration, Time};

use crate::alerts::rules::{Group, Rule, Rules, duration};

/// The most phases in one test. Each takes as long as the test of rules without intervals.
const PHASES: u64 = 10;
/// The most steps from one scrape to the next.
const STEPS_PER_SCRAPE: u64 = 100;
/// Queries do not see a sample after this many milliseconds.
const LOOKBACK: u64 = 300_000;

/// Rules with the times of their evaluations. All numbers are milliseconds.
#[derive(Clone)]
pub(crate) struct Schedule {
    pub(crate) rules: Rules,
    /// The interval of scrapes, and of groups without their own.
    scrape: u64,
    /// The interval of `promtool`, which divides all others.
    step: u64,
}

/// For each interval that is longer than a step, when its groups are first evaluated.
#[derive(Clone)]
pub(crate) struct Phase(Vec<(u64, u64)>);

impl Schedule {
    /// Returns an error if the intervals have no useful common divisor.
    pub(crate) fn new(rules: Rules, scrape: Duration) -> Result<Schedule, String> {
        let (scrape, mut step) = (scrape.as_millis(), scrape.as_millis());
        for group in &rules.groups {
            for (key, time) in [("interval", group.interval), ("query_offset", group.query_offset)] {
                step = time.map_or(step, |time| gcd(step, time.as_millis()));
                if scrape / step > STEPS_PER_SCRAPE {
                    return Err(format!(
                        "group `{}`: its `{key}` needs more than {STEPS_PER_SCRAPE} evaluations for each scrape; choose an \
                         `alerts.interval` that divides it",
                        group.name
                    ));
                }
            }
        }
        Ok(Schedule { rules, scrape, step })
    }

    pub(crate) fn step(&self) -> Duration {
        Duration::from_millis(self.step)
    }

    /// The phases to test, evenly spaced. In the first one, slow groups just miss the first scrape after `fault`.
    pub(crate) fn phases(&self, fault: Time) -> Vec<Phase> {
        let all = self.rules.groups.iter().map(|group| self.interval(group));
        let intervals: BTreeSet<u64> = all.filter(|&interval| interval > self.step).collect();
        let slowest = intervals.last().filter(|&&interval| interval > self.scrape);
        let count = slowest.map_or(1, |interval| PHASES.min(interval / self.step));
        let seen = fault.as_nanos().div_ceil(1_000_000).next_multiple_of(self.scrape);
        let first = |phase: u64, interval: u64| match interval > self.scrape {
            true => {
                (seen + interval - self.step + phase * (interval / self.step) / count * self.step) % interval
            }
            false => 0,
        };
        let phase =
            |phase| Phase(intervals.iter().map(|&interval| (interval, first(phase, interval))).collect());
        (0..count).map(phase).collect()
    }

    /// What delays the alerts of each group in this phase, one sentence each.
    pub(crate) fn delays(&self, phase: &Phase) -> Vec<String> {
        let mut lines = Vec::new();
        for group in &self.rules.groups {
            let (name, interval) = (&group.name, self.interval(group));
            if let Some(&(_, first)) =
                phase.0.iter().find(|&&(every, _)| every == interval && every > self.scrape)
            {
                let (every, first) =
                    (Duration::from_millis(interval), Time::ZERO + Duration::from_millis(first));
                lines.push(format!(
                    "the group `{name}` is evaluated every {every}, in this test from {first}"
                ));
            }
            if let Some(offset) = group.query_offset.filter(|offset| !offset.is_zero()) {
                lines.push(format!("the group `{name}` has a query offset of {offset}"));
            }
        }
        lines
    }

    /// The rules for `promtool`; `None` if the file is right as it is.
    pub(crate) fn rewritten(&self) -> Option<String> {
        let is_usual = |group: &Group| self.interval(group) == self.step && group.query_offset.is_none();
        if self.rules.is_plain && self.rules.groups.iter().all(is_usual) {
            return None;
        }
        let (sparse, delays) = (self.sparse_series(), self.offsets());
        let mut numbers = 0..;
        let groups = self.rules.groups.iter().map(|group| {
            let rules = group.rules.iter().zip(&mut numbers);
            let rules = rules.flat_map(|(rule, number)| {
                self.rewrite(rule, number, self.interval(group), delays[number], &sparse)
            });
            let mut keys = group.keys.clone();
            keys.insert("rules".to_owned(), rules.collect());
            keys.insert("name".to_owned(), group.name.clone().into());
            Value::from(keys)
        });
        Some(format!("{:#}\n", json!({ "groups": groups.collect::<Value>() })))
    }

    fn interval(&self, group: &Group) -> u64 {
        group.interval.map_or(self.scrape, Duration::as_millis)
    }

    /// The names that slow groups record, and that some rule selects with a range. A range must contain only the samples of real
    /// evaluations, so it reads a copy that has no others.
    fn sparse_series(&self) -> BTreeSet<&str> {
        let ranges =
            self.rules.all().flat_map(|rule| &rule.selectors).filter(|selector| selector.range_of.is_some());
        let ranges: BTreeSet<&str> = ranges.filter_map(|selector| selector.name.as_deref()).collect();
        let slow = self.rules.groups.iter().filter(|group| self.interval(group) > self.step);
        slow.flat_map(|group| &group.rules)
            .filter_map(Rule::record)
            .filter(|name| ranges.contains(name))
            .collect()
    }

    /// For each rule, how old the data is that it sees: the longest `query_offset` of its own group and of the rules that it reads.
    /// Recorded samples have the time of their data, so offsets do not add up.
    fn offsets(&self) -> Vec<u64> {
        let own = |group: &Group| vec![group.query_offset.map_or(0, Duration::as_millis); group.rules.len()];
        let mut offsets: Vec<u64> = self.rules.groups.iter().flat_map(own).collect();
        let rules: Vec<&Rule> = self.rules.all().collect();
        for (index, rule) in rules.iter().enumerate() {
            let sources =
                (0..index).filter(|&source| rules[source].record().is_some() && rule.reads(rules[source]));
            offsets[index] = sources.map(|source| offsets[source]).fold(offsets[index], u64::max);
        }
        offsets
    }

    /// The rules that take the place of one.
    fn rewrite(
        &self,
        rule: &Rule,
        number: usize,
        interval: u64,
        offset: u64,
        sparse: &BTreeSet<&str>,
    ) -> Vec<Value> {
        let mut expression = rule.expression.clone();
        for name in rule.selectors.iter().rev().filter_map(|selector| selector.range_of.clone()) {
            if sparse.contains(&rule.expression[name.clone()]) {
                expression.replace_range(name.clone(), &sparse_name(&rule.expression[name]));
            }
        }
        let (is_slow, is_delayed) = (interval > self.step, offset > 0 && rule.alert().is_some());
        let (mut rules, mut keys) = (Vec::new(), rule.keys.clone());
        // The name of the rule helps to understand the errors of `promtool`.
        let name = rule
            .alert()
            .or(rule.record())
            .unwrap_or_default()
            .replace(|c: char| !c.is_ascii_alphanumeric(), "_");
        let (now, held) = (format!("stormglass:{number}:{name}"), format!("stormglass:{number}:held"));
        let age = format!(
            "(round(vector(time() * 1000)) + {interval} - scalar({})) % {interval}",
            first_series(interval)
        );
        if is_slow || is_delayed {
            rules.push(json!({ "record": now, "expr": std::mem::replace(&mut expression, now.clone()) }));
        }
        if is_slow {
            let holding = format!("({now} and on() {age} == 0) or ({held} unless on() {age} == 0)");
            rules.push(json!({ "record": held, "expr": holding }));
            expression = held;
            for key in ["for", "keep_firing_for"] {
                if let Some(time) = keys.get(key).and_then(duration).filter(|time| !time.is_zero()) {
                    keys.insert(
                        key.to_owned(),
                        format!("{}ms", time.as_millis().next_multiple_of(interval)).into(),
                    );
                }
            }
        }
        if let Some(name) = rule.record().filter(|name| sparse.contains(name)) {
            let mut copy = keys.clone();
            let due = if is_slow { format!("{expression} and on() {age} == 0") } else { expression.clone() };
            copy.extend([("record".to_owned(), sparse_name(name).into()), ("expr".to_owned(), due.into())]);
            rules.push(copy.into());
        }
        if is_delayed {
            expression += &format!(" offset {offset}ms");
        } else if is_slow && interval > LOOKBACK && rule.record().is_some() {
            expression += &format!(" and on() {age} < {LOOKBACK}");
        }
        keys.insert("expr".to_owned(), expression.into());
        rules.push(keys.into());
        rules
    }
}

impl Phase {
    /// The constant series that tell rewritten rules about this phase.
    pub(crate) fn series(&self) -> impl Iterator<Item = (String, u64)> {
        self.0.iter().map(|&(interval, first)| (first_series(interval), first))
    }
}

fn first_series(interval: u64) -> String {
    format!("stormglass:first_evaluation:every_{interval}ms")
}

fn sparse_name(name: &str) -> String {
    format!("stormglass:samples:{name}")
}

const fn gcd(one: u64, other: u64) -> u64 {
    if other == 0 { one } else { gcd(other, one % other) }
}
