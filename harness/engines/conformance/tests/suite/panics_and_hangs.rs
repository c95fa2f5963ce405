//! If the code under test panics or never yields, every engine reports it with the engine's name, the seed and the host.

use std::hint::spin_loop;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use serde::{Deserialize, Serialize};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_explore::{Case, Registry, audited, linearizable_kv};
use stormglass_madsim::Madsim;
use stormglass_plan::engine::{Engine as _, Run, Tracing};
use stormglass_plan::plan::Plan;
use stormglass_plan::scenario::{Phases, Scenario};
use stormglass_plan::workload::Kv;
use stormglass_tokio::Tokio;
use stormglass_turmoil::Turmoil;

/// Nodes that do nothing, until the second one receives its first message.
#[derive(Clone, Default, Serialize, Deserialize, Debug)]
#[serde(default, deny_unknown_fields)]
struct Troubled {
    trouble: Trouble,
}

#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize, Debug)]
#[serde(rename_all = "kebab-case")]
enum Trouble {
    #[default]
    Panics,
    Spins,
}

/// Stops spinning nodes, so that their threads end with the test.
static ENOUGH: AtomicBool = AtomicBool::new(false);

#[derive(Clone, Debug)]
struct Machine(NodeId, Trouble);

impl Node<Troubled> for Machine {
    fn on_start(&mut self, _cx: &mut Context<'_, Troubled>) {}
    fn on_message(&mut self, _from: Address, message: KvOp, _cx: &mut Context<'_, Troubled>) {
        if self.0 != NodeId(2) {
            return;
        }
        match self.1 {
            Trouble::Panics => panic!("{message} is not supported"),
            Trouble::Spins => {
                while !ENOUGH.load(Ordering::Relaxed) {
                    spin_loop();
                }
            }
        }
    }
    fn on_timer(&mut self, _timer: u8, _cx: &mut Context<'_, Troubled>) {}
}

#[derive(Clone, Debug)]
struct TestClient;

impl Client<Troubled> for TestClient {
    fn on_invoke(&mut self, op: KvOp, cx: &mut Context<'_, Troubled>) {
        cx.send(NodeId(2), op);
        cx.complete(Outcome::Info("no reply is expected".into()));
    }
    fn on_message(&mut self, _from: Address, _message: KvOp, _cx: &mut Context<'_, Troubled>) {}
    fn on_timer(&mut self, _timer: u8, _cx: &mut Context<'_, Troubled>) {}
}

impl System for Troubled {
    const NAME: &'static str = "troubled";
    type Node = Machine;
    type Client = TestClient;
    type Message = KvOp;
    type Timer = u8;
    type Event = ();
    type Op = KvOp;
    type Ret = KvRet;
    fn node(&self, id: NodeId, _cluster: &Cluster) -> Machine {
        Machine(id, self.trouble)
    }
    fn client(&self, _id: ClientId, _cluster: &Cluster) -> TestClient {
        TestClient
    }
}

fn scenario() -> Scenario {
    let ms = Duration::from_millis;
    Scenario::named("troubled")
        .about("Panics and endless loops are reported.")
        .system("troubled")
        .nodes(2)
        .clients(1)
        .workload(Kv::default())
        .phases(Phases { warm_up: ms(50), chaos: ms(200), idle: ms(10), settle: ms(50), finish: ms(10) })
}

fn case(engine: &str) -> Case {
    let subject = linearizable_kv::<Troubled>().engine(Madsim).engine(Turmoil).engine(Tokio);
    let registry = Registry::new().with(subject);
    registry.get("troubled").unwrap().case(&scenario()).unwrap().on(engine).unwrap()
}

#[test]
fn a_panic_is_a_violation_that_names_engine_seed_and_host() {
    for engine in ["kernel", "madsim", "turmoil", "tokio"] {
        let verdict = audited(&case(engine), Seed(7)).unwrap().verdict;
        let violation = verdict.violation().expect("a panic is a violation");
        assert_eq!(violation.check, "panic");
        let text = &violation.summary;
        assert!(text.starts_with("the code panicked: ") && text.ends_with("is not supported"), "{text}");
        if engine != "kernel" {
            assert!(text.contains(&format!("on {engine}, seed 7, n2 at ")), "{text}");
        }
    }
}

#[test]
fn a_node_that_never_yields_is_reported_as_hung() {
    type Runs = fn(&Troubled, &Arc<Plan>) -> Run<KvOp, KvRet>;
    const REAL_TIME_LIMIT: std::time::Duration = std::time::Duration::from_millis(700);
    let runs: [(&str, Runs); 3] = [
        ("madsim", |system, plan| Madsim.run_within(REAL_TIME_LIMIT, system, plan, Tracing::Off)),
        ("turmoil", |system, plan| Turmoil.run_within(REAL_TIME_LIMIT, system, plan, Tracing::Off)),
        ("tokio", |system, plan| Tokio.run_within(REAL_TIME_LIMIT, system, plan, Tracing::Off)),
    ];
    let spinning = Troubled { trouble: Trouble::Spins };
    let plan = Arc::new(stormglass_plan::plan::<KvOp>(&scenario(), Seed(9)).unwrap());
    for (engine, run) in runs {
        let run = run(&spinning, &plan);
        let text = run.verdicts.iter().map(ToString::to_string).collect::<String>();
        assert!(text.contains("unknown") && text.contains("hang"), "{text}");
        assert!(text.contains(&format!("troubled on {engine}, seed 9: not finished after")), "{text}");
        assert!(text.contains("never yields"), "{text}");
    }
    ENOUGH.store(true, Ordering::Relaxed);
}

/// The panic contains the host even if no checks run.
#[test]
fn a_run_without_checks_panics_with_the_same_message() {
    let plan = Arc::new(stormglass_plan::plan::<KvOp>(&scenario(), Seed(3)).unwrap());
    let run = || Madsim.run(&Troubled::default(), &plan, Tracing::Off).digest;
    let panic = catch_unwind(AssertUnwindSafe(run)).unwrap_err();
    let words = panic.downcast_ref::<String>().unwrap();
    assert!(words.starts_with("on madsim, seed 3, n2 at "), "{words}");
}
