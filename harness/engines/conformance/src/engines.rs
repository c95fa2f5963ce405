//! The engines that are compared, and the systems that run on them.

use stormglass_explore::{Case, Registry};
use stormglass_files::Source;
use stormglass_plan::scenario::Scenario;

/// An engine, in the order of the table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum EngineId {
    /// The reference for the other engines.
    Kernel,
    /// madsim's executor, clock and network.
    Madsim,
    /// turmoil's ticks and network.
    Turmoil,
    /// Real sockets, in real time.
    Tokio,
}

impl EngineId {
    /// All engines, the kernel first.
    pub const ALL: [EngineId; 4] = [EngineId::Kernel, EngineId::Madsim, EngineId::Turmoil, EngineId::Tokio];
    /// The engines with a virtual clock, on which runs are reproducible.
    pub const VIRTUAL: [EngineId; 3] = [EngineId::Kernel, EngineId::Madsim, EngineId::Turmoil];

    /// The name of the engine for `--engine`.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            EngineId::Kernel => "kernel",
            EngineId::Madsim => "madsim",
            EngineId::Turmoil => "turmoil",
            EngineId::Tokio => "tokio",
        }
    }
}

/// The systems that every engine can run.
#[must_use]
pub fn registry() -> Registry {
    stormglass_engine_registry::registry()
}

/// Parses a scenario and prepares it for an engine.
///
/// # Panics
/// If the scenario is invalid or the engine is not built in. All callers use scenarios of this project.
#[must_use]
pub fn case(name: &str, text: &str, engine: EngineId) -> Case {
    case_of(&scenario(name, text), engine)
}

/// Parses a scenario.
///
/// # Panics
/// If it is invalid.
#[must_use]
pub fn scenario(name: &str, text: &str) -> Scenario {
    let systems = registry().names();
    Source::new(name, text).scenario(&systems).unwrap_or_else(|mistakes| panic!("{mistakes}"))
}

/// Prepares a scenario for an engine.
///
/// # Panics
/// If the scenario is invalid or the engine is not built in.
#[must_use]
pub fn case_of(scenario: &Scenario, engine: EngineId) -> Case {
    let registry = registry();
    let subject = registry.get(&scenario.system).expect("the scenario names a registered system");
    let refused = |problem| panic!("{} on {}: {problem}", scenario.name, engine.name());
    subject.case(scenario).and_then(|case| case.on(engine.name())).unwrap_or_else(refused)
}
