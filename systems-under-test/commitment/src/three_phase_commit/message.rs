//! Messages between clients, coordinators and sites.

use serde::{Deserialize, Serialize};
use stormglass_core::op::bank::BankRet;

use super::types::{Election, Report, Transaction, TxnId};
use crate::bank::{Decision, Refusal, Vote};

/// A message between a client, a coordinator and a site.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Message {
    /// A client asks a node to coordinate a transaction, or for the outcome of one that it has asked another node for.
    Request(Transaction),
    /// The outcome of a transaction, for its client.
    Completed {
        /// The transaction.
        txn: TxnId,
        /// The result, or why it was aborted.
        result: Result<BankRet, Refusal>,
    },
    /// Phase 1: a participant shall do its work, and vote.
    Prepare(Transaction),
    /// A participant's vote.
    Voted {
        /// The transaction.
        txn: TxnId,
        /// The vote.
        vote: Vote,
    },
    /// Phase 2, PRECOMMIT or PREABORT: a site shall be ready for this decision.
    PreDecide {
        /// The transaction.
        transaction: Transaction,
        /// The election of the coordinator.
        election: Election,
        /// The decision that it proposes.
        decision: Decision,
    },
    /// Phase 3, COMMIT or ABORT.
    Decide {
        /// The transaction.
        txn: TxnId,
        /// The decision.
        decision: Decision,
    },
    /// A participant asks for a decision that it may have missed. Only sites that know it answer.
    Inquire {
        /// The transaction.
        txn: TxnId,
    },
    /// The termination protocol: a backup coordinator was elected, and asks a site for its state.
    Elected {
        /// The transaction.
        transaction: Transaction,
        /// Its election.
        election: Election,
    },
    /// A site's answer to `Elected` and `PreDecide`.
    State {
        /// The transaction.
        txn: TxnId,
        /// The state of the site.
        report: Report,
    },
}
