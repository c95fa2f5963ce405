//! Reads and changes what is known about files: their status, permissions and times.

use libc::{AT_EMPTY_PATH, AT_SYMLINK_NOFOLLOW};
use nix::errno::Errno;
use stormglass_tracer::USER;
use stormglass_tracer::arch::Stat;
use syscalls::Sysno;

use super::call::{Call, HERE, only, span_of};
use super::{Abort, Outcome};
use crate::clock::{MICROSECOND, Nanos, SECOND};
use crate::descriptors::{FileId, Object};
use crate::fs::{Ino, Kind, Place};
use crate::proc::Destination;

/// The flags of calls that can also mean their descriptor.
const AT_FLAGS: i32 = AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW | libc::AT_NO_AUTOMOUNT;

pub(super) fn execute(call: &mut Call<'_>, number: Sysno) -> Outcome {
    let [first, second, third, fourth, fifth, _] = call.arguments;
    let done = match number {
        Sysno::fstat => call.memory.write(second, &open_status(call, call.any_file(first)?).encode()),
        Sysno::stat => write_status(call, HERE, first, 0, second),
        Sysno::lstat => write_status(call, HERE, first, AT_SYMLINK_NOFOLLOW, second),
        Sysno::newfstatat => write_status(call, first, second, only(fourth, AT_FLAGS)?, third),
        Sysno::statx => {
            let status = status(call, first, second, only(third, AT_FLAGS | libc::AT_STATX_SYNC_TYPE)?)?;
            call.memory.write_words(fifth, extended_status(&status))
        }
        Sysno::statfs | Sysno::fstatfs => {
            let inode =
                if number == Sysno::statfs { call.find_at(HERE, first, 0)? } else { call.inode_of(first)? };
            call.memory.write_words(second, file_system(inode.map(|inode| call.os.fs.inode(inode).place)))
        }
        Sysno::access => access(call, HERE, first, second, 0),
        Sysno::faccessat => access(call, first, second, third, 0),
        Sysno::faccessat2 => access(call, first, second, third, only(fourth, AT_FLAGS | libc::AT_EACCESS)?),
        Sysno::chmod => {
            call.find_at(HERE, first, 0).and_then(|inode| change(call, inode, Some(second as u32), None))
        }
        Sysno::fchmodat => {
            call.find_at(first, second, 0).and_then(|inode| change(call, inode, Some(third as u32), None))
        }
        Sysno::fchmod => change(call, call.open(call.file(first)?).inode, Some(second as u32), None),
        Sysno::chown => call.find_at(HERE, first, 0).and_then(|_| keep_owner(second, third)),
        Sysno::lchown => {
            call.find_at(HERE, first, AT_SYMLINK_NOFOLLOW).and_then(|_| keep_owner(second, third))
        }
        Sysno::fchown => call.file(first).and_then(|_| keep_owner(second, third)),
        Sysno::fchownat => {
            call.find_at(first, second, only(fifth, AT_FLAGS)?).and_then(|_| keep_owner(third, fourth))
        }
        Sysno::utimensat => {
            let flags = only(fourth, AT_FLAGS)? | if second == 0 { AT_EMPTY_PATH } else { 0 };
            call.find_at(first, second, flags).and_then(|inode| set_times(call, inode, third, 1))
        }
        Sysno::utimes => {
            call.find_at(HERE, first, 0).and_then(|inode| set_times(call, inode, second, MICROSECOND))
        }
        // The file systems have no extended attributes.
        Sysno::getxattr
        | Sysno::lgetxattr
        | Sysno::fgetxattr
        | Sysno::setxattr
        | Sysno::lsetxattr
        | Sysno::fsetxattr => Err(Errno::EOPNOTSUPP),
        Sysno::listxattr | Sysno::llistxattr | Sysno::flistxattr => Ok(()),
        _ => return Err(Abort::Unknown),
    };
    Ok(done.map(|()| 0)?)
}

fn write_status(call: &mut Call<'_>, folder: u64, path: u64, flags: i32, address: u64) -> Result<(), Errno> {
    let status = status(call, folder, path, flags)?;
    call.memory.write(address, &status.encode())
}

