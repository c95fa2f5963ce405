//! The calls that send, block, handle and await signals.

use nix::errno::Errno;

use super::call::{Call, OnSignal, only};
use super::{Abort, Arguments, Outcome, Wait, done};
use crate::descriptors::Object;
use crate::interface::Exit;
use crate::tasks::namespace::{First, SUPERVISED};
use crate::tasks::signals::{self, Action, Info, Target, UNBLOCKABLE};
use crate::tasks::{self, INIT, Id};

const SMALLEST_STACK: u64 = 2048;

pub(super) fn sys_rt_sigaction(call: &mut Call<'_>, [signal, new, old, size, ..]: Arguments) -> Outcome {
    if size != 8 {
        return Err(Errno::EINVAL.into());
    }
    set_action(call, signal as i32, new, old)
}

pub(super) fn sys_rt_sigprocmask(call: &mut Call<'_>, [how, new, old, size, ..]: Arguments) -> Outcome {
    if size != 8 {
        return Err(Errno::EINVAL.into());
    }
    set_mask(call, how as i32, new, old)
}

pub(super) fn sys_rt_sigtimedwait(
    call: &mut Call<'_>,
    [set, info_at, timeout, size, ..]: Arguments,
) -> Outcome {
    if size != 8 {
        return Err(Errno::EINVAL.into());
    }
    await_signal(call, set, info_at, timeout)
}

pub(super) fn sys_rt_sigreturn(call: &mut Call<'_>, _: Arguments) -> Outcome {
    leave_handler(call)
}

pub(super) fn sys_sigaltstack(call: &mut Call<'_>, [new, old, ..]: Arguments) -> Outcome {
    set_stack(call, new, old)
}

pub(super) fn sys_rt_sigpending(call: &mut Call<'_>, [set_at, ..]: Arguments) -> Outcome {
    let set = signals::pending(&call.os.tasks, call.thread) & call.own_thread().signals.mask;
    done(call.memory.write_words(set_at, [set]))
}

pub(super) fn sys_pause(call: &mut Call<'_>, _: Arguments) -> Outcome {
    call.block(Wait::Time, OnSignal::Fails)
}

pub(super) fn sys_rt_sigsuspend(call: &mut Call<'_>, [mask, size, ..]: Arguments) -> Outcome {
    call.replace_mask(mask, size).map_err(Abort::from).and_then(|()| call.block(Wait::Time, OnSignal::Fails))
}

pub(super) fn sys_signalfd(call: &mut Call<'_>, [fd, mask, size, ..]: Arguments) -> Outcome {
    watch_signals(call, fd, mask, size, 0)
}

pub(super) fn sys_signalfd4(call: &mut Call<'_>, [fd, mask, size, flags, ..]: Arguments) -> Outcome {
    watch_signals(call, fd, mask, size, only(flags, libc::O_CLOEXEC | libc::O_NONBLOCK)?)
}

pub(super) fn sys_kill(call: &mut Call<'_>, [pid, signal, ..]: Arguments) -> Outcome {
    kill(call, pid as Id, own_info(call, signal, libc::SI_USER))
}

pub(super) fn sys_pidfd_send_signal(call: &mut Call<'_>, [fd, signal, info_at, ..]: Arguments) -> Outcome {
    let id = super::process::process_of(call, fd)?;
    kill(
        call,
        id,
        if info_at == 0 { own_info(call, signal, libc::SI_USER) } else { read_info(call, signal, info_at)? },
    )
}

pub(super) fn sys_tkill(call: &mut Call<'_>, [pid, signal, ..]: Arguments) -> Outcome {
    kill_thread(call, None, pid as Id, own_info(call, signal, libc::SI_TKILL))
}

pub(super) fn sys_tgkill(call: &mut Call<'_>, [pid, tid, signal, ..]: Arguments) -> Outcome {
    kill_thread(call, Some(pid as Id), tid as Id, own_info(call, signal, libc::SI_TKILL))
}

pub(super) fn sys_rt_sigqueueinfo(call: &mut Call<'_>, [pid, signal, info_at, ..]: Arguments) -> Outcome {
    kill(call, pid as Id, read_info(call, signal, info_at)?)
}

pub(super) fn sys_rt_tgsigqueueinfo(
    call: &mut Call<'_>,
    [pid, tid, signal, info_at, ..]: Arguments,
) -> Outcome {
    kill_thread(call, Some(pid as Id), tid as Id, read_info(call, signal, info_at)?)
}

/// A signal that the caller sends.
fn own_info(call: &Call<'_>, signal: u64, code: i32) -> Info {
    let origin = call.process as u64 | u64::from(call.credentials().users[0]) << 32;
    Info { signal: signal as i32, code, origin, value: 0 }
}

fn set_action(call: &mut Call<'_>, signal: i32, new: u64, old: u64) -> Outcome {
    if !(1..=64).contains(&signal) || new != 0 && signals::bit(signal) & UNBLOCKABLE != 0 {
        return Err(Errno::EINVAL.into());
    }
    let before = call.own_process().signals.action(signal);
    if new != 0 {
        let [handler, flags, restorer, mask] = call.memory.words(new)?;
        let own = &mut call.own_process().signals;
        own.actions.insert(signal, Action { handler, flags, restorer, mask: mask & !UNBLOCKABLE });
        if own.ignores(signal) {
            signals::discard(&mut call.os.tasks, call.process, signals::bit(signal));
        }
    }
    call.write_optional(old, [before.handler, before.flags, before.restorer, before.mask])
}

