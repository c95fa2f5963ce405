//! The behaviours of the model that differ between the formats of plans.
//!
//! A saved plan keeps its meaning, so its hosts keep the model of its format. Only this file knows which format has which behaviour.

/// What the model did in earlier formats. New plans have the default, which has none of it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Behaviours {
    /// A periodic timer begins with its whole period, and not with a drawn part of it.
    pub(crate) timers_start_in_step: bool,
    /// A failed sync loses all its writes and names, and does not keep any part of them.
    pub(crate) failed_sync_loses_all: bool,
    /// Bit rot draws each bit from all that was ever stored. It also hits deleted files, and may hit a bit twice.
    pub(crate) bit_rot_is_blind: bool,
    /// A write into a hole succeeds on a full disk.
    pub(crate) holes_have_space: bool,
    /// Empty writes, and writes to deleted files, can be misdirected too.
    pub(crate) misdirects_any_write: bool,
    /// Programs can change only `/data`, `/var` and the folders in memory, and packages bring no folders or accounts.
    pub only_data_is_on_disk: bool,
    /// The log of a program is only what it prints, and not also what it writes to `/var/log` or `/dev/log`.
    pub logs_only_output: bool,
    /// Folders list their names in order.
    pub folders_are_sorted: bool,
    /// A write to a full disk fails as a whole.
    pub full_disk_cuts_no_write: bool,
    /// The monotonic clocks of all hosts begin with one value, and continue through a boot.
    pub uptime_is_shared: bool,
    /// TCP sends jumbo frames, and delays neither small segments nor acknowledgements.
    pub tcp_is_prompt: bool,
    /// A connection to a host that is down always times out, and never fails with `EHOSTUNREACH`.
    pub neighbours_always_answer: bool,
    /// A program that exits before it was ever ready is started again, like any other.
    pub retries_failed_start: bool,
    /// Hosts have no IPv6.
    pub lacks_ipv6: bool,
    /// The sync of a folder that has not changed makes the names in other folders durable.
    pub any_folder_syncs_names: bool,
    /// `/proc/PID/maps` has the lines of the real Linux, also where neighbours could be one line.
    pub maps_are_not_merged: bool,
    /// The program of a client starts with its first operation, and not as soon as the nodes are ready.
    pub clients_start_late: bool,
    /// Hosts have fewer system calls and fewer files in `/proc` and `/sys`, and Python saves compiled modules. All readings of the clock
    /// take the same time, and `pause` takes none. Calls become slower while a host is busy, and a thread that polls does not rest.
    pub linux_is_simpler: bool,
    /// At their first start, regions of the shipped store serve and make backups without checking whether they have lost their disks.
    pub new_regions_start_at_once: bool,
    /// An event that a system in Rust emits counts as an effect, so it changes later delays and draws. A new role is noticed only at an event.
    pub emits_change_runs: bool,
    /// An operation at the time 0 can reach its client before that has started.
    pub invokes_before_start: bool,
    /// The crash of a process aborts the syncs that its operating system has begun.
    pub kill_aborts_syncs: bool,
    /// Faults of the disk also hit logs and files for assertions, and a power loss takes the lines of the step that it interrupts.
    pub faults_hit_logs: bool,
    /// An async function that has spawned no task is polled only once for each input, and a sleep that is already over does not yield.
    pub polls_once: bool,
    /// A busy wait whose state never repeats keeps its turn until it exceeds the limit on computing.
    pub busy_waits_keep_turn: bool,
    /// A container is a service on its host. It has no process 1, and its process numbers, memory folders and names outlast a restart.
    /// Files have no privileges or access control lists, images have no FIFOs or hard links, and installed servers are used as they are.
    pub containers_are_services: bool,
    /// Writing to the settings of TCP in `/proc/sys` has no effect, and a connection gives up after 15 retries, however long these take.
    pub tcp_ignores_sysctls: bool,
    /// A quiet end stops only the loss of messages, and the network still reorders them.
    pub reorders_to_the_end: bool,
}

impl Behaviours {
    /// The behaviours of plans of this format.
    #[must_use]
    pub const fn of_format(format: u32) -> Behaviours {
        Behaviours {
            timers_start_in_step: format < 2,
            failed_sync_loses_all: format < 2,
            bit_rot_is_blind: format < 2,
            holes_have_space: format < 2,
            misdirects_any_write: format < 2,
            only_data_is_on_disk: format < 3,
            logs_only_output: format < 3,
            folders_are_sorted: format < 3,
            full_disk_cuts_no_write: format < 3,
            uptime_is_shared: format < 3,
            tcp_is_prompt: format < 3,
            neighbours_always_answer: format < 3,
            retries_failed_start: format < 3,
            lacks_ipv6: format < 3,
            any_folder_syncs_names: format < 3,
            maps_are_not_merged: format < 3,
            clients_start_late: format < 3,
            linux_is_simpler: format < 3,
            new_regions_start_at_once: format < 3,
            emits_change_runs: format < 4,
            invokes_before_start: format < 4,
            kill_aborts_syncs: format < 4,
            faults_hit_logs: format < 4,
            polls_once: format < 4,
            busy_waits_keep_turn: format < 4,
            containers_are_services: format < 4,
            tcp_ignores_sysctls: format < 4,
            reorders_to_the_end: format < 4,
        }
    }
}
