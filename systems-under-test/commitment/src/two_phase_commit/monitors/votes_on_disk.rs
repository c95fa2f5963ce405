//! A yes vote is on the participant's disk before it is sent, and a commit is on the coordinator's disk before it is
//! announced.
//!
//! A missing record does harm only if the node loses power at that moment. This check finds the mistake without a
//! crash.

use stormglass_core::coverage::Coverage;
use stormglass_core::journal::latest_first;
use stormglass_core::prelude::*;

use crate::bank::Decision;
use crate::journal::JOURNAL_FILE;
use crate::two_phase_commit::record::Record;
use crate::two_phase_commit::types::TxnId;
use crate::two_phase_commit::{Event, TwoPhaseCommit};

/// Compares votes and commits with the journals on disk.
#[derive(Clone, Debug, Default)]
pub(super) struct VotesOnDisk {
    judged: u64,
}

impl Monitor<TwoPhaseCommit> for VotesOnDisk {
    fn name(&self) -> &'static str {
        "votes-on-disk"
    }

    fn about(&self) -> &'static str {
        "when a participant votes yes or the coordinator announces a commit, the record of it is on disk"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event,
        world: &dyn View<TwoPhaseCommit>,
    ) -> Verdict {
        let (txn, did) = match *event {
            Event::VotedYes { txn } => (txn, "voted yes"),
            Event::Decided { txn, decision: Decision::Commit, unanimous: true } => {
                (txn, "announced the commit")
            }
            _ => return Verdict::Ok,
        };
        self.judged += 1;
        // The record is near the end of the journal, because the node emits the event as soon as the record is on disk.
        let journal = world.disk(node).durable(JOURNAL_FILE).unwrap_or_default();
        let mut records = latest_first(journal).filter_map(|words| Record::from_words(&words));
        if records.any(|record| promises(record, txn)) {
            return Verdict::Ok;
        }
        let summary = format!("{node} {did} of {txn}, but its disk holds no record of it");
        stormglass_kit::monitors::violation(self.name(), at, txn, summary)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("votes and commits", self.judged, 0))
    }
}

/// Whether this record is the vote or the commit of the transaction.
fn promises(record: Record, wanted: TxnId) -> bool {
    match record {
        Record::Prepared { txn, .. } | Record::Commit { txn, .. } => txn == wanted,
        Record::Done { .. } | Record::Incarnation(_) | Record::End { .. } => false,
    }
}
