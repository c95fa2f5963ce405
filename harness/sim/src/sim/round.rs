//! The workload of a test without operations of its own.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_plan::problem::Problem;
use stormglass_plan::workload::{Operations, Schedule, Workload};

/// How many rounds each client begins in a second, on average.
const RATE: u32 = 10;

/// One call of the function of a [client](super::Sim::client). Its result is the number of the round.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Round {}

impl fmt::Display for Round {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("round")
    }
}

impl Operations for Round {
    const WORKLOAD: &'static str = "custom";

    fn draw(workload: &Workload, schedule: &mut Schedule<'_, Round>) -> Result<(), Problem> {
        let Round {} = workload.custom()?;
        schedule.traffic(RATE * schedule.clients(), |_, _| Round {});
        Ok(())
    }

    fn kind(&self) -> &'static str {
        "round"
    }
}
