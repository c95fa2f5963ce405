//! A scenario is the same value in TOML and in Rust.

use stormglass_core::random::Ratio;
use stormglass_core::time::Duration;
use stormglass_files::Source;
use stormglass_files::scenario_text;
use stormglass_plan::fault::{ClockJump, Crash, Delay, Fault, Target};
use stormglass_plan::kind::Kind;
use stormglass_plan::latency::Latency;
use stormglass_plan::nemesis::{Intensity, Nemesis};
use stormglass_plan::plan::Link;
use stormglass_plan::scenario::{DiskSettings, Expect, Ids, Phases, Scenario, TimedFault};
use stormglass_plan::workload::{Keys, Kv, Mix};

const SMALL: &str = r#"
name = "raft/isolated-leader"
about = "A leader cut off from the majority must not answer reads."
system = "raft"

[cluster]
nodes = 5

[workload.kv]
rate = 50

[[fault]]
at = "3s"
lasts = "2s"
repeat = { every = "5s", times = 3 }
inject = { isolate = { target = "leader" } }
"#;

fn small() -> Scenario {
    let secs = Duration::from_secs;
    Scenario::named("raft/isolated-leader")
        .about("A leader cut off from the majority must not answer reads.")
        .system("raft")
        .nodes(5)
        .workload(Kv { rate: 50, ..Kv::default() })
        .fault(
            TimedFault::at(secs(3)).lasts(secs(2)).repeat(secs(5), 3).inject(Fault::isolate(Target::Leader)),
        )
}

const LARGE: &str = r#"
name = "raft/everything"
about = "Every setting that a scenario has."
system = "raft"
bug = "vote-not-durable"
expect = { violated-by = ["one-leader-per-term", "linearizable"] }
seeds = 2000
checks = ["linearizable", "one-leader-per-term"]

[params]
heartbeat = "50ms"
pre-vote = false
batch = 16

[cluster]
nodes = { min = 3, max = 7 }
clients = 4
ids = "either"

[workload.kv]
keys = 3
rate = 200
mix = { read = 7, write = 2 }
choose = { hot = 0.8 }

[network.link]
latency = { bimodal = { fast = "2ms", slow = "60ms", slow-share = 0.05 } }
loss = 0.01

[disk]
sync = { constant = "3ms" }
atomic-write = 4096

[phases]
warm-up = "500ms"
chaos = "1min"
settle = "10s"

[limits]
events = 5000000

[[fault]]
at = "2.5s"
inject = { crash = { target = ["n1", "n3"], after-effects = 2, unsynced = "everything" } }

[[fault]]
at = "4s"
lasts = "1s"
inject = { delay = { add = { uniform = { min = "0ms", max = "300ms" } } } }

[[fault]]
at = "5s"
inject = { clock-jump = { target = "all", by = "-1.5s" } }

[nemesis]
faults = ["crash", "partition", "clock-drift"]
intensity = "heavy"
clocks = { drift-ppm-max = 100 }
"#;

fn large() -> Scenario {
    let (ms, secs) = (Duration::from_millis, Duration::from_secs);
    let mut nemesis = Nemesis {
        faults: Some(vec![Kind::Crash, Kind::Partition, Kind::ClockDrift]),
        intensity: Intensity::Heavy,
        ..Nemesis::default()
    };
    nemesis.clocks.drift_ppm_max = 100;
    let crash = Fault::Crash(Crash {
        target: Target::Nodes(vec![stormglass_core::id::NodeId(1), stormglass_core::id::NodeId(3)]),
        after_effects: Some(2),
        unsynced: stormglass_core::disk::CrashLoss::Everything,
    });
    let delay = Delay {
        add: Latency::Uniform { min: ms(0), max: ms(300) },
        rate: Ratio::ONE,
        from: Target::All,
        to: Target::All,
    };
    let jump = Fault::ClockJump(ClockJump {
        target: Target::All,
        by: stormglass_core::time::Skew::behind(ms(1_500)),
    });
    Scenario::named("raft/everything")
        .about("Every setting that a scenario has.")
        .system("raft")
        .bug("vote-not-durable")
        .expect(Expect::ViolatedBy(vec!["one-leader-per-term".into(), "linearizable".into()]))
        .seeds(2_000)
        .checks(["linearizable", "one-leader-per-term"])
        .param("heartbeat", "50ms")
        .param("pre-vote", false)
        .param("batch", 16)
        .nodes(3..=7)
        .clients(4)
        .ids(Ids::Either)
        .workload(Kv {
            keys: 3.into(),
            rate: 200,
            mix: Mix { read: 7, write: 2, ..Mix::default() },
            choose: Keys::Hot(Ratio::from_percent(80)),
        })
        .network(Link {
            latency: Latency::Bimodal { fast: ms(2), slow: ms(60), slow_share: Ratio::from_percent(5) },
            loss: Ratio::from_percent(1),
            ..Link::default()
        })
        .disk(DiskSettings { sync: Some(Latency::Constant(ms(3))), atomic_write: Some(4_096) })
        .phases(Phases { warm_up: ms(500), chaos: secs(60), settle: secs(10), ..Phases::default() })
        .limits(stormglass_plan::plan::Limits { events: 5_000_000 })
        .fault(TimedFault::at(ms(2_500)).inject(crash))
        .fault(TimedFault::at(secs(4)).lasts(secs(1)).inject(delay))
        .fault(TimedFault::at(secs(5)).inject(jump))
        .nemesis(nemesis)
}

#[test]
fn the_same_scenario_in_toml_and_in_rust_is_equal() {
    for (text, built) in [(SMALL, small()), (LARGE, large())] {
        let scenario = scenario_text::deserialize(toml::Value::from(text)).expect("the scenario is valid");
        assert_eq!(scenario, built);
    }
}

#[test]
fn a_scenario_written_as_toml_reads_back_equal() {
    let dense = Scenario { cluster: small().cluster, ..large() };
    for scenario in [small(), dense] {
        let text = toml::to_string(&scenario).expect("TOML can represent the scenario");
        let source = Source::new("written.toml", text);
        let again = source.scenario(&["raft"]).unwrap_or_else(|errors| panic!("{errors}\n{}", source.text));
        assert_eq!(again, scenario);
    }
}

/// The parameter `direction` of cuts was called `way` before.
#[test]
fn old_names_of_parameters_still_work() {
    let cut = |name: &str| SMALL.replace("\"leader\" }", &format!("\"leader\", {name} = \"out\" }}"));
    let scenario = |text| Source::new("small.toml", text).scenario(&["raft"]);
    assert_eq!(scenario(cut("way")).unwrap(), scenario(cut("direction")).unwrap());
}
