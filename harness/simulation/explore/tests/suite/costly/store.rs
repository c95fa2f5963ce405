//! A store on one node that behaves like a program: it acknowledges each request before it answers, it greets a client on a new
//! connection, and the time that it takes depends on all earlier requests.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_core::random::mix;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Store {
    defect: Option<Defect>,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Defect {
    /// It answers a write before the sync.
    EarlyAnswer,
    /// If it starts with five or more records, it exits, panics or never answers.
    Exit,
    Panic,
    Silence,
    /// It loops forever in that case.
    Loop,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum Message {
    Request(u64, KvOp),
    Acknowledgement,
    Greeting,
    Reply(u64, KvRet),
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Server {
    defect: Option<Defect>,
    is_stuck: bool,
    values: BTreeMap<u64, u64>,
    greeted: BTreeSet<Address>,
    /// A hash of all requests, which decides how long the next one takes.
    schedule: u64,
    requests: Vec<(Address, u64, KvOp)>,
    unsynced: BTreeMap<SyncId, (Address, Message)>,
}

impl Node<Store> for Server {
    fn on_start(&mut self, cx: &mut Context<'_, Store>) {
        let file = cx.disk().open("log").unwrap();
        cx.disk().sync_directory();
        let log = cx.disk().read(file).unwrap().to_vec();
        for record in log.as_chunks::<16>().0 {
            let [key, value] =
                [&record[..8], &record[8..]].map(|half| u64::from_le_bytes(half.try_into().unwrap()));
            self.values.insert(key, value);
        }
        match self.defect.filter(|_| log.len() >= 5 * 16) {
            Some(Defect::Exit) => cx.emit("exits"),
            Some(Defect::Loop) => cx.emit("loops"),
            Some(Defect::Panic) => panic!("the log is too long"),
            Some(Defect::Silence) => self.is_stuck = true,
            Some(Defect::EarlyAnswer) | None => {}
        }
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Store>) {
        let (Message::Request(number, op), false) = (message, self.is_stuck) else { return };
        cx.send(from, Message::Acknowledgement);
        if self.greeted.insert(from) {
            cx.send(from, Message::Greeting);
        }
        self.schedule = mix(self.schedule, number);
        self.requests.push((from, number, op));
        cx.set_timer((), Duration::from_micros(1_000 + self.schedule % 20_000));
    }

    fn on_timer(&mut self, (): (), cx: &mut Context<'_, Store>) {
        for (client, number, op) in std::mem::take(&mut self.requests) {
            let file = cx.disk().open("log").unwrap();
            let (result, written) = op.step(self.values.get(&op.key()).copied());
            if let Some(value) = written {
                self.values.insert(op.key(), value);
                cx.disk().append(file, &[op.key().to_le_bytes(), value.to_le_bytes()].concat()).unwrap();
            }
            let sync = cx.disk().sync(file);
            match self.defect {
                Some(Defect::EarlyAnswer) => cx.send(client, Message::Reply(number, result)),
                _ => _ = self.unsynced.insert(sync, (client, Message::Reply(number, result))),
            }
        }
    }

    fn on_synced(&mut self, sync: SyncId, _result: Result<(), DiskError>, cx: &mut Context<'_, Store>) {
        if let Some((client, reply)) = self.unsynced.remove(&sync) {
            cx.send(client, reply);
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct StoreClient {
    open: Option<u64>,
}

impl Client<Store> for StoreClient {
    fn on_invoke(&mut self, op: KvOp, cx: &mut Context<'_, Store>) {
        let number = *self.open.insert(cx.elapsed().as_nanos());
        cx.send(NodeId(1), Message::Request(number, op));
        cx.set_timer((), Duration::from_millis(300));
    }

    fn on_message(&mut self, _from: Address, message: Message, cx: &mut Context<'_, Store>) {
        if let Message::Reply(number, result) = message
            && self.open.take_if(|open| *open == number).is_some()
        {
            cx.cancel_timer(());
            cx.complete(Outcome::Ok(result));
        }
    }

    fn on_timer(&mut self, (): (), cx: &mut Context<'_, Store>) {
        self.open = None;
        cx.complete(Outcome::Info("no answer".into()));
    }
}

#[derive(Clone)]
struct Exits;

impl Monitor<Store> for Exits {
    fn name(&self) -> &'static str {
        "exits"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &&'static str,
        _world: &dyn View<Store>,
    ) -> Verdict {
        match *event {
            "loops" => Verdict::unknown("limits", format!("{node} loops")),
            _ => Violation { at: Some(at), ..Violation::new("exits", format!("{node} exits")) }.into(),
        }
    }
}

impl System for Store {
    const NAME: &'static str = "store";
    const COPIES: bool = false;
    const COSTLY: bool = true;
    type Node = Server;
    type Client = StoreClient;
    type Message = Message;
    type Timer = ();
    type Event = &'static str;
    type Op = KvOp;
    type Ret = KvRet;

    fn node(&self, _id: NodeId, _cluster: &Cluster) -> Server {
        Server { defect: self.defect, ..Server::default() }
    }

    fn client(&self, _id: ClientId, _cluster: &Cluster) -> StoreClient {
        StoreClient { open: None }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Store>>> {
        vec![Box::new(Exits)]
    }

    fn recovers_within(&self, _nodes: usize, _stopped: usize) -> Option<Duration> {
        Some(Duration::from_secs(1))
    }

    fn has_payload(message: &Message) -> bool {
        !matches!(message, Message::Acknowledgement)
    }
}
