//! Scenarios in Rust. The result equals the scenario from a file with the same settings.
//!
//! ```
//! use stormglass_core::time::Duration;
//! use stormglass_plan::fault::{Fault, Target};
//! use stormglass_plan::nemesis::Nemesis;
//! use stormglass_plan::scenario::{Scenario, TimedFault};
//! use stormglass_plan::workload::Kv;
//!
//! let secs = Duration::from_secs;
//! let scenario = Scenario::named("raft/storm")
//!     .about("Under all faults, clients see a single copy of the data.")
//!     .system("raft")
//!     .param("heartbeat", "50ms")
//!     .nodes(3..=7)
//!     .clients(4)
//!     .workload(Kv { keys: 5.into(), rate: 100, ..Kv::default() })
//!     .chaos(secs(20))
//!     .fault(TimedFault::at(secs(3)).lasts(secs(2)).inject(Fault::isolate(Target::Leader)))
//!     .nemesis(Nemesis::default());
//! assert!(scenario.problems().is_empty());
//! ```

use std::collections::BTreeMap;

use stormglass_availability::Bounds;
use stormglass_core::random::Ratio;
use stormglass_core::time::{Duration, Time};

use crate::change::{Change, Changes, Version};
use crate::count::Count;
use crate::fault::{Clients, Crash, Direction, Fault, Isolate, Loss, Target, power_loss};
use crate::hazard::Hazard;
use crate::modes::Mode;
use crate::nemesis::{Nemesis, Shape};
use crate::plan::{Limits, Link, Network};
use crate::scenario::{Budget, DiskSettings, Expect, Ids, Members, Phases, Repeat, Scenario, TimedFault};
use crate::topology::Topology;
use crate::workload::{Bank, Kv, Lock, Requests, Workload};

impl Scenario {
    /// A scenario with this name and default settings. Set its system with [`system`](Scenario::system).
    #[must_use]
    pub fn named(name: impl Into<String>) -> Scenario {
        Scenario {
            name: name.into(),
            about: String::new(),
            system: String::new(),
            bug: None,
            engine: None,
            expect: Expect::Ok,
            seeds: 100,
            first_seed: 0,
            checks: None,
            params: toml::Table::new(),
            cluster: Members::default(),
            workload: None,
            network: None,
            disk: DiskSettings::default(),
            phases: Phases::default(),
            wire: false,
            budget: Budget::Declared,
            availability: None,
            outages: None,
            alerts: None,
            topology: None,
            limits: Limits::default(),
            faults: Vec::new(),
            nemesis: None,
            modes: BTreeMap::new(),
            changes: Changes::default(),
            known: Vec::new(),
            promises: Vec::new(),
            script: None,
        }
    }

    /// What must hold, in one sentence.
    #[must_use]
    pub fn about(mut self, about: impl Into<String>) -> Scenario {
        self.about = about.into();
        self
    }

    /// The engine that runs the scenario. Default: the kernel.
    #[must_use]
    pub fn engine(mut self, engine: impl Into<String>) -> Scenario {
        self.engine = Some(engine.into());
        self
    }

    /// The system under test.
    #[must_use]
    pub fn system(mut self, system: impl Into<String>) -> Scenario {
        self.system = system.into();
        self
    }

    /// Plants a bug. Set [`expect`](Scenario::expect) too if the runs should find it.
    #[must_use]
    pub fn bug(mut self, bug: impl Into<String>) -> Scenario {
        self.bug = Some(bug.into());
        self
    }

    /// The expected result of the runs.
    #[must_use]
    pub fn expect(mut self, expect: Expect) -> Scenario {
        self.expect = expect;
        self
    }

    /// The number of seeds to run if the command names none.
    #[must_use]
    pub fn seeds(mut self, seeds: u64) -> Scenario {
        self.seeds = seeds;
        self
    }

    /// The checks that count. Default: all checks of the system.
    #[must_use]
    pub fn checks<C: Into<String>>(mut self, checks: impl IntoIterator<Item = C>) -> Scenario {
        self.checks = Some(checks.into_iter().map(Into::into).collect());
        self
    }

    /// Sets one setting of the system.
    #[must_use]
    pub fn param(mut self, name: impl Into<String>, value: impl Into<toml::Value>) -> Scenario {
        self.params.insert(name.into(), value.into());
        self
    }

