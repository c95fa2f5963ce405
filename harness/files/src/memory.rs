//! The memory that this process may still use. Input that cannot fit is rejected before an allocation aborts the process.

use std::fs::read_to_string;

/// The bytes that this process may still allocate: within `ulimit -v`, the limit of its container, and the memory of the
/// machine. `None` if the platform does not tell; only Linux does.
#[must_use]
pub fn available() -> Option<u64> {
    let kibibytes = |file, name| number(file, name).map(|kibibytes| kibibytes.saturating_mul(1024));
    let status = |name| kibibytes("/proc/self/status", name).unwrap_or_default();
    let machine = kibibytes("/proc/meminfo", "MemTotal:")
        .map(|total| total + kibibytes("/proc/meminfo", "SwapTotal:").unwrap_or_default());
    let limits = [
        (number("/proc/self/limits", "Max address space"), "VmSize:"),
        (number("/proc/self/limits", "Max data size"), "VmData:"),
        (number("/sys/fs/cgroup/memory.max", ""), "VmRSS:"),
        (number("/sys/fs/cgroup/memory/memory.limit_in_bytes", ""), "VmRSS:"),
        (machine, "VmRSS:"),
    ];
    limits.into_iter().filter_map(|(limit, used)| Some(limit?.saturating_sub(status(used)))).min()
}

/// The number that follows `name` at the beginning of a line. Words such as `unlimited` give `None`.
fn number(file: &str, name: &str) -> Option<u64> {
    let text = read_to_string(file).ok()?;
    text.lines().find_map(|line| line.strip_prefix(name))?.split_whitespace().next()?.parse().ok()
}
