//! Networks and disks that are impossible: empty ranges, delays longer than any run.

use super::size::check_duration;
use crate::latency::Latency;
use crate::plan::Network;
use crate::problem::Problem;

/// The largest unit that disks offer to write atomically.
const ATOMIC_WRITE_MAX: u32 = 65_536;

pub(super) fn check_network(network: &Network, problems: &mut Vec<Problem>) {
    check_latency("network.link.latency", &network.link.latency, problems);
    for (index, link) in network.links.iter().enumerate() {
        check_latency(&format!("network.links[{index}].link.latency"), &link.link.latency, problems);
    }
}

/// Checks the number of bytes that a disk writes atomically.
pub(super) fn check_atomic_write(bytes: u32, problems: &mut Vec<Problem>) {
    if !bytes.is_power_of_two() || bytes > ATOMIC_WRITE_MAX {
        problems.push(
            Problem::new("disk.atomic-write", format!("no disk writes {bytes} bytes atomically"))
                .expected(format!("a power of two from 1 to {ATOMIC_WRITE_MAX}, such as 1, 512 or 4096")),
        );
    }
}

pub(crate) fn check_latency(path: &str, latency: &Latency, problems: &mut Vec<Problem>) {
    match latency.error() {
        Some(error) => problems.push(Problem::new(path, error)),
        None => check_duration(path, latency.longest(), problems),
    }
}
