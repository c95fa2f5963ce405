//! Applications on madsim: faults affect them, runs are deterministic, and errors are reported with their cause.
#![cfg(madsim)]
#![allow(clippy::unwrap_used, reason = "tests")]

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration as StdDuration;

use madsim::net::{TcpListener, TcpStream};
use madsim::time::timeout;
use stormglass_core::disk::CrashLoss;
use stormglass_core::history::Operation;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_engine_driver::{Application, BoxError, ClientHost, Hosted, ServerHost};
use stormglass_madsim::MadsimHosts;
use stormglass_plan::engine::{EngineFor, Run, Tracing};
use stormglass_plan::fault::{
    ClientDeath, Clients, CrashAtPoint, CrashInRecovery, Direction, Fault, Isolate, Pause, Target,
};
use stormglass_plan::kind::Kind;
use stormglass_plan::latency::Latency;
use stormglass_plan::plan::{Link, Network, Plan, PlannedFault};
use stormglass_plan::scenario::{Phases, Scenario, TimedFault};
use stormglass_plan::workload::Kv;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

/// An echo server, and what goes wrong in it.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
enum Echo {
    #[default]
    Correct,
    /// The server is correct, and reports each connection.
    Reports,
    /// The server panics in its main task.
    Panics,
    /// The server panics in a spawned task.
    PanicsInATask,
    /// The client returns an error.
    Fails,
    /// The server starts a thread, and ignores the error.
    StartsAThread,
}

impl Application for Echo {
    const NAME: &'static str = "echo";
    type Op = KvOp;
    type Ret = KvRet;
    type Event = String;

    fn serve(&self, host: ServerHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        let echo = *self;
        async move {
            let listener = TcpListener::bind(SocketAddr::new(host.address(), 80)).await?;
            host.emit("up");
            loop {
                let (mut stream, _) = listener.accept().await?;
                assert!(echo != Echo::Panics, "the server has failed");
                if echo == Echo::StartsAThread {
                    drop(std::thread::Builder::new().spawn(|| ()));
                }
                if echo == Echo::Reports {
                    host.emit(format!("accepted at {}", host.elapsed()));
                    host.set_awaited(Some("a byte"));
                }
                host.point("accepted").await;
                madsim::task::spawn_local(async move {
                    assert!(echo != Echo::PanicsInATask, "a task has failed");
                    while let Ok(byte) = stream.read_u8().await {
                        drop(stream.write_u8(byte).await);
                        drop(stream.flush().await);
                    }
                });
            }
        }
    }

    fn client(&self, host: ClientHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        let echo = *self;
        async move {
            let server = SocketAddr::new(host.servers()[0].1, 80);
            loop {
                let _op = host.next().await;
                if echo == Echo::Fails {
                    return Err("the client gives up".into());
                }
                let exchange = async {
                    let mut stream = TcpStream::connect(server).await?;
                    stream.write_u8(7).await?;
                    stream.flush().await?;
                    stream.read_u8().await
                };
                host.complete(match timeout(StdDuration::from_millis(200), exchange).await {
                    Ok(Ok(_)) => Outcome::Ok(KvRet::Written),
                    Ok(Err(error)) => Outcome::Info(error.to_string().into()),
                    Err(_) => Outcome::Info("late".into()),
                });
            }
        }
    }
}

fn plan(seed: u64, fault: Option<Fault>, link: Link) -> Arc<Plan> {
    let ms = Duration::from_millis;
    let phases =
        Phases { warm_up: ms(500), chaos: ms(2_000), idle: ms(100), settle: ms(500), finish: ms(500) };
    let mut scenario = Scenario::named("echo/test").about("Echoes.").system("echo").nodes(1).clients(2);
    scenario = scenario.workload(Kv::default()).phases(phases);
    if let Some(fault) = fault {
        scenario = scenario.fault(TimedFault::at(ms(1_000)).lasts(ms(1_000)).inject(fault));
    }
    let mut plan = stormglass_plan::plan::<KvOp>(&scenario, Seed(seed)).unwrap();
    plan.network = Network { link, links: Vec::new() };
    Arc::new(plan)
}

fn run(echo: Echo, plan: &Arc<Plan>) -> Run<KvOp, KvRet> {
    EngineFor::run(&MadsimHosts, &Hosted(echo), plan, Tracing::Off)
}

fn cut() -> Fault {
    Fault::Isolate(Isolate {
        target: Target::Nodes(vec![NodeId(1)]),
        direction: Direction::Both,
        clients: Clients::Cut,
    })
}

fn faults() -> Vec<Fault> {
    let server = || Target::Nodes(vec![NodeId(1)]);
    let death = Fault::ClientDeath(ClientDeath { clients: 1 });
    vec![
        cut(),
        Fault::crash(server()),
        Fault::Pause(Pause { target: server() }),
        Fault::Pause(Pause { target: Target::Clients(1) }),
        death,
    ]
}

/// The operations that had enough time to complete before the run ended.
fn operations(run: &Run<KvOp, KvRet>) -> &[Operation<KvOp, KvRet>] {
    let operations = run.history.operations();
    let end = run.stats.ended;
    &operations[..operations.partition_point(|one| one.invoked.at + Duration::from_millis(100) < end)]
}

