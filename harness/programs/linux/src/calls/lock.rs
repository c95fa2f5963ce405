//! Locks of whole files and of ranges of bytes.

use nix::errno::Errno;

use super::call::{Call, OnSignal};
use super::{Arguments, Outcome, Pending, Wait};
use crate::descriptors::{FileId, Object};
use crate::fs::{Lock, Owner};
use crate::tasks::{State, Thread};

pub(super) fn sys_flock(call: &mut Call<'_>, [fd, operation, ..]: Arguments) -> Outcome {
    lock_file(call, call.file(fd)?, operation as i32)
}

fn lock_file(call: &mut Call<'_>, id: FileId, operation: i32) -> Outcome {
    let kind = operation & !libc::LOCK_NB;
    if ![libc::LOCK_SH, libc::LOCK_EX, libc::LOCK_UN].contains(&kind) {
        return Err(Errno::EINVAL.into());
    }
    let Some(file) = call.open(id).inode else { return Ok(0) };
    // As in Linux, a conversion first gives up the old lock.
    call.os.fs.locks.release_all(file, Owner::WholeFile(id));
    if kind == libc::LOCK_UN {
        return Ok(0);
    }
    let lock =
        Lock { file, owner: Owner::WholeFile(id), bytes: 0..u64::MAX, is_exclusive: kind == libc::LOCK_EX };
    acquire(call, id, lock, operation & libc::LOCK_NB == 0)
}

/// The commands of `fcntl` for locks.
pub(super) fn lock_bytes(call: &mut Call<'_>, id: FileId, command: i32, address: u64) -> Outcome {
    let [kind_and_whence, start, len, process] = call.memory.words(address)?;
    let (kind, whence) = (i32::from(kind_and_whence as i16), i32::from((kind_and_whence >> 16) as i16));
    let open = call.open(id);
    let file = open.inode.ok_or(Errno::EINVAL)?;
    let base = match (whence, &open.object) {
        (libc::SEEK_CUR, Object::File { offset }) => *offset,
        (libc::SEEK_SET | libc::SEEK_CUR, _) => 0,
        (libc::SEEK_END, _) => call.os.fs.len(file),
        _ => return Err(Errno::EINVAL.into()),
    };
    let start = (base as i64).checked_add(start as i64).ok_or(Errno::EOVERFLOW)?;
    let first =
        start.checked_add((len as i64).min(0)).filter(|&first| first >= 0).ok_or(Errno::EINVAL)? as u64;
    let bytes = first..if len == 0 { u64::MAX } else { first + (len as i64).unsigned_abs() };
    let owner = match command {
        libc::F_GETLK | libc::F_SETLK | libc::F_SETLKW => Owner::Process(call.process),
        _ if process as i32 != 0 => return Err(Errno::EINVAL.into()),
        _ => Owner::File(id),
    };
    let lock = Lock { file, owner, bytes, is_exclusive: kind == libc::F_WRLCK };
    match (command, kind) {
        (libc::F_GETLK | libc::F_OFD_GETLK, libc::F_RDLCK | libc::F_WRLCK) => {
            describe_conflict(call, &lock, address)
        }
        (libc::F_GETLK | libc::F_OFD_GETLK, _) => Err(Errno::EINVAL.into()),
        (_, libc::F_UNLCK) => {
            call.os.fs.locks.release(file, owner, &lock.bytes);
            Ok(0)
        }
        (_, libc::F_RDLCK) if !open.can_read() => Err(Errno::EBADF.into()),
        (_, libc::F_WRLCK) if !open.can_write() => Err(Errno::EBADF.into()),
        (_, libc::F_RDLCK | libc::F_WRLCK) => {
            acquire(call, id, lock, [libc::F_SETLKW, libc::F_OFD_SETLKW].contains(&command))
        }
        _ => Err(Errno::EINVAL.into()),
    }
}

fn describe_conflict(call: &mut Call<'_>, wanted: &Lock, address: u64) -> Outcome {
    let Some(Lock { owner, bytes, is_exclusive, .. }) = call.os.fs.locks.conflict(wanted) else {
        return Ok(call.memory.write(address, &(libc::F_UNLCK as i16).to_ne_bytes()).map(|()| 0)?);
    };
    let kind = if *is_exclusive { libc::F_WRLCK } else { libc::F_RDLCK };
    let len = if bytes.end == u64::MAX { 0 } else { bytes.end - bytes.start };
    let process = if let Owner::Process(id) = owner { *id } else { -1 };
    Ok(call
        .memory
        .write_words(address, [kind as u64, bytes.start, len, (process as u32).into()])
        .map(|()| 0)?)
}

fn acquire(call: &mut Call<'_>, id: FileId, lock: Lock, waits: bool) -> Outcome {
    match call.os.fs.locks.conflict(&lock) {
        None => call.os.fs.locks.grant(lock),
        Some(_) if !waits => return Err(Errno::EAGAIN.into()),
        Some(_) if call.os.fs.locks.would_deadlock(&lock, &awaited_locks(call)) => {
            return Err(Errno::EDEADLK.into());
        }
        Some(_) => {
            call.hold(id);
            return call.block(Wait::Lock(lock), OnSignal::Restarts);
        }
    }
    Ok(0)
}

fn awaited_locks<'c>(call: &'c Call<'_>) -> Vec<&'c Lock> {
    let awaited = |thread: &'c Thread| match &thread.state {
        State::Calling(Pending { wait: Some(Wait::Lock(lock)), .. }) => Some(lock),
        _ => None,
    };
    call.os.tasks.threads.values().filter_map(awaited).collect()
}
