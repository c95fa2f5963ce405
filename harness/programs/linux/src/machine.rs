//! One boot of a host, as the simulation drives it.

use std::io;
use std::net::Ipv4Addr;

use nix::errno::Errno;
use stormglass_core::disk::{Disk, DiskError, SyncId};
use stormglass_core::random::Ratio;
use stormglass_core::random::{CausalId, Draws, Purpose};
use stormglass_core::time::{Duration, Time};
use stormglass_tracer::Tracer;

use crate::clock::{Clock, Nanos};
use crate::descriptors::Files;
use crate::fs::{Content, FileSystem, Folder, Ino, Inode, Kind, Place, ROOT, Snapshot};
use crate::interface::{Command, Config, Failure, Host, Job, Notice, Step};
use crate::net::{Network, Packet};
use crate::os::{Os, Report};
use crate::paths::{self, Follow};
use crate::scheduler::Scheduler;
use crate::tasks::{self, INIT, Tasks};

/// One boot of a host: its processes, sockets and files. Dropping it kills the processes. It stays on its thread.
///
/// Every step of the simulation first passes its inputs, and then calls [`Machine::run`] once.
#[derive(Debug)]
pub struct Machine {
    os: Os,
    scheduler: Scheduler,
    is_paused: bool,
    /// The syncs of [`Machine::sync_all`].
    syncing: Option<Vec<SyncId>>,
}

impl Machine {
    /// Boots with the files that the disk has.
    ///
    /// # Errors
    /// If a mounted file does not exist, or the real computer lacks memory or descriptors.
    pub fn boot(config: Config, host: &mut Host<'_>) -> Result<Machine, Failure> {
        let tracer = Tracer::new()?;
        let mut fs = FileSystem::boot(&config, std::mem::take(host.disk), host.wall.as_nanos() as Nanos);
        std::mem::swap(&mut fs.disk, host.disk);
        for (path, real) in &config.mounts {
            fs.mount(path, real)?;
        }
        let os = Os {
            tasks: Tasks::default(),
            tracer,
            clock: Clock::default(),
            draws: host.draws.clone(),
            files: Files::default(),
            fs,
            network: Network::new(config.address),
            report: Report::default(),
            short_io: Default::default(),
            activity: 0,
            config,
        };
        Ok(Machine { os, scheduler: Scheduler::default(), is_paused: false, syncing: None })
    }

    /// Creates or replaces a file, and the folders above it. In `/data` and `/var` it is on the disk, elsewhere in memory.
    ///
    /// # Errors
    /// If the path leads through a file, or the disk fails.
    pub fn write_file(
        &mut self,
        path: &str,
        bytes: &[u8],
        executable: bool,
        host: &mut Host<'_>,
    ) -> io::Result<()> {
        let (above, name) =
            path.rsplit_once('/').filter(|(_, name)| !name.is_empty()).ok_or(Errno::EINVAL)?;
        Ok(self.on(host, |machine| {
            let folder = create_folders(&mut machine.os, above)?;
            let (fs, name) = (&mut machine.os.fs, name.as_bytes());
            match fs.child(folder, name).map(|ino| fs.inode(ino)) {
                Some(old) if old.is_folder() => return Err(Errno::EISDIR),
                Some(old) if old.place != Place::ReadOnly => fs.remove((folder, name), false)?,
                _ => {}
            }
            let ino = add(
                fs,
                folder,
                name,
                Kind::File(Content::Bytes(Vec::new())),
                if executable { 0o755 } else { 0o644 },
            )?;
            fs.write(ino, 0, bytes)
        })?)
    }

    /// Creates a folder, and those above it.
    ///
    /// # Errors
    /// If the path leads through a file, or the disk is full.
    pub fn create_folder(&mut self, path: &str, host: &mut Host<'_>) -> io::Result<()> {
        Ok(self.on(host, |machine| create_folders(&mut machine.os, path).map(drop))?)
    }

    /// Whether a file with this absolute path would be on the disk.
    #[must_use]
    pub fn is_on_disk(&self, path: &str) -> bool {
        let is_in = |folder: &&str| std::path::Path::new(path).starts_with(folder);
        self.os.config.has_disk
            && ["/data", "/var"].iter().any(is_in)
            && !["/var/run", "/var/lock"].iter().any(is_in)
    }

