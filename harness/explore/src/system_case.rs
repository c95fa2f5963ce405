//! The [`Case`] of a system under test. Each method builds the trial of its seed, and passes it on.

use std::sync::Arc;

use stormglass_core::random::Seed;
use stormglass_core::trace::Trace;
#[cfg(feature = "command")]
use stormglass_logging::Directives;
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;
use stormglass_subject::Simulation;

use crate::case::Case;
use crate::explain::audit::Repeatable as _;
use crate::explain::blame::{Blame, Forks};
use crate::explain::diagnosis;
use crate::explain::incident::{Incident, Messages};
use crate::explain::minimized::{self, Minimized};
use crate::explain::recording::{self, Recording};
use crate::explain::shrink::Options;
use crate::explain::timeline::LastSteps;
use crate::host_names::HostNames;
use crate::prepare::searching::Searching;
use crate::prepare::{PlanSource, Plans, Prepared};
use crate::report::Report;
use crate::run;
#[cfg(feature = "command")]
use crate::run::walk::{Walk, Walker};

impl Case for Prepared {
    fn run(&self, seed: Seed, tracing: Tracing) -> Result<Report, Problem> {
        self.counted_report(seed, tracing)
    }

    fn diagnose(&self, report: &mut Report) {
        if diagnosis::is_due(report)
            && let Ok(trial) = self.counted_trial(report.seed)
        {
            let can_list = matches!(&self.source, PlanSource::Scenario(scenario) if scenario.expect.is_ok());
            self.on_own_thread(|| diagnosis::add(&trial, report, can_list));
        }
    }

    fn last_steps(&self, seed: Seed) -> Option<LastSteps> {
        self.counted_trial(seed).ok()?.last_steps()
    }

    fn trace_until_panic(&self, seed: Seed, tracing: Tracing) -> Option<Trace> {
        run::trace_until_panic(
            &self.counted_trial(seed).ok().filter(|_| self.setup.engine.is_none())?,
            tracing,
        )
    }

    fn measuring(mut self: Box<Self>) -> Box<dyn Case> {
        self.setup.measures = true;
        self
    }

    #[cfg(feature = "command")]
    fn logging(&self, directives: &Directives) -> Box<dyn Case> {
        let mut case = self.clone();
        case.setup.logs = Some(directives.clone());
        Box::new(case)
    }

    fn on(&self, engine: &str) -> Result<Box<dyn Case>, Problem> {
        let mut case = self.clone();
        case.setup.engine = self.setup.subject.engines().choose(Some(engine))?;
        (case.recent, case.settled) = Default::default();
        if case.setup.engine.is_some() {
            case.setup.search = self.setup.search.on_other_engine()?;
        }
        Ok(Box::new(case))
    }

    fn engines(&self) -> Vec<&'static str> {
        self.setup.subject.engines().names()
    }

    fn engine(&self) -> &'static str {
        self.setup.engine_name()
    }

    fn warnings(&self) -> &[String] {
        &self.warnings
    }

    fn repeats(&self) -> bool {
        self.setup.repeats()
    }

    fn host_names(&self, seed: Seed) -> HostNames {
        self.trial(seed).map(|trial| trial.host_names()).unwrap_or_default()
    }

    fn plans(&self) -> Option<Plans<'_>> {
        Some(Plans(self))
    }

    fn with_search(&self, first: Seed, searching: Searching) -> Option<Box<dyn Case>> {
        let mut case = self.clone();
        case.setup.search = self.setup.search.starting_at(first, searching, self.system.facts());
        Some(Box::new(case))
    }

    fn shared(&self) -> Option<Box<dyn Case>> {
        let mut case = self.clone();
        case.setup.measures = false;
        self.is_costly().then(|| Box::new(case) as _)
    }

    fn is_costly(&self) -> bool {
        self.system.facts().is_costly
    }

    fn page(&self, seed: Seed) -> Result<String, Problem> {
        Ok(self.trial(seed)?.page())
    }

    fn file(&self, seed: Seed) -> Result<String, Problem> {
        self.counted_trial(seed).or_else(|_| self.trial(seed))?.file()
    }

    fn start(&self, seed: Seed) -> Result<(Arc<Plan>, Box<dyn Simulation>), Problem> {
        self.setup.needs_kernel("scraped")?;
        self.counted_trial(seed)?.start()
    }

    #[cfg(feature = "command")]
    fn walk(&self, seed: Seed) -> Result<Box<dyn Walk>, Problem> {
        self.setup.needs_kernel("stepped through")?;
        let trial = self.counted_trial(seed)?;
        Ok(Box::new(Walker::new(trial.system, trial.plan)?))
    }

    fn record(&self, seed: Seed) -> Result<Recording, Problem> {
        Ok(self.record_incident(seed, Messages::All)?.0)
    }

    fn record_incident(&self, seed: Seed, messages: Messages) -> Result<(Recording, Incident), Problem> {
        needs_repeats(self, "drawn")?;
        recording::record(self.counted_trial(seed)?, messages)
    }

    fn shrink(&self, seed: Seed, check: &str, options: &Options<'_>) -> Result<Option<Minimized>, Problem> {
        self.shrink_saving(seed, check, options, None)
    }

    fn shrink_saving(
        &self,
        seed: Seed,
        check: &str,
        options: &Options<'_>,
        save: Option<&(dyn Fn(&str) + Sync)>,
    ) -> Result<Option<Minimized>, Problem> {
        needs_repeats(self, "minimized")?;
        minimized::minimize(self.counted_trial(seed)?, check, options, save)
    }

    fn blame(&self, seed: Seed, check: &str, forks: &Forks<'_>) -> Result<Option<Blame>, Problem> {
        if !self.system.can_probe(self.engine()) {
            self.setup.needs_kernel("analyzed for blame")?;
        }
        Ok(minimized::blame(self.counted_trial(seed)?, check, forks))
    }
}

fn needs_repeats(case: &Prepared, what: &str) -> Result<(), Problem> {
    let problem = || {
        Problem::new(
            "engine",
            format!("a run on {} cannot be {what}: it is not deterministic", case.engine()),
        )
    };
    if case.repeats() { Ok(()) } else { Err(problem().help("use another engine, or the default")) }
}
