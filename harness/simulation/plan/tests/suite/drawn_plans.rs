//! Plans that are drawn from scenarios.

use std::collections::BTreeSet;

use stormglass_core::id::NodeId;
use stormglass_core::op::kv::KvOp;
use stormglass_core::random::Seed;
use stormglass_core::time::{Duration, Time};
use stormglass_plan::fault::{Crash, CrashAtPoint, CrashInRecovery, Fault, HotKey, Surge, Target};
use stormglass_plan::kind::{Family, Kind};
use stormglass_plan::nemesis::{Nemesis, Shape};
use stormglass_plan::plan;
use stormglass_plan::plan::{Disks, Plan, PlannedOperation};
use stormglass_plan::scenario::{DiskSettings, Ids, Scenario, TimedFault};
use stormglass_plan::workload::{Keys, Kv, Mix, Operations, Workload};

/// Its seeds keep the phases, the cluster and the rate. `storms` tests the other shapes.
fn storm() -> Scenario {
    Scenario::named("raft/storm")
        .about("Under all faults, clients see a single copy of the data.")
        .system("raft")
        .nodes(3..=7)
        .clients(4)
        .workload(Kv::default())
        .nemesis(Nemesis::default())
        .shapes([Shape::Spread])
}

/// The storm without faults that add or change operations.
fn storm_without_load_faults() -> Scenario {
    let no_load = |kind: &Kind| kind.family() != Family::Load;
    let kinds = Nemesis::default().kinds(storm().features()).into_iter().filter(no_load).collect();
    storm().nemesis(Nemesis { faults: Some(kinds), ..Nemesis::default() })
}

fn drawn(scenario: &Scenario, seed: u64) -> Plan {
    plan::<KvOp>(scenario, Seed(seed)).expect("the scenario is valid")
}

#[test]
fn a_plan_only_depends_on_the_scenario_and_the_seed() {
    for seed in [0, 1, 117, u64::MAX] {
        assert_eq!(drawn(&storm(), seed), drawn(&storm(), seed));
        assert_ne!(drawn(&storm(), seed).operations, drawn(&storm(), seed ^ 1).operations);
    }
}

#[test]
fn clusters_of_every_size_are_equally_likely() {
    let mut sizes = [0; 8];
    for seed in 0..1_000 {
        let plan = drawn(&storm(), seed);
        sizes[plan.cluster.nodes().len()] += 1;
        assert_eq!(plan.cluster.nodes()[0], NodeId(1));
    }
    assert!(sizes[3..].iter().all(|seeds| (150..=250).contains(seeds)), "{sizes:?}");
    let sparse = drawn(&storm().ids(Ids::Sparse), 1);
    let last = sparse.cluster.nodes().last().expect("the cluster has nodes");
    assert!(last.0 as usize > sparse.cluster.nodes().len(), "{:?}", sparse.cluster);
}

/// All magnitudes from 1 to 60 keys are equally likely. If the range of nodes starts at 1, one seed in eight has 1 or 2 nodes.
#[test]
fn small_and_large_numbers_of_keys_and_nodes_are_drawn() {
    let (mut keys, mut small) = ([0; 3], 0);
    for seed in 0..400 {
        let plan = drawn(&storm_without_load_faults().nodes(1..=7), seed);
        let used: BTreeSet<u64> = plan.operations.iter().filter_map(|planned| planned.op.key()).collect();
        assert!(used.len() <= 60);
        keys[match used.len() {
            0..4 => 0,
            4..16 => 1,
            _ => 2,
        }] += 1;
        small += usize::from(plan.cluster.nodes().len() <= 2);
    }
    assert!(keys.iter().all(|seeds| (90..180).contains(seeds)), "{keys:?}");
    assert!((30..70).contains(&small), "{small} clusters of one or two nodes");
}

#[test]
fn every_written_value_is_unique() {
    for seed in 0..20 {
        let plan = drawn(&storm(), seed);
        let mut values = BTreeSet::new();
        for planned in &plan.operations {
            match *planned.op.get() {
                KvOp::Read { .. } => {}
                KvOp::Write { value, .. } | KvOp::Cas { value, .. } => {
                    assert!(value != 0 && values.insert(value), "{value} is written twice");
                }
            }
        }
    }
}

#[test]
fn operations_are_invoked_in_the_phases_warm_up_chaos_and_finish() {
    let plan = drawn(&storm(), 7);
    let timeline = plan.timeline;
    assert!(plan.operations.is_sorted_by_key(|planned| (planned.at, planned.id)));
    let between = |from: Time, until: Time| {
        let inside = plan.operations.iter().filter(|planned| from <= planned.at && planned.at < until);
        inside.count()
    };
    // 21 s of 100 operations each: 2,100 ± 5 σ.
    let traffic = between(Time::ZERO, timeline.chaos);
    assert!((1_870..=2_330).contains(&traffic), "{traffic} operations in warm-up and chaos");
    assert_eq!(between(timeline.chaos, timeline.settle), 0);
    let fresh = between(timeline.settle, timeline.settle + Duration::from_secs(1));
    assert!((50..=150).contains(&fresh), "{fresh} operations after the settle phase");
    assert_eq!(between(timeline.end, Time::MAX), 0);
}

