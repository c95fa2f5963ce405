//! The minimized plan of an assertion keeps the faults that the test writes, so it passes once the bug is fixed.

use std::process::Command;

use stormglass::plan::fault::{Fault, Target};
use stormglass::plan::scenario::TimedFault;
use stormglass::prelude::{Duration, Time};

use crate::{Sim, add_one, assert_contains};

/// The test below runs this one with a bug. `CHECK` chooses where the assertion is.
#[test]
fn an_isolated_primary_acknowledges_nothing() {
    let (has_bug, check) = (std::env::var_os("BUG").is_some(), std::env::var("CHECK").unwrap_or_default());
    let ms = Duration::from_millis;
    let mut sim = Sim::new();
    let backup = sim.node(add_one);
    let primary = sim.node(async move |cx| {
        loop {
            let (from, number) = cx.recv().await;
            if cx.timeout(ms(100), cx.call(backup, number)).await.is_ok() || has_bug {
                cx.reply(from, number);
            }
        }
    });
    let fault = TimedFault::at(ms(3000)).lasts(ms(2000)).inject(Fault::isolate(Target::Nodes(vec![primary])));
    sim.scenario(move |it| stormglass::Scenario { nemesis: None, ..it }.seeds(1).fault(fault));
    for silent in ["n1 answers a call of a node", "n1 receives a message", "n2 answers a call of c0"] {
        sim.scenario(move |it| it.accept("no-answer", silent, "the only call meets the fault"));
    }
    sim.monitor("minority", |_, acknowledged: &bool| assert!(!acknowledged, "a minority acknowledged"));
    sim.client(async move |cx, round| {
        if round == 2 {
            cx.sleep_until(Time::ZERO + ms(3100)).await;
            let acknowledged = cx.timeout(ms(500), cx.call(primary, round)).await.is_ok();
            assert!(check == "monitor" || !acknowledged, "a minority acknowledged");
            cx.emit(acknowledged);
        }
    });
    sim.run();
}

#[test]
fn a_minimized_assertion_passes_with_the_fix() {
    for check in ["client", "monitor"] {
        let folder = tempfile::tempdir().unwrap();
        let run = |variables: &[(&str, &str)], passes: bool| {
            let mut test = Command::new(std::env::current_exe().unwrap());
            test.args(["--exact", "premise::an_isolated_primary_acknowledges_nothing"]).current_dir(&folder);
            test.env_remove("STORMGLASS_CAPTURE").env("CHECK", check).envs(variables.iter().copied());
            let output = test.output().unwrap();
            let text = String::from_utf8([output.stderr, output.stdout].concat()).unwrap();
            assert_eq!(output.status.success(), passes, "{variables:?}\n{text}");
            text
        };
        let report = run(&[("BUG", "1")], false);
        let plan = report.lines().rev().find_map(|line| line.strip_prefix(" plan     ")).expect(&report);
        let replay = format!("replay {plan}");
        run(&[("STORMGLASS_ARGS", &replay)], true);
        assert_contains(&run(&[("STORMGLASS_ARGS", &replay), ("BUG", "1")], false), &["3.000s    fault"]);
        assert_contains(&report, &["operations → 3, 1 fault,"]);

        run(&[("STORMGLASS_ARGS", &format!("keep {plan}")), ("BUG", "1")], true);
        assert_contains(&run(&[("BUG", "1")], false), &["The plan kept in"]);
        assert_contains(&run(&[], true), &["runs when kept; now 0 of"]);

        // A file with only a plan is stale until it is renewed.
        let kept = folder.path().join("snapshots/tests").read_dir().unwrap().next().unwrap().unwrap().path();
        std::fs::copy(folder.path().join(plan), kept.join("older.toml")).unwrap();
        assert_contains(&run(&[], false), &["STALE", "STORMGLASS_ARGS='keep --renew snapshots/tests/"]);
        run(&[("STORMGLASS_ARGS", "keep --renew")], true);
        run(&[], true);
        std::fs::rename(&kept, kept.with_extension("renamed")).unwrap();
        assert_contains(&run(&[], false), &["NOT RUN"]);
    }
}
