//! The system `programs`: unmodified Linux programs as nodes, with their clients.
//!
//! A scenario names the commands, and [`stormglass_files::programs`] describes its tables. Each node is a machine of the model of Linux. Its
//! packets are messages of the kernel, its files are on the simulated disk, and its log lines are events.
//!
//! ```
//! let registry = stormglass_explore::Registry::new().with(stormglass_programs::subject());
//! assert_eq!(registry.names(), ["programs"]);
//! ```
//!
//! Programs run only on Linux for x86-64. On other platforms the system exists, and its scenarios are rejected with an error.
//!
//! # Nodes
//!
//! - **Nodes.** The cluster has the nodes of all groups. Groups get their nodes in alphabetical order, spread evenly over the regions, unless they name them:
//!   `nodes = ["n1", "n4"]`. One group may leave out `nodes`, and gets the rest of the cluster.
//! - **Addresses.** The node `nK` has the address 10.0.0.K, clients begin at 10.128.0.1, and `/etc/hosts` has these names. Packets to addresses that no host has vanish.
//!   A server must listen on `{ip}` or 0.0.0.0, because other hosts do not reach its 127.0.0.1.
//! - **Commands.** A name without `/` is looked up next to the running executable, then in your `PATH`, or in `env.PATH` if the group sets it. No other
//!   variable is inherited, so libraries outside the system folders need `env.LD_LIBRARY_PATH`. A script as an argument needs its full path,
//!   such as `/project/server.py`. A program may go into the background. It then counts as running until its last process ends, or until a process
//!   without a parent ends with an error or leaves a port without its listener.
//! - **The log** is standard output, standard error, `/dev/log` and the files in `logs`. `ready`, `roles`, `never`, `sometimes` and `may-exit.lines` are
//!   [regular expressions](https://docs.rs/regex/latest/regex/#syntax) that match anywhere in a line. Their classes contain only ASCII.
//! - **Roles** are targets of faults: `"leader"`, or `{ role = "follower" }`. Until a pattern matches, the role of a node is the name of its group.
//!   Measures of failovers use the roles `leader` and `candidate`.
//!   A role stays until another pattern matches. Without a pattern for followers, `"leader"` can therefore hit a former leader.
//!
//! The shipped scenarios in `programs/` run only when they are named, because their programs may be missing.
//!
//! # Packages
//!
//! In `packages`, `=` selects a version, and `/` a release of Debian. That release comes from your machine's mirror of Debian, so it needs Debian itself.
//!
//! `stormglass unpack SCENARIO` downloads packages into `~/.cache/stormglass/packages`, or into `$STORMGLASS_PACKAGES`. It needs `apt-get` or `micromamba`,
//! but no root. The scripts of Debian's packages run in the simulation, without those commands that start services.
//! Programs then see the files as if they were installed: Debian's at their usual paths, and conda's below
//! `/usr/local`. Commands are looked up there instead of in your `PATH`, so `python3` is Debian's, and finds the modules of `debian:python3-…`.
//! A package that is installed on your machine is used as it is, unless it is a server, which has an account or a service.
//!
//! # Changes
//!
//! For a restart, the program gets its `stop-signal`, and is killed after `stop-grace`. The defaults are `SIGTERM` and 10 seconds.
//! It then starts in the named version; `default` is the group's own. The host
//! reboots for another version, so only its disk stays. A node that is down misses a command, but starts in the new version when it returns. Times follow the
//! node's own clock, and the minimizer removes the changes that a failure does not need, but moves none.
//!
//! # What a run depends on
//!
//! A run depends on the real files that it reads: programs, libraries, scripts. A saved plan lists their checksums and the real processor, and `replay` names what
//! has changed. Programs see the same processor on every machine with AVX2. Another version of Linux can place their memory elsewhere, and code
//! that a program generates late in its run can ask the real processor, so a seed may give another run on another machine. The simulated processor has no `rdrand`, and a
//! program that uses it anyway does not repeat. A `fleet` refuses to continue with a changed program.
//!
//! # Differences from Linux that are not reported
//!
//! A fault of the disk raises no `SIGBUS` in a mapping, and a stack has at most 120 MiB. The figures of memory and processor time in `/proc` are made up.
//!
//! # The fault `short-io`
//!
//! `short-io` does only what Linux can do, so it excuses nothing. Its targets are nodes, not clients. It shortens blocking writes and interrupts `epoll_wait` and sockets
//! with a timeout in every program, as stopping and continuing a process can. It interrupts `poll` and `select` if the program handles a signal, and other reads and writes if that handler lacks
//! `SA_RESTART`. No handler runs.
//!
//! # Features
//!
//! All features are on by default. Without them, the crate builds faster, and still runs programs of this machine and of packages under every fault.
//!
//! | feature | adds |
//! |---|---|
//! | `images` | hosts with an `image` |
//! | `inspection` | stacks, shells, gdb and packets of a run, and the readable names of C++ functions |
//! | `scenarios` | files of scenarios, the schema of the settings, and log filters |

// The build with all features finds what nothing uses.
#![cfg_attr(not(all(feature = "images", feature = "inspection")), allow(dead_code, unreachable_pub))]

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod system;
#[cfg(not(all(target_os = "linux", target_arch = "x86_64")))]
#[path = "unsupported.rs"]
mod system;
mod ending;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[doc(hidden)]
pub mod probes;
mod requirement;

#[doc(hidden)]
pub use ending::{Ending, Surroundings};
pub use requirement::Requirement;
#[doc(hidden)]
#[cfg(feature = "images")]
pub use system::cache;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[doc(hidden)]
pub use system::closures;
#[cfg(feature = "images")]
#[doc(hidden)]
pub use system::unpack_image;
#[doc(hidden)]
pub use system::{CHANGED, add_files_read, have_files_changed};
#[cfg(feature = "inspection")]
#[doc(hidden)]
pub use system::{Execution, Inspection};
pub use system::{requirements, save_files, subject, unpack};