/// If there are many keys, only one client reads each.
#[test]
fn three_clients_read_each_used_key_at_the_end() {
    let plan = drawn(&storm().workload(Kv { keys: 5.into(), ..Kv::default() }), 7);
    let last = plan.timeline.settle + Duration::from_secs(1);
    for key in 0..5 {
        let reads = plan.operations.iter().filter(|planned| planned.at >= last);
        let readers: BTreeSet<_> =
            reads.filter(|planned| planned.op == KvOp::Read { key }).map(|planned| planned.client).collect();
        assert_eq!(readers.len(), 3, "key {key}");
    }
    let many = storm().workload(Kv { keys: 1_000.into(), ..Kv::default() });
    let finals = drawn(&many, 7).operations.iter().filter(|planned| planned.at >= last).count();
    assert!((500..=1_000).contains(&finals), "{finals} final reads of 1,000 keys");
}

#[test]
fn the_mix_and_the_hot_key_have_the_configured_shares() {
    let kv = Kv {
        keys: 100.into(),
        rate: 1_000,
        mix: Mix { read: 7, write: 2, cas: 1 },
        choose: Keys::Hot(stormglass_core::random::Ratio::from_percent(80)),
    };
    let plan = drawn(&storm_without_load_faults().workload(kv), 3);
    let share = |chosen: &dyn Fn(&KvOp) -> bool| {
        let chaos = plan.operations.iter().filter(|planned| planned.at < plan.timeline.chaos);
        let count = chaos.clone().filter(|planned| chosen(planned.op.get())).count();
        count as f64 / chaos.count() as f64
    };
    for (kind, expected) in [("read", 0.7), ("write", 0.2), ("cas", 0.1)] {
        let measured = share(&|op| op.kind() == kind);
        assert!((measured - expected).abs() < 0.02, "{kind}: {measured}");
    }
    let hot = share(&|op| op.key() == 0);
    assert!((hot - 0.8).abs() < 0.02, "hot: {hot}");
}

/// The storm without a nemesis, and with this fault from 6 s to 11 s.
fn with_load_fault(inject: Fault) -> Plan {
    let secs = Duration::from_secs;
    let fault = TimedFault::at(secs(6)).lasts(secs(5)).inject(inject);
    drawn(&Scenario { nemesis: None, params: toml::Table::new(), ..storm() }.fault(fault), 7)
}

fn key_of(planned: &PlannedOperation) -> u64 {
    planned.op.get::<KvOp>().key()
}

fn during_fault(planned: &PlannedOperation) -> bool {
    (Time::ZERO + Duration::from_secs(6)..Time::ZERO + Duration::from_secs(11)).contains(&planned.at)
}

#[test]
fn a_surge_adds_operations_and_does_not_change_others() {
    let usual = drawn(&Scenario { nemesis: None, params: toml::Table::new(), ..storm() }, 7).operations;
    let surged = with_load_fault(Fault::Surge(Surge { factor: 4 }));
    assert!(surged.operations.is_sorted_by_key(|planned| planned.at));
    let ids: BTreeSet<u64> = usual.iter().map(|planned| planned.id).collect();
    let (kept, added): (Vec<_>, Vec<_>) =
        surged.operations.into_iter().partition(|planned| ids.contains(&planned.id));
    assert_eq!(kept, usual);
    assert_eq!(added.len() as u64, surged.faults[0].operations);
    assert!(added.iter().all(during_fault));
    // Three times 100 a second for 5 s: 1,500 ± 5 σ.
    assert!((1_300..=1_700).contains(&added.len()), "{} operations added", added.len());
}

#[test]
fn a_hot_key_changes_its_share_of_operations_while_it_is_active() {
    let before_last = |plan: Plan| {
        let chaos = plan.timeline.chaos;
        plan.operations.into_iter().filter(|planned| planned.at < chaos).collect::<Vec<_>>()
    };
    let usual = before_last(drawn(&Scenario { nemesis: None, params: toml::Table::new(), ..storm() }, 7));
    let hot =
        with_load_fault(Fault::HotKey(HotKey { share: stormglass_core::random::Ratio::from_percent(80) }));
    let moved = hot.faults[0].operations;
    let hot = before_last(hot);
    assert_eq!(hot.len(), usual.len());
    let (inside, outside): (Vec<_>, Vec<_>) =
        hot.iter().zip(&usual).partition(|(planned, _)| during_fault(planned));
    assert!(outside.iter().all(|(planned, usual)| key_of(planned) == key_of(usual)));
    let share = moved as f64 / inside.len() as f64;
    assert!((share - 0.8).abs() < 0.1, "{moved} of {} moved", inside.len());
    let on_hot_key = inside.iter().filter(|(planned, _)| key_of(planned) == 0).count();
    assert!(on_hot_key as u64 >= moved);
}

