//! Creates threads and processes, and executes programs.

use std::ffi::CString;

use libc::{CLONE_FILES, CLONE_FS, CLONE_SIGHAND, CLONE_THREAD, CLONE_VFORK, CLONE_VM, SIGCHLD};
use nix::errno::Errno;
use stormglass_tracer::arch::CloneArguments;

use super::call::{Call, HERE, only};
use super::{Abort, Arguments, Outcome, Wait, constants, limits};
use crate::clock::Base;
use crate::descriptors::Object;
use crate::tasks::{self, Family, Id, Process, Thread};

/// What threads share, and processes do not.
const SHARED: i32 = CLONE_THREAD | CLONE_SIGHAND | CLONE_FILES | CLONE_FS;
/// The other flags that are supported. The lowest byte is a signal.
const OTHERS: i32 = 0xff
    | CLONE_VM
    | CLONE_VFORK
    | libc::CLONE_PIDFD
    | libc::CLONE_SETTLS
    | libc::CLONE_SYSVSEM
    | libc::CLONE_DETACHED
    | libc::CLONE_PARENT_SETTID
    | libc::CLONE_CHILD_SETTID
    | libc::CLONE_CHILD_CLEARTID;

/// The flag of `clone3` with which the child has no handlers of signals.
const CLEAR_HANDLERS: u64 = 1 << 32;

/// The limits of one argument, and of all together.
const LONGEST_STRING: usize = 128 << 10;
const LONGEST_LIST: usize = 2 << 20;

pub(super) fn sys_clone(call: &mut Call<'_>, [flags, _, descriptor_at, ..]: Arguments) -> Outcome {
    clone(
        call,
        &CloneArguments { flags: flags & u64::from(u32::MAX), ..call.arguments.into() },
        descriptor_at,
    )
}

pub(super) fn sys_clone3(call: &mut Call<'_>, [args, size, ..]: Arguments) -> Outcome {
    if size < 64 {
        return Err(Errno::EINVAL.into());
    }
    let [flags, descriptor_at, child_id, parent_id, signal, stack, len, thread_pointer] =
        call.memory.words(args)?;
    if flags >> 32 & !(CLEAR_HANDLERS >> 32) != 0 {
        return call.refuse("clone3 with CLONE_INTO_CGROUP", Errno::EINVAL);
    }
    let (flags, stack) = (flags | signal & 0xff, stack.wrapping_add(len));
    clone(call, &CloneArguments { flags, stack, parent_id, child_id, thread_pointer }, descriptor_at)
}

pub(super) fn sys_fork(call: &mut Call<'_>, _: Arguments) -> Outcome {
    clone(call, &with_flags(SIGCHLD), 0)
}

pub(super) fn sys_vfork(call: &mut Call<'_>, _: Arguments) -> Outcome {
    clone(call, &with_flags(SIGCHLD | CLONE_VM | CLONE_VFORK), 0)
}

pub(super) fn sys_execve(call: &mut Call<'_>, [path, argv, envp, ..]: Arguments) -> Outcome {
    exec(call, HERE, path, [argv, envp], 0)
}

pub(super) fn sys_execveat(call: &mut Call<'_>, [dirfd, path, argv, envp, flags, _]: Arguments) -> Outcome {
    exec(call, dirfd, path, [argv, envp], only(flags, libc::AT_EMPTY_PATH | libc::AT_SYMLINK_NOFOLLOW)?)
}

fn with_flags(flags: i32) -> CloneArguments {
    CloneArguments { flags: flags as u64, ..CloneArguments::default() }
}

