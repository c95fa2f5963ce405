//! The availability formulas as a system that scenarios can name. A scenario asserts that formula and measurement
//! agree.
//!
//! Its own runs are empty, because the clock of one run overflows after five centuries. Its check [simulates](simulate) the regions with the seed of the
//! run, and compares the measured availability with the formula.

use std::sync::Arc;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use stormglass_availability::model::Structure;
use stormglass_availability::prediction::Prediction;
use stormglass_availability::probability::{Confidence, InvalidInput};
use stormglass_availability::renewal::{Renewal, SimulationResult, Uptime, affordable};
use stormglass_availability::span::Span;
use stormglass_core::bug::Bug;
use stormglass_core::bugs;
use stormglass_core::cluster::Cluster;
use stormglass_core::coverage::Coverage;
use stormglass_core::id::{ClientId, NodeId};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::system::System;
use stormglass_core::time::Duration;
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_plan::configure::configure;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Phases, Scenario};
use stormglass_subject::{AnySystem, CheckInfo, Judgement, SystemUnderTest, WholeRun};

use crate::simulation::{Region, simulate};

/// The name in scenarios.
const NAME: &str = "regions";
/// Why no other engine can run it.
const KERNEL_ONLY: &str = "the availability model sends no messages and simulates centuries: only the kernel can skip the years \
                           between two failures";
/// The name of its only check.
const CHECK: &str = "agrees";
const ABOUT: &str =
    "the measured availability of each region and of the whole is in the interval that the formulas predict";

bugs! {
    /// Wrong formulas that have been published.
    pub enum FormulaBug {
        /// The unavailability instead of the availability.
        Complement {
            name: "complement",
            defect: "the formula returns the unavailability instead of the availability",
            mirrors: "constructed: a probability taken for its complement",
            schedule: "any number of years",
            caught_by: ["agrees"],
        },
        /// The formula for a series, used for redundant regions.
        SeriesForParallel {
            name: "series-for-parallel",
            defect: "the availabilities of redundant regions are multiplied, as if all of them had to be up",
            mirrors: "constructed: the product rule for components in series, applied to components in parallel",
            schedule: "more than one region, not all of which must be up",
            caught_by: ["agrees"],
        },
        /// Failures per operating hour, used as failures per hour.
        RepairForgotten {
            name: "repair-forgotten",
            defect: "the time from one failure to the next does not include the repair",
            mirrors: "constructed: an MTBF that already includes the repair",
            schedule: "a repair time that is not much shorter than the operating time",
            caught_by: ["agrees"],
        },
    }
}

/// The availability formulas as a system. `[params]` describes the regions.
#[derive(Clone, Copy, Debug, Default)]
pub struct AvailabilityModel;

/// The settings in `[params]`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub(crate) struct Settings {
    /// The number of regions. All are alike.
    regions: u16,
    /// The mean operating time of a region between two failures.
    mtbf: String,
    /// The mean time to repair a region.
    mttr: String,
    /// How many regions must be up: `parallel`, `series`, or `2-of-3`.
    structure: String,
    /// How many virtual years a run observes.
    years: u64,
    /// One in this many runs of a correct formula fails by chance.
    false_alarm_one_in: u64,
    #[serde(skip)]
    bug: Option<FormulaBug>,
}

impl Default for Settings {
    fn default() -> Settings {
        let text = str::to_owned;
        Settings {
            regions: 3,
            mtbf: text("720h"),
            mttr: text("1h"),
            structure: text("parallel"),
            years: 1_000,
            false_alarm_one_in: 1_000_000_000,
            bug: None,
        }
    }
}

/// The regions, and the predictions of the formulas.
struct Model {
    regions: Vec<Renewal>,
    structure: Structure,
    observed: Span,
    confidence: Confidence,
    each: Prediction,
    whole: Prediction,
}

impl Settings {
    fn model(&self) -> Result<Model, Problem> {
        let bug = self.bug;
        let at = |name: &'static str| {
            move |why: InvalidInput| Problem::new(format!("params.{name}"), why.to_string())
        };
        let span = |name: &'static str, text: &str| {
            text.parse::<Span>().map_err(|why| Problem::new(format!("params.{name}"), why.to_string()))
        };
        let (mtbf, mttr) = (span("mtbf", &self.mtbf)?, span("mttr", &self.mttr)?);
        let region = Renewal::new(mtbf, mttr).map_err(at("mtbf"))?;
        let count = usize::from(self.regions);
        let structure = Structure::read(&self.structure, count).map_err(at("structure"))?;
        if self.false_alarm_one_in < 2 {
            let why = "every run would fail by chance";
            return Err(Problem::new("params.false-alarm-one-in", why).expected("at least 2"));
        }
        let confidence = Confidence::new(1.0 - 1.0 / self.false_alarm_one_in as f64)
            .map_err(at("false-alarm-one-in"))?
            .shared_by(count + 1);
        let believed = match bug {
            Some(FormulaBug::RepairForgotten) => {
                Renewal::new(mtbf.saturating_sub(mttr), mttr).map_err(at("mtbf"))?
            }
            _ => region,
        };
        let needed = match bug {
            Some(FormulaBug::SeriesForParallel) => Structure::Series,
            _ => structure,
        };
        let of = |count, structure| Prediction::new(count, believed, structure).map_err(at("regions"));
        let mut whole = of(count, needed)?;
        if bug == Some(FormulaBug::Complement) {
            whole.availability = whole.availability.complement();
        }
        let observed = Span::from_years(self.years);
        Ok(Model {
            regions: vec![region; count],
            structure,
            observed,
            confidence,
            each: of(1, Structure::Series)?,
            whole,
        })
    }
}

