//! A case: a scenario or a saved plan that can run any seed, whatever the types of its system.

use std::sync::Arc;

use stormglass_core::random::Seed;
use stormglass_core::trace::Trace;
use stormglass_kernel::Kernel;
#[cfg(feature = "command")]
use stormglass_logging::Directives;
use stormglass_plan::engine::{Engine as _, Tracing};
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;
use stormglass_subject::Simulation;

use crate::explain::blame::{Blame, Forks};
use crate::explain::incident::{Incident, Messages};
use crate::explain::minimized::Minimized;
use crate::explain::recording::Recording;
use crate::explain::shrink::Options;
use crate::explain::timeline::LastSteps;
use crate::host_names::HostNames;
use crate::prepare::Plans;
use crate::prepare::searching::Searching;
use crate::report::Report;
#[cfg(feature = "command")]
use crate::run::walk::Walk;

/// A scenario that can run any seed, or a saved plan, which ignores the seed.
pub trait Case: Send + Sync {
    /// Runs one seed and judges it.
    ///
    /// # Errors
    /// If no plan can be drawn for this seed.
    fn run(&self, seed: Seed, tracing: Tracing) -> Result<Report, Problem>;

    /// Runs a failure of this case under gentler assumptions, and adds to its report what it needs. By default, it adds nothing.
    #[doc(hidden)]
    fn diagnose(&self, _report: &mut Report) {}

    /// The timeline up to a panic; `None` if the run does not panic or cannot be traced.
    fn last_steps(&self, seed: Seed) -> Option<LastSteps> {
        let _ = seed;
        None
    }

    /// The trace of a run that panics, up to the panic; `None` if the engine cannot keep it.
    fn trace_until_panic(&self, seed: Seed, tracing: Tracing) -> Option<Trace> {
        let _ = (seed, tracing);
        None
    }

    /// The same case, but every report includes the availability of the system and its common figures.
    fn measuring(self: Box<Self>) -> Box<dyn Case>;

    /// The same case, but traced runs include the log lines that these directives select.
    #[cfg(feature = "command")]
    fn logging(&self, directives: &Directives) -> Box<dyn Case>;

    /// The same case on the engine of this name.
    ///
    /// # Errors
    /// If there is no such engine, or it cannot run in this build.
    fn on(&self, engine: &str) -> Result<Box<dyn Case>, Problem>;

    /// The names of the available engines, the default one first.
    fn engines(&self) -> Vec<&'static str> {
        vec![Kernel::NAME]
    }

    /// The engine that runs this case.
    fn engine(&self) -> &'static str {
        Kernel::NAME
    }

    /// A warning for each name in its scenario or plan that is a former one, or has no effect.
    fn warnings(&self) -> &[String] {
        &[]
    }

    /// What its runs so far have shown that is no verdict, such as alerting rules that read a missing series.
    fn remarks(&self) -> Vec<String> {
        Vec::new()
    }

    /// Whether equal seeds give equal runs on this engine.
    fn repeats(&self) -> bool {
        true
    }

    /// Whether its runs are [costly](stormglass_core::system::System::COSTLY). Blame then has few forks.
    fn is_costly(&self) -> bool {
        false
    }

    /// Its plans, as kept failures need them; `None` if it is not the case of a system under test.
    #[doc(hidden)]
    fn plans(&self) -> Option<Plans<'_>> {
        None
    }

    /// The same case with this search; `None` if it can have none.
    #[doc(hidden)]
    fn with_search(&self, _first: Seed, _searching: Searching) -> Option<Box<dyn Case>> {
        None
    }

    /// The same case, which shares its boots and all that it has measured; `None` if it has nothing to share.
    #[doc(hidden)]
    fn shared(&self) -> Option<Box<dyn Case>> {
        None
    }

    /// What the user calls the nodes of a seed.
    #[doc(hidden)]
    fn host_names(&self, _seed: Seed) -> HostNames {
        HostNames::default()
    }

    /// The plan of one seed, formatted for reading.
    ///
    /// # Errors
    /// If no plan can be drawn for this seed.
    fn page(&self, seed: Seed) -> Result<String, Problem>;

    /// The plan of one seed, as a file that can be replayed.
    ///
    /// # Errors
    /// If no plan can be drawn for this seed.
    fn file(&self, seed: Seed) -> Result<String, Problem>;

    /// The plan of one seed, and its simulation before the first event.
    ///
    /// # Errors
    /// If no plan can be drawn for this seed, or the case does not run in the kernel.
    fn start(&self, seed: Seed) -> Result<(Arc<Plan>, Box<dyn Simulation>), Problem>;

    /// The run of one seed, to step through.
    ///
    /// # Errors
    /// If no plan can be drawn for this seed.
    #[cfg(feature = "command")]
    fn walk(&self, seed: Seed) -> Result<Box<dyn Walk>, Problem>;

    /// Runs one seed and records everything that the page of a run shows.
    ///
    /// # Errors
    /// If no plan can be drawn for this seed, or the run has no events.
    fn record(&self, seed: Seed) -> Result<Recording, Problem>;

    /// As [`Case::record`], but only with these messages, and with an overview of the whole run. By default, a case records all messages and has
    /// no overview.
    ///
    /// # Errors
    /// As [`Case::record`], or if the run ends before the messages begin.
    fn record_incident(&self, seed: Seed, _messages: Messages) -> Result<(Recording, Incident), Problem> {
        Ok((self.record(seed)?, Incident::default()))
    }

    /// Minimizes the plan of this seed: the result still violates the check of this name in the same way. `None` if the
    /// run does not violate that check, or has no plan to minimize.
    ///
    /// # Errors
    /// If no plan can be drawn for this seed.
    fn shrink(&self, seed: Seed, check: &str, options: &Options<'_>) -> Result<Option<Minimized>, Problem>;

    /// As [`Case::shrink`]. `save` gets the file of the original plan, and then that of each smaller one. By default, it gets none.
    ///
    /// # Errors
    /// As [`Case::shrink`].
    #[doc(hidden)]
    fn shrink_saving(
        &self,
        seed: Seed,
        check: &str,
        options: &Options<'_>,
        _save: Option<&(dyn Fn(&str) + Sync)>,
    ) -> Result<Option<Minimized>, Problem> {
        self.shrink(seed, check, options)
    }

    /// Finds the event after which the violation of this check was inevitable, and the faults that it needs. `None` if
    /// the run does not violate that check, or has no plan.
    ///
    /// # Errors
    /// If no plan can be drawn for this seed.
    fn blame(&self, seed: Seed, check: &str, forks: &Forks<'_>) -> Result<Option<Blame>, Problem>;
}

/// The case for a sweep that begins with this seed. Each seed then brings its tries of the systematic search, if there are any.
#[must_use]
pub fn searching(case: Box<dyn Case>, first: Seed, searching: Searching) -> Box<dyn Case> {
    case.with_search(first, searching).unwrap_or(case)
}
