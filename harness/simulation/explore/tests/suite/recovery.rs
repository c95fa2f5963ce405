//! A store that may get stuck: recovery after faults, and availability during them.

use serde::{Deserialize, Serialize};
use stormglass_availability::Bounds;
use stormglass_core::disk::CrashLoss;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_explore::{Case, Registry, Report, SystemUnderTest, audited};
use stormglass_plan::fault::{Crash, Fault, Pause, Target};
use stormglass_plan::kind::Kind;
use stormglass_plan::scenario::{Scenario, TimedFault};
use stormglass_plan::workload::Kv;

/// A store of one node, which responds to every request without doing anything.
#[derive(Clone, Default, Serialize, Deserialize, Debug)]
#[serde(default, deny_unknown_fields)]
struct Prompt {
    /// Whether it waits forever for a signal after it was paused.
    gets_stuck: bool,
    /// Whether it stops permanently when it restarts.
    stops: bool,
}

#[derive(Clone, Debug)]
struct Server {
    gets_stuck: bool,
    stops: bool,
    stopped: bool,
    last_request: Time,
    since: Option<Time>,
}

impl Node<Prompt> for Server {
    fn on_start(&mut self, cx: &mut Context<'_, Prompt>) {
        self.last_request = cx.elapsed();
        self.stopped = self.stops && cx.disk().exists("started");
        cx.disk().open("started").expect("the disk is not full");
    }
    fn on_timer(&mut self, _timer: u8, _cx: &mut Context<'_, Prompt>) {}
    fn on_message(&mut self, from: Address, request: u64, cx: &mut Context<'_, Prompt>) {
        let still = cx.elapsed().since(self.last_request) > Duration::from_millis(500);
        self.last_request = cx.elapsed();
        if self.gets_stuck && still && self.since.is_none() {
            self.since = Some(cx.elapsed());
        }
        if self.since.is_none() {
            cx.send(from, request);
        }
    }
    fn awaits(&self) -> Option<Awaited> {
        Some(Awaited { what: "a signal".to_owned(), since: self.since? })
    }
    fn role(&self) -> Role {
        if self.stopped { Role::STOPPED } else { Role::MEMBER }
    }
}

#[derive(Clone, Debug)]
struct TestClient {
    server: NodeId,
    request: u64,
    open: bool,
}

impl Client<Prompt> for TestClient {
    fn on_invoke(&mut self, _op: KvOp, cx: &mut Context<'_, Prompt>) {
        self.request += 1;
        self.open = true;
        cx.send(self.server, self.request);
        cx.set_timer(0, Duration::from_millis(400));
    }
    fn on_message(&mut self, _from: Address, request: u64, cx: &mut Context<'_, Prompt>) {
        if self.open && request == self.request {
            self.open = false;
            cx.complete(Outcome::Ok(KvRet::Written));
        }
    }
    fn on_timer(&mut self, _timer: u8, cx: &mut Context<'_, Prompt>) {
        if self.open {
            self.open = false;
            cx.complete(Outcome::Info("no response in time".into()));
        }
    }
}

impl System for Prompt {
    const NAME: &'static str = "prompt";
    type Node = Server;
    type Client = TestClient;
    type Message = u64;
    type Timer = u8;
    type Event = ();
    type Op = KvOp;
    type Ret = KvRet;
    fn node(&self, _id: NodeId, _cluster: &Cluster) -> Server {
        Server {
            gets_stuck: self.gets_stuck,
            stops: self.stops,
            stopped: false,
            last_request: Time::ZERO,
            since: None,
        }
    }
    fn client(&self, _id: ClientId, cluster: &Cluster) -> TestClient {
        TestClient { server: cluster.nodes()[0], request: 0, open: false }
    }
    fn recovers_within(&self, _nodes: usize, _stopped: usize) -> Option<Duration> {
        Some(Duration::from_secs(1))
    }
}

/// The store is paused from 2 s to 3 s.
fn scenario(gets_stuck: bool) -> Scenario {
    Scenario::named("prompt")
        .about("A store that was paused responds again.")
        .system("prompt")
        .nodes(1)
        .clients(3)
        .param("gets_stuck", gets_stuck)
        .workload(Kv::default())
        .chaos(Duration::from_secs(4))
        .fault(
            TimedFault::at(Duration::from_secs(2))
                .lasts(Duration::from_secs(1))
                .inject(Fault::Pause(Pause { target: Target::All })),
        )
}

fn run(scenario: &Scenario) -> Report {
    let registry = Registry::new().with(SystemUnderTest::<Prompt>::unjudged());
    let subject = registry.get("prompt").expect("the system is registered above");
    let case: Case = subject.case(scenario).expect("the scenario is valid");
    audited(&case, Seed(1)).expect("the scenario can be drawn")
}

/// A system that does not recover in time violates a check. The verdict shows which node waits for what, and since
/// when.
#[test]
fn a_late_recovery_names_what_nodes_wait_for() {
    assert!(run(&scenario(false)).verdict.is_ok());
    let report = run(&scenario(true));
    let violation = report.verdict.violation().expect("the signal never comes");
    assert_eq!(violation.check, "recovers");
    let evidence = violation.evidence.join("\n");
    assert!(evidence.contains("no response in time after 400ms"), "{evidence}");
    let awaited = evidence
        .lines()
        .find(|line| line.contains("n1: a signal, since"))
        .expect("the evidence names the waiting node");
    let since = awaited.rsplit(' ').next().expect("a line has words");
    assert!(since.starts_with("3.0"), "the pause ended at 3 s: {awaited}");
}

/// A node may stop permanently only if a fault destroyed data on its disk. A crash alone is no reason.
#[test]
fn a_node_that_stops_without_disk_damage_is_a_violation() {
    let crash =
        Fault::Crash(Crash { target: Target::All, after_effects: None, unsynced: CrashLoss::Nothing });
    let restarted = |stops: bool| {
        let crash =
            TimedFault::at(Duration::from_secs(2)).lasts(Duration::from_millis(10)).inject(crash.clone());
        run(&scenario(false).param("stops", stops).fault(crash))
    };
    assert!(restarted(false).verdict.is_ok(), "{}", restarted(false).verdict);
    let report = restarted(true);
    let violation = report.verdict.violation().expect("the node stopped");
    assert_eq!(violation.check, "recovers");
    assert_eq!(violation.summary, "n1 has stopped permanently, but no fault destroyed data on its disk");
}

/// The outage during a pause is longer than one asserted bound and shorter than another.
#[test]
fn an_outage_longer_than_the_asserted_bound_is_a_violation() {
    let bounded = |gap| {
        let unavailable_at_most = Some(Duration::from_millis(gap));
        run(&scenario(false).availability(Bounds { unavailable_at_most, ..Bounds::default() }))
    };
    let report = bounded(900);
    let violation = report.verdict.violation().expect("the store is paused for a second");
    assert_eq!(violation.check, "availability");
    assert!(violation.evidence.join("\n").contains("pause on n1"), "{violation:?}");
    assert!(bounded(1_500).verdict.is_ok(), "{}", bounded(1_500).verdict);
}

/// The effect of a fault is reported by kind, with the number of operations in progress.
#[test]
fn operations_in_progress_during_a_fault_are_counted() {
    let report = run(&scenario(false));
    let (faults, effect) = report.effects[&Kind::Pause];
    assert_eq!(faults, 1);
    // Each of the three clients always has an operation open, and invokes at least two during the pause.
    assert!(effect.overlapped >= 6, "{effect:?}");
}
