//! Administrative operations, in addition to the workload of the inner state machine.

use serde::Deserialize;
use stormglass_core::random::Draws;
use stormglass_kit::{AdminAction, AdminOp};
use stormglass_plan::problem::Problem;
use stormglass_plan::workload::{Kv, Operations, Schedule, Workload};

use super::AdminOr;

/// Picks are below this number. It is fair to each of up to seven candidates.
const PICKS: u64 = 420;

/// The table `[workload.custom]`.
#[derive(Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Settings {
    /// Administrative operations per second.
    rate: u32,
    mix: Mix,
    /// The workload of the inner state machine.
    machine: Workload,
}

/// The proportion of each action.
#[derive(Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Mix {
    add: u32,
    promote: u32,
    remove: u32,
    transfer: u32,
}

impl Default for Settings {
    fn default() -> Settings {
        Settings { rate: 5, mix: Mix::default(), machine: Workload::Kv(Kv::default()) }
    }
}

impl Default for Mix {
    fn default() -> Mix {
        Mix { add: 3, promote: 3, remove: 2, transfer: 2 }
    }
}

impl Settings {
    fn read(workload: &Workload) -> Result<Settings, Problem> {
        let settings: Settings = workload.custom()?;
        if settings.mix.weights() == [0; 4] {
            return Err(Problem::new("workload.custom.mix", "the mix contains no operations")
                .expected("at least one number above 0"));
        }
        Ok(settings)
    }
}

impl Mix {
    fn weights(&self) -> [u64; 4] {
        [self.add, self.promote, self.remove, self.transfer].map(u64::from)
    }

    fn draw(&self, draws: &mut Draws) -> AdminOp {
        let weights = self.weights();
        let (mut rest, mut position) = (draws.below(weights.iter().sum()), 0);
        while rest >= weights[position] {
            rest -= weights[position];
            position += 1;
        }
        AdminOp { action: AdminAction::ALL[position], pick: draws.below(PICKS) as u32 }
    }
}

impl<O: Operations> Operations for AdminOr<AdminOp, O> {
    const WORKLOAD: &'static str = "custom";

    fn draw(workload: &Workload, schedule: &mut Schedule<'_, Self>) -> Result<(), Problem> {
        let Settings { rate, mix, machine } = Settings::read(workload)?;
        schedule.embed("workload.custom.machine", &machine, AdminOr::Machine)?;
        schedule.background(rate, |_, draws| AdminOr::Admin(mix.draw(draws)));
        Ok(())
    }

    fn kind(&self) -> &'static str {
        self.machine().map_or("admin", O::kind)
    }

    fn key(&self) -> Option<u64> {
        self.machine()?.key()
    }

    fn wrote(&self, reader: &Self, returned: &str) -> bool {
        self.machine().zip(reader.machine()).is_some_and(|(op, reader)| op.wrote(reader, returned))
    }

    fn simplify(operations: &mut [Self]) {
        let mut inner: Vec<O> = operations.iter().filter_map(AdminOr::machine).cloned().collect();
        O::simplify(&mut inner);
        for (op, simple) in operations.iter_mut().filter(|op| op.machine().is_some()).zip(inner) {
            *op = AdminOr::Machine(simple);
        }
    }
}
