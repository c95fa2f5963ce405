//! What rules read that the nodes do not expose, and which alerts a run therefore cannot test.

use std::collections::BTreeSet;

use stormglass_plan::alerts::ExpectedAlert;

use crate::alerts::rules::{ALERT_SERIES, Rule, Rules};
use crate::alerts::selector::Selector;
use crate::alerts::series::Labels;

/// Compares rules with the series of one seed.
pub(crate) struct Coverage {
    /// The selectors that match no series of any node.
    missing: BTreeSet<String>,
    /// The alerts that nothing in the system can influence, such as a watchdog or the absence of another job.
    unrelated: BTreeSet<String>,
    /// The alerts that are declared to be always firing.
    declared: BTreeSet<String>,
}

impl Coverage {
    /// An alert in `expected` is always tested: if it always fired, it would meet its expectation without noticing any fault.
    pub(crate) fn new(rules: &Rules, exposed: &BTreeSet<&Labels>, expected: &[ExpectedAlert]) -> Coverage {
        let recorded: BTreeSet<&str> = rules.all().filter_map(Rule::record).chain(ALERT_SERIES).collect();
        let selectors = rules.all().flat_map(|rule| &rule.selectors);
        let missing = selectors
            .filter(|selector| !is_in(selector, &recorded) && !is_exposed(selector, exposed, |_| true));

        // Other labels than the job may be missing because of a mistake in a rule about this system.
        let is_related = |rule: &Rule, related: &BTreeSet<&str>| {
            let of_this_job = |selector| is_exposed(selector, exposed, |label| label == "job");
            rule.selectors.iter().any(|selector| is_in(selector, related) || of_this_job(selector))
        };
        let mut related = BTreeSet::from(ALERT_SERIES);
        loop {
            let more = rules.all().filter(|rule| is_related(rule, &related)).filter_map(Rule::record);
            let more: Vec<&str> = more.filter(|name| !related.contains(name)).collect();
            if more.is_empty() {
                break;
            }
            related.extend(more);
        }

        let is_expected =
            |name: &&str| expected.iter().any(|one| one.alert.split('{').next().map(str::trim) == Some(name));
        // Several rules can have the same alert.
        let alerts = |holds: &dyn Fn(&Rule) -> bool| -> BTreeSet<String> {
            let all_hold = |name: &&str| rules.all().filter(|rule| rule.alert() == Some(name)).all(holds);
            rules
                .all()
                .filter_map(Rule::alert)
                .filter(all_hold)
                .filter(|name| !is_expected(name))
                .map(str::to_owned)
                .collect()
        };
        let declared = alerts(&Rule::is_always_firing);
        let unrelated = &alerts(&|rule| rule.is_always_firing() || !is_related(rule, &related)) - &declared;
        Coverage { missing: missing.map(|selector| selector.text.clone()).collect(), unrelated, declared }
    }

    /// The alerts that may fire at any time.
    pub(crate) fn exempt(&self) -> impl Iterator<Item = &str> {
        self.unrelated.union(&self.declared).map(String::as_str)
    }

    /// What the user should know about a test of the rules, one sentence each.
    pub(crate) fn remarks(&self) -> Vec<String> {
        let sentences = [
            ("the rules read series that no node exposes", &self.missing),
            (
                "these alerts may fire at any time, because they read no series of this system",
                &self.unrelated,
            ),
        ];
        let sentences = sentences.into_iter().filter(|(_, names)| !names.is_empty());
        let list = |names: &BTreeSet<String>| names.iter().cloned().collect::<Vec<_>>().join(", ");
        sentences.map(|(sentence, names)| format!("{sentence}: {}", list(names))).collect()
    }
}

fn is_in(selector: &Selector, names: &BTreeSet<&str>) -> bool {
    selector.name.as_deref().is_some_and(|name| names.contains(name))
}

/// Whether some series may match the name of the selector, and its matchers for the labels that count.
fn is_exposed(selector: &Selector, exposed: &BTreeSet<&Labels>, counts: fn(&str) -> bool) -> bool {
    exposed.iter().any(|labels| {
        let value = |label: &str| labels.get(label).map_or("", String::as_str);
        let mut matchers = selector.matchers.iter().filter(|matcher| counts(&matcher.label));
        selector.name.as_ref().is_none_or(|name| name == value("__name__"))
            && matchers.all(|matcher| matcher.may_match(value(&matcher.label)))
    })
}
