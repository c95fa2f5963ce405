//! Regions that fail and recover independently, as the formulas of availability assume.

use serde::{Deserialize, Serialize};
use stormglass_core::disk::CrashLoss;
use stormglass_core::figure::Figure;
use stormglass_core::random::{Purpose, Seed};
use stormglass_core::time::Duration;

use crate::fault::RegionOutage;
use crate::plan::{Plan, PlannedFault, TIMED, Timeline};
use crate::problem::Problem;
use crate::random::{draws, exponential};
use crate::scenario::Scenario;
use crate::topology::Topology;

/// More expected outages of one region are a typing error.
const MAX_OUTAGES: u64 = 1_000;

/// Random outages of each region during the chaos phase. The times up and down are exponentially distributed. The phase begins in
/// the steady state: a region is down with the probability MTTR / (MTBF + MTTR).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Outages {
    /// The mean time that a region is up.
    pub mtbf: Duration,
    /// The mean time that a region is down.
    pub mttr: Duration,
}

impl Outages {
    /// The figure for the number of random outages in a run.
    pub const DRAWN: &str = "outages drawn";

    /// This figure; `None` if the scenario of the plan has no random outages.
    #[must_use]
    pub fn figure(plan: &Plan) -> Option<Figure> {
        // Their ids count down from `TIMED`, and those of the nemesis up from zero.
        let drawn = plan.faults.iter().filter(|fault| (TIMED / 2..TIMED).contains(&fault.id));
        plan.outages.map(|_| Figure::count(Outages::DRAWN, drawn.count() as f64))
    }

    /// The outages of all regions that have nodes.
    pub(crate) fn draw(self, topology: &Topology, seed: Seed, timeline: &Timeline) -> Vec<PlannedFault> {
        let mut faults = Vec::new();
        for region in topology.regions.iter().filter(|region| region.nodes > 0) {
            let mut draws = draws(seed, Purpose::Nemesis, &format!("outages of {}", region.name));
            let mut is_down = draws.below((self.mtbf + self.mttr).as_nanos()) < self.mttr.as_nanos();
            let mut at = timeline.warm_up;
            while at < timeline.chaos {
                let mean = if is_down { self.mttr } else { self.mtbf };
                let micros = exponential(&mut draws) * mean.as_nanos() as f64 / 1e3;
                let until = at + Duration::from_micros(micros as u64 + 1);
                if is_down {
                    let outage =
                        RegionOutage { region: Some(region.name.clone()), unsynced: CrashLoss::Everything };
                    // The nemesis counts its ids from zero, and timed faults from `TIMED`.
                    let id = TIMED - 1 - faults.len() as u64;
                    let until = until.min(timeline.heal);
                    faults.push(PlannedFault::new(id, at, until, outage.into()));
                }
                (at, is_down) = (until, !is_down);
            }
        }
        faults
    }

    /// Adds everything that is wrong with these outages in the scenario.
    pub(crate) fn problems(self, scenario: &Scenario, problems: &mut Vec<Problem>) {
        if scenario.topology.is_none() {
            problems.push(Problem::new("outages", "outages need regions").help("add a [topology]"));
        }
        let shortest = Duration::from_nanos(scenario.phases.chaos.as_nanos() / MAX_OUTAGES)
            .max(Duration::from_millis(1));
        if self.mtbf < shortest {
            let problem = Problem::new("outages.mtbf", format!("an outage every {} is too often", self.mtbf));
            problems.push(problem.expected(format!("at least {shortest}")));
        }
        if self.mttr == Duration::ZERO {
            problems
                .push(Problem::new("outages.mttr", "outages would take no time").expected("more than 0s"));
        }
    }
}
