//! The log format of ShiViz, which draws space-time diagrams: each event is followed by its host and a vector clock.
//!
//! ```text
//! sends Prepare { txn: 7 } to n2
//! n1 {"n1":4, "n3":2}
//! ```
//!
//! The first two lines of the file tell ShiViz how to read the others. The vector clocks are those
//! of Mattern, *Virtual Time and Global States of Distributed Systems* (1989). Events without a host, such as phases, are omitted.

use std::collections::BTreeMap;
use std::io::{self, Write};

use stormglass_core::id::Address;
use stormglass_core::random::CausalId;
use stormglass_core::trace::{Kind, Record, Trace};

/// The regular expression of an event. It is also the default of ShiViz, which applies to pasted text.
const EVENT: &str = r"(?<event>.*)\n(?<host>\S*) (?<clock>{.*})";

/// A vector clock: the number of known events of each host.
type Clock = BTreeMap<Address, u64>;

/// Writes the log.
///
/// # Errors
/// If writing to `out` fails.
pub fn shiviz(trace: &Trace, out: &mut dyn Write) -> io::Result<()> {
    // The second line is the delimiter between runs. It is empty, because there is one run.
    writeln!(out, "{EVENT}\n")?;
    let mut hosts: BTreeMap<Address, Clock> = BTreeMap::new();
    let mut sent: BTreeMap<CausalId, Clock> = BTreeMap::new();
    for record in &trace.records {
        // No host observes a lost message.
        let Some(host) = record.address.filter(|_| !matches!(record.kind, Kind::Drop | Kind::Fault)) else {
            continue;
        };
        let clock = hosts.entry(host).or_default();
        if let Some(known) = sent.get(&record.id).filter(|_| record.kind == Kind::Deliver) {
            for (&other, &count) in known {
                let mine = clock.entry(other).or_default();
                *mine = count.max(*mine);
            }
        }
        *clock.entry(host).or_default() += 1;
        if record.kind == Kind::Send {
            sent.insert(record.id, clock.clone());
        }
        writeln!(out, "{}\n{host} {}", event(record), written(clock))?;
    }
    Ok(())
}

/// The event in one line.
fn event(record: &Record) -> String {
    let text = record.to_string();
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn written(clock: &Clock) -> String {
    let entries: Vec<String> = clock.iter().map(|(host, count)| format!("\"{host}\":{count}")).collect();
    format!("{{{}}}", entries.join(", "))
}
