//! The content of regular files: reads, writes, offsets, lengths and syncs.

use std::ops::Range;

use nix::errno::Errno;
use stormglass_core::disk::{SECTOR, SyncId};

use super::buffers::Buffers;
use super::call::{Call, HERE};
use super::io::CHUNK;
use super::{Abort, Arguments, Outcome, Wait, limits};
use crate::descriptors::{FileId, Object};
use crate::fs::{FileSystem, Ino, Place, Scope};
use crate::interface::Notice;
use crate::paths::Follow;

const PUNCH_HOLE: i32 = libc::FALLOC_FL_PUNCH_HOLE | libc::FALLOC_FL_KEEP_SIZE;

pub(super) fn sys_lseek(call: &mut Call<'_>, [fd, offset, whence, ..]: Arguments) -> Outcome {
    seek(call, call.file(fd)?, offset as i64, whence as i32)
}

pub(super) fn sys_fsync(call: &mut Call<'_>, [fd, ..]: Arguments) -> Outcome {
    sync_file(call, stored_file(call, fd)?, &Scope::ALL)
}

pub(super) fn sys_fdatasync(call: &mut Call<'_>, [fd, ..]: Arguments) -> Outcome {
    sync_file(call, stored_file(call, fd)?, &Scope::DATA)
}

pub(super) fn sys_sync(call: &mut Call<'_>, _: Arguments) -> Outcome {
    sync(call, &FileSystem::begin_all_syncs).or_else(|abort| match abort {
        Abort::Error(_) => Ok(0),
        other => Err(other),
    })
}

pub(super) fn sys_syncfs(call: &mut Call<'_>, [fd, ..]: Arguments) -> Outcome {
    call.file(fd).map_err(Abort::from).and_then(|_| sync(call, &FileSystem::begin_all_syncs))
}

pub(super) fn sys_fadvise64(call: &mut Call<'_>, [fd, ..]: Arguments) -> Outcome {
    // Like `readahead` and `sync_file_range`, which share this handler, it promises nothing.
    Ok(call.open(call.file(fd)?).inode.map(|_| 0).ok_or(Errno::ESPIPE)?)
}

pub(super) fn sys_truncate(call: &mut Call<'_>, [path, length, ..]: Arguments) -> Outcome {
    if (length as i64) < 0 {
        return Err(Errno::EINVAL.into());
    }
    let inode = call.find(HERE, path, Follow::Yes)?.existing()?;
    call.os.fs.allows(inode, libc::W_OK)?;
    set_len(call, inode, length)
}

pub(super) fn sys_ftruncate(call: &mut Call<'_>, [fd, length, ..]: Arguments) -> Outcome {
    if (length as i64) < 0 {
        return Err(Errno::EINVAL.into());
    }
    let file = call.open(call.file(fd)?);
    let inode = file.inode.filter(|_| file.can_write()).ok_or(Errno::EINVAL)?;
    set_len(call, inode, length)
}

pub(super) fn sys_fallocate(call: &mut Call<'_>, [fd, mode, offset, length, ..]: Arguments) -> Outcome {
    allocate(call, call.file(fd)?, mode as i32, offset as i64, length as i64)
}

/// The regular file or the folder of a descriptor.
fn stored_file(call: &Call<'_>, fd: u64) -> Result<FileId, Errno> {
    let id = call.file(fd)?;
    let is_stored = matches!(call.open(id).object, Object::File { .. } | Object::Folder { .. });
    is_stored.then_some(id).ok_or(Errno::EINVAL)
}

fn set_len(call: &mut Call<'_>, inode: Ino, len: u64) -> Outcome {
    if len > call.os.fs.len(inode) {
        limits::fitting(call, len - 1, 1)?;
    }
    Ok(call.os.fs.set_len(inode, len).map(|()| 0)?)
}

/// Whether a transfer bypasses the cache. Its offset, its addresses and its lengths must then be multiples of a sector.
pub(super) fn is_direct(
    call: &Call<'_>,
    id: FileId,
    buffers: &Buffers,
    offset: Option<u64>,
) -> Result<bool, Errno> {
    let (inode, current) = position(call, id);
    let is_direct = call.open(id).flags & libc::O_DIRECT != 0 && !call.os.fs.is_volatile(inode);
    let is_aligned =
        || offset.unwrap_or(current).is_multiple_of(SECTOR as u64) && buffers.are_aligned(SECTOR as u64);
    if is_direct && !is_aligned() { Err(Errno::EINVAL) } else { Ok(is_direct) }
}

/// The inode and the offset of a regular file.
pub(super) fn position(call: &Call<'_>, id: FileId) -> (Ino, u64) {
    match (call.open(id).inode, &call.open(id).object) {
        (Some(inode), Object::File { offset }) => (inode, *offset),
        (_, other) => unreachable!("{other:?} is no regular file"),
    }
}

