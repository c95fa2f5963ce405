//! The [`Case`] of a system under test: the system with its settings, and the scenario or saved plan to run.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use stormglass_core::history::History;
use stormglass_core::random::Seed;
use stormglass_core::time::Time;
use stormglass_core::trace::{Logs, Trace};
use stormglass_core::verdict::Verdict;
use stormglass_files::programs;
use stormglass_kernel::Kernel;
use stormglass_logging::{Directives, Listener};
use stormglass_plan::engine::{Effect, Engine, Tracing};
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::Plan;
use stormglass_plan::probe::Probe;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::trigger::{Trigger, without_reserved};
use stormglass_subject::{AnySystem, ConfiguredSystem, EngineInfo, FinishedRun, Simulation};

use crate::blame::{Blame, Forks};
use crate::case::Case;
use crate::figures;
use crate::incident::{Incident, Messages};
use crate::judging::JudgedRun;
use crate::minimized::Minimized;
use crate::panics::catch_panic;
use crate::recording::Recording;
use crate::report::Report;
use crate::shrink::Options;
use crate::timeline::{self, LastSteps, TracedRun};
use crate::walk::{Walk, Walker};
use crate::{fresh_thread, modes, watchdog, written_faults};

/// Where the plan of a seed comes from.
#[derive(Clone)]
pub(crate) enum PlanSource {
    /// Drawn from this scenario for each seed.
    Scenario(Arc<Scenario>),
    /// Always this plan, whatever the seed.
    Plan(Arc<Plan>),
}

#[derive(Clone)]
pub(crate) struct PreparedCase {
    pub(crate) subject: Arc<dyn AnySystem>,
    pub(crate) system: Arc<dyn ConfiguredSystem>,
    /// The same system without its planted bug, if it has one.
    pub(crate) correct_version: Option<Arc<dyn ConfiguredSystem>>,
    /// Whether to measure availability even if the scenario asserts nothing about it.
    pub(crate) measures: bool,
    /// Which log lines traced runs include.
    pub(crate) logs: Option<Directives>,
    /// The names of the enabled checks; all checks if `None`.
    pub(crate) checks: Option<Vec<String>>,
    pub(crate) source: PlanSource,
    /// Whether all faults are written, and none is drawn.
    pub(crate) is_drill: bool,
    /// The engine, if it is not the kernel.
    pub(crate) engine: Option<EngineInfo>,
    /// What migrations changed in the scenario or plan.
    pub(crate) warnings: Vec<String>,
}

/// A history without the types of its system: it has the kinds of operations, and no results.
pub(crate) type Outline = History<&'static str, ()>;

impl PreparedCase {
    pub(crate) fn plan_of(&self, seed: Seed) -> Result<Arc<Plan>, Problem> {
        match &self.source {
            PlanSource::Scenario(scenario) => {
                let (scenario, modes) = scenario.with_drawn_modes(seed, self.system.is_costly());
                let in_modes = |problem| modes::in_modes(problem, &modes, seed);
                let system = match &scenario {
                    Cow::Borrowed(_) => self.system.clone(),
                    Cow::Owned(scenario) => {
                        self.subject.configure(&scenario.params, scenario.bug.as_deref()).map_err(in_modes)?
                    }
                };
                let mut plan = system.draw(&scenario, seed)?;
                system.check_cluster(&plan).map_err(in_modes)?;
                self.turn_off_absent_points(&mut plan)?;
                if !self.subject.engines().kernel {
                    for index in 0..plan.faults.len() {
                        plan.set_trigger(plan.faults[index].id, None);
                    }
                }
                Ok(Arc::new(plan))
            }
            PlanSource::Plan(plan) => Ok(plan.clone()),
        }
    }

    /// Turns off the `buggify` points that the system no longer lists with the settings that this seed has drawn.
    fn turn_off_absent_points(&self, plan: &mut Plan) -> Result<(), Problem> {
        let drawn = plan.buggify();
        if !drawn.is_empty() {
            let listed = self.subject.configure(&plan.params, plan.bug.as_deref())?.buggify_points();
            for point in drawn.keys().filter(|point| !listed.contains(&&point[..])) {
                plan.set_buggify(point, None);
            }
        }
        Ok(())
    }

