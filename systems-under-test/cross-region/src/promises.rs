//! What each mode of replication promises about the history of clients.

use stormglass_core::history::History;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_subject::Judgement;
use stormglass_subject::system_under_test::is_linearizable;

use crate::Mode;

impl Mode {
    /// Whether a history is as linearizable as this mode promises with this many regions. An asynchronous failover may take answers back, and
    /// several active regions promise nothing.
    #[must_use]
    pub fn linearizability(self, regions: usize, history: &History<KvOp, KvRet>) -> Judgement {
        match self {
            Mode::ActiveActive if regions > 1 => Judgement::not_promised(),
            Mode::Asynchronous => Judgement::linearizable_unless_retracted(history),
            Mode::Synchronous | Mode::ActiveActive => {
                Judgement::of_history(is_linearizable(history), history)
            }
        }
    }
}
