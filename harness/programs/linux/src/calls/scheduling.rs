//! The policies, priorities and cores of threads. They are checked and remembered, but only the seed decides which thread runs.

use libc::{SCHED_BATCH, SCHED_FIFO, SCHED_IDLE, SCHED_OTHER, SCHED_RESET_ON_FORK, SCHED_RR};
use nix::errno::Errno;

use super::call::Call;
use super::{Arguments, Outcome, done};
use crate::credentials::Capability;
use crate::tasks::{Id, Scheduling};

/// The size of the first version of `struct sched_attr`.
const ATTRIBUTES: u64 = 48;

pub(super) fn sys_sched_getaffinity(call: &mut Call<'_>, [pid, size, mask, ..]: Arguments) -> Outcome {
    let cores = cores(call);
    if size < 8 || !size.is_multiple_of(8) {
        return Err(Errno::EINVAL.into());
    }
    let allowed = cores & !of(call, pid).map_err(|_| Errno::ESRCH)?.avoided_cores;
    Ok(call.memory.write_words(mask, [allowed]).map(|()| 8)?)
}

pub(super) fn sys_sched_setaffinity(call: &mut Call<'_>, [pid, size, mask, ..]: Arguments) -> Outcome {
    let cores = cores(call);
    let mut wanted = [0; 8];
    call.memory.read(mask, &mut wanted[..size.min(8) as usize])?;
    let own = of(call, pid).map_err(|_| Errno::ESRCH)?;
    done(
        Some(u64::from_le_bytes(wanted) & cores)
            .filter(|&it| it != 0)
            .map(|it| own.avoided_cores = !it)
            .ok_or(Errno::EINVAL),
    )
}

pub(super) fn sys_getcpu(call: &mut Call<'_>, [core_at, node_at, ..]: Arguments) -> Outcome {
    done([core_at, node_at].into_iter().filter(|&at| at != 0).try_for_each(|at| call.write_int(at, 0)))
}

pub(super) fn sys_sched_get_priority_min(_: &mut Call<'_>, [policy, ..]: Arguments) -> Outcome {
    Ok(*priorities(policy as i32)?.start() as u64)
}

pub(super) fn sys_sched_get_priority_max(_: &mut Call<'_>, [policy, ..]: Arguments) -> Outcome {
    Ok(*priorities(policy as i32)?.end() as u64)
}

pub(super) fn sys_sched_getscheduler(call: &mut Call<'_>, [pid, ..]: Arguments) -> Outcome {
    // This is the parent of each command, and has no thread here.
    if pid == 1 {
        return Ok(SCHED_OTHER as u64);
    }
    Ok(of(call, pid)?.policy as u64)
}

pub(super) fn sys_sched_getparam(call: &mut Call<'_>, [pid, param, ..]: Arguments) -> Outcome {
    if param == 0 {
        return Err(Errno::EINVAL.into());
    }
    done(of(call, pid).map(|own| own.priority).and_then(|it| call.write_int(param, it)))
}

pub(super) fn sys_sched_setparam(call: &mut Call<'_>, [pid, param, ..]: Arguments) -> Outcome {
    if param == 0 {
        return Err(Errno::EINVAL.into());
    }
    done(set_policy(call, pid, None, call.read_int(param)?))
}

pub(super) fn sys_sched_setscheduler(call: &mut Call<'_>, [pid, policy, param, ..]: Arguments) -> Outcome {
    if param == 0 {
        return Err(Errno::EINVAL.into());
    }
    done(set_policy(call, pid, Some(policy as i32), call.read_int(param)?))
}

pub(super) fn sys_sched_rr_get_interval(call: &mut Call<'_>, [pid, interval_at, ..]: Arguments) -> Outcome {
    done(of(call, pid).map(drop).and_then(|()| call.memory.write_words(interval_at, [0, 4_000_000])))
}

pub(super) fn sys_sched_getattr(call: &mut Call<'_>, [pid, attr, size, ..]: Arguments) -> Outcome {
    if size < ATTRIBUTES {
        return Err(Errno::EINVAL.into());
    }
    let Scheduling { policy, priority, nice, .. } = *of(call, pid)?;
    let pair = |low: i32, high: i32| u64::from(low as u32) | (high as u64) << 32;
    let words = [pair(ATTRIBUTES as i32, policy & !SCHED_RESET_ON_FORK), 0, pair(nice, priority), 0, 0, 0];
    done(call.memory.write_words(attr, words))
}

pub(super) fn sys_sched_setattr(call: &mut Call<'_>, [pid, attr, ..]: Arguments) -> Outcome {
    let [head, _, both] = call.memory.words(attr)?;
    set_policy(call, pid, Some((head >> 32) as i32), (both >> 32) as i32)?;
    done(set_nice(call, libc::PRIO_PROCESS, pid as Id, both as i32))
}

pub(super) fn sys_getpriority(call: &mut Call<'_>, [which, who, ..]: Arguments) -> Outcome {
    let meant = meant(call, which as u32, who as Id)?;
    Ok((20 - meant.iter().map(|&id| call.os.tasks.thread(id).scheduling.nice).min().unwrap_or(0)) as u64)
}

pub(super) fn sys_setpriority(call: &mut Call<'_>, [which, who, nice, ..]: Arguments) -> Outcome {
    done(set_nice(call, which as u32, who as Id, nice as i32))
}

pub(super) fn sys_ioprio_get(call: &mut Call<'_>, [_, who, ..]: Arguments) -> Outcome {
    Ok(of(call, who)?.io_priority)
}

pub(super) fn sys_ioprio_set(call: &mut Call<'_>, [_, who, priority, ..]: Arguments) -> Outcome {
    done(of(call, who).map(|own| own.io_priority = priority & 0xffff))
}

/// A bit for each core of the machine.
fn cores(call: &Call<'_>) -> u64 {
    u64::MAX >> (64 - call.os.config.cores.clamp(1, 64))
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
