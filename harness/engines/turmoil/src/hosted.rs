//! Runs ordinary tokio applications on turmoil. Each server and client is a turmoil host with its own sockets.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::panic::PanicHookInfo;
use std::rc::Rc;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use stormglass_core::cluster::Cluster;
use stormglass_core::facts::Facts;
use stormglass_core::random::CausalId;
use stormglass_core::time::Time;
use stormglass_core::trace::{self, Record};
use stormglass_core::verdict::ViolationDetails;
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_engine_driver::{
    Application, ByteFate, HostDriver, Hosted, REAL_TIME_LIMIT, SharedRun, ThreadExit, run_with_exit,
};
use stormglass_plan::engine::{EngineFor, Run, Tracing};
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::Plan;
use stormglass_plan::probe::Probe;

use crate::current::CurrentHost;
use crate::fs::Volume;
use crate::host::{TurmoilClock, plan_time};
use crate::machine::HostMachine;
use crate::net;
use crate::packets::{NetworkView, PacketQueues};
use crate::panics::{Panic, Panics};
use crate::seeding::seeded_builder;

/// The engine that runs [`Application`]s on turmoil. The plan's network decides when their TCP segments and datagrams arrive.
#[derive(Clone, Copy, Debug, Default)]
pub struct TurmoilHosts;

/// The driver ends the run, so turmoil's own limit is never reached.
const NO_LIMIT: Duration = Duration::from_secs(u32::MAX as u64);
/// The maximum number of segments in flight in one direction of a connection, of connections waiting to be accepted, and of datagrams waiting to be
/// read.
const CAPACITY: usize = 1 << 10;

/// Explains the error of tokio's sockets, which do not work here.
const REAL_SOCKETS_HINT: &str = "on turmoil, use the sockets of `stormglass_turmoil::net` or `turmoil::net`; those of `tokio::net` would \
     leave the simulation";

/// Explains the threads that tokio starts.
const THREADS_HINT: &str = "`tokio::fs`, `spawn_blocking` and host names in `tokio::net` need threads; import `stormglass_turmoil::fs`, \
     `stormglass_turmoil::task` and `stormglass_turmoil::net` instead";

/// Why a run has no verdict although no panic was the program's fault.
const CANNOT_CONTINUE: &str = "a task of a host that had just crashed panicked twice, and the run cannot continue after that; the disk of \
     such a host returns errors, so return them with `?` instead of unwrapping them";

impl<A: Application> EngineFor<Hosted<A>> for TurmoilHosts {
    const NAME: &'static str = "turmoil";
    const PROBES: bool = true;

    fn lacks(&self, kind: Kind) -> Option<&'static str> {
        lacks(kind)
    }

    fn run(&self, system: &Hosted<A>, plan: &Arc<Plan>, tracing: Tracing) -> Run<A::Op, A::Ret> {
        self.run_probed(system, plan, tracing, Probe::default())
    }

    fn run_probed(
        &self,
        system: &Hosted<A>,
        plan: &Arc<Plan>,
        tracing: Tracing,
        probe: Probe,
    ) -> Run<A::Op, A::Ret> {
        run_with_exit("turmoil", system, plan, tracing, REAL_TIME_LIMIT, |system, plan, tracing, exit| {
            run(system, plan, tracing, probe, exit)
        })
    }
}

/// Why turmoil cannot inject this kind of fault into an application.
fn lacks(kind: Kind) -> Option<&'static str> {
    match kind {
        Kind::Pause | Kind::Slow => {
            Some("turmoil runs all hosts at every tick, so it cannot pause an ordinary program")
        }
        Kind::ClockDrift | Kind::ClockFreeze => {
            Some("ordinary programs use tokio's clock, which is the same for all hosts on turmoil")
        }
        Kind::Corrupt => Some("TCP detects corrupted segments and sends them again; use `loss` instead"),
        Kind::Duplicate => Some("TCP ignores duplicate segments, and turmoil cannot duplicate datagrams"),
        Kind::Only => Some("the messages of an application have no names"),
        _ => kind.unfit(Facts::default()),
    }
}

