//! The probe: a small system that reports the effects of faults, and plans for it.
//!
//! Every node ticks every ten milliseconds by its own clock. At each tick it reports what its clocks show, and pings the other nodes.
//! If it is [`Probe::durable`], it also writes a record and syncs it. A monitor collects the reports with their true times.
#![allow(unreachable_pub, clippy::unwrap_used, reason = "tests")]

use std::fmt;
use std::sync::{Arc, Mutex};

use serde::{Deserialize, Serialize};
use stormglass_core::prelude::*;
use stormglass_kernel::Kernel;
use stormglass_plan::engine::{Effect, Engine as _, Run, Tracing};
use stormglass_plan::fault::{Fault, Target};
use stormglass_plan::plan::{Plan, PlannedFault, PlannedOperation, Timeline};
use stormglass_plan::problem::Problem;
use stormglass_plan::workload::{Operations, Schedule, Workload};

pub const TICK: Duration = Duration::from_millis(10);
/// Bytes of one record on the disk.
pub const RECORD: usize = 8;
/// The content of all records if [`Probe::verifies`] is set, so that a node knows what it must read.
pub const PATTERN: u64 = 0x5A5A_A5A5_1234_5678;

#[derive(Clone, Default, Debug)]
pub struct Probe {
    /// Whether each tick writes a record and syncs it.
    pub durable: bool,
    /// Whether nodes send no pings.
    pub silent: bool,
    /// How long a node is busy after each ping.
    pub work: Duration,
    /// Whether a node visits a crash point and verifies its records at each tick.
    pub verifies: bool,
    /// How many destroyed copies the system survives.
    pub survives: usize,
    /// The node with the role of the leader.
    pub leader: Option<NodeId>,
    /// What nodes have reported. The monitor adds to it.
    pub notes: Arc<Mutex<Vec<TimedNote>>>,
}

/// A report of a node, with its true time.
#[derive(Clone, Debug, PartialEq)]
pub struct TimedNote {
    pub at: Time,
    pub node: NodeId,
    pub note: Note,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Note {
    /// The node has started. Its disk contains this number of complete records.
    Started {
        records: u64,
    },
    Ticked {
        tick: u64,
        wall: Time,
        elapsed: Time,
    },
    Received {
        from: Address,
        tick: u64,
        sent: Time,
    },
    Synced {
        failed: bool,
    },
    /// The record of this tick is durable.
    Kept {
        tick: u64,
    },
    /// A read has failed.
    Unreadable,
    /// A write has failed.
    Refused,
    /// This number of bytes of the records are wrong.
    Damaged {
        bytes: u64,
    },
    /// The node has crashed. Its disk contains this number of records, without holes.
    Crashed {
        records: u64,
    },
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Message {
    Ping { tick: u64, sent: Time },
    Ask { request: u64 },
    Answer { request: u64, tick: u64 },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    Tick,
    GiveUp,
}

/// Asks a node for its number of ticks.
#[derive(Clone, Debug, Hash, PartialEq, Serialize, Deserialize)]
pub struct Ask(pub NodeId);

#[derive(Clone, Debug, Hash, PartialEq, Serialize, Deserialize)]
pub struct Tick(pub u64);

impl Operations for Ask {
    const WORKLOAD: &'static str = "custom";
    /// Tests create their operations themselves.
    fn draw(_workload: &Workload, _schedule: &mut Schedule<'_, Ask>) -> Result<(), Problem> {
        Ok(())
    }
    fn kind(&self) -> &'static str {
        "ask"
    }
}

impl fmt::Display for Ask {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "ask {}", self.0)
    }
}

impl fmt::Display for Tick {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

#[derive(Clone, Debug)]
pub struct ProbeNode {
    me: NodeId,
    peers: Vec<NodeId>,
    probe: Probe,
    tick: u64,
    asked: Vec<(SyncId, u64)>,
}

#[derive(Clone, Debug)]
pub struct ProbeClient {
    request: u64,
    open: bool,
}

impl Node<Probe> for ProbeNode {
    fn on_start(&mut self, cx: &mut Context<'_, Probe>) {
        let mut records = 0;
        if self.probe.durable {
            let file = cx.disk().open("records").unwrap();
            cx.disk().sync_directory();
            records = cx.disk().len(file) / RECORD as u64;
            if self.probe.verifies {
                self.verify_records(file, cx);
            }
        }
        cx.emit(Note::Started { records });
        cx.set_timer(Timer::Tick, TICK);
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Probe>) {
        match message {
            Message::Ping { tick, sent } => {
                cx.emit(Note::Received { from, tick, sent });
                if !self.probe.work.is_zero() {
                    cx.work(self.probe.work);
                }
            }
            Message::Ask { request } => cx.send(from, Message::Answer { request, tick: self.tick }),
            Message::Answer { .. } => {}
        }
    }

