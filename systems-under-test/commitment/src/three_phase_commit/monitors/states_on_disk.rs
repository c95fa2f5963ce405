//! What a site says is on its disk: its yes vote, its state, and the latest election that it knows.
//!
//! A missing record does harm only if the node loses power at that moment. This check finds the mistake without a
//! crash.

use stormglass_core::coverage::Coverage;
use stormglass_core::journal::latest_first;
use stormglass_core::prelude::*;

use crate::journal::JOURNAL_FILE;
use crate::three_phase_commit::record::{Fact, Record};
use crate::three_phase_commit::types::{Election, Report, SiteState, TxnId};
use crate::three_phase_commit::{Event, ThreePhaseCommit};

/// Compares what sites say with their journals on disk.
#[derive(Clone, Debug, Default)]
pub(super) struct StatesOnDisk {
    judged: u64,
}

impl Monitor<ThreePhaseCommit> for StatesOnDisk {
    fn name(&self) -> &'static str {
        "states-on-disk"
    }

    fn about(&self) -> &'static str {
        "when a site votes yes or tells a coordinator its state, the record of it is on disk"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event,
        world: &dyn View<ThreePhaseCommit>,
    ) -> Verdict {
        let journal = world.disk(node).durable(JOURNAL_FILE).unwrap_or_default();
        // The records are near the end of the journal, because the site speaks as soon as they are on disk.
        let holds = |txn: TxnId, says: &dyn Fn(Fact) -> bool| {
            let mut records = latest_first(journal).filter_map(|words| Record::from_words(&words));
            records.any(|record| record.txn == txn && says(record.fact))
        };
        self.judged += u64::from(match *event {
            Event::VotedYes { .. } => true,
            Event::Reported { report: Report { state, elected, .. }, .. } => {
                !matches!(state, SiteState::Waiting) || elected > Election::FIRST
            }
            _ => false,
        });
        let (txn, missing) = match *event {
            Event::VotedYes { txn } if !holds(txn, &|fact| matches!(fact, Fact::VotedYes(_))) => {
                (txn, "that it voted yes".to_owned())
            }
            Event::Reported { txn, report: Report { state, elected, .. } } => {
                let state_is_on_disk = match state {
                    SiteState::Waiting => true,
                    SiteState::Ready { decision, attempt } => {
                        holds(txn, &|fact| fact == Fact::Ready(decision, attempt))
                    }
                    SiteState::Decided(decision) => holds(txn, &|fact| fact == Fact::Decided(decision)),
                };
                let knows =
                    |fact| matches!(fact, Fact::Elected(known) | Fact::Ready(_, known) if known >= elected);
                if !state_is_on_disk {
                    (txn, format!("that it is {state}"))
                } else if elected > Election::FIRST && !holds(txn, &knows) {
                    (txn, format!("that it knows of {elected}"))
                } else {
                    return Verdict::Ok;
                }
            }
            _ => return Verdict::Ok,
        };
        let summary = format!("{node} said of {txn} {missing}, but its disk holds no record of it");
        stormglass_kit::monitors::violation(self.name(), at, txn, summary)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("votes and reports", self.judged, 0))
    }
}
