//! Compares the labels in `[alerts]` with those that the rules can produce. An alert with other labels never fires, so it would always be quiet.

use stormglass_plan::problem::{Problem, nearest};

use crate::alerts::label_values::{Exposed, Others, Tracer, Values};
use crate::alerts::rules::Rules;
use crate::alerts::selector::{Matcher, selectors};

/// Checks the labels of `Name{labels}`, which is at `path`. Returns a warning for each doubtful label.
///
/// # Errors
/// If no rule can produce an alert that it selects.
pub(crate) fn check(
    alert: &str,
    path: &str,
    rules: &Rules,
    exposed: Option<Exposed<'_>>,
) -> Result<Vec<String>, Problem> {
    let Some(open) = alert.find('{') else { return Ok(Vec::new()) };
    let name = alert[..open].trim();
    let matchers: Vec<Matcher> = selectors(&alert[open..]).into_iter().flat_map(|one| one.matchers).collect();
    let mut producers: Vec<_> =
        rules.with_groups().filter(|(_, rule)| rule.alert() == Some(name)).map(|rule| (rule, true)).collect();
    let mut warnings = Vec::new();
    for matcher in &matchers {
        let Matcher { label, operator, value } = matcher;
        let (written, mut all) = (format!("{label}{operator}\"{value}\""), Values::default());
        for ((group, rule), is_selected) in &mut producers {
            let values = Tracer::new(rules, exposed, label).of_rule(group, rule);
            *is_selected &= can_match(matcher, &values);
            all.add(values);
        }
        if !can_match(matcher, &all) {
            let message = format!("no rule gives the alert {name} the label `{written}`");
            // This cannot be a misspelling. The rules fail to say where the fault is, so they fail their test.
            if *value == format!("${label}") {
                return Ok(vec![message]);
            }
            return Err(with_advice(Problem::new(path, message), matcher, &all));
        }
        let is_unknown =
            |part: &&str| !part.is_empty() && !all.known.iter().any(|known| fits(matcher, part, known));
        if let Some(part) = parts(matcher).into_iter().flatten().find(is_unknown) {
            match all.others {
                Others::Impossible => warnings
                    .push(format!("{path} has `{written}`, but no rule gives {name} the value `{part}`")),
                Others::Unseen => warnings.push(format!(
                    "{path} has `{written}`, but no series of this run has the value `{part}`"
                )),
                Others::Possible => {}
            }
        }
    }
    if producers.iter().any(|&(_, is_selected)| is_selected) {
        return Ok(warnings);
    }
    Err(Problem::new(
        path,
        format!("no single rule gives the alert {name} all the labels `{}`", alert[open..].trim()),
    ))
}

fn with_advice(problem: Problem, Matcher { label, value, .. }: &Matcher, values: &Values) -> Problem {
    let known: Vec<&str> =
        values.known.iter().map(String::as_str).filter(|value| !value.is_empty()).collect();
    if known.is_empty() {
        return problem.help(format!(
            "the alert has no label `{label}`; check its spelling, and that no aggregation removes it"
        ));
    }
    let problem = problem.expected(format!("a match for `{}`", known.join("` or `")));
    match nearest(value, &known).filter(|nearest| nearest != value) {
        Some(nearest) => problem.help(format!("did you mean `{nearest}`?")),
        None => problem,
    }
}

fn can_match(matcher: &Matcher, values: &Values) -> bool {
    let is_negated = matcher.operator.starts_with('!');
    let matches = |value: &String| match parts(matcher) {
        Some(parts) => parts.iter().any(|part| fits(matcher, part, value)) != is_negated,
        // A variable stands for the label of a node.
        None if matcher.operator == "=" && matcher.value.contains('$') => !value.is_empty(),
        None => true,
    };
    values.others != Others::Impossible || values.known.iter().any(matches)
}

