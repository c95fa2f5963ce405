//! The availability formulas as a system that scenarios can name. A scenario asserts that formula and measurement
//! agree.
//!
//! A run simulates regions that fail and recover in the kernel for many virtual years ([`simulate`]), and compares the
//! measured availability with the formula. There are no clients, no messages and no other faults.

use std::sync::Arc;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use stormglass_availability::model::Structure;
use stormglass_availability::prediction::Prediction;
use stormglass_availability::probability::{Confidence, InvalidInput};
use stormglass_availability::renewal::{Renewal, SimulationResult, Uptime};
use stormglass_availability::span::Span;
use stormglass_core::bug::Bug;
use stormglass_core::bugs;
use stormglass_core::random::{Seed, mix};
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_files::{Diagnostics, Source};
use stormglass_kernel::Kernel;
use stormglass_logging::Directives;
use stormglass_plan::configure::{SettingsSchema, settings};
use stormglass_plan::engine::{Digest, Engine as _, Stats, Tracing};
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Expect, Scenario};
use stormglass_subject::CheckInfo;
use stormglass_subject::Simulation;
use stormglass_subject::engines::unknown_engine;

use crate::case::Case;
use crate::explain::blame::{Blame, Forks};
use crate::explain::minimized::Minimized;
use crate::explain::recording::Recording;
use crate::explain::shrink::Options;
use crate::report::Report;
use crate::run::walk::Walk;
use crate::subject::{Regression, Subject};
use stormglass_regions::simulate;

/// The name in scenarios.
const NAME: &str = "regions";
/// Why no other engine can run it.
const KERNEL_ONLY: &str = "the availability model sends no messages and simulates centuries: only the kernel can skip the years \
                           between two failures";
/// The name of its only check.
const CHECK: &str = "agrees";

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
struct Settings {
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
        }
    }
}

/// The regions, and the predictions of the formulas.
#[derive(Clone)]
struct Model {
    regions: Vec<Renewal>,
    structure: Structure,
    observed: Span,
    confidence: Confidence,
    each: Prediction,
    whole: Prediction,
}

impl Settings {
    fn model(&self, bug: Option<FormulaBug>) -> Result<Model, Problem> {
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

impl From<AvailabilityModel> for Box<dyn Subject> {
    fn from(model: AvailabilityModel) -> Box<dyn Subject> {
        Box::new(model)
    }
}

impl Subject for AvailabilityModel {
    fn name(&self) -> &'static str {
        NAME
    }

    fn bugs(&self) -> &'static [Bug] {
        FormulaBug::TABLE
    }

    fn workload(&self) -> Option<&'static str> {
        None
    }

    fn settings_schema(&self) -> Option<SettingsSchema> {
        Some(SettingsSchema::of::<Settings>())
    }

    fn settings(&self) -> toml::Table {
        toml::Table::try_from(Settings::default()).expect("settings are a table")
    }

    fn checks(&self) -> Vec<CheckInfo> {
        let about = "the measured availability of each region and of the whole is in the interval that the formulas predict";
        vec![CheckInfo { name: CHECK, about }]
    }

    fn case(&self, scenario: &Scenario) -> Result<Box<dyn Case>, Problem> {
        let settings: Settings = settings("params", &scenario.params)?;
        let bug = match scenario.bug.as_deref() {
            None => None,
            Some(name) => Some(FormulaBug::named(name).ok_or_else(|| {
                let names: Vec<&str> = FormulaBug::TABLE.iter().map(|bug| bug.name).collect();
                Problem::unknown("bug", "bug of regions", name, &names)
            })?),
        };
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
        if let Expect::ViolatedBy(names) = &scenario.expect
            && let Some(index) = names.iter().position(|name| name != CHECK)
        {
            return Err(Problem::unknown(
                format!("expect.violated-by[{index}]"),
                "check",
                &names[index],
                &[CHECK],
            ));
        }
        if let Some(engine) = scenario.engine.as_deref().filter(|engine| *engine != Kernel::NAME) {
            return Err(kernel_only(engine));
        }
        let model = settings.model(bug)?;
        // Reject a time that is too long to simulate or too short to measure before anything runs.
        model.each.measured(model.observed, model.confidence).map_err(|why| invalid_params(&why))?;
        Ok(Box::new(model))
    }

    fn saved_case(&self, source: &Source) -> Result<Box<dyn Case>, Diagnostics> {
        Err(source.diagnose(&no_plan()).into())
    }

    fn regression(&self, source: &Source) -> Result<Regression, Diagnostics> {
        Err(source.diagnose(&no_plan()).into())
    }
}

