//! Which values a label of an alert can have. It follows the label from the series through expressions and recording rules.
//!
//! The result may contain values that never occur, but lacks none that can.

use std::collections::BTreeSet;
use std::ops::Range;

use crate::alerts::rules::{ALERT_SERIES, Group, Rule, Rules};
use crate::alerts::selector::{GROUPING, KEYWORDS, Selector, selectors, tokens, unquoted};
use crate::alerts::series::Labels;
use crate::alerts::yaml::text;

/// The operators that keep only the labels in their `by`, or those that are not in their `without`.
const AGGREGATIONS: [&str; 10] =
    ["sum", "min", "max", "avg", "group", "stddev", "stdvar", "count", "count_values", "quantile"];

/// The values of one label. The empty value stands for a missing label.
#[derive(Default)]
pub(crate) struct Values {
    pub(crate) known: BTreeSet<String>,
    pub(crate) others: Others,
}

/// Whether a label can have other values than the known ones.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Others {
    #[default]
    Impossible,
    /// Not in this run, but perhaps in another.
    Unseen,
    /// Nothing is known about them.
    Possible,
}

/// The series of one seed.
#[derive(Clone, Copy)]
pub(crate) struct Exposed<'a> {
    pub(crate) series: &'a BTreeSet<&'a Labels>,
    /// The labels that the scraper adds, if they have the same values in all seeds.
    pub(crate) fixed: &'a [&'a str],
}

/// Follows one label.
pub(crate) struct Tracer<'a> {
    rules: &'a Rules,
    /// `None` before anything has run.
    exposed: Option<Exposed<'a>>,
    label: &'a str,
    /// The recorded series that are being followed. A rule may read its own.
    path: Vec<String>,
}

impl Values {
    fn one(value: impl Into<String>) -> Values {
        Values { known: BTreeSet::from([value.into()]), others: Others::Impossible }
    }

    fn any() -> Values {
        Values { known: BTreeSet::new(), others: Others::Possible }
    }

    pub(crate) fn add(&mut self, other: Values) {
        self.known.extend(other.known);
        self.others = self.others.max(other.others);
    }
}

