//! Recognizes loops that wait for another thread without any system call.
//!
//! Only one thread runs at a time, so such a loop would never end. Each round executes the same instructions, and leaves the same
//! registers and memory, apart from counters on which the loop does not depend. The thread is parked in a state that does not depend
//! on the real moment at which it was interrupted: at a fixed instruction of the round, and with counters that have run on to a fixed
//! value. The real loop would reach that state too.
//!
//! A loop whose state changes in any other way has no such state. `endless` and `survey` find an instruction for a breakpoint in it.

mod counters;
mod endless;
pub(crate) mod survey;

use crate::arch::{self, Effects, Registers};
use crate::error::Error;
use crate::thread::Thread;
use counters::{Counter, Snapshot};

/// The instructions of one round, in the order of their execution.
#[doc(hidden)]
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Round(Vec<u64>);

/// A loop that only others can end.
#[doc(hidden)]
#[derive(Debug)]
pub enum Spin {
    /// The thread is parked in this round.
    Parked(Round),
    /// The loop has the instruction at this address. The state of the thread depends on real time, but the address does not.
    Endless(u64),
}

impl Thread {
    /// Parks the thread if it spins in a round of at most `steps` instructions, and returns their number. Otherwise the thread has
    /// only continued for a while.
    ///
    /// # Errors
    /// If its process is gone.
    pub fn park(&mut self, steps: usize) -> Result<Option<usize>, Error> {
        Ok(self.park_at(steps, 0)?.map(|round| round.0.len()))
    }

    /// The same. `choice` selects the instruction at which it stays, so that it does not always hold the same locks.
    #[doc(hidden)]
    pub fn park_at(&mut self, steps: usize, choice: u64) -> Result<Option<Round>, Error> {
        let lens = self.lens_of_rounds(steps)?;
        self.park_in(&lens, choice)
    }

    /// The same, but it also recognizes a loop whose state never repeats.
    #[doc(hidden)]
    pub fn find_spin(&mut self, steps: usize, choice: u64) -> Result<Option<Spin>, Error> {
        let lens = self.lens_of_rounds(steps)?;
        Ok(match (self.park_in(&lens, choice)?, lens.first()) {
            (Some(round), _) => Some(Spin::Parked(round)),
            (None, Some(&len)) => self.endless_loop(len)?.map(Spin::Endless),
            (None, None) => None,
        })
    }

    /// After how many instructions the thread repeats them, and after how many it also repeats its registers.
    fn lens_of_rounds(&mut self, steps: usize) -> Result<Vec<usize>, Error> {
        let longest = steps.max(self.longest_round());
        let Some(trace) = self.trace(2 * longest + 2)? else { return Ok(Vec::new()) };
        // The first step gives the flags that every later one has.
        let trace = &trace[1..];
        let places: Vec<_> = trace.iter().map(|it| (it.instruction_pointer(), it.stack_pointer())).collect();
        let states: Vec<_> = trace.iter().map(|it| it.words()).collect();
        // The same instructions may need several rounds to return to the same values.
        let mut lens: Vec<usize> = [period(&places), period(&states)].into_iter().flatten().collect();
        lens.dedup();
        Ok(lens)
    }

    fn park_in(&mut self, lens: &[usize], choice: u64) -> Result<Option<Round>, Error> {
        for &len in lens {
            if let Some(round) = self.settle(len, choice)? {
                self.note_round(len);
                return Ok(Some(round));
            }
        }
        Ok(None)
    }

    /// Lets a parked thread execute one round of `steps` instructions. Returns whether it still spins.
    ///
    /// # Errors
    /// If its process is gone.
    pub fn still_spins(&mut self, steps: usize) -> Result<bool, Error> {
        let start = self.registers().instruction_pointer();
        Ok(self.trace(steps)?.is_some() && self.registers().instruction_pointer() == start)
    }

    /// The same for a known round, which it stops following at the first other instruction.
    #[doc(hidden)]
    pub fn repeats(&mut self, round: &Round) -> Result<bool, Error> {
        for &expected in &round.0 {
            if !self.step_in_loop()? || self.registers().instruction_pointer() != expected {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Executes up to this many instructions, and no call or trap.
    #[doc(hidden)]
    pub fn step_on(&mut self, steps: usize) -> Result<(), Error> {
        self.pass_breakpoint()?;
        self.trace(steps).map(drop)
    }

    /// Parks the thread if it spins in rounds of `len` instructions.
    fn settle(&mut self, len: usize, choice: u64) -> Result<Option<Round>, Error> {
        let Some(trace) = self.trace(2 * len)? else { return Ok(None) };
        let keys: Vec<_> =
            trace.iter().zip(&trace[len..]).map(|(one, next)| unchanged(*one, *next)).collect();
        let from = |first: usize| keys[first..].iter().chain(&keys[..first]);
        let smallest = (0..len).min_by(|&one, &other| from(one).cmp(from(other))).unwrap_or(0);
        if self.trace(smallest + 1)?.is_none() {
            return Ok(None);
        }
        let Some(counters) = self.counters(len)? else { return Ok(None) };
        if !counters::run_on(&counters, self) || self.trace(len + (choice % len as u64) as usize)?.is_none() {
            return Ok(None);
        }
        let addresses = |trace: Vec<Registers>| trace.iter().map(Registers::instruction_pointer).collect();
        Ok(self.trace(len)?.map(|trace| Round(addresses(trace))))
    }

    /// Executes three rounds, and returns what they change. `None` unless that proves that the loop never ends by itself.
    fn counters(&mut self, len: usize) -> Result<Option<Vec<Counter>>, Error> {
        let (mut effects, mut addresses) = (Vec::new(), Vec::new());
        for _ in 0..len {
            let Some(next) = Effects::of_next(*self.registers(), self.memory()) else { return Ok(None) };
            if !self.step_in_loop()? {
                return Ok(None);
            }
            effects.push(next);
            addresses.push(self.registers().instruction_pointer());
        }
        let (round, mut snapshots) = (Round(addresses), vec![Snapshot::of(self, &effects)]);
        for _ in 0..2 {
            if !self.repeats(&round)? {
                return Ok(None);
            }
            snapshots.push(Snapshot::of(self, &effects));
        }
        Ok(counters::find(&snapshots, &effects))
    }

    /// The registers after each of these steps. `None` if the thread comes to an instruction that no such loop has.
    fn trace(&mut self, steps: usize) -> Result<Option<Vec<Registers>>, Error> {
        let mut trace = Vec::new();
        while trace.len() < steps && self.step_in_loop()? {
            trace.push(*self.registers());
        }
        Ok((trace.len() == steps).then_some(trace))
    }

    fn step_in_loop(&mut self) -> Result<bool, Error> {
        Ok(arch::can_step(self.registers(), self.memory()) && self.step()?)
    }
}

/// The shortest distance at which all items repeat, if they do that at least once.
fn period<T: PartialEq>(items: &[T]) -> Option<usize> {
    (1..=items.len() / 2).find(|&len| items[len..] == items[..items.len() - len])
}

/// The instruction, and the registers that are the same one round later.
fn unchanged(mut one: Registers, mut next: Registers) -> (u64, [u64; 16]) {
    let value =
        |number| Some(*one.general(number)).filter(|value| value == next.general(number)).unwrap_or(0);
    let values = std::array::from_fn(value);
    (one.instruction_pointer(), values)
}
