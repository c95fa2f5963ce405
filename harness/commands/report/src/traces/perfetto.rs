//! The Trace Event Format, which Perfetto and `chrome://tracing` open.
//!
//! Each node and client has a track. Messages are short events with a flow arrow from sender to receiver. Operations and faults can
//! overlap, so they are asynchronous spans. The time in which a node is down is a span on its track. Times are virtual, in
//! microseconds with three decimals.

use std::collections::BTreeMap;
use std::io::{self, Write};

use serde_json::{Value, json};
use stormglass_core::id::Address;
use stormglass_core::time::Time;
use stormglass_core::trace::Note;
use stormglass_core::trace::{Kind, Record, Trace};

use super::word;

/// The groups of tracks, from top to bottom.
const NODES: u64 = 1;
const CLIENTS: u64 = 2;
const WORLD: u64 = 3;

/// Writes one JSON document.
///
/// # Errors
/// If writing to `out` fails.
pub fn perfetto(trace: &Trace, out: &mut dyn Write) -> io::Result<()> {
    let mut writer = TraceWriter {
        out,
        first: true,
        spans: 0,
        faults: BTreeMap::new(),
        operations: BTreeMap::new(),
        down: BTreeMap::new(),
    };
    writer.out.write_all(b"{\"displayTimeUnit\":\"ns\",\"traceEvents\":[")?;
    writer.tracks(trace)?;
    for record in &trace.records {
        writer.record(record)?;
    }
    writer.close(trace.records.last().map_or(Time::ZERO, |record| record.at))?;
    writer.out.write_all(b"\n]}\n")
}

struct TraceWriter<'o> {
    out: &'o mut dyn Write,
    first: bool,
    /// The number of asynchronous spans so far. It is the id of the last one.
    spans: u64,
    /// The spans of active faults, by name.
    faults: BTreeMap<String, Vec<u64>>,
    /// The span and the text of each open operation, by client.
    operations: BTreeMap<Address, (u64, String)>,
    /// The nodes that are down, with the time of the crash.
    down: BTreeMap<Address, Time>,
}

