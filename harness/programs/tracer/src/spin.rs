//! Recognizes loops that wait for another thread without any system call.
//!
//! Only one thread runs at a time, so such a loop would never end. Its registers and memory return to the same state in every round.
//! The thread is parked at the smallest state of the round, which does not depend on the real moment at which it was interrupted.

use std::hash::{DefaultHasher, Hasher};

use crate::arch::{self, Registers};
use crate::error::Error;
use crate::memory::Memory;
use crate::thread::Thread;

/// Larger mappings are mostly reserved space. Only their beginning is compared.
const LARGEST_MAPPING: u64 = 256 << 20;

impl Thread {
    /// Parks the thread if it spins in a round of at most `steps` instructions, and returns their number. Otherwise the thread has
    /// only continued for a while.
    ///
    /// # Errors
    /// If its process is gone.
    pub fn park(&mut self, steps: usize) -> Result<Option<usize>, Error> {
        // The first step gives the flags that every later one has.
        if !self.step_in_loop()? {
            return Ok(None);
        }
        let Some(round) = self.round(steps)? else { return Ok(None) };
        // The loop may count in memory, or in vector registers.
        let before = self.other_state();
        if self.round(steps)?.as_ref() != Some(&round) || self.other_state() != before {
            return Ok(None);
        }
        let smallest =
            (0..round.len()).min_by_key(|&index| round[index].words()).expect("a round has a step");
        for _ in 0..=smallest {
            self.step()?;
        }
        Ok(Some(round.len()))
    }

    /// Lets a parked thread execute one round of `steps` instructions. Returns whether it still spins.
    ///
    /// # Errors
    /// If its process is gone.
    pub fn still_spins(&mut self, steps: usize) -> Result<bool, Error> {
        Ok(self.round(steps)?.is_some())
    }

    /// The registers after each step until they are again what they are now.
    fn round(&mut self, steps: usize) -> Result<Option<Vec<Registers>>, Error> {
        let (start, mut round) = (*self.registers(), Vec::new());
        while round.len() < steps && self.step_in_loop()? {
            round.push(*self.registers());
            if *self.registers() == start {
                return Ok(Some(round));
            }
        }
        Ok(None)
    }

    fn step_in_loop(&mut self) -> Result<bool, Error> {
        Ok(arch::can_step(self.registers(), self.memory()) && self.step()?)
    }

    /// A hash of the vector registers and of all writable memory.
    fn other_state(&self) -> u64 {
        let mut hasher = DefaultHasher::new();
        hasher.write(&arch::extended_state(self.memory().0).unwrap_or_default());
        hash_writable(self.memory(), &mut hasher);
        hasher.finish()
    }
}

fn hash_writable(memory: Memory, hasher: &mut DefaultHasher) {
    let mut buffer = vec![0; 1 << 16];
    let zeros = buffer.clone();
    for line in memory.maps().lines() {
        let fields: Vec<&str> = line.splitn(4, ['-', ' ']).collect();
        let address = |index: usize| u64::from_str_radix(fields.get(index)?, 16).ok();
        let (Some(start), Some(end), Some(&"rw")) = (address(0), address(1), fields.get(2)) else { continue };
        for at in (start..end.min(start + LARGEST_MAPPING)).step_by(zeros.len()) {
            let buffer = &mut buffer[..zeros.len().min((end - at) as usize)];
            if memory.read(at, buffer).is_ok() && *buffer != zeros[..buffer.len()] {
                hasher.write(buffer);
            }
        }
    }
}
