//! A small system with durable data: n1 stores a ledger on its disk and confirms its records. It recovers in several steps: it syncs
//! the records that it has read, exchanges a message with n2, and writes one more record.
//!
//! It can have two bugs, which only realistic disk faults reveal: it confirms records that it has read but not synced, and it does not
//! detect torn records.
#![allow(clippy::unwrap_used, reason = "tests")]

use std::fmt;
use std::sync::{Arc, Mutex};

use serde::{Deserialize, Serialize};
use stormglass_core::prelude::*;
use stormglass_core::random::mix;
use stormglass_core::verdict::Violation;
use stormglass_kernel::Kernel;
use stormglass_plan::engine::{Engine as _, Run, Tracing};
use stormglass_plan::plan::Plan;

const TICK: Duration = Duration::from_millis(10);
/// The number, the value, the checksum, and padding, so that records do not cross sectors.
const RECORD: usize = 32;
/// The file has its full length from the beginning, like the files of many logs. So a torn record is not at its end.
const LENGTH: u64 = 16_384;

#[derive(Clone, Debug, Default)]
pub(crate) struct Ledger {
    /// The first bug: after a restart, it confirms the records that it has read before it syncs them.
    pub(crate) trusts_page_cache: bool,
    /// The second bug: it ignores checksums.
    pub(crate) skips_checks: bool,
    pub(crate) events: Arc<Mutex<Vec<LedgerEvent>>>,
}

/// The events and crashes of n1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum LedgerEvent {
    Started,
    /// It has read this record.
    Read(u64, u64),
    /// This number of records is durable.
    Confirmed(u64),
    /// It has received the reply of n2.
    Greeted,
    Recovered,
    Crashed,
}

#[derive(Clone, Debug, Hash, PartialEq, Serialize, Deserialize)]
pub(crate) struct Nothing;

impl fmt::Display for Nothing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("nothing")
    }
}

#[derive(Clone, Debug)]
pub(crate) struct LedgerNode {
    ledger: Ledger,
    is_keeper: bool,
    file: Option<FileId>,
    records: u64,
    /// The syncs in progress, and the number of records that each covers.
    syncs: Vec<(SyncId, u64)>,
    phase: Phase,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Reading,
    Greeting,
    Joining,
    Serving,
}

/// The value of the record with this number.
fn value(number: u64) -> u64 {
    mix(number, 1)
}

fn encode(number: u64) -> Vec<u8> {
    let check = mix(value(number), number);
    [number, value(number), check, 0].into_iter().flat_map(u64::to_le_bytes).collect()
}

fn decode(record: &[u8]) -> [u64; 3] {
    std::array::from_fn(|index| u64::from_le_bytes(*record[8 * index..].first_chunk().unwrap()))
}

/// The records of a file up to the first one that is missing or, if `checked` is set, torn.
fn read(file: &[u8], checked: bool) -> Vec<(u64, u64)> {
    let records = file.as_chunks::<RECORD>().0.iter().map(|record| decode(record));
    let whole = |[number, value, check]: [u64; 3]| number > 0 && (!checked || check == mix(value, number));
    records.take_while(|&record| whole(record)).map(|[number, value, _]| (number, value)).collect()
}

impl LedgerNode {
    fn append(&mut self, cx: &mut Context<'_, Ledger>) {
        self.records += 1;
        let at = (self.records - 1) * RECORD as u64;
        cx.disk().write(self.file.unwrap(), at, &encode(self.records)).unwrap();
        self.sync(cx);
    }

    fn sync(&mut self, cx: &mut Context<'_, Ledger>) {
        let sync = cx.disk().sync(self.file.unwrap());
        self.syncs.push((sync, self.records));
    }
}

impl Node<Ledger> for LedgerNode {
    fn on_start(&mut self, cx: &mut Context<'_, Ledger>) {
        if !self.is_keeper {
            return;
        }
        cx.emit(LedgerEvent::Started);
        let file = cx.disk().open("ledger").unwrap();
        cx.disk().sync_directory();
        let bytes = cx.disk().read(file).unwrap().to_vec();
        let records = read(&bytes, !self.ledger.skips_checks);
        records.iter().for_each(|&(number, value)| cx.emit(LedgerEvent::Read(number, value)));
        self.file = Some(file);
        self.records = records.len() as u64;
        if self.ledger.trusts_page_cache {
            cx.emit(LedgerEvent::Confirmed(self.records));
        }
        cx.disk().set_len(file, self.records * RECORD as u64).unwrap();
        cx.disk().set_len(file, LENGTH).unwrap();
        self.sync(cx);
    }