/// The value of a matcher, or the alternatives of its regular expression. `None` if it has variables, escapes, or other patterns than `.`,
/// `.*` and `.+`.
fn parts(matcher: &Matcher) -> Option<Vec<&str>> {
    let value = &matcher.value[..];
    match &matcher.operator[..] {
        "=" | "!=" if !value.contains(['$', '\\']) => Some(vec![value]),
        "=~" | "!~" => {
            let value = value.strip_prefix('^').unwrap_or(value);
            let value = value.strip_suffix('$').unwrap_or(value);
            let value = value.strip_prefix('(').and_then(|inner| inner.strip_suffix(')')).unwrap_or(value);
            let plain = value.replace(".*", "").replace(".+", "");
            (!plain.contains(|letter| r"\$^*+?()[]{}".contains(letter))).then(|| value.split('|').collect())
        }
        _ => None,
    }
}

/// Whether a value equals one of the [`parts`] of a matcher, or matches it.
fn fits(matcher: &Matcher, part: &str, value: &str) -> bool {
    if !matcher.operator.ends_with('~') {
        return part == value;
    }
    let (pattern, value): (Vec<char>, Vec<char>) =
        (part.replace(".+", "..*").chars().collect(), value.chars().collect());
    matches_pattern(&pattern, &value)
}

