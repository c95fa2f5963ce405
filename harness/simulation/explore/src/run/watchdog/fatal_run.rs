//! A run that will never return a verdict.

use std::fmt;
use std::time::Duration;

use stormglass_core::random::Seed;

use crate::names::{ABORT, HANG};

/// A run on the kernel whose thread will never return. Rust cannot stop a thread, so only the process can end.
#[derive(Clone, Debug)]
pub struct FatalRun {
    /// The scenario.
    pub scenario: String,
    /// The seed.
    pub seed: Seed,
    pub(super) cause: FatalCause,
}

#[derive(Clone, Debug)]
pub(super) enum FatalCause {
    /// One step has taken this much real time.
    Stuck(Duration),
    /// The code has aborted, after these panics.
    Aborted(Vec<String>),
}

impl FatalRun {
    /// Whether the code has aborted. Otherwise a step has not ended, and the verdict is unknown.
    #[must_use]
    pub const fn is_violation(&self) -> bool {
        matches!(self.cause, FatalCause::Aborted(_))
    }
}

impl fmt::Display for FatalRun {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let FatalRun { scenario, seed, cause } = self;
        match cause {
            FatalCause::Stuck(time) => {
                writeln!(f, "UNDECIDED {scenario}   seed {seed}   {HANG}")?;
                writeln!(f, "          One step has not ended after {time:.0?} of real time.")?;
            }
            FatalCause::Aborted(panics) => {
                writeln!(f, "VIOLATED  {scenario}   seed {seed}   {ABORT}")?;
                let why = match panics.is_empty() {
                    true => "The code overflowed its stack, ran out of memory, or called `abort`.",
                    false => "A destructor panicked while another panic was unwinding:",
                };
                writeln!(f, "          {why}")?;
                panics.iter().try_for_each(|panic| writeln!(f, "          {panic}"))?;
            }
        }
        write!(f, "          Rust cannot stop the thread of this run, so the process ends here.")
    }
}