    /// The plan of a seed, and this case with the settings of that plan: each seed may draw its own settings.
    fn with_drawn_settings(&self, seed: Seed) -> Result<(Cow<'_, PreparedCase>, Arc<Plan>), Problem> {
        let plan = self.plan_of(seed)?;
        let mine = match &self.source {
            PlanSource::Scenario(scenario) => &scenario.params,
            PlanSource::Plan(plan) => &plan.params,
        };
        if plan.settings() == without_reserved(mine) {
            return Ok((Cow::Borrowed(self), plan));
        }
        let system = self.subject.configure(&plan.params, plan.bug.as_deref())?;
        let correct_version =
            self.correct_version.as_ref().map(|_| self.subject.configure(&plan.params, None)).transpose()?;
        let source = PlanSource::Plan(plan.clone());
        Ok((Cow::Owned(PreparedCase { system, correct_version, source, ..self.clone() }), plan))
    }

    /// Returns an error if the plan has a fault that the engine cannot inject.
    fn reject_unsupported(&self, plan: &Plan) -> Result<(), Problem> {
        if !stormglass_plan::change::Changes::of(&plan.params).steps.is_empty() {
            self.needs_kernel("changed by an operator")?;
        }
        for (index, fault) in plan.faults.iter().enumerate() {
            // Other engines show the steps of state machines to the world, but not what applications send.
            let is_unseen =
                |trigger: Trigger| trigger.operation().is_some() || !self.subject.engines().kernel;
            if self.engine.is_some() && plan.trigger(fault.id).is_some_and(is_unseen) {
                let what = format!(
                    "a fault cannot wait for this event on {}, only in the kernel",
                    self.engine_name()
                );
                return Err(Problem::new(format!("faults[{index}].after"), what)
                    .help("remove `after`, or the engine"));
            }
            let kind = fault.inject.kind();
            let lacks = self.engine.as_ref().map_or_else(|| Kernel.lacks(kind), |engine| engine.lacks(kind));
            if let Some(why) = lacks {
                let what =
                    format!("{} cannot be injected on {}: {why}", fault.inject.name(), self.engine_name());
                let path = match (&self.source, fault.timed()) {
                    (PlanSource::Scenario(_), Some(timed)) => format!("fault[{timed}].inject"),
                    (PlanSource::Scenario(_), None) => "nemesis".to_owned(),
                    (PlanSource::Plan(_), _) => format!("faults[{index}].inject"),
                };
                return Err(Problem::new(path, what));
            }
        }
        Ok(())
    }

    /// Returns an error if the engine is not the kernel: only the kernel can pause, copy and inspect a run.
    fn needs_kernel(&self, what: &str) -> Result<(), Problem> {
        match &self.engine {
            None => Ok(()),
            Some(engine) => {
                let what = format!("a run on {} cannot be {what}, only a run in the kernel can", engine.name);
                let problem = Problem::new("engine", what);
                Err(match self.subject.engines().kernel {
                    true => problem.help("remove the engine"),
                    false => problem.help(format!(
                        "{} opens its own sockets, so the kernel cannot run it",
                        self.subject.name()
                    )),
                })
            }
        }
    }

    fn engine_name(&self) -> &'static str {
        self.engine.as_ref().map_or(Kernel::NAME, |engine| engine.name)
    }

    /// Runs a plan and judges it.
    pub(crate) fn run_and_judge(&self, plan: &Arc<Plan>, tracing: Tracing) -> JudgedRun {
        self.run_probed(plan, tracing, Probe::default())
    }

    /// The same with a probe, which is only for other engines than the kernel.
    pub(crate) fn run_probed(&self, plan: &Arc<Plan>, tracing: Tracing, probe: Probe) -> JudgedRun {
        let watch = || watchdog::watch(&self.system, plan, self.engine_name());
        let run = match &self.engine {
            Some(engine) => {
                let _watched = watch();
                self.system.run_probed_on(engine.name, plan, tracing, probe)
            }
            None => self.with_logs(tracing, |logs| {
                fresh_thread::finish(&*self.system, || {
                    let _watched = watch();
                    let mut simulation = self.system.start(plan, tracing);
                    logs.into_iter().for_each(|logs| simulation.record_logs(logs));
                    simulation.finish()
                })
            }),
        };
        self.judge_run(plan, run)
    }

    /// Calls `run` with the source of the log lines that this case selects, if it selects any and the run is traced.
    pub(crate) fn with_logs<T>(&self, tracing: Tracing, run: impl FnOnce(Option<Arc<dyn Logs>>) -> T) -> T {
        match self.logs.as_ref().filter(|_| tracing != Tracing::Off).map(Listener::new) {
            Some(listener) => listener.capture(|| run(Some(listener.logs()))),
            None => run(None),
        }
    }
}

