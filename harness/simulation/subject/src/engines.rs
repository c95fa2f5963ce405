//! The engines that can run a system, by name.
//!
//! The kernel runs every system whose nodes are state machines. A program that opens its own sockets needs another
//! engine.

use std::sync::Arc;

use stormglass_core::system::System;
use stormglass_kernel::Kernel;
use stormglass_plan::engine::{Engine, EngineFor, Run, Tracing};
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::Plan;
use stormglass_plan::probe::Probe;
use stormglass_plan::problem::Problem;

use crate::system_under_test::SystemUnderTest;

const KERNEL: &str = <Kernel as Engine>::NAME;

/// Adds engines to every system of a crate, whatever its type.
pub trait AddEngines {
    /// Returns the system with these engines added.
    fn add_to<S: System>(&self, system: SystemUnderTest<S>) -> SystemUnderTest<S>;
}

/// Adds no engine, so systems run only in the kernel.
#[derive(Clone, Copy, Debug, Default)]
pub struct KernelOnly;

impl AddEngines for KernelOnly {
    fn add_to<S: System>(&self, system: SystemUnderTest<S>) -> SystemUnderTest<S> {
        system
    }
}

/// Describes an engine.
#[derive(Clone)]
pub struct EngineInfo {
    /// The name for `--engine`.
    pub name: &'static str,
    /// Whether equal plans give equal runs.
    pub repeats: bool,
    unavailable: Option<&'static str>,
    lacks: Arc<dyn Fn(Kind) -> Option<&'static str> + Send + Sync>,
}

impl EngineInfo {
    /// Why this engine cannot inject faults of this kind; `None` if it can.
    #[must_use]
    pub fn lacks(&self, kind: Kind) -> Option<&'static str> {
        (self.lacks)(kind)
    }
}

/// The engines of one system.
#[derive(Clone)]
pub struct EngineSet {
    system: &'static str,
    /// Whether the kernel can run the system.
    pub kernel: bool,
    others: Vec<EngineInfo>,
    /// Why no other engine can run it, if none can.
    pub why_no_other: Option<&'static str>,
}

impl EngineSet {
    pub(crate) const fn new(system: &'static str) -> EngineSet {
        EngineSet { system, kernel: true, others: Vec::new(), why_no_other: None }
    }

    /// The names of the engines, the default one first.
    #[must_use]
    pub fn names(&self) -> Vec<&'static str> {
        let kernel = self.kernel.then_some(KERNEL);
        kernel.into_iter().chain(self.others.iter().map(|engine| engine.name)).collect()
    }

    /// Returns the engine of this name, or the default one; `None` for the kernel.
    ///
    /// # Errors
    /// If there is no such engine, or it cannot run in this build.
    pub fn choose(&self, name: Option<&str>) -> Result<Option<EngineInfo>, Problem> {
        let name = name.unwrap_or_else(|| self.names().first().copied().unwrap_or(KERNEL));
        if name == KERNEL && self.kernel {
            return Ok(None);
        }
        let Some(engine) = self.others.iter().find(|engine| engine.name == name) else {
            let problem = unknown_engine(name, self.system, &self.names());
            return Err(match self.why_no_other {
                Some(why) => problem.help(why),
                None => problem,
            });
        };
        match engine.unavailable {
            Some(why) => Err(Problem::new("engine", format!("{name} cannot run: {why}"))),
            None => Ok(Some(engine.clone())),
        }
    }
}

type RunPlan<S> =
    dyn Fn(&S, &Arc<Plan>, Tracing, Probe) -> Run<<S as System>::Op, <S as System>::Ret> + Send + Sync;

/// Runs plans of one system on its engines other than the kernel, by name.
pub(crate) struct Runners<S: System>(Vec<Runner<S>>);

struct Runner<S: System> {
    name: &'static str,
    probes: bool,
    run: Box<RunPlan<S>>,
}

impl<S: System> Default for Runners<S> {
    fn default() -> Self {
        Runners(Vec::new())
    }
}

impl<S: System> Runners<S> {
    pub(crate) fn add<E: EngineFor<S> + Clone + Send + Sync + 'static>(
        &mut self,
        set: &mut EngineSet,
        engine: E,
    ) {
        let lacking = engine.clone();
        set.others.push(EngineInfo {
            name: E::NAME,
            repeats: E::REPEATS,
            unavailable: engine.unavailable(),
            lacks: Arc::new(move |kind| lacking.lacks(kind)),
        });
        self.0.push(Runner {
            name: E::NAME,
            probes: E::PROBES,
            run: Box::new(move |system, plan, tracing, probe| {
                engine.run_probed(system, plan, tracing, probe)
            }),
        });
    }

    pub(crate) fn can_probe(&self, engine: &str) -> bool {
        self.0.iter().any(|runner| runner.name == engine && runner.probes)
    }

    pub(crate) fn run(
        &self,
        engine: &str,
        system: &S,
        plan: &Arc<Plan>,
        tracing: Tracing,
        probe: Probe,
    ) -> Run<S::Op, S::Ret> {
        let runner = self.0.iter().find(|runner| runner.name == engine);
        let Runner { run, .. } = runner.unwrap_or_else(|| panic!("{} has no engine {engine}", S::NAME));
        run(system, plan, tracing, probe)
    }
}

/// The error for an unknown engine, with help for known causes.
fn unknown_engine(name: &str, system: &str, names: &[&str]) -> Problem {
    let problem = Problem::unknown("engine", "engine", name, names);
    match name {
        KERNEL => problem.help(format!(
            "{system} opens its own sockets and is not a state machine, so the kernel cannot run it"
        )),
        "madsim" | "madsim-connections" | "turmoil" | "tokio" => problem.help(format!(
            "{name} is not included in this build; `just engines` runs a build with all engines"
        )),
        _ => problem,
    }
}
