//! The event loop around a library. It works in rounds, and the library gets no input while the changes of a round are being synced,
//! unless `features.async-writes` is on.

use std::collections::{BTreeMap, VecDeque};
use std::fmt;

use stormglass::core::journal::{Journal, Position};
use stormglass::core::op::kv::KvRet;
use stormglass::core::sorted::SortedMap;
use stormglass::prelude::*;

use crate::entry::{Command, Entry};
use crate::features::Features;
use crate::operator::{Operator, Order};
use crate::reads::Reads;
use crate::replica::{Packet, Replica, Round, Setup};
use crate::sessions::{Arrival, Sessions};
use crate::store::{Register, SharedStore, Store};
use crate::system::{ConsensusLibrary, Cx, Event, Message, TICK, Timer};

/// Further messages are dropped, as by a full socket buffer.
const INBOX: usize = 64;

pub(crate) struct Server {
    id: NodeId,
    nodes: Vec<NodeId>,
    system: ConsensusLibrary,
    /// `None` until the disk has been read.
    running: Option<Running>,
}

struct Running {
    replica: Box<dyn Replica>,
    store: SharedStore,
    journal: Journal<8>,
    sessions: Option<Sessions>,
    inputs_per_round: usize,
    tick_due: bool,
    inbox: VecDeque<(Address, Message)>,
    /// Each round waits until the journal is durable up to its position.
    unsynced: VecDeque<(Position, Round)>,
    round_due: bool,
    has_booted: bool,
    features: Features,
    operator: Option<Operator>,
    reads: Reads,
    leads: Option<u64>,
    decided: usize,
    machine: Machine,
}

/// The key-value store. It executes each request once.
#[derive(Debug, Default)]
struct Machine {
    applied: usize,
    values: BTreeMap<u64, u64>,
    latest: SortedMap<ClientId, (u64, KvRet)>,
}

impl Machine {
    fn execute(&mut self, Command { client, request, op }: Command) -> Option<KvRet> {
        if let Some(&(latest, result)) = self.latest.get(&client)
            && request <= latest
        {
            return (request == latest).then_some(result);
        }
        let result = op.apply(&mut self.values);
        self.latest.insert(client, (request, result));
        Some(result)
    }
}

impl Server {
    pub(crate) fn new(id: NodeId, cluster: &Cluster, system: ConsensusLibrary) -> Server {
        Server { id, nodes: cluster.nodes().to_vec(), system, running: None }
    }

    pub(crate) fn applied(&self) -> usize {
        self.running.as_ref().map_or(0, |running| running.machine.applied)
    }

    fn recover(&self, cx: &mut Cx<'_>) -> Option<Running> {
        let mut records = Vec::new();
        let journal = Journal::open("journal", cx, |record| {
            records.push(*record);
            Some(())
        })
        .ok()?;
        let mut store = Store::recover(&records);
        let boot = store.number(Register::Boots);
        store.set(Register::Boots, &[boot + 1]);
        let (store, settings) = (SharedStore::new(store.into()), &self.system.settings);
        let setup = Setup {
            id: self.id,
            nodes: self.nodes.clone(),
            settings: settings.clone(),
            store: store.clone(),
        };
        let mut running = Running {
            operator: settings.has_features().then(|| Operator::new(setup.clone())),
            replica: (self.system.start)(setup),
            store,
            journal,
            sessions: settings.sessions.then(|| Sessions::new(boot)),
            inputs_per_round: settings.inputs_per_round as usize,
            tick_due: false,
            inbox: VecDeque::new(),
            unsynced: VecDeque::new(),
            round_due: false,
            has_booted: false,
            features: settings.features,
            reads: Reads::new(self.id, boot),
            leads: None,
            decided: 0,
            machine: Machine::default(),
        };
        running.finish_round(cx);
        Some(running)
    }
}

impl Running {
    fn work(&mut self, cx: &mut Cx<'_>) {
        while self.release_rounds(cx) {
            self.apply(cx);
            self.answer_reads(cx);
            if std::mem::take(&mut self.tick_due) {
                self.tick(cx);
            } else if self.inbox.is_empty() && !self.round_due {
                break;
            } else {
                for _ in 0..self.inputs_per_round {
                    let Some((from, message)) = self.inbox.pop_front() else { break };
                    self.handle(from, message, cx);
                }
            }
            self.finish_round(cx);
        }
        if !self.unsynced.is_empty() {
            // After an error, the next tick tries again.
            self.journal.flush(cx).ok();
        }
    }

    /// Sends the packets of the durable rounds. Returns whether the library may take inputs.
    fn release_rounds(&mut self, cx: &mut Cx<'_>) -> bool {
        while self.unsynced.front().is_some_and(|(end, _)| *end <= self.journal.durable())
            && let Some((_, round)) = self.unsynced.pop_front()
        {
            if self.features.async_writes {
                self.replica.execute(Order::Persisted(round.number));
            }
            self.send(round.packets, cx);
        }
        // The number of this boot must be durable before a read uses it.
        self.has_booted |= self.unsynced.is_empty();
        self.unsynced.is_empty() || (self.features.async_writes && self.has_booted)
    }

