//! The calls and files that hosts lack under [`linux_is_simpler`](stormglass_core::behaviours::Behaviours::linux_is_simpler).
//!
//! Runtimes probe for many of them when they start. Another answer changes the number of their calls, and with it the whole schedule.

use syscalls::Sysno::{self, *};

/// Libraries try these calls, and then use older ones, so their absence is not reported.
pub(crate) const OPTIONAL_CALLS: [Sysno; 6] =
    [clone3, copy_file_range, membarrier, openat2, pidfd_open, rseq];

#[rustfmt::skip]
pub(crate) const MISSING_CALLS: &[Sysno] = &[
    adjtimex, capset, clock_adjtime, fchmodat2, fremovexattr, futimesat, get_mempolicy, get_robust_list, inotify_add_watch, inotify_init,
    inotify_init1, inotify_rm_watch, io_cancel, io_destroy, io_getevents, io_pgetevents, io_setup, io_submit, ioprio_get, ioprio_set,
    lremovexattr, mbind, mincore, mount, personality, pidfd_send_signal, pivot_root, reboot, removexattr, sched_getattr,
    sched_rr_get_interval, sched_setattr, semctl, semget, semop, semtimedop, set_mempolicy, setfsgid, setfsuid, setns, syslog, umount2,
    unshare, utime,
];

/// All files in `/proc` and `/sys`, apart from those of processes.
#[rustfmt::skip]
const OF_MACHINE: [&str; 13] = [
    "/proc/cpuinfo", "/proc/loadavg", "/proc/meminfo", "/proc/self", "/proc/stat", "/proc/uptime", "/proc/sys/kernel/hostname",
    "/proc/sys/kernel/osrelease", "/proc/sys/kernel/random/uuid", "/proc/sys/net/core/somaxconn", "/proc/sys/vm/overcommit_memory",
    "/sys/devices/system/cpu/online", "/sys/devices/system/cpu/possible",
];

/// All names in the folder of a process.
pub(crate) const OF_PROCESS: [&str; 9] =
    ["cmdline", "comm", "cwd", "exe", "fd", "maps", "stat", "statm", "status"];

/// The built-in files that have another content.
pub(crate) const SETTINGS: [(&str, &str); 2] = [
    ("/etc/resolv.conf", "nameserver 127.0.0.1\n"),
    ("/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files\n"),
];

/// Whether a built-in file exists with its usual content.
pub(crate) fn keeps_file(path: &str) -> bool {
    match path.starts_with("/proc/") || path.starts_with("/sys/") {
        true => OF_MACHINE.contains(&path),
        false => SETTINGS.iter().all(|&(other, _)| other != path),
    }
}

/// Whether a call only makes private memory executable. The thread then continues without a turn, and no time passes.
pub(crate) const fn takes_no_turn(number: u64, arguments: [u64; 6]) -> bool {
    let is_private = arguments[3] as i32 & (libc::MAP_ANONYMOUS | libc::MAP_SHARED) == libc::MAP_ANONYMOUS;
    number as i64 == libc::SYS_mprotect || number as i64 == libc::SYS_mmap && is_private
}
