//! A synthetic run of any length, for tests of the page. Five nodes pass tokens around, one of them is isolated for a while, and
//! three clients invoke operations. One client reads an overwritten value. The run is generated without a system or an engine.

use std::collections::BTreeMap;

use stormglass_core::history::OperationId;
use stormglass_core::id::{Address, ClientId, NodeId};
use stormglass_core::random::{CausalId, Seed, mix};
use stormglass_core::time::{Duration, Time};
use stormglass_core::trace::{DropReason, Kind, Note, Record, Trace};
use stormglass_core::verdict::Violation;
use stormglass_explore::recording::{
    ClockReading, Member, RecordedFault, RecordedOperation, Recording, RoleChange, StateSnapshot,
};
use stormglass_explore::report::{Line, Report};
use stormglass_plan::engine::{Digest, Stats};
use stormglass_plan::plan::Timeline;

const NODES: u32 = 5;
const CLIENTS: u32 = 3;
const ISOLATED: u32 = 3;
/// The shortest latency of a token in microseconds. The longest is twice as much.
const DELAY: u64 = 2_000;

fn at(micros: u64) -> Time {
    Time::ZERO + Duration::from_micros(micros)
}

const fn node(number: u32) -> Address {
    Address::Node(NodeId(number))
}

/// A future event: a token arrives, or a timer creates a new one.
enum Next {
    Arrives { from: u32, to: u32, sent: CausalId, text: String },
    Timer(u32),
}

struct Simulation {
    records: Vec<Record>,
    states: Vec<StateSnapshot>,
    queue: BTreeMap<(u64, u64), Next>,
    ids: u64,
    payload: String,
    cut: (u64, u64),
    counts: [u64; NODES as usize + 1],
    lost: u64,
}

/// A run with about this many events. All messages and operations contain `payload`.
pub(crate) fn recording(events: usize, payload: &str) -> Recording {
    let end = (events as u64 * 300).max(60_000);
    let mut simulation = Simulation {
        records: Vec::new(),
        states: Vec::new(),
        queue: BTreeMap::new(),
        ids: 0,
        payload: payload.to_owned(),
        cut: (end * 4 / 10, end * 6 / 10),
        counts: [0; NODES as usize + 1],
        lost: 0,
    };
    for number in 1..=NODES {
        simulation.put(100 * u64::from(number), Next::Timer(number));
    }
    let operations = operations(payload, end);
    simulation.run(end, &operations);
    recording_of(simulation, operations, end)
}

impl Simulation {
    fn put(&mut self, micros: u64, next: Next) {
        self.ids += 1;
        self.queue.insert((micros, self.ids), next);
    }

    fn record(&mut self, micros: u64, address: Address, kind: Kind, id: CausalId, text: impl Into<String>) {
        let record = Record {
            at: at(micros),
            address: Some(address),
            peer: None,
            kind,
            id,
            cause: id,
            text: text.into(),
            details: Default::default(),
        };
        self.records.push(record);
    }

    fn run(&mut self, end: u64, operations: &[RecordedOperation]) {
        let mut client_events = BTreeMap::new();
        for (index, operation) in operations.iter().enumerate() {
            client_events
                .insert((operation.at, index, Kind::Invoke), (operation.client, operation.op.clone()));
            if let Some(until) = operation.until {
                let how = format!("{} {}", operation.outcome, operation.result);
                client_events.insert((until, index, Kind::Complete), (operation.client, how));
            }
        }
        while let Some(((micros, number), next)) = self.queue.pop_first() {
            if micros > end {
                break;
            }
            while let Some(first) = client_events.first_entry().filter(|first| first.key().0 <= at(micros)) {
                let ((when, index, kind), (address, text)) = first.remove_entry();
                let id = CausalId::from_u64(mix(index as u64, 77));
                self.records.push(Record {
                    at: when,
                    address: Some(address),
                    peer: None,
                    kind,
                    id,
                    cause: id,
                    text,
                    details: Default::default(),
                });
            }
            self.step(micros, CausalId::from_u64(mix(number, 1)), next);
        }
    }

    fn step(&mut self, micros: u64, id: CausalId, next: Next) {
        let me = match next {
            Next::Timer(me) => {
                self.record(micros, node(me), Kind::Timer, id, "Tick");
                self.put(micros + DELAY * 4, Next::Timer(me));
                me
            }
            Next::Arrives { from, to, sent, text } => {
                self.record(micros, node(to), Kind::Deliver, sent, text);
                if let Some(record) = self.records.last_mut() {
                    record.peer = Some(node(from));
                }
                to
            }
        };
        let cause = self.records.last().map_or(id, |record| record.id);
        self.counts[me as usize] += 1;
        let count = self.counts[me as usize];
        if count.is_multiple_of(40) {
            self.record(micros, node(me), Kind::Event, id.child(9), format!("Passed {{ tokens: {count} }}"));
        }
        let state = format!(
            "Passer {{\n    passed: {count},\n    note: {:?},\n    peers: [\n        1,\n    ],\n}}",
            self.payload
        );
        self.states.push(StateSnapshot { after: self.records.len(), address: node(me), text: Some(state) });
        let mut to = 1 + (mix(id.as_u64(), 5) % u64::from(NODES - 1)) as u32;
        to += u32::from(to >= me);
        self.send(micros, me, to, id.child(1), cause);
    }

