//! Breakpoints, single steps and registers for a debugger.
//!
//! Its breakpoints are in the memory only while a thread runs. So children, copies and the debugger itself never see them.

use std::collections::BTreeSet;

use nix::errno::Errno;

use crate::arch;
use crate::breakpoints::Purpose;
use crate::error::Error;
use crate::page::Tracer;
use crate::thread::{Stop, Thread};

impl Thread {
    /// As [`Thread::resume`]. `None` if it has reached a breakpoint first.
    #[doc(hidden)]
    pub fn resume_until(
        &mut self,
        breakpoints: &BTreeSet<u64>,
        tracer: &Tracer,
    ) -> Result<Option<Stop>, Error> {
        self.end_visits()?;
        let addresses = Vec::from_iter(breakpoints.iter().copied());
        self.add_breakpoints(&addresses, Purpose::Debugger)?;
        let stop = self.resume(tracer);
        _ = self.remove_breakpoints(&addresses, Purpose::Debugger);
        let before = self.registers().instruction_pointer().wrapping_sub(1);
        Ok(match stop? {
            Stop::Fault(fault) if fault.signal == libc::SIGTRAP && breakpoints.contains(&before) => {
                self.registers_mut().jump(before);
                None
            }
            stop => Some(stop),
        })
    }

    /// Executes one instruction. `None` unless that stops the thread.
    #[doc(hidden)]
    pub fn resume_once(&mut self, tracer: &Tracer) -> Result<Option<Stop>, Error> {
        self.end_visits()?;
        if self.busy_wait() == Some(self.registers().instruction_pointer()) {
            return self.pass_breakpoint().map(|_| None);
        }
        if !self.pass_breakpoint()? && self.meet_breakpoint()? {
            return Ok(Some(Stop::Yield));
        }
        let after = arch::after_special(self.registers(), self.memory());
        if after.is_none() && arch::can_step(self.registers(), self.memory()) && self.step()? {
            return Ok(None);
        }
        self.resume_until(&after.into_iter().collect(), tracer)
    }

    /// Its registers in the format of gdb.
    #[doc(hidden)]
    pub fn gdb_registers(&self) -> Result<Vec<u8>, Errno> {
        arch::to_gdb(self)
    }

    #[doc(hidden)]
    pub fn set_gdb_registers(&mut self, bytes: &[u8]) -> Result<(), Errno> {
        arch::from_gdb(bytes, self)
    }
}