impl TraceWriter<'_> {
    fn event(&mut self, event: &Value) -> io::Result<()> {
        self.out.write_all(if std::mem::take(&mut self.first) { b"\n" } else { b",\n" })?;
        Ok(serde_json::to_writer(&mut *self.out, event)?)
    }

    /// Writes the names of all tracks.
    fn tracks(&mut self, trace: &Trace) -> io::Result<()> {
        for (pid, name) in [(NODES, "nodes"), (CLIENTS, "clients"), (WORLD, "world")] {
            self.event(&json!({ "ph": "M", "name": "process_name", "pid": pid, "args": { "name": name } }))?;
            self.event(&json!({ "ph": "M", "name": "process_sort_index", "pid": pid, "args": { "sort_index": pid } }))?;
        }
        let hosts: std::collections::BTreeSet<Address> =
            trace.records.iter().filter_map(|record| record.address).collect();
        for host in hosts {
            let (pid, tid) = track(Some(host));
            self.event(&json!({ "ph": "M", "name": "thread_name", "pid": pid, "tid": tid, "args": { "name": host.to_string() } }))?;
        }
        Ok(())
    }

    fn record(&mut self, record: &Record) -> io::Result<()> {
        let (pid, tid) = track(record.address);
        let ts = micros(record.at);
        let id = format!("{:016x}", record.id.as_u64());
        match record.kind {
            Kind::Fault => return self.fault(record),
            Kind::Invoke => {
                if let Some(client) = record.address {
                    let span = self.begin("operation", &record.text, record.at, record.address)?;
                    self.operations.insert(client, (span, record.text.clone()));
                }
                return Ok(());
            }
            Kind::Complete => {
                if let Some((span, text)) = record.address.and_then(|client| self.operations.remove(&client))
                {
                    self.end("operation", span, &text, record.at, record.address, &record.text)?;
                }
                return Ok(());
            }
            Kind::Crash => _ = record.address.map(|node| self.down.insert(node, record.at)),
            Kind::Start => self.up(record.address, record.at)?,
            _ => {}
        }
        let peer = record.peer.map(|peer| peer.to_string());
        let args = json!({ "text": record.text, "peer": peer, "id": id });
        let name = name(record);
        // Flow arrows need a span, so each event has a duration of one nanosecond.
        self.event(&json!({ "ph": "X", "name": name, "cat": word(record.kind), "pid": pid, "tid": tid, "ts": ts, "dur": 0.001, "args": args }))?;
        let flow = match record.kind {
            Kind::Send => "s",
            Kind::Deliver => "f",
            _ => return Ok(()),
        };
        self.event(&json!({ "ph": flow, "bp": "e", "name": "message", "cat": "message", "id": id, "pid": pid, "tid": tid, "ts": ts }))
    }

    /// Begins or ends the span of a fault.
    fn fault(&mut self, record: &Record) -> io::Result<()> {
        match record.note() {
            Some(Note::FaultEnds { kind }) => {
                let open =
                    self.faults.get_mut(kind).filter(|open| !open.is_empty()).map(|open| open.remove(0));
                return open
                    .map_or(Ok(()), |span| self.end("fault", span, kind, record.at, None, &record.text));
            }
            Some(Note::FaultBegins { kind, .. }) => {
                let span = self.begin("fault", kind, record.at, None)?;
                self.faults.entry(kind.clone()).or_default().push(span);
            }
            _ => {}
        }
        let (pid, tid) = track(None);
        self.event(&json!({ "ph": "i", "s": "g", "name": record.text, "cat": "fault", "pid": pid, "tid": tid, "ts": micros(record.at) }))
    }

    fn begin(&mut self, cat: &str, name: &str, at: Time, address: Option<Address>) -> io::Result<u64> {
        self.spans += 1;
        let (pid, tid) = track(address);
        self.event(&json!({ "ph": "b", "cat": cat, "name": name, "id": self.spans, "pid": pid, "tid": tid, "ts": micros(at) }))?;
        Ok(self.spans)
    }

    fn end(
        &mut self,
        cat: &str,
        span: u64,
        name: &str,
        at: Time,
        address: Option<Address>,
        how: &str,
    ) -> io::Result<()> {
        let (pid, tid) = track(address);
        self.event(&json!({ "ph": "e", "cat": cat, "name": name, "id": span, "pid": pid, "tid": tid, "ts": micros(at), "args": { "ended": how } }))
    }

    fn up(&mut self, node: Option<Address>, at: Time) -> io::Result<()> {
        let Some((node, since)) = node.and_then(|node| self.down.remove_entry(&node)) else { return Ok(()) };
        let (pid, tid) = track(Some(node));
        let dur = nanos_as_micros(at.since(since).as_nanos());
        self.event(&json!({ "ph": "X", "name": "down", "cat": "crash", "pid": pid, "tid": tid, "ts": micros(since), "dur": dur }))
    }

    /// Ends all open spans at the end of the run.
    fn close(&mut self, at: Time) -> io::Result<()> {
        for (name, spans) in std::mem::take(&mut self.faults) {
            for span in spans {
                self.end("fault", span, &name, at, None, "the run ended")?;
            }
        }
        for (client, (span, text)) in std::mem::take(&mut self.operations) {
            self.end("operation", span, &text, at, Some(client), "the run ended")?;
        }
        for node in self.down.keys().copied().collect::<Vec<_>>() {
            self.up(Some(node), at)?;
        }
        Ok(())
    }
}

/// The process id and thread id of a track. Events without a node or client have their own track.
fn track(address: Option<Address>) -> (u64, u64) {
    match address {
        Some(Address::Node(node)) => (NODES, u64::from(node.0) + 1),
        Some(Address::Client(client)) => (CLIENTS, u64::from(client.0) + 1),
        None => (WORLD, 1),
    }
}

/// The label of an event: its kind, and the first word of its text.
fn name(record: &Record) -> String {
    let first = record.text.split([' ', '(', '{']).next().unwrap_or_default();
    match (record.kind, first) {
        (Kind::Send | Kind::Deliver | Kind::Event | Kind::Timer, first) if !first.is_empty() => {
            format!("{} {first}", word(record.kind))
        }
        (kind, _) => word(kind).to_owned(),
    }
}

fn micros(at: Time) -> f64 {
    nanos_as_micros(at.as_nanos())
}

/// Exact to the nanosecond for about a month of virtual time.
fn nanos_as_micros(nanos: u64) -> f64 {
    nanos as f64 / 1_000.0
}
