//! Plans printed for people.

use insta::assert_snapshot;
use stormglass_core::id::{ClientId, NodeId};
use stormglass_core::op::kv::KvOp;
use stormglass_core::random::Seed;
use stormglass_core::time::Duration;
use stormglass_plan::fault::{Clients, Direction, Fault, Partition, Target};
use stormglass_plan::kind::Family;
use stormglass_plan::kind::Kind;
use stormglass_plan::latency::Latency;
use stormglass_plan::nemesis::Shape;
use stormglass_plan::nemesis::{Intensity, Nemesis};
use stormglass_plan::plan;
use stormglass_plan::plan::{DirectedLink, Link, Network};
use stormglass_plan::scenario::{Ids, Scenario, TimedFault};
use stormglass_plan::workload::Kv;

fn storm() -> Scenario {
    Scenario::named("raft/storm")
        .about("Under all faults, clients see a single copy of the data.")
        .system("raft")
        .bug("vote-not-durable")
        .param("heartbeat", "50ms")
        .param("pre-vote", true)
        .nodes(3..=7)
        .clients(4)
        .workload(Kv::default())
        .nemesis(Nemesis::default())
}

fn page(scenario: &Scenario, seed: u64) -> String {
    let plan = plan::<KvOp>(scenario, Seed(seed)).expect("the scenario is valid");
    plan.page().to_string()
}

#[test]
fn a_plan_with_drawn_faults_prints_as_a_page() {
    assert_snapshot!(page(&storm().shapes([Shape::Spread, Shape::Dense, Shape::Long, Shape::Lasting]), 117), @r#"
    raft/storm   seed 117   raft with bug vote-not-durable

    cluster   4 nodes n1–n4, 4 clients
    params    heartbeat = "50ms"
              pre-vote = true
    network   830us–3.32ms, duplicates 0.29%
    disk      sync 4.36ms–17.44ms
    phases    warm-up to 1.000s, chaos to 21.000s, idle to 23.000s, settle to 28.000s, finish to 30.000s
    faults    41
        1.000s – 23.000s  delay 0.09% of messages by 405.5ms–811ms
        1.184s –  4.094s  lying-sync leader, 7.35% of syncs
        1.242s –  1.650s  isolate leader, inward only
        2.541s –  2.610s  isolate leader
        2.541s …          isolate next-leader, for 837ms
        2.710s –  4.644s  surge of 6 times the usual rate
        3.057s –  3.247s  ring
        3.832s            bit-rot leader, 2 bits
        4.399s –  7.266s  slow leader, each step takes 1.974ms more
        6.071s –  6.311s  fail-sync leader, 1.94% of syncs
        6.144s            bit-rot one, 3 bits
        6.712s –  6.805s  ring
        7.101s            bit-rot one, 8 bits
        7.357s –  7.661s  lying-sync one, 4.81% of syncs
        7.511s –  8.437s  surge of 4 times the usual rate
        9.257s – 12.759s  slow minority, work takes 17 times as long, each step takes 4.703ms more
       10.214s            bit-rot one, 6 bits
       10.504s – 11.087s  only one kind of traffic: loss 1.14% of messages
       10.917s – 11.514s  surge of 5 times the usual rate
       11.459s – 12.429s  lying-sync one, 1.16% of syncs
       11.624s – 12.040s  fail-sync one, 1.14% of syncs
       12.404s            bit-rot one, 1 bit
       13.445s – 13.734s  isolate leader
       13.445s …          isolate next-leader, for 544ms
       13.936s – 16.190s  surge of 4 times the usual rate
       13.977s – 15.254s  ring
       14.465s – 15.419s  lying-sync leader, 52.49% of syncs
       15.914s            bit-rot one, 7 bits
       16.923s – 18.726s  surge of 5 times the usual rate
       17.474s – 17.686s  fail-sync all, 2.75% of syncs
       17.984s – 19.705s  slow minority, work takes 16 times as long, each step takes 334us more
       18.760s – 19.512s  lying-sync one, 3.71% of syncs
                … 9 more
    workload  5631 operations on 1 key: 1141 cas, 2294 read, 2196 write
        0.006s  c0  read 0
        0.009s  c3  read 0
        0.014s  c2  cas 0 0 ⇒ 3
        0.019s  c0  write 0 ← 4
        0.022s  c2  read 0
        0.029s  c1  write 0 ← 6
        0.033s  c1  read 0
        0.036s  c3  cas 0 6 ⇒ 8
                … 5623 more
    "#);
}

#[test]
fn a_plan_with_special_links_and_a_timed_fault_prints_as_a_page() {
    let link = |from: NodeId, to| DirectedLink {
        from: from.into(),
        to,
        link: Link { latency: Latency::Constant(Duration::from_millis(80)), ..Link::default() },
    };
    let network = Network {
        link: Link::default(),
        links: vec![link(NodeId(1), NodeId(2).into()), link(NodeId(2), ClientId(0).into())],
    };
    let partition = Fault::Partition(Partition {
        side: Target::Nodes(vec![NodeId(1), NodeId(2)]),
        direction: Direction::Out,
        clients: Clients::Cut,
    });
    let scenario = Scenario { nemesis: None, bug: None, ..storm() }
        .nodes(4)
        .network(network)
        .workload(Kv { rate: 1, ..Kv::default() })
        .fault(TimedFault::at(Duration::from_secs(2)).inject(partition));
    assert_snapshot!(page(&scenario, 1), @r#"
    raft/storm   seed 1   raft

    cluster   4 nodes n1–n4, 4 clients
    params    heartbeat = "50ms"
              pre-vote = true
    network   1ms–10ms
              n1 → n2: 80ms
              n2 → c0: 80ms
    disk      sync 1ms–5ms
    phases    warm-up to 1.000s, chaos to 21.000s, idle to 23.000s, settle to 28.000s, finish to 30.000s
    faults    1
        2.000s – 23.000s  partition n1 n2 from the others, outward only, clients too
    workload  69 operations on 15 keys: 3 cas, 51 read, 15 write
        0.085s  c0  read 16
        0.309s  c2  write 21 ← 2
        1.198s  c3  read 22
        1.244s  c3  write 17 ← 4
        1.519s  c1  write 18 ← 5
        1.774s  c0  write 4 ← 6
        3.362s  c0  write 19 ← 7
        3.551s  c1  write 25 ← 8
                … 61 more
    "#);
}

#[test]
fn a_page_has_at_most_sixty_lines_of_limited_length() {
    let heavy = Nemesis { faults: Some(every_kind()), intensity: Intensity::Heavy, ..Nemesis::default() };
    let scenario = storm().nodes(1..=40).ids(Ids::Either).nemesis(heavy);
    for seed in 0..300 {
        let page = page(&scenario, seed);
        assert!(page.lines().count() <= 60, "seed {seed}:\n{page}");
        assert!(page.lines().all(|line| line.chars().count() <= 140), "seed {seed}:\n{page}");
    }
}

/// The kinds up to `stale-client` that need neither regions nor encoded messages.
fn every_kind() -> Vec<Kind> {
    let needs_nothing =
        |kind: &Kind| *kind <= Kind::StaleClient && kind.family() != Family::Region && *kind != Kind::Corrupt;
    Kind::ALL.iter().copied().filter(needs_nothing).collect()
}
