//! Reads and changes what is known about files: their status, permissions and times.

use std::rc::Rc;

use libc::{AT_EMPTY_PATH, AT_SYMLINK_NOFOLLOW};
use nix::errno::Errno;
use stormglass_tracer::arch::Stat;

use super::call::{Call, HERE, only, span_of};
use super::{Arguments, Outcome, done};
use crate::clock::{MICROSECOND, Nanos, SECOND};
use crate::descriptors::{FileId, Object};
use crate::fs::{Change, Device, Ino, Kind, PAGE, Place};
use crate::proc::Destination;

/// The flags of calls that can also mean their descriptor.
const AT_FLAGS: i32 = AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW | libc::AT_NO_AUTOMOUNT;

pub(super) fn sys_fstat(call: &mut Call<'_>, [fd, buf, ..]: Arguments) -> Outcome {
    done(call.memory.write(buf, &encode(open_status(call, call.any_file(fd)?))))
}

pub(super) fn sys_stat(call: &mut Call<'_>, [path, buf, ..]: Arguments) -> Outcome {
    done(write_status(call, HERE, path, 0, buf))
}

pub(super) fn sys_lstat(call: &mut Call<'_>, [path, buf, ..]: Arguments) -> Outcome {
    done(write_status(call, HERE, path, AT_SYMLINK_NOFOLLOW, buf))
}

pub(super) fn sys_newfstatat(call: &mut Call<'_>, [dirfd, path, buf, flags, ..]: Arguments) -> Outcome {
    done(write_status(call, dirfd, path, only(flags, AT_FLAGS)?, buf))
}

pub(super) fn sys_statx(call: &mut Call<'_>, [dirfd, path, flags, _, buf, _]: Arguments) -> Outcome {
    let status = status(call, dirfd, path, only(flags, AT_FLAGS | libc::AT_STATX_SYNC_TYPE)?)?;
    done(call.memory.write_words(buf, extended_status(status)))
}

pub(super) fn sys_statfs(call: &mut Call<'_>, [path, buf, ..]: Arguments) -> Outcome {
    let words = call.find_at(HERE, path, 0).map(|inode| file_system(call, inode))?;
    done(call.memory.write_words(buf, words))
}

pub(super) fn sys_fstatfs(call: &mut Call<'_>, [fd, buf, ..]: Arguments) -> Outcome {
    let words = call.inode_of(fd).map(|inode| file_system(call, inode))?;
    done(call.memory.write_words(buf, words))
}

pub(super) fn sys_access(call: &mut Call<'_>, [path, mode, ..]: Arguments) -> Outcome {
    done(access(call, HERE, path, mode, 0))
}

pub(super) fn sys_faccessat(call: &mut Call<'_>, [dirfd, path, mode, ..]: Arguments) -> Outcome {
    done(access(call, dirfd, path, mode, 0))
}

pub(super) fn sys_faccessat2(call: &mut Call<'_>, [dirfd, path, mode, flags, ..]: Arguments) -> Outcome {
    done(access(call, dirfd, path, mode, only(flags, AT_FLAGS | libc::AT_EACCESS)?))
}

pub(super) fn sys_chmod(call: &mut Call<'_>, [path, mode, ..]: Arguments) -> Outcome {
    done(change_at(call, (HERE, path, 0), Change::Permissions(mode as u32)))
}

pub(super) fn sys_fchmodat(call: &mut Call<'_>, [dirfd, path, mode, ..]: Arguments) -> Outcome {
    done(change_at(call, (dirfd, path, 0), Change::Permissions(mode as u32)))
}

pub(super) fn sys_fchmodat2(call: &mut Call<'_>, [dirfd, path, mode, flags, ..]: Arguments) -> Outcome {
    done(match call.find_at(dirfd, path, only(flags, AT_FLAGS)?)? {
        Some(link) if call.os.fs.inode(link).file_type() == libc::S_IFLNK => Err(Errno::EOPNOTSUPP),
        inode => change(call, inode, Change::Permissions(mode as u32)),
    })
}

pub(super) fn sys_fchmod(call: &mut Call<'_>, [fd, mode, ..]: Arguments) -> Outcome {
    done(change(call, call.open(call.file(fd)?).inode, Change::Permissions(mode as u32)))
}

pub(super) fn sys_chown(call: &mut Call<'_>, [path, owner, group, ..]: Arguments) -> Outcome {
    done(change_at(call, (HERE, path, 0), owners(owner, group)))
}

