//! The size of a plan, in numbers that people compare before and after minimization.

use std::fmt;

use stormglass_core::cluster::Cluster;
use stormglass_core::time::{Duration, Time};
use stormglass_plan::plan::Plan;

/// The size of a plan.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Size {
    /// The number of operations.
    pub operations: usize,
    /// The number of faults.
    pub faults: usize,
    /// The number of nodes.
    pub nodes: usize,
    /// The number of clients.
    pub clients: usize,
    /// The length of the run.
    pub span: Duration,
}

impl Size {
    /// The size of this plan.
    #[must_use]
    pub fn of(plan: &Plan) -> Size {
        Size::new(plan.operations.len(), plan.faults.len(), &plan.cluster, plan.timeline.end)
    }

    pub(crate) fn of_open(plan: &Plan) -> Size {
        Size::new(plan.operations.len(), plan.faults.len(), &plan.cluster, plan.timeline.end)
    }

    fn new(operations: usize, faults: usize, cluster: &Cluster, end: Time) -> Size {
        let (nodes, clients) = (cluster.nodes().len(), cluster.clients().count());
        Size { operations, faults, nodes, clients, span: end.since(Time::ZERO) }
    }
}

/// The sizes before and after: `412 operations → 2, 11 faults → 1, 5 nodes → 3, 20s → 2.2s`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Change {
    /// The size of the original plan.
    pub before: Size,
    /// The size of the minimized plan.
    pub after: Size,
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Change { before, after } = self;
        let counts = [
            ("operations", before.operations, after.operations),
            ("faults", before.faults, after.faults),
            ("nodes", before.nodes, after.nodes),
            ("clients", before.clients, after.clients),
        ];
        for (what, before, after) in counts {
            let what = if before == 1 { &what[..what.len() - 1] } else { what };
            match before == after {
                true => write!(f, "{before} {what}, ")?,
                false => write!(f, "{before} {what} → {after}, ")?,
            }
        }
        write!(f, "{} → {}", before.span.rough(), after.span.rough())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Values that did not change are shown once.
    #[test]
    fn a_change_reads_as_a_line() {
        let second = Duration::from_secs(1);
        let before = Size { operations: 412, faults: 11, nodes: 5, clients: 1, span: second * 20 };
        let after =
            Size { operations: 2, faults: 1, nodes: 3, clients: 1, span: Duration::from_millis(2200) };
        let line = Change { before, after }.to_string();
        assert_eq!(line, "412 operations → 2, 11 faults → 1, 5 nodes → 3, 1 client, 20s → 2.2s");
    }
}