    /// The order of effects: an event, a ping to each peer, a write, a sync, and the timer.
    fn on_timer(&mut self, _timer: Timer, cx: &mut Context<'_, Probe>) {
        self.tick += 1;
        let sent = cx.elapsed();
        cx.emit(Note::Ticked { tick: self.tick, wall: cx.wall_clock(), elapsed: sent });
        if self.probe.verifies {
            cx.point("ticked");
        }
        if !self.probe.silent {
            for &peer in &self.peers {
                cx.send(peer, Message::Ping { tick: self.tick, sent });
            }
        }
        if self.probe.durable {
            let file = cx.disk().open("records").unwrap();
            let record = if self.probe.verifies { PATTERN } else { self.tick };
            match cx.disk().append(file, &record.to_le_bytes()) {
                Ok(_) => {
                    let sync = cx.disk().sync(file);
                    self.asked.push((sync, self.tick));
                }
                Err(_) => cx.emit(Note::Refused),
            }
            if self.probe.verifies {
                self.verify_records(file, cx);
            }
        }
        cx.set_timer(Timer::Tick, TICK);
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Context<'_, Probe>) {
        cx.emit(Note::Synced { failed: result.is_err() });
        if let Some(&(_, tick)) = self.asked.iter().find(|(asked, _)| self.probe.verifies && *asked == sync) {
            cx.emit(Note::Kept { tick });
        }
    }

    fn role(&self) -> Role {
        match self.probe.leader {
            Some(leader) if leader == self.me => Role::LEADER,
            Some(_) => Role::FOLLOWER,
            None => Role::MEMBER,
        }
    }
}

impl ProbeNode {
    /// Verifies the records on the disk and reports errors.
    fn verify_records(&self, file: FileId, cx: &mut Context<'_, Probe>) {
        let wrong = match cx.disk().read(file) {
            Ok(content) => {
                let expected = PATTERN.to_le_bytes();
                content
                    .iter()
                    .zip(expected.iter().cycle())
                    .filter(|(byte, expected)| byte != expected)
                    .count()
            }
            Err(_) => return cx.emit(Note::Unreadable),
        };
        if wrong > 0 {
            cx.emit(Note::Damaged { bytes: wrong as u64 });
        }
    }
}

impl Client<Probe> for ProbeClient {
    fn on_invoke(&mut self, op: Ask, cx: &mut Context<'_, Probe>) {
        self.request += 1;
        self.open = true;
        cx.send(op.0, Message::Ask { request: self.request });
        cx.set_timer(Timer::GiveUp, Duration::from_millis(100));
    }

    fn on_message(&mut self, _from: Address, message: Message, cx: &mut Context<'_, Probe>) {
        if let Message::Answer { request, tick } = message
            && self.open
            && request == self.request
        {
            self.open = false;
            cx.cancel_timer(Timer::GiveUp);
            cx.complete(Outcome::Ok(Tick(tick)));
        }
    }

    fn on_timer(&mut self, _timer: Timer, cx: &mut Context<'_, Probe>) {
        self.open = false;
        cx.complete(Outcome::Info("no answer".into()));
    }
}

impl System for Probe {
    const NAME: &'static str = "probe";
    type Node = ProbeNode;
    type Client = ProbeClient;
    type Message = Message;
    type Timer = Timer;
    type Event = Note;
    type Op = Ask;
    type Ret = Tick;

    fn node(&self, id: NodeId, cluster: &Cluster) -> ProbeNode {
        ProbeNode {
            me: id,
            peers: cluster.peers(id).collect(),
            probe: self.clone(),
            tick: 0,
            asked: Vec::new(),
        }
    }

    fn client(&self, _id: ClientId, _cluster: &Cluster) -> ProbeClient {
        ProbeClient { request: 0, open: false }
    }

    fn survives(&self, _nodes: usize) -> usize {
        self.survives
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Probe>>> {
        vec![Box::new(NoteRecorder { notes: self.notes.clone() })]
    }
}

/// Records the events of nodes, and what their disks contain after a crash.
#[derive(Clone)]
struct NoteRecorder {
    notes: Arc<Mutex<Vec<TimedNote>>>,
}

impl NoteRecorder {
    fn note(&self, at: Time, node: NodeId, note: Note) -> Verdict {
        self.notes.lock().unwrap().push(TimedNote { at, node, note });
        Verdict::Ok
    }
}

impl Monitor<Probe> for NoteRecorder {
    fn name(&self) -> &'static str {
        "listener"
    }
    fn on_event(&mut self, at: Time, node: NodeId, note: &Note, _world: &dyn View<Probe>) -> Verdict {
        self.note(at, node, note.clone())
    }
    fn on_crash(&mut self, at: Time, node: NodeId, world: &dyn View<Probe>) -> Verdict {
        assert!(world.node(node).is_none(), "a crashed node has no memory");
        let content = world.disk(node).cached("records").unwrap_or_default();
        let records = content
            .as_chunks::<RECORD>()
            .0
            .iter()
            .filter(|record| record.iter().any(|&byte| byte != 0))
            .count();
        self.note(at, node, Note::Crashed { records: records as u64 })
    }
}

/// The result of a run, with the reports of the nodes.
pub struct Observed {
    pub notes: Vec<TimedNote>,
    pub run: Run<Ask, Tick>,
}

impl Observed {
    /// The reports of `node` in `from..until` milliseconds.
    pub fn of(&self, node: u32, from: u64, until: u64) -> Vec<Note> {
        let within =
            |noted: &&TimedNote| noted.node == NodeId(node) && noted.at >= ms(from) && noted.at < ms(until);
        self.notes.iter().filter(within).map(|noted| noted.note.clone()).collect()
    }

