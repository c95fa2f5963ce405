//! The former names of renamed items, and the hosts of older plans. They keep older programs compiling and older plans running.

#![allow(missing_docs, deprecated, reason = "each deprecation names the item that has the documentation")]

mod records;

use crate::figure::Key;

use crate::disk::DiskFault;
use crate::random::Draws;

pub(crate) mod clock {

    #[deprecated(note = "use `STOPPED_PPM`")]
    pub const STILL_PPM: i32 = crate::clock::STOPPED_PPM;
}

pub(crate) mod disk {

    #[deprecated(note = "use `DiskFault`")]
    pub type Ailment = crate::disk::DiskFault;

    #[deprecated(note = "use `DiskFaultKind`")]
    pub type Malady = crate::disk::DiskFaultKind;
}

pub(crate) mod verdict {
    use std::panic::Location;

    #[deprecated(note = "use `describe_location`")]
    pub fn place(location: &Location<'_>) -> String {
        crate::verdict::describe_location(location)
    }
}

#[doc(hidden)]
pub mod words {

    #[deprecated(note = "use `journal::RecoveryError`")]
    pub type Unread = crate::journal::RecoveryError;

    #[deprecated(note = "use `durable_counters::DurableCounters`")]
    pub type Words = crate::durable_counters::DurableCounters;
}

impl crate::clock::LocalClock {
    /// The clocks of a host in a plan of format 1, whose periodic timers start in step.
    #[doc(hidden)]
    #[must_use]
    pub const fn of_format_1() -> Self {
        Self::behaving(crate::behaviours::Behaviours::of_format(1))
    }
}

impl crate::disk::Disk {
    /// An empty disk in a plan of format 1. A failed sync loses all its writes, bit rot also hits deleted files, and holes have space.
    #[doc(hidden)]
    #[must_use]
    pub fn of_format_1() -> Self {
        Self::behaving(crate::behaviours::Behaviours::of_format(1))
    }

    #[deprecated(note = "use `add_fault`")]
    pub fn afflict(&mut self, disk_fault: DiskFault) {
        self.add_fault(disk_fault);
    }

    #[deprecated(note = "use `remove_fault`")]
    pub fn cure(&mut self, fault: u64) -> u64 {
        self.remove_fault(fault)
    }

    #[deprecated(note = "use `flip_bits`")]
    pub fn rot(&mut self, bits: u32, draws: &mut Draws) -> u64 {
        self.flip_bits(bits, draws)
    }
}

impl crate::random::Purpose {
    #[deprecated(note = "use `Settings`")]
    #[expect(non_upper_case_globals, reason = "it was a variant")]
    pub const Knobs: Self = Self::Settings;
}

impl crate::coverage::Coverage {
    /// The parts of [`Key::Cases`], if this is the name of such a figure.
    #[must_use]
    pub fn in_figure(name: &str) -> Option<(&str, &str, crate::coverage::Counted)> {
        if let Key::Cases { check, of, counted } = Key::of(name) { Some((check, of, counted)) } else { None }
    }
}

impl crate::reach::Reach {
    /// The parts of [`Key::Reached`], if this is the name of such a figure.
    #[must_use]
    pub fn in_figure(figure: &str) -> Option<(crate::reach::Subject, &str)> {
        if let Key::Reached(subject, name) = Key::of(figure) { Some((subject, name)) } else { None }
    }
}