fn status(call: &mut Call<'_>, folder: u64, path: u64, flags: i32) -> Result<Stat, Errno> {
    let Some(inode) = call.find_at(folder, path, flags)? else {
        return Ok(open_status(call, call.any_file(folder)?));
    };
    if let (Kind::Proc(entry), 0) = (&call.os.fs.inode(inode).kind, flags & AT_SYMLINK_NOFOLLOW)
        && let Some(Destination::Open(file)) = entry.destination(call.os, call.process)
    {
        return Ok(open_status(call, file));
    }
    Ok(call.os.fs.stat(inode))
}

fn open_status(call: &Call<'_>, id: FileId) -> Stat {
    let (mode, inode) = match (call.open(id).inode, &call.open(id).object) {
        (Some(inode), _) => return call.os.fs.stat(inode),
        (None, Object::Pipe(pipe)) => (libc::S_IFIFO | 0o600, 1 << 20 | *pipe),
        (None, Object::Output(..)) => (libc::S_IFIFO | 0o600, id.0),
        (None, Object::Inet(_) | Object::Unix(_)) => (libc::S_IFSOCK | 0o777, id.0),
        (None, Object::Device(_)) => (libc::S_IFCHR | 0o666, id.0),
        (None, _) => (0o600, id.0),
    };
    Stat {
        device: 9,
        inode: inode as u64 + 1,
        links: 1,
        mode,
        owner: USER,
        times: [call.os.fs.now; 3],
        ..Stat::default()
    }
}

/// The words of `struct statx`.
fn extended_status(status: &Stat) -> [u64; 32] {
    let (mut words, owner) = ([0; 32], u64::from(status.owner));
    words[0] = u64::from(libc::STATX_BASIC_STATS) | 4096 << 32;
    [words[2], words[3]] = [status.links | owner << 32, owner | u64::from(status.mode) << 32];
    [words[4], words[5], words[6]] = [status.inode, status.len, status.blocks()];
    for (index, time) in [8, 14, 12].into_iter().zip(status.times) {
        [words[index], words[index + 1]] = [time.div_euclid(SECOND) as u64, time.rem_euclid(SECOND) as u64];
    }
    [words[16], words[17]] =
        [status.special_device >> 8 | (status.special_device & 0xff) << 32, status.device << 32];
    words
}

/// The words of `struct statfs`: 64 GiB, of which half is free.
fn file_system(place: Option<Place>) -> [u64; 15] {
    let kind = if place == Some(Place::Memory) { libc::TMPFS_MAGIC } else { libc::EXT4_SUPER_MAGIC } as u64;
    let flags = 0x20 | u64::from(place == Some(Place::ReadOnly));
    [kind, 4096, 1 << 24, 1 << 23, 1 << 23, 1 << 22, 1 << 21, 0, 255, 4096, flags, 0, 0, 0, 0]
}

fn access(call: &mut Call<'_>, folder: u64, path: u64, mode: u64, flags: i32) -> Result<(), Errno> {
    let mode = only(mode, libc::R_OK | libc::W_OK | libc::X_OK)?;
    call.find_at(folder, path, flags)?.map_or(Ok(()), |inode| call.os.fs.inode(inode).allows(mode))
}

fn change(
    call: &mut Call<'_>,
    inode: Option<Ino>,
    permissions: Option<u32>,
    modified: Option<Nanos>,
) -> Result<(), Errno> {
    inode.map_or(Ok(()), |inode| call.os.fs.set_attributes(inode, permissions, modified))
}

/// There is only one user and one group.
fn keep_owner(user: u64, group: u64) -> Result<(), Errno> {
    if [user, group].iter().all(|&id| [USER, u32::MAX].contains(&(id as u32))) {
        Ok(())
    } else {
        Err(Errno::EPERM)
    }
}

/// Files have only the time of their last modification.
fn set_times(call: &mut Call<'_>, inode: Option<Ino>, address: u64, unit: Nanos) -> Result<(), Errno> {
    let now = Some(call.os.fs.now);
    let time = |words: [u64; 2]| match words[1] as i64 {
        libc::UTIME_NOW if unit == 1 => Ok(now),
        libc::UTIME_OMIT if unit == 1 => Ok(None),
        _ => span_of(words, unit).map(Some),
    };
    let modified = match address {
        0 => now,
        _ => call.memory.words(address).and_then(|[a, b, c, d]| time([a, b]).and(time([c, d])))?,
    };
    change(call, inode, None, modified)
}
