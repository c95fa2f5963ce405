//! Sweeps over a store of one node, with defects that only the harness can detect.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::process::Command;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use serde::{Deserialize, Serialize};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_explore::shrink::{Effort, Options, Progress};
use stormglass_explore::{Case, FailureGroups, Registry, Report, Sweep, audited, linearizable_kv};
use stormglass_plan::scenario::Scenario;
use stormglass_plan::workload::Kv;

/// A store on one node. It is correct if nothing fails.
#[derive(Clone, Default, Serialize, Deserialize, Debug)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Single {
    behavior: Behavior,
}

#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize, Debug)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Behavior {
    /// Works correctly.
    #[default]
    Correct,
    /// Uses a global counter that does not depend on the seed.
    Nondeterministic,
    /// Panics at the tenth request.
    Panics,
    /// Fails one of two assertions with similar messages at the tenth request.
    Asserts,

    /// Never responds.
    Silent,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum Message {
    Ask(u64, KvOp),
    Answer(u64, KvRet),
}

#[derive(Clone, Debug)]
pub(crate) struct Store {
    behavior: Behavior,
    values: BTreeMap<u64, u64>,
    asked: u64,
}

static CALLS: AtomicU64 = AtomicU64::new(0);

impl Node<Single> for Store {
    fn on_start(&mut self, _cx: &mut Context<'_, Single>) {}
    fn on_timer(&mut self, _timer: u8, _cx: &mut Context<'_, Single>) {}
    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Single>) {
        let Message::Ask(request, op) = message else { return };
        self.asked += 1;
        match self.behavior {
            Behavior::Correct => {}
            Behavior::Nondeterministic => {
                cx.set_timer(0, Duration::from_nanos(CALLS.fetch_add(1, Ordering::Relaxed)));
            }
            Behavior::Panics => assert!(self.asked < 10, "ten requests are too many"),
            Behavior::Asserts => {
                assert!(self.asked < 10 || op.key() == 0, "the s3 copy of {request} is complete");
                assert!(self.asked < 10, "the ext4 copy of {request} is complete");
            }

            Behavior::Silent => return,
        }
        let ret = op.apply(&mut self.values);
        cx.send(from, Message::Answer(request, ret));
    }
}

#[derive(Clone, Debug)]
pub(crate) struct TestClient {
    server: NodeId,
    request: u64,
}

impl Client<Single> for TestClient {
    fn on_invoke(&mut self, op: KvOp, cx: &mut Context<'_, Single>) {
        self.request += 1;
        cx.send(self.server, Message::Ask(self.request, op));
    }
    fn on_message(&mut self, _from: Address, message: Message, cx: &mut Context<'_, Single>) {
        if let Message::Answer(request, ret) = message
            && request == self.request
        {
            cx.complete(Outcome::Ok(ret));
        }
    }
}

impl System for Single {
    const NAME: &'static str = "single";
    type Node = Store;
    type Client = TestClient;
    type Message = Message;
    type Timer = u8;
    type Event = ();
    type Op = KvOp;
    type Ret = KvRet;
    fn node(&self, _id: NodeId, _cluster: &Cluster) -> Store {
        Store { behavior: self.behavior, values: BTreeMap::new(), asked: 0 }
    }
    fn client(&self, _id: ClientId, cluster: &Cluster) -> TestClient {
        TestClient { server: cluster.nodes()[0], request: 0 }
    }
}

pub(crate) fn case(behavior: &str) -> Case {
    let scenario = Scenario::named("single")
        .about("A single store is linearizable.")
        .system("single")
        .nodes(1)
        .clients(3)
        .param("behavior", behavior)
        .workload(Kv::default())
        .chaos(Duration::from_secs(2));
    let registry = Registry::new().with(linearizable_kv::<Single>());
    let subject = registry.get("single").expect("the system is registered above");
    subject.case(&scenario).expect("the scenario is valid")
}

fn check_of(report: &Report) -> &str {
    report.verdict.check()
}

/// A correct system passes without faults, and every seed is reported once and in order.
#[test]
fn reports_come_in_order_of_seed() {
    let case = case("correct");
    let mut seeds = Vec::new();
    let sweep = Sweep { seeds: 5..200, jobs: 4 };
    sweep
        .run(&case, |report| {
            assert!(report.verdict.is_ok(), "{}", report.verdict);
            seeds.push(report.seed.0);
            ControlFlow::Continue(())
        })
        .unwrap();
    assert_eq!(seeds, (5..200).collect::<Vec<_>>());
}

/// A sweep over the largest seeds ends after the last one, and does not continue at zero.
#[test]
fn a_sweep_ends_at_the_largest_seed() {
    let mut seeds = Vec::new();
    let sweep = Sweep { seeds: u64::MAX - 3..u64::MAX, jobs: 2 };
    sweep
        .run(&case("correct"), |report| {
            seeds.push(report.seed.0);
            ControlFlow::Continue(())
        })
        .unwrap();
    assert_eq!(seeds, (u64::MAX - 3..u64::MAX).collect::<Vec<_>>());
}

/// A sweep that is stopped reports no further seed.
#[test]
fn a_sweep_stops_after_a_break() {
    let case = case("correct");
    let mut runs = 0;
    let sweep = Sweep { seeds: 0..1_000_000, jobs: 2 };
    sweep
        .run(&case, |_| {
            runs += 1;
            if runs == 7 { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        })
        .unwrap();
    assert_eq!(runs, 7);
}

/// A system that uses a global is detected, and the first different event is shown.
#[test]
fn a_nondeterministic_run_is_a_violation() {
    let report = audited(&case("nondeterministic"), Seed(0)).unwrap();
    assert_eq!(check_of(&report), "determinism");
    let evidence = report.verdict.violation().unwrap().evidence.join("\n");
    assert!(evidence.contains("first difference:"), "{evidence}");
}

/// A panic of the system's code is a violation with a message and a location. It does not end the sweep.
#[test]
fn a_panic_is_a_violation_of_its_seed() {
    let report = audited(&case("panics"), Seed(1)).unwrap();
    assert_eq!(check_of(&report), "panic");
    assert!(report.verdict.to_string().contains("ten requests are too many"), "{}", report.verdict);
    let [location] = &report.verdict.violation().unwrap().evidence[..] else { panic!("{}", report.verdict) };
    assert!(location.starts_with("at ") && location.contains(".rs:"), "{location}");
}

/// The tenth request panics, so ten operations remain.
#[test]
fn a_panic_is_minimized() {
    let stop = AtomicBool::new(false);
    // No smaller plan panics, and the search for one takes seconds.
    let watch = |progress: Progress| stop.store(progress.best.operations <= 10, Ordering::Relaxed);
    let options = Options { effort: Effort::DEFAULT, jobs: 1, stop: &stop, watch: &watch };
    let minimized =
        case("panics").shrink(Seed(1), "panic", &options, None).unwrap().expect("it panics again");
    assert_eq!(minimized.change.after.operations, 10, "{}", minimized.change);
}

/// Minimizing runs hundreds of plans that panic. Their panics are not printed.
#[test]
fn panics_of_attempts_are_not_printed() {
    let mut test = Command::new(std::env::current_exe().unwrap());
    let ended = test.args(["--exact", "sweeps::a_panic_is_minimized", "--nocapture"]).output().unwrap();
    let [results, printed] = [&ended.stdout, &ended.stderr].map(|text| String::from_utf8_lossy(text));
    assert!(results.contains("1 passed"), "{results}");
    assert_eq!(printed, "");
}

/// A system that never responds does not pass.
#[test]
fn a_run_in_which_nothing_succeeded_is_unknown() {
    let report = audited(&case("silent"), Seed(1)).unwrap();
    assert_eq!(check_of(&report), "vacuity");
}

#[test]
fn assertions_at_two_places_are_two_failures_and_each_is_minimized_to_itself() {
    let (case, mut failures) = (case("asserts"), FailureGroups::default());
    (0..20).for_each(|seed| failures.add(&audited(&case, Seed(seed)).unwrap()));
    assert_eq!(failures.groups().len(), 2);
    let options =
        Options { effort: Effort::default(), jobs: 1, stop: &AtomicBool::new(false), watch: &|_| () };
    let is_s3 = |report: &Report| report.verdict.violation().unwrap().summary.contains("s3");
    for group in failures.groups() {
        let minimized = case.shrink(group.first.seed, "panic", &options, None).unwrap().unwrap();
        assert_eq!(is_s3(&minimized.report), is_s3(&group.first));
        assert_eq!(minimized.signature, group.signature);
    }
}