fn no_plan() -> Problem {
    Problem::new(
        "",
        "the model of regions has no plan to save: the scenario and the seed are enough to repeat a run",
    )
}

fn kernel_only(engine: &str) -> Problem {
    unknown_engine(engine, NAME, &[Kernel::NAME]).help(KERNEL_ONLY)
}

fn invalid_params(why: &InvalidInput) -> Problem {
    Problem::new("params", why.to_string())
}

fn no_events(to: &str) -> Problem {
    Problem::new("", format!("the model of regions has no events to {to}"))
}

impl Case for Model {
    fn run(&self, seed: Seed, _tracing: Tracing) -> Result<Report, Problem> {
        let seen = simulate(&self.regions, self.structure, seed, self.observed)
            .map_err(|why| invalid_params(&why))?;
        let verdict = self.judge(&seen).map_err(|why| invalid_params(&why))?;
        let failures: u64 = seen.regions.iter().map(|region| region.failures).sum();
        let all = seen.regions.iter().chain([&seen.whole]);
        let digest = all.fold(seed.0, |digest, seen| {
            let nanos = seen.down.as_nanos();
            mix(mix(digest, nanos as u64), (nanos >> 64) as u64 ^ seen.failures)
        });
        Ok(Report {
            digest: Digest(digest),
            stats: Stats { events: failures * 2, crashes: failures, ..Stats::default() },

            faults: usize::try_from(failures).expect("the number of simulated failures fits into memory"),
            ..Report::of_verdict(seed, verdict)
        })
    }

    fn measuring(self: Box<Self>) -> Box<dyn Case> {
        self
    }

    fn logging(&self, _directives: &Directives) -> Box<dyn Case> {
        // Nothing in these runs writes logs.
        Box::new(self.clone())
    }

    fn on(&self, engine: &str) -> Result<Box<dyn Case>, Problem> {
        if engine == Kernel::NAME { Ok(Box::new(self.clone())) } else { Err(kernel_only(engine)) }
    }

    fn page(&self, seed: Seed) -> Result<String, Problem> {
        Ok(format!(
            "{} regions, MTBF {}, MTTR {}: {}\nseed {seed}, {} observed\npredicted: each {}, the whole {}",
            self.regions.len(),
            self.regions[0].mtbf(),
            self.regions[0].mttr(),
            self.structure,
            self.observed,
            self.each.availability,
            self.whole.availability
        ))
    }

    fn file(&self, _seed: Seed) -> Result<String, Problem> {
        Err(no_plan())
    }

    fn start(&self, _seed: Seed) -> Result<(Arc<Plan>, Box<dyn Simulation>), Problem> {
        Err(no_events("scrape"))
    }

    fn walk(&self, _seed: Seed) -> Result<Box<dyn Walk>, Problem> {
        Err(no_events("step through"))
    }

    fn record(&self, _seed: Seed) -> Result<Recording, Problem> {
        Err(no_events("record"))
    }

    fn shrink(
        &self,
        _seed: Seed,
        _check: &str,
        _options: &Options<'_>,
    ) -> Result<Option<Minimized>, Problem> {
        // There is no plan to minimize.
        Ok(None)
    }

    fn blame(&self, _seed: Seed, _check: &str, _forks: &Forks<'_>) -> Result<Option<Blame>, Problem> {
        Ok(None)
    }
}
