//! The names of the capabilities of Linux. A set has one bit for each, by its number.

use stormglass_plan::problem::{Problem, nearest};

/// In the order of their numbers.
#[rustfmt::skip]
pub const NAMES: [&str; 41] = [
    "CHOWN", "DAC_OVERRIDE", "DAC_READ_SEARCH", "FOWNER", "FSETID", "KILL", "SETGID", "SETUID", "SETPCAP", "LINUX_IMMUTABLE", "NET_BIND_SERVICE",
    "NET_BROADCAST", "NET_ADMIN", "NET_RAW", "IPC_LOCK", "IPC_OWNER", "SYS_MODULE", "SYS_RAWIO", "SYS_CHROOT", "SYS_PTRACE", "SYS_PACCT", "SYS_ADMIN",
    "SYS_BOOT", "SYS_NICE", "SYS_RESOURCE", "SYS_TIME", "SYS_TTY_CONFIG", "MKNOD", "LEASE", "AUDIT_WRITE", "AUDIT_CONTROL", "SETFCAP", "MAC_OVERRIDE",
    "MAC_ADMIN", "SYSLOG", "WAKE_ALARM", "BLOCK_SUSPEND", "AUDIT_READ", "PERFMON", "BPF", "CHECKPOINT_RESTORE",
];

/// The bit of a capability that is written as `CHOWN`, `chown` or `CAP_CHOWN`.
#[must_use]
pub fn bit_of(written: &str) -> Option<u64> {
    let name = written.to_ascii_uppercase();
    NAMES.iter().position(|&it| it == name.strip_prefix("CAP_").unwrap_or(&name)).map(|number| 1 << number)
}

/// The error for a name that [`bit_of`] does not know.
#[must_use]
pub fn unknown(path: &str, written: &str) -> Problem {
    let names = NAMES.map(str::to_ascii_lowercase);
    let similar = nearest(written.trim_start_matches("CAP_"), &names.each_ref().map(String::as_str));
    let help = similar.map(|name| format!("did you mean `{}`?", name.to_ascii_uppercase()));
    Problem { help, ..Problem::new(path, format!("Linux has no capability `{written}`")) }
}
