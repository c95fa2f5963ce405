//! What a registry holds: anything that scenarios can name as their system.
//!
//! Systems under test are [`AnySystem`]s. The availability model implements [`Subject`] itself.

use std::sync::Arc;

use serde::Serialize;
use serde::de::DeserializeOwned;
use stormglass_core::bug::Bug;
use stormglass_core::facts::Facts;
use stormglass_core::settings::DrawnSetting;
use stormglass_core::system::System;
use stormglass_files::{Diagnostics, Source};
use stormglass_plan::configure::SettingsSchema;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Expect, Scenario};
use stormglass_plan::workload::Operations;
use stormglass_subject::SystemUnderTest;
use stormglass_subject::{AnySystem, CheckInfo, Migrations};

use crate::case::Case;
use crate::prepare::{Prepared, Saved};
use crate::real_files::RealFiles;
use crate::run::panics::catch_panic;

/// When a panic happened that belongs to no run.
const PREPARING: &str = "before the first run";

/// Something that scenarios can name and run.
pub trait Subject: Send + Sync {
    /// The name in scenarios.
    fn name(&self) -> &'static str;

    /// What it states about itself.
    fn facts(&self) -> Facts {
        Facts::default()
    }

    /// The real files that its runs read, if they read any.
    #[doc(hidden)]
    fn real_files(&self) -> Option<&'static dyn RealFiles> {
        None
    }

    /// Its planted bugs.
    fn bugs(&self) -> &'static [Bug];

    /// The roles of its nodes, as targets of faults name them.
    fn roles(&self) -> Vec<&'static str> {
        Vec::new()
    }

    /// The kind of its operations, as in `[workload.kv]`; `None` if it has no clients.
    fn workload(&self) -> Option<&'static str>;

    /// Its default settings.
    fn settings(&self) -> toml::Table;

    /// The types and descriptions of its settings, if it declares them.
    fn settings_schema(&self) -> Option<SettingsSchema> {
        None
    }

    /// The settings that each seed draws if the scenario does not set them, assuming defaults for all others.
    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        Vec::new()
    }

    /// All checks that apply to it.
    fn checks(&self) -> Vec<CheckInfo>;

    /// The former names of its checks, bugs, settings and points.
    fn migrations(&self) -> Migrations {
        Migrations::new()
    }

    /// Prepares a scenario of this system for any number of seeds.
    ///
    /// # Errors
    /// If the scenario uses something that the system does not have.
    fn case(&self, scenario: &Scenario) -> Result<Box<dyn Case>, Problem>;

    /// Prepares one saved plan of this system.
    ///
    /// # Errors
    /// If the text is not a valid plan of this system.
    fn saved_case(&self, source: &Source) -> Result<Box<dyn Case>, Diagnostics>;

    /// Prepares a saved plan as a regression test, also without its planted bug.
    ///
    /// # Errors
    /// If the text is not a valid plan of this system.
    fn regression(&self, source: &Source) -> Result<Regression, Diagnostics>;
}

/// A saved plan that is kept as a regression test.
pub struct Regression {
    /// The expected result, if the plan has one.
    pub expect: Option<Expect>,
    /// The saved run.
    pub case: Box<dyn Case>,
    /// The same run without the planted bug, if the plan has one. It must pass.
    pub correct_version: Option<Box<dyn Case>>,
}

impl From<Saved> for Regression {
    fn from(Saved { expect, prepared, correct_version }: Saved) -> Regression {
        let correct_version = correct_version.map(|prepared| Box::new(prepared) as Box<dyn Case>);
        Regression { expect, case: Box::new(prepared), correct_version }
    }
}

impl<S> From<SystemUnderTest<S>> for Box<dyn Subject>
where
    S: System + Serialize + DeserializeOwned + Default,
    S::Op: Operations,
{
    fn from(system: SystemUnderTest<S>) -> Box<dyn Subject> {
        system.erased().into()
    }
}

impl From<Arc<dyn AnySystem>> for Box<dyn Subject> {
    fn from(system: Arc<dyn AnySystem>) -> Box<dyn Subject> {
        Box::new(SystemSubject(system))
    }
}

/// A system under test as a [`Subject`].
struct SystemSubject(Arc<dyn AnySystem>);

#[deny(clippy::missing_trait_methods)]
impl Subject for SystemSubject {
    fn name(&self) -> &'static str {
        self.0.name()
    }

    fn bugs(&self) -> &'static [Bug] {
        self.0.bugs()
    }

    fn roles(&self) -> Vec<&'static str> {
        self.0.roles().iter().map(|role| role.0).collect()
    }

    fn workload(&self) -> Option<&'static str> {
        Some(self.0.workload())
    }

    fn settings_schema(&self) -> Option<SettingsSchema> {
        self.0.settings_schema()
    }

    fn settings(&self) -> toml::Table {
        self.0.settings()
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        self.0.drawn_settings()
    }

    fn checks(&self) -> Vec<CheckInfo> {
        self.0.checks()
    }

    fn migrations(&self) -> Migrations {
        self.0.migrations()
    }

    fn facts(&self) -> Facts {
        self.0.facts()
    }

    fn real_files(&self) -> Option<&'static dyn RealFiles> {
        None
    }

    fn case(&self, scenario: &Scenario) -> Result<Box<dyn Case>, Problem> {
        let prepared = catch_panic(|| Prepared::of_scenario(&self.0, scenario));
        Ok(Box::new(prepared.unwrap_or_else(|panic| Err(panic.problem(PREPARING)))?))
    }

    fn saved_case(&self, source: &Source) -> Result<Box<dyn Case>, Diagnostics> {
        Ok(self.regression(source)?.case)
    }

    fn regression(&self, source: &Source) -> Result<Regression, Diagnostics> {
        let saved = catch_panic(|| Saved::read(&self.0, source));
        saved
            .unwrap_or_else(|panic| Err(source.diagnose(&panic.problem(PREPARING)).into()))
            .map(Regression::from)
    }
}
