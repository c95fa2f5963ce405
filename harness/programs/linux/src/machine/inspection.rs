//! Looks into a machine between its steps.

use super::Machine;
use crate::debugger::{self, Debuggee, Debugger, Halt};
use crate::tasks::stacks::{self, Stacks};

#[doc(hidden)]
impl Machine {
    /// The code that programs have reached, and the limits of their waits, as far as they are new since the last call.
    #[doc(hidden)]
    pub fn take_inside(&mut self) -> stormglass_core::reach::Inside {
        std::mem::take(&mut self.os.seen.new)
    }

    /// For each thread, a line with the call in which it waits, and lines with at most this many functions of its stack.
    pub fn describe_threads(&self, functions: usize) -> impl Iterator<Item = String> {
        let mut stacks = Stacks::default();
        self.os
            .tasks
            .threads
            .keys()
            .map(move |&id| stacks.describe(&self.os, id, functions.min(stacks::DEEPEST)))
    }

    /// The same for the threads that wait for a lock.
    #[must_use]
    pub fn stuck_threads(&self) -> Vec<String> {
        stacks::stuck(&self.os)
    }

    /// How many threads have begun and ended since the boot.
    #[must_use]
    pub const fn thread_counts(&self) -> crate::ThreadCounts {
        self.os.tasks.counts
    }

    /// The id of each process with the name of its program, the oldest first.
    #[must_use]
    pub fn processes(&self) -> Vec<(i32, String)> {
        self.os.tasks.processes.iter().map(|(&id, process)| (id, process.program.name())).collect()
    }

    /// From now on, `handler` is called whenever this process halts.
    pub fn debug(&mut self, process: i32, handler: impl FnMut(&mut Debuggee<'_>, Halt) + 'static) {
        self.os.debugger = Some(Debugger::new(process, Box::new(handler)));
    }

    /// Halts that process now.
    pub fn halt(&mut self) {
        debugger::halt(&mut self.os, Halt::Asked);
    }

    /// Whether that process still exists.
    #[must_use]
    pub fn is_debugged(&self) -> bool {
        self.os.debugger.as_ref().is_some_and(|it| self.os.tasks.processes.contains_key(&it.process))
    }
}
