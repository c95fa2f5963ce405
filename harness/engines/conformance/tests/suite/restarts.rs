//! A node comes back on every engine, also after crashes that are shorter than a step of the engine.

use std::ops::ControlFlow;

use stormglass_conformance::engines::{EngineId, case};
use stormglass_explore::Sweep;

/// Raft with two nodes serves nothing unless both run.
fn scenario(lasts: u64, every: u64) -> String {
    format!(
        r#"
name = "restarts"
about = "Both nodes come back."
system = "raft"
cluster = {{ nodes = 2, clients = 2 }}
workload.kv.rate = 10
phases = {{ warm-up = "500ms", chaos = "100ms" }}

[[fault]]
at = "510ms"
lasts = "{lasts}us"
repeat = {{ every = "{every}us", times = 4 }}
inject = {{ crash = {{ target = "n1", unsynced = "nothing" }} }}
"#
    )
}

#[test]
fn a_node_restarts_after_short_crashes_in_a_row() {
    for engine in EngineId::VIRTUAL {
        for lasts in [200, 700, 1_200, 1_900, 2_100] {
            for gap in [100, 400, 1_000, 1_600] {
                let case = case("restarts", &scenario(lasts, lasts + gap), engine);
                let sweep = Sweep { seeds: 0..1, jobs: 1 }.run(&case, |report| {
                    assert!(report.verdict.is_ok(), "{engine:?} {lasts} {gap}: {}", report.verdict);
                    ControlFlow::Continue(())
                });
                sweep.unwrap();
            }
        }
    }
}