fn matches_pattern(pattern: &[char], value: &[char]) -> bool {
    match (pattern, value) {
        (['.', '*', rest @ ..], _) => {
            (0..=value.len()).any(|skipped| matches_pattern(rest, &value[skipped..]))
        }
        ([wanted, rest @ ..], [found, others @ ..]) => {
            (*wanted == '.' || wanted == found) && matches_pattern(rest, others)
        }
        _ => pattern.is_empty() && value.is_empty(),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::alerts::series::Labels;

    const RULES: &str = r#"
groups:
  - name: all
    labels: { team: storage }
    rules:
      - { alert: Down, expr: up == 0, labels: { severity: page, tier: 1 } }
      - { alert: Down, expr: up == 0, labels: { severity: ticket, tier: 2 } }
      - { alert: Many, expr: count(up == 0) > 0 }
      - { alert: Before, expr: 'SUM BY (instance) (rate(requests[5m:1m] offset 1m)) > bool (1)' }
      - { alert: After, expr: 'sum(requests) without (instance) or topk(1, lag)' }
      - { alert: Filtered, expr: 'count(up) > 0 and on () requests unless (requests)' }
      - { alert: Joined, expr: 'up * on (instance) group_left (outcome) requests' }
      - { alert: Template, expr: count(up), labels: { severity: '{{ if gt $value 1.0 }}page{{ end }}' } }
      - { alert: Renamed, expr: 'label_replace(label_replace(up{job="raft"}, "host", "$1", "instance", "(.*)"), "kind", "node", "", "")' }
      - { alert: Counted, expr: 'count_values("state", up)' }
      - { alert: Absent, expr: 'absent(up{job="api"})' }
      - { alert: Foreign, expr: 'node_load1 > 4' }
      - { alert: Meta, expr: 'ALERTS{alertname="Down"}' }
      - { record: 'down:sum', expr: 'sum by (instance) (up)', labels: { window: 5m } }
      - { alert: Recorded, expr: 'down:sum == 0' }
      - { record: seen, expr: 'up or seen' }
      - { alert: Cycle, expr: seen }
"#;

    /// The error or the warnings about an alert, with the series of a run.
    fn checked(rules: &str, alert: &str) -> Result<String, String> {
        let series =
            [("up", "n1", None), ("up", "n2", None), ("requests", "n1", Some("ok")), ("lag", "n1", None)];
        let series = series.map(|(name, instance, outcome)| {
            let labels = [("__name__", name), ("job", "raft"), ("instance", instance)].into_iter();
            let labels = labels.chain(outcome.map(|outcome| ("outcome", outcome)));
            labels.map(|(label, value)| (label.to_owned(), value.to_owned())).collect::<Labels>()
        });
        let (rules, series) = (Rules::read(rules).unwrap(), BTreeSet::from_iter(&series));
        let result =
            check(alert, "quiet", &rules, Some(Exposed { series: &series, fixed: &["job", "instance"] }));
        assert!(
            result.is_err() || check(alert, "quiet", &rules, None).is_ok(),
            "{alert} is rejected only before the run"
        );
        result.map(|warnings| warnings.concat()).map_err(|problem| problem.message)
    }

    #[test]
    fn labels_from_rules_series_and_templates_are_accepted() {
        for alert in [
            r#"Down{severity="ticket", tier="2", team="storage", instance="n2", job="raft"}"#,
            r#"Down{severity=~"^(page|tick.+)$", instance=~"n[0-9]", zone="", alertname="Down"}"#,
            r#"Down{severity!="page", instance="$instance"}"#,
            r#"Before{instance="n2"}"#,
            r#"After{outcome="ok", instance="n1"}"#,
            r#"Joined{outcome="ok"}"#,
            r#"Template{severity="anything"}"#,
            r#"Renamed{host="n1", kind="node", instance="n1"}"#,
            r#"Counted{state="0"}"#,
            r#"Absent{job="api"}"#,
            r#"Foreign{device="sda"}"#,
            r#"Meta{severity="page"}"#,
            r#"Recorded{window="5m", instance="n1"}"#,
            r#"Cycle{instance="n1"}"#,
        ] {
            assert_eq!(checked(RULES, alert), Ok(String::new()), "{alert}");
        }
    }

    #[test]
    fn a_label_that_no_rule_can_produce_is_named() {
        for (name, labels) in [
            ("Down", r#"severity="pgae""#),
            ("Down", r#"sevrity="page""#),
            ("Down", r#"severity=~"pgae|tciket.*""#),
            ("Down", r#"severity!~"page|ticket""#),
            ("Down", r#"severity="page", tier="2""#),
            ("Down", r#"team="network""#),
            ("Down", r#"instance="n3""#),
            ("Down", r#"alertstate="pending""#),
            ("Down", r#"instnace="$instance""#),
            ("Many", r#"instance="n1""#),
            ("Many", r#"instance=~".+""#),
            ("Before", r#"outcome="ok""#),
            ("Filtered", r#"outcome="ok""#),
            ("Renamed", r#"kind="ndoe""#),
            ("Absent", r#"job="raft""#),
            ("Recorded", r#"window="1h""#),
            ("Recorded", r#"job="raft""#),
        ] {
            let result = checked(RULES, &format!("{name}{{{labels}}}"));
            assert!(
                result.as_ref().is_err_and(|error| error.contains(labels)),
                "{name} {labels}: {result:?}"
            );
        }
    }

    #[test]
    fn a_value_that_may_be_meant_gets_a_warning() {
        for (alert, value) in [
            (r#"Down{severity=~"page|tciket"}"#, "`tciket`"),
            (r#"Down{severity!="tciket"}"#, "`tciket`"),
            (r#"After{outcome="error"}"#, "`error`"),
            (r#"Many{instance="$instance"}"#, r#"`instance="$instance"`"#),
        ] {
            assert!(checked(RULES, alert).unwrap().ends_with(value), "{alert}");
        }
    }

    /// `promtool` reports invalid expressions, after this check.
    #[test]
    fn every_part_of_an_expression_is_traced_to_its_end() {
        let whole = r#"sum by (a) (label_replace(up{a="b"}[5m], "c", "d")) without (e) or on (f) ({g="h"})"#;
        for (start, end) in
            (0..whole.len()).flat_map(|start| (start..=whole.len()).map(move |end| (start, end)))
        {
            let rules =
                format!("groups: [{{ name: a, rules: [{{ alert: A, expr: '{}' }}] }}]", &whole[start..end]);
            assert!(checked(&rules, r#"A{z=""}"#).is_ok(), "{rules}");
        }
    }
}