    /// The number of nodes: `5`, or a range such as `3..=7` from which each seed draws.
    #[must_use]
    pub fn nodes(mut self, nodes: impl Into<Count>) -> Scenario {
        self.cluster.nodes = nodes.into();
        self
    }

    /// The number of clients.
    #[must_use]
    pub fn clients(mut self, clients: impl Into<Count>) -> Scenario {
        self.cluster.clients = clients.into();
        self
    }

    /// The ids of nodes.
    #[must_use]
    pub fn ids(mut self, ids: Ids) -> Scenario {
        self.cluster.ids = ids;
        self
    }

    /// The operations that clients invoke.
    #[must_use]
    pub fn workload(mut self, workload: impl Into<Workload>) -> Scenario {
        self.workload = Some(workload.into());
        self
    }

    /// The network without faults.
    #[must_use]
    pub fn network(mut self, network: impl Into<Network>) -> Scenario {
        self.network = Some(network.into());
        self
    }

    /// The disks without faults.
    #[must_use]
    pub fn disk(mut self, disk: DiskSettings) -> Scenario {
        self.disk = disk;
        self
    }

    /// The length of each phase.
    #[must_use]
    pub fn phases(mut self, phases: Phases) -> Scenario {
        self.phases = phases;
        self
    }

    /// The length of the chaos phase, with operations and faults.
    #[must_use]
    pub fn chaos(mut self, chaos: Duration) -> Scenario {
        self.phases.chaos = chaos;
        self
    }

    /// Encodes messages to bytes and decodes them again. The fault `corrupt` needs this.
    #[must_use]
    pub fn wire(mut self) -> Scenario {
        self.wire = true;
        self
    }

    /// Whether faults may destroy more copies of data than the system promises to survive.
    #[must_use]
    pub fn budget(mut self, budget: Budget) -> Scenario {
        self.budget = budget;
        self
    }

    /// The regions and zones of nodes and clients, and how many there are in each.
    #[must_use]
    pub fn topology(mut self, topology: Topology) -> Scenario {
        self.topology = Some(topology);
        self
    }

    /// Bounds of the availability that clients measure.
    #[must_use]
    pub fn availability(mut self, bounds: Bounds) -> Scenario {
        self.availability = Some(bounds);
        self
    }

    /// Limits that stop a run.
    #[must_use]
    pub fn limits(mut self, limits: Limits) -> Scenario {
        self.limits = limits;
        self
    }

    /// Adds a fault at a fixed time.
    #[must_use]
    pub fn fault(mut self, fault: TimedFault) -> Scenario {
        self.faults.push(fault);
        self
    }

    /// Draws more faults for each seed. Shapes, timers and tries that were set before stay, unless this nemesis has its own.
    #[must_use]
    pub fn nemesis(mut self, nemesis: Nemesis) -> Scenario {
        let before = self.nemesis.take().unwrap_or_default();
        self.nemesis = Some(Nemesis {
            shapes: nemesis.shapes.or(before.shapes),
            timers: nemesis.timers.or(before.timers),
            tries: nemesis.tries.or(before.tries),
            keep_rate: nemesis.keep_rate.or(before.keep_rate),
            shares_boots: nemesis.shares_boots.or(before.shares_boots),
            ..nemesis
        });
        self
    }

    /// The shapes of storms of which each seed draws one. This adds the default nemesis if there is none.
    #[must_use]
    pub fn shapes(mut self, shapes: impl IntoIterator<Item = Shape>) -> Scenario {
        self.nemesis.get_or_insert_default().shapes = Some(Vec::from_iter(shapes));
        self
    }

    /// The timeouts and periods of the system, which the durations of faults follow. This adds the default nemesis if there is none.
    #[must_use]
    pub fn timers(mut self, timers: impl IntoIterator<Item = Duration>) -> Scenario {
        self.nemesis.get_or_insert_default().timers = Some(Vec::from_iter(timers));
        self
    }

    /// How many tries of the systematic search come with each seed. With 0, there is no search. This adds the default nemesis if there is none.
    #[must_use]
    pub fn tries(mut self, tries: u16) -> Scenario {
        self.nemesis.get_or_insert_default().tries = Some(tries);
        self
    }

