//! Time series as Prometheus stores them, in the notation of `promtool`.

use std::collections::BTreeMap;

use stormglass_core::metric::Metric;

/// The labels that Prometheus adds to all series of one node.
pub(crate) type TargetLabels = Vec<(&'static str, String)>;

/// All labels of a series. Its name is the label `__name__`.
pub(crate) type Labels = BTreeMap<String, String>;

/// The value of each series in each scrape, by name and labels.
#[derive(Default)]
pub(crate) struct SeriesSet {
    series: BTreeMap<String, Vec<Option<f64>>>,
    /// The labels of each series.
    pub(crate) labels: Vec<Labels>,
    scrapes: usize,
}

impl SeriesSet {
    /// Adds the answer of one node to the current scrape; `None` if it did not answer.
    ///
    /// # Errors
    /// The name of a series that the answer contains twice.
    pub(crate) fn add(&mut self, target: &TargetLabels, answer: Option<Vec<Metric>>) -> Result<(), String> {
        let up = Metric::new("up", f64::from(answer.is_some()));
        answer
            .into_iter()
            .flatten()
            .chain([up])
            .try_for_each(|metric| self.set(self.scrapes, target, &metric))
    }

    /// Sets the value of a series in a scrape.
    ///
    /// # Errors
    /// The name of the series, if it has a value in this scrape or a later one.
    pub(crate) fn set(
        &mut self,
        scrape: usize,
        target: &TargetLabels,
        metric: &Metric,
    ) -> Result<(), String> {
        let values = self.series.entry(name(metric, target)).or_default();
        if values.is_empty() {
            let name = ("__name__".to_owned(), metric.name.to_string());
            self.labels.push(labels(metric, target).chain([name]).collect());
        }
        if values.len() > scrape {
            return Err(name(metric, target));
        }
        values.resize(scrape, None);
        values.push(Some(metric.value));
        Ok(())
    }

    /// Ends the current scrape.
    pub(crate) const fn end_scrape(&mut self) {
        self.scrapes += 1;
    }

    /// Each series with its values. A series that disappears is marked as stale: otherwise queries would see its last value for five
    /// more minutes.
    pub(crate) fn written(&self) -> impl Iterator<Item = (&str, String)> {
        self.series.iter().map(|(name, values)| {
            let value = |scrape: usize| values.get(scrape).copied().flatten();
            let words = (0..self.scrapes).map(|scrape| match value(scrape) {
                Some(value) => value.to_string(),
                None if scrape.checked_sub(1).and_then(value).is_some() => "stale".to_owned(),
                None => "_".to_owned(),
            });
            (&name[..], words.collect::<Vec<_>>().join(" "))
        })
    }
}

/// As in Prometheus, a label that the target has too gets the prefix `exported_`.
fn labels(metric: &Metric, target: &TargetLabels) -> impl Iterator<Item = (String, String)> {
    let own = metric.labels.iter().map(|(label, value)| {
        let prefix = if target.iter().any(|(taken, _)| taken == label) { "exported_" } else { "" };
        (format!("{prefix}{label}"), value.clone())
    });
    own.chain(target.iter().map(|(label, value)| ((*label).to_owned(), value.clone())))
}

/// The name of a series with all labels.
fn name(metric: &Metric, target: &TargetLabels) -> String {
    let mut labels: Vec<String> =
        labels(metric, target).map(|(label, value)| format!("{label}={}", quoted(&value))).collect();
    labels.sort();
    format!("{}{{{}}}", metric.name, labels.join(", "))
}

/// A string literal of YAML and PromQL.
pub(crate) fn quoted(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn written(answers: Vec<Option<Vec<Metric>>>) -> Result<Vec<String>, String> {
        let mut set = SeriesSet::default();
        for answer in answers {
            set.add(&vec![("instance", "n1".to_owned())], answer)?;
            set.end_scrape();
        }
        Ok(set.written().map(|(name, values)| format!("{name} {values}")).collect())
    }

    #[test]
    fn the_series_of_a_node_that_is_down_are_stale() {
        let counts = [None, Some(7.0), None, None, Some(0.5), None];
        let answers = counts.map(|count| Some(vec![Metric::new("total", count?)]));
        assert_eq!(
            written(answers.into()).unwrap(),
            [r#"total{instance="n1"} _ 7 stale _ 0.5 stale"#, r#"up{instance="n1"} 0 1 0 0 1 0"#]
        );
    }

    #[test]
    fn labels_are_escaped_and_do_not_replace_those_of_the_target() {
        let answer = vec![Metric::new("probe", 1.0).label("instance", "a\"b")];
        assert_eq!(
            written(vec![Some(answer)]).unwrap()[0],
            r#"probe{exported_instance="a\"b", instance="n1"} 1"#
        );
    }

    #[test]
    fn a_series_that_a_node_exposes_twice_is_an_error() {
        let answer = vec![Metric::new("total", 1.0), Metric::new("total", 2.0)];
        assert_eq!(written(vec![Some(answer)]).unwrap_err(), r#"total{instance="n1"}"#);
    }
}