    /// Removes everything from the disk. No process may run.
    pub fn erase_disk(&mut self, host: &mut Host<'_>) {
        self.on(host, |machine| machine.os.fs.erase_disk(ROOT));
    }

    /// Copies what is in `/data` and `/var`.
    ///
    /// # Errors
    /// If the files with their holes exceed the limit on files, or the disk fails.
    pub fn snapshot(&mut self, host: &mut Host<'_>) -> io::Result<Snapshot> {
        Ok(self.on(host, |machine| machine.os.fs.snapshot(machine.os.config.limits.files))?)
    }

    /// Writes the files of a snapshot to an empty disk.
    ///
    /// # Errors
    /// If one of them exists, or the disk fails.
    pub fn restore(&mut self, snapshot: &Snapshot, host: &mut Host<'_>) -> io::Result<()> {
        Ok(self.on(host, |machine| machine.os.fs.restore(snapshot))?)
    }

    /// Syncs all files and names. [`Notice::Synced`] follows.
    pub fn sync_all(&mut self, host: &mut Host<'_>) {
        match self.on(host, |machine| machine.os.fs.begin_all_syncs()) {
            Ok(syncs) => self.syncing = Some(syncs),
            Err(_) => self.os.report.notices.push(Notice::Synced(false)),
        }
    }

    /// Starts a command.
    ///
    /// # Errors
    /// If the file does not exist or is no program, or if the real computer forbids tracing it.
    pub fn spawn(&mut self, command: &Command, host: &mut Host<'_>) -> Result<Job, Failure> {
        self.on(host, |machine| tasks::start_job(&mut machine.os, command))
    }

    /// Appends to the standard input of a job.
    pub fn write_input(&mut self, job: Job, bytes: &[u8]) {
        if let Some(&input) = self.os.tasks.inputs.get(&job) {
            self.os.files.pipe_of(input).append(bytes);
        }
    }

    /// Kills the processes of a job, or all. Their connections are closed or reset. No [`Notice::Exited`] or [`Notice::Ended`] follows.
    pub fn kill(&mut self, job: Option<Job>, host: &mut Host<'_>) {
        self.on(host, |machine| tasks::kill_job(&mut machine.os, job));
    }

    /// Sends `SIGTERM` to the first process of a job. If that has gone into the background, to those that it has left behind.
    pub fn terminate(&mut self, job: Job, host: &mut Host<'_>) {
        self.on(host, |machine| tasks::terminate_job(&mut machine.os, job));
    }

    /// Forgets the syncs in progress, which a crash has aborted.
    pub fn abort_syncs(&mut self) {
        self.syncing = None;
        self.os.fs.abort_syncs();
    }

    /// Stops or continues all processes. The network keeps working.
    pub const fn set_paused(&mut self, paused: bool) {
        self.is_paused = paused;
    }

    /// From now on, this share of the reads and writes of connections is short, and this share of waits is interrupted.
    pub const fn set_short_io(&mut self, short: Ratio, interrupted: Ratio) {
        (self.os.short_io.short, self.os.short_io.interrupted) = (short, interrupted);
    }

    /// How many calls were short or interrupted since the last time that this was asked.
    pub fn take_disturbed_calls(&mut self) -> u64 {
        std::mem::take(&mut self.os.short_io.calls)
    }

    /// A packet arrives.
    pub fn receive(&mut self, from: Ipv4Addr, packet: Packet, host: &mut Host<'_>) {
        self.advance(host);
        self.os.network.receive(from, packet);
    }

    /// The TCP ports on which programs listen.
    #[must_use]
    pub fn listening_ports(&self) -> Vec<u16> {
        self.os.network.listening_ports()
    }

    /// Breaks all connections with these hosts.
    pub fn reset(&mut self, peers: &[Ipv4Addr]) {
        self.os.network.reset(peers);
    }

    /// A sync of the disk has ended.
    #[expect(clippy::needless_pass_by_value, reason = "nodes get the result by value")]
    pub fn synced(&mut self, sync: SyncId, result: Result<(), DiskError>) {
        self.os.fs.end_sync(sync, &result);
    }

