// From docs/watched_store.rs, to which docs/reference/parts.md links.

// A key-value store on Raft that also records which of its servers are silent: two parts in one node.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use stormglass::core::monitor::Monitor;
use stormglass::core::op::kv::{KvOp, KvRet};
use stormglass::kit::{
    Embeds, Group, LogClient, LogSystem, Part, Protocol, ProtocolSettings, Response, Sequence, Setup, StateMachine,
};
use stormglass::plan::nemesis::{Nemesis, Profile};
use stormglass::plan::workload::Kv;
use stormglass::prelude::*;
use stormglass::{Registry, Scenario, linearizable_kv, testing};
use stormglass_consensus::raft::{Raft, Settings};
use stormglass_state_machines::KeyValueStore;

/// The first part: a replicated store.
type Store = Raft<KeyValueStore>;

/// Heartbeats report no events.
#[derive(Clone, Debug, Serialize)]
enum NoEvent {}

/// The second part notices silent servers. It knows when each of the others was heard last.
#[derive(Clone, Debug)]
struct Heartbeats(BTreeMap<NodeId, Time>);

impl Part for Heartbeats {
    type Message = ();
    type Timer = ();
    type Event = NoEvent;
}

impl Heartbeats {
    /// Only the system `S` knows how messages and timers of this part travel, so it wraps them.
    fn send<S: Embeds<Heartbeats>>(&self, cx: &mut Context<'_, S>) {
        self.0.keys().for_each(|&peer| cx.send(peer, S::message(())));
        cx.set_timer(S::timer(()), Duration::from_millis(50));
    }

    fn silent(&self, now: Time) -> Option<NodeId> {
        let silent = self.0.iter().find(|&(_, &heard)| now.since(heard) > Duration::from_secs(1));
        silent.map(|(&peer, _)| peer)
    }
}

/// The system. Its settings are those of Raft.
#[derive(Clone, Default, Serialize, Deserialize)]
struct Watched(Settings);

#[derive(Clone, Debug, Serialize, Deserialize)]
enum Message {
    Store(<Store as Part>::Message),
    Heartbeat,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Timer {
    Store(<Store as Part>::Timer),
    Heartbeat,
}

#[derive(Clone, Debug)]
struct Server {
    store: Store,
    heartbeats: Heartbeats,
}

impl Server {
    /// After each input, the leader records a silent server in the store. If a change of leaders loses the entry, the next leader sees that
    /// it is missing.
    fn record_silent_server(&mut self, cx: &mut Context<'_, Watched>) {
        let (Some(_), Some(peer)) = (self.store.leads(), self.heartbeats.silent(cx.elapsed())) else { return };
        let key = 1_000_000 + u64::from(peer.0);
        let recorded = self.store.machine().and_then(|store| store.read(KvOp::Read { key }));
        if recorded == Some(KvRet::Value(None)) {
            self.store.propose(KvOp::Write { key, value: 1 }, cx);
        }
    }
}

/// A server passes each input to the part that it belongs to.
impl Node<Watched> for Server {
    fn on_start(&mut self, cx: &mut Context<'_, Watched>) {
        self.store.on_start(cx);
        let now = cx.elapsed();
        self.heartbeats.0.values_mut().for_each(|heard| *heard = now);
        self.heartbeats.send(cx);
    }
    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Watched>) {
        match (message, from) {
            (Message::Store(message), _) => self.store.on_message(from, message, cx),
            (Message::Heartbeat, Address::Node(peer)) => {
                self.heartbeats.0.insert(peer, cx.elapsed());
            }
            (Message::Heartbeat, Address::Client(_)) => {}
        }
    }
    fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, Watched>) {
        match timer {
            Timer::Store(timer) => self.store.on_timer(timer, cx),
            Timer::Heartbeat => self.heartbeats.send(cx),
        }
        self.record_silent_server(cx);
    }
    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Context<'_, Watched>) {
        self.store.on_synced(sync, &result, cx);
    }
    fn role(&self) -> Role {
        self.store.role()
    }
}

/// The macro wraps messages and timers in these variants. The events of this system are those of the store, and need no variant.
impl Embeds<Store> for Watched {
    stormglass::kit::embed!(Store: Message::Store, Timer::Store);

    fn part_of(server: &Server) -> Option<&Store> {
        Some(&server.store)
    }
}

/// Without the macro, the same methods look like this.
impl Embeds<Heartbeats> for Watched {
    fn message((): ()) -> Message {
        Message::Heartbeat
    }
    fn timer((): ()) -> Timer {
        Timer::Heartbeat
    }
    fn event(event: NoEvent) -> Self::Event {
        match event {}
    }
    fn event_of(_event: &Self::Event) -> Option<&NoEvent> {
        None
    }
    fn part_of(server: &Server) -> Option<&Heartbeats> {
        Some(&server.heartbeats)
    }
}

/// The client of the kit finds the leader. It needs to know what requests and responses look like.
impl LogSystem for Watched {
    const ATTEMPT: Timer = Timer::Store(Store::ATTEMPT);
    const DEADLINE: Timer = Timer::Store(Store::DEADLINE);
    fn request(sequence: Sequence, op: KvOp) -> Message {
        Message::Store(Store::request(sequence, op))
    }
    fn is_read(op: KvOp) -> bool {
        matches!(op, KvOp::Read { .. })
    }
    fn response(message: Message) -> Option<Response<KvRet>> {
        match message {
            Message::Store(message) => Store::response(message),
            Message::Heartbeat => None,
        }
    }
}

impl System for Watched {
    const NAME: &'static str = "watched-store";
    type Node = Server;
    type Client = LogClient<KvOp>;
    type Message = Message;
    type Timer = Timer;
    type Event = <Store as Part>::Event;
    type Op = KvOp;
    type Ret = KvRet;
    fn node(&self, id: NodeId, cluster: &Cluster) -> Server {
        let store = Store::new(Setup { settings: self.0, bug: None }, id, cluster.nodes());
        Server { store, heartbeats: Heartbeats(cluster.peers(id).map(|peer| (peer, Time::ZERO)).collect()) }
    }
    fn client(&self, _id: ClientId, cluster: &Cluster) -> LogClient<KvOp> {
        LogClient::new(self.0.client_timeouts(), cluster.nodes())
    }
    /// The monitors of Raft check it here too.
    fn monitors(&self) -> Vec<Box<dyn Monitor<Watched>>> {
        Store::monitors(&self.0, &Group::ALL)
    }
    /// This long after all faults have ended, every new operation must succeed. The store promises what Raft does.
    fn recovers_within(&self, nodes: usize, stopped: usize) -> Option<Duration> {
        Store::recovers_within(&self.0, nodes, stopped)
    }
}

#[test]
fn the_store_is_correct_while_servers_crash() {
    let registry = Registry::new().with(linearizable_kv::<Watched>());
    let scenario = Scenario::named("watched/storm").about("Servers crash.").system("watched-store");
    let nemesis = Nemesis { profile: Profile::Process, ..Nemesis::default() };
    let scenario = scenario.nodes(3).clients(3).workload(Kv::default()).nemesis(nemesis).seeds(10);
    testing::check(&registry, &scenario);
}
