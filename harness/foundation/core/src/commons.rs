//! What all hosts of a run have in common, outside of the simulated network. Only systems with an operating system have it.
//!
//! It stands for what surrounds containers on one computer: shared volumes, and a supervisor that starts them and runs commands in them.

use std::any::Any;
use std::panic::{RefUnwindSafe, UnwindSafe};

use crate::id::{Address, NodeId};
use crate::platform::Platform;
use crate::time::Duration;

/// A value of the system, and its requests to the engine. No fault reaches it, and a copy of the run has a copy of it.
#[derive(Default)]
pub struct Commons {
    state: Option<Box<dyn State>>,
    /// These hosts get `HostEvent::Woken` after the step.
    pub woken: Vec<Address>,
    /// After the step, all faults end, and none begins for this long.
    pub quiet: Option<Duration>,
    /// While this is set, no fault begins.
    pub holds_faults: bool,
    /// No fault of processes, disks or clocks hits these nodes.
    pub spared: Vec<NodeId>,
    /// The indexes of the hosts that the engine has stopped, until the system takes them. A host without power cannot say so itself.
    #[doc(hidden)]
    pub stopped: Vec<usize>,
    /// What the host has done in this step that the engine cannot see in its effects.
    pub noticed: Vec<Noticed>,
    /// Whether a step of the plan waits for the answer that a client receives now. The client must then not hold up its rest.
    pub awaits_answer: bool,
    /// The orders of faults that nodes carry out themselves.
    #[doc(hidden)]
    pub platform: Platform,
    /// The run ends after the step, because all is judged.
    #[doc(hidden)]
    pub ends_run: bool,
}

/// Something that a program has done.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Noticed {
    /// It has renamed a file on its disk.
    Rename,
    /// It has logged a line that is unlike its last ones.
    UnusualLine,
    /// The condition with this name has held.
    Condition(&'static str),
    /// A thread is preempted at the place with this number, and held back for this long.
    Preempted(u32, Duration),
    /// A fault has hit this many of its lookups.
    #[doc(hidden)]
    DisturbedLookups(u64),
    /// The checksum of the words of the name or line that the next entry is about.
    #[doc(hidden)]
    Words(u32),
}

/// The value that a system keeps in its commons.
pub trait State: Any + Send + Sync + UnwindSafe + RefUnwindSafe {
    /// Clones it.
    fn copy(&self) -> Box<dyn State>;
}

impl Commons {
    /// The value of the system, which is created at its first use.
    pub fn state<T: State + Default>(&mut self) -> &mut T {
        let state: &mut dyn Any = &mut **self.state.get_or_insert_with(|| Box::new(T::default()));
        state.downcast_mut().expect("a system has one type of state")
    }

    /// Whether the engine has something to do.
    #[must_use]
    pub const fn has_requests(&self) -> bool {
        !self.woken.is_empty()
            || self.quiet.is_some()
            || self.ends_run
            || !self.noticed.is_empty()
            || !self.platform.outcomes.is_empty()
    }
}

impl Clone for Commons {
    fn clone(&self) -> Commons {
        let state = self.state.as_ref().map(|state| state.copy());
        Commons {
            state,
            woken: self.woken.clone(),
            spared: self.spared.clone(),
            stopped: self.stopped.clone(),
            noticed: Vec::new(),
            platform: self.platform.clone(),
            ..*self
        }
    }
}
