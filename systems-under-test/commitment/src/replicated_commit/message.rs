//! Messages and timers.

use serde::{Deserialize, Serialize};
use stormglass_consensus::raft::{self, Raft};
use stormglass_core::id::NodeId;
use stormglass_core::op::bank::{BankOp, BankRet};
use stormglass_kit::Part;
use stormglass_state_machines::Transaction;

use super::decisions::Decisions;
use super::shard::{Shard, ShardCommand};
use crate::bank::{self, Vote};

/// A message within a group, between groups, or between a client and the coordinator.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// A message of the coordinator's Raft.
    Coordinator(<Raft<Decisions> as Part>::Message),
    /// A message of a shard's Raft.
    Shard(<Raft<Shard> as Part>::Message),
    /// A client requests a transaction.
    Request {
        /// The client's number of the request.
        sequence: u64,
        /// The operation.
        op: BankOp,
    },
    /// The reply to `Request`.
    Reply {
        /// The client's number of the request.
        sequence: u64,
        /// The sender.
        leader: NodeId,
        /// The result. `None` if the transaction has changed nothing, and the client should request another one.
        ret: Option<BankRet>,
    },
    /// The coordinator asks a shard to prepare or to finish a transaction.
    Execute(ShardCommand),
    /// The reply to [`ShardCommand::Prepare`].
    Voted {
        /// The transaction.
        txn: Transaction,
        /// The vote.
        vote: Vote,
    },
    /// The reply to [`ShardCommand::Finish`].
    Finished {
        /// The transaction.
        txn: Transaction,
    },
}

/// The timers of nodes and clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    /// A timer of the coordinator's Raft.
    Coordinator(raft::Timer),
    /// A timer of a shard's Raft.
    Shard(raft::Timer),
    /// The leader of the coordinator repeats unanswered messages.
    Resend,
    /// A timer of a client.
    Client(bank::Timer),
}

impl From<bank::Timer> for Timer {
    fn from(timer: bank::Timer) -> Timer {
        Timer::Client(timer)
    }
}

impl TryFrom<Timer> for bank::Timer {
    type Error = Timer;

    fn try_from(timer: Timer) -> Result<bank::Timer, Timer> {
        if let Timer::Client(timer) = timer { Ok(timer) } else { Err(timer) }
    }
}
