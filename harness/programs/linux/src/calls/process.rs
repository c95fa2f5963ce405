//! The ids, groups and settings of processes, their end, and waiting for it.

use nix::errno::Errno;

use super::call::{Call, OnSignal, only};
use super::{Abort, Arguments, Outcome, Wait, done, users};
use crate::descriptors::Object;
use crate::interface::Exit;
use crate::tasks::signals::Info;
use crate::tasks::{self, Family, Id};

/// The options that say which kinds of children a wait means. There is only one kind.
const KINDS: i32 = libc::__WALL | libc::__WCLONE | libc::__WNOTHREAD;

/// The settings of `prctl` that are only remembered: the options that set and read each, and its first value.
const SETTINGS: [(i32, i32, u64); 4] = [
    (libc::PR_SET_DUMPABLE, libc::PR_GET_DUMPABLE, 1),
    (libc::PR_SET_TIMERSLACK, libc::PR_GET_TIMERSLACK, 50_000),
    (libc::PR_SET_THP_DISABLE, libc::PR_GET_THP_DISABLE, 0),
    (libc::PR_SET_NO_NEW_PRIVS, libc::PR_GET_NO_NEW_PRIVS, 1),
];

pub(super) fn sys_getpid(call: &mut Call<'_>, _: Arguments) -> Outcome {
    Ok(call.process as u64)
}

pub(super) fn sys_gettid(call: &mut Call<'_>, _: Arguments) -> Outcome {
    Ok(call.thread as u64)
}

pub(super) fn sys_getppid(call: &mut Call<'_>, _: Arguments) -> Outcome {
    Ok(call.own_process().family.parent as u64)
}

pub(super) fn sys_getpgrp(call: &mut Call<'_>, _: Arguments) -> Outcome {
    Ok(call.own_process().family.group as u64)
}

pub(super) fn sys_getpgid(call: &mut Call<'_>, [pid, ..]: Arguments) -> Outcome {
    Ok(family(call, pid as Id)?.group as u64)
}

pub(super) fn sys_getsid(call: &mut Call<'_>, [pid, ..]: Arguments) -> Outcome {
    Ok(family(call, pid as Id)?.session as u64)
}

pub(super) fn sys_setpgid(call: &mut Call<'_>, [pid, group, ..]: Arguments) -> Outcome {
    set_group(call, pid as Id, group as Id)
}

pub(super) fn sys_setsid(call: &mut Call<'_>, _: Arguments) -> Outcome {
    if call.os.tasks.families().any(|(_, it)| it.group == call.process) {
        return Err(Errno::EPERM.into());
    }
    let (id, family) = (call.process, &mut call.own_process().family);
    (family.group, family.session) = (id, id);
    Ok(id as u64)
}

pub(super) fn sys_exit(call: &mut Call<'_>, [status, ..]: Arguments) -> Outcome {
    tasks::end_thread(call.os, call.thread, status as u8);
    Err(Abort::NoResult)
}

pub(super) fn sys_exit_group(call: &mut Call<'_>, [status, ..]: Arguments) -> Outcome {
    tasks::end_process(call.os, call.process, Exit::Status(status as u8));
    Err(Abort::NoResult)
}

pub(super) fn sys_wait4(call: &mut Call<'_>, [pid, status, options, usage, ..]: Arguments) -> Outcome {
    wait_for_status(call, pid as Id, status, options, usage)
}

pub(super) fn sys_waitid(call: &mut Call<'_>, [kind, id, info, options, usage, _]: Arguments) -> Outcome {
    wait_for_info(call, (kind as u32, id as Id), info, options, usage)
}

pub(super) fn sys_pidfd_open(call: &mut Call<'_>, [pid, flags, ..]: Arguments) -> Outcome {
    if pid as Id <= 0 {
        return Err(Errno::EINVAL.into());
    }
    let flags = only(flags, libc::O_NONBLOCK)?;
    family(call, pid as Id)?;
    call.install_object(Object::Process(pid as Id), flags | libc::O_CLOEXEC)
}