    fn on_message(&mut self, from: Address, _message: Nothing, cx: &mut Context<'_, Ledger>) {
        if !self.is_keeper {
            return cx.send(from, Nothing);
        }
        if self.phase == Phase::Greeting {
            cx.emit(LedgerEvent::Greeted);
            self.phase = Phase::Joining;
            self.append(cx);
        }
    }

    fn on_timer(&mut self, _timer: (), cx: &mut Context<'_, Ledger>) {
        self.append(cx);
        cx.set_timer((), TICK);
    }

    fn on_synced(&mut self, sync: SyncId, _result: Result<(), DiskError>, cx: &mut Context<'_, Ledger>) {
        let Some(index) = self.syncs.iter().position(|(other, _)| *other == sync) else { return };
        let (_, records) = self.syncs.remove(index);
        cx.emit(LedgerEvent::Confirmed(records));
        match self.phase {
            Phase::Reading => {
                self.phase = Phase::Greeting;
                cx.send(NodeId(2), Nothing);
            }
            Phase::Joining => {
                self.phase = Phase::Serving;
                cx.emit(LedgerEvent::Recovered);
                cx.set_timer((), TICK);
            }
            Phase::Greeting | Phase::Serving => {}
        }
    }

    fn awaits(&self) -> Option<Awaited> {
        let is_waiting = self.is_keeper && self.phase == Phase::Greeting;
        is_waiting.then(|| Awaited { what: "n2".to_owned(), since: Time::ZERO })
    }
}

impl Client<Ledger> for Nothing {
    fn on_invoke(&mut self, _op: Nothing, cx: &mut Context<'_, Ledger>) {
        cx.complete(Outcome::Ok(Nothing));
    }
    fn on_message(&mut self, _from: Address, _message: Nothing, _cx: &mut Context<'_, Ledger>) {}
}

impl System for Ledger {
    const NAME: &'static str = "ledger";
    type Node = LedgerNode;
    type Client = Nothing;
    type Message = Nothing;
    type Timer = ();
    type Event = LedgerEvent;
    type Op = Nothing;
    type Ret = Nothing;

    fn node(&self, id: NodeId, _cluster: &Cluster) -> LedgerNode {
        let (ledger, is_keeper) = (self.clone(), id == NodeId(1));
        LedgerNode { ledger, is_keeper, file: None, records: 0, syncs: Vec::new(), phase: Phase::Reading }
    }

    fn client(&self, _id: ClientId, _cluster: &Cluster) -> Nothing {
        Nothing
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Ledger>>> {
        vec![Box::new(Auditor { events: self.events.clone(), confirmed: 0 })]
    }
}

/// Compares the events of n1 with its disk.
#[derive(Clone)]
struct Auditor {
    events: Arc<Mutex<Vec<LedgerEvent>>>,
    confirmed: u64,
}

/// The number of records that survive a power loss.
fn durable(world: &dyn View<Ledger>) -> u64 {
    read(world.disk(NodeId(1)).durable("ledger").unwrap_or_default(), true).len() as u64
}

fn violated(at: Time, summary: String) -> Verdict {
    Verdict::Violated(Violation { at: Some(at), ..Violation::new("audit", summary) })
}

impl Monitor<Ledger> for Auditor {
    fn name(&self) -> &'static str {
        "audit"
    }

    fn on_event(
        &mut self,
        at: Time,
        _node: NodeId,
        events: &LedgerEvent,
        world: &dyn View<Ledger>,
    ) -> Verdict {
        self.events.lock().unwrap().push(*events);
        match *events {
            LedgerEvent::Confirmed(count) => {
                self.confirmed = self.confirmed.max(count);
                if durable(world) < count {
                    return violated(
                        at,
                        format!("{count} records are confirmed, but not all of them are durable"),
                    );
                }
            }
            LedgerEvent::Read(number, found) if found != value(number) => {
                return violated(at, format!("the node has read a wrong value of record {number}"));
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn on_crash(&mut self, at: Time, _node: NodeId, world: &dyn View<Ledger>) -> Verdict {
        self.events.lock().unwrap().push(LedgerEvent::Crashed);
        match durable(world) < self.confirmed {
            true => violated(at, format!("{} records were confirmed, but some are lost", self.confirmed)),
            false => Verdict::Ok,
        }
    }
}

/// Runs a plan. Also returns the events of n1.
pub(crate) fn run(ledger: &Ledger, plan: Plan) -> (Run<Nothing, Nothing>, Vec<LedgerEvent>) {
    let ledger = Ledger { events: Arc::default(), ..ledger.clone() };
    let run = Kernel.run(&ledger, &Arc::new(plan), Tracing::Off);
    let events = std::mem::take(&mut *ledger.events.lock().unwrap());
    (run, events)
}
