//! Watches and forks a run on an engine that cannot pause it. Pages and blame need this.

use stormglass_core::clock::LocalClock;
use stormglass_core::id::Address;
use stormglass_core::milestone::Milestone;
use stormglass_core::system::Role;
use stormglass_core::time::Time;
use stormglass_core::trace::Record;

/// What an engine does in addition to running a plan. The default is nothing.
#[derive(Default)]
#[non_exhaustive]
pub struct Probe {
    /// Where the run begins to differ from that of the plan.
    pub fork: Option<ForkPoint>,
    /// Receives the records of the trace while they are made. The result of the run has only those that remain.
    pub observer: Option<Box<Observer>>,
}

/// Called after each step of a state machine, or after all applications have reacted to their inputs.
pub type Observer = dyn FnMut(&dyn LiveRun, Observed) + Send + Sync;

/// The moment from which a run makes other random choices.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct ForkPoint {
    /// Events up to this time stay as they are; none do if it is `None`.
    pub after: Option<Time>,
    /// Decides the new choices. It is not 0.
    pub salt: u64,
    /// Whether the faults that have not begun are cancelled.
    pub cancels_faults: bool,
}

impl ForkPoint {
    /// A fork that keeps all faults.
    #[must_use]
    pub const fn new(after: Option<Time>, salt: u64) -> ForkPoint {
        ForkPoint { after, salt, cancels_faults: false }
    }
}

/// What has happened since an observer was last called.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct Observed {
    /// The new records of the trace.
    pub records: Vec<Record>,
    /// The new milestones, each with its node or client.
    pub milestones: Vec<(Address, Milestone)>,
    /// The message of a panic in `System::milestone`.
    pub milestone_panic: Option<String>,
}

/// A run between two steps.
pub trait LiveRun {
    /// The virtual time.
    fn now(&self) -> Time;

    /// When the latest fault began.
    fn last_fault(&self) -> Option<Time>;

    /// The role of a node; `None` for clients and while it is down.
    fn role(&self, address: Address) -> Option<Role>;

    /// The state of a node or client, printed with `Debug`; `None` while it is down.
    fn state(&self, address: Address) -> Option<String>;

    /// The clocks of a node or client.
    fn clock(&self, address: Address) -> Option<LocalClock>;
}
