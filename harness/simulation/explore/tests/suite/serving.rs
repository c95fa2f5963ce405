//! A service that any node can provide: it must be served while the others are away. Its events also test which monitors get them.

use serde::{Deserialize, Serialize};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_explore::{Registry, Report, SystemUnderTest, audited};
use stormglass_plan::fault::{Fault, Loss, Target};
use stormglass_plan::kind::Kind;
use stormglass_plan::nemesis::Nemesis;
use stormglass_plan::scenario::{Scenario, TimedFault};
use stormglass_plan::workload::Kv;

const SECOND: Duration = Duration::from_secs(1);

#[derive(Clone, Default, Serialize, Deserialize, Debug)]
#[serde(default)]
struct Echo {
    flaw: String,
}

#[derive(Clone, Debug)]
struct Server {
    is_booting: bool,
}

impl Node<Echo> for Server {
    fn on_start(&mut self, cx: &mut Context<'_, Echo>) {
        self.is_booting &= cx.disk().exists("booted");
        cx.disk().open("booted").ok();
        cx.disk().sync_directory();
        cx.set_timer(0, SECOND * 4);
    }
    fn on_timer(&mut self, _timer: u8, _cx: &mut Context<'_, Echo>) {
        self.is_booting = false;
    }
    fn on_message(&mut self, from: Address, request: u64, cx: &mut Context<'_, Echo>) {
        cx.emit(request);
        if !self.is_booting {
            cx.send(from, request);
        }
    }
}

#[derive(Clone, Debug)]
struct Caller {
    flaw: String,
    id: ClientId,
    requests: u64,
    is_open: bool,
}

impl Client<Echo> for Caller {
    fn on_invoke(&mut self, op: KvOp, cx: &mut Context<'_, Echo>) {
        (self.requests, self.is_open) = (self.requests + 1, true);
        let asks_only_n1 = match &self.flaw[..] {
            "client" => self.id == ClientId(1),
            "kind" => matches!(op, KvOp::Write { .. }),
            flaw => flaw == "waits",
        };
        for node in 1..=if asks_only_n1 { 1 } else { 3 } {
            cx.send(NodeId(node), self.requests);
        }
        if self.flaw != "waits" {
            cx.set_timer(0, SECOND / 5);
        }
    }
    fn on_message(&mut self, _from: Address, request: u64, cx: &mut Context<'_, Echo>) {
        if request == self.requests && std::mem::take(&mut self.is_open) {
            cx.complete(Outcome::Ok(KvRet::Written));
        }
    }
    fn on_timer(&mut self, _timer: u8, cx: &mut Context<'_, Echo>) {
        if std::mem::take(&mut self.is_open) {
            cx.complete(Outcome::Info("timeout".into()));
        }
    }
}

/// Objects to one request, and reads only those of its parity. The one called `late` reads all but the first ones.
#[derive(Clone)]
struct Objects(&'static str, u64);

impl Monitor<Echo> for Objects {
    fn name(&self) -> &'static str {
        self.0
    }
    fn reads(&self, request: &u64) -> bool {
        if self.0 == "late" { *request > 10 } else { request % 2 == self.1 % 2 }
    }
    fn on_event(&mut self, _at: Time, _node: NodeId, request: &u64, _world: &dyn View<Echo>) -> Verdict {
        if *request == self.1 { Violation::new(self.0, "it objects").into() } else { Verdict::Ok }
    }
}

impl System for Echo {
    const NAME: &'static str = "echo";
    type Node = Server;
    type Client = Caller;
    type Message = u64;
    type Timer = u8;
    type Event = u64;
    type Op = KvOp;
    type Ret = KvRet;
    fn node(&self, _id: NodeId, _cluster: &Cluster) -> Server {
        Server { is_booting: self.flaw == "hasty and slow" }
    }
    fn client(&self, id: ClientId, _cluster: &Cluster) -> Caller {
        Caller { flaw: self.flaw.clone(), id, requests: 0, is_open: false }
    }
    fn recovers_within(&self, _nodes: usize, _stopped: usize) -> Option<Duration> {
        (self.flaw != "no-promise").then_some(SECOND * if self.flaw.starts_with("hasty") { 2 } else { 6 })
    }
    fn frequent_kind(request: &u64) -> Option<u8> {
        Some((request % 2) as u8)
    }
    fn monitors(&self) -> Vec<Box<dyn Monitor<Echo>>> {
        if self.flaw == "mixed kinds" {
            return vec![Box::new(Objects("late", 12))];
        }
        let all = [Objects("a", 4), Objects("b", 4), Objects("c", 9), Objects("d", 12)];
        all.into_iter().filter(|_| self.flaw == "objections").map(|it| Box::new(it) as _).collect()
    }
}