    /// The pings from `from` to `to` that were sent in `since..until` milliseconds and have arrived: the tick, when it was sent, and when
    /// it arrived.
    pub fn pings(&self, from: u32, to: u32, since: u64, until: u64) -> Vec<(u64, Time, Time)> {
        let received = |noted: &TimedNote| match noted.note {
            Note::Received { from: sender, tick, sent }
                if noted.node == NodeId(to)
                    && sender == Address::Node(NodeId(from))
                    && sent >= ms(since)
                    && sent < ms(until) =>
            {
                Some((tick, sent, noted.at))
            }
            _ => None,
        };
        self.notes.iter().filter_map(received).collect()
    }

    /// How often `node` ticked in `from..until` milliseconds.
    pub fn ticks(&self, node: u32, from: u64, until: u64) -> usize {
        self.of(node, from, until).iter().filter(|note| matches!(note, Note::Ticked { .. })).count()
    }

    /// What the fault with this index in the plan did.
    pub fn effect(&self, fault: usize) -> Effect {
        self.run.injected_faults.iter().find(|injected| injected.fault == fault).unwrap().effect
    }

    /// When `node` reported such notes, in milliseconds.
    pub fn when(&self, node: u32, like: impl Fn(&Note) -> bool) -> Vec<u64> {
        let notes = self.notes.iter().filter(|noted| noted.node == NodeId(node) && like(&noted.note));
        notes.map(|noted| noted.at.since(Time::ZERO).as_millis()).collect()
    }

    /// The hosts that the fault with this index in the plan affected.
    pub fn affected(&self, fault: usize) -> Vec<usize> {
        self.run
            .injected_faults
            .iter()
            .filter(|injected| injected.fault == fault)
            .flat_map(|injected| injected.on.clone())
            .collect()
    }
}

pub fn ms(millis: u64) -> Time {
    Time::ZERO + Duration::from_millis(millis)
}

pub fn nodes(ids: &[u32]) -> Target {
    Target::Nodes(ids.iter().copied().map(NodeId).collect())
}

/// A plan for the nodes `n1` to `n{nodes}`, with faults of `(begin, end, fault)` in milliseconds. The chaos phase ends at 2 s, the heal
/// phase begins at 2.5 s, and the run ends at 3 s.
pub fn plan(nodes: u32, faults: impl IntoIterator<Item = (u64, u64, Fault)>) -> Plan {
    let planned = |(id, (at, until, inject))| PlannedFault {
        id,
        at: ms(at),
        until: ms(until),
        after: None,
        ends_after: None,
        operations: 0,
        inject,
    };
    Plan {
        timeline: Timeline {
            warm_up: ms(0),
            chaos: ms(2_000),
            heal: ms(2_500),
            settle: ms(2_800),
            end: ms(3_000),
        },
        faults: (0..).zip(faults).map(planned).collect(),
        ..Plan::quiet("probe", Cluster::dense(nodes, 0), Duration::from_secs(3), Seed(7))
    }
}

/// Adds clients and their operations `(milliseconds, client, node)` to a plan.
pub fn with_operations(clients: u32, invocations: &[(u64, u32, u32)], plan: Plan) -> Plan {
    let planned = |(id, &(at, client, node))| PlannedOperation {
        id,
        at: ms(at),
        client: ClientId(client),
        op: Ask(NodeId(node)).into(),
    };
    let cluster = Cluster::new(plan.cluster.nodes().iter().copied(), clients);
    Plan { cluster, operations: (0..).zip(invocations).map(planned).collect(), ..plan }
}

pub fn run(probe: &Probe, plan: Plan) -> Observed {
    run_traced(probe, plan, Tracing::Off)
}

pub fn run_traced(probe: &Probe, plan: Plan, tracing: Tracing) -> Observed {
    let probe = Probe { notes: Arc::default(), ..probe.clone() };
    let run = Kernel.run(&probe, &Arc::new(plan), tracing);
    let notes = std::mem::take(&mut *probe.notes.lock().unwrap());
    Observed { notes, run }
}