/// One run of an application.
struct HostedRun<A: Application> {
    shared_run: Rc<SharedRun<A>>,
    cluster: Cluster,
    now: Rc<Cell<Time>>,
    hosts: BTreeMap<IpAddr, usize>,
    /// How often each host has crashed, and whether it is down in turmoil.
    crash_count: RefCell<Vec<u64>>,
    down: RefCell<Vec<bool>>,
    panics: Rc<Panics>,
    machine: HostMachine<A>,
    /// The panic that has ended the run.
    failure: RefCell<Option<Panic>>,
    /// The host whose tasks are being dropped, and the number of refused disk accesses before that.
    stopping: Cell<Option<(usize, u64)>>,
}

fn run<A: Application>(
    system: &Hosted<A>,
    plan: &Arc<Plan>,
    tracing: Tracing,
    probe: Probe,
    exit: ThreadExit<A::Op, A::Ret>,
) -> Run<A::Op, A::Ret> {
    let driver = HostDriver::for_applications(system, plan, tracing).with_probe(probe);
    let hosted_run = Rc::new(HostedRun::new(&system.0, driver.clone(), &plan.cluster));
    let (panicking, aborting) = (hosted_run.clone(), hosted_run.clone());
    let _on_abort = stormglass_threads::on_abort(move || aborting.on_abort(&exit));
    stormglass_threads::panics::handle(
        move |info| panicking.on_panic(info),
        || {
            let mut sim = hosted_run.machine.boot(|| hosted_run.start(plan.seed.0));
            hosted_run.fail(hosted_run.simulate(&mut sim, tracing).err());
            driver.stop();
            // All hosts are stopped, even after a panic: destructors may need the simulation.
            for host in 0..driver.hosts() {
                hosted_run.fail(hosted_run.stop_host(&mut sim, host).err());
            }
        },
    );
    CurrentHost::clear();
    hosted_run.finish()
}

impl<A: Application> HostedRun<A> {
    fn new(application: &A, driver: HostDriver<Hosted<A>>, cluster: &Cluster) -> HostedRun<A> {
        let now = Rc::new(Cell::new(Time::ZERO));
        let clock = now.clone();
        // A program that is being stopped reads the clock outside of its host.
        let current_time = move || turmoil::sim_elapsed().map_or_else(|| clock.get(), plan_time);
        let hosts = driver.hosts();
        let shared_run = SharedRun::new(application, driver, cluster, current_time);
        let panics = Rc::<Panics>::default();
        HostedRun {
            machine: HostMachine::new(application, shared_run.clone(), panics.clone()),
            cluster: cluster.clone(),
            now,
            hosts: (0..hosts).map(|host| (shared_run.address(host), host)).collect(),
            shared_run,
            crash_count: RefCell::new(vec![0; hosts]),
            down: RefCell::new(vec![false; hosts]),
            panics,
            failure: RefCell::default(),
            stopping: Cell::default(),
        }
    }