impl Model {
    /// Compares the measured availability with the predicted interval.
    fn judge(&self, seen: &SimulationResult) -> Result<Verdict, InvalidInput> {
        let mut evidence = Vec::new();
        let regions =
            (1..).zip(&seen.regions).map(|(index, seen)| (format!("region {index}"), seen, &self.each));
        let all: Vec<(String, &Uptime, &Prediction)> =
            regions.chain([("the whole".to_owned(), &seen.whole, &self.whole)]).collect();
        for (name, seen, prediction) in all {
            let must = prediction.measured(self.observed, self.confidence)?;
            let measured = seen.availability();
            if !must.contains(measured) {
                evidence.push(format!(
                    "{name}: measured {measured} with {} failures; predicted {}, so it must lie in {} – {}",
                    seen.failures, prediction.availability, must.low, must.high
                ));
            }
        }
        if evidence.is_empty() {
            return Ok(Verdict::Ok);
        }
        let summary = "the measured availability contradicts the formula";
        Ok(Violation { evidence, ..Violation::new(CHECK, summary) }.into())
    }
}

fn invalid_params(why: &InvalidInput) -> Problem {
    Problem::new("params", why.to_string())
}

impl System for Settings {
    const NAME: &'static str = NAME;
    type Node = Region;
    type Client = Region;
    type Message = ();
    type Timer = ();
    type Event = ();
    type Op = KvOp;
    type Ret = KvRet;

    fn node(&self, _id: NodeId, _cluster: &Cluster) -> Region {
        Region
    }

    fn client(&self, _id: ClientId, _cluster: &Cluster) -> Region {
        Region
    }

    fn bugs() -> &'static [Bug] {
        FormulaBug::TABLE
    }

    fn plant(&mut self, bug: &str) -> bool {
        self.bug = FormulaBug::named(bug);
        self.bug.is_some()
    }
}

impl From<AvailabilityModel> for AnySystem {
    fn from(_: AvailabilityModel) -> AnySystem {
        let tested =
            SystemUnderTest::<Settings>::unjudged().without_vacuity().partly_judged_by(CHECK, ABOUT, agrees);
        let mut system = tested.described_by::<Settings>().erased();
        system.checks = Arc::new(|| vec![CheckInfo { name: CHECK, about: ABOUT }]);
        (system.workload, system.fit_scenario, system.engines.why_no_other) =
            (None, fit_scenario, Some(KERNEL_ONLY));
        system
    }
}

fn agrees(run: &WholeRun<'_, Settings>) -> Judgement {
    let mut failures = 0;
    let judge = |model: Model| {
        let seen = simulate(&model.regions, model.structure, run.plan.seed, model.observed)
            .map_err(|why| invalid_params(&why))?;
        failures = seen.regions.iter().map(|region| region.failures).sum();
        model.judge(&seen).map_err(|why| invalid_params(&why))
    };
    let verdict = run
        .system
        .model()
        .and_then(judge)
        .unwrap_or_else(|problem| Verdict::unknown(CHECK, problem.to_string()));
    Judgement::new(verdict, Coverage::new("failures of regions", failures, 0))
}

fn fit_scenario(scenario: &mut Scenario) -> Result<(), Problem> {
    let model = configure::<Settings>(&scenario.params, scenario.bug.as_deref())?.model()?;
    let unused = [
        ("workload", scenario.workload.is_some()),
        ("nemesis", scenario.nemesis.is_some()),
        ("fault", !scenario.faults.is_empty()),
        ("modes", !scenario.modes.is_empty()),
        ("change", !scenario.changes.steps.is_empty()),
        ("versions", !scenario.changes.versions.is_empty()),
        ("topology", scenario.topology.is_some()),
        ("alerts", scenario.alerts.is_some()),
        ("availability", scenario.availability.is_some()),
    ];
    if let Some((path, _)) = unused.into_iter().find(|&(_, said)| said) {
        let why = "regions have no clients, and no faults except the failures that [params] describes";
        return Err(Problem::new(path, why).help("remove it"));
    }
    // Reject a time that is too long to simulate or too short to measure before anything runs.
    model.each.measured(model.observed, model.confidence).map_err(|why| invalid_params(&why))?;
    affordable(&model.regions, model.observed).map_err(|why| invalid_params(&why))?;
    let none = Duration::ZERO;
    scenario.phases =
        Phases { warm_up: none, chaos: none, idle: none, settle: none, finish: Duration::from_millis(1) };
    scenario.checks.get_or_insert_with(|| vec![CHECK.to_owned()]);
    Ok(())
}
