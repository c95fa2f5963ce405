//! Events that nodes emit, for monitors and timelines.

use serde::Serialize;
use stormglass_consensus::raft;
use stormglass_core::id::ClientId;
use stormglass_state_machines::Transaction;

use super::decisions::DecisionCommand;
use super::shard::ShardCommand;
use super::types::{Operation, Status};

/// An event of a node.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Event {
    /// An event of the coordinator's Raft.
    Coordinator(raft::Event),
    /// An event of a shard's Raft.
    Shard(raft::Event),
    /// A node of the coordinator has executed a committed command.
    CoordinatorExecuted(DecisionCommand),
    /// A node of a shard has executed a committed command.
    ShardExecuted(ShardCommand),
    /// A leader of the coordinator asks for votes.
    Preparing {
        /// The transaction.
        txn: Transaction,
        /// The client.
        client: ClientId,
        /// The client's number of the request.
        sequence: u64,
        /// The operation.
        op: Operation,
    },
    /// A leader of a shard votes yes.
    VotedYes {
        /// The transaction.
        txn: Transaction,
    },
    /// A leader of the coordinator sends an outcome to the client and the shards.
    Announced {
        /// The transaction.
        txn: Transaction,
        /// The outcome.
        outcome: Status,
    },
}
