//! Rejects mistakes in the table `[alerts]`.

use std::collections::BTreeSet;

use stormglass_core::time::Duration;
use stormglass_plan::alerts::Alerts;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Ids, Members, Scenario};

use crate::alerts::alert_labels;
use crate::alerts::label_values::Exposed;
use crate::alerts::rules::{Rule, Rules};

const MIN_INTERVAL: Duration = Duration::from_millis(10);

pub(crate) fn validate(alerts: &Alerts, interval: Duration, scenario: &Scenario) -> Result<(), Problem> {
    if interval < MIN_INTERVAL || interval != Duration::from_millis(interval.as_millis()) {
        let problem = Problem::new("alerts.interval", format!("nodes cannot be scraped every {interval}"));
        return Err(problem.expected(format!("whole milliseconds, at least {MIN_INTERVAL}")));
    }
    let labels: &[&str] =
        if scenario.topology.is_some() { &["instance", "region", "zone"] } else { &["instance"] };
    for (index, expected) in alerts.fires.iter().enumerate() {
        let path = |field: &str| format!("alerts.fires[{index}].{field}");
        if expected.within < interval {
            let problem = Problem::new(path("within"), "the rules may not be evaluated in so short a time");
            return Err(problem.expected(format!("at least the interval, {interval}")));
        }
        name_of(expected.alert.trim(), &path("alert"))?;
        if let Some(unknown) = variables(&expected.alert).find(|name| !labels.contains(name)) {
            return Err(Problem::unknown(path("alert"), "variable", unknown, labels));
        }
    }
    Ok(())
}

/// Checks that the rules can produce each alert that the table names. Otherwise it would pass as quiet, or be blamed for not firing.
///
/// Some labels are only known with the `exposed` series of a run. Returns warnings about doubtful labels.
pub(crate) fn validate_alerts(
    alerts: &Alerts,
    rules: &Rules,
    exposed: Option<Exposed<'_>>,
) -> Result<Vec<String>, Problem> {
    let known = Vec::from_iter(rules.all().filter_map(Rule::alert).collect::<BTreeSet<_>>());
    let fires =
        alerts.fires.iter().zip(0..).map(|(one, index)| (&one.alert, format!("alerts.fires[{index}].alert")));
    let resolves = alerts
        .resolves
        .iter()
        .zip(0..)
        .map(|(one, index)| (&one.alert, format!("alerts.resolves[{index}].alert")));
    let quiet = alerts.quiet.iter().zip(0..).map(|(alert, index)| (alert, format!("alerts.quiet[{index}]")));
    let mut warnings = Vec::new();
    for (index, (alert, path)) in fires.chain(resolves).chain(quiet).enumerate() {
        let name = name_of(alert.trim(), &path)?;
        if !known.contains(&name) {
            let message = format!("unknown alert `{name}`: no rule defines it");
            return Err(match known.is_empty() {
                true => Problem::new(path, message).help(format!("`{}` has no alerting rules", alerts.rules)),
                false => Problem { message, ..Problem::unknown(path, "alert", name, &known) },
            });
        }
        if let Some(variable) = variables(alert).next().filter(|_| index >= alerts.fires.len()) {
            let problem = Problem::new(path, format!("`${variable}` has a value only in `fires`"));
            return Err(problem.help("write the value, or remove the label"));
        }
        warnings.extend(alert_labels::check(alert, &path, rules, exposed)?);
    }
    Ok(warnings)
}

/// The labels of the scraper that have the same values in all seeds.
pub(crate) fn fixed_labels(scenario: &Scenario) -> Vec<&'static str> {
    let Members { nodes, ids, .. } = scenario.members();
    let mut labels = vec!["job"];
    labels.extend((nodes.min == nodes.max && ids == Ids::Dense).then_some("instance"));
    labels.extend(scenario.topology.iter().flat_map(|_| ["region", "zone"]));
    labels
}

fn name_of<'a>(alert: &'a str, path: &str) -> Result<&'a str, Problem> {
    if alert.is_empty() || alert.starts_with('{') || alert.contains('{') != alert.ends_with('}') {
        let problem = Problem::new(path, format!("`{alert}` is not an alert"));
        return Err(problem.expected(r#"`Name` or `Name{label="value"}`"#));
    }
    Ok(alert.split_once('{').map_or(alert, |(name, _)| name.trim()))
}

fn variables(alert: &str) -> impl Iterator<Item = &str> {
    let names =
        alert.split('$').skip(1).filter_map(|rest| rest.split(|letter: char| !letter.is_alphabetic()).next());
    names.filter(|name| !name.is_empty())
}
