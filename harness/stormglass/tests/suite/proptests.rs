//! Plans as values of proptest: a bug is found, minimized by Stormglass, saved by proptest, and found first in the next run.

use crate::shop;

use std::cell::Cell;
use std::path::Path;

use proptest::prelude::*;
use proptest::test_runner::{Config, FileFailurePersistence, TestCaseError, TestError, TestRunner};
use shop::Shop;
use stormglass::check::{KvModel, linearizable};
use stormglass::core::op::kv::KvOp;
use stormglass::plan::engine::{Engine as _, Tracing};
use stormglass::plan::fault::{Fault, Target};
use stormglass::plan::scenario::{Scenario, TimedFault};
use stormglass::plan::workload::Kv;
use stormglass::prelude::*;
use stormglass::strategies::{DrawnPlan, plans};
use stormglass_kernel::Kernel;

/// One node, one to three clients, and optionally three crashes. The node loses all data in a crash.
fn scenarios(crashes: bool) -> impl Strategy<Value = Scenario> {
    (1_u32..4).prop_map(move |clients| {
        let scenario = Scenario::named("shop/mine")
            .system("shop")
            .nodes(1)
            .clients(clients)
            .workload(Kv::default())
            .chaos(Duration::from_secs(5));
        let crash = |at: u64| TimedFault::at(Duration::from_secs(at)).inject(Fault::crash(Target::One));
        if crashes {
            [1, 2, 3].into_iter().fold(scenario, |scenario, at| scenario.fault(crash(at)))
        } else {
            scenario
        }
    })
}

fn is_linearizable(plan: &DrawnPlan) -> Result<(), TestCaseError> {
    let run = Kernel.run(&Shop::default(), plan, Tracing::Off);
    let verdict = linearizable(&KvModel, &run.history);
    prop_assert!(verdict.is_ok(), "{verdict}");
    Ok(())
}

proptest! {
    #![proptest_config(Config { cases: 16, failure_persistence: None, ..Config::default() })]

    #[test]
    fn a_store_without_faults_is_linearizable(plan in plans::<KvOp>(scenarios(false))) {
        is_linearizable(&plan)?;
    }
}

fn find_bug(file: &Path, runs: &Cell<u32>) -> DrawnPlan {
    let path: &'static str = file.to_str().unwrap().to_owned().leak();
    let config = Config {
        cases: 64,
        max_shrink_iters: 20_000,
        failure_persistence: Some(Box::new(FileFailurePersistence::Direct(path))),
        source_file: Some(file!()),
        ..Config::default()
    };
    let failure = TestRunner::new(config).run(&plans::<KvOp>(scenarios(true)), |plan| {
        runs.set(runs.get() + 1);
        is_linearizable(&plan)
    });
    match failure {
        Err(TestError::Fail(_, plan)) => plan,
        other => panic!("the bug was not found: {other:?}"),
    }
}

/// The minimized plan has a lost write, the crash, and a read. proptest saves it, and the next run starts with it.
#[test]
fn a_bug_is_found_minimized_and_saved() {
    let folder = tempfile::tempdir().unwrap();
    let (file, first) = (folder.path().join("shop.txt"), Cell::new(0));
    let plan = find_bug(&file, &first);
    assert!(plan.faults.len() == 1 && plan.operations.len() <= 3, "{plan:?}");
    assert_eq!(plan.cluster.nodes().len(), 1);
    assert!(is_linearizable(&plan).is_err());
    let saved = std::fs::read_to_string(&file).unwrap();
    let line = saved.lines().find(|line| line.starts_with("cc ")).unwrap();
    assert!(line.contains("# shrinks to shop/mine seed ") && line.contains("faults 1"), "{line}");
    let second = Cell::new(0);
    let same = find_bug(&file, &second);
    assert_eq!(**same, **plan);
    assert!(second.get() <= first.get(), "{} runs, then {}", first.get(), second.get());
    assert_eq!(std::fs::read_to_string(&file).unwrap().matches("cc ").count(), 1);
}
