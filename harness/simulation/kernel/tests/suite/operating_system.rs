//! Hosts whose operating system outlives their process, and limits that monitors report.

use std::sync::{Arc, Mutex};

use stormglass_core::disk::CrashLoss;
use stormglass_core::operating_system::OperatingSystem;
use stormglass_core::prelude::*;
use stormglass_core::system::HostEvent;
use stormglass_core::time::Skew;
use stormglass_core::trace::Kind;
use stormglass_kernel::{Kernel, MonitoredRun};
use stormglass_plan::engine::{Digest, Engine as _, Run, Tracing};
use stormglass_plan::fault::{ClientDeath, ClockJump, Crash, Fault, Pause, Reset, Target};
use stormglass_plan::plan::Plan;

use crate::common::{Ask, Tick, ms, nodes, plan, with_operations};

const PERIOD: Duration = Duration::from_millis(100);

/// Every 100 ms, n1 writes a byte, sends a message to n2, and writes another byte. n2 returns each message. Every step emits its input.
#[derive(Clone, Debug, Default)]
struct Echoing {
    digest: u64,
    /// The event at which the monitor reports a limit.
    limit: Option<&'static str>,
    /// Each client that has started holds a copy.
    started_clients: Arc<Mutex<Arc<()>>>,
}

#[derive(Clone, Debug)]
struct Host {
    system: Echoing,
    is_first: bool,
    starts: u32,
    _started: Option<Arc<()>>,
}

impl Node<Echoing> for Host {
    fn on_start(&mut self, cx: &mut Context<'_, Echoing>) {
        self.starts += 1;
        cx.emit(format!("start {}", self.starts));
        if self.is_first {
            cx.set_timer(0, PERIOD);
        }
    }

    fn on_message(&mut self, from: Address, (): (), cx: &mut Context<'_, Echoing>) {
        cx.emit("message".to_owned());
        if !self.is_first {
            cx.send(from, ());
        }
    }

    fn on_timer(&mut self, timer: u8, cx: &mut Context<'_, Echoing>) {
        cx.emit(format!("timer {timer}"));
        if timer == 0 {
            cx.set_timer(0, PERIOD);
            let file = cx.change_disk(|disk| disk.open_sparse("data")).unwrap();
            cx.disk().append(file, b"a").unwrap();
            cx.send(NodeId(2), ());
            cx.disk().append(file, b"b").unwrap();
        }
    }

    fn on_host_event(&mut self, event: HostEvent, cx: &mut Context<'_, Echoing>) {
        cx.emit(format!("{event:?}"));
        if event == HostEvent::Killed {
            cx.set_timer(1, PERIOD * 2);
        }
    }
}

impl Client<Echoing> for Host {
    fn on_start(&mut self, _cx: &mut Context<'_, Echoing>) {
        self._started = Some(self.system.started_clients.lock().unwrap().clone());
    }

    fn on_invoke(&mut self, _op: Ask, cx: &mut Context<'_, Echoing>) {
        cx.emit("invoked".to_owned());
    }

    fn on_message(&mut self, _from: Address, (): (), _cx: &mut Context<'_, Echoing>) {}

    fn on_host_event(&mut self, event: HostEvent, cx: &mut Context<'_, Echoing>) {
        cx.emit(format!("{event:?}"));
    }
}

struct Digesting;

impl OperatingSystem<Echoing> for Digesting {
    fn node_digest(&self, node: &Host) -> u64 {
        node.system.digest
    }
}

impl System for Echoing {
    const NAME: &'static str = "echoing";
    const OPERATING_SYSTEM: Option<&'static dyn OperatingSystem<Echoing>> = Some(&Digesting);
    type Node = Host;
    type Client = Host;
    type Message = ();
    type Timer = u8;
    type Event = String;
    type Op = Ask;
    type Ret = Tick;

