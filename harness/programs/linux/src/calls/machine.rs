//! Facts about the machine and its user, and random numbers.

use nix::errno::Errno;
use stormglass_tracer::{USER, arch};
use syscalls::Sysno;

use super::call::{Call, only};
use super::{Abort, Outcome};
use crate::clock::{Base, SECOND};
use crate::proc::{MEMORY, RELEASE};

/// The versions of the structure of `capget`.
const CAPABILITIES_VERSION: i32 = 0x2008_0522;
const OLDEST_CAPABILITIES: i32 = 0x1998_0330;

pub(super) fn execute(call: &mut Call<'_>, number: Sysno) -> Outcome {
    let [first, second, third, ..] = call.arguments;
    let stays_user = |ids: &[u64]| {
        ids.iter().all(|&id| [USER, u32::MAX].contains(&(id as u32))).then_some(()).ok_or(Errno::EPERM)
    };
    let cores = u64::MAX >> (64 - call.os.config.cores.clamp(1, 64));
    let done = match number {
        Sysno::getrandom => {
            only(third, (libc::GRND_NONBLOCK | libc::GRND_RANDOM | libc::GRND_INSECURE) as i32)?;
            let bytes = call.os.random_bytes(second.min(1 << 25) as usize);
            return Ok(call.memory.write(first, &bytes).map(|()| bytes.len() as u64)?);
        }
        Sysno::getuid | Sysno::geteuid | Sysno::getgid | Sysno::getegid => return Ok(USER.into()),
        Sysno::getresuid | Sysno::getresgid => {
            [first, second, third].into_iter().try_for_each(|at| call.write_int(at, USER as i32))
        }
        Sysno::setuid | Sysno::setgid => stays_user(&[first]),
        Sysno::setreuid | Sysno::setregid => stays_user(&[first, second]),
        Sysno::setresuid | Sysno::setresgid => stays_user(&[first, second, third]),
        Sysno::getgroups => Ok(()),
        // The user has no capabilities, and the processor has no protection keys.
        Sysno::capget if second == 0 => call.write_int(first, CAPABILITIES_VERSION),
        Sysno::capget => call
            .memory
            .write(second, &[0; 24][..if call.read_int(first)? == OLDEST_CAPABILITIES { 12 } else { 24 }]),
        Sysno::pkey_alloc => Err(Errno::ENOSPC),
        Sysno::setgroups | Sysno::sethostname | Sysno::chroot => Err(Errno::EPERM),
        Sysno::uname => {
            let fields = ["Linux", &call.os.config.name, RELEASE, "#1 SMP", arch::NAME, "(none)"];
            call.memory.write(first, fields.map(|field| format!("{field:\0<65.64}")).concat().as_bytes())
        }
        Sysno::sysinfo => {
            let uptime = (call.os.clock.read(Base::Monotonic) / SECOND) as u64;
            call.memory.write_words(first, [uptime, 0, 0, 0, MEMORY, MEMORY / 2, 0, 0, 0, 0, 1, 0, 0, 1])
        }
        Sysno::sched_getaffinity if second < 8 || !second.is_multiple_of(8) => Err(Errno::EINVAL),
        Sysno::sched_getaffinity => return Ok(call.memory.write_words(third, [cores]).map(|()| 8)?),
        Sysno::getcpu => {
            [first, second].into_iter().filter(|&at| at != 0).try_for_each(|at| call.write_int(at, 0))
        }
        // The seed schedules threads, whatever they ask for. They all have the policy `SCHED_OTHER`.
        Sysno::setpriority | Sysno::sched_getscheduler => Ok(()),
        Sysno::sched_setaffinity => {
            let mut wanted = [0; 8];
            call.memory.read(third, &mut wanted[..second.min(8) as usize])?;
            if u64::from_le_bytes(wanted) & cores == 0 { Err(Errno::EINVAL) } else { Ok(()) }
        }
        Sysno::sched_get_priority_min | Sysno::sched_get_priority_max => {
            let is_real_time = [libc::SCHED_FIFO, libc::SCHED_RR].contains(&(first as i32));
            return Ok(u64::from(is_real_time) * if number == Sysno::sched_get_priority_min { 1 } else { 99 });
        }
        Sysno::sched_setscheduler | Sysno::sched_setparam => Err(Errno::EPERM),
        Sysno::sched_getparam => call.write_int(second, 0),
        Sysno::getpriority => return Ok(20),
        // Libraries try these calls, and then use older ones. That is not worth a report.
        Sysno::clone3
        | Sysno::rseq
        | Sysno::membarrier
        | Sysno::copy_file_range
        | Sysno::openat2
        | Sysno::pidfd_open => Err(Errno::ENOSYS),
        _ => return Err(Abort::Unknown),
    };
    Ok(done.map(|()| 0)?)
}
