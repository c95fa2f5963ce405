//! One run of a system on turmoil.

use std::rc::Rc;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use stormglass_core::system::System;
use stormglass_engine_driver::{HostDriver, ip};
use stormglass_plan::engine::{Run, Tracing};
use stormglass_plan::plan::Plan;
use stormglass_plan::probe::Probe;

use crate::host::{SharedHosts, plan_time};
use crate::seeding::seeded_builder;

/// The driver ends the run, so turmoil's own limit is never reached.
const NO_LIMIT: Duration = Duration::from_secs(u32::MAX as u64);
/// How many datagrams can wait for a host. turmoil silently drops all others.
const UDP_CAPACITY: usize = 1 << 16;

pub(crate) fn run<S: System>(
    system: &S,
    plan: &Arc<Plan>,
    tracing: Tracing,
    probe: Probe,
) -> Run<S::Op, S::Ret> {
    let mut builder = seeded_builder(plan.seed.0);
    builder
        // Otherwise the result depends on the current date and on the machine.
        .epoch(SystemTime::UNIX_EPOCH)
        .enable_random_order()
        .simulation_duration(NO_LIMIT)
        .tick_duration(Duration::from_millis(1))
        // The plan's network decides the latency, so turmoil's own latency is zero.
        .min_message_latency(Duration::ZERO)
        .max_message_latency(Duration::ZERO)
        .udp_capacity(UDP_CAPACITY);
    let mut sim = builder.build();
    let shared = Rc::new(SharedHosts::new(HostDriver::new(system, plan, tracing).with_probe(probe)));
    let driver = shared.driver.clone();
    for host in 0..driver.hosts() {
        let shared = shared.clone();
        sim.host(ip(host), move || shared.clone().run_host(host));
    }
    loop {
        let messages = driver.run_due_events(driver.nemesis(), plan_time(sim.elapsed()));
        shared.enqueue(messages);
        for host in driver.crashed_hosts() {
            // The host may have restarted already.
            if driver.is_down(host) {
                sim.crash(ip(host));
            }
        }
        for host in driver.restarting_hosts() {
            sim.bounce(ip(host));
        }
        if driver.is_over() {
            break;
        }
        if let Err(error) = sim.step() {
            panic!("at {:?}: {error}", sim.elapsed());
        }
    }
    driver.finish()
}
