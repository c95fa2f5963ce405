//! The invariants of atomic commitment, checked against the events of nodes and the records on their disks, also while
//! nodes are down.

mod told_as_decided;
mod votes_on_disk;

use stormglass_core::monitor::Monitor;
use stormglass_core::time::Duration;

use super::record::Record;
use super::types::{Purpose, TxnId};
use super::{CommitNode, Event, TwoPhaseCommit};
use crate::bank::Decision;
use crate::journal::Words;
use crate::monitors::{AtomicCommitment, Commitment, RecordsKept, Step};

/// New monitors for one run. Once all faults are over, no participant may stay blocked for longer than `recovery`.
pub(super) fn all(recovery: Duration) -> Vec<Box<dyn Monitor<TwoPhaseCommit>>> {
    vec![
        Box::new(AtomicCommitment::new(recovery)),
        Box::new(told_as_decided::ToldAsDecided::default()),
        Box::new(votes_on_disk::VotesOnDisk::default()),
        Box::new(RecordsKept::default()),
    ]
}

impl Commitment for TwoPhaseCommit {
    type TxnId = TxnId;

    fn reported(event: &Event) -> Option<Step<'_, TxnId>> {
        Some(match event {
            Event::Begun { txn, participants, .. } => Step::Begun(*txn, participants),
            Event::VotedYes { txn } => Step::VotedYes(*txn),
            &Event::Decided { txn, decision, unanimous: true } => Step::DecidedUnanimously(txn, decision),
            &Event::Decided { txn, decision, unanimous: false } => Step::Decided(txn, decision),
            _ => return None,
        })
    }

    fn recorded(words: &Words) -> Option<Step<'static, TxnId>> {
        Some(match Record::from_words(words)? {
            Record::Prepared { txn, .. } => Step::VotedYes(txn),
            Record::Done { txn, decision } => Step::Decided(txn, decision),
            Record::Commit { txn, .. } => Step::Decided(txn, Decision::Commit),
            Record::Incarnation(_) | Record::End { .. } => return None,
        })
    }

    fn undecided(node: &CommitNode) -> Vec<TxnId> {
        node.participant().map(|participant| participant.undecided().collect()).unwrap_or_default()
    }

    fn is_start(event: &Event) -> bool {
        matches!(event, Event::Started)
    }

    fn forgotten(node: &CommitNode, record: &Words, later: &[Words]) -> Option<String> {
        match Record::from_words(record)? {
            Record::Prepared { txn, work } => (!node.participant()?.keeps_vote(txn, work))
                .then(|| format!("its yes vote on {txn}, or the locks for it")),
            Record::Done { txn, decision } => {
                (!node.participant()?.has_finished(txn, decision)).then(|| format!("the {decision} of {txn}"))
            }
            Record::Commit { txn, client, sequence, purpose, .. } => {
                let coordinator = node.coordinator()?;
                let is_known = coordinator.is_committed(txn) || later.contains(&Record::End { txn }.words());
                let may_repeat =
                    matches!(purpose, Purpose::Transfer) && coordinator.is_new_request(client, sequence);
                (!is_known || may_repeat).then(|| format!("the commit of {txn} for {client}"))
            }
            // The last record is that of the running incarnation.
            Record::Incarnation(used) => (!later.is_empty() && node.coordinator()?.incarnation <= used)
                .then(|| format!("a greater incarnation than {used}")),
            Record::End { .. } => None,
        }
    }
}
