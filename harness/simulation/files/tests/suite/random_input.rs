//! Random and damaged input. Parsers return an error or a usable value, and never panic.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};
use stormglass_core::op::kv::KvOp;
use stormglass_core::random::Seed;
use stormglass_files::Diagnostics;
use stormglass_files::{Source, to_toml};
use stormglass_plan::nemesis::Nemesis;
use stormglass_plan::plan;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::workload::{Kv, Workload};

const SCENARIO: &str = r#"
name = "raft/storm"
about = "…"
system = "raft"
expect = { violated-by = ["linearizable"] }
[params]
heartbeat = "50ms"
[cluster]
nodes = { min = 3, max = 7 }
ids = "dense"
[workload.kv]
mix = { read = 7, write = 2 }
choose = { hot = 0.8 }
[network]
link = { latency = { bimodal = { fast = "2ms", slow = "60ms", slow-share = 0.05 } }, loss = 0.01 }
links = [{ from = "n1", to = "c0", link = { latency = { table = ["1ms", "2ms"] } } }]
[phases]
chaos = "1min"
[[fault]]
at = "2.5s"
repeat = { every = "2s", times = 3 }
inject = { crash = { target = ["n1", "n3"], after-effects = 2, unsynced = "everything" } }
[[fault]]
at = "5s"
inject = { clock-jump = { target = { random = 2 }, by = "-1.5s" } }
[nemesis]
faults = ["crash", "clock-drift"]
clocks = { drift-ppm-max = 100 }
"#;

/// Valid and invalid parts of files.
const PIECES: &[&str] = &[
    "0",
    "-1",
    "18446744073709551615",
    "99999999999999999999",
    "1e308",
    "-0.0",
    "nan",
    "inf",
    "\"\"",
    "\"5 parsecs\"",
    "\"584y\"",
    "\"999999999999d\"",
    "\"-3s\"",
    "\"n0\"",
    "\"n99\"",
    "\"c5\"",
    "\"leader\"",
    "{}",
    "[]",
    "[[]]",
    "{ min = 9, max = 1 }",
    "{ random = 4000000000 }",
    "{ role = \"x\" }",
    "\n[fault]\n",
    "\n[[fault]]\n",
    "\n[params]\n",
    "'",
    "\"\"\"",
    "#",
    "\\u{0}",
    "é",
    "\u{feff}",
    "🌩",
    "=",
    ",",
    "true",
    "1979-05-27T07:32:00Z",
];

/// Reads a text as a scenario and as a plan, and uses the result. Nothing may panic.
fn read_and_use(text: &str) {
    let source = Source::new("any.toml", text);
    let check = |errors: &Diagnostics| assert!(errors.to_string().contains("any.toml"), "{errors}");
    match source.scenario(&["raft"]) {
        Err(errors) => check(&errors),
        Ok(scenario) if is_small(&scenario) => {
            let plan = plan::<KvOp>(&scenario, Seed(1)).expect("a valid scenario has a plan");
            assert_eq!(plan.problems(), [], "a drawn plan is valid");
        }
        Ok(_) => {}
    }
    match source.plan::<KvOp>(&["raft"]) {
        Err(errors) => check(&errors),
        Ok(plan) => assert!(plan.page().to_string().starts_with(&plan.scenario)),
    }
}

/// Whether a plan can be drawn quickly.
fn is_small(scenario: &Scenario) -> bool {
    let rate = match &scenario.workload {
        Some(Workload::Kv(kv)) => f64::from(kv.rate),
        Some(Workload::Bank(bank)) => f64::from(bank.rate),
        Some(Workload::Lock(lock)) => f64::from(lock.rate),
        Some(Workload::Requests(requests)) => f64::from(requests.rate),
        Some(Workload::Custom(_)) => return false,
        None => 0.0,
    };
    let faults: u32 = scenario.faults.iter().map(|fault| fault.repeat.map_or(1, |repeat| repeat.times)).sum();
    let phases = scenario.phases;
    let traffic = (phases.warm_up + phases.chaos + phases.finish).as_secs_f64();
    scenario.cluster.clients.max < 10_000 && faults < 10_000 && rate * traffic < 10_000.0
}

fn valid_plan() -> String {
    let scenario = Scenario::named("raft/storm")
        .system("raft")
        .nodes(5)
        .workload(Kv { rate: 1, ..Kv::default() })
        .nemesis(Nemesis::default());
    let plan = plan::<KvOp>(&scenario, Seed(117)).expect("the scenario is valid");
    to_toml(&plan).expect("TOML can represent the plan")
}

/// Replaces parts of `text` by pieces, at positions in thousandths of its length.
fn damaged(text: &str, damages: &[(usize, usize, usize)]) -> String {
    let mut text = text.to_owned();
    for &(position, length, piece) in damages {
        let from = text.floor_char_boundary(text.len() * position / 1_000);
        let until = text.floor_char_boundary((from + length).min(text.len())).max(from);
        text.replace_range(from..until, PIECES.get(piece).unwrap_or(&""));
    }
    text
}

/// Replaces a value in a line `key = value` by a piece.
fn with_value(text: &str, value: usize, piece: usize) -> String {
    let starts: Vec<usize> = text.match_indices("= ").map(|(at, _)| at + 2).collect();
    let from = starts[value % starts.len()];
    let length = text[from..].find([',', '\n', '}']).unwrap_or(0);
    format!("{}{}{}", &text[..from], PIECES[piece % PIECES.len()], &text[from + length..])
}

proptest! {
    #![proptest_config(Config { cases: 400, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..Config::default() })]

    #[test]
    fn random_text_does_not_panic(text in any::<String>()) {
        read_and_use(&text);
    }

    #[test]
    fn random_bytes_do_not_panic(bytes in vec(any::<u8>(), 0..200)) {
        match Source::from_bytes("any.toml", bytes) {
            Ok(source) => read_and_use(&source.text),
            Err(errors) => prop_assert!(errors.to_string().contains("UTF-8"), "{errors}"),
        }
    }

    #[test]
    fn damaged_scenarios_do_not_panic(damages in vec((0..1_000usize, 0..20usize, 0..60usize), 1..4)) {
        read_and_use(&damaged(SCENARIO, &damages));
    }

    #[test]
    fn scenarios_with_random_values_do_not_panic(value in any::<usize>(), piece in any::<usize>()) {
        read_and_use(&with_value(SCENARIO, value, piece));
    }

    #[test]
    fn damaged_plans_do_not_panic(damages in vec((0..1_000usize, 0..20usize, 0..60usize), 1..4)) {
        read_and_use(&damaged(&valid_plan(), &damages));
    }

    #[test]
    fn plans_with_random_values_do_not_panic(value in any::<usize>(), piece in any::<usize>()) {
        read_and_use(&with_value(&valid_plan(), value, piece));
    }
}