    /// Runs threads until all wait, one has sent a packet or changed the disk, or 200 µs have passed.
    pub fn run(&mut self, host: &mut Host<'_>) -> Step {
        let start = host.elapsed.as_nanos() as Nanos;
        let (began, wake) = self.on(host, |machine| (machine.os.clock.now, machine.run_threads()));
        let Os { fs, network, report, clock, .. } = &mut self.os;
        if let Some(syncs) = self.syncing.take_if(|syncs| fs.have_ended(syncs)) {
            report.notices.push(Notice::Synced(fs.take_result(&syncs).is_ok()));
        }
        // A program may exit because of the disk, so that comes first.
        let events = std::mem::take(&mut fs.events);
        let mut notices = Vec::from_iter(events.disk_failed.then_some(Notice::DiskFailed));
        notices.extend(events.opened.into_iter().map(|(path, real)| Notice::Opened(path, real)));
        notices.append(&mut report.notices);
        notices.extend(network.take_packets().into_iter().map(|(to, packet)| Notice::Send(to, packet)));
        let timers = [wake, network.next_timer().map(|at| at.as_nanos() as Nanos)];
        // A slow clock lags behind the time that programs have computed. What is due by their time must not wait for it.
        let after = |at: Nanos| Duration::from_nanos(if at <= clock.now { 0 } else { (at - start) as u64 });
        let work = Duration::from_nanos((clock.now - began) as u64);
        Step { work, wake_after: timers.into_iter().flatten().min().map(after), notices }
    }

    /// A hash of all calls, results and written bytes so far.
    #[must_use]
    pub const fn digest(&self) -> u64 {
        self.os.report.digest
    }

    /// Returns when threads or the disk need the next step.
    fn run_threads(&mut self) -> Option<Nanos> {
        let os = &mut self.os;
        let result = if self.is_paused { Ok(None) } else { self.scheduler.run(os) };
        let wake = result.unwrap_or_else(|failure| {
            tasks::kill_job(os, None);
            os.report.notices.push(Notice::Failed(failure));
            None
        });
        [wake, os.fs.write_back(os.clock.now)].into_iter().flatten().min()
    }

    /// Does something with the clocks, random numbers and disk of the host.
    fn on<T>(&mut self, host: &mut Host<'_>, work: impl FnOnce(&mut Machine) -> T) -> T {
        self.advance(host);
        std::mem::swap::<Disk>(&mut self.os.fs.disk, host.disk);
        let result = work(self);
        std::mem::swap(&mut self.os.fs.disk, host.disk);
        result
    }

    fn advance(&mut self, host: &mut Host<'_>) {
        let (os, elapsed) = (&mut self.os, host.elapsed.as_nanos() as Nanos);
        // Without faults both clocks keep their distance, so neither goes back.
        os.clock =
            Clock { now: os.clock.now.max(elapsed), wall_offset: host.wall.as_nanos() as Nanos - elapsed };
        os.fs.now = host.wall.as_nanos() as Nanos;
        let mut fork = || Draws::new(CausalId::from_u64(host.draws.next()), Purpose::Node);
        os.draws = fork();
        os.network.advance(Time::from_nanos(os.clock.now as u64), fork());
    }
}

fn create_folders(os: &mut Os, path: &str) -> Result<Ino, Errno> {
    let mut folder = ROOT;
    for name in path.split('/').filter(|name| !name.is_empty()) {
        let found = paths::walk(os, INIT, folder, name.as_bytes(), Follow::Yes)?;
        folder = match found.file {
            Some(ino) if os.fs.inode(ino).is_folder() => ino,
            Some(_) => return Err(Errno::ENOTDIR),
            None => add(&mut os.fs, found.folder, &found.name, Kind::Folder(Folder::default()), 0o755)?,
        };
    }
    Ok(folder)
}

/// Creates a file, also in a folder that programs cannot change.
fn add(fs: &mut FileSystem, folder: Ino, name: &[u8], kind: Kind, permissions: u32) -> Result<Ino, Errno> {
    if fs.inode(folder).place != Place::ReadOnly {
        return fs.create((folder, name), kind, permissions);
    }
    let ino = fs.add_anonymous(Inode::new(kind, Place::Memory, permissions, fs.now));
    fs.attach(folder, name, ino);
    Ok(ino)
}
