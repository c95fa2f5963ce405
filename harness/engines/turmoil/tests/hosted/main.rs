//! What faults do to the connections, datagrams and tasks of an application.
#![allow(clippy::unwrap_used, reason = "tests")]

mod echo;
mod files;
mod like_tokio;
mod outside;
mod panics;
mod reach;
mod script;
mod sockets;

use std::sync::Arc;

use echo::{Behaviour, Echo};
use stormglass_core::disk::CrashLoss;
use stormglass_core::facts::Facts;
use stormglass_core::history::Operation;
use stormglass_core::prelude::*;
use stormglass_plan::engine::{EngineFor, Run, Tracing};
use stormglass_plan::fault::{
    Clients, CrashAtPoint, CrashInRecovery, Direction, Fault, Isolate, Reset, Target,
};
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::Plan;
use stormglass_plan::scenario::{Phases, Scenario, TimedFault};
use stormglass_plan::workload::{Kv, Mix};
use stormglass_turmoil::prelude::*;

fn ms(millis: u64) -> Duration {
    Duration::from_millis(millis)
}

/// Runs one server and one client, which sends ten requests per second for six seconds, under these faults.
fn run(behaviour: Behaviour, faults: impl IntoIterator<Item = TimedFault>) -> Run<KvOp, KvRet> {
    let scenario = Scenario::named("echo/test")
        .about("The server returns each message.")
        .system("echo")
        .nodes(1)
        .clients(1)
        .workload(Kv { rate: 10, mix: Mix { read: 1, write: 0, cas: 0 }, ..Kv::default() })
        .phases(Phases {
            warm_up: ms(1_000),
            chaos: ms(5_000),
            idle: ms(100),
            settle: ms(4_000),
            finish: ms(500),
        });
    let scenario = faults.into_iter().fold(scenario, Scenario::fault);
    let plan: Arc<Plan> = Arc::new(stormglass_plan::plan::<KvOp>(&scenario, Seed(1)).unwrap());
    TurmoilHosts.run(&Hosted(Echo(behaviour)), &plan, Tracing::Off)
}

/// The operations that had enough time to complete before the run ended.
fn operations(run: &Run<KvOp, KvRet>) -> &[Operation<KvOp, KvRet>] {
    let operations = run.history.operations();
    &operations[..operations.partition_point(|one| one.invoked.at + ms(100) < run.stats.ended)]
}

/// The number of successful operations, and of all operations.
fn count_successes(run: &Run<KvOp, KvRet>) -> (usize, usize) {
    let operations = operations(run);
    (operations.iter().filter(|operation| operation.outcome.ok().is_some()).count(), operations.len())
}

fn cut() -> TimedFault {
    let cut =
        Fault::Isolate(Isolate { target: Target::All, direction: Direction::Both, clients: Clients::Cut });
    TimedFault::at(ms(2_000)).lasts(ms(2_000)).inject(cut)
}

/// The client does not reconnect, and all requests sent during the partition are answered.
#[test]
fn a_connection_survives_a_partition() {
    let run = run(Behaviour::Connected, [cut()]);
    assert_eq!(run.verdicts, []);
    let (successes, total) = count_successes(&run);
    assert!(total > 30 && successes == total, "{successes} of {total}");
    let longest =
        run.history.operations().iter().filter_map(|one| Some(one.completed?.at.since(one.invoked.at)));
    assert!(longest.max() > Some(ms(1_500)), "the partition had no effect");
}

/// Under the same loss, connections are reliable and datagrams are not.
#[test]
fn lost_segments_are_retransmitted_and_lost_datagrams_are_not() {
    let loss = || TimedFault::at(ms(1_000)).lasts(ms(4_000)).inject(Fault::loss(Ratio::from_ppm(400_000)));
    let (successes, total) = count_successes(&run(Behaviour::Connected, [loss()]));
    assert!(total > 10 && successes == total, "{successes} of {total}");
    let (successes, total) = count_successes(&run(Behaviour::Datagrams, [loss()]));
    assert!(total > 30 && (total / 4..total * 4 / 5).contains(&successes), "{successes} of {total}");
}

/// A panic in any task is a violation with the host and the message.
#[test]
fn a_panic_in_a_task_is_a_violation_with_its_message() {
    let run = run(Behaviour::Panics, []);
    let violation = run.verdicts[0].violation().unwrap();
    assert_eq!(
        (&violation.check[..], &violation.summary[..]),
        ("panic", "n1 panicked: the echo task failed")
    );
    assert!(violation.evidence[0].contains("echo.rs"), "{:?}", violation.evidence);
}