pub(super) fn sys_prctl(call: &mut Call<'_>, [option, argument, ..]: Arguments) -> Outcome {
    control(call, option as i32, argument)
}

pub(super) fn sys_arch_prctl(call: &mut Call<'_>, [code, addr, ..]: Arguments) -> Outcome {
    let memory = call.memory;
    done(call.own_thread().real.registers_mut().arch_prctl(code, addr, memory))
}

fn family(call: &Call<'_>, id: Id) -> Result<Family, Errno> {
    let wanted = if id == 0 { call.process } else { id };
    call.os.tasks.families().find(|&(id, _)| id == wanted).map(|(_, family)| family).ok_or(Errno::ESRCH)
}

fn set_group(call: &mut Call<'_>, id: Id, group: Id) -> Outcome {
    let id = if id == 0 { call.process } else { id };
    let group = Some(if group == 0 { id } else { group }).filter(|&group| group > 0).ok_or(Errno::EINVAL)?;
    let (target, session) = (family(call, id)?, call.own_process().family.session);
    if id != call.process && target.parent != call.process {
        return Err(Errno::ESRCH.into());
    }
    let exists =
        group == id || call.os.tasks.families().any(|(_, it)| (it.group, it.session) == (group, session));
    if target.session == id || target.session != session || !exists {
        return Err(Errno::EPERM.into());
    }
    if let Some(process) = call.os.tasks.processes.get_mut(&id) {
        process.family.group = group;
    }
    Ok(0)
}

fn wait_for_status(call: &mut Call<'_>, wanted: Id, status_at: u64, options: u64, usage_at: u64) -> Outcome {
    let options = only(options, libc::WNOHANG | libc::WUNTRACED | libc::WCONTINUED | KINDS)? | libc::WEXITED;
    let wanted = match wanted {
        -1 => (libc::P_ALL, 0),
        ..=0 => (libc::P_PGID, wanted.wrapping_neg()),
        _ => (libc::P_PID, wanted),
    };
    let Some(info) = wait(call, wanted, options)? else { return Ok(0) };
    let status = match info.code {
        libc::CLD_EXITED => (info.value as i32) << 8,
        libc::CLD_STOPPED => (info.value as i32) << 8 | 0x7f,
        libc::CLD_CONTINUED => 0xffff,
        _ => info.value as i32,
    };
    if status_at != 0 {
        call.write_int(status_at, status)?;
    }
    call.write_optional(usage_at, [0; 18]).map(|_| (info.origin as u32).into())
}

fn wait_for_info(
    call: &mut Call<'_>,
    wanted: (u32, Id),
    info_at: u64,
    options: u64,
    usage_at: u64,
) -> Outcome {
    const EVENTS: i32 = libc::WEXITED | libc::WSTOPPED | libc::WCONTINUED;
    let options = only(options, EVENTS | libc::WNOHANG | libc::WNOWAIT | KINDS)?;
    let (wanted, blocks) = match wanted {
        (libc::P_PIDFD, descriptor @ 0..) => {
            let blocks = call.open(call.file(descriptor as u64)?).blocks();
            ((libc::P_PID, process_of(call, descriptor as u64)?), blocks)
        }
        (libc::P_ALL, _) | (libc::P_PID, 1..) | (libc::P_PGID, 0..) if options & EVENTS != 0 => {
            (wanted, true)
        }
        _ => return Err(Errno::EINVAL.into()),
    };
    let info = match wait(call, wanted, if blocks { options } else { options | libc::WNOHANG })? {
        None if options & libc::WNOHANG == 0 => return Err(Errno::EAGAIN.into()),
        info => info.unwrap_or_default(),
    };
    call.write_optional(usage_at, [0; 18])?;
    call.write_optional(info_at, info.words())
}

