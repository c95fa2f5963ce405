//! Runs applications on madsim. Their programs are ordinary async code that uses madsim's APIs and service simulators.
//!
//! Every host is a madsim node. A program opens its own connections, so the plan's network cannot decide the fate of each message. madsim can only
//! block a link, and it has a single latency range for all links. Other faults are rejected with a reason.

#[cfg(madsim)]
mod hosts;
#[cfg(madsim)]
mod machine;
#[cfg(madsim)]
mod run;

use std::sync::Arc;

use stormglass_core::facts::Facts;
use stormglass_engine_driver::{Application, Hosted, REAL_TIME_LIMIT, run_on_own_thread};
use stormglass_plan::engine::{Engine, EngineFor, Run, Tracing};
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::Plan;

use crate::Madsim;

/// The engine for applications.
#[derive(Clone, Copy, Debug, Default)]
pub struct MadsimHosts;

impl<A: Application> EngineFor<Hosted<A>> for MadsimHosts {
    const NAME: &'static str = <Madsim as Engine>::NAME;

    fn lacks(&self, kind: Kind) -> Option<&'static str> {
        lacks(kind)
    }

    fn unavailable(&self) -> Option<&'static str> {
        Engine::unavailable(&Madsim)
    }

    fn run(&self, system: &Hosted<A>, plan: &Arc<Plan>, tracing: Tracing) -> Run<A::Op, A::Ret> {
        if let Some(why) = Engine::unavailable(&Madsim) {
            panic!("madsim cannot run {}: {why}", plan.scenario);
        }
        run_on_own_thread(<Madsim as Engine>::NAME, system, plan, tracing, REAL_TIME_LIMIT, work)
    }
}

/// Why madsim cannot inject this kind of fault into an application.
fn lacks(kind: Kind) -> Option<&'static str> {
    match kind {
        Kind::Loss | Kind::Duplicate | Kind::Corrupt => {
            Some("connections on madsim are reliable: no data is lost, duplicated or corrupted")
        }
        Kind::Delay | Kind::SlowLink | Kind::Hold | Kind::WanBrownOut => {
            Some("all links on madsim have the same latency range")
        }
        Kind::Bandwidth => Some("connections on madsim have unlimited bandwidth"),
        Kind::Reset => Some("connections on madsim break only when one end crashes"),
        Kind::Slow => Some("virtual time does not advance while a program works on madsim"),
        Kind::ClockDrift => Some("all hosts on madsim share one clock for timers"),
        Kind::Only => Some("the messages of an application have no names"),
        _ => kind.unfit(Facts::default()),
    }
}

#[cfg(madsim)]
fn work<A: Application>(system: &Hosted<A>, plan: &Arc<Plan>, tracing: Tracing) -> Run<A::Op, A::Ret> {
    run::run(system, plan, tracing)
}

#[cfg(not(madsim))]
fn work<A: Application>(_system: &Hosted<A>, plan: &Arc<Plan>, _tracing: Tracing) -> Run<A::Op, A::Ret> {
    unreachable!("{} was rejected before", plan.scenario)
}