impl Case for PreparedCase {
    fn run(&self, seed: Seed, tracing: Tracing) -> Result<Report, Problem> {
        let (case, plan) = self.with_drawn_settings(seed)?;
        self.reject_unsupported(&plan)?;
        let JudgedRun { mut run, outline, verdicts, measures, expected_loss } =
            case.run_and_judge(&plan, tracing);
        let effects = effects(&plan, &run, &outline);
        let verdict = verdicts.iter().cloned().fold(Verdict::Ok, Verdict::and);
        let timeline = match (&run.trace, verdict.violation()) {
            (Some(trace), Some(violation)) => {
                let (history, injected_faults) = (&*run.history, &run.injected_faults[..]);
                timeline::of_system(
                    &*self.subject,
                    violation,
                    &TracedRun { plan: &plan, history, outline: &outline, injected_faults, trace },
                )
            }
            _ => Vec::new(),
        };
        for record in run.trace.iter_mut().flat_map(|trace| &mut trace.records) {
            timeline::output_as_log(&*self.subject, record);
        }
        run.figures.extend(stormglass_plan::outages::Outages::figure(&plan));
        written_faults::count_targets(&plan, &run.injected_faults, &mut run.figures);
        if let PlanSource::Scenario(scenario) = &self.source {
            run.figures.extend(modes::figures(scenario, seed, self.system.is_costly()));
        }
        let (operations, measures) = (outline.operations(), measures.filter(|_| self.measures));
        Ok(Report {
            seed: plan.seed,
            digest: run.digest,
            stats: run.stats,
            invoked: operations.len(),
            succeeded: operations.iter().filter(|operation| operation.outcome.ok().is_some()).count(),
            effects,
            common_figures: measures.as_ref().map_or(Vec::new(), |measures| {
                figures::common(&plan, &outline, measures.as_ref().ok(), self.subject.finds_losses())
            }),
            alerts_checked: false,
            availability: measures.map(|measures| Box::new(measures.map(|it| it.measured().clone()))),
            expected_loss,
            faults: run.injected_faults.iter().filter(|injected| !injected.on.is_empty()).count(),
            verdict,
            verdicts,
            timeline,
            trace: run.trace,
            figures: run.figures,
        })
    }

    fn last_steps(&self, seed: Seed) -> Option<LastSteps> {
        let (case, plan) = self.with_drawn_settings(seed).ok().filter(|_| self.engine.is_none())?;
        timeline::last_steps(&*case.system, &plan, || {})
    }

    fn trace_until_panic(&self, seed: Seed, tracing: Tracing) -> Option<Trace> {
        let (case, plan) = self.with_drawn_settings(seed).ok().filter(|_| self.engine.is_none())?;
        let trace = |logs: Option<Arc<dyn Logs>>| {
            let mut simulation = fresh_thread::start(&case.system, &plan, tracing);
            logs.into_iter().for_each(|logs| simulation.record_logs(logs));
            drop(catch_panic(|| simulation.run_until(Time::MAX)));
            Trace { records: simulation.take_records() }
        };
        catch_panic(|| case.with_logs(tracing, trace)).ok()
    }

    fn measuring(mut self: Box<Self>) -> Box<dyn Case> {
        self.measures = true;
        self
    }

    fn logging(&self, directives: &Directives) -> Box<dyn Case> {
        Box::new(PreparedCase { logs: Some(directives.clone()), ..self.clone() })
    }

    fn on(&self, engine: &str) -> Result<Box<dyn Case>, Problem> {
        let engine = self.subject.engines().choose(Some(engine))?;
        Ok(Box::new(PreparedCase { engine, ..self.clone() }))
    }