    /// Creates the hosts and their links.
    fn start(&self, seed: u64) -> turmoil::Sim<'static> {
        let mut sim = seeded_builder(seed)
            // Otherwise the result depends on the current date.
            .epoch(SystemTime::UNIX_EPOCH)
            .enable_random_order()
            .simulation_duration(NO_LIMIT)
            .tick_duration(Duration::from_millis(1))
            .tcp_capacity(CAPACITY)
            .udp_capacity(CAPACITY)
            // Only the placeholders of names get such addresses, so they differ from those of all hosts.
            .ip_version(turmoil::IpVersion::V6)
            .build();
        let names =
            self.hosts.iter().map(|(&address, &host)| (self.shared_run.name(host).to_string(), address));
        let placeholders = Rc::new(net::register_names(&sim, names));
        let addresses: Vec<IpAddr> = self.hosts.keys().copied().collect();
        for (&address, &host) in &self.hosts {
            let (shared_run, panics) = (self.shared_run.clone(), self.panics.clone());
            let volume = Volume::new(shared_run.disk(host), shared_run.name(host));
            let current = CurrentHost { address, volume, placeholders: placeholders.clone() };
            sim.host(address, move || {
                let (shared_run, panics, current) = (shared_run.clone(), panics.clone(), current.clone());
                async move {
                    panics.register_host(host);
                    current.register(host);
                    shared_run.run_host(host, &TurmoilClock).await;
                    Ok(())
                }
            });
        }
        for (place, &one) in addresses.iter().enumerate() {
            for &other in &addresses[place + 1..] {
                sim.hold(one, other);
            }
        }
        sim
    }

    /// Runs the simulation until the run is over or a program panics.
    fn simulate(&self, sim: &mut turmoil::Sim<'_>, tracing: Tracing) -> Result<(), Panic> {
        let mut packets = PacketQueues::new(tracing);
        let driver = &self.shared_run.driver;
        loop {
            self.machine.elapsed.set(sim.elapsed());
            self.now.set(plan_time(sim.elapsed()));
            let nothing = driver.run_due_events(driver.nemesis(), self.now.get());
            debug_assert!(nothing.is_empty(), "applications send through their own sockets");
            self.apply_resets();
            self.crash_and_restart(sim)?;
            driver.observe();
            if driver.is_over() {
                return Ok(());
            }
            sim.links(|links| packets.deliver_due(links, self.now.get(), self));
            match self.panics.catch(&self.machine, || sim.step()) {
                Ok(Ok(_)) => {}
                Ok(Err(error)) => return Err(Panic { message: error.to_string(), ..Panic::default() }),
                Err(panic) if self.is_expected(&panic) => {}
                Err(panic) => return Err(panic),
            }
            driver.observe();
        }
    }

    /// Breaks the connections that the plan resets.
    fn apply_resets(&self) {
        for reset in self.shared_run.driver.resets() {
            let broken = net::reset(|one, other| match (self.hosts.get(&one), self.hosts.get(&other)) {
                (Some(&one), Some(&other)) => reset.affects(one, other),
                _ => false,
            });
            self.shared_run.driver.record_reset(&reset, broken);
        }
    }

    /// Stops crashed hosts in turmoil, and starts hosts that restart.
    fn crash_and_restart(&self, sim: &mut turmoil::Sim<'_>) -> Result<(), Panic> {
        let driver = &self.shared_run.driver;
        let nodes = self.cluster.nodes().len();
        let (crashed_hosts, restarting_hosts) = (driver.crashed_hosts(), driver.restarting_hosts());
        for host in 0..driver.hosts() {
            let gone = driver.is_gone(host);
            // A node may have crashed and restarted since the last check.
            let crashed = if host < nodes { crashed_hosts.contains(&host) } else { gone };
            if crashed && !self.down.borrow()[host] {
                self.down.borrow_mut()[host] = true;
                self.crash_count.borrow_mut()[host] += 1;
                self.stop_host(sim, host)?;
            }
            // A node processes its own restart event. A dead client has no task, so its events are processed here until it is back.
            let restarts = !gone || restarting_hosts.contains(&host);
            if self.down.borrow()[host] && restarts {
                self.down.borrow_mut()[host] = false;
                self.machine.boot(|| sim.bounce(self.shared_run.address(host)));
            } else if host >= nodes && gone {
                let nothing = driver.run_due_events(host, self.now.get());
                debug_assert!(nothing.is_empty(), "applications send through their own sockets");
            }
        }
        Ok(())
    }

    /// Drops the tasks of a host.
    fn stop_host(&self, sim: &mut turmoil::Sim<'_>, host: usize) -> Result<(), Panic> {
        let refused = self.shared_run.refused_accesses();
        self.stopping.set(Some((host, refused)));
        let panic = self.panics.catch_drops(&self.machine, host, || sim.crash(self.shared_run.address(host)));
        self.stopping.set(None);
        panic.filter(|panic| panic.is_refusal || !self.has_missed_disk(refused)).map_or(Ok(()), Err)
    }

    /// The disk of a host that is being stopped no longer works, so a panic after a disk access is not the program's fault.
    fn has_missed_disk(&self, refused_before: u64) -> bool {
        self.shared_run.refused_accesses() > refused_before
    }

    /// Panics are expected in a host that has crashed, until turmoil has stopped its tasks.
    fn is_expected(&self, panic: &Panic) -> bool {
        let driver = &self.shared_run.driver;
        !panic.is_refusal && panic.host.is_some_and(|host| driver.is_between_steps() && driver.is_gone(host))
    }

    /// Runs in the panic hook. tokio then drops all tasks in an order that the seed does not decide, so their destructors must not
    /// change the run.
    fn on_panic(&self, info: &PanicHookInfo<'_>) {
        let first = self.panics.record(info).filter(|_| self.stopping.get().is_none());
        if first.is_some_and(|panic| !self.is_expected(&panic)) {
            self.shared_run.driver.stop();
        }
    }

    /// Delivers the result of a run whose thread aborts, because a task has panicked while it was unwinding.
    ///
    /// One mistake of the program is enough for that. turmoil makes tokio shut its runtime down at a panic, and has no option to change
    /// this. During that shutdown, each destructor that wakes another task panics, such as that of a channel.
    fn on_abort(&self, exit: &ThreadExit<A::Op, A::Ret>) {
        if !std::thread::panicking() || !self.shared_run.driver.is_between_steps() {
            return;
        }
        self.fail(match self.stopping.get() {
            Some((host, refused)) => self
                .panics
                .take_of_drops(host)
                .filter(|panic| panic.is_refusal || !self.has_missed_disk(refused)),
            None => self.panics.take_first().filter(|panic| !self.is_expected(panic)),
        });
        let is_complete = self.failure.borrow().is_some() || self.shared_run.driver.is_over();
        let mut run = self.finish();
        if !is_complete {
            run.verdicts =
                vec![Verdict::unknown("hang", format!("at {}, {CANNOT_CONTINUE}", self.now.get()))];
        }
        exit.with(run)
    }

    /// Keeps the first panic.
    fn fail(&self, panic: Option<Panic>) {
        self.failure.replace(self.failure.take().or(panic));
    }

    fn finish(&self) -> Run<A::Op, A::Ret> {
        let mut run = self.shared_run.driver.finish();
        if self.failure.borrow().as_ref().is_some_and(|panic| panic.is_refusal) {
            // Other verdicts are only consequences.
            run.verdicts.clear();
        }
        run.verdicts.extend(self.failure.take().map(|panic| self.violation(panic).into()));
        run
    }

    fn violation(&self, panic: Panic) -> Violation {
        let name =
            panic.host.map_or_else(|| "a host".to_owned(), |host| self.cluster.address_at(host).to_string());
        let summary = format!("{name} panicked: {}", panic.message);
        let mut evidence: Vec<String> = panic.location.iter().cloned().collect();
        if panic.message.contains("IO is disabled") {
            evidence.push(REAL_SOCKETS_HINT.to_owned());
        }
        if panic.message == stormglass_threads::REFUSED {
            evidence.push(THREADS_HINT.to_owned());
        }
        if panic.in_drop {
            evidence.push(
                "in a destructor: tasks are dropped when their host crashes, and when the run ends"
                    .to_owned(),
            );
        }
        ViolationDetails::of_panic(panic.location).attach(Violation {
            at: Some(self.now.get()),
            evidence,
            ..Violation::new("panic", summary)
        })
    }
}

