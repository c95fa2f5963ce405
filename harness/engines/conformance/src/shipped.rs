//! Runs all shipped scenarios on the other engines: correct systems must pass, and planted bugs should be found.

use std::fmt;
use std::num::NonZero;
use std::ops::ControlFlow;
use std::path::Path;
use std::thread;

use stormglass_cli::Library;
use stormglass_core::random::Seed;
use stormglass_core::verdict::Verdict;
use stormglass_explore::{Case, Report, Sweep, audited};
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Expect, Scenario};
use stormglass_report::{Outcome, Tally};

use crate::engines::{EngineId, registry};
use crate::suite::run_parallel;

/// This system is a model without nodes.
const AVAILABILITY_MODEL: &str = "regions";

/// How many seeds to run.
#[derive(Clone, Copy, Debug)]
pub struct SeedLimits {
    /// The number of seeds for a correct system.
    pub seeds: u64,
    /// The maximum number of seeds for a planted bug.
    pub limit: u64,
}

/// The result of a scenario on an engine.
#[derive(Clone, Debug)]
pub enum ScenarioResult {
    /// All seeds passed; contains their number.
    Passed(u64),
    /// The first seed that finds the planted bug, and the check that reports it. The correct version passes all seeds up to it.
    Found(u64, String),
    /// No seed below this limit finds the planted bug.
    NotFound(u64),
    /// A correct system failed with this seed.
    FalseAlarm(u64, Verdict),
    /// The engine rejected the scenario for this reason.
    Refused(String),
}

/// All shipped scenarios, except those that take a correct system beyond what it promises. Changes need the kernel, and so do runs of hours.
///
/// # Panics
/// If one cannot be read. They are part of this project.
#[must_use]
pub fn scenarios() -> Vec<Scenario> {
    let library = Library::in_folder(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../scenarios"));
    let library = library.skipping_programs();
    let registry = registry();
    let names = library.names().unwrap_or_else(|mistake| panic!("{mistake}"));
    let read = |name: String| library.load(&name, &registry).unwrap_or_else(|mistake| panic!("{mistake}"));
    let scenarios = names.into_iter().map(|name| read(name).scenario);
    let fits = |scenario: &Scenario| {
        scenario.changes.steps.is_empty() && scenario.phases.chaos.as_millis() < 3_600_000
    };
    scenarios.filter(fits).filter(|scenario| scenario.expect.is_ok() || scenario.bug.is_some()).collect()
}

/// Runs a scenario on an engine with a virtual clock.
///
/// # Errors
/// If no plan can be drawn for a seed.
pub fn run_virtual(
    scenario: &Scenario,
    engine: EngineId,
    limits: SeedLimits,
) -> Result<ScenarioResult, Problem> {
    let case = match case(scenario, engine) {
        Ok(case) => case,
        Err(problem) => return Ok(refused(&problem)),
    };
    if scenario.expect.is_ok() {
        return Ok(
            check_seeds(scenario, &case, limits.seeds)?.map_or_else(false_alarm, ScenarioResult::Passed)
        );
    }
    let tally = sweep(scenario, &case, limits.limit)?;
    let (Outcome::Found, Some(found)) = (tally.outcome(scenario), &tally.found) else {
        return Ok(ScenarioResult::NotFound(limits.limit));
    };
    let correct_version = correct(scenario);
    Ok(match check_seeds(&correct_version, &self::case(&correct_version, engine)?, found.seed.0 + 1)? {
        Ok(_) => ScenarioResult::Found(found.seed.0, found.verdict.check().to_owned()),
        Err(report) => false_alarm(report),
    })
}

/// Runs seeds of each scenario in real time, many in parallel. Planted bugs are removed first.
#[must_use]
pub fn run_real_time(scenarios: &[Scenario], seeds: u64) -> Vec<ScenarioResult> {
    let runs: Vec<(usize, u64)> =
        (0..scenarios.len()).flat_map(|index| (0..seeds).map(move |seed| (index, seed))).collect();
    let results = run_parallel(&runs, |&(index, seed)| {
        let run =
            case(&correct(&scenarios[index]), EngineId::Tokio).and_then(|case| audited(&case, Seed(seed)));
        match run {
            Ok(report) if report.verdict.is_ok() => ScenarioResult::Passed(1),
            Ok(report) => false_alarm(report),
            Err(problem) => refused(&problem),
        }
    });
    let one = |results: &[ScenarioResult]| {
        results.iter().cloned().reduce(ScenarioResult::and).unwrap_or(ScenarioResult::Passed(0))
    };
    results.chunks(seeds.max(1) as usize).map(one).collect()
}

impl ScenarioResult {
    /// Whether the result is acceptable. An engine may reject only models without nodes.
    #[must_use]
    pub fn is_good(&self, scenario: &Scenario) -> bool {
        match self {
            ScenarioResult::FalseAlarm(..) => false,
            ScenarioResult::Refused(_) => scenario.system == AVAILABILITY_MODEL,
            ScenarioResult::Passed(_) | ScenarioResult::Found(..) | ScenarioResult::NotFound(_) => true,
        }
    }

    fn and(self, other: ScenarioResult) -> ScenarioResult {
        match (self, other) {
            (ScenarioResult::Passed(some), ScenarioResult::Passed(more)) => {
                ScenarioResult::Passed(some + more)
            }
            (ScenarioResult::Passed(_), worse) | (worse, _) => worse,
        }
    }
}

/// The scenario without its planted bug.
fn correct(scenario: &Scenario) -> Scenario {
    Scenario { bug: None, expect: Expect::Ok, ..scenario.clone() }
}

fn case(scenario: &Scenario, engine: EngineId) -> Result<Case, Problem> {
    let registry = registry();
    let subject = registry.get(&scenario.system).expect("the scenario names a registered system");
    subject.case(scenario)?.on(engine.name())
}

/// Returns the number of seeds if all pass, or the first report that does not.
fn check_seeds(scenario: &Scenario, case: &Case, seeds: u64) -> Result<Result<u64, Report>, Problem> {
    let tally = sweep(scenario, case, seeds)?;
    let wrong = tally.first_violation().or(tally.first_unknown.as_ref()).cloned();
    Ok(wrong.map_or(Ok(tally.runs), Err))
}

/// Runs seeds until the bug is found or a correct system fails.
fn sweep(scenario: &Scenario, case: &Case, seeds: u64) -> Result<Tally, Problem> {
    let mut tally = Tally::default();
    let jobs = thread::available_parallelism().map_or(1, NonZero::get);
    Sweep { seeds: 0..seeds, jobs }.run(case, |report| {
        let wrong = scenario.expect.is_ok() && !report.verdict.is_ok();
        tally.add(report, &scenario.expect);
        if wrong || tally.settled() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    })?;
    Ok(tally)
}

fn false_alarm(report: Report) -> ScenarioResult {
    ScenarioResult::FalseAlarm(report.seed.0, report.verdict)
}

fn refused(problem: &Problem) -> ScenarioResult {
    ScenarioResult::Refused(problem.to_string())
}

/// `found in 3 · bank`.
impl fmt::Display for ScenarioResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ScenarioResult::Passed(runs) => write!(f, "{runs} ok"),
            ScenarioResult::Found(seed, check) => write!(f, "found in {} · {check}", seed + 1),
            ScenarioResult::NotFound(limit) => write!(f, "not in {limit}"),
            ScenarioResult::FalseAlarm(seed, verdict) => {
                write!(f, "ALARM · seed {seed} · {}", verdict.check())
            }
            ScenarioResult::Refused(_) => f.write_str("refused"),
        }
    }
}