/// Sockets of `tokio::net` return an error that names the correct ones.
#[test]
fn real_sockets_are_rejected_with_a_hint() {
    let run = run(Behaviour::Outside, []);
    let violation = run.verdicts[0].violation().unwrap();
    let expected = if stormglass_threads::outside::CONFINES {
        "n1 tried to leave the simulation: "
    } else {
        "n1 panicked: "
    };
    assert!(violation.summary.contains(expected), "{}", violation.summary);
    assert!(format!("{violation:?}").contains("stormglass_turmoil::net"), "{violation:?}");
}

/// turmoil's error contains only the address, so the kind of error is added.
#[test]
fn a_port_in_use_is_reported_with_its_address() {
    let run = run(Behaviour::ListensTwice, []);
    let violation = run.verdicts[0].violation().unwrap();
    assert_eq!(violation.summary, "n1 ended with an error: address in use: 0.0.0.0:7");
}

/// If a client returns, the rest of the workload does not run, so the verdict cannot be ok.
#[test]
fn the_verdict_is_unknown_if_a_client_returns() {
    let run = run(Behaviour::ClientsEnd, []);
    let Verdict::Unknown(why) = &run.verdicts[0] else { panic!("{:?}", run.verdicts) };
    assert_eq!(why.check, "ended");
    assert!(why.reason.starts_with("the program of c0 returned at 1.000s;"), "{}", why.reason);
}

#[test]
fn an_error_of_a_program_is_a_violation_with_its_message() {
    let run = run(Behaviour::Fails, []);
    let violation = run.verdicts[0].violation().unwrap();
    assert_eq!(violation.check, "panic");
    assert_eq!(violation.summary, "n1 ended with an error: the echo server failed");
}

/// Both ends get an error. The outcome of a pending request is unknown.
#[test]
fn a_reset_breaks_both_ends_of_a_connection() {
    let reset = Fault::Reset(Reset { from: Target::All, to: Target::All });
    let run = run(Behaviour::Connected, [TimedFault::at(ms(2_000)).repeat(ms(1_000), 3).inject(reset)]);
    assert_eq!(run.verdicts, []);
    let broken: Vec<u64> = run.injected_faults.iter().map(|injected| injected.effect.dropped).collect();
    assert_eq!(broken, [1, 1, 1]);
    let (successes, total) = count_successes(&run);
    assert!(total > 30 && (total - 3..total).contains(&successes), "{successes} of {total}");
}

/// The program crashes after its third count and before the reply.
#[test]
fn a_program_crashes_at_a_named_point() {
    let crash = |point: &str| {
        Fault::CrashAtPoint(CrashAtPoint {
            target: Target::All,
            point: Some(point.to_owned()),
            nth: 3,
            unsynced: CrashLoss::Everything,
        })
    };
    let run_with_crash_at =
        |point| run(Behaviour::Counts, [TimedFault::at(ms(2_000)).lasts(ms(1_000)).inject(crash(point))]);
    let run = run_with_crash_at("counted");
    assert_eq!(run.verdicts, []);
    assert_eq!((run.stats.crashes, run.injected_faults[0].effect.downs), (1, 1));
    let operations = operations(&run);
    let since = operations.iter().position(|one| one.invoked.at > Time::ZERO + ms(2_000)).unwrap();
    let successes: Vec<bool> = operations[since..].iter().map(|one| one.outcome.ok().is_some()).collect();
    assert_eq!(successes[..4], [true, true, false, false], "the server crashed at the third request");
    assert_eq!(successes.last(), Some(&true));
    // The program has no point with this name.
    let run = run_with_crash_at("answered");
    assert!(run.stats.crashes == 0 && run.injected_faults[0].effect.is_none(), "{:?}", run.injected_faults);
}

