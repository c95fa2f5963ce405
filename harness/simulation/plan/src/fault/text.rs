//! Prints parameters of faults for plans and timelines.

use std::fmt;

use stormglass_core::disk::CrashLoss;

use super::{Clients, Clock, Direction, Target};

/// `3 bits`.
pub(super) fn counted(count: u32, what: &str) -> String {
    format!("{count} {what}{}", if count == 1 { "" } else { "s" })
}

/// The name of a region or zone; `one region` if it is drawn when the fault begins.
pub(super) fn drawn(name: Option<&str>, what: &str) -> String {
    name.map_or_else(|| format!("one {what}"), str::to_owned)
}

pub(super) fn unsynced(unsynced: CrashLoss) -> String {
    match unsynced {
        CrashLoss::Nothing => ", the process only".to_owned(),
        CrashLoss::Everything => ", unsynced writes lost".to_owned(),
        CrashLoss::Sectors(kept) => format!(", {kept} of sectors kept"),
        CrashLoss::Any => ", some sectors kept".to_owned(),
    }
}

pub(super) const fn clock(clock: Clock) -> &'static str {
    match clock {
        Clock::Both => "",
        Clock::Wall => ", the wall clock only",
        Clock::Monotonic => ", the monotonic clock only",
    }
}

pub(super) const fn direction(direction: Direction) -> &'static str {
    match direction {
        Direction::Both => "",
        Direction::Out => ", outward only",
        Direction::In => ", inward only",
    }
}

pub(super) const fn clients(clients: Clients) -> &'static str {
    match clients {
        Clients::Reach => "",
        Clients::Cut => ", clients too",
    }
}

/// The senders and receivers of affected messages; empty if all are affected.
pub(super) struct Route<'f>(pub(super) &'f Target, pub(super) &'f Target);

impl fmt::Display for Route<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Route(from, to) = self;
        if **from != Target::All {
            write!(f, " from {from}")?;
        }
        if **to != Target::All {
            write!(f, " to {to}")?;
        }
        Ok(())
    }
}
