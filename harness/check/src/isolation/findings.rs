//! Collects anomalies: the first instance of each kind, and the number of instances.

use std::collections::BTreeMap;

use super::Unwritten;
use super::anomaly::{Anomaly, OrderSource};

/// The first instance of an anomaly.
pub(crate) struct Instance {
    /// The transactions. The reasons call them T1, T2 … in this order.
    pub(crate) transactions: Vec<u32>,
    /// Sentences that explain the contradiction.
    pub(crate) reasons: Vec<String>,
    /// The number of instances found.
    pub(crate) count: usize,
}

#[derive(Default)]
pub(crate) struct Findings {
    /// At most one instance of each anomaly.
    pub(crate) instances: BTreeMap<Anomaly, Instance>,
    /// The first transaction that did not see its own write, and the key.
    pub(crate) missed_own_write: Option<(u32, String)>,
}

impl Findings {
    /// Removes reads of unwritten values if a client outside the history may have written them.
    pub(crate) fn allow(&mut self, unwritten: Unwritten) {
        if unwritten == Unwritten::IsFromOutside {
            self.instances.remove(&Anomaly::UnwrittenRead);
        }
    }

    /// Counts an instance. Only for the first one it keeps the transactions and creates the reasons.
    pub(crate) fn add(
        &mut self,
        anomaly: Anomaly,
        transactions: &[u32],
        reasons: impl FnOnce() -> Vec<String>,
    ) {
        self.instances.entry(anomaly).and_modify(|first| first.count += 1).or_insert_with(|| Instance {
            transactions: transactions.to_vec(),
            reasons: reasons(),
            count: 1,
        });
    }

    /// Removes failed searches for an order if a more specific anomaly explains them.
    pub(crate) fn remove_implied(&mut self) {
        // Without atomic visibility or causality there is no order of snapshots. Without that there is no serial order.
        let mut is_known = self.has(Anomaly::FracturedRead) || self.has(Anomaly::NonMonotonicView);
        for order_source in OrderSource::ALL {
            is_known |= order_source >= OrderSource::Process && self.has(Anomaly::CausalityViolation);
            for anomaly in [Anomaly::NoSnapshotOrder(order_source), Anomaly::NoOrder(order_source)] {
                if is_known {
                    self.instances.remove(&anomaly);
                }
                is_known |= self.has(anomaly);
            }
        }
    }

    fn has(&self, anomaly: Anomaly) -> bool {
        self.instances.contains_key(&anomaly)
    }
}
