//! madsim replaces functions of the C library too. In a program that links it, every engine still keeps nodes from the real machine.
#![cfg(all(madsim, target_os = "linux", target_env = "gnu", not(target_feature = "crt-static")))]
#![allow(clippy::unwrap_used, clippy::disallowed_methods, clippy::disallowed_types, reason = "tests")]

use std::collections::HashSet;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::Instant;

use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_core::real::Real;
use stormglass_engine_driver::{Application, BoxError, ClientHost, Hosted, ServerHost};
use stormglass_kernel::Kernel;
use stormglass_madsim::{Madsim, MadsimHosts};
use stormglass_plan::engine::{EngineFor, Tracing};
use stormglass_plan::latency::Latency;
use stormglass_plan::scenario::Scenario;
use stormglass_threads::panics::message;
use stormglass_tokio::Tokio;
use stormglass_turmoil::{Turmoil, TurmoilHosts};

/// A system, its node, and an application. It writes a real file if it has a path, and measures three seconds.
#[derive(Clone, Debug, Default)]
struct Probe {
    file: Option<PathBuf>,
    allowed: Option<Real>,
    started: Option<Instant>,
    /// The measured seconds, and the order of a hash set.
    seen: Arc<Mutex<(f64, Vec<u8>)>>,
}

impl Probe {
    fn begin(&mut self) {
        drop(self.file.as_ref().map(|file| std::fs::write(file, "state")));
        self.started = Some(Instant::now());
    }

    fn end(&self) {
        let order = Vec::from_iter((0..64).collect::<HashSet<u8>>());
        *self.seen.lock().unwrap() = (self.started.unwrap().elapsed().as_secs_f64().round(), order);
    }
}

impl Node<Probe> for Probe {
    fn on_start(&mut self, cx: &mut Context<'_, Probe>) {
        self.begin();
        cx.set_timer((), Duration::from_secs(3));
    }
    fn on_message(&mut self, _: Address, (): (), _: &mut Context<'_, Probe>) {}
    fn on_timer(&mut self, (): (), _: &mut Context<'_, Probe>) {
        self.end();
    }
}

impl Client<Probe> for () {
    fn on_invoke(&mut self, _: KvOp, _: &mut Context<'_, Probe>) {}
    fn on_message(&mut self, _: Address, (): (), _: &mut Context<'_, Probe>) {}
}

impl System for Probe {
    const NAME: &'static str = "probe";
    type Node = Probe;
    type Client = ();
    type Message = ();
    type Timer = ();
    type Event = ();
    type Op = KvOp;
    type Ret = KvRet;
    fn node(&self, _: NodeId, _: &Cluster) -> Probe {
        self.clone()
    }
    fn client(&self, _: ClientId, _: &Cluster) {}
    fn allows(&self, real: Real) -> bool {
        self.allowed == Some(real)
    }
}

impl Application for Probe {
    const NAME: &'static str = "probe";
    type Op = KvOp;
    type Ret = KvRet;
    type Event = ();
    fn serve(&self, _: ServerHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        let (mut probe, span) = (self.clone(), std::time::Duration::from_secs(3));
        async move {
            probe.begin();
            match madsim::runtime::Handle::try_current() {
                Ok(_) => madsim::time::sleep(span).await,
                Err(_) => tokio::time::sleep(span).await,
            }
            probe.end();
            Ok(())
        }
    }
    fn client(&self, _: ClientHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        std::future::pending()
    }
    fn allows(&self, real: Real) -> bool {
        self.allowed == Some(real)
    }
}

const SIMULATED: [&str; 5] = ["kernel", "turmoil", "madsim", "turmoil hosts", "madsim hosts"];

/// Runs on a fresh thread. Returns the verdicts or the panic.
fn run(engine: &'static str, probe: Probe, seed: u64) -> String {
    let scenario = Scenario::named("probe/test").about("It probes.").system("probe").nodes(1).clients(0);
    let mut plan = stormglass_plan::plan::<KvOp>(&scenario, Seed(seed)).unwrap();
    let link = &mut plan.network.link;
    link.latency = Latency::Constant(Duration::from_millis(1));
    [link.loss, link.duplicate, link.reorder] = [Ratio::from_percent(0); 3];
    let plan = Arc::new(plan);
    let thread = std::thread::spawn(move || match engine {
        "kernel" => Kernel.run(&probe, &plan, Tracing::Off),
        "turmoil" => Turmoil.run(&probe, &plan, Tracing::Off),
        "madsim" => Madsim.run(&probe, &plan, Tracing::Off),
        "tokio" => Tokio.run(&probe, &plan, Tracing::Off),
        "turmoil hosts" => TurmoilHosts.run(&Hosted(probe), &plan, Tracing::Off),
        _ => MadsimHosts.run(&Hosted(probe), &plan, Tracing::Off),
    });
    thread.join().map_or_else(|panic| message(&*panic).to_owned(), |run| format!("{:?}", run.verdicts))
}

#[test]
fn clocks_are_virtual_and_hash_sets_follow_the_seed() {
    for engine in SIMULATED {
        let [first, again, other] = [1, 1, 2].map(|seed| {
            let probe = Probe::default();
            assert_eq!(run(engine, probe.clone(), seed), "[]", "{engine}");
            probe.seen.lock().unwrap().clone()
        });
        assert_eq!(first, (3.0, again.1), "{engine}");
        assert_ne!(first, other, "{engine}");
    }
}

#[test]
fn a_real_file_is_refused_unless_allowed() {
    let folder = tempfile::tempdir().unwrap();
    let probe =
        |engine, allowed| Probe { file: Some(folder.path().join(engine)), allowed, ..Probe::default() };
    for engine in SIMULATED.into_iter().chain(["tokio"]) {
        let refused = run(engine, probe(engine, None), 1);
        assert!(refused.contains("n1 tried to leave the simulation"), "{engine}: {refused}");
        assert!(!folder.path().join(engine).exists());
    }
    for engine in SIMULATED {
        assert_eq!(run(engine, probe(engine, Some(Real::Files)), 1), "[]", "{engine}");
        assert!(folder.path().join(engine).exists());
    }
}
