//! The life of a container, or of a program without one: its state, its stages, and the actions that start it.
//!
//! ```text
//!  Waiting ──▶ Before(Boot) ──▶ set-up ──▶ Running ──▶ Finished, Stopped
//!                 ▲  ▲  ▲                  │  │  │
//!                 │  │  └── restart policy ┘  │  └─ stop signal ─▶ Stopping ─▶ Held ─▶ Rebooting, if it is replaced
//!                 │  └───── Killed, Dying ◀───┘                                              │
//!                 └──────────────────────────────────────────────────────────────────────────┘
//! ```
//!
//! The machine is not part of this state, but the set-up and the reboot of its host are stages. `life.rs` starts and stops a container, `exits.rs` decides what follows an exit, and `platform.rs`
//! follows the orders of faults.

use std::io;

use stormglass_core::disk::{SyncId, SyncTarget};
use stormglass_core::id::ClientId;
use stormglass_core::time::Time;
use stormglass_files::programs::Dependency;
use stormglass_linux::net::Errno;
use stormglass_linux::{Job, containers};

use super::incarnation::Incarnation;
use super::restarts::{Backoff, EarlyExits};
use crate::system::host::driver::{Input, Storage};
use crate::system::host::errors::not_written;
use crate::system::output::evidence::Evidence;
use crate::system::settings::group::Group;
use crate::system::settings::launch::Launch;

/// The metadata of a disk has this key once its set-up is durable. Programs cannot see it.
const MARKER: &[u8] = b"setup";

/// What Docker or a service manager would know.
#[derive(Clone)]
pub(super) struct Service {
    pub(super) stage: Stage,
    /// Whether the set-up is durable, but its marker may not be.
    pub(super) needs_marker: bool,
    pub(super) incarnation: Incarnation,
    /// The exits in a row, and those of them that nothing explains.
    pub(super) exits: (u32, u32),
    /// How often `restart` has started the program since a fault or a change did.
    pub(super) restarts: u32,
    pub(super) backoff: Backoff,
    pub(super) early_exits: EarlyExits,
    /// Whether the run has begun with this boot, and the program has neither started nor met a fault of its host since.
    pub(super) is_first_start: bool,
    pub(super) helpers: Vec<(Job, Helper)>,
    pub(super) probes: Probes,
    /// How its program has last exited, and what it had logged.
    pub(super) last_exit: Option<(String, Evidence)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stage {
    Killed,
    /// A process has been killed in a sync, and the next start waits for its end.
    Dying,
    /// This action follows when the timer fires.
    Before(Action),
    /// The command with this index in `setup` runs.
    SettingUp(usize, Job),
    SyncingSetup,
    SyncingMarker(SyncId),
    Running(Job),
    /// The program has got its stop signal.
    Stopping(Job),
    /// It has stopped, and starts again when a fault ends.
    Held,
    /// The disk is synced before a boot with another version or a new container.
    Rebooting,
    Stopped,
    /// Its first start waits for the group with this index.
    Waiting(usize, Dependency),
    /// Its program has done its work.
    Finished,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action {
    Boot,
    SetUp(usize),
    Mark,
    Launch,
}

/// The health checks since the last start of the program.
#[derive(Clone, Default)]
pub(super) struct Probes {
    /// The failures in a row that count.
    pub(super) failures: u32,
    /// When the running check began, and when the last one that has ended did.
    pub(super) began: Time,
    pub(super) judged: Time,
    /// The last line that the running one has printed.
    pub(super) printed: String,
    /// Why the last one has failed, if it has.
    pub(super) failure: Option<String>,
    /// The number of further checks during the set-up, and whether any check has passed before other hosts could connect.
    pub(super) early: u32,
    pub(super) has_passed_early: bool,
}

/// A command beside the program.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Helper {
    Probe,
    /// A further health check, which does not decide whether the program is ready.
    EarlyProbe,
    /// The next one of `once-ready`.
    Step,
    /// The test command of this client.
    Test(ClientId),
}

impl Service {
    pub(super) fn new(group: &Group) -> Service {
        Service {
            stage: Stage::Killed,
            needs_marker: false,
            incarnation: Incarnation::new(Time::ZERO, group),
            exits: (0, 0),
            restarts: 0,
            backoff: Backoff::default(),
            early_exits: EarlyExits::default(),
            is_first_start: false,
            helpers: Vec::new(),
            probes: Probes::default(),
            last_exit: None,
        }
    }

    /// Takes an action, and returns the next stage. `Stage::Before` means that the disk has failed.
    pub(super) fn act(
        &mut self,
        action: Action,
        launch: &Launch,
        input: &mut Input<'_, '_>,
    ) -> Result<Stage, String> {
        let has_setup = !launch.prepare.is_empty()
            || !launch.setup.is_empty()
            || launch.files.iter().any(|file| input.machine.is_on_disk(&file.path));
        let is_marked = || input.host.disk.metadata().any(|(key, _)| key == MARKER);
        match action {
            Action::Boot if self.needs_marker => self.act(Action::Mark, launch, input),
            Action::Boot if has_setup && !is_marked() => {
                input.machine.erase_disk(input.host);
                match input.restore_prepared()?.and_then(|()| input.write_files(Storage::Disk)) {
                    Ok(()) => self.act(Action::SetUp(0), launch, input),
                    Err((_, error)) if is_disk_fault(&error) => Ok(Stage::Before(Action::Boot)),
                    Err(error) => Err(not_written(error)),
                }
            }
            Action::Boot | Action::Launch => {
                if launch.container.is_like_docker() {
                    containers::begin(input.machine, launch.container.has_init, input.host);
                }
                Ok(Stage::Running(input.spawn(&launch.command)?))
            }
            Action::SetUp(index) => match launch.setup.get(index) {
                Some(command) => Ok(Stage::SettingUp(index, input.spawn(command)?)),
                None => {
                    input.machine.kill(None, input.host);
                    input.machine.sync_all(input.host);
                    Ok(Stage::SyncingSetup)
                }
            },
            Action::Mark => {
                input.host.disk.update_metadata(vec![(MARKER.into(), Some(Default::default()))]);
                Ok(Stage::SyncingMarker(input.host.disk.begin_sync(SyncTarget::Directory)))
            }
        }
    }
}

fn is_disk_fault(error: &io::Error) -> bool {
    matches!(error.raw_os_error().map(Errno::from_raw), Some(Errno::ENOSPC | Errno::EIO))
}
