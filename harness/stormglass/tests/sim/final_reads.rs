//! The last operations of a workload have enough time to count as stuck.

use stormglass::core::op::kv::{KvOp, KvRet};
use stormglass::plan::nemesis::Profile;
use stormglass::plan::workload::Kv;
use stormglass::prelude::*;

/// With one client, the final read of the only key is the last operation of a run.
fn run(hangs_at: Option<usize>, count: impl Fn(usize) + Send + Sync + 'static) {
    let mut sim =
        stormglass::Sim::<u64, KvOp, KvRet>::with_workload(Kv { keys: 1.into(), rate: 2, ..Kv::default() });
    sim.node(async |_| std::future::pending().await);
    let mut begun = 0;
    sim.workload_clients(1, async move |_, _| {
        begun += 1;
        if hangs_at == Some(begun) {
            std::future::pending::<()>().await;
        }
        Outcome::Ok(KvRet::Written)
    });
    sim.judge("count", move |history| {
        count(history.operations().len());
        Verdict::Ok
    });
    sim.faults(Profile::Calm);
    sim.scenario(|it| it.seeds(1));
    sim.run();
}

#[test]
fn a_final_read_that_never_returns_fails() {
    let (sender, counts) = std::sync::mpsc::channel();
    run(None, move |count| sender.send(count).unwrap());
    let failure = crate::catch_quietly(|| run(counts.recv().ok(), drop)).unwrap_err();
    crate::assert_contains(&failure, &["VIOLATED", "recovers"]);
}