pub(super) fn read(call: &mut Call<'_>, id: FileId, buffers: &Buffers, offset: Option<u64>) -> Outcome {
    let (inode, current) = position(call, id);
    let (start, mut done) = (offset.unwrap_or(current), 0);
    // At the end of a file, a direct read need not be aligned.
    let is_direct = start < call.os.fs.len(inode) && is_direct(call, id, buffers, offset)?;
    let read = if is_direct { FileSystem::read_direct } else { FileSystem::read };
    while done < buffers.len() {
        let read = read(&mut call.os.fs, inode, start + done as u64, CHUNK.min(buffers.len() - done));
        read.iter().for_each(|bytes| call.show(bytes));
        match read.and_then(|bytes| buffers.write(call.memory, done, &bytes).map(|()| bytes.len())) {
            Err(errno) if done == 0 => return Err(errno.into()),
            Ok(0) | Err(_) => break,
            Ok(len) => done += len,
        }
    }
    if offset.is_none() {
        call.os.files.get_mut(id).object = Object::File { offset: start + done as u64 };
    }
    if done > 0 {
        call.has_transferred = true;
        call.os.fs.note_access(inode);
    }
    Ok(done as u64)
}

/// `flags` are those of `pwritev2`.
pub(super) fn write(
    call: &mut Call<'_>,
    id: FileId,
    buffers: &Buffers,
    offset: Option<u64>,
    flags: i32,
) -> Outcome {
    let mut end = 0;
    if !call.progress.is_repeated {
        is_direct(call, id, buffers, offset)?;
        (call.progress.done, end) = write_buffers(call, id, buffers, offset, flags)?;
    }
    finish_write(call, id, end, flags)
}

/// Returns how many bytes it has written, and their end in the file.
pub(super) fn write_buffers(
    call: &mut Call<'_>,
    id: FileId,
    buffers: &Buffers,
    offset: Option<u64>,
    flags: i32,
) -> Result<(u64, u64), Abort> {
    let (mut done, mut end) = (0, 0);
    while done < buffers.len() {
        let len = CHUNK.min(buffers.len() - done);
        let bytes = buffers.read(call.memory, done, len);
        let written = match bytes
            .and_then(|bytes| write_bytes(call, id, &bytes, offset.map(|it| it + done as u64), flags))
        {
            Ok(written) => written,
            Err(errno) if done == 0 => return Err(errno.into()),
            Err(_) => break,
        };
        (done, end) = (done + (written.end - written.start) as usize, written.end);
        call.os.check_limits().map_err(Abort::Failed)?;
        if written.end - written.start < len as u64 {
            break;
        }
    }
    Ok((done as u64, end))
}

/// What must be durable before a write of `len` bytes up to `end` returns. `None` for an ordinary one.
pub(super) fn scope_of_write(
    call: &Call<'_>,
    id: FileId,
    (len, end): (u64, u64),
    flags: i32,
) -> Option<Scope> {
    let open = call.open(id).flags;
    let has_attributes = open & libc::O_SYNC == libc::O_SYNC || flags & libc::RWF_SYNC != 0;
    let is_synced = has_attributes || open & libc::O_DSYNC != 0 || flags & libc::RWF_DSYNC != 0;
    (is_synced && len > 0).then(|| Scope { bytes: Some(end.saturating_sub(len)..end), has_attributes })
}

/// Returns the number of bytes that the call has written up to `end`, after their sync if the file demands one.
pub(super) fn finish_write(call: &mut Call<'_>, id: FileId, end: u64, flags: i32) -> Outcome {
    if let Some(scope) = scope_of_write(call, id, (call.progress.done, end), flags) {
        sync_file(call, id, &scope)?;
    }
    Ok(call.progress.done)
}

/// Writes at an offset, or at that of the open file. As in Linux, `O_APPEND` and `RWF_APPEND` override both. Returns what has fitted.
pub(super) fn write_bytes(
    call: &mut Call<'_>,
    id: FileId,
    bytes: &[u8],
    offset: Option<u64>,
    flags: i32,
) -> Result<Range<u64>, Errno> {
    let (inode, current) = position(call, id);
    if super::open::name_thread(call, inode, bytes)? {
        return Ok(current..current + bytes.len() as u64);
    }
    let appends = call.open(id).flags & libc::O_APPEND != 0 || flags & libc::RWF_APPEND != 0;
    let start = if appends { call.os.fs.len(inode) } else { offset.unwrap_or(current) };
    if crate::network_files::write_sysctl(call.os, inode, start, bytes)? {
        let end = start + bytes.len() as u64;
        call.os.files.get_mut(id).object = Object::File { offset: end };
        return Ok(start..end);
    }
    let allowed = limits::fitting(call, start, bytes.len() as u64)? as usize;
    let is_observed = call.open(id).is_log || call.open(id).has_assertions;
    let written =
        super::logs::change(call, is_observed, |fs| fs.write_some(inode, start, &bytes[..allowed]))?;
    let bytes = &bytes[..written];
    if is_observed {
        super::logs::note_spared(call, inode);
    }
    call.os.report.digest_bytes(bytes);
    call.show_data(bytes);
    if call.open(id).is_log {
        super::logs::note_write(call, inode, start, bytes);
    }
    if call.open(id).has_assertions {
        call.os.report.notices.push(Notice::Asserted(call.process, bytes.to_vec()));
    }
    if offset.is_none() {
        call.os.files.get_mut(id).object = Object::File { offset: start + bytes.len() as u64 };
    }
    Ok(start..start + bytes.len() as u64)
}

