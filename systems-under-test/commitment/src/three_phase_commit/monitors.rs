//! The invariants of three-phase commit, checked against the events of nodes and the records on their disks.

mod decided_by_quorum;
mod states_on_disk;

use stormglass_core::monitor::Monitor;
use stormglass_core::time::Duration;

use super::node::BankNode;
use super::record::{Fact, Record};
use super::settings::Variant;
use super::types::TxnId;
use super::{Event, ThreePhaseCommit};
use crate::bank::Decision;
use crate::journal::Words;
use crate::monitors::{AtomicCommitment, Commitment, RecordsKept, Step};

/// New monitors for one run. Once all faults are over, every site must decide within `recovery`.
pub(super) fn all(variant: Variant, recovery: Duration) -> Vec<Box<dyn Monitor<ThreePhaseCommit>>> {
    vec![
        Box::new(AtomicCommitment::new(recovery)),
        Box::new(states_on_disk::StatesOnDisk::default()),
        Box::new(decided_by_quorum::DecidedByQuorum::new(variant)),
        Box::new(RecordsKept::default()),
    ]
}

impl Commitment for ThreePhaseCommit {
    type TxnId = TxnId;

    fn reported(event: &Event) -> Option<Step<'_, TxnId>> {
        Some(match event {
            Event::Begun { txn, participants } => Step::Begun(*txn, participants),
            Event::VotedYes { txn } => Step::VotedYes(*txn),
            Event::Chose { txn, decision: Decision::Commit, .. } => {
                Step::DecidedUnanimously(*txn, Decision::Commit)
            }
            &Event::Chose { txn, decision, .. } | &Event::Decided { txn, decision } => {
                Step::Decided(txn, decision)
            }
            _ => return None,
        })
    }

    fn recorded(words: &Words) -> Option<Step<'static, TxnId>> {
        let Record { txn, fact } = Record::from_words(words)?;
        match fact {
            Fact::VotedYes(_) => Some(Step::VotedYes(txn)),
            Fact::Decided(decision) => Some(Step::Decided(txn, decision)),
            Fact::Elected(_) | Fact::Ready(..) => None,
        }
    }

    fn undecided(node: &BankNode) -> Vec<TxnId> {
        node.site().map(|site| site.votes().collect()).unwrap_or_default()
    }

    fn is_start(event: &Event) -> bool {
        matches!(event, Event::Started)
    }

    fn forgotten(node: &BankNode, record: &Words, _later: &[Words]) -> Option<String> {
        let Record { txn, fact } = Record::from_words(record)?;
        (!node.site()?.knows(txn, fact)).then(|| match fact {
            Fact::VotedYes(_) => format!("its yes vote on {txn}, or the locks for it"),
            Fact::Elected(election) => format!("{election} for {txn}"),
            Fact::Ready(decision, attempt) => format!("being ready to {decision} {txn} since {attempt}"),
            Fact::Decided(decision) => format!("the {decision} of {txn}"),
        })
    }
}