    fn engines(&self) -> Vec<&'static str> {
        self.subject.engines().names()
    }

    fn engine(&self) -> &'static str {
        self.engine_name()
    }

    fn warnings(&self) -> &[String] {
        &self.warnings
    }

    fn repeats(&self) -> bool {
        self.engine.as_ref().is_none_or(|engine| engine.repeats)
    }

    fn is_costly(&self) -> bool {
        self.system.is_costly()
    }

    fn page(&self, seed: Seed) -> Result<String, Problem> {
        let mut plan = self.plan_of(seed)?;
        if plan.system == programs::SYSTEM {
            Arc::make_mut(&mut plan).params = programs::outline(&plan.params);
        }
        let PlanSource::Scenario(scenario) = &self.source else { return Ok(plan.page().to_string()) };
        Ok(modes::add_to_page(plan.page().to_string(), scenario, seed, self.system.is_costly()))
    }

    fn file(&self, seed: Seed) -> Result<String, Problem> {
        let mut plan = Arc::unwrap_or_clone(self.plan_of(seed)?);
        self.subject.record_inputs(&mut plan)?;
        stormglass_files::to_toml(&plan).map_err(|unsavable| Problem::new("", unsavable.to_string()))
    }

    fn start(&self, seed: Seed) -> Result<(Arc<Plan>, Box<dyn Simulation>), Problem> {
        self.needs_kernel("scraped")?;
        let (case, plan) = self.with_drawn_settings(seed)?;
        self.reject_unsupported(&plan)?;
        Ok((plan.clone(), fresh_thread::start(&case.system, &plan, Tracing::Off)))
    }

    fn walk(&self, seed: Seed) -> Result<Box<dyn Walk>, Problem> {
        self.needs_kernel("stepped through")?;
        let (case, plan) = self.with_drawn_settings(seed)?;
        self.reject_unsupported(&plan)?;
        Ok(Box::new(Walker::new(case.system.clone(), plan)?))
    }

    fn record(&self, seed: Seed) -> Result<Recording, Problem> {
        Ok(self.record_incident(seed, Messages::All)?.0)
    }

    fn record_incident(&self, seed: Seed, messages: Messages) -> Result<(Recording, Incident), Problem> {
        if !self.repeats() {
            let problem = format!("a run on {} cannot be drawn: it is not deterministic", self.engine_name());
            return Err(Problem::new("engine", problem).help("use another engine, or the default"));
        }
        let (case, plan) = self.with_drawn_settings(seed)?;
        self.reject_unsupported(&plan)?;
        case.recorded(&plan, messages)
    }

    fn shrink(&self, seed: Seed, check: &str, options: &Options<'_>) -> Result<Option<Minimized>, Problem> {
        if !self.repeats() {
            let problem =
                format!("a run on {} cannot be minimized: it is not deterministic", self.engine_name());
            return Err(Problem::new("engine", problem).help("use another engine, or the default"));
        }
        let (case, plan) = self.with_drawn_settings(seed)?;
        self.reject_unsupported(&plan)?;
        fresh_thread::search(options, |options| case.minimized(&plan, check, options))
    }

    fn blame(&self, seed: Seed, check: &str, forks: &Forks<'_>) -> Result<Option<Blame>, Problem> {
        if !self.system.can_probe(self.engine_name()) {
            self.needs_kernel("analyzed for blame")?;
        }
        let (case, plan) = self.with_drawn_settings(seed)?;
        self.reject_unsupported(&plan)?;
        Ok(fresh_thread::run(&*case.system, || case.blamed(&plan, check, forks)))
    }
}

/// The total effect of each kind of fault, with the number of operations that were in progress during these faults.
fn effects(plan: &Plan, run: &FinishedRun, outline: &Outline) -> BTreeMap<Kind, (u64, Effect)> {
    let mut effects: BTreeMap<Kind, (u64, Effect)> = BTreeMap::new();
    let operations = outline.operations();
    let invoked: Vec<Time> = operations.iter().map(|operation| operation.invoked.at).collect();
    let mut completed: Vec<Time> =
        operations.iter().filter_map(|operation| Some(operation.completed?.at)).collect();
    completed.sort_unstable();
    for injected in &run.injected_faults {
        let kind = plan.faults[injected.fault].inject.kind();
        let until = injected.until.unwrap_or(run.stats.ended);
        // Operations that were invoked before the fault ended, minus those that completed before it began.
        let begun = invoked.partition_point(|&at| at <= until);
        let overlapped = begun - completed.partition_point(|&at| at < injected.at);
        let (count, sum) = effects.entry(kind).or_default();
        *count += 1;
        *sum += Effect { overlapped: overlapped as u64, ..injected.effect };
    }
    effects
}
