//! How clients request transactions: from the last known leader of the coordinator, and after a timeout from all its nodes.

use stormglass_core::cluster::Cluster;
use stormglass_core::context::Context;
use stormglass_core::id::NodeId;
use stormglass_core::op::bank::{BankOp, BankRet};
use stormglass_core::time::Time;

use super::layout::COORDINATORS;
use super::message::Message;
use super::system::ReplicatedCommit;
use crate::bank::{Answer, Refusal, Requests};

/// The requests of one client. Its address identifies its session.
#[derive(Clone, Debug)]
pub struct ClientSession {
    coordinators: Vec<NodeId>,
    leader: Option<NodeId>,
    /// The number of the latest request.
    sequence: u64,
}

impl ClientSession {
    pub(super) fn new(cluster: &Cluster) -> ClientSession {
        ClientSession { coordinators: COORDINATORS.nodes(cluster).to_vec(), leader: None, sequence: 0 }
    }

    fn send(&self, op: BankOp, cx: &mut Context<'_, ReplicatedCommit>) {
        for &node in self.leader.as_ref().map_or(&self.coordinators[..], std::slice::from_ref) {
            cx.send(node, Message::Request { sequence: self.sequence, op });
        }
    }
}

impl Requests<ReplicatedCommit> for ClientSession {
    /// The clock has advanced by more nanoseconds than there were requests, so numbers that start from the clock are new.
    fn on_start(&mut self, now: Time) {
        self.sequence = now.as_nanos();
    }

    fn begin(&mut self, op: BankOp, _again: bool, cx: &mut Context<'_, ReplicatedCommit>) {
        self.sequence += 1;
        self.send(op, cx);
    }

    fn repeat(&mut self, op: BankOp, _again: bool, cx: &mut Context<'_, ReplicatedCommit>) {
        self.leader = None;
        self.send(op, cx);
    }

    fn answer(&mut self, message: Message) -> Option<Answer> {
        let Message::Reply { sequence, leader, ret } = message else { return None };
        if sequence != self.sequence {
            return None;
        }
        self.leader = Some(leader);
        Some(match ret {
            None => Answer::Aborted(Refusal::Busy),
            Some(BankRet::Declined) => Answer::Aborted(Refusal::Declined),
            Some(ret) => Answer::Committed(ret),
        })
    }
}
