//! A client that tries one node after another until the leader answers.

use stormglass::core::op::kv::KvOp;
use stormglass::prelude::*;

use crate::entry::Command;
use crate::features::Features;
use crate::system::{ConsensusLibrary, Cx, Message, Timer};

const TIMEOUT: Duration = Duration::from_millis(150);
const AFTER_REFUSAL: Duration = Duration::from_millis(10);
const DEADLINE: Duration = Duration::from_millis(800);

#[derive(Clone, Debug)]
pub(crate) struct KvClient {
    id: ClientId,
    /// The first one gets the next request.
    nodes: Vec<NodeId>,
    features: Features,
    request: u64,
    open: Option<Command>,
}

impl KvClient {
    pub(crate) fn new(id: ClientId, cluster: &Cluster, features: Features) -> KvClient {
        KvClient { id, nodes: cluster.nodes().to_vec(), features, request: 0, open: None }
    }

    fn send(&self, cx: &mut Cx<'_>) {
        if let Some(command) = self.open {
            cx.send(self.nodes[0], Message::Request(command));
            cx.set_timer(Timer::Retry, TIMEOUT);
        }
    }

    fn close(&mut self, cx: &mut Cx<'_>) {
        self.open = None;
        cx.cancel_timer(Timer::Retry);
        cx.cancel_timer(Timer::Deadline);
    }
}

impl Client<ConsensusLibrary> for KvClient {
    fn on_start(&mut self, cx: &mut Cx<'_>) {
        // A client that replaces a dead one must not reuse its numbers.
        self.request = cx.elapsed().as_nanos() / 1000;
    }

    fn on_invoke(&mut self, op: KvOp, cx: &mut Cx<'_>) {
        self.request += 1;
        self.open = Some(Command { client: self.id, request: self.request, op });
        cx.set_timer(Timer::Deadline, DEADLINE);
        // Any node can answer such a read. Half of them stay with the last node, which may be a deposed leader.
        if self.features.skips_log(op) && cx.rng().below(2) == 0 {
            cx.rng().shuffle(&mut self.nodes);
        }
        self.send(cx);
    }

    fn on_message(&mut self, _from: Address, message: Message, cx: &mut Cx<'_>) {
        match message {
            Message::Response(command, result) if self.open == Some(command) => {
                self.close(cx);
                cx.complete(Outcome::Ok(result));
            }
            Message::NotLeader(command) if self.open == Some(command) => {
                cx.set_timer(Timer::Retry, AFTER_REFUSAL);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Cx<'_>) {
        if timer == Timer::Deadline {
            self.close(cx);
            cx.complete(Outcome::Info("timed out".into()));
        } else {
            self.nodes.rotate_left(1);
            self.send(cx);
        }
    }
}
