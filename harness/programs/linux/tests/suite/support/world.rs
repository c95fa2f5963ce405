//! A small simulator for machines: a queue of events, a network and a disk for each machine.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;

use stormglass_core::clock::EPOCH;
use stormglass_core::disk::{CrashLoss, Disk, SECTOR, SyncFate, SyncId};
use stormglass_core::random::{CausalId, Draws, Purpose, Seed};
use stormglass_core::time::{Duration, Time};
use stormglass_linux::net::Packet;
use stormglass_linux::{Command, Config, Exit, Failure, Host, Machine, Notice};

use super::{Probe, syncs};

/// The indexes of the two hosts of [`World::pair`]. A single machine is the server.
pub(crate) const SERVER: usize = 0;
pub(crate) const CLIENT: usize = 1;
const NAMES: [&str; 2] = ["server", "client"];

const LATENCY: Duration = Duration::from_millis(1);

/// What the network does to packets.
#[derive(Clone, Copy, Default)]
pub(crate) struct Weather {
    pub(crate) lost_percent: u64,
    pub(crate) duplicated_percent: u64,
    /// The longest additional delay.
    pub(crate) jitter: Duration,
}

/// A host, and what its latest command has done.
pub(crate) struct Computer {
    config: Config,
    machine: Option<Machine>,
    pub(crate) disk: Disk,
    wakes_at: Option<Time>,
    busy_until: Time,
    pub(crate) output: String,
    pub(crate) exit: Option<Exit>,
    pub(crate) failure: Option<Failure>,
}

#[derive(Clone)]
enum Event {
    Packet(Ipv4Addr, Packet),
    Synced(SyncId),
}

pub(crate) struct World {
    pub(crate) now: Time,
    pub(crate) weather: Weather,
    pub(crate) sync_fate: SyncFate,
    pub(crate) hosts: Vec<Computer>,
    program: String,
    /// The events of each host, by time and order of creation.
    queue: BTreeMap<(Time, u64), (usize, Event)>,
    events: u64,
    draws: Draws,
}

fn address(host: usize) -> Ipv4Addr {
    Ipv4Addr::new(10, 0, 0, host as u8 + 1)
}

impl World {
    /// One machine on which `probe` is installed.
    pub(crate) fn single(probe: &Probe, seed: u64) -> World {
        World::new(probe, seed, 1, &|_| {})
    }

    /// The same, and the supervisor visits each program after this many calls.
    pub(crate) fn visited(probe: &Probe, seed: u64, after: Option<u32>) -> World {
        World::new(probe, seed, 1, &|config| config.host.visits_after = after)
    }

    /// The machines [`SERVER`] and [`CLIENT`].
    pub(crate) fn pair(probe: &Probe, seed: u64) -> World {
        World::new(probe, seed, 2, &|_| {})
    }

    pub(crate) fn new(probe: &Probe, seed: u64, count: usize, configure: &dyn Fn(&mut Config)) -> World {
        let program = format!("/probes/{}", probe.name);
        let computer = |host: usize| {
            let mut config = Config::new(NAMES[host], address(host));
            config.hosts = (0..count).map(|other| (address(other), NAMES[other].to_owned())).collect();
            config.mounts.push((program.clone(), probe.binary.clone()));
            configure(&mut config);
            let (disk, output) = (Disk::new(), String::new());
            let (machine, wakes_at, exit, failure) = (None, None, None, None);
            Computer { config, machine, disk, wakes_at, busy_until: Time::ZERO, output, exit, failure }
        };
        let mut world = World {
            now: Time::ZERO + Duration::from_secs(1),
            weather: Weather::default(),
            sync_fate: SyncFate::Durable,
            hosts: (0..count).map(computer).collect(),
            program,
            queue: BTreeMap::new(),
            events: 0,
            draws: Draws::new(CausalId::root(Seed(seed), Purpose::Node), Purpose::Node),
        };
        (0..count).for_each(|host| world.boot(host));
        world
    }

    /// Starts the probe with these arguments in `folder`.
    pub(crate) fn start(&mut self, host: usize, folder: &str, arguments: &[&str]) {
        let mut command = Command::default();
        command.path = self.program.clone();
        command.arguments =
            [&[command.path.as_str()], arguments].concat().into_iter().map(str::to_owned).collect();
        command.folder = folder.to_owned();
        (self.hosts[host].output, self.hosts[host].exit) = (String::new(), None);
        self.step(host, |machine, host| _ = machine.spawn(&command, host).unwrap());
    }

    /// Runs until the command of `host` ends. Returns its output, and a last line if it has not succeeded within an hour.
    pub(crate) fn finish(&mut self, host: usize) -> String {
        let deadline = self.now + Duration::from_secs(3_600);
        while self.hosts[host].exit.is_none() && self.hosts[host].failure.is_none() && self.advance(deadline)
        {
        }
        let Computer { output, exit, failure, .. } = &self.hosts[host];
        match (failure, exit) {
            (Some(failure), _) => format!("{output}the machine fails: {failure}\n"),
            (None, Some(Exit::Status(0))) => output.clone(),
            (None, Some(exit)) => format!("{output}the probe {exit}\n"),
            (None, None) => format!("{output}the probe does not end\n"),
        }
    }

