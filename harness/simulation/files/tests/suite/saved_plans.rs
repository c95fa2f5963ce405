//! Saved plans: they read back equal, and invalid files are rejected with an error.

use insta::assert_snapshot;
use stormglass_core::id::NodeId;
use stormglass_core::op::kv::KvOp;
use stormglass_core::random::Seed;
use stormglass_core::time::Duration;
use stormglass_files::{Source, to_toml};
use stormglass_plan::fault::{Fault, Target};
use stormglass_plan::kind::Family;
use stormglass_plan::kind::Kind;
use stormglass_plan::nemesis::{Intensity, Nemesis};
use stormglass_plan::plan;
use stormglass_plan::plan::Plan;
use stormglass_plan::scenario::{Ids, Phases, Scenario, TimedFault};
use stormglass_plan::trigger::Trigger;
use stormglass_plan::workload::Kv;

fn storm() -> Scenario {
    Scenario::named("raft/storm")
        .about("Under all faults, clients see a single copy of the data.")
        .system("raft")
        .param("heartbeat", "50ms")
        .nodes(1..=7)
        .clients(4)
        .ids(Ids::Either)
        .workload(Kv::default())
        .nemesis(Nemesis { faults: Some(every_kind()), intensity: Intensity::Heavy, ..Nemesis::default() })
}

/// A plan with few lines.
fn short() -> Plan {
    let secs = Duration::from_secs;
    let scenario = Scenario {
        nemesis: None,
        ..storm().nodes(3).clients(2).ids(Ids::Dense).workload(Kv {
            keys: 2.into(),
            rate: 2,
            ..Kv::default()
        })
    };
    let phases = Phases { warm_up: secs(1), chaos: secs(2), idle: secs(1), settle: secs(1), finish: secs(1) };
    let isolate = TimedFault::at(secs(1)).lasts(secs(1)).inject(Fault::isolate(Target::Leader));
    let crash = TimedFault::at(secs(2)).inject(Fault::crash(Target::Nodes(vec![NodeId(1), NodeId(3)])));
    plan::<KvOp>(&scenario.phases(phases).fault(isolate).fault(crash), Seed(117))
        .expect("the scenario is valid")
}

fn read(text: &str) -> Result<Plan, String> {
    Source::new("failing.toml", text).plan::<KvOp>(&["raft", "lock"]).map_err(|errors| errors.to_string())
}

/// The error after `from` is replaced by `to` in the saved short plan, once.
fn error(from: &str, to: &str) -> String {
    let text = to_toml(&short()).expect("TOML can represent the plan");
    assert!(text.contains(from), "the plan does not contain {from:?}:\n{text}");
    read(&text.replacen(from, to, 1)).expect_err("the plan is invalid")
}