/// The program crashes repeatedly, each time after the same number of effects in its recovery.
#[test]
fn a_program_crashes_in_its_recovery() {
    let crash = |after_effects| {
        Fault::CrashInRecovery(CrashInRecovery {
            target: Target::All,
            after_effects: Some(after_effects),
            every: false,
            down: ms(100),
            times: Some(3),
            first_unsynced: None,
            unsynced: CrashLoss::Everything,
        })
    };
    for after_effects in [0, 3] {
        let fault = TimedFault::at(ms(2_000)).lasts(ms(3_000)).inject(crash(after_effects));
        let run = run(Behaviour::Counts, [fault]);
        assert_eq!(run.verdicts, []);
        assert_eq!(
            (run.stats.crashes, run.injected_faults[0].effect.downs),
            (3, 3),
            "after {after_effects} effects"
        );
        assert!(operations(&run).last().unwrap().outcome.ok().is_some());
    }
}

#[test]
fn only_unsupported_faults_are_rejected() {
    let lacks = |&kind: &Kind| EngineFor::<Hosted<Echo>>::lacks(&TurmoilHosts, kind).is_some();
    let (of_programs, others): (Vec<Kind>, Vec<Kind>) =
        Kind::ALL.iter().partition(|kind| kind.unfit(Facts::default()).is_some());
    let lacking: Vec<&str> = others.into_iter().filter(lacks).map(Kind::name).collect();
    assert_eq!(lacking, ["duplicate", "pause", "clock-drift", "corrupt", "slow", "clock-freeze", "only"]);
    assert!(of_programs.iter().all(lacks));
}

fn crash_at(millis: u64, target: Target) -> TimedFault {
    TimedFault::at(ms(millis)).lasts(ms(100)).inject(Fault::crash(target))
}

fn summaries(run: &Run<KvOp, KvRet>) -> Vec<&str> {
    run.verdicts.iter().map(|verdict| &verdict.violation().unwrap().summary[..]).collect()
}

#[test]
fn a_monitor_sees_events_and_roles_across_restarts() {
    assert_eq!(run(Behaviour::Leads, []).verdicts, []);
    assert_eq!(summaries(&run(Behaviour::Leads, [crash_at(4_000, Target::All)])), ["n1 was elected twice"]);
}

#[test]
fn faults_target_the_declared_roles() {
    let crashes = |at, target| run(Behaviour::Leads, [crash_at(at, target)]).stats.crashes;
    assert_eq!(crashes(2_000, Target::Leader), 0);
    assert_eq!(crashes(4_000, Target::Leader), 1);
    assert_eq!(crashes(2_000, Target::NextLeader), 1);
    assert_eq!(Hosted::<Echo>::roles(), [Role::LEADER]);
}

#[test]
fn a_panic_among_tasks_that_wake_each_other_does_not_abort() {
    assert_eq!(summaries(&run(Behaviour::PanicsAmongChannels, [])), ["n1 panicked: the echo task failed"]);
}

#[test]
fn a_panic_in_a_destructor_is_a_violation_at_a_crash_and_at_the_end() {
    for crash in [Some(crash_at(2_000, Target::All)), None] {
        let crashes = crash.is_some();
        let run = run(Behaviour::PanicsInDrop, crash);
        assert_eq!(summaries(&run), ["n1 panicked: the guard was not released"]);
        assert_eq!(run.verdicts[0].violation().unwrap().at < Some(Time::ZERO + ms(2_100)), crashes);
    }
}

#[test]
fn destructors_may_spawn_tasks() {
    assert_eq!(run(Behaviour::SpawnsInDrop, [crash_at(2_000, Target::All)]).verdicts, []);
}

#[test]
fn a_destructor_is_not_blamed_for_the_missing_disk_of_a_crashed_host() {
    assert_eq!(run(Behaviour::FlushesInDrop, [crash_at(2_000, Target::All)]).verdicts, []);
}

/// Many bugs of libraries appear only as failed assertions. `just engines` builds with the release profile.
#[test]
fn assertions_stay_on_in_release_builds() {
    let mut tables = include_str!("../../../Cargo.toml").split("\n[");
    let release = tables.find(|table| table.starts_with("profile.release]")).unwrap();
    assert!(release.contains("\ndebug-assertions = true") && release.contains("\noverflow-checks = true"));
}

#[test]
#[cfg_attr(
    not(all(target_os = "linux", target_env = "gnu", not(target_feature = "crt-static"))),
    ignore = "needs Linux with a dynamically linked glibc"
)]
fn a_thread_is_a_violation_with_its_host_and_time() {
    let run = run(Behaviour::StartsThread, []);
    assert_eq!(summaries(&run), [format!("n1 panicked: {}", stormglass_threads::REFUSED)]);
    assert!(run.verdicts[0].violation().unwrap().at.is_some());
}