/// The draws of faults, environment and operations are independent.
#[test]
fn one_setting_does_not_change_other_draws() {
    for seed in 0..50 {
        let plan = drawn(&storm_without_load_faults(), seed);
        let without_faults = drawn(
            &Scenario { nemesis: None, params: toml::Table::new(), ..storm_without_load_faults() },
            seed,
        );
        assert_eq!(without_faults.operations, plan.operations);
        assert_eq!(without_faults.cluster, plan.cluster);
        let slow = drawn(&storm_without_load_faults().workload(Kv { rate: 10, ..Kv::default() }), seed);
        assert_eq!(slow.faults, plan.faults);
        assert_eq!(slow.network, plan.network);
        let timed = TimedFault::at(Duration::from_secs(3)).inject(Fault::isolate(Target::Leader));
        let more = drawn(&storm_without_load_faults().fault(timed), seed);
        let mut drawn_only = more.faults;
        drawn_only.retain(|fault| fault.id < 1_000_000);
        assert_eq!(drawn_only, plan.faults);
    }
}

/// They end at the end of the idle phase at the latest.
#[test]
fn timed_faults_begin_and_end_at_their_times() {
    let secs = Duration::from_secs;
    let fault =
        TimedFault::at(secs(3)).lasts(secs(1)).repeat(secs(5), 4).inject(Fault::isolate(Target::Leader));
    let last = TimedFault::at(secs(20)).inject(Fault::crash(Target::All));
    let scenario = Scenario { nemesis: None, params: toml::Table::new(), ..storm() }.fault(fault).fault(last);
    let plan = drawn(&scenario, 1);
    let times: Vec<(String, String)> =
        plan.faults.iter().map(|fault| (fault.at.to_string(), fault.until.to_string())).collect();
    let expected = [
        ("3.000s", "4.000s"),
        ("8.000s", "9.000s"),
        ("13.000s", "14.000s"),
        ("18.000s", "19.000s"),
        ("20.000s", "23.000s"),
    ];
    assert_eq!(times, expected.map(|(at, until)| (at.to_owned(), until.to_owned())));
}

#[test]
fn settings_of_disks_are_drawn_unless_the_scenario_sets_them() {
    let disks = |settings: DiskSettings| -> Vec<Disks> {
        (0..200).map(|seed| drawn(&storm().disk(settings.clone()), seed).disk).collect()
    };
    let free = disks(DiskSettings::default());
    let units: BTreeSet<u32> = free.iter().map(|disk| disk.atomic_write).collect();
    assert_eq!(units, BTreeSet::from([1, 512, 4_096]));
    let fixed = disks(DiskSettings { atomic_write: Some(8), ..DiskSettings::default() });
    for (free, fixed) in free.iter().zip(&fixed) {
        assert_eq!((&fixed.sync, fixed.atomic_write), (&free.sync, 8));
    }
}

/// Some have both in the same recovery.
#[test]
fn storms_mix_process_crashes_and_power_losses() {
    let (mut mixed, mut in_one_recovery) = (0, 0);
    for seed in 0..300 {
        let mut losses = Vec::new();
        for fault in drawn(&storm(), seed).faults {
            match fault.inject {
                Fault::Crash(Crash { unsynced, .. }) | Fault::CrashAtPoint(CrashAtPoint { unsynced, .. }) => {
                    losses.push(unsynced);
                }
                Fault::CrashInRecovery(CrashInRecovery { first_unsynced: Some(first), unsynced, .. }) => {
                    in_one_recovery += u32::from(!first.is_power_loss() && unsynced.is_power_loss());
                    losses.extend([first, unsynced]);
                }
                _ => {}
            }
        }
        let power_losses = losses.iter().filter(|loss| loss.is_power_loss()).count();
        mixed += u32::from(power_losses > 0 && power_losses < losses.len());
    }
    assert!(mixed > 80 && in_one_recovery > 30, "{mixed} seeds, {in_one_recovery} recoveries");
}

#[test]
fn a_workload_that_does_not_match_the_system_is_rejected() {
    let scenario = storm().workload(Workload::Custom(toml::Table::new()));
    let problem = plan::<KvOp>(&scenario, Seed(1)).expect_err("the system needs the workload kv");
    assert_eq!(problem.path, "workload");
    assert!(problem.to_string().contains("`kv`, not `custom`"), "{problem}");
    let problem = Workload::Kv(Kv::default())
        .custom::<toml::Table>()
        .expect_err("the workload kv has no custom settings");
    assert_eq!(problem.path, "workload");
}

#[test]
fn an_error_in_a_custom_workload_has_its_path() {
    #[derive(Debug, serde::Deserialize)]
    #[serde(deny_unknown_fields)]
    struct Settings {
        #[serde(rename = "rate")]
        _rate: u32,
    }
    let workload = |line: &str| Workload::Custom(toml::from_str(line).expect("the line is valid TOML"));
    assert!(workload("rate = 3").custom::<Settings>().is_ok());
    for (line, path) in [("rate = \"3\"", "workload.custom.rate"), ("rat = 3", "workload.custom.rat")] {
        let problem = workload(line).custom::<Settings>().expect_err("the setting is invalid");
        assert_eq!(problem.path, path, "{problem}");
    }
}