pub(super) fn sys_lchown(call: &mut Call<'_>, [path, owner, group, ..]: Arguments) -> Outcome {
    done(change_at(call, (HERE, path, AT_SYMLINK_NOFOLLOW), owners(owner, group)))
}

pub(super) fn sys_fchown(call: &mut Call<'_>, [fd, owner, group, ..]: Arguments) -> Outcome {
    done(change(call, call.open(call.file(fd)?).inode, owners(owner, group)))
}

pub(super) fn sys_fchownat(call: &mut Call<'_>, [dirfd, path, owner, group, flags, _]: Arguments) -> Outcome {
    done(change_at(call, (dirfd, path, only(flags, AT_FLAGS)?), owners(owner, group)))
}

pub(super) fn sys_utimensat(call: &mut Call<'_>, [dirfd, path, times, flags, ..]: Arguments) -> Outcome {
    let flags = only(flags, AT_FLAGS)? | if path == 0 { AT_EMPTY_PATH } else { 0 };
    done(call.find_at(dirfd, path, flags).and_then(|inode| set_times(call, inode, times, 1)))
}

pub(super) fn sys_utimes(call: &mut Call<'_>, [path, times, ..]: Arguments) -> Outcome {
    done(call.find_at(HERE, path, 0).and_then(|inode| set_times(call, inode, times, MICROSECOND)))
}

pub(super) fn sys_futimesat(call: &mut Call<'_>, [dirfd, path, times, ..]: Arguments) -> Outcome {
    done(call.find_at(dirfd, path, 0).and_then(|inode| set_times(call, inode, times, MICROSECOND)))
}

pub(super) fn sys_utime(call: &mut Call<'_>, [path, times_at, ..]: Arguments) -> Outcome {
    let now = call.os.fs.now;
    let times = if times_at == 0 {
        [now; 2]
    } else {
        call.memory.words(times_at)?.map(|it| (it as Nanos).saturating_mul(SECOND))
    };
    done(change_at(call, (HERE, path, 0), Change::Times(times.map(Some))))
}

fn write_status(call: &mut Call<'_>, folder: u64, path: u64, flags: i32, address: u64) -> Result<(), Errno> {
    let status = status(call, folder, path, flags)?;
    call.memory.write(address, &encode(status))
}

/// What `stat` tells, with the group of the file.
type Status = (Stat, u32);

fn encode((status, group): Status) -> Vec<u8> {
    status.encode_with_group(group)
}

fn status_of(call: &Call<'_>, inode: Ino) -> Status {
    (call.os.fs.stat(inode), call.os.fs.inode(inode).attributes.owners.group)
}

fn status(call: &mut Call<'_>, folder: u64, path: u64, flags: i32) -> Result<Status, Errno> {
    let Some(inode) = call.find_at(folder, path, flags)? else {
        return Ok(open_status(call, call.any_file(folder)?));
    };
    if let (Kind::Proc(entry), 0) = (&call.os.fs.inode(inode).kind, flags & AT_SYMLINK_NOFOLLOW)
        && let Some(Destination::Open(file)) = entry.destination(call.os, call.process)
    {
        return Ok(open_status(call, file));
    }
    Ok(status_of(call, inode))
}

fn open_status(call: &Call<'_>, id: FileId) -> Status {
    let (mode, inode) = match (call.open(id).inode, &call.open(id).object) {
        (Some(inode), _) => return status_of(call, inode),
        (None, Object::Pipe(pipe)) => (libc::S_IFIFO | 0o600, 1 << 20 | *pipe),
        (None, Object::Output(..)) => (libc::S_IFIFO | 0o600, id.0),
        (None, Object::Inet(_) | Object::Unix(_)) => (libc::S_IFSOCK | 0o777, id.0),
        (None, Object::Device(_) | Object::Terminal(..)) => (libc::S_IFCHR | 0o666, id.0),
        (None, _) => (0o600, id.0),
    };
    let (owners, times) = (call.credentials().owners(), [call.os.fs.now; 3]);
    let special_device =
        if let Object::Device(device) = call.open(id).object { Device::number(device) } else { 0 };
    let inode = inode as u64 + 1;
    (
        Stat { device: 9, inode, links: 1, mode, owner: owners.user, special_device, len: 0, times },
        owners.group,
    )
}

