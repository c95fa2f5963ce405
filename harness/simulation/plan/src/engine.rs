//! Engines run plans. This module defines their interface and the result of a run.

use std::sync::Arc;

use stormglass_availability::{Down, Leadership};
use stormglass_core::counts::Counts;
use stormglass_core::figure::Figure;
use stormglass_core::history::History;
use stormglass_core::id::NodeId;
use stormglass_core::random::CausalId;
use stormglass_core::system::{Awaited, System};
use stormglass_core::time::{Duration, Time};
use stormglass_core::trace::Trace;
use stormglass_core::verdict::Verdict;

use crate::kind::Kind;
use crate::plan::Plan;
use crate::probe::Probe;

pub use crate::effect::Effect;

/// How long before the moment in [`Tracing::Before`] every event is traced.
pub const FULL_TRACE: Duration = Duration::from_secs(2);

/// Which events a run traces. Timelines are made from the trace.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Tracing {
    /// None.
    #[default]
    Off,
    /// Faults, crashes, restarts, events of the system and log records, but no messages, timers and syncs. A run of a million events has a few
    /// thousand of these.
    Overview,
    /// As [`Tracing::Overview`] until this time, and additionally all events in the last [`FULL_TRACE`] before it. Nothing after it.
    Before(Time),
    /// All events.
    On,
}

/// Runs plans of any system.
pub trait Engine {
    /// The name of the engine, as in `--engine`.
    const NAME: &'static str;

    /// Whether the engine is deterministic: the same plan gives the same run.
    const REPEATS: bool = true;

    /// Whether the engine implements [`Engine::run_probed`]. Otherwise its pages have no states, and its failures cannot be blamed.
    const PROBES: bool = false;

    /// Why this engine cannot inject faults of this kind; `None` if it can. Plans with unsupported faults are rejected with an error that names
    /// them.
    fn lacks(&self, kind: Kind) -> Option<&'static str>;

    /// Why this engine cannot run as it was built; `None` if it can.
    fn unavailable(&self) -> Option<&'static str> {
        None
    }

    /// Runs `plan` with the monitors of the system.
    fn run<S: System>(&self, system: &S, plan: &Arc<Plan>, tracing: Tracing) -> Run<S::Op, S::Ret>;

    /// As [`Engine::run`], with a probe. The probe is empty unless the engine sets [`Engine::PROBES`].
    fn run_probed<S: System>(
        &self,
        system: &S,
        plan: &Arc<Plan>,
        tracing: Tracing,
        _probe: Probe,
    ) -> Run<S::Op, S::Ret> {
        self.run(system, plan, tracing)
    }
}

/// Runs plans of one system. Every [`Engine`] implements this for all systems. A system whose nodes are not state machines has its own engine.
pub trait EngineFor<S: System> {
    /// As [`Engine::NAME`].
    const NAME: &'static str;

    /// As [`Engine::REPEATS`].
    const REPEATS: bool = true;

    /// As [`Engine::PROBES`].
    const PROBES: bool = false;

    /// As [`Engine::lacks`].
    fn lacks(&self, kind: Kind) -> Option<&'static str>;

    /// As [`Engine::unavailable`].
    fn unavailable(&self) -> Option<&'static str> {
        None
    }

    /// As [`Engine::run`].
    fn run(&self, system: &S, plan: &Arc<Plan>, tracing: Tracing) -> Run<S::Op, S::Ret>;

    /// As [`Engine::run_probed`].
    fn run_probed(
        &self,
        system: &S,
        plan: &Arc<Plan>,
        tracing: Tracing,
        _probe: Probe,
    ) -> Run<S::Op, S::Ret> {
        self.run(system, plan, tracing)
    }
}

#[deny(clippy::missing_trait_methods)]
impl<S: System, E: Engine> EngineFor<S> for E {
    const NAME: &'static str = E::NAME;
    const REPEATS: bool = E::REPEATS;
    const PROBES: bool = E::PROBES;

