//! Chooses the instruction at which a loop is interrupted.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use crate::arch::{self, Registers};
use crate::error::Error;
use crate::page::Tracer;
use crate::thread::{Stop, Thread};

/// How often a thread has come to each instruction with each stack pointer.
#[doc(hidden)]
#[derive(Debug, Default)]
pub struct Survey {
    visits: BTreeMap<(u64, u64), u32>,
    steps: usize,
}

impl Survey {
    /// Follows a thread in single steps until it has made `steps` of them in all, and counts the later half. Returns a stop that comes first.
    pub fn follow(
        &mut self,
        thread: &mut Thread,
        steps: usize,
        tracer: &Tracer,
    ) -> Result<Option<Stop>, Error> {
        while self.steps < steps {
            let from = thread.registers().instruction_pointer();
            let stop = thread.resume_once(tracer)?;
            let (registers, is_tick) = (*thread.registers(), stop == Some(Stop::Tick));
            // A repeated copy stays at its instruction, and a tick can come before or after a step.
            let has_moved = registers.instruction_pointer() != from;
            if stop.is_some() && !is_tick {
                return Ok(stop);
            }
            self.steps += usize::from(has_moved || !is_tick);
            if has_moved
                && self.steps > steps / 2
                && arch::can_step(&registers, thread.memory())
                && arch::after_special(&registers, thread.memory()).is_none()
            {
                self.count(&registers);
            }
        }
        Ok(None)
    }

    /// Among the instructions that recur, the rarest one of the outermost function. The thread computes most between two visits there.
    #[must_use]
    pub fn outermost(&self) -> Option<u64> {
        let recurring = self.visits.iter().filter(|(_, visits)| **visits > 1);
        let best =
            recurring.min_by_key(|&(&(instruction, stack), visits)| (Reverse(stack), visits, instruction));
        best.map(|(&(instruction, _), _)| instruction)
    }

    pub(super) fn count(&mut self, registers: &Registers) {
        *self.visits.entry((registers.instruction_pointer(), registers.stack_pointer())).or_default() += 1;
    }
}