impl<A: Application> HostedRun<A> {
    fn blank_record(&self, kind: trace::Kind, hosts: [usize; 2], id: CausalId) -> Record {
        let [address, peer] = hosts.map(|host| Some(self.cluster.address_at(host)));
        Record {
            at: self.now.get(),
            address,
            peer,
            kind,
            id,
            cause: id,
            text: String::new(),
            details: trace::Details::None,
        }
    }
}

impl<A: Application> NetworkView for HostedRun<A> {
    fn host(&self, address: IpAddr) -> usize {
        self.hosts[&address]
    }

    fn is_gone(&self, host: usize) -> bool {
        self.down.borrow()[host] || self.shared_run.driver.is_gone(host)
    }

    fn crash_count(&self, host: usize) -> u64 {
        self.crash_count.borrow()[host]
    }

    fn byte_fate(&self, from: usize, to: usize, bytes: u64) -> ByteFate {
        self.shared_run.driver.byte_fate(from, to, bytes, self.now.get())
    }

    fn is_fault_active(&self, fault: usize) -> bool {
        self.shared_run.driver.is_fault_active(fault)
    }

    fn is_cut(&self, from: usize, to: usize) -> bool {
        self.shared_run.driver.is_cut(from, to)
    }

    fn record(&self, kind: trace::Kind, host: usize, peer: usize, id: CausalId, text: &str) {
        self.shared_run
            .driver
            .add_record(Record { text: text.to_owned(), ..self.blank_record(kind, [host, peer], id) });
    }

    fn record_drop(&self, from: usize, to: usize, id: CausalId, why: trace::DropReason) {
        self.shared_run.driver.add_record(
            self.blank_record(trace::Kind::Drop, [from, to], id).noting(trace::Note::Dropped(why)),
        );
    }
}
