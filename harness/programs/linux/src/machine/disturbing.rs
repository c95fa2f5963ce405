//! The faults that act on the calls and threads of a machine, and what they have done.

use std::net::Ipv4Addr;

use stormglass_core::random::Ratio;
use stormglass_core::system::Preemption;

use super::Machine;
use crate::interface::Host;
use crate::scheduler::{jitter, preemption};

impl Machine {
    /// From now on, this share of the reads and writes of connections is short, and this share of waits is interrupted.
    pub const fn set_short_io(&mut self, short: Ratio, interrupted: Ratio) {
        (self.os.short_io.short, self.os.short_io.interrupted) = (short, interrupted);
    }

    /// How many calls were short or interrupted since the last time that this was asked.
    pub fn take_disturbed_calls(&mut self) -> u64 {
        std::mem::take(&mut self.os.short_io.calls)
    }

    /// From now on, threads are preempted like this.
    #[doc(hidden)]
    pub fn set_preemption(&mut self, fault: Option<Preemption>, host: &mut Host<'_>) {
        self.advance(host);
        preemption::set(&mut self.os, fault);
    }
}

/// From now on, threads are stalled and preempted as on a busy computer. The random numbers of the host decide how.
pub fn start_jitter(machine: &mut Machine, host: &mut Host<'_>) {
    machine.advance(host);
    jitter::start(&mut machine.os);
}

/// Whether a sync that a program has begun is still in progress. A killed process does not end before it.
#[must_use]
pub fn awaits_syncs(machine: &Machine) -> bool {
    machine.os.fs.has_awaited_syncs()
}

/// The number of open connections with a host.
#[must_use]
pub fn connections_with(machine: &Machine, peer: Ipv4Addr) -> usize {
    machine.os.network.connections_with(&[peer]).len()
}
