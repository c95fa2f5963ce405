//! Options of the analysis.

/// How to treat a read of a value that no transaction of the history wrote.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Unwritten {
    /// The store invented the value: an anomaly at every level.
    #[default]
    IsAnomaly,
    /// A client outside the history wrote the value: the read gives no information.
    IsFromOutside,
}

/// Options of the analysis.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Options {
    /// How to treat a read of a value that no transaction wrote.
    pub unwritten: Unwritten,
    /// The maximum number of steps of each search for an order of the transactions. When it is reached, the verdict is
    /// unknown. A step tries one transaction as the next one. Default: 500,000, plus 50 per transaction.
    pub steps: Option<u64>,
}

impl Options {
    pub(crate) fn steps(&self) -> Option<usize> {
        self.steps.map(|steps| usize::try_from(steps).unwrap_or(usize::MAX))
    }
}
