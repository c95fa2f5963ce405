//! Turns scenarios and saved plans into cases. A panic of the system's code becomes an error.

use std::sync::Arc;
use stormglass_files::{Diagnostics, Source};
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;

use crate::known_entry::Target;
use crate::prepare::subject::Adapted;
use crate::prepare::survey::Surveyed;
use crate::prepare::{Case, Saved, Subject};
use crate::run::panics::catch_panic;

/// When a panic happened that belongs to no run.
const PREPARING: &str = "before the first run";

impl Subject {
    /// Prepares a scenario of this system for any number of seeds.
    ///
    /// # Errors
    /// If the scenario uses something that the system does not have.
    pub fn case(&self, scenario: &Scenario) -> Result<Case, Problem> {
        let prepare = |subject: &Subject, scenario: &Scenario| {
            catch_panic(|| Case::of_scenario(subject, scenario))
                .unwrap_or_else(|panic| Err(panic.problem(PREPARING)))
        };
        let is_compose =
            Target::of(&scenario.name, &scenario.system, &scenario.params) == Target::ComposeFile;
        let Some(Adapted { subject, scenario, survey, notes, warnings }) =
            self.programs.adapt(scenario).transpose()?
        else {
            return prepare(self, scenario);
        };
        let mut case = prepare(&subject, &scenario)?;
        case.surveyed = survey.map(|it| Surveyed::new(it).into());
        case.warnings.extend(warnings);
        let written = Arc::make_mut(&mut case.setup.written);
        written.notes.extend(notes);
        written.is_compose = is_compose;
        Ok(case)
    }

    /// Prepares one saved plan of this system.
    ///
    /// # Errors
    /// If the text is not a valid plan of this system.
    pub fn saved(&self, source: &Source) -> Result<Saved, Diagnostics> {
        let subject = self.programs.subject_of_plan(source);
        let saved = catch_panic(|| Saved::read(subject.as_ref().unwrap_or(self), source));
        saved.unwrap_or_else(|panic| Err(source.diagnose(&panic.problem(PREPARING)).into()))
    }
}
