//! The storms of a script, the clients beside it, and what becomes of its failures.

use std::process::Command;

use stormglass::async_nodes::race;
use stormglass::plan::nemesis::Profile;
use stormglass::prelude::NodeId;
use tempfile::TempDir;

use super::{Script, ms, scripted, store};
use crate::{Context, add_one, assert_contains, failure};

const N1: NodeId = NodeId(1);

#[test]
fn faults_and_buggify_points_come_only_in_storms() {
    let node = async |cx: Context| loop {
        let (from, _) = cx.recv().await;
        cx.reply(from, cx.buggify("odd").into());
    };
    let script = async |t: Script| {
        let is_well = async || t.timeout(ms(21), t.call(N1, 0)).await == Ok(0);
        for late in [false, true] {
            for _ in 0..100 {
                assert!(is_well().await);
            }
            let began = t.elapsed();
            let traffic = async {
                loop {
                    if !is_well().await && late {
                        t.emit("trouble");
                    }
                    t.sleep(ms(100)).await;
                }
            };
            race(t.storm(ms(25_000)), traffic).await;
            assert_eq!(t.elapsed() - began, ms(25_000));
            t.sleep(ms(5000)).await;
        }
    };
    let mut sim = scripted(1, node, script);
    sim.buggify_points(&["odd"]);
    // The test fails unless the second storm, which repeats the drawn faults, is felt.
    sim.monitor("felt", |_, _: &&str| {});
    sim.scenario(|it| it.seeds(20));
    sim.run();
}

#[test]
fn clients_check_the_recovery_after_the_script() {
    let node = async |cx: Context| {
        if cx.elapsed().as_nanos() > 0 {
            std::future::pending::<()>().await;
        }
        add_one(cx).await;
    };
    let mut sim = scripted(1, node, async |t| {
        t.sleep(ms(1000)).await;
        t.kill(N1);
    });
    sim.client(async |cx, round| _ = cx.call(N1, round).await);
    assert_contains(&failure(sim), &["VIOLATED", "recovers", "all faults ended at 1.000s"]);
}

/// With `BUG`, the storm loses a number. `LATER` shifts everything.
#[test]
fn counts() {
    let later = ms(if std::env::var_os("LATER").is_some() { 777 } else { 0 });
    let script = async move |t: Script| {
        t.sleep(later).await;
        t.call(N1, 1).await;
        t.kill(N1).end();
        t.cut(N1, NodeId(2));
        let writes = async {
            for number in 2.. {
                assert_eq!(t.call(N1, number).await, number, "a number is lost");
                t.sleep(ms(20)).await;
            }
        };
        race(t.storm(ms(4000)), writes).await;
    };
    let mut sim = scripted(2, store, script);
    sim.faults(Profile::Process);
    sim.scenario(|it| it.seeds(40).accept("idle-fault", "`cut`", "it is only a step before the storm"));
    sim.run();
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_a_failure_is_minimized_replayed_and_kept() {
    let folder = TempDir::new().unwrap();
    let run = |variables: &[(&str, &str)]| {
        let mut test = Command::new(std::env::current_exe().unwrap());
        test.args(["--exact", "script::storms::counts", "--nocapture"]).current_dir(&folder);
        let output =
            test.env("CARGO_TARGET_DIR", folder.path()).envs(variables.iter().copied()).output().unwrap();
        String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
    };
    let found = run(&[("BUG", "1")]);
    assert_contains(
        &found,
        &["a number is lost", "fault crash n1", "fault sever n1", "script: a storm of 4s begins"],
    );
    let plan = found.lines().find_map(|line| line.strip_prefix(" plan")).unwrap().trim();
    let saved = std::fs::read_to_string(folder.path().join(plan)).unwrap();
    assert!((1..=2).contains(&saved.matches("inject = ").count()) && !saved.contains("sever"), "{saved}");
    let page = std::fs::read_to_string(folder.path().join(plan).with_extension("html")).unwrap();
    assert_contains(&page, &["sever", "a storm of 4s begins"]);
    assert_contains(
        &run(&[("BUG", "1"), ("STORMGLASS_ARGS", &format!("replay {plan}"))]),
        &["a number is lost"],
    );
    assert_contains(&run(&[("BUG", "1"), ("STORMGLASS_ARGS", &format!("keep {plan}"))]), &["1 passed"]);
    assert_contains(
        &run(&[("BUG", "1"), ("LATER", "1"), ("STORMGLASS_ARGS", "run --kept")]),
        &["a number is lost"],
    );
    let fixed = run(&[("LATER", "1")]);
    assert_contains(&fixed, &["1 passed", "`cut` at ", "had no effect in any run"]);
    assert!(!fixed.contains("STALE") && !fixed.contains("`kill` at"), "{fixed}");
}
