//! The interface of the model of Linux. The bodies are missing.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]
#![allow(unused, missing_docs, clippy::all)]

mod interface;
pub use interface::*;

use std::net::Ipv4Addr;
use std::path::Path;
use stormglass_core::disk::{Disk, DiskError, SyncId};

/// One boot of a host: its processes, sockets and files. Dropping it kills the processes. It stays on its thread.
///
/// Every step of the simulation first passes its inputs, then calls `run` once.
#[derive(Debug)]
pub struct Machine(std::marker::PhantomData<*const ()>);

impl Machine {
    /// Boots with the files that the disk has.
    pub fn boot(config: Config, host: &mut Host<'_>) -> Result<Machine, Failure> { panic!() }
    /// Creates or replaces a file, and the folders above it. In `/data` and `/var` it is on the disk, elsewhere in memory.
    pub fn write_file(&mut self, path: &str, bytes: &[u8], executable: bool, host: &mut Host<'_>) -> std::io::Result<()> { panic!() }
    /// Creates a folder, and those above it.
    pub fn create_folder(&mut self, path: &str, host: &mut Host<'_>) -> std::io::Result<()> { panic!() }
    /// Whether `path` is on the disk.
    pub fn is_on_disk(&self, path: &str) -> bool { panic!() }
    /// Removes everything from the disk. No process may run.
    pub fn erase_disk(&mut self, host: &mut Host<'_>) { panic!() }
    /// Syncs all files and names. `Notice::Synced` follows.
    pub fn sync_all(&mut self, host: &mut Host<'_>) { panic!() }
    /// Starts a command. The error says why it cannot start: no such file, not executable, ptrace forbidden.
    pub fn spawn(&mut self, command: &Command, host: &mut Host<'_>) -> Result<Job, Failure> { panic!() }
    /// Appends to the standard input of a job.
    pub fn write_input(&mut self, job: Job, bytes: &[u8]) { panic!() }
    /// Kills the processes of a job, or all. Their connections are closed or reset. No `Exited` or `Ended` follows.
    pub fn kill(&mut self, job: Option<Job>, host: &mut Host<'_>) { panic!() }
    /// Forgets the syncs in progress, which a crash has aborted.
    pub fn abort_syncs(&mut self) { panic!() }
    /// Stops or continues all processes. The network keeps working.
    pub fn set_paused(&mut self, paused: bool) { panic!() }
    /// A packet arrives.
    pub fn receive(&mut self, from: Ipv4Addr, packet: net::Packet, host: &mut Host<'_>) { panic!() }
    /// Breaks all connections with these hosts.
    pub fn reset(&mut self, peers: &[Ipv4Addr]) { panic!() }
    /// A sync of the disk has ended.
    pub fn synced(&mut self, sync: SyncId, result: Result<(), DiskError>) { panic!() }
    /// Runs threads until all wait, one has sent a packet or changed the disk, or 200 µs have passed.
    pub fn run(&mut self, host: &mut Host<'_>) -> Step { panic!() }
    /// A hash of all calls, results and written bytes so far.
    pub fn digest(&self) -> u64 { panic!() }
}

/// Whether the real file or folder at this absolute path is visible at the same path. `/tmp`, `/var`, `/run`, `/data` are not.
pub fn is_visible(path: &Path) -> bool { panic!() }
/// Copies the files of a disk into an empty real folder: `data/…`, `var/…`.
pub fn save_files(disk: &Disk, folder: &Path) -> std::io::Result<()> { panic!() }
/// Tests whether this computer can run programs.
pub fn requirements() -> Vec<Requirement> { panic!() }

pub mod net {
    use std::net::{Ipv4Addr, SocketAddrV4};
    use std::task::Poll;
    use stormglass_core::random::Draws;
    use stormglass_core::time::Time;
    pub use nix::errno::Errno;

    /// A TCP segment or UDP datagram. Its `Debug` text is one short line with the first bytes.
    #[derive(Clone, Debug, serde::Serialize, serde::Deserialize)]
    pub struct Packet;
    impl Packet {
        /// Whether it only acknowledges or probes.
        pub fn is_acknowledgement(&self) -> bool { panic!() }
    }
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
    pub struct Socket(usize);
    /// The TCP and UDP of one host. Built-in clients use it without any process.
    #[derive(Clone, Debug)]
    pub struct Network;
    impl Network {
        pub fn new(address: Ipv4Addr) -> Network { panic!() }
        /// Begins a step: sets the monotonic clock and the random numbers, and fires timers.
        pub fn advance(&mut self, now: Time, draws: Draws) { panic!() }
        pub fn receive(&mut self, from: Ipv4Addr, packet: Packet) { panic!() }
        pub fn reset(&mut self, peers: &[Ipv4Addr]) { panic!() }
        /// Ends a step: the packets to send.
        pub fn take_packets(&mut self) -> Vec<(Ipv4Addr, Packet)> { panic!() }
        /// When `advance` must be called again.
        pub fn next_timer(&self) -> Option<Time> { panic!() }
        /// Begins to connect a new TCP socket.
        pub fn dial(&mut self, to: SocketAddrV4) -> Result<Socket, Errno> { panic!() }
        /// `Ok` once connected, `EAGAIN` before, or the error.
        pub fn connected(&mut self, socket: Socket) -> Result<(), Errno> { panic!() }
        /// Returns how many bytes were taken; `EAGAIN` if none fits.
        pub fn write(&mut self, socket: Socket, bytes: &[u8]) -> Result<usize, Errno> { panic!() }
        /// Empty at the end of the stream; `EAGAIN` if nothing has arrived.
        pub fn read(&mut self, socket: Socket, most: usize) -> Result<Vec<u8>, Errno> { panic!() }
        pub fn close(&mut self, socket: Socket) { panic!() }
    }
}
