//! The model of `snapshots/inputs/sabotage/service.c`.

use serde::{Deserialize, Serialize};
use stormglass::core::op::kv::{KvOp, KvRet};
use stormglass::prelude::*;

const STORE: NodeId = NodeId(3);
const ATTEMPTS: u32 = 4;
const WAIT: Duration = Duration::from_millis(100);
const SABOTAGED_FROM: Duration = Duration::from_secs(4);

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub(super) struct Service {
    sabotage: String,
    recovers_within: Option<Duration>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) enum Packet {
    Request(ClientId, u64, KvOp),
    /// Without a result, the request is refused.
    Answer(ClientId, u64, Option<KvRet>),
}

#[derive(Clone, Debug)]
pub(super) struct Server {
    id: NodeId,
    sabotage: String,
    role: Role,
    is_late: bool,
    values: std::collections::BTreeMap<u64, u64>,
    answered: std::collections::BTreeMap<(ClientId, u64), Option<KvRet>>,
}

impl Node<Service> for Server {
    fn on_start(&mut self, cx: &mut Context<'_, Service>) {
        if self.id == STORE {
            cx.set_timer((), SABOTAGED_FROM);
        } else if self.sabotage == "loses-a-node" && cx.elapsed() >= Time::ZERO + SABOTAGED_FROM {
            self.role = Role::STOPPED;
        }
    }

    fn on_message(&mut self, from: Address, packet: Packet, cx: &mut Context<'_, Service>) {
        let has = |name: &str| self.is_late && self.sabotage == name;
        match packet {
            _ if self.role == Role::STOPPED
                || self.id == NodeId(2) && self.sabotage == "never-fails-over" => {}
            Packet::Answer(client, ..) => cx.send(client, packet),
            Packet::Request(..) if self.id != STORE => {
                self.role = Role::LEADER;
                cx.send(STORE, packet);
            }
            Packet::Request(client, ..)
                if has("dead") || has("cuts-off-a-client") && client == ClientId(1) => {}
            Packet::Request(client, id, op) => {
                let is_allowed = matches!(op, KvOp::Read { .. })
                    || !(has("never-writes") || has("one-client-never-writes") && client == ClientId(1));
                let result = self
                    .answered
                    .entry((client, id))
                    .or_insert_with(|| is_allowed.then(|| op.apply(&mut self.values)));
                cx.send(from, Packet::Answer(client, id, *result));
            }
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Service>) {
        self.is_late = true;
        self.values.retain(|_, _| self.sabotage != "forgets");
    }

    fn role(&self) -> Role {
        self.role
    }
}

#[derive(Clone, Debug)]
pub(super) struct Caller {
    id: ClientId,
    server: NodeId,
    request: u64,
    open: Option<(KvOp, u32)>,
}

impl Caller {
    fn attempt(&mut self, op: KvOp, attempt: u32, cx: &mut Context<'_, Service>) {
        self.open = Some((op, attempt));
        cx.send(self.server, Packet::Request(self.id, self.request, op));
        cx.set_timer((), WAIT);
    }
}

impl Client<Service> for Caller {
    fn on_invoke(&mut self, op: KvOp, cx: &mut Context<'_, Service>) {
        self.request += 1;
        self.attempt(op, 1, cx);
    }

    fn on_message(&mut self, _: Address, packet: Packet, cx: &mut Context<'_, Service>) {
        if let Packet::Answer(_, id, result) = packet
            && id == self.request
            && self.open.take().is_some()
        {
            cx.cancel_timer(());
            cx.complete(result.map_or(Outcome::Fail("refused".into()), Outcome::Ok));
        }
    }

    fn on_timer(&mut self, (): (), cx: &mut Context<'_, Service>) {
        self.server = NodeId(3 - self.server.0);
        match self.open.take().unwrap() {
            (_, ATTEMPTS) => cx.complete(Outcome::Info("timed out".into())),
            (op, attempt) => self.attempt(op, attempt + 1, cx),
        }
    }
}

impl System for Service {
    const NAME: &'static str = "model";
    type Node = Server;
    type Client = Caller;
    type Message = Packet;
    type Timer = ();
    type Event = ();
    type Op = KvOp;
    type Ret = KvRet;

    fn node(&self, id: NodeId, _: &Cluster) -> Server {
        Server {
            id,
            sabotage: self.sabotage.clone(),
            role: Role::MEMBER,
            is_late: false,
            values: [].into(),
            answered: [].into(),
        }
    }

    fn client(&self, id: ClientId, _: &Cluster) -> Caller {
        Caller { id, server: NodeId(1), request: 0, open: None }
    }

    fn recovers_within(&self, _: usize, _: usize) -> Option<Duration> {
        self.recovers_within
    }
}
