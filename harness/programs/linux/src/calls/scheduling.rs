//! The policies, priorities and cores of threads. They are checked and remembered, but only the seed decides which thread runs.

use libc::{SCHED_BATCH, SCHED_FIFO, SCHED_IDLE, SCHED_OTHER, SCHED_RESET_ON_FORK, SCHED_RR};
use nix::errno::Errno;
use syscalls::Sysno;

use super::call::Call;
use super::{Abort, Outcome};
use crate::credentials::Capability;
use crate::tasks::{Id, Scheduling};

/// The size of the first version of `struct sched_attr`.
const ATTRIBUTES: u64 = 48;

pub(super) fn execute(call: &mut Call<'_>, number: Sysno) -> Outcome {
    let [first, second, third, ..] = call.arguments;
    let cores = u64::MAX >> (64 - call.os.config.cores.clamp(1, 64));
    let done = match number {
        Sysno::sched_getaffinity if second < 8 || !second.is_multiple_of(8) => Err(Errno::EINVAL),
        Sysno::sched_getaffinity => {
            let allowed = cores & !of(call, first).map_err(|_| Errno::ESRCH)?.avoided_cores;
            return Ok(call.memory.write_words(third, [allowed]).map(|()| 8)?);
        }
        Sysno::sched_setaffinity => {
            let mut wanted = [0; 8];
            call.memory.read(third, &mut wanted[..second.min(8) as usize])?;
            let own = of(call, first).map_err(|_| Errno::ESRCH)?;
            Some(u64::from_le_bytes(wanted) & cores)
                .filter(|&it| it != 0)
                .map(|it| own.avoided_cores = !it)
                .ok_or(Errno::EINVAL)
        }
        Sysno::getcpu => {
            [first, second].into_iter().filter(|&at| at != 0).try_for_each(|at| call.write_int(at, 0))
        }
        Sysno::sched_get_priority_min => return Ok(*priorities(first as i32)?.start() as u64),
        Sysno::sched_get_priority_max => return Ok(*priorities(first as i32)?.end() as u64),
        // This is the parent of each command, and has no thread here.
        Sysno::sched_getscheduler if first == 1 => return Ok(SCHED_OTHER as u64),
        Sysno::sched_getscheduler => return Ok(of(call, first)?.policy as u64),
        Sysno::sched_getparam | Sysno::sched_setparam if second == 0 => Err(Errno::EINVAL),
        Sysno::sched_getparam => {
            of(call, first).map(|own| own.priority).and_then(|it| call.write_int(second, it))
        }
        Sysno::sched_setparam => set_policy(call, first, None, call.read_int(second)?),
        Sysno::sched_setscheduler if third == 0 => Err(Errno::EINVAL),
        Sysno::sched_setscheduler => set_policy(call, first, Some(second as i32), call.read_int(third)?),
        Sysno::sched_rr_get_interval => {
            of(call, first).map(drop).and_then(|()| call.memory.write_words(second, [0, 4_000_000]))
        }
        Sysno::sched_getattr if third < ATTRIBUTES => Err(Errno::EINVAL),
        Sysno::sched_getattr => {
            let Scheduling { policy, priority, nice, .. } = *of(call, first)?;
            let pair = |low: i32, high: i32| u64::from(low as u32) | (high as u64) << 32;
            let words =
                [pair(ATTRIBUTES as i32, policy & !SCHED_RESET_ON_FORK), 0, pair(nice, priority), 0, 0, 0];
            call.memory.write_words(second, words)
        }
        Sysno::sched_setattr => {
            let [head, _, both] = call.memory.words(second)?;
            set_policy(call, first, Some((head >> 32) as i32), (both >> 32) as i32)?;
            set_nice(call, libc::PRIO_PROCESS, first as Id, both as i32)
        }
        Sysno::getpriority => {
            let meant = meant(call, first as u32, second as Id)?;
            return Ok((20
                - meant.iter().map(|&id| call.os.tasks.thread(id).scheduling.nice).min().unwrap_or(0))
                as u64);
        }
        Sysno::setpriority => set_nice(call, first as u32, second as Id, third as i32),
        Sysno::ioprio_get => return Ok(of(call, second)?.io_priority),
        Sysno::ioprio_set => of(call, second).map(|own| own.io_priority = third & 0xffff),
        _ => return Err(Abort::Unknown),
    };
    Ok(done.map(|()| 0)?)
}

fn of<'c>(call: &'c mut Call<'_>, id: u64) -> Result<&'c mut Scheduling, Errno> {
    let id = match id as Id {
        ..0 => return Err(Errno::EINVAL),
        0 => call.thread,
        id => id,
    };
    call.os.tasks.threads.get_mut(&id).map(|thread| &mut thread.scheduling).ok_or(Errno::ESRCH)
}

const fn priorities(policy: i32) -> Result<std::ops::RangeInclusive<i32>, Errno> {
    match policy {
        SCHED_FIFO | SCHED_RR => Ok(1..=99),
        SCHED_OTHER | SCHED_BATCH | SCHED_IDLE => Ok(0..=0),
        _ => Err(Errno::EINVAL),
    }
}

fn set_policy(call: &mut Call<'_>, id: u64, policy: Option<i32>, priority: i32) -> Result<(), Errno> {
    let may_rise = call.need(Capability::Schedule);
    let own = of(call, id)?;
    let policy = policy.unwrap_or(own.policy);
    if !priorities(policy & !SCHED_RESET_ON_FORK)?.contains(&priority) {
        return Err(Errno::EINVAL);
    }
    if priority > own.priority {
        may_rise?;
    }
    (own.policy, own.priority) = (policy, priority);
    Ok(())
}

/// The threads that `getpriority` and `setpriority` mean.
fn meant(call: &Call<'_>, kind: u32, id: Id) -> Result<Vec<Id>, Errno> {
    let tasks = &call.os.tasks;
    let key = |thread: Id| match kind {
        libc::PRIO_PROCESS => Ok(thread),
        libc::PRIO_PGRP => Ok(tasks.process_of(thread).family.group),
        libc::PRIO_USER => Ok(tasks.process_of(thread).credentials.users[0] as Id),
        _ => Err(Errno::EINVAL),
    };
    let wanted = key(call.thread).map(|own| if id == 0 { own } else { id })?;
    let threads: Vec<Id> =
        tasks.threads.keys().copied().filter(|&thread| key(thread) == Ok(wanted)).collect();
    if threads.is_empty() { Err(Errno::ESRCH) } else { Ok(threads) }
}

fn set_nice(call: &mut Call<'_>, kind: u32, id: Id, nice: i32) -> Result<(), Errno> {
    let (nice, may_rise) = (nice.clamp(-20, 19), call.credentials().has(Capability::Schedule));
    for id in meant(call, kind, id)? {
        let own = &mut call.os.tasks.thread_mut(id).scheduling;
        own.nice = Some(nice).filter(|&nice| nice >= own.nice || may_rise).ok_or(Errno::EACCES)?;
    }
    Ok(())
}