    fn node(&self, id: NodeId, _cluster: &Cluster) -> Host {
        Host { system: self.clone(), is_first: id == NodeId(1), starts: 0, _started: None }
    }

    fn client(&self, _id: ClientId, cluster: &Cluster) -> Host {
        self.node(NodeId(0), cluster)
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Echoing>>> {
        vec![Box::new(Limit(self.limit)), Box::new(Limit(None))]
    }
}

/// Reports a limit at an event, and a violation if the run ends early.
#[derive(Clone)]
struct Limit(Option<&'static str>);

impl Monitor<Echoing> for Limit {
    fn name(&self) -> &'static str {
        "watch"
    }

    fn on_event(&mut self, _at: Time, _node: NodeId, event: &String, _world: &dyn View<Echoing>) -> Verdict {
        if self.0 == Some(event) { Verdict::unknown("limits", event) } else { Verdict::Ok }
    }

    fn on_client_event(
        &mut self,
        at: Time,
        _: ClientId,
        event: &String,
        world: &dyn View<Echoing>,
    ) -> Verdict {
        self.on_event(at, NodeId(1), event, world)
    }

    fn on_end(&mut self, at: Time, _world: &dyn View<Echoing>) -> Verdict {
        if at < ms(2_000) { Violation::new("watch", "it ended early").into() } else { Verdict::Ok }
    }
}

fn crash(node: u32, after_effects: Option<u32>, unsynced: CrashLoss) -> Fault {
    Crash { target: nodes(&[node]), after_effects, unsynced }.into()
}

fn pause(node: u32) -> Fault {
    Pause { target: nodes(&[node]) }.into()
}

fn run(plan: Plan) -> Run<Ask, Tick> {
    Kernel.run(&Echoing::default(), &Arc::new(plan), Tracing::On)
}

/// The inputs of a host in `from..until` milliseconds.
fn inputs(run: &Run<Ask, Tick>, host: impl Into<Address>, from: u64, until: u64) -> String {
    let (host, records) = (Some(host.into()), run.trace.as_ref().unwrap().records.iter());
    let events = records.filter(|record| record.kind == Kind::Event && record.address == host);
    let within = events.filter(|record| (ms(from)..ms(until)).contains(&record.at));
    within.map(|record| record.text.trim_matches('"')).collect::<Vec<_>>().join(", ")
}

#[test]
fn a_killed_node_is_down_but_gets_inputs_and_starts_again() {
    let plan = plan(2, [(101, 450, crash(1, None, CrashLoss::Nothing))]);
    let mut paused = MonitoredRun::new(&Echoing::default(), &Arc::new(plan.clone()), Tracing::Off);
    paused.run_until(ms(400));
    assert!(paused.world().node(NodeId(1)).is_none());
    assert_eq!(paused.world().snapshot(NodeId(1).into()).unwrap().files[0].cached, 2);
    let run = run(plan);
    assert_eq!(inputs(&run, NodeId(1), 101, 551), "Killed, message, timer 1, start 2, timer 0");
    assert_eq!((run.downs[0].from, run.downs[0].until, run.stats.dropped), (ms(101), Some(ms(450)), 0));
    assert_eq!(paused.finish().digest, run.digest);
}

#[test]
fn a_power_loss_drops_the_node_even_if_it_was_killed_before() {
    let power_loss = || crash(2, None, CrashLoss::Everything);
    let alone = run(plan(2, [(150, 550, power_loss())]));
    assert_eq!(inputs(&alone, NodeId(2), 150, 600), "start 1");
    let later = run(plan(2, [(150, 550, crash(2, None, CrashLoss::Nothing)), (250, 260, power_loss())]));
    assert_eq!(inputs(&later, NodeId(2), 150, 600), "Killed, message, start 1");
}

/// Each step of n1 after the first has three effects that count: a write, a message and a write.
#[test]
fn only_a_power_loss_cuts_a_step_and_the_effects_of_all_steps_count() {
    for (effects, unsynced, at, messages) in [
        (0, CrashLoss::Nothing, 200, 1),
        (0, CrashLoss::Everything, 200, 0),
        (1, CrashLoss::Everything, 200, 0),
        (2, CrashLoss::Everything, 200, 1),
        (4, CrashLoss::Everything, 300, 1),
        (4, CrashLoss::Nothing, 300, 2),
    ] {
        let run = run(plan(2, [(101, 900, crash(1, Some(effects), unsynced))]));
        let received = inputs(&run, NodeId(2), 150, 900).matches("message").count();
        assert_eq!((run.downs[0].from, received), (ms(at), messages), "{effects} {unsynced:?}");
    }
}

#[test]
fn a_paused_node_gets_its_inputs_and_is_told_once() {
    let run = run(plan(2, [(150, 350, pause(2)), (250, 450, pause(2))]));
    assert_eq!(inputs(&run, NodeId(2), 150, 500), "Paused, message, message, message, Resumed");
    let counted: Vec<u64> = run.injected_faults.iter().map(|fault| fault.effect.inputs).collect();
    assert_eq!(counted, [1, 2]);
}

#[test]
fn a_node_that_restarts_in_a_pause_is_told_before_it_starts() {
    let run = run(plan(2, [(150, 190, pause(2)), (160, 170, crash(2, None, CrashLoss::Everything))]));
    assert_eq!(inputs(&run, NodeId(2), 150, 200), "Paused, Paused, start 1, Resumed");
}

#[test]
fn resets_reach_both_ends_and_clock_faults_their_target() {
    let reset = Reset { from: nodes(&[1]), to: Target::All }.into();
    let jump = ClockJump { target: nodes(&[2]), by: Skew::ahead(PERIOD) }.into();
    let run = run(with_operations(1, &[], plan(2, [(150, 150, reset), (160, 160, jump)])));
    let reset = |peers: &[Address]| format!("{:?}", HostEvent::Reset(peers.to_vec()));
    let [n1, n2, client] = [NodeId(1).into(), NodeId(2).into(), ClientId(0).into()];
    assert_eq!(inputs(&run, n1, 150, 200), reset(&[n2, client]));
    assert_eq!(inputs(&run, n2, 150, 200), reset(&[n1]) + ", ClockChanged");
    assert_eq!(inputs(&run, client, 150, 200), reset(&[n1]));
}

#[test]
fn the_digests_of_nodes_change_that_of_the_run() {
    let digest = |digest| {
        Kernel.run(&Echoing { digest, ..Echoing::default() }, &Arc::new(plan(2, [])), Tracing::Off).digest
    };
    assert_eq!(digest(1), digest(1));
    assert_ne!(digest(1), digest(2));
}

#[test]
fn a_dying_client_is_dropped_at_once() {
    let system = Echoing::default();
    let plan = with_operations(1, &[], plan(2, [(150, 450, ClientDeath { clients: 1 }.into())]));
    let mut run = MonitoredRun::new(&system, &Arc::new(plan), Tracing::Off);
    let alive = [100, 200, 500].map(|at| {
        run.run_until(ms(at));
        Arc::strong_count(&system.started_clients.lock().unwrap()) - 1
    });
    assert_eq!(alive, [1, 0, 1]);
}

#[test]
fn a_monitor_stops_the_run_at_a_limit_even_if_its_check_is_off() {
    for (limit, at) in [("timer 0", 100), ("invoked", 250)] {
        for checks in [None, Some(Vec::new())] {
            let plan = Plan { checks, ..with_operations(1, &[(250, 0, 1)], plan(2, [])) };
            let system = Echoing { limit: Some(limit), ..Echoing::default() };
            let run = Kernel.run(&system, &Arc::new(plan), Tracing::Off);
            assert_eq!(run.verdicts, [Verdict::unknown("limits", limit)]);
            assert_eq!((run.stats.ended, run.digest), (ms(at), Digest::NONE));
        }
    }
}
