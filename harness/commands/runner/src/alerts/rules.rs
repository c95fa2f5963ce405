//! Reads the groups of a file of rules: a file for Prometheus, or resources `PrometheusRule` for its operator on Kubernetes.

use serde_json::{Map, Value};
use stormglass_core::numbered::sort_by;
use stormglass_core::time::Duration;

use crate::alerts::selector::{Selector, selectors};
use crate::alerts::yaml::{self, text};

/// The annotation that declares an alert to fire at any time.
const ALWAYS_FIRING: &str = "stormglass_always_firing";
/// The series in which Prometheus records alerts.
pub(crate) const ALERT_SERIES: [&str; 2] = ["ALERTS", "ALERTS_FOR_STATE"];

/// All groups of a file.
#[derive(Clone)]
pub(crate) struct Rules {
    /// In the order in which they are evaluated.
    pub(crate) groups: Vec<Group>,
    /// Whether `promtool` can read the file as it is.
    pub(crate) is_plain: bool,
}

/// Rules that are evaluated together.
#[derive(Clone)]
pub(crate) struct Group {
    pub(crate) name: String,
    /// `None` for the default.
    pub(crate) interval: Option<Duration>,
    pub(crate) query_offset: Option<Duration>,
    pub(crate) rules: Vec<Rule>,
    /// The other keys, for `promtool`.
    pub(crate) keys: Map<String, Value>,
}

/// A recording rule or an alerting rule.
#[derive(Clone)]
pub(crate) struct Rule {
    pub(crate) expression: String,
    pub(crate) selectors: Vec<Selector>,
    /// All keys, for `promtool`.
    pub(crate) keys: Map<String, Value>,
}

impl Rules {
    /// Reads all documents of a file. Other resources of Kubernetes contain no rules, and are skipped.
    ///
    /// # Errors
    /// If it is not YAML or has another structure. Mistakes within a rule are left to `promtool`.
    pub(crate) fn read(text: &str) -> Result<Rules, String> {
        let documents = yaml::documents(text)?;
        let is_plain = documents.len() <= 1 && documents.iter().all(|document| document["kind"].is_null());
        let mut lists = Vec::new();
        for document in &documents {
            add_lists(document, &mut lists)?;
        }
        if lists.is_empty() && !is_plain {
            return Err("no resource has the kind `PrometheusRule`".to_owned());
        }
        let mut groups: Vec<Group> = Vec::new();
        for list in lists {
            let earlier = groups.len();
            for group in items(list, "groups")? {
                let mut group = Group::read(group)?;
                // A name must be unique only within its resource.
                while groups[..earlier].iter().any(|other| other.name == group.name) {
                    group.name.push('\'');
                }
                groups.push(group);
            }
        }
        Ok(Rules { groups: in_order(groups), is_plain })
    }

    /// The rules of all groups.
    pub(crate) fn all(&self) -> impl Iterator<Item = &Rule> {
        self.groups.iter().flat_map(|group| &group.rules)
    }

    /// The same rules, each with its group.
    pub(crate) fn with_groups(&self) -> impl Iterator<Item = (&Group, &Rule)> {
        self.groups.iter().flat_map(|group| group.rules.iter().map(move |rule| (group, rule)))
    }
}

impl Group {
    fn read(group: &Value) -> Result<Group, String> {
        let name = text(&group["name"]).ok_or("a group has no `name`")?;
        let in_group = |error: String| format!("group `{name}`: {error}");
        let mut keys = group.as_object().cloned().unwrap_or_default();
        let mut time = |key: &str| match keys.remove(key).filter(|value| !value.is_null()) {
            None => Ok(None),
            Some(value) => duration(&value)
                .map(Some)
                .ok_or_else(|| in_group(format!("`{key}` is {value}; expected a time such as 30s or 1m30s"))),
        };
        let interval = time("interval")?.filter(|interval| !interval.is_zero());
        let query_offset = time("query_offset")?;
        // The operator passes this on only to Thanos.
        keys.remove("partial_response_strategy");
        let rule = |rule: &Value| {
            let expression =
                text(&rule["expr"]).ok_or_else(|| in_group("a rule has no `expr`".to_owned()))?;
            let keys = rule.as_object().cloned().unwrap_or_default();
            Ok(Rule { selectors: selectors(&expression), expression, keys })
        };
        let rules =
            items(group, "rules").map_err(in_group)?.iter().map(rule).collect::<Result<_, String>>()?;
        Ok(Group { name, interval, query_offset, rules, keys })
    }

    fn reads(&self, other: &Group) -> bool {
        self.rules.iter().any(|rule| other.rules.iter().any(|source| rule.reads(source)))
    }
}

impl Rule {
    /// The name of the series that it records.
    pub(crate) fn record(&self) -> Option<&str> {
        self.keys.get("record")?.as_str()
    }

    /// The name of its alert.
    pub(crate) fn alert(&self) -> Option<&str> {
        self.keys.get("alert")?.as_str()
    }

    pub(crate) fn is_always_firing(&self) -> bool {
        let declared = self.keys.get("annotations").and_then(|annotations| text(&annotations[ALWAYS_FIRING]));
        declared.as_deref() == Some("true")
    }

    /// Whether it selects what another rule writes.
    pub(crate) fn reads(&self, source: &Rule) -> bool {
        let mut names = self.selectors.iter().filter_map(|selector| selector.name.as_deref());
        names.any(|name| source.record().map_or(ALERT_SERIES.contains(&name), |recorded| recorded == name))
    }
}