impl<'a> Tracer<'a> {
    pub(crate) const fn new(rules: &'a Rules, exposed: Option<Exposed<'a>>, label: &'a str) -> Tracer<'a> {
        Tracer { rules, exposed, label, path: Vec::new() }
    }

    /// The values in what a rule of this group produces. The labels of the rule replace those of its group and its expression.
    pub(crate) fn of_rule(&mut self, group: &Group, rule: &Rule) -> Values {
        let written =
            [&rule.keys, &group.keys].into_iter().find_map(|keys| keys.get("labels")?.get(self.label));
        match (self.label, rule.alert(), written.map(text)) {
            ("alertname", Some(name), _) => Values::one(name),
            ("alertstate", Some(_), _) => Values::one("firing"),
            (.., Some(Some(value))) if !value.contains("{{") => Values::one(value),
            (.., Some(_)) => Values::any(),
            (.., None) => {
                let mut values = self.of_expression(&rule.expression, &tokens(&rule.expression));
                values.add(Values::one(""));
                values
            }
        }
    }

    /// The values of all operands, except those that only filter others.
    fn of_expression(&mut self, text: &str, mut spans: &[Range<usize>]) -> Values {
        let (mut values, mut is_filter) = (Values::default(), false);
        while !spans.is_empty() {
            let word = |index: usize| spans.get(index).map_or("", |span| &text[span.clone()]);
            let lower = |index: usize| word(index).to_ascii_lowercase();
            let (first, has_grouping) = (lower(0), GROUPING[..2].contains(&&lower(1)[..]));
            let end = |open: usize| closing(text, spans, open);
            let (length, found) = match &first[..] {
                "and" | "unless" | "or" => {
                    is_filter = first != "or";
                    (1, Values::default())
                }
                "(" => (end(0) + 1, self.of_expression(text, &spans[1..end(0)])),
                "[" => (end(0) + 1, Values::default()),
                _ if GROUPING.contains(&&first[..]) && word(1) == "(" => (end(1) + 1, Values::default()),
                _ if KEYWORDS.contains(&&first[..]) || !first.starts_with(is_start_of_operand) => {
                    (1, Values::default())
                }
                _ if word(1) == "(" || has_grouping => self.of_call(text, spans),
                _ => {
                    let last = [0, 1]
                        .into_iter()
                        .find(|&open| word(open) == "{")
                        .map_or(0, end)
                        .min(spans.len() - 1);
                    let selector = selectors(&text[spans[0].start..spans[last].end]).pop();
                    (last + 1, selector.map(|selector| self.of_selector(&selector)).unwrap_or_default())
                }
            };
            if !is_filter {
                values.add(found);
            }
            spans = spans.get(length..).unwrap_or_default();
        }
        values
    }

    /// The number of words in the call or aggregation at the beginning, and its values.
    fn of_call(&mut self, text: &str, spans: &[Range<usize>]) -> (usize, Values) {
        let word = |index: usize| spans.get(index).map_or("", |span| &text[span.clone()]);
        let lower = |index: usize| word(index).to_ascii_lowercase();
        let end = |open: usize| closing(text, spans, open);
        let open = if word(1) == "(" { 1 } else { end(2) + 1 };
        let close = end(open);
        let grouping = [1, close + 1].into_iter().find(|&index| GROUPING[..2].contains(&&lower(index)[..]));
        let is_kept = grouping.is_some_and(|at| {
            (at + 2..end(at + 1)).any(|index| unquoted(word(index)) == self.label) == (lower(at) == "by")
        });
        // The strings among the arguments. The first one names the label that some functions add.
        let (mut strings, mut index) = (Vec::new(), open + 1);
        while index < close {
            strings.extend(word(index).starts_with(['"', '\'', '`']).then(|| unquoted(word(index))));
            index = if ["(", "{"].contains(&word(index)) { end(index) + 1 } else { index + 1 };
        }
        let is_added = strings.first().is_some_and(|label| label == self.label);
        let mut values = self.of_expression(text, spans.get(open + 1..close).unwrap_or_default());
        match (&lower(0)[..], strings.get(1)) {
            ("label_replace", Some(value)) if is_added && !value.contains(['$', '\\']) => {
                values.add(Values::one(value));
            }
            ("label_replace" | "label_join" | "count_values", _) if is_added => values = Values::any(),
            ("info", _) => values = Values::any(),
            ("scalar", _) => values = Values::default(),
            (name, _) if AGGREGATIONS.contains(&name) && !is_kept => values = Values::default(),
            _ => {}
        }
        (grouping.map_or(close, |at| close.max(end(at + 1))) + 1, values)
    }

    fn of_selector(&mut self, selector: &Selector) -> Values {
        let label = self.label;
        let matchers = || selector.matchers.iter().filter(|matcher| matcher.label == label);
        // `absent` has this value even if no series has it.
        if let Some(equal) =
            matchers().find(|matcher| matcher.operator == "=" && !matcher.value.contains('\\'))
        {
            return Values::one(&equal.value);
        }
        let name = selector.name.as_deref().filter(|name| !ALERT_SERIES.contains(name));
        let Some(name) = name.filter(|name| !self.path.iter().any(|followed| followed == name)) else {
            return Values::any();
        };
        let mut sources = Vec::from_iter(self.of_metric(name));
        self.path.push(name.to_owned());
        for (group, rule) in self.rules.with_groups().filter(|(_, rule)| rule.record() == Some(name)) {
            sources.push(self.of_rule(group, rule));
        }
        self.path.pop();
        let mut values = sources.pop().unwrap_or_else(Values::any);
        sources.into_iter().for_each(|source| values.add(source));
        values.known.retain(|value| matchers().all(|matcher| matcher.may_match(value)));
        values
    }

    /// The values in the series of a metric; `None` if it has none.
    fn of_metric(&self, name: &str) -> Option<Values> {
        let Exposed { series, fixed } = self.exposed?;
        let is_own = |labels: &Labels| labels["__name__"] == name;
        let mut own = series.iter().filter(|labels| is_own(labels)).peekable();
        own.peek()?;
        if !own.any(|labels| labels.contains_key(self.label)) {
            return Some(Values::one(""));
        }
        // In another run, other nodes may expose the metric.
        let is_fixed = fixed.contains(&self.label);
        let known = series
            .iter()
            .filter(|labels| is_fixed || is_own(labels))
            .filter_map(|labels| labels.get(self.label));
        Some(Values {
            known: known.cloned().collect(),
            others: if is_fixed { Others::Impossible } else { Others::Unseen },
        })
    }
}

fn is_start_of_operand(letter: char) -> bool {
    letter.is_alphabetic() || "_:{".contains(letter)
}

/// The index of the bracket that closes the one at `open`. If there is none, the number of words.
fn closing(text: &str, spans: &[Range<usize>], open: usize) -> usize {
    let mut depth = 0;
    let closes = |&index: &usize| {
        match &text[spans[index].clone()] {
            "(" | "[" | "{" => depth += 1,
            ")" | "]" | "}" => depth -= 1,
            _ => {}
        }
        depth <= 0
    };
    (open..spans.len()).find(closes).unwrap_or(spans.len())
}