/// While the server is isolated, down or paused, no operation succeeds. Before and after, all do.
#[test]
fn faults_reach_programs() {
    let ms = |n| Time::ZERO + Duration::from_millis(n);
    for fault in &faults()[..3] {
        let run = run(Echo::Correct, &plan(1, Some(fault.clone()), Link::default()));
        assert!(run.verdicts.is_empty(), "{:?}", run.verdicts);
        assert!(!run.injected_faults[0].effect.is_none(), "{:?}", run.injected_faults);
        for one in operations(&run) {
            let (invoked, succeeded) = (one.invoked.at, one.outcome.ok().is_some());
            let during_fault = invoked > ms(1_050) && invoked < ms(1_750);
            let outside_fault = invoked < ms(750) || invoked > ms(2_050);
            assert!(!(during_fault && succeeded) && (!outside_fault || succeeded), "{fault:?}: {one}");
        }
    }
}

#[test]
fn reports_do_not_change_a_run() {
    for (seed, fault) in (0..).zip(faults()) {
        let plan = plan(seed, Some(fault.clone()), Link::default());
        let [silent, reported] = [Echo::Correct, Echo::Reports].map(|echo| run(echo, &plan));
        assert!(silent.digest == reported.digest && silent.history == reported.history, "{fault:?}");
    }
}

/// A pause delays the restart after one crash until a second crash keeps the host down.
#[test]
fn a_program_starts_when_the_last_of_overlapping_faults_ends() {
    let ms = |n| Time::ZERO + Duration::from_millis(n);
    let (crash, pause) = (Fault::crash(Target::All), Fault::Pause(Pause { target: Target::All }));
    let faults = [(600, 900, crash.clone()), (700, 1_500, pause), (1_200, 1_800, crash)];
    let faults = faults.map(|(at, until, inject)| PlannedFault {
        id: at,
        at: ms(at),
        until: ms(until),
        after: None,
        ends_after: None,
        operations: 0,
        inject,
    });
    let plan = Arc::new(Plan { faults: faults.into(), ..Plan::clone(&plan(1, None, Link::default())) });
    let trace = EngineFor::run(&MadsimHosts, &Hosted(Echo::Correct), &plan, Tracing::On).trace.unwrap();
    assert!(trace.records.iter().any(|record| record.at >= ms(1_800) && record.text == "\"up\""));
}

/// A program crashes at a named point, and again during its recovery.
#[test]
fn a_program_crashes_at_a_named_point_and_in_recovery() {
    let (target, unsynced) = (Target::All, CrashLoss::Everything);
    let point = Some("accepted".to_owned());
    let at_point = Fault::CrashAtPoint(CrashAtPoint { target: target.clone(), point, nth: 2, unsynced });
    let down = Duration::from_millis(50);
    let in_recovery = Fault::CrashInRecovery(CrashInRecovery {
        target,
        after_effects: Some(1),
        every: false,
        down,
        times: Some(3),
        first_unsynced: None,
        unsynced,
    });
    for (fault, downs) in [(at_point, 1), (in_recovery, 3)] {
        let run = run(Echo::Correct, &plan(1, Some(fault), Link::default()));
        assert!(run.verdicts.is_empty(), "{:?}", run.verdicts);
        assert_eq!((run.stats.crashes, run.injected_faults[0].effect.downs), (downs, downs));
        assert!(operations(&run).last().unwrap().outcome.ok().is_some());
    }
}

/// Two runs of the same seed have equal histories, under every fault.
#[test]
fn the_same_seed_gives_the_same_history() {
    for seed in 0..200 {
        let faults = faults();
        let plan = plan(seed, Some(faults[seed as usize % faults.len()].clone()), Link::default());
        let (one, other) = (run(Echo::Correct, &plan), run(Echo::Correct, &plan));
        assert_eq!(one.history.operations(), other.history.operations(), "seed {seed}");
        assert_eq!((one.digest, one.injected_faults), (other.digest, other.injected_faults), "seed {seed}");
    }
}

/// Panics and errors are violations that contain the program's message. The history up to then is kept.
#[test]
fn panics_and_errors_are_reported_with_their_message() {
    let summary = |echo| {
        let run = run(echo, &plan(1, None, Link::default()));
        assert!(!run.history.operations().is_empty());
        let violation = run.verdicts[0].violation().unwrap().clone();
        assert_eq!(violation.check, "panic");
        violation.summary
    };
    assert_eq!(summary(Echo::Panics), "the program of n1 panicked: the server has failed");
    assert_eq!(summary(Echo::PanicsInATask), "a task of echo/test panicked: a task has failed");
    assert_eq!(summary(Echo::Fails), "c0 ended with an error: the client gives up");
    if stormglass_threads::DETECTS {
        assert_eq!(summary(Echo::StartsAThread), stormglass_threads::REFUSED);
    }
}

/// madsim rejects unsupported faults before a run. An unsupported network gives an unknown verdict.
#[test]
fn unsupported_faults_and_networks_are_rejected() {
    let lacks = |kind| EngineFor::<Hosted<Echo>>::lacks(&MadsimHosts, kind);
    assert!(lacks(Kind::Loss).is_some() && lacks(Kind::Isolate).is_none());
    let lossy = Link { loss: Ratio::from_percent(1), ..Link::default() };
    let run = run(Echo::Correct, &plan(1, None, lossy));
    assert!(run.verdicts[0].to_string().contains("needs more: loss"), "{:?}", run.verdicts);
    let shaped = Link { latency: Latency::Table(vec![Duration::from_millis(1)]), ..Link::default() };
    assert!(!self::run(Echo::Correct, &plan(1, None, shaped)).verdicts.is_empty());
}