/// Adds the values that have a key `groups`.
fn add_lists<'v>(document: &'v Value, lists: &mut Vec<&'v Value>) -> Result<(), String> {
    match document["kind"].as_str() {
        Some("PrometheusRule") => lists.push(&document["spec"]),
        // The API server leaves out the kind of the items.
        Some("PrometheusRuleList") => {
            lists.extend(items(document, "items")?.iter().map(|item| &item["spec"]));
        }
        Some("List") => items(document, "items")?.iter().try_for_each(|item| add_lists(item, lists))?,
        Some(kind) if document["spec"].get("groups").is_some() => {
            return Err(format!(
                "a resource of the kind `{kind}` has groups; expected the kind `PrometheusRule`"
            ));
        }
        Some(_) => {}
        None if document.is_null() => {}
        None if document.get("groups").is_some() => lists.push(document),
        None => {
            return Err("expected the key `groups`, or a resource of the kind `PrometheusRule`".to_owned());
        }
    }
    Ok(())
}

fn items<'v>(parent: &'v Value, key: &str) -> Result<&'v [Value], String> {
    match &parent[key] {
        Value::Null => Ok(&[]),
        Value::Array(items) => Ok(items),
        _ => Err(format!("`{key}` must be a list")),
    }
}

/// Each group after the groups whose series it reads. Names decide the rest, so the order in the file has no effect.
fn in_order(mut groups: Vec<Group>) -> Vec<Group> {
    sort_by(&mut groups, |one, other| one.name.cmp(&other.name));
    let sources = |group: &Group| (0..groups.len()).filter(|&other| group.reads(&groups[other])).collect();
    let sources: Vec<Vec<usize>> = groups.iter().map(sources).collect();
    let (mut visited, mut order) = (vec![false; groups.len()], Vec::new());
    for group in 0..groups.len() {
        visit(group, &sources, &mut visited, &mut order);
    }
    order.into_iter().map(|index| groups[index].clone()).collect()
}

fn visit(group: usize, sources: &[Vec<usize>], visited: &mut [bool], order: &mut Vec<usize>) {
    if !std::mem::replace(&mut visited[group], true) {
        sources[group].iter().for_each(|&source| visit(source, sources, visited, order));
        order.push(group);
    }
}

/// A time as Prometheus writes it: `1h30m`.
pub(crate) fn duration(value: &Value) -> Option<Duration> {
    const DAY: u64 = 86_400_000;
    const UNITS: [(&str, u64); 7] = [
        ("ms", 1),
        ("s", 1_000),
        ("m", 60_000),
        ("h", 3_600_000),
        ("d", DAY),
        ("w", 7 * DAY),
        ("y", 365 * DAY),
    ];
    let text = text(value)?;
    let (mut rest, mut millis) = (if text == "0" { "" } else { &text[..] }, 0_u64);
    while !rest.is_empty() {
        let (number, after) = rest.split_at(rest.find(|letter: char| !letter.is_ascii_digit())?);
        let (unit, factor) = UNITS.into_iter().find(|(unit, _)| after.starts_with(unit))?;
        millis = millis.checked_add(number.parse::<u64>().ok()?.checked_mul(factor)?)?;
        rest = &after[unit.len()..];
    }
    (millis <= 100 * 365 * DAY).then(|| Duration::from_millis(millis))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(text: &str) -> Result<Vec<String>, String> {
        Ok(Rules::read(text)?.groups.into_iter().map(|group| group.name).collect())
    }

    #[test]
    fn a_group_follows_its_sources_in_every_order_of_the_file() {
        let mut groups = [
            "{ name: a, rules: [{ alert: Many, expr: count(ALERTS) > 1 }] }",
            "{ name: b, rules: [{ alert: Down, expr: down }] }",
            "{ name: c, rules: [{ record: down, expr: up == 0 }] }",
        ];
        for turn in 0..6 {
            groups.swap(turn % 2, 2);
            assert_eq!(names(&format!("groups: [{}]", groups.join(","))).unwrap(), ["c", "b", "a"]);
        }
    }

    #[test]
    fn resources_may_share_names_of_groups() {
        let resource = "{ kind: PrometheusRule, spec: { groups: [{ name: a }] } }";
        let text =
            format!("---\n{resource}\n---\nkind: Service\n---\nkind: List\nitems: [{resource}]\n---\n");
        assert_eq!(names(&text).unwrap(), ["a", "a'"]);
    }

    #[test]
    fn merged_keys_give_way_to_own_keys() {
        let text = "groups: [&a { name: a, interval: 1m30s }, { <<: *a, name: b }]";
        let group = Rules::read(text).unwrap().groups.remove(1);
        assert_eq!((&group.name[..], group.interval), ("b", Some(Duration::from_secs(90))));
    }

    #[test]
    fn a_file_without_rules_is_rejected_with_the_cause() {
        for (text, cause) in [
            ("groups: [", "invalid YAML in line"),
            ("kind: ConfigMap", "no resource has the kind `PrometheusRule`"),
            ("{ kind: prometheusRule, spec: { groups: [] } }", "the kind `prometheusRule` has groups"),
            ("rules: []", "expected the key `groups`"),
            ("groups: [{ name: a, interval: 30 }]", "group `a`: `interval` is 30"),
            ("groups: [{ name: a, rules: [{ alert: A }] }]", "a rule has no `expr`"),
        ] {
            assert!(names(text).unwrap_err().contains(cause), "{text}");
        }
    }
}
