//! The workload of a service behind load balancers: requests that take time, and operators who drain and restore servers and change their weights.

use serde::{Deserialize, Serialize};
use stormglass_core::id::ClientId;
use stormglass_core::op::request::RequestOp;
use stormglass_core::random::{Draws, Ratio};
use stormglass_core::time::Duration;

use super::{Operations, Schedule, Workload};
use crate::problem::Problem;
use crate::random::exponential;

/// Servers and balancers are numbers below this. The system uses them modulo the real number of servers and balancers.
const NUMBERS: u64 = 60;
/// The weights that operators set.
const WEIGHTS: [u64; 5] = [1, 2, 5, 10, 20];
/// The number of balancers whose counters are read at the end.
const FINAL_TALLIES: u64 = 4;
/// The longest request, as a multiple of the mean.
const LONGEST: u64 = 8;

/// Requests of clients, and the work of operators.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct Requests {
    /// Operations per second, for all clients together.
    pub rate: u32,
    /// The mean time that a server works on a request. The times are exponentially distributed, up to eight times the mean.
    pub work: Duration,
    /// The share of operations that drain or restore a server, or change its weight.
    pub manage: Ratio,
    /// The share of operations that read the counters of a balancer.
    pub tally: Ratio,
}

impl Default for Requests {
    /// 200 operations per second. Requests take 10 ms. Once per second, an operator changes a server, and once per second, counters are read.
    fn default() -> Requests {
        Requests {
            rate: 200,
            work: Duration::from_millis(10),
            manage: Ratio::from_ppm(5_000),
            tally: Ratio::from_ppm(5_000),
        }
    }
}

impl Requests {
    fn draw_op(&self, draws: &mut Draws) -> RequestOp {
        let kind = draws.below(1_000_000) as u32;
        if kind < self.manage.ppm() {
            return manage(draws);
        }
        if kind < self.manage.ppm().saturating_add(self.tally.ppm()) {
            return RequestOp::Tally { balancer: draws.below(NUMBERS) };
        }
        let mean = self.work.as_nanos();
        let work = (exponential(draws) * mean as f64) as u64;
        // Whole microseconds keep saved plans readable.
        let work = work.min(mean.saturating_mul(LONGEST)) / 1_000 * 1_000;
        RequestOp::Serve { work: Duration::from_nanos(work) }
    }
}

fn manage(draws: &mut Draws) -> RequestOp {
    let server = draws.below(NUMBERS);
    match draws.below(4) {
        0 => RequestOp::Drain { server },
        1 => RequestOp::Restore { server },
        _ => RequestOp::Weigh { server, weight: WEIGHTS[draws.below(WEIGHTS.len() as u64) as usize] },
    }
}

impl Operations for RequestOp {
    const WORKLOAD: &'static str = "requests";

    fn draw(workload: &Workload, schedule: &mut Schedule<'_, RequestOp>) -> Result<(), Problem> {
        let Workload::Requests(requests) = workload else {
            return Err(Problem::wrong_workload(Self::WORKLOAD, workload.name()));
        };
        schedule.traffic(requests.rate, |_, draws| requests.draw_op(draws));
        let clients = u64::from(schedule.clients());
        let client = |number: u64| ClientId((number % clients.max(1)) as u32);
        let last: Vec<(ClientId, RequestOp)> = (0..FINAL_TALLIES)
            .map(|balancer| (client(balancer), RequestOp::Tally { balancer }))
            .chain([(client(0), RequestOp::Restore { server: 0 })])
            .collect();
        schedule.last(last.into_iter());
        Ok(())
    }

    fn kind(&self) -> &'static str {
        match self {
            RequestOp::Serve { .. } => "serve",
            RequestOp::Drain { .. } | RequestOp::Restore { .. } | RequestOp::Weigh { .. } => "manage",
            RequestOp::Tally { .. } => "tally",
        }
    }
}
