//! A store of one node whose outages and losses follow a script.

use serde::{Deserialize, Serialize};
use stormglass_core::history::{Answer, Retractions};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;

#[derive(Clone, Default, Serialize, Deserialize, Debug)]
#[serde(default)]
pub(crate) struct Toy {
    /// From when until when it refuses requests at once.
    pub(crate) refuses: Vec<(Duration, Duration)>,
    /// From when until when it ignores them.
    pub(crate) ignores: Vec<(Duration, Duration)>,
    /// At the second time, it forgets the writes since the first one.
    pub(crate) forgets: Option<(Duration, Duration)>,
    /// Whether a monitor reports these writes.
    pub(crate) reports: bool,
    /// The percentage of other requests that it refuses at random.
    pub(crate) errors: u32,
    /// How often a client repeats a request, and when it gives up. Without them it waits for ever.
    pub(crate) retry: Option<Duration>,
    pub(crate) deadline: Option<Duration>,
    pub(crate) promise: Option<Duration>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum Message {
    Request(u64, KvOp),
    Reply(u64, Option<KvRet>),
}

#[derive(Clone, Debug)]
pub(crate) struct Server {
    toy: Toy,
    /// The writes of each key, with their times.
    writes: SortedMap<u64, Vec<(Duration, u64)>>,
}

impl Node<Toy> for Server {
    fn on_start(&mut self, _cx: &mut Context<'_, Toy>) {}

    fn on_timer(&mut self, _timer: bool, _cx: &mut Context<'_, Toy>) {}

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Toy>) {
        let (Message::Request(number, op), Address::Client(client)) = (message, from) else { return };
        let now = cx.elapsed().since(Time::ZERO);
        let is_in =
            |spans: &[(Duration, Duration)]| spans.iter().any(|&(from, until)| (from..until).contains(&now));
        if is_in(&self.toy.ignores) {
            return;
        }
        if is_in(&self.toy.refuses) || cx.rng().chance(Ratio::from_percent(self.toy.errors)) {
            return cx.send(from, Message::Reply(number, None));
        }
        let writes = self.writes.entry(op.key()).or_default();
        if let Some((from, until)) = self.toy.forgets.filter(|&(_, until)| now >= until) {
            writes.retain(|(at, _)| !(from..until).contains(at));
        }
        let ret = match op {
            KvOp::Write { value, .. } => {
                writes.push((now, value));
                cx.emit(client);
                KvRet::Written
            }
            _ => KvRet::Value(writes.last().map(|&(_, value)| value)),
        };
        cx.send(from, Message::Reply(number, Some(ret)));
    }
}

#[derive(Clone, Debug)]
pub(crate) struct User {
    toy: Toy,
    number: u64,
    open: Option<KvOp>,
}

const RETRY: bool = true;
const DEADLINE: bool = false;

impl User {
    fn send(&self, cx: &mut Context<'_, Toy>) {
        let Some(op) = self.open else { return };
        cx.send(NodeId(1), Message::Request(self.number, op));
        self.toy.retry.into_iter().for_each(|retry| cx.set_timer(RETRY, retry));
    }

    fn complete(&mut self, outcome: Outcome<KvRet>, cx: &mut Context<'_, Toy>) {
        if self.open.take().is_some() {
            cx.complete(outcome);
        }
    }
}

impl Client<Toy> for User {
    fn on_invoke(&mut self, op: KvOp, cx: &mut Context<'_, Toy>) {
        (self.number, self.open) = (self.number + 1, Some(op));
        self.toy.deadline.into_iter().for_each(|deadline| cx.set_timer(DEADLINE, deadline));
        self.send(cx);
    }

    fn on_message(&mut self, _from: Address, message: Message, cx: &mut Context<'_, Toy>) {
        if let Message::Reply(number, ret) = message
            && number == self.number
        {
            self.complete(ret.map_or(Outcome::Fail("refused".into()), Outcome::Ok), cx);
        }
    }

    fn on_timer(&mut self, timer: bool, cx: &mut Context<'_, Toy>) {
        if timer == RETRY { self.send(cx) } else { self.complete(Outcome::Info("timeout".into()), cx) }
    }
}

/// Reports the writes that the script forgets.
#[derive(Clone)]
struct Forgotten((Duration, Duration), Vec<Answer>);

impl Monitor<Toy> for Forgotten {
    fn name(&self) -> &'static str {
        "forgotten"
    }

    fn on_event(&mut self, at: Time, _node: NodeId, &client: &ClientId, _world: &dyn View<Toy>) -> Verdict {
        self.1.extend((self.0.0..self.0.1).contains(&at.since(Time::ZERO)).then(|| Answer::to(client, at)));
        Verdict::Ok
    }

    fn retractions(&self) -> Option<Retractions> {
        let mut retractions = Retractions::default();
        retractions.add_loss(self.1.clone());
        Some(retractions)
    }
}

impl System for Toy {
    const NAME: &'static str = "toy";
    type Node = Server;
    type Client = User;
    type Message = Message;
    type Timer = bool;
    type Event = ClientId;
    type Op = KvOp;
    type Ret = KvRet;

    fn node(&self, _id: NodeId, _cluster: &Cluster) -> Server {
        Server { toy: self.clone(), writes: SortedMap::new() }
    }

    fn client(&self, _id: ClientId, _cluster: &Cluster) -> User {
        User { toy: self.clone(), number: 0, open: None }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Toy>>> {
        let forgotten = self.forgets.filter(|_| self.reports).map(|span| Forgotten(span, Vec::new()));
        forgotten.into_iter().map(|monitor| Box::new(monitor) as Box<dyn Monitor<Toy>>).collect()
    }

    fn recovers_within(&self, _nodes: usize, _stopped: usize) -> Option<Duration> {
        self.promise
    }
}