#[test]
fn a_saved_plan_has_a_line_for_each_fault_and_operation() {
    assert_snapshot!(to_toml(&short()).unwrap(), @r#"
    # A Stormglass plan: exactly what happens in one run. The command `replay FILE` runs it.
    # You can edit it: remove faults and operations, or change their times. Keep the ids, because they key the random choices:
    # the rest of the run then has the same delays and losses as before.
    format = 4
    scenario = "raft/storm"
    system = "raft"
    seed = 117
    params = { heartbeat = "50ms" }
    cluster = { nodes = ["n1", "n2", "n3"], clients = 2 }
    timeline = { warm-up = "1s", chaos = "3s", heal = "4s", settle = "5s", end = "6s" }
    network = { link = { latency = { uniform = { min = "1ms", max = "10ms" } } } }
    disk = { sync = { uniform = { min = "1ms", max = "5ms" } } }
    limits = { events = 100000000 }
    faults = [
      { id = 1000000, at = "1s", until = "2s", inject = { isolate = { target = "leader" } } },
      { id = 2000000, at = "2s", until = "4s", inject = { crash = { target = ["n1", "n3"], unsynced = { sectors = 0.5 } } } },
    ]
    operations = [
      { id = 1, at = "312.598ms", client = "c0", op = { read = { key = 0 } } },
      { id = 2, at = "462.041ms", client = "c1", op = { read = { key = 1 } } },
      { id = 3, at = "744.402ms", client = "c1", op = { cas = { key = 1, expect = 0, value = 3 } } },
      { id = 4, at = "997.611ms", client = "c0", op = { write = { key = 0, value = 4 } } },
      { id = 5, at = "1103.486ms", client = "c1", op = { read = { key = 1 } } },
      { id = 6, at = "1479.854ms", client = "c0", op = { write = { key = 0, value = 6 } } },
      { id = 7, at = "1660.337ms", client = "c0", op = { read = { key = 0 } } },
      { id = 8, at = "1815.74ms", client = "c1", op = { cas = { key = 1, expect = 3, value = 8 } } },
      { id = 9, at = "2230.902ms", client = "c1", op = { cas = { key = 0, expect = 6, value = 9 } } },
      { id = 10, at = "2720.694ms", client = "c1", op = { read = { key = 0 } } },
      { id = 11, at = "5347.822ms", client = "c1", op = { write = { key = 0, value = 11 } } },
      { id = 12, at = "5.5s", client = "c1", op = { cas = { key = 1, expect = 8, value = 12 } } },
      { id = 13, at = "5.55s", client = "c0", op = { read = { key = 0 } } },
      { id = 14, at = "5.6s", client = "c1", op = { read = { key = 1 } } },
      { id = 15, at = "5.65s", client = "c1", op = { read = { key = 0 } } },
      { id = 16, at = "5.7s", client = "c0", op = { read = { key = 1 } } },
    ]
    "#);
}

#[test]
fn a_saved_plan_reads_back_equal() {
    assert_eq!(read(&to_toml(&short()).unwrap()), Ok(short()));
    for seed in (0..30).chain([u64::MAX]) {
        let plan = plan::<KvOp>(&storm(), Seed(seed)).unwrap();
        assert_eq!(plan.problems(), []);
        assert_eq!(read(&to_toml(&plan).unwrap()).as_ref(), Ok(&plan), "seed {seed}");
    }
}

#[test]
fn a_truncated_plan_is_rejected_wherever_it_is_cut() {
    let text = to_toml(&short()).unwrap();
    let whole = text.trim_end().len();
    for cut in (0..whole).filter(|&cut| text.is_char_boundary(cut)) {
        assert!(read(&text[..cut]).is_err(), "cut at byte {cut}: …{}", &text[cut.saturating_sub(40)..cut]);
    }
    assert_snapshot!(read(&text[..whole - 30]).unwrap_err(), @r#"
        error: unclosed inline table
          --> failing.toml:34:44
           |
        34 |   { id = 16, at = "5.7s", client = "c0", op
           |                                            ^ expected `}`
        "#);
    assert_snapshot!(read(&text[..text.find("faults =").unwrap()]).unwrap_err(), @"
    error: `faults` is missing
     --> failing.toml:1:1
      |
    1 | # A Stormglass plan: exactly what happens in one run. The command `replay FILE` runs it.
      | ^ expected `faults = …`
    ");
}

#[test]
fn a_plan_with_another_format_is_rejected() {
    assert_snapshot!(error("format = 4", "format = 5"), @"
    error: the plan has format 5, which this version cannot read
     --> failing.toml:4:10
      |
    4 | format = 5
      |          ^ expected a format from 1 to 4
      |
      = help: a newer version of Stormglass saved the plan: use that version to replay it
    ");
    assert_snapshot!(error("format = 4", "format = 0\nunheard-of = 3"), @"
    error: the plan has format 0, which this version cannot read
     --> failing.toml:4:10
      |
    4 | format = 0
      |          ^ expected a format from 1 to 4
      |
      = help: an older version of Stormglass saved the plan: use that version, or draw the plan again from its seed
    ");
}

#[test]
fn a_plan_for_an_unknown_system_is_rejected() {
    assert_snapshot!(error("system = \"raft\"", "system = \"rift\""), @r#"
        error: unknown system `rift`
         --> failing.toml:6:10
          |
        6 | system = "rift"
          |          ^^^^^^ expected one of `raft`, `lock`
          |
          = help: did you mean `raft`?
        "#);
}

#[test]
fn a_scenario_is_not_a_plan() {
    assert_snapshot!(read("name = \"raft/storm\"\nabout = \"\"\nsystem = \"raft\"\n").unwrap_err(), @r#"
    error: this is not a complete plan: `format` is missing
     --> failing.toml:1:1
      |
    1 | name = "raft/storm"
      | ^ expected a plan, which begins with `format = 4`
    "#);
}

#[test]
fn an_operation_of_an_absent_client_is_rejected() {
    assert_snapshot!(error("client = \"c1\"", "client = \"c7\""), @r#"
    error: c7 is not in the cluster of this plan
      --> failing.toml:20:40
       |
    20 |   { id = 2, at = "462.041ms", client = "c7", op = { read = { key = 1 } } },
       |                                        ^^^^ expected one of c0, c1
    "#);
}

#[test]
fn a_fault_on_an_absent_node_is_rejected() {
    assert_snapshot!(error("\"n1\", \"n3\"]", "\"n1\", \"n4\"]"), @r#"
    error: n4 is not in the cluster of this plan
      --> failing.toml:16:81
       |
    16 |   { id = 2000000, at = "2s", until = "4s", inject = { crash = { target = ["n1", "n4"], unsynced = { sectors = 0.5 } } } },
       |                                                                                 ^^^^ expected one of n1, n2, n3
    "#);
    assert_snapshot!(error("[\"n1\", \"n2\", \"n3\"]", "[\"n1\", \"n2\", \"n1\"]"), @r#"
        error: n1 is named twice
         --> failing.toml:9:11
          |
        9 | cluster = { nodes = ["n1", "n2", "n1"], clients = 2 }
          |           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ expected each node once
        "#);
}

#[test]
fn times_out_of_order_are_rejected() {
    assert_snapshot!(error("id = 2000000, at = \"2s\"", "id = 2000000, at = \"0.5s\""), @r#"
    error: the times are out of order: 0.500s follows 1.000s
      --> failing.toml:16:24
       |
    16 |   { id = 2000000, at = "0.5s", until = "4s", inject = { crash = { target = ["n1", "n3"], unsynced = { sectors = 0.5 } } } },
       |                        ^^^^^^ expected 1.000s or later
       |
       = help: move the line to its place in the order of times
    "#);
    assert_snapshot!(error("until = \"2s\"", "until = \"0.5s\""), @r#"
    error: the fault ends before it begins
      --> failing.toml:15:38
       |
    15 |   { id = 1000000, at = "1s", until = "0.5s", inject = { isolate = { target = "leader" } } },
       |                                      ^^^^^^ expected 1.000s or later
    "#);
    assert_snapshot!(error("until = \"2s\"", "until = \"1h\""), @r#"
        error: the fault lasts until 3600.000s, but all faults end at 4.000s
          --> failing.toml:15:38
           |
        15 |   { id = 1000000, at = "1s", until = "1h", inject = { isolate = { target = "leader" } } },
           |                                      ^^^^ expected at most 4.000s, the plan's timeline.heal
        "#);
    assert_snapshot!(error("settle = \"5s\"", "settle = \"3s\""), @r#"
    error: settle is before heal
      --> failing.toml:10:66
       |
    10 | timeline = { warm-up = "1s", chaos = "3s", heal = "4s", settle = "3s", end = "6s" }
       |                                                                  ^^^^ expected 4.000s or later
    "#);
}

#[test]
fn duplicate_ids_are_rejected() {
    assert_snapshot!(error("{ id = 2, ", "{ id = 1, "), @r#"
    error: the id 1 is used twice
      --> failing.toml:20:10
       |
    20 |   { id = 1, at = "462.041ms", client = "c1", op = { read = { key = 1 } } },
       |          ^ expected a unique number
       |
       = help: an id keys the random choices of its entry; entries with the same id would get the same ones
    "#);
}

#[test]
fn an_unknown_operation_is_rejected() {
    assert_snapshot!(error("{ read = {", "{ raed = {"), @r#"
    error: unknown value `raed`
      --> failing.toml:19:53
       |
    19 |   { id = 1, at = "312.598ms", client = "c0", op = { raed = { key = 0 } } },
       |                                                     ^^^^ expected one of `read`, `write`, `cas`
       |
       = help: did you mean `read`?
    "#);
}

/// The kinds up to `stale-client` that need neither regions nor encoded messages.
fn every_kind() -> Vec<Kind> {
    let needs_nothing =
        |kind: &Kind| *kind <= Kind::StaleClient && kind.family() != Family::Region && *kind != Kind::Corrupt;
    Kind::ALL.iter().copied().filter(needs_nothing).collect()
}

#[test]
fn an_unknown_field_of_an_operation_is_rejected() {
    assert_snapshot!(error("{ key = 0 }", "{ kye = 0 }"), @r#"
        error: unknown field `kye`
          --> failing.toml:19:62
           |
        19 |   { id = 1, at = "312.598ms", client = "c0", op = { read = { kye = 0 } } },
           |                                                              ^^^ expected `key`
           |
           = help: did you mean `key`?
        "#);
}

/// A short plan whose first fault has a trigger, and the text of that trigger.
fn triggered() -> (Plan, String) {
    let mut plan = short();
    let operation = plan.operations[1].id;
    plan.faults[0].after = Some(Trigger::answer(operation, 2));
    (plan, format!("after = {{ answer = {{ operation = {operation}, message = 2 }} }}"))
}

#[test]
fn a_trigger_is_saved_in_the_line_of_its_fault() {
    let (plan, trigger) = triggered();
    let text = to_toml(&plan).unwrap();
    assert!(
        text.contains(&format!("{trigger}, inject = {{ isolate")) && !text.contains("stormglass"),
        "{text}"
    );
    assert_eq!(Source::new("plan.toml", &text).plan::<KvOp>(&["raft"]), Ok(plan));
}

#[test]
fn a_wrong_trigger_is_rejected() {
    let (plan, trigger) = triggered();
    let text = to_toml(&plan).unwrap();
    for (old, new, expected) in [
        (&trigger[..], "after = { answer = { operation = 999999 } }", "no operation with the id 999999"),
        (&trigger, "after = { anwser = { operation = 1 } }", "anwser"),
        (&trigger, "after = { answer = { operation = 1, mesage = 2 } }", "mesage"),
        ("message = 2", "message = 0", "messages are counted from 1"),
    ] {
        let error = Source::new("plan.toml", text.replace(old, new)).plan::<KvOp>(&["raft"]).unwrap_err();
        assert!(error.to_string().contains(expected), "{error}");
    }
}