    fn tick(&mut self, cx: &mut Cx<'_>) {
        let led = self.replica.leads().is_some();
        self.replica.tick(cx.elapsed(), cx.rng());
        let Some(operator) = &self.operator else { return };
        let leads = self.replica.leads().is_some();
        cx.sometimes("a leader without a quorum steps down", led && !leads);
        cx.sometimes("several rounds wait for the disk", self.unsynced.len() > 1);
        if let Some(order) = operator.tick(leads, cx) {
            self.replica.execute(order);
        }
    }

    fn answer_reads(&mut self, cx: &mut Cx<'_>) {
        for command in self.reads.take_due(self.machine.applied) {
            cx.sometimes("a leader reads without the log", self.leads.is_some());
            cx.sometimes("a follower reads without the log", self.leads.is_none());
            cx.send(command.client, Message::Response(command, command.op.apply(&mut self.machine.values)));
        }
    }

    fn handle(&mut self, from: Address, message: Message, cx: &mut Cx<'_>) {
        match (from.node(), message) {
            (_, Message::Request(command)) if self.features.skips_log(command.op) => {
                self.replica.execute(Order::ReadIndex(self.reads.begin(command)));
            }
            (_, Message::Request(command)) if self.features.forwarding || self.replica.leads().is_some() => {
                self.replica.propose(command);
            }
            (_, Message::Request(command)) => cx.send(from, Message::NotLeader(command)),
            (Some(peer), Message::Peer(stamp, packet)) => {
                match self.sessions.as_mut().zip(stamp).map(|(sessions, stamp)| sessions.accept(peer, stamp))
                {
                    Some(Arrival::Stale) => return,
                    Some(Arrival::NewSession) => self.replica.reconnected(peer),
                    Some(Arrival::InOrder) | None => {}
                }
                self.replica.receive(&packet);
            }
            _ => {}
        }
    }

    fn finish_round(&mut self, cx: &mut Cx<'_>) {
        let mut round = self.replica.finish_round(cx.rng());
        for record in self.store.borrow_mut().take_round() {
            self.journal.append(&record);
        }
        round.conditions.drain(..).for_each(|(name, holds)| cx.sometimes(name, holds));
        round.reads.drain(..).for_each(|(token, index)| self.reads.confirm(&token, index));
        if !round.early.is_empty() {
            self.send(std::mem::take(&mut round.early), cx);
        }
        self.round_due = round.has_more;
        self.unsynced.push_back((self.journal.end(), round));
    }

    fn send(&mut self, packets: Vec<(NodeId, Packet)>, cx: &mut Cx<'_>) {
        let leads = self.replica.leads();
        if std::mem::replace(&mut self.leads, leads) != leads
            && let Some(term) = leads
        {
            cx.emit(Event::Leads { term });
        }
        for (to, packet) in packets {
            cx.send(to, Message::Peer(self.sessions.as_mut().map(|sessions| sessions.stamp(to)), packet));
        }
    }

    fn apply(&mut self, cx: &mut Cx<'_>) {
        let (from, to) = (self.decided, self.replica.decided());
        if from == to {
            return;
        }
        self.decided = to;
        let entries =
            if to > self.machine.applied { self.replica.read(self.machine.applied) } else { Vec::new() };
        for &entry in &entries {
            if let Some(operator) = &mut self.operator {
                operator.on_applied(entry, cx);
            }
            if let Entry::Command(command) = entry
                && let Some(result) = self.machine.execute(command)
                && self.leads.is_some()
            {
                cx.send(command.client, Message::Response(command, result));
            }
        }
        let after = self.machine.applied;
        self.machine.applied += entries.len();
        cx.emit(Event::Decided { from, to, after, entries });
    }
}

impl Node<ConsensusLibrary> for Server {
    fn on_start(&mut self, cx: &mut Cx<'_>) {
        self.on_timer(Timer::Tick, cx);
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Cx<'_>) {
        if let Some(running) = &mut self.running
            && running.inbox.len() < INBOX
        {
            running.inbox.push_back((from, message));
            running.work(cx);
        }
    }

    fn on_timer(&mut self, _tick: Timer, cx: &mut Cx<'_>) {
        // Real timers are a little late, so nodes do not tick in step.
        let late = Duration::from_micros(cx.rng().below(2000));
        cx.set_timer(Timer::Tick, TICK + late);
        if self.running.is_none() {
            self.running = self.recover(cx);
        }
        if let Some(running) = &mut self.running {
            running.tick_due = true;
            running.work(cx);
        }
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Cx<'_>) {
        if let Some(running) = &mut self.running {
            running.journal.on_synced(sync, &result);
            if result.is_ok() {
                cx.point("synced");
                running.round_due |= running.features.async_writes;
                running.work(cx);
            }
        }
    }

    fn role(&self) -> Role {
        self.running.as_ref().and_then(|running| running.leads).map_or(Role::FOLLOWER, |_| Role::LEADER)
    }
}

impl Clone for Server {
    fn clone(&self) -> Server {
        unreachable!("the system declares that its nodes cannot be copied")
    }
}

impl fmt::Debug for Server {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut server = f.debug_struct("Server");
        if let Some(Running { leads, decided, store, machine, .. }) = &self.running {
            server.field("leads", leads).field("decided", decided).field("machine", machine);
            let store = store.borrow();
            if self.system.settings.has_features() {
                server.field(
                    "log",
                    &(store.number(Register::Compacted) + 1..=store.number(Register::Accepted)),
                );
            } else {
                server.field("log", &store.list(crate::store::List::Log));
            }
        }
        server.finish()
    }
}