/// The words of `struct statx`.
fn extended_status((status, group): Status) -> [u64; 32] {
    let (mut words, owner) = ([0; 32], u64::from(status.owner));
    words[0] = u64::from(libc::STATX_BASIC_STATS) | 4096 << 32;
    [words[2], words[3]] = [status.links | owner << 32, u64::from(group) | u64::from(status.mode) << 32];
    [words[4], words[5], words[6]] = [status.inode, status.len, status.blocks()];
    for (index, time) in [8, 14, 12].into_iter().zip(status.times) {
        [words[index], words[index + 1]] = [time.div_euclid(SECOND) as u64, time.rem_euclid(SECOND) as u64];
    }
    [words[16], words[17]] =
        [status.special_device >> 8 | (status.special_device & 0xff) << 32, status.device << 32];
    words
}

/// The words of `struct statfs`: 64 GiB, of which half is free at first.
fn file_system(call: &mut Call<'_>, inode: Option<Ino>) -> [u64; 15] {
    let fs = &mut call.os.fs;
    let (place, path) =
        inode.map_or((Place::Memory, String::new()), |it| (fs.inode(it).place, fs.path_text(it)));
    let kinds = [
        ("/proc", libc::PROC_SUPER_MAGIC),
        ("/sys/fs/cgroup", libc::CGROUP2_SUPER_MAGIC),
        ("/sys", libc::SYSFS_MAGIC),
        ("/dev/pts", libc::DEVPTS_SUPER_MAGIC),
    ];
    let usual = if place == Place::Memory { libc::TMPFS_MAGIC } else { libc::EXT4_SUPER_MAGIC };
    let kind = kinds
        .into_iter()
        .find(|(folder, _)| std::path::Path::new(&path).starts_with(folder))
        .map_or(usual, |it| it.1);
    let is_full = place == Place::Disk && !fs.disk.has_space();
    fs.events.saw_full_disk |= is_full;
    let free = if is_full { 0 } else { (1_u64 << 23).saturating_sub(fs.used() / PAGE) };
    let [blocks, free] =
        inode.and_then(|it| fs.room_around(it)).map_or([1 << 24, free], |it| it.map(|bytes| bytes / PAGE));
    let is_read_only = place == Place::ReadOnly || inode.is_some_and(|it| fs.is_read_only(it));
    let flags = 0x20
        | u64::from(is_read_only)
        | if inode.is_some_and(|it| fs.forbids_code(it)) { libc::ST_NOEXEC } else { 0 };
    [kind as u64, PAGE, blocks, free, free, 1 << 22, 1 << 21, 0, 255, PAGE, flags, 0, 0, 0, 0]
}

fn access(call: &mut Call<'_>, folder: u64, path: u64, mode: u64, flags: i32) -> Result<(), Errno> {
    let mode = only(mode, libc::R_OK | libc::W_OK | libc::X_OK)?;
    if flags & libc::AT_EACCESS == 0 {
        call.os.fs.actor = Rc::new(call.credentials().real());
    }
    call.find_at(folder, path, flags)?.map_or(Ok(()), |inode| call.os.fs.allows(inode, mode))
}

fn change_at(
    call: &mut Call<'_>,
    (folder, path, flags): (u64, u64, i32),
    wanted: Change,
) -> Result<(), Errno> {
    let inode = call.find_at(folder, path, flags)?;
    change(call, inode, wanted)
}

fn change(call: &mut Call<'_>, inode: Option<Ino>, change: Change) -> Result<(), Errno> {
    inode.map_or(Ok(()), |inode| call.os.fs.change(inode, change))
}

fn owners(user: u64, group: u64) -> Change {
    let [user, group] = [user, group].map(|id| Some(id as u32).filter(|&id| id != u32::MAX));
    Change::Owners(user, group)
}

fn set_times(call: &mut Call<'_>, inode: Option<Ino>, address: u64, unit: Nanos) -> Result<(), Errno> {
    let now = Some(call.os.fs.now);
    let time = |seconds: u64, fraction: u64| match fraction as i64 {
        libc::UTIME_NOW if unit == 1 => Ok(now),
        libc::UTIME_OMIT if unit == 1 => Ok(None),
        _ => span_of([0, fraction], unit)
            .map(|it| Some((seconds as Nanos).saturating_mul(SECOND).saturating_add(it))),
    };
    let times = match address {
        0 => [now; 2],
        _ => call.memory.words(address).and_then(|[a, b, c, d]| Ok([time(a, b)?, time(c, d)?]))?,
    };
    change(call, inode, Change::Times(times))
}
