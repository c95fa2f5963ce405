//! Checks a scenario or a saved plan against its system once, and then builds the [`Trial`] of each seed.

mod checks;
pub(crate) mod gentler;
pub(crate) mod known;
mod modes;
mod no_effect;
mod premise;
pub(crate) mod promise;
mod saved;
mod scenario;
pub(crate) mod search;
pub(crate) mod searching;
mod support;
#[allow(missing_docs, reason = "its items are internal")]
pub(crate) mod survey;
mod trial;
mod watch;
mod written;

use std::sync::{Arc, OnceLock};

use stormglass_core::random::Seed;
use stormglass_plan::configure::system_settings;
use stormglass_plan::plan::{OpenPlan, Plan};
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{OpenScenario, Scenario};
use stormglass_subject::ConfiguredSystem;

pub(crate) use known::WHOLE_MESSAGE;
pub(crate) use saved::Saved;
pub(crate) use support::{check as check_engine, check_plan};
pub(crate) use trial::{Contrast, Setup, Trial};
pub use watch::Look;
pub(crate) use watch::Watch;

/// A scenario or a saved plan that fits its system.
#[derive(Clone)]
pub(crate) struct Prepared {
    pub(crate) setup: Setup,
    /// The system with the settings of the scenario or plan.
    pub(crate) system: Arc<dyn ConfiguredSystem>,
    pub(crate) source: PlanSource,
    /// If its timers come from the waits of its hosts: the source with those timers, once a seed has needed them.
    pub(crate) with_waits: Option<Arc<OnceLock<PlanSource>>>,
    pub(crate) recent: Arc<promise::RecentSeeds<promise::Counted>>,
    /// The plans of recent seeds whose settle phase may end early.
    pub(crate) settled: Arc<promise::RecentSeeds<Arc<OpenPlan>>>,
    pub(crate) rounds: Arc<search::Rounds>,
    pub(crate) surveyed: Option<Arc<survey::Surveyed>>,
    /// What migrations changed, and what has no effect.
    pub(crate) warnings: Vec<String>,
}

/// What a case lends to other stages of this crate. Other crates can only pass it on.
#[derive(Clone, Copy)]
pub struct Plans<'p>(pub(crate) &'p Prepared);

/// Where the plan of a seed comes from. Each is also kept in the closed form that the traits of systems take.
#[derive(Clone)]
pub(crate) enum PlanSource {
    /// Drawn from this scenario for each seed.
    Scenario(Arc<OpenScenario>, Arc<Scenario>),
    /// Always this plan, whatever the seed.
    Plan(Arc<OpenPlan>, Arc<Plan>),
}

impl PlanSource {
    pub(crate) fn of(scenario: OpenScenario) -> PlanSource {
        PlanSource::Scenario(Arc::new(scenario.clone()), Arc::new(scenario.into()))
    }
}

impl Prepared {
    /// The plan of a seed, and the system with the settings of that plan.
    pub(crate) fn draw(&self, source: &PlanSource, seed: Seed) -> Result<Trial, Problem> {
        let (setup, mut system) = (self.setup.clone(), self.system.clone());
        let (scenario, mut closed) = match source {
            PlanSource::Scenario(scenario, closed) => (scenario, closed.clone()),
            PlanSource::Plan(plan, closed) => {
                return Ok(Trial {
                    setup,
                    system,
                    plan: plan.clone(),
                    closed: closed.clone(),
                    modes: Default::default(),
                    contrast: None,
                    watch: None,
                });
            }
        };

        // Modes are drawn first, because what else can be drawn depends on their settings.
        let mut modes = modes::DrawnModes::default();
        if !scenario.modes.is_empty() {
            let mut with_modes = OpenScenario::clone(scenario);
            if setup.engine.is_some() {
                with_modes
                    .modes
                    .values_mut()
                    .for_each(|modes| modes.retain(|_, mode| mode.change.is_empty()));
            }
            modes = modes::DrawnModes::draw(&mut with_modes, seed, system.facts());
            closed = Arc::new(with_modes.into());
            system = setup
                .subject
                .configure(&closed.params, closed.bug.as_deref())
                .map_err(|it| modes.blame(it, seed))?;
        }

        let drawn = system.draw(&closed, seed)?;
        system.check_cluster(&drawn).map_err(|it| modes.blame(it, seed))?;
        let mut plan = drawn.open()?;
        if plan.params != system_settings::<toml::Table>(&closed.params)? || !plan.changes.versions.is_empty()
        {
            system = setup.subject.configure(&drawn.params, drawn.bug.as_deref())?;
        }

        // With the drawn settings, or on this engine, some of what was drawn may not exist.
        let closed = if support::leave_out_absent(&mut plan, scenario, &*system, &setup) {
            plan.clone().into()
        } else {
            drawn
        };
        Ok(Trial {
            setup,
            system,
            plan: Arc::new(plan),
            closed: Arc::new(closed),
            modes,
            contrast: None,
            watch: None,
        })
    }

    /// The same trial, or an error if the engine cannot run its plan.
    pub(crate) fn supported(&self, trial: Trial) -> Result<Trial, Problem> {
        support::check(&trial, matches!(self.source, PlanSource::Plan(..))).map(|()| trial)
    }
}
