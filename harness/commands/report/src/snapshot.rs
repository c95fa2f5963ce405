//! The state of one node or client at one moment, as text.

use std::fmt::Write;

use stormglass_core::clock::EPOCH;
use stormglass_core::time::Time;
use stormglass_kernel::{FileSnapshot, HostSnapshot, HostStatus};

/// One line: the id, the role, whether it is up, and the number of waiting messages.
#[must_use]
pub fn snapshot_line(snapshot: &HostSnapshot) -> String {
    let role = snapshot.role.map(|role| format!("{}, ", role.0)).unwrap_or_default();
    let status = match snapshot.status {
        HostStatus::Ready => "awake",
        HostStatus::Waiting => "paused or busy",
        HostStatus::Down => "down",
    };
    let mut line = format!("{:<5} {role}{status}", snapshot.address.to_string());
    if let Some((since, op)) = &snapshot.open {
        write!(line, "; waits for {op} since {since}").expect(INFALLIBLE);
    }
    for (count, what) in [
        (snapshot.inbox.len(), "in its inbox"),
        (snapshot.in_flight.len(), "in flight"),
        (snapshot.held.len(), "held by a fault"),
    ] {
        if count > 0 {
            write!(line, "; {count} {what}").expect(INFALLIBLE);
        }
    }
    line
}

/// The complete state, without a newline at the end.
#[must_use]
pub fn snapshot_page(snapshot: &HostSnapshot, now: Time) -> String {
    let mut page = format!("{}\n", snapshot_line(snapshot));
    let since_epoch = Time::ZERO + snapshot.wall.since(EPOCH);
    if (snapshot.monotonic, since_epoch) != (now, now) {
        writeln!(page, "  clocks   monotonic {}, wall {since_epoch}", snapshot.monotonic).expect(INFALLIBLE);
    }
    list(&mut page, "inbox", snapshot.inbox.iter().cloned());
    list(&mut page, "in flight", snapshot.in_flight.iter().map(timed));
    list(&mut page, "held by a fault", snapshot.held.iter().cloned());
    list(&mut page, "timers", snapshot.timers.iter().map(timed));
    list(&mut page, "disk", snapshot.files.iter().map(file));
    if let Some(state) = &snapshot.state {
        list(&mut page, "state", state.lines().map(str::to_owned));
    }
    page.truncate(page.trim_end().len());
    page
}

fn list(page: &mut String, title: &str, lines: impl Iterator<Item = String>) {
    for (index, line) in lines.enumerate() {
        if index == 0 {
            writeln!(page, "  {title}").expect(INFALLIBLE);
        }
        writeln!(page, "    {line}").expect(INFALLIBLE);
    }
}

fn timed((at, what): &(Time, String)) -> String {
    format!("{at:>10}  {what}")
}

fn file(file: &FileSnapshot) -> String {
    let FileSnapshot { name, cached, durable } = file;
    let name = name.replace('\n', "\\n");
    match durable {
        Some(durable) if durable == cached => format!("{name}: {cached} bytes, all durable"),
        Some(durable) => {
            format!("{name}: {cached} bytes, {durable} bytes durable")
        }
        None => format!("{name}: {cached} bytes, not durable: the file name is not synced"),
    }
}

const INFALLIBLE: &str = "writing to a string cannot fail";
