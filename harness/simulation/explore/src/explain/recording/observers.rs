//! Collects what a page shows while another engine than the kernel runs a plan.

use stormglass_core::id::Address;
use stormglass_core::sorted::SortedSet;
use stormglass_core::trace::Record;
use stormglass_plan::plan::Plan;
use stormglass_plan::probe::{LiveRun, Observed};

use super::Span;
use super::readings::Readings;
use super::snapshots::Snapshots;
use crate::explain::incident::Marks;

/// Everything but states, for the whole run.
pub(super) struct Overview {
    pub(super) records: Vec<Record>,
    pub(super) readings: Readings,
    pub(super) marks: Marks,
    pub(super) milestone_panic: Option<String>,
}

impl Overview {
    pub(super) fn new(plan: &Plan) -> Overview {
        Overview {
            records: Vec::new(),
            readings: Readings::new(plan),
            marks: Marks::default(),
            milestone_panic: None,
        }
    }

    pub(super) fn note(&mut self, run: &dyn LiveRun, observed: Observed) {
        self.readings.note_crashes(&observed.records);
        hosts(&observed.records).into_iter().for_each(|host| self.readings.read_role(run, host));
        self.readings.read_due_clocks(run, observed.records.iter().map(|record| record.kind));
        for (host, milestone) in observed.milestones {
            self.marks.report(run.now(), host, milestone, run.last_fault().unwrap_or_default());
        }
        self.milestone_panic = self.milestone_panic.take().or(observed.milestone_panic);
        self.records.extend(observed.records);
    }
}

/// The states in some times. Their positions count all records of the run.
pub(super) struct States {
    pub(super) snapshots: Snapshots,
    spans: Vec<Span>,
    records: usize,
}

impl States {
    pub(super) fn new(snapshots: Snapshots, spans: &[Span]) -> States {
        States { snapshots, spans: spans.to_vec(), records: 0 }
    }

    pub(super) fn note(&mut self, run: &dyn LiveRun, observed: Observed) {
        let mut records = observed.records;
        self.records += records.len();
        records.retain(|record| self.spans.iter().any(|span| span.contains(&record.at)));
        hosts(&records).into_iter().for_each(|host| self.snapshots.after_step(run, host, self.records));
    }
}

fn hosts(records: &[Record]) -> SortedSet<Address> {
    records.iter().filter_map(|record| record.address).collect()
}
