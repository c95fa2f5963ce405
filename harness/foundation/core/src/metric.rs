//! Metrics: what a node would answer if Prometheus scraped it.

/// The current value of one counter or gauge.
#[must_use]
#[derive(Clone, Debug, PartialEq)]
pub struct Metric {
    /// The name: `requests_total`.
    pub name: &'static str,
    /// The labels with their values.
    pub labels: Vec<(&'static str, String)>,
    /// The value.
    pub value: f64,
}

impl Metric {
    /// A metric without labels.
    pub const fn new(name: &'static str, value: f64) -> Metric {
        Metric { name, labels: Vec::new(), value }
    }

    /// Adds a label.
    pub fn label(mut self, name: &'static str, value: impl Into<String>) -> Metric {
        self.labels.push((name, value.into()));
        self
    }
}