/// The next event of a child, as `waitid` selects it. `None` if there is none and the call must not wait.
fn wait(call: &mut Call<'_>, (kind, wanted): (u32, Id), options: i32) -> Result<Option<Info>, Abort> {
    let (group, has) =
        (if wanted == 0 { call.own_process().family.group } else { wanted }, |option| options & option != 0);
    let is_meant = |id: Id, family: Family| match kind {
        libc::P_PID => id == wanted,
        libc::P_PGID => family.group == group,
        _ => true,
    };
    let tasks = &mut call.os.tasks;
    let children =
        tasks.families().filter(|&(id, family)| family.parent == call.process && is_meant(id, family));
    let children: Vec<Id> = children.map(|(id, _)| id).collect();
    for &id in &children {
        let info = match (tasks.zombies.get(&id), tasks.processes.get(&id).and_then(|it| it.unreported)) {
            (Some(&(_, exit)), _) if has(libc::WEXITED) => Info::of_exit(libc::SIGCHLD, id, exit),
            (_, Some(libc::SIGCONT)) if has(libc::WCONTINUED) => {
                Info::of_child(libc::SIGCHLD, libc::CLD_CONTINUED, id, libc::SIGCONT)
            }
            (_, Some(signal)) if signal != libc::SIGCONT && has(libc::WSTOPPED) => {
                Info::of_child(libc::SIGCHLD, libc::CLD_STOPPED, id, signal)
            }
            _ => continue,
        };
        if !has(libc::WNOWAIT) && tasks.zombies.remove(&id).is_none() {
            tasks.process_mut(id).unreported = None;
        }
        return Ok(Some(info));
    }
    match tasks.changes {
        _ if children.is_empty() => Err(Errno::ECHILD.into()),
        _ if has(libc::WNOHANG) => Ok(None),
        changes => call.block(Wait::Children(changes), OnSignal::Restarts).map(|_| None),
    }
}

/// The process of a pidfd.
pub(super) fn process_of(call: &Call<'_>, descriptor: u64) -> Result<Id, Errno> {
    let file = call.open(call.file(descriptor)?);
    match (&file.object, file.inode) {
        (&Object::Process(id), _) => Ok(id),
        (Object::Folder { .. }, Some(inode)) => call
            .os
            .fs
            .path_text(inode)
            .strip_prefix("/proc/")
            .and_then(|id| id.parse().ok())
            .ok_or(Errno::EBADF),
        _ => Err(Errno::EBADF),
    }
}

fn control(call: &mut Call<'_>, option: i32, argument: u64) -> Outcome {
    match option {
        libc::PR_SET_NAME => {
            let name = call
                .memory
                .string(argument, 16)
                .or_else(|_| call.memory.array::<15>(argument).map(Vec::from))?;
            call.own_thread().name = name;
        }
        libc::PR_GET_NAME => {
            let mut name = call.own_thread().name.clone();
            name.resize(16, 0);
            call.memory.write(argument, &name)?;
        }
        libc::PR_SET_PDEATHSIG if argument > 64 => return Err(Errno::EINVAL.into()),
        libc::PR_SET_PDEATHSIG => call.own_process().family.orphan_signal = argument as i32,
        libc::PR_GET_PDEATHSIG => {
            let signal = call.own_process().family.orphan_signal;
            call.write_int(argument, signal)?;
        }
        libc::PR_SET_CHILD_SUBREAPER => call.own_process().family.adopts_orphans = argument != 0,
        libc::PR_GET_CHILD_SUBREAPER => {
            let adopts = call.own_process().family.adopts_orphans;
            call.write_int(argument, adopts.into())?;
        }
        // These only concern what the simulation does not have.
        libc::PR_SET_VMA | libc::PR_SET_PTRACER => {}
        libc::PR_GET_NO_NEW_PRIVS => {
            return Ok(call.own_process().settings.contains_key(&libc::PR_SET_NO_NEW_PRIVS).into());
        }
        _ if SETTINGS.iter().any(|it| it.0 == option) => {
            call.own_process().settings.insert(option, argument);
        }
        _ if let Some((setter, _, first)) = SETTINGS.into_iter().find(|it| it.1 == option) => {
            return Ok(*call.own_process().settings.get(&setter).unwrap_or(&first));
        }
        _ => return users::control(call, option, [argument, call.arguments[2]]),
    }
    Ok(0)
}