fn set_mask(call: &mut Call<'_>, how: i32, new: u64, old: u64) -> Outcome {
    let before = call.own_thread().signals.mask;
    if new != 0 {
        let [set] = call.memory.words(new)?;
        let mask = match how {
            libc::SIG_BLOCK => before | set,
            libc::SIG_UNBLOCK => before & !set,
            libc::SIG_SETMASK => set,
            _ => return Err(Errno::EINVAL.into()),
        };
        call.own_thread().signals.mask = mask & !UNBLOCKABLE;
    }
    call.write_optional(old, [before])
}

fn leave_handler(call: &mut Call<'_>) -> Outcome {
    match call.own_thread().real.leave_handler() {
        Ok(interrupted) => call.own_thread().signals.mask = interrupted.mask & !UNBLOCKABLE,
        Err(_) => tasks::end_process(call.os, call.process, Exit::Signal(libc::SIGSEGV as u8)),
    }
    Err(Abort::NoResult)
}

fn set_stack(call: &mut Call<'_>, new: u64, old: u64) -> Outcome {
    let thread = call.own_thread();
    let before = thread.signals.describe_stack(thread.real.registers().stack_pointer());
    if new != 0 {
        let [start, flags, len] = call.memory.words(new)?;
        call.own_thread().signals.stack = match flags as i32 {
            _ if before[1] as i32 == libc::SS_ONSTACK => return Err(Errno::EPERM.into()),
            libc::SS_DISABLE => None,
            0 | libc::SS_ONSTACK if len < SMALLEST_STACK => return Err(Errno::ENOMEM.into()),
            0 | libc::SS_ONSTACK => Some((start, len)),
            _ => return Err(Errno::EINVAL.into()),
        };
    }
    call.write_optional(old, before)
}

fn await_signal(call: &mut Call<'_>, set: u64, info_at: u64, timeout: u64) -> Outcome {
    let set = call.memory.words::<1>(set)?[0] & !UNBLOCKABLE;
    call.set_timeout(call.span(timeout, 1)?);
    match signals::take(&mut call.os.tasks, call.thread, set) {
        Some(info) => call.write_optional(info_at, info.words()).map(|_| info.signal as u64),
        None if call.has_timed_out() => Err(Errno::EAGAIN.into()),
        None => call.block(Wait::Signals(set), OnSignal::Fails),
    }
}

fn watch_signals(call: &mut Call<'_>, descriptor: u64, set: u64, size: u64, flags: i32) -> Outcome {
    let [set] = if size == 8 { call.memory.words(set)? } else { return Err(Errno::EINVAL.into()) };
    let watcher = Object::Signals(set & !UNBLOCKABLE);
    if descriptor as i32 == -1 {
        return call.install_object(watcher, flags);
    }
    let file = call.file(descriptor)?;
    match &mut call.os.files.get_mut(file).object {
        old @ Object::Signals(_) => *old = watcher,
        _ => return Err(Errno::EINVAL.into()),
    }
    Ok(descriptor)
}

fn read_info(call: &Call<'_>, signal: u64, address: u64) -> Result<Info, Errno> {
    let [_, code, origin, value] = call.memory.words(address)?;
    Ok(Info { signal: signal as i32, code: code as i32, origin, value })
}

fn kill(call: &mut Call<'_>, wanted: Id, info: Info) -> Outcome {
    let own_group = call.own_process().family.group;
    if wanted == INIT && call.os.tasks.first == First::Supervisor {
        let is_passed_on = ![libc::SIGKILL, libc::SIGSTOP, libc::SIGCHLD].contains(&info.signal);
        let info = Info::from_process(if is_passed_on { info.signal } else { 0 }, libc::SI_USER, INIT);
        return send(call, &[Target::Process(SUPERVISED)], info);
    }
    let matching = call.os.tasks.families().filter(|&(id, family)| match wanted {
        0 => family.group == own_group,
        -1 => id != call.process && id != INIT,
        ..0 => family.group == wanted.wrapping_neg(),
        _ => id == wanted,
    });
    let targets: Vec<Target> = matching.map(|(id, _)| Target::Process(id)).collect();
    send(call, &targets, info)
}

fn kill_thread(call: &mut Call<'_>, process: Option<Id>, id: Id, info: Info) -> Outcome {
    if id <= 0 || process.is_some_and(|process| process <= 0) {
        return Err(Errno::EINVAL.into());
    }
    let thread =
        call.os.tasks.threads.get(&id).filter(|thread| process.is_none_or(|it| it == thread.process));
    send(call, thread.map(|_| Target::Thread(id)).as_slice(), info)
}

fn send(call: &mut Call<'_>, targets: &[Target], info: Info) -> Outcome {
    let may_signal = |target: &&Target| {
        let (tasks, Target::Process(id) | Target::Thread(id)) = (&call.os.tasks, **target);
        let id = tasks.threads.get(&id).map_or(id, |thread| thread.process);
        tasks.processes.get(&id).is_none_or(|other| call.credentials().may_signal(&other.credentials))
    };
    let allowed: Vec<Target> = targets.iter().filter(may_signal).copied().collect();
    match info.signal {
        _ if targets.is_empty() => return Err(Errno::ESRCH.into()),
        0..=64 if allowed.is_empty() => return Err(Errno::EPERM.into()),
        0..=64 => allowed.into_iter().for_each(|target| signals::send(call.os, target, info)),
        _ => return Err(Errno::EINVAL.into()),
    }
    Ok(0)
}