    fn send(&mut self, micros: u64, from: u32, to: u32, id: CausalId, cause: CausalId) {
        let number = self.ids % 50;
        let text = format!(
            "Token {{ number: {number}, note: {:?}, entries: [Entry {{ term: 1, index: {number} }}] }}",
            self.payload
        );
        let send = Record {
            at: at(micros),
            address: Some(node(from)),
            peer: Some(node(to)),
            kind: Kind::Send,
            id,
            cause,
            text: text.clone(),
            details: Default::default(),
        };
        self.records.push(send.clone());
        let cut = self.cut.0 <= micros && micros < self.cut.1 && (from == ISOLATED || to == ISOLATED);
        if cut {
            self.lost += 1;
            self.records.push(Record { kind: Kind::Drop, ..send }.noting(Note::Dropped(DropReason::LinkCut)));
        } else if mix(id.as_u64(), 3) % 8 > 1 {
            let delay = DELAY + mix(id.as_u64(), 2) % DELAY;
            self.put(micros + delay, Next::Arrives { from, to, sent: id, text });
        }
    }
}

/// Every client invokes an operation about every forty milliseconds. Two operations in the second half conflict.
fn operations(payload: &str, end: u64) -> Vec<RecordedOperation> {
    let mut operations = Vec::new();
    for step in 0.. {
        let micros = 5_000 + step * 13_000;
        if micros + 40_000 > end {
            break;
        }
        let is_slow = step % 17 == 9;
        operations.push(RecordedOperation {
            client: Address::Client(ClientId((step % u64::from(CLIENTS)) as u32)),
            op: format!("write {step} {payload}"),
            at: at(micros),
            until: Some(at(micros + if is_slow { 38_000 } else { 7_000 + step % 5 * 2_000 })),
            outcome: if is_slow { "info" } else { "ok" },
            result: String::new(),
            server: Some(NodeId(1)),
            conflicting: false,
        });
    }
    let broken = end * 55 / 100;
    let mut conflicting =
        operations.iter_mut().filter(|operation| operation.at >= at(broken) && operation.outcome == "ok");
    for op in ["write 0 ← 2", "read 0 → 1"] {
        if let Some(operation) = conflicting.next() {
            operation.conflicting = true;
            operation.op = format!("{op} {payload}").trim().to_owned();
        }
    }
    operations
}

fn recording_of(simulation: Simulation, operations: Vec<RecordedOperation>, end: u64) -> Recording {
    let payload = &simulation.payload;
    let conflicting = operations.iter().enumerate().filter(|(_, operation)| operation.conflicting);
    let violation = Violation {
        at: conflicting.clone().filter_map(|(_, operation)| operation.until).max(),
        operations: conflicting.clone().map(|(index, _)| OperationId(index)).collect(),
        subject: Some(format!("key 0 {payload}")),
        evidence: vec![format!("Longest legal order: 2 of 3 operations. {payload}")],
        ..Violation::new("linearizable", format!("read 0 → 1, but 1 had been overwritten {payload}"))
    };
    let line = |at, text: &str, conflicting| Line { at, text: text.to_owned(), conflicting, is_fault: false };
    let mut timeline =
        vec![line(at(simulation.cut.0), &format!("fault isolate begins on n{ISOLATED}"), false)];
    timeline.extend(
        conflicting.map(|(_, operation)| line(operation.until.unwrap_or(operation.at), &operation.op, true)),
    );
    let report = Report {
        digest: Digest(simulation.ids),
        stats: Stats {
            events: simulation.records.len() as u64,
            sent: simulation.ids,
            dropped: simulation.lost,
            ended: at(end),
            ..Stats::default()
        },
        invoked: operations.len(),
        succeeded: operations.iter().filter(|operation| operation.outcome == "ok").count(),

        faults: 1,
        timeline,
        ..Report::without_result(Seed(7), violation)
    };
    let nodes = (1..=NODES).map(node);
    let clients = (0..CLIENTS).map(|number| Address::Client(ClientId(number)));
    let part = |micros, number, role| RoleChange { at: at(micros), address: node(number), role: Some(role) };
    let reading = |micros, wall| ClockReading { at: at(micros), address: node(2), wall, monotonic: 0 };
    Recording {
        report,
        members: nodes.chain(clients).map(|address| Member { address, region: None }).collect(),
        phases: Timeline {
            warm_up: at(end / 5),
            chaos: at(end * 7 / 10),
            heal: at(end * 8 / 10),
            settle: at(end * 9 / 10),
            end: at(end),
        },
        faults: vec![RecordedFault {
            name: "isolate".to_owned(),
            plan: format!("isolate n{ISOLATED} {payload}"),
            at: at(simulation.cut.0),
            until: Some(at(simulation.cut.1)),
            on: vec![node(ISOLATED)],
            effect: format!("{} messages lost", simulation.lost),
        }],
        operations,
        role_changes: vec![
            part(0, 1, "member"),
            part(0, ISOLATED, "leader"),
            part(simulation.cut.1, ISOLATED, "member"),
            part(simulation.cut.1, 1, "leader"),
        ],
        clocks: vec![reading(end / 4, 40_000_000), reading(end / 2, 0)],
        states: simulation.states,
        every: 1,
        trace: Trace { records: simulation.records },
    }
}