/// Syncs an open file or folder. That also fails if an earlier sync of it has, of which this descriptor has not heard.
fn sync_file(call: &mut Call<'_>, id: FileId, scope: &Scope) -> Outcome {
    let inode = call.open(id).inode.ok_or(Errno::EINVAL)?;
    let fs = &call.os.fs;
    // Such a file is of no use after a reboot.
    let is_lock = || [".lock", ".pid"].iter().any(|end| fs.path_text(inode).ends_with(end));
    if call.os.config.has_disk
        && fs.inode(inode).place == Place::Memory
        && fs.inode(inode).links > 0
        && !is_lock()
    {
        let folder = Some(fs.volume_of(inode))
            .filter(|&root| root != crate::fs::ROOT)
            .unwrap_or_else(|| fs.top_folder(inode));
        let notice = if crate::fs::is_shared(inode) { Notice::SyncedShared } else { Notice::SyncedMemory };
        call.os.report.tell_once(fs.path_text(folder), notice);
    } else if let Some(path) = fs.anonymous_volume_of(inode) {
        call.os.report.tell_once(format!("the anonymous volume {path}"), Notice::SyncedAnonymous);
    } else if fs.is_in_container(inode) && !is_lock() {
        call.os.report.tell_once(fs.path_text(fs.top_folder(inode)), Notice::SyncedLayer);
    }
    call.hold(id);
    let outcome = sync(call, &|fs| fs.begin_sync(inode, scope));
    if let Ok(_) | Err(Abort::Error(_)) = outcome {
        call.os.fs.report_failures(inode, &mut call.os.files.get_mut(id).seen_failures)?;
    }
    outcome
}

/// Begins syncs, and waits for their end.
pub(super) fn sync(
    call: &mut Call<'_>,
    begin: &dyn Fn(&mut FileSystem) -> Result<Vec<SyncId>, Errno>,
) -> Outcome {
    if !call.progress.is_repeated {
        call.progress.syncs = begin(&mut call.os.fs)?;
    }
    if !call.os.fs.have_ended(&call.progress.syncs) {
        return Err(Abort::Blocked(Wait::Syncs(call.progress.syncs.clone())));
    }
    Ok(call.os.fs.take_result(&call.progress.syncs).map(|()| 0)?)
}

fn seek(call: &mut Call<'_>, id: FileId, distance: i64, whence: i32) -> Outcome {
    let len = call.open(id).inode.map_or(0, |inode| call.os.fs.len(inode)) as i64;
    let offset = match &mut call.os.files.get_mut(id).object {
        Object::File { offset } | Object::Folder { offset, .. } => offset,
        Object::Pipe(_) | Object::Output(..) | Object::Inet(_) | Object::Unix(_) | Object::Terminal(..) => {
            return Err(Errno::ESPIPE.into());
        }
        _ => return Ok(0),
    };
    let target = match whence {
        libc::SEEK_SET => Some(distance),
        libc::SEEK_CUR => distance.checked_add(*offset as i64),
        libc::SEEK_END => distance.checked_add(len),
        // A file system may report holes as data.
        libc::SEEK_DATA | libc::SEEK_HOLE if !(0..len).contains(&distance) => return Err(Errno::ENXIO.into()),
        libc::SEEK_DATA => Some(distance),
        libc::SEEK_HOLE => Some(len),
        _ => None,
    };
    *offset = target.filter(|&target| target >= 0).ok_or(Errno::EINVAL)? as u64;
    Ok(*offset)
}

fn allocate(call: &mut Call<'_>, id: FileId, mode: i32, start: i64, len: i64) -> Outcome {
    let inode = match call.open(id).object {
        _ if start < 0 || len <= 0 => return Err(Errno::EINVAL.into()),
        _ if !call.open(id).can_write() => return Err(Errno::EBADF.into()),
        Object::File { .. } => position(call, id).0,
        Object::Pipe(_) | Object::Output(..) => return Err(Errno::ESPIPE.into()),
        _ => return Err(Errno::ENODEV.into()),
    };
    let end = start.checked_add(len).ok_or(Errno::EFBIG)? as u64;
    match mode {
        0 if end > call.os.fs.len(inode) => drop(set_len(call, inode, end)?),
        0 | libc::FALLOC_FL_KEEP_SIZE => {}
        PUNCH_HOLE => return Ok(call.os.fs.clear(inode, start as u64..end).map(|()| 0)?),
        _ if mode & !libc::FALLOC_FL_KEEP_SIZE == libc::FALLOC_FL_ZERO_RANGE => {
            call.os.fs.clear(inode, start as u64..end)?;
            return allocate(call, id, mode & libc::FALLOC_FL_KEEP_SIZE, start, len);
        }
        _ => return call.refuse(format!("fallocate with the mode {mode:#x}"), Errno::EOPNOTSUPP),
    }
    Ok(call.os.fs.reserve(inode, start as u64..end).map(|()| 0)?)
}
