//! What a registry holds: a system, and what it adds to the stages of a seed if it runs real programs.

use std::ops::Deref;
use std::sync::Arc;
use std::thread::{Builder, JoinHandle};

use stormglass_core::finding::Note;
use stormglass_core::id::Address;
use stormglass_core::verdict::Violation;
use stormglass_subject::{AnySystem, FinishedRun};

use super::controls::{Accusation, Failing, Ruling};
use super::lab::Survey;
use crate::real_files::RealFiles;
use stormglass_core::time::Time;
use stormglass_files::Source;
use stormglass_plan::change::Change;
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;
use stormglass_subject::Simulation;
use stormglass_subject::vocabulary::Vocabulary;

/// A system that scenarios can name, and that turns them into [cases](super::Case).
#[derive(Clone)]
pub struct Subject {
    /// The system.
    pub system: Arc<AnySystem>,
    /// What it adds if it runs real programs.
    pub programs: Arc<dyn RealPrograms>,
}

impl Deref for Subject {
    type Target = AnySystem;

    fn deref(&self) -> &AnySystem {
        &self.system
    }
}

impl<T: Into<AnySystem>> From<T> for Subject {
    fn from(system: T) -> Subject {
        Subject { system: Arc::new(system.into()), programs: Arc::new(NoPrograms) }
    }
}

/// A scenario as its programs need it.
pub struct Adapted {
    /// The system with the checks that its settings select.
    pub subject: Subject,
    /// The scenario with all that a first start has added.
    pub scenario: Scenario,
    /// The experiments of its resilience report.
    pub survey: Option<Box<dyn Survey>>,
    /// What its first start has shown to be untested.
    pub notes: Vec<Note>,
    /// Advice about its settings.
    pub warnings: Vec<String>,
}

/// Programs have their description in the settings of a scenario, and depend on real files. The defaults are those of a system in Rust.
pub trait RealPrograms: Send + Sync {
    /// Prepares a scenario; `None` if it runs as it is.
    fn adapt(&self, _scenario: &Scenario) -> Option<Result<Adapted, Problem>> {
        None
    }

    /// The system with the checks that the settings of a saved plan select; `None` if they are always the same.
    fn subject_of_plan(&self, _plan: &Source) -> Option<Subject> {
        None
    }

    /// Starts a thread for its runs.
    ///
    /// # Errors
    /// If the system has no thread.
    fn spawn(&self, builder: Builder, work: Box<dyn FnOnce() + Send>) -> std::io::Result<JoinHandle<()>> {
        builder.spawn(work)
    }

    /// The real files that its runs read.
    fn real_files(&self) -> Option<&'static dyn RealFiles> {
        None
    }

    /// The settings of a plan as its page shows them.
    fn shown_settings(&self, settings: &toml::Table) -> toml::Table {
        settings.clone()
    }

    /// The same settings, with the guarantees of ext4 on all hosts. `None` if they have them already.
    fn settings_on_ext4(&self, _settings: &toml::Table) -> Option<toml::Table> {
        None
    }

    /// The last time that the settings of a plan name. The minimizer moves nothing before it.
    fn last_fixed_time(&self, _plan: &Plan) -> Option<Time> {
        None
    }

    /// These settings without the change of an operator that has this index in them, and that change; `None` if there is none.
    fn without_change(&self, _settings: &toml::Table, _index: usize) -> Option<(toml::Table, Change)> {
        None
    }

    /// Before a plan is saved, adds to its `params` what its run reads from outside the simulation. This may run the plan.
    ///
    /// # Errors
    /// If the settings of the plan are invalid.
    fn record_inputs(&self, _plan: &mut Plan) -> Result<(), Problem> {
        Ok(())
    }

    /// A warning if the [recorded inputs](RealPrograms::record_inputs) of a saved plan have changed.
    fn changed_inputs(&self, _plan: &Plan) -> Option<String> {
        None
    }

    /// The terms in which the user has described the system of a plan.
    fn vocabulary(&self, _plan: &Plan) -> Vocabulary {
        Vocabulary::default()
    }

    /// Whether a violation is worth its controls only if the run fails for no other reason.
    fn is_suspicion(&self, _run: &FinishedRun, _violation: &Violation) -> bool {
        false
    }

    /// Confirms a violation by further runs; `None` if it needs none.
    fn confirm(&self, _accusation: &Accusation<'_>) -> Option<Ruling> {
        None
    }

    /// What the tasks have done whose race has caused a minimized failure, each line with its host.
    fn race(&self, _failure: &Failing<'_>) -> Vec<(Time, Address, String)> {
        Vec::new()
    }

    /// Tells a finished run in the terms of its application, up to a time and without its faults.
    fn story(&self, _run: &mut dyn Simulation, _until: Time) -> Vec<(Time, String)> {
        Vec::new()
    }
}

/// A system in Rust.
struct NoPrograms;

impl RealPrograms for NoPrograms {}
