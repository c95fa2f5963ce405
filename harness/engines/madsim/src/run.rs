//! One run of a system on madsim.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use madsim::Config;
use madsim::runtime::{Handle, NodeHandle};
use madsim::task::NodeId;
use send_wrapper::SendWrapper;
use stormglass_core::system::System;
use stormglass_engine_driver::{HostDriver, ip};
use stormglass_plan::engine::{Run, Tracing};
use stormglass_plan::plan::Plan;

use crate::host::{MadsimClock, SharedHosts};
use crate::runtime;
use crate::transport::TransportKind;

/// How long a crashed host may finish its last sends: they take madsim a millisecond.
const DRAIN_TIME: Duration = Duration::from_millis(2);
/// Time for killed nodes to drop their tasks. Tasks that still exist when the runtime is dropped leak memory.
const SHUTDOWN_TIME: Duration = Duration::from_millis(20);

/// What has last happened to a node of madsim.
#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    /// It may still be down in the plan. The driver asks for each restart only once, so it must not be killed now.
    Started,
    /// It has crashed in the plan, and finishes its last sends.
    Draining,
    Killed,
}

pub(crate) fn run<S: System>(
    system: &S,
    plan: &Arc<Plan>,
    tracing: Tracing,
    kind: TransportKind,
) -> Run<S::Op, S::Ret> {
    let mut config = Config::default();
    // The plan's network decides the latency, so madsim's own latency is as short as possible.
    config.net.send_latency = Duration::ZERO..Duration::from_nanos(1);
    let runtime = runtime::new(plan.seed, config);
    runtime::block_on(&runtime, async {
        let shared =
            Rc::new(SharedHosts::new(HostDriver::new(system, plan, tracing), MadsimClock::new(), kind));
        let nodes: Vec<NodeId> = (0..shared.driver.hosts()).map(|host| boot(&shared, host).id()).collect();
        let nodes = Rc::new(nodes);
        let states = Rc::new(RefCell::new(vec![State::Started; nodes.len()]));
        let driver = shared.driver.clone();
        let send = |message| shared.transport.send(&message);
        let after_events = || lifecycle(&shared, &nodes, &states);
        driver.drive(driver.nemesis(), &shared.clock, send, after_events).await;
        let handle = Handle::current();
        for &node in nodes.iter() {
            handle.kill(node);
        }
        madsim::time::sleep(SHUTDOWN_TIME).await;
        driver.finish()
    })
}

fn boot<S: System>(shared: &Rc<SharedHosts<S>>, host: usize) -> NodeHandle {
    let captured = SendWrapper::new(shared.clone());
    let host_task = move || {
        let shared = Rc::clone(&captured);
        shared.run_host(host)
    };
    Handle::current().create_node().name(format!("host {host}")).ip(ip(host)).init(host_task).build()
}

/// Kills crashed hosts, and restarts hosts that are due.
fn lifecycle<S: System>(
    shared: &Rc<SharedHosts<S>>,
    nodes: &Rc<Vec<NodeId>>,
    states: &Rc<RefCell<Vec<State>>>,
) {
    for host in shared.driver.crashed_hosts() {
        states.borrow_mut()[host] = State::Draining;
        let (shared, nodes, states) = (shared.clone(), nodes.clone(), states.clone());
        madsim::task::spawn_local(async move {
            madsim::time::sleep(DRAIN_TIME).await;
            // The host may have restarted already.
            if shared.driver.is_down(host) && states.borrow()[host] == State::Draining {
                states.borrow_mut()[host] = State::Killed;
                shared.transport.close(host);
                Handle::current().kill(nodes[host]);
            }
        });
    }
    for host in shared.driver.restarting_hosts() {
        if std::mem::replace(&mut states.borrow_mut()[host], State::Started) == State::Killed {
            Handle::current().restart(nodes[host]);
        } else {
            shared.driver.reschedule(host);
        }
    }
}
