//! Decides which `pause` instructions take virtual time.
//!
//! A runtime may time a loop of them, or wait in one while it counts. Both need the time to pass. But most such loops are the short
//! waits of locks, and a trap for each round would only make them slow. So each one traps until it has proved to be of that kind.

use std::collections::BTreeMap;

use crate::arch;
use crate::memory::Memory;

/// An instruction that has trapped this often in short loops that no clock times becomes a real one again.
const PATIENCE: u32 = 512;

/// How often each instruction of a process has trapped in vain.
#[derive(Clone, Debug, Default)]
pub(crate) struct Pauses(BTreeMap<u64, u32>);

impl Pauses {
    /// The thread has executed the instruction at this address. It `matters` if the loop is timed or long.
    pub(crate) fn count(&mut self, memory: Memory, address: u64, matters: bool) {
        let count = self.0.entry(address).or_default();
        *count = if matters { 0 } else { *count + 1 };
        if *count >= PATIENCE {
            _ = memory.patch(address, arch::PAUSE);
            self.0.remove(&address);
        }
    }
}