    /// Runs the probe on the server, in `/data`.
    pub(crate) fn run(&mut self, arguments: &[&str]) -> String {
        self.start(SERVER, "/data", arguments);
        self.finish(SERVER)
    }

    pub(crate) fn run_for(&mut self, span: Duration) {
        let deadline = self.now + span;
        while self.advance(deadline) {}
        self.now = deadline;
    }

    /// Crashes a host without a word to its peers, and boots it again.
    pub(crate) fn reboot(&mut self, host: usize, loss: CrashLoss) {
        self.hosts[host].machine = None;
        self.hosts[host].disk.crash(loss, SECTOR, &mut self.draws);
        self.boot(host);
    }

    pub(crate) fn copy(&self) -> Result<World, Failure> {
        let copy = |it: &Computer| {
            let (config, disk, output) = (it.config.clone(), it.disk.clone(), it.output.clone());
            let machine = it.machine.as_ref().map(Machine::copy).transpose()?;
            Ok(Computer { config, machine, disk, output, failure: it.failure.clone(), ..*it })
        };
        let hosts = self.hosts.iter().map(copy).collect::<Result<_, Failure>>()?;
        let (program, queue, draws) = (self.program.clone(), self.queue.clone(), self.draws.clone());
        Ok(World { hosts, program, queue, draws, ..*self })
    }

    pub(crate) fn digest(&self, host: usize) -> u64 {
        self.hosts[host].machine.as_ref().unwrap().digest()
    }

    /// One step of a host: passes an input, runs the machine, and handles its notices.
    pub(crate) fn step(&mut self, index: usize, input: impl FnOnce(&mut Machine, &mut Host<'_>)) {
        self.now = self.now.max(self.hosts[index].busy_until);
        let step = self.with_host(index, |machine, host| {
            let machine = machine.as_mut().unwrap();
            input(machine, host);
            machine.run(host)
        });
        self.hosts[index].busy_until = self.now + step.work;
        self.hosts[index].wakes_at = step.wake_after.map(|after| self.now + after);
        for notice in step.notices {
            let computer = &mut self.hosts[index];
            match notice {
                Notice::Send(to, packet) => self.send(index, to, &packet),
                Notice::Output(_, _, bytes) => computer.output += &String::from_utf8_lossy(&bytes),
                Notice::Exited(_, exit) => computer.exit = Some(exit),
                Notice::Failed(failure) => computer.failure = Some(failure),
                _ => {}
            }
        }
    }

    fn boot(&mut self, index: usize) {
        let config = self.hosts[index].config.clone();
        self.with_host(index, |machine, host| *machine = Some(Machine::boot(config, host).unwrap()));
        self.hosts[index].wakes_at = None;
    }

    fn with_host<T>(
        &mut self,
        index: usize,
        act: impl FnOnce(&mut Option<Machine>, &mut Host<'_>) -> T,
    ) -> T {
        let draws = Draws::new(CausalId::from_u64(self.draws.next()), Purpose::Node);
        let (elapsed, wall) = (self.now, EPOCH + self.now.since(Time::ZERO));
        let Computer { machine, disk, .. } = &mut self.hosts[index];
        let (result, begun) =
            syncs::begun_by(disk, |disk| act(machine, &mut Host { elapsed, wall, draws, disk }));
        for sync in begun {
            self.schedule(LATENCY, index, Event::Synced(sync));
        }
        result
    }

    fn send(&mut self, from: usize, to: Ipv4Addr, packet: &Packet) {
        let Some(receiver) = (0..self.hosts.len()).find(|&host| address(host) == to) else { return };
        for _ in 0..1 + u64::from(self.draws.below(100) < self.weather.duplicated_percent) {
            let jitter = Duration::from_nanos(self.draws.between(0, self.weather.jitter.as_nanos()));
            if self.draws.below(100) >= self.weather.lost_percent {
                self.schedule(LATENCY + jitter, receiver, Event::Packet(address(from), packet.clone()));
            }
        }
    }

    fn schedule(&mut self, after: Duration, host: usize, event: Event) {
        self.events += 1;
        self.queue.insert((self.now + after, self.events), (host, event));
    }

    /// Handles the next event. Returns false if there is none before `deadline`.
    pub(crate) fn advance(&mut self, deadline: Time) -> bool {
        let wakes =
            self.hosts.iter().enumerate().filter_map(|(index, host)| Some((host.wakes_at?, Some(index))));
        let queued = self.queue.first_key_value().map(|(&(at, _), _)| (at, None));
        let Some((at, woken)) = wakes.chain(queued).min().filter(|&(at, _)| at <= deadline) else {
            return false;
        };
        self.now = self.now.max(at);
        if let Some(host) = woken {
            self.step(host, |_, _| {});
            return true;
        }
        match self.queue.pop_first().unwrap().1 {
            (index, Event::Packet(from, packet)) => {
                self.step(index, |machine, host| machine.receive(from, packet, host));
            }
            (index, Event::Synced(sync)) => {
                if let Some(result) = self.hosts[index].disk.finish_sync(sync, self.sync_fate) {
                    self.step(index, |machine, _| machine.synced(sync, result));
                }
            }
        }
        true
    }
}