fn scenario(flaw: &str) -> Scenario {
    Scenario::named("echo")
        .about("It answers.")
        .system("echo")
        .nodes(3)
        .clients(2)
        .param("flaw", flaw)
        .workload(Kv { rate: 20, keys: 2.into(), ..Kv::default() })
}

fn crash(nodes: u32, seconds: u64) -> TimedFault {
    TimedFault::at(SECOND * 2)
        .lasts(SECOND * seconds)
        .inject(Fault::crash(Target::Nodes((1..=nodes).map(NodeId).collect())))
}

fn run(scenario: &Scenario, seed: u64) -> Report {
    let registry = Registry::new().with(SystemUnderTest::<Echo>::unjudged().serving_with_a_majority());
    audited(&registry.get("echo").unwrap().case(scenario).unwrap(), Seed(seed)).unwrap()
}

fn serves(scenario: &Scenario, seed: u64) -> Verdict {
    run(scenario, seed)
        .verdicts
        .into_iter()
        .find(|verdict| verdict.check() == "serves")
        .unwrap_or(Verdict::Ok)
}

#[test]
fn one_client_or_one_kind_of_operation_that_needs_an_absent_node_is_a_violation() {
    assert_eq!(serves(&scenario("").fault(crash(1, 10)), 1), Verdict::Ok);
    for (flaw, starved) in
        [("client", "no request of c1"), ("kind", "no write"), ("waits", "no request of c0")]
    {
        let verdict = serves(&scenario(flaw).fault(crash(1, 10)), 1);
        let summary = &verdict.violation().expect(flaw).summary;
        assert!(summary.contains(starved) && summary.contains("without n1 after 6s"), "{summary}");
    }
}

#[test]
fn nothing_is_owed_before_the_promised_time_or_beyond_the_tolerated_absence() {
    assert_eq!(serves(&scenario("client").fault(crash(1, 6)), 1), Verdict::Ok);
    assert_eq!(serves(&scenario("client").fault(crash(2, 10)), 1), Verdict::Ok);
}

#[test]
fn another_fault_excuses_only_until_the_promised_time_after_its_end() {
    let with_loss_for = |seconds| {
        let loss = Fault::Loss(Loss { rate: Ratio::from_percent(50), from: Target::All, to: Target::All });
        serves(
            &scenario("client")
                .fault(crash(1, 12))
                .fault(TimedFault::at(SECOND * 3).lasts(SECOND * seconds).inject(loss)),
            1,
        )
    };
    assert_eq!(with_loss_for(6), Verdict::Ok);
    assert!(with_loss_for(2).violation().is_some());
}

#[test]
fn without_a_promised_time_the_check_is_undecided() {
    assert!(matches!(serves(&scenario("no-promise").fault(crash(1, 10)), 1), Verdict::Unknown(_)));
}

#[test]
fn a_general_storm_keeps_nodes_away_for_long_enough() {
    let failures = |flaw| {
        let storm = scenario(flaw).nemesis(Nemesis { except: vec![Kind::Surge], ..Nemesis::default() });
        (0..200).filter(|&seed| !serves(&storm, seed).is_ok()).count()
    };
    assert!(failures("client") > 0);
    assert_eq!(failures(""), 0);
}

#[test]
fn monitors_get_their_frequent_events_also_after_others_have_stopped() {
    let report = run(&scenario("objections").clients(1), 1);
    assert_eq!(Vec::from_iter(report.verdicts.iter().map(Verdict::check)), ["a", "b", "c", "d"]);
}

#[test]
fn a_promise_is_tested_although_the_settle_phase_is_longer() {
    let failures = |flaw| {
        let until_the_heal = scenario(flaw).fault(crash(3, 21));
        (0..20).filter(|&seed| run(&until_the_heal, seed).verdict.check() == "recovers").count()
    };
    assert!(failures("hasty and slow") > 0);
    assert_eq!(failures("hasty"), 0);
}

#[test]
fn a_monitor_that_reads_only_a_part_of_a_frequent_kind_does_not_pass() {
    let verdicts = run(&scenario("mixed kinds"), 1).verdicts;
    assert!(
        matches!(&verdicts[..], [Verdict::Unknown(it)] if it.check == "late" && it.reason.contains("frequent_kind")),
        "{verdicts:?}"
    );
}