/// With `CLONE_PIDFD`, the descriptor is written to `descriptor_at`.
fn clone(call: &mut Call<'_>, arguments: &CloneArguments, descriptor_at: u64) -> Outcome {
    if call.progress.is_repeated {
        return Ok(call.progress.done);
    }
    let flags = arguments.flags as i32;
    let (has, is_thread) = (|flag: i32| flags & flag != 0, flags & (SHARED | CLONE_VM) == SHARED | CLONE_VM);
    if flags & !(SHARED | OTHERS) != 0 || has(SHARED) && !is_thread {
        return call.refuse(format!("clone with {}", constants::clone_flags(flags & !OTHERS)), Errno::EINVAL);
    }
    limits::allow_thread(call)?;
    if has(libc::CLONE_PIDFD) {
        call.free_descriptor(0)?;
    }
    if !has(CLONE_VM) {
        crate::coverage::before_fork(call.os, call.thread).map_err(Abort::Failed)?;
    }
    let os = &mut *call.os;
    let (id, caller) = (os.tasks.new_id(), os.tasks.thread_mut(call.thread));
    let mut real = caller.real.duplicate(flags, &os.tracer)?;
    real.registers_mut().start_clone(arguments);
    if has(libc::CLONE_PARENT_SETTID) {
        _ = call.memory.write(arguments.parent_id, &id.to_ne_bytes());
    }
    if has(libc::CLONE_CHILD_SETTID) {
        _ = real.memory().write(arguments.child_id, &id.to_ne_bytes());
    }
    let signals = caller.signals.inherited(!has(CLONE_VM) || has(CLONE_VFORK));
    let mut thread =
        Thread::new(real, if is_thread { call.process } else { id }, signals, caller.name.clone());
    thread.id_address = if has(libc::CLONE_CHILD_CLEARTID) { arguments.child_id } else { 0 };
    (thread.scheduling, thread.sequences) =
        (caller.scheduling, if has(CLONE_VM) { 0 } else { caller.sequences });
    thread.is_early = !os.tasks.has_accepted;
    os.tasks.counts.begun += u64::from(is_thread);
    os.tasks.threads.insert(id, thread);
    if !is_thread {
        copy_process(call, id, flags & 0xff);
        if arguments.flags & CLEAR_HANDLERS != 0 {
            call.os.tasks.process_mut(id).signals.exec();
        }
    }
    if has(libc::CLONE_PIDFD) {
        let descriptor = call.install_object(Object::Process(id), libc::O_CLOEXEC)?;
        _ = call.write_int(descriptor_at, descriptor as i32);
    }
    call.progress.done = id as u64;
    if has(CLONE_VFORK) { Err(Abort::Blocked(Wait::Vfork(id))) } else { Ok(id as u64) }
}

fn copy_process(call: &mut Call<'_>, id: Id, exit_signal: i32) {
    let os = &mut *call.os;
    let parent = os.tasks.process(call.process);
    let child = Process {
        family: Family {
            parent: call.process,
            exit_signal,
            orphan_signal: 0,
            adopts_orphans: false,
            ..parent.family
        },
        program: parent.program.clone(),
        descriptors: parent.descriptors.clone(),
        signals: parent.signals.after_fork(),
        is_stopped: false,
        unreported: None,
        started: os.clock.read(Base::Monotonic),
        time: 0,
        children_time: 0,
        credentials: parent.credentials.clone(),
        settings: parent.settings.clone(),
        ..*parent
    };
    for (_, file) in child.descriptors.iter() {
        os.files.hold(file);
    }
    os.fs.hold(child.root);
    os.fs.hold(child.folder);
    os.fs.hold(child.program.file);
    os.tasks.processes.insert(id, child);
}

fn exec(
    call: &mut Call<'_>,
    folder: u64,
    path: u64,
    [arguments, environment]: [u64; 2],
    flags: i32,
) -> Outcome {
    let inode = call.find_at(folder, path, flags)?.ok_or(Errno::EACCES)?;
    let name = match call.memory.string(path, LONGEST_STRING)? {
        name if folder as i32 == libc::AT_FDCWD || name.starts_with(b"/") => name,
        _ => call.os.fs.path_of(inode),
    };
    let (arguments, environment) = (strings(call, arguments)?, strings(call, environment)?);
    let place = (call.process, call.own_process().folder);
    let loaded = tasks::load(call.os, place, (&name, inode), arguments, &environment)?;
    tasks::replace_program(call.os, call.thread, loaded);
    limits::pass_on(call)?;
    Err(Abort::NoResult)
}

/// Reads a list of strings that ends with a null pointer.
fn strings(call: &Call<'_>, list: u64) -> Result<Vec<CString>, Errno> {
    let (mut strings, mut len) = (Vec::new(), 0);
    while list != 0
        && let [address @ (1..)] = call.memory.words(list + 8 * strings.len() as u64)?
    {
        let string = call.memory.string(address, LONGEST_STRING);
        let string = string.map_err(|errno| if errno == Errno::EFAULT { errno } else { Errno::E2BIG })?;
        len += string.len() + 9;
        strings.push(CString::new(string).ok().filter(|_| len <= LONGEST_LIST).ok_or(Errno::E2BIG)?);
    }
    Ok(strings)
}
