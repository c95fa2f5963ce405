//! One run of an application on madsim.

use std::any::Any;
use std::cell::OnceCell;
use std::future::poll_fn;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::pin::pin;
use std::rc::Rc;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration as StdDuration;

use madsim::Config;
use madsim::runtime::{Handle, NodeHandle};
use send_wrapper::SendWrapper;
use stormglass_core::time::Duration;
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_engine_driver::{Application, Clock as _, HostDriver, Hosted, SharedRun};
use stormglass_plan::engine::{Run, Tracing};
use stormglass_plan::latency::Latency;
use stormglass_plan::plan::{Network, Plan};
use stormglass_threads::outside::confine;

use super::hosts::Hosts;
use super::machine::HostMachine;
use crate::host::MadsimClock;
use crate::runtime;

/// Time for killed nodes to drop their tasks. Tasks that still exist when the runtime is dropped leak memory.
const SHUTDOWN_TIME: StdDuration = StdDuration::from_millis(20);

pub(super) fn run<A: Application>(
    system: &Hosted<A>,
    plan: &Arc<Plan>,
    tracing: Tracing,
) -> Run<A::Op, A::Ret> {
    let mut config = Config::default();
    let latencies = latencies(&plan.network);
    if let Some((shortest, longest)) = latencies.as_ref().ok().filter(|_| plan.topology.is_none()) {
        config.net.send_latency = std(*shortest)..std(*longest) + StdDuration::from_nanos(1);
    }
    let runtime = runtime::new(plan.seed, config);
    let driver = HostDriver::for_applications(system, plan, tracing);
    if let Some(why) = latencies.err().or(plan.topology.is_some().then_some("regions")) {
        let reason = format!(
            "all links on madsim have the same latency range; the network of this plan needs more: {why}"
        );
        driver.report_verdict(Verdict::unknown("network", reason));
    }
    let machine = HostMachine { application: &system.0, cluster: &plan.cluster, started: OnceCell::new() };
    let (ran, refusal) = confine(&machine, || {
        catch_unwind(AssertUnwindSafe(|| runtime.block_on(simulate(&machine, &driver))))
    });
    if let Some(refusal) = refusal {
        // The run may be over, and the driver then accepts no verdict. Other verdicts are only consequences.
        return Run {
            verdicts: vec![Violation::new("panic", refusal.to_string()).into()],
            ..driver.finish()
        };
    }
    if let Err(panic) = ran {
        // The program or a simulator spawned this task. madsim prints the name of its host.
        let summary = format!("a task of {} panicked: {}", plan.scenario, panic_message(&*panic));
        driver.report_verdict(Violation::new("panic", summary).into());
    }
    driver.finish()
}

async fn simulate<A: Application>(machine: &HostMachine<'_, A>, driver: &HostDriver<Hosted<A>>) {
    let clock = MadsimClock::new();
    let shared_run = {
        let clock = clock.clone();
        SharedRun::new(machine.application, driver.clone(), machine.cluster, move || clock.now())
    };
    let nodes = (0..driver.hosts()).map(|host| boot(&shared_run, &clock, host).id()).collect();
    let (_, nodes) = machine.started.get_or_init(|| (clock.clone(), nodes));
    let hosts = Hosts::new(driver.clone(), nodes.clone(), machine.cluster.nodes().len());
    let nothing = |_| debug_assert!(false, "applications send through their own sockets");
    driver.drive(driver.nemesis(), &clock, nothing, || hosts.apply_plan(clock.now())).await;
    hosts.kill_all();
    madsim::time::sleep(SHUTDOWN_TIME).await;
}

fn boot<A: Application>(shared_run: &Rc<SharedRun<A>>, clock: &MadsimClock, host: usize) -> NodeHandle {
    let address = shared_run.address(host);
    let captured = SendWrapper::new((shared_run.clone(), clock.clone()));
    let host_task = move || {
        let (shared_run, clock) = (*captured).clone();
        run_host(shared_run, clock, host)
    };
    Handle::current().create_node().name(format!("host {host}")).ip(address).init(host_task).build()
}

/// Runs one host. A panic ends its program and becomes a violation with the name of the host.
async fn run_host<A: Application>(shared_run: Rc<SharedRun<A>>, clock: MadsimClock, host: usize) {
    let mut host_task = pin!(shared_run.clone().run_host(host, &clock));
    let panicked = poll_fn(|cx| match catch_unwind(AssertUnwindSafe(|| host_task.as_mut().poll(cx))) {
        Ok(Poll::Ready(())) => Poll::Ready(None),
        Ok(Poll::Pending) => Poll::Pending,
        Err(panic) => Poll::Ready(Some(panic)),
    })
    .await;
    let Some(panic) = panicked else { return };
    // The host has crashed, but madsim has not stopped its task yet: panics are expected.
    if !shared_run.driver.is_gone(host) {
        let summary =
            format!("the program of {} panicked: {}", shared_run.name(host), panic_message(&*panic));
        let at = Some(clock.now());
        shared_run.driver.report_verdict(Violation { at, ..Violation::new("panic", summary) }.into());
    }
    shared_run.driver.drive(host, &clock, |_| {}, || {}).await;
}

fn panic_message(panic: &(dyn Any + Send)) -> &str {
    let text = panic.downcast_ref::<&str>().copied();
    text.or_else(|| panic.downcast_ref::<String>().map(String::as_str)).unwrap_or("a panic without a message")
}

/// The shortest and longest latency of the plan's network, or the feature that madsim cannot simulate.
fn latencies(network: &Network) -> Result<(Duration, Duration), &'static str> {
    let link = &network.link;
    match link.latency {
        _ if !network.links.is_empty() => Err("different links"),
        _ if !link.loss.is_zero() => Err("loss"),
        _ if !link.duplicate.is_zero() => Err("duplication"),
        _ if !link.reorder.is_zero() => Err("reordering"),
        Latency::Constant(latency) => Ok((latency, latency)),
        Latency::Uniform { min, max } => Ok((min, max)),
        _ => Err("a latency distribution that is not uniform"),
    }
}

fn std(span: Duration) -> StdDuration {
    StdDuration::from_nanos(span.as_nanos())
}