    /// Keeps the rate of the workload in all shapes of storms, unless the scenario says otherwise.
    #[must_use]
    pub fn keeping_rate(mut self) -> Scenario {
        if let Some(nemesis) = &mut self.nemesis {
            nemesis.keep_rate.get_or_insert(true);
        }
        self
    }

    /// Adds a mode to a group. Each seed draws one mode of each group.
    #[must_use]
    pub fn mode(mut self, group: &str, name: &str, mode: &Mode) -> Scenario {
        self.modes.entry(group.to_owned()).or_default().insert(name.to_owned(), mode.clone());
        self
    }

    /// States what the system promises to survive. Failures that need more are shown apart, and do not fail a sweep.
    #[must_use]
    pub fn promises(mut self, hazards: impl IntoIterator<Item = Hazard>) -> Scenario {
        self.promises = Vec::from_iter(hazards);
        self
    }

    /// Accepts one finding. A report prints this call with its `check` and `finding`, and `why` is the reason that it may stay.
    #[must_use]
    pub fn accept(mut self, check: &str, finding: &str, why: &str) -> Scenario {
        self.known.push(crate::scenario::KnownFailure::of(check, finding, why));
        self
    }

    /// Adds a step of the operator.
    #[must_use]
    pub fn change(mut self, change: Change) -> Scenario {
        self.changes.steps.push(change);
        self
    }

    /// Adds a version that has these settings instead of those of the scenario.
    #[must_use]
    pub fn version<N: Into<String>, V: Into<toml::Value>>(
        mut self,
        name: &str,
        params: impl IntoIterator<Item = (N, V)>,
    ) -> Scenario {
        let params = params.into_iter().map(|(name, value)| (name.into(), value.into())).collect();
        self.changes.versions.insert(name.to_owned(), Version { params, bug: None });
        self
    }
}

impl From<Bank> for Workload {
    fn from(bank: Bank) -> Workload {
        Workload::Bank(bank)
    }
}

impl From<Lock> for Workload {
    fn from(lock: Lock) -> Workload {
        Workload::Lock(lock)
    }
}

impl From<Kv> for Workload {
    fn from(kv: Kv) -> Workload {
        Workload::Kv(kv)
    }
}

impl From<Requests> for Workload {
    fn from(requests: Requests) -> Workload {
        Workload::Requests(requests)
    }
}

impl From<Link> for Network {
    /// A network in which all links are the same.
    fn from(link: Link) -> Network {
        Network { link, links: Vec::new() }
    }
}

/// The time of a fault. [`inject`](FaultTime::inject) sets the fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[must_use = "call `inject` to set the fault"]
pub struct FaultTime {
    at: Time,
    lasts: Option<Duration>,
    repeat: Option<Repeat>,
}

impl TimedFault {
    /// A fault that begins at this time after the start of the run. By default it lasts until the end of the idle phase.
    pub const fn at(after: Duration) -> FaultTime {
        FaultTime { at: Time::from_nanos(after.as_nanos()), lasts: None, repeat: None }
    }
}

impl FaultTime {
    /// How long the fault lasts.
    pub const fn lasts(mut self, lasts: Duration) -> FaultTime {
        self.lasts = Some(lasts);
        self
    }

    /// Injects the fault several times. `every` is the time from one beginning to the next.
    pub const fn repeat(mut self, every: Duration, times: u32) -> FaultTime {
        self.repeat = Some(Repeat { every, times, random: false });
        self
    }

    /// The fault.
    #[must_use]
    pub fn inject(self, fault: impl Into<Fault>) -> TimedFault {
        let FaultTime { at, lasts, repeat } = self;
        TimedFault { at, lasts, after: None, repeat, inject: fault.into() }
    }
}

/// The most common faults with default parameters.
impl Fault {
    /// Cuts each target off from all other nodes in both directions. Clients still reach it.
    #[must_use]
    pub fn isolate(target: Target) -> Fault {
        Fault::Isolate(Isolate { target, direction: Direction::Both, clients: Clients::Reach })
    }

    /// Loses this share of all messages.
    #[must_use]
    pub fn loss(rate: Ratio) -> Fault {
        Fault::Loss(Loss { rate, from: Target::All, to: Target::All })
    }

    /// The target loses power. Each unsynced disk sector is written with a probability of one half.
    #[must_use]
    pub fn crash(target: Target) -> Fault {
        Fault::Crash(Crash { target, after_effects: None, unsynced: power_loss() })
    }
}
