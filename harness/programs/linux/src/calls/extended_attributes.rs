//! The extended attributes of files.

use nix::errno::Errno;

use super::call::{Call, HERE, only};
use super::{Abort, Arguments, Outcome, done};
use crate::fs::Ino;

const LONGEST_NAME: usize = 256;
const LONGEST_VALUE: u64 = 1 << 16;

pub(super) fn sys_getxattr(call: &mut Call<'_>, [path, name, value, size, ..]: Arguments) -> Outcome {
    at_path(call, path, 0).and_then(|inode| get(call, inode, name, (value, size)))
}

pub(super) fn sys_setxattr(call: &mut Call<'_>, [path, name, value, size, flags, _]: Arguments) -> Outcome {
    at_path(call, path, 0).and_then(|inode| set(call, inode, read_name(call, name)?, (value, size), flags))
}

pub(super) fn sys_listxattr(call: &mut Call<'_>, [path, names, size, ..]: Arguments) -> Outcome {
    at_path(call, path, 0).and_then(|inode| list(call, inode, (names, size)))
}

pub(super) fn sys_removexattr(call: &mut Call<'_>, [path, name, ..]: Arguments) -> Outcome {
    at_path(call, path, 0).and_then(|inode| remove(call, inode, name))
}

pub(super) fn sys_lgetxattr(call: &mut Call<'_>, [path, name, value, size, ..]: Arguments) -> Outcome {
    at_path(call, path, libc::AT_SYMLINK_NOFOLLOW).and_then(|inode| get(call, inode, name, (value, size)))
}

pub(super) fn sys_lsetxattr(call: &mut Call<'_>, [path, name, value, size, flags, _]: Arguments) -> Outcome {
    at_path(call, path, libc::AT_SYMLINK_NOFOLLOW)
        .and_then(|inode| set(call, inode, read_name(call, name)?, (value, size), flags))
}

pub(super) fn sys_llistxattr(call: &mut Call<'_>, [path, names, size, ..]: Arguments) -> Outcome {
    at_path(call, path, libc::AT_SYMLINK_NOFOLLOW).and_then(|inode| list(call, inode, (names, size)))
}

pub(super) fn sys_lremovexattr(call: &mut Call<'_>, [path, name, ..]: Arguments) -> Outcome {
    at_path(call, path, libc::AT_SYMLINK_NOFOLLOW).and_then(|inode| remove(call, inode, name))
}

pub(super) fn sys_fgetxattr(call: &mut Call<'_>, [fd, name, value, size, ..]: Arguments) -> Outcome {
    of_descriptor(call, fd).and_then(|inode| get(call, inode, name, (value, size)))
}

pub(super) fn sys_fsetxattr(call: &mut Call<'_>, [fd, name, value, size, flags, _]: Arguments) -> Outcome {
    of_descriptor(call, fd).and_then(|inode| set(call, inode, read_name(call, name)?, (value, size), flags))
}

pub(super) fn sys_flistxattr(call: &mut Call<'_>, [fd, names, size, ..]: Arguments) -> Outcome {
    of_descriptor(call, fd).and_then(|inode| list(call, inode, (names, size)))
}

pub(super) fn sys_fremovexattr(call: &mut Call<'_>, [fd, name, ..]: Arguments) -> Outcome {
    of_descriptor(call, fd).and_then(|inode| remove(call, inode, name))
}

fn at_path(call: &mut Call<'_>, path: u64, flags: i32) -> Result<Ino, Abort> {
    Ok(call.find_at(HERE, path, flags)?.ok_or(Errno::EOPNOTSUPP)?)
}

fn of_descriptor(call: &Call<'_>, fd: u64) -> Result<Ino, Abort> {
    Ok(call.open(call.file(fd)?).inode.ok_or(Errno::EOPNOTSUPP)?)
}

fn read_name(call: &Call<'_>, address: u64) -> Result<Vec<u8>, Errno> {
    call.memory
        .string(address, LONGEST_NAME)
        .map_err(|it| if it == Errno::EFAULT { it } else { Errno::ERANGE })
}

fn get(call: &Call<'_>, inode: Ino, name_at: u64, (address, room): (u64, u64)) -> Outcome {
    give(call, call.os.fs.extended(inode, &read_name(call, name_at)?)?, address, room)
}

fn list(call: &Call<'_>, inode: Ino, (address, room): (u64, u64)) -> Outcome {
    let names: Vec<u8> =
        call.os.fs.extended_names(inode).flat_map(|name| name.iter().copied().chain([0])).collect();
    give(call, &names, address, room)
}

fn remove(call: &mut Call<'_>, inode: Ino, name_at: u64) -> Outcome {
    let name = read_name(call, name_at)?;
    done(call.os.fs.change_extended(inode, (name, None), Some(true)))
}

/// Without any room, only the length is wanted.
fn give(call: &Call<'_>, bytes: &[u8], address: u64, room: u64) -> Outcome {
    match room {
        0 => {}
        _ if room < bytes.len() as u64 => return Err(Errno::ERANGE.into()),
        _ => call.memory.write(address, bytes)?,
    }
    Ok(bytes.len() as u64)
}

fn set(call: &mut Call<'_>, ino: Ino, name: Vec<u8>, (address, len): (u64, u64), flags: u64) -> Outcome {
    let flags = only(flags, libc::XATTR_CREATE | libc::XATTR_REPLACE)?;
    if len > LONGEST_VALUE {
        return Err(Errno::E2BIG.into());
    }
    let must_exist = match flags {
        0 => None,
        libc::XATTR_CREATE => Some(false),
        libc::XATTR_REPLACE => Some(true),
        // No attribute meets both demands.
        _ => Some(!call.os.fs.inode(ino).attributes.extended.contains_key(&name)),
    };
    let mut value = vec![0; len as usize];
    call.memory.read(address, &mut value)?;
    done(call.os.fs.change_extended(ino, (name, Some(value)), must_exist))
}
