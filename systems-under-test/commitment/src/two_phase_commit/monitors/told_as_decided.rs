//! Clients receive the decision that was made. The coordinator reports a commit only once it is on its disk, and
//! reports an abort only if the transaction never commits, neither before nor after the report.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedSet;
use stormglass_kit::monitors::violation;

use crate::bank::Decision;
use crate::monitors::Journals;
use crate::two_phase_commit::record::Record;
use crate::two_phase_commit::types::Sequence;
use crate::two_phase_commit::{Event, TwoPhaseCommit};

/// A client's request.
type Request = (ClientId, Sequence);

/// Tracks the committed requests, and those that were reported as aborted.
#[derive(Clone, Debug, Default)]
pub(super) struct ToldAsDecided {
    journals: Journals,
    committed: SortedSet<Request>,
    reported_aborted: SortedSet<Request>,
    judged: u64,
}

impl Monitor<TwoPhaseCommit> for ToldAsDecided {
    fn name(&self) -> &'static str {
        "told-as-decided"
    }

    fn about(&self) -> &'static str {
        "a commit is reported to a client only once it is on disk, and an abort only if the transaction never commits"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event,
        world: &dyn View<TwoPhaseCommit>,
    ) -> Verdict {
        if node != world.cluster().nodes()[0] {
            return Verdict::Ok;
        }
        for record in self.journals.new_records(node, world, Record::from_words) {
            if let Record::Commit { client, sequence, .. } = record {
                self.committed.insert((client, sequence));
                if self.reported_aborted.contains(&(client, sequence)) {
                    return violated(at, client, "received an abort, and then the transaction committed");
                }
            }
        }
        let &Event::Told { client, sequence, decision } = event else {
            return Verdict::Ok;
        };
        self.judged += 1;
        let committed = self.committed.contains(&(client, sequence));
        match decision {
            Decision::Commit if !committed => {
                violated(at, client, "received a commit that is not on the coordinator's disk")
            }
            Decision::Abort if committed => {
                violated(at, client, "received an abort for a transaction that had committed")
            }
            Decision::Commit => Verdict::Ok,
            Decision::Abort => {
                self.reported_aborted.insert((client, sequence));
                Verdict::Ok
            }
        }
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("answers", self.judged, 0))
    }
}

fn violated(at: Time, client: ClientId, what: &str) -> Verdict {
    violation("told-as-decided", at, client, format!("{client} {what}"))
}