    fn lacks(&self, kind: Kind) -> Option<&'static str> {
        Engine::lacks(self, kind)
    }

    fn unavailable(&self) -> Option<&'static str> {
        Engine::unavailable(self)
    }

    fn run(&self, system: &S, plan: &Arc<Plan>, tracing: Tracing) -> Run<S::Op, S::Ret> {
        Engine::run(self, system, plan, tracing)
    }

    fn run_probed(&self, system: &S, plan: &Arc<Plan>, tracing: Tracing, probe: Probe) -> Run<S::Op, S::Ret> {
        Engine::run_probed(self, system, plan, tracing, probe)
    }
}

/// The result of a run.
#[derive(Clone, Debug)]
pub struct Run<O, R> {
    /// The operations of all clients.
    pub history: History<O, R>,
    /// The verdicts of the monitors, in order; and a verdict of the engine, if it had to stop the run.
    pub verdicts: Vec<Verdict>,
    /// What the monitors measured.
    pub figures: Vec<Figure>,
    /// What the monitors and the engine counted.
    pub counts: Counts,
    /// Identifies the run. Equal runs have equal digests on every platform.
    pub digest: Digest,
    /// Counters.
    pub stats: Stats,
    /// The faults that began, in order.
    pub injected_faults: Vec<InjectedFault>,
    /// When and why faults had destroyed more copies than the system promises to survive. Later losses are expected.
    pub beyond_budget: Option<BudgetExceeded>,
    /// When nodes were down, in order.
    pub downs: Vec<Down>,
    /// When nodes became leaders or candidates, in order.
    pub leadership: Vec<Leadership>,
    /// The state of the nodes at the time by which the system promises to have recovered; `None` if it promises nothing, or the run ended
    /// earlier.
    pub recovery: Option<Recovery>,
    /// The trace, if there is one.
    pub trace: Option<Trace>,
}

/// The moment at which faults exceeded the fault budget. From then on the system may lose data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BudgetExceeded {
    /// When the fault destroyed one copy too many.
    pub at: Time,
    /// The fault, and the copies that had been destroyed by then.
    pub why: String,
}

/// The state of the nodes when the system should have recovered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recovery {
    /// The time at which the system should have recovered.
    pub by: Time,
    /// The time that the system had to recover after all faults had ended.
    pub within: Duration,
    /// What each node still waited for and since when, ordered by node. The times are true times, not those of the node's clocks.
    pub awaited: Vec<(NodeId, Awaited)>,
    /// Nodes that had stopped permanently after a fault that may have destroyed data on their disks.
    pub stopped: Vec<NodeId>,
    /// Nodes that had stopped permanently without such a fault.
    pub gave_up: Vec<NodeId>,
}

/// A hash of all events and the history of a run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Digest(pub u64);

impl Digest {
    /// The digest of a run that has panicked, or that a monitor has stopped at a limit. The moment of such a stop may depend on real time,
    /// so these runs cannot be compared.
    pub const NONE: Digest = Digest(0);
}

impl std::fmt::Display for Digest {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

impl std::fmt::Debug for Digest {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        std::fmt::Display::fmt(self, f)
    }
}

/// Counters of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Stats {
    /// Steps of nodes and clients, and events of the simulation such as faults.
    pub events: u64,
    /// Messages sent.
    pub sent: u64,
    /// Messages lost: at random, by a cut, or because the receiver was down.
    pub dropped: u64,
    /// Messages that arrived twice.
    pub duplicated: u64,
    /// Nodes that went down.
    pub crashes: u64,
    /// Bytes that crashes removed from disks.
    pub bytes_lost: u64,
    /// The virtual time of the last event.
    pub ended: Time,
}

/// A fault that began during a run, and its effect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InjectedFault {
    /// Its index in the plan's list of faults.
    pub fault: usize,
    /// When it began.
    pub at: Time,
    /// When it ended; `None` while it is active.
    pub until: Option<Time>,
    /// The id of the event in the trace.
    pub id: CausalId,
    /// The affected members, as indices in the cluster: nodes first, then clients. Empty if nothing matched the target.
    pub on: Vec<usize>,
    /// Its effect.
    pub effect: Effect,
    /// When the last sync ends that it has slowed down. The system has no time to recover before that, even if the fault has ended.
    pub last_sync: Time,
}
