//! Facts about the machine, and random numbers.

use nix::errno::Errno;
use stormglass_tracer::arch;
use syscalls::Sysno;

use super::call::{Call, only};
use super::{Abort, Outcome};
use crate::clock::{Base, SECOND};
use crate::credentials::Capability;
use crate::proc::{MEMORY, RELEASE};

/// The commands of `membarrier`. Only one thread runs at a time, so they have nothing to do.
const BARRIERS: u64 = 0x1ff;

pub(super) fn execute(call: &mut Call<'_>, number: Sysno) -> Outcome {
    let [first, second, third, ..] = call.arguments;
    let done = match number {
        Sysno::getrandom => {
            only(third, (libc::GRND_NONBLOCK | libc::GRND_RANDOM | libc::GRND_INSECURE) as i32)?;
            let bytes = call.os.random_bytes(second.min(1 << 25) as usize);
            return Ok(call.memory.write(first, &bytes).map(|()| bytes.len() as u64)?);
        }
        // The processor has no protection keys.
        Sysno::pkey_alloc => Err(Errno::ENOSPC),
        Sysno::sethostname if second > 64 => Err(Errno::EINVAL),
        Sysno::sethostname => {
            let mut name = vec![0; second as usize];
            call.need(Capability::Administer).and_then(|()| call.memory.read(first, &mut name))?;
            call.os.config.name = String::from_utf8_lossy(&name).into_owned();
            Ok(())
        }
        // Linux refuses these to a user, and a container also to root.
        Sysno::mount
        | Sysno::umount2
        | Sysno::pivot_root
        | Sysno::unshare
        | Sysno::setns
        | Sysno::reboot
        | Sysno::syslog => {
            return call.refuse(number.to_string(), Errno::EPERM);
        }
        Sysno::personality if matches!(first as i32, -1 | 0 | libc::ADDR_NO_RANDOMIZE) => Ok(()),
        Sysno::membarrier => return Ok(if first as i32 == 0 { BARRIERS } else { 0 }),
        Sysno::uname => {
            let fields = ["Linux", &call.os.config.name, RELEASE, "#1 SMP", arch::NAME, "(none)"];
            call.memory.write(first, fields.map(|field| format!("{field:\0<65.64}")).concat().as_bytes())
        }
        Sysno::sysinfo => {
            let uptime = (call.os.clock.read(Base::Monotonic) / SECOND) as u64;
            call.memory.write_words(first, [uptime, 0, 0, 0, MEMORY, MEMORY / 2, 0, 0, 0, 0, 1, 0, 0, 1])
        }
        _ => return Err(Abort::Unknown),
    };
    Ok(done.map(|()| 0)?)
}
