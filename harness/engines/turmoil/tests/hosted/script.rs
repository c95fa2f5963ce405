//! An application whose hosts all run one async function.

use std::pin::Pin;
use std::sync::{Arc, Mutex};

use stormglass_core::prelude::*;
use stormglass_plan::engine::{EngineFor, Run, Tracing};
use stormglass_plan::scenario::{Phases, Scenario};
use stormglass_turmoil::prelude::*;

use crate::ms;

pub(crate) type Output = Result<Vec<String>, BoxError>;
type Program = dyn Fn(Address) -> Pin<Box<dyn Future<Output = Output>>> + Send + Sync;

#[derive(Clone)]
struct Script(Arc<Program>, Arc<Mutex<Vec<String>>>, Option<Real>);

/// One server for four seconds, without faults.
pub(crate) fn scenario() -> Scenario {
    let phases =
        Phases { warm_up: ms(100), chaos: ms(3_000), idle: ms(100), settle: ms(1_000), finish: ms(100) };
    Scenario::named("script/test")
        .about("Hosts run a function.")
        .system("script")
        .nodes(1)
        .clients(0)
        .phases(phases)
}

/// Runs `program` at each boot of a host. Returns the lines of all calls that have returned.
pub(crate) fn run<F: Future<Output = Output> + 'static>(
    scenario: &Scenario,
    seed: u64,
    program: impl Fn(Address) -> F + Send + Sync + 'static,
) -> (Vec<String>, Run<KvOp, KvRet>) {
    run_allowing(None, scenario, seed, program)
}

pub(crate) fn run_allowing<F: Future<Output = Output> + 'static>(
    allowed: Option<Real>,
    scenario: &Scenario,
    seed: u64,
    program: impl Fn(Address) -> F + Send + Sync + 'static,
) -> (Vec<String>, Run<KvOp, KvRet>) {
    let plan = Arc::new(stormglass_plan::plan::<KvOp>(scenario, Seed(seed)).unwrap());
    let script = Hosted(Script(Arc::new(move |host| Box::pin(program(host))), Arc::default(), allowed));
    let run = TurmoilHosts.run(&script, &plan, Tracing::Off);
    (script.0.1.lock().unwrap().clone(), run)
}

/// The lines of a run that must pass.
#[track_caller]
pub(crate) fn lines<F: Future<Output = Output> + 'static>(
    scenario: &Scenario,
    program: impl Fn(Address) -> F + Send + Sync + 'static,
) -> Vec<String> {
    let (lines, run) = run(scenario, 1, program);
    assert_eq!(run.verdicts, []);
    lines
}

impl Script {
    async fn run(self, host: Address) -> Result<(), BoxError> {
        let lines = self.0(host).await?;
        self.1.lock().unwrap().extend(lines);
        std::future::pending().await
    }
}

impl Application for Script {
    const NAME: &'static str = "script";
    const NETWORK: std::net::Ipv4Addr = TEST_NETWORK;
    type Op = KvOp;
    type Ret = KvRet;
    type Event = String;

    fn allows(&self, real: Real) -> bool {
        self.2 == Some(real)
    }

    fn serve(&self, host: ServerHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        self.clone().run(host.id().into())
    }

    fn client(&self, host: ClientHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        self.clone().run(host.id().into())
    }
}
