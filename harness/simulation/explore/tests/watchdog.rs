//! The watchdog reports the seed of a run that never ends, while it is still running.
#![allow(clippy::unwrap_used, reason = "tests")]

use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::channel;
use std::time::Duration as RealDuration;

use serde::{Deserialize, Serialize};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_explore::{Registry, audited, linearizable_kv, watchdog};
use stormglass_plan::scenario::Scenario;
use stormglass_plan::workload::Kv;
use stormglass_threads::Patience;

/// A system whose node does not return from its start until the test allows it.
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
struct Spinning {}

static CONTINUE: AtomicBool = AtomicBool::new(false);
static FATAL: OnceLock<String> = OnceLock::new();

#[derive(Clone, Debug)]
struct Spinner;

impl Node<Spinning> for Spinner {
    fn on_start(&mut self, _cx: &mut Context<'_, Spinning>) {
        while !CONTINUE.load(Ordering::Relaxed) {
            std::hint::spin_loop();
        }
    }
    fn on_timer(&mut self, _timer: (), _cx: &mut Context<'_, Spinning>) {}
    fn on_message(&mut self, _from: Address, _message: (), _cx: &mut Context<'_, Spinning>) {}
}

#[derive(Clone, Debug)]
struct SilentClient;

impl Client<Spinning> for SilentClient {
    fn on_invoke(&mut self, _op: KvOp, _cx: &mut Context<'_, Spinning>) {}
    fn on_message(&mut self, _from: Address, _message: (), _cx: &mut Context<'_, Spinning>) {}
}

impl System for Spinning {
    const NAME: &'static str = "spinning";
    type Node = Spinner;
    type Client = SilentClient;
    type Message = ();
    type Timer = ();
    type Event = ();
    type Op = KvOp;
    type Ret = KvRet;
    fn node(&self, _id: NodeId, _cluster: &Cluster) -> Spinner {
        Spinner
    }
    fn client(&self, _id: ClientId, _cluster: &Cluster) -> SilentClient {
        SilentClient
    }
}

/// If the watchdog does not report the run, it continues after this time. The time for which it waits for a core does not count.
const TIMEOUT: RealDuration = RealDuration::from_secs(600);

/// A run that does not end is reported while it is running, and not again after it has ended.
#[test]
fn a_step_that_never_ends_is_reported_with_its_seed() {
    let (sender, reports) = channel();
    watchdog::start(RealDuration::from_millis(50), move |late| sender.send(late.to_string()).unwrap());
    watchdog::on_fatal(Some(|run| {
        FATAL.get_or_init(|| run.to_string());
        CONTINUE.store(true, Ordering::Relaxed);
    }));
    std::thread::spawn(|| {
        let mut patience = Patience::new(TIMEOUT);
        while !patience.ends_after(patience.interval()) {
            #[expect(clippy::disallowed_methods, reason = "the test is about real time")]
            std::thread::sleep(patience.interval());
        }
        CONTINUE.store(true, Ordering::Relaxed);
    });
    let scenario = Scenario::named("spinning/mine").system("spinning").nodes(1).clients(1);
    let scenario = scenario.workload(Kv::default()).chaos(Duration::from_secs(1));
    let registry = Registry::new().with(linearizable_kv::<Spinning>());
    let case = registry.get("spinning").unwrap().case(&scenario).unwrap();
    let report = audited(&case, Seed(117)).unwrap();
    assert_eq!(report.seed, Seed(117));
    let words = reports.try_recv().expect("the run is reported before it continues");
    assert!(words.starts_with("spinning/mine, seed 117, on kernel: still running after"), "{words}");
    assert!(words.ends_with("`replay spinning/mine --seed 117`"), "{words}");
    assert!(FATAL.get().unwrap().starts_with("UNDECIDED spinning/mine   seed 117   hang"), "{FATAL:?}");
    // A run that has ended is not reported again. One report can still be on its way.
    reports.try_iter().for_each(drop);
    assert!((0..2).any(|_| reports.recv_timeout(RealDuration::from_millis(600)).is_err()));
}
