//! The calls of inotify.

use nix::errno::Errno;

use super::call::{Call, HERE, only};
use super::{Arguments, Outcome, done};
use crate::descriptors::Object;
use crate::paths::Follow;

pub(super) fn sys_inotify_init(call: &mut Call<'_>, _: Arguments) -> Outcome {
    sys_inotify_init1(call, [0; 6])
}

pub(super) fn sys_inotify_init1(call: &mut Call<'_>, [flags, ..]: Arguments) -> Outcome {
    let flags = only(flags, libc::O_CLOEXEC | libc::O_NONBLOCK)?;
    let watcher = Object::Watcher(call.os.fs.watches.open());
    call.install_object(watcher, flags)
}

pub(super) fn sys_inotify_add_watch(call: &mut Call<'_>, [fd, path, mask, ..]: Arguments) -> Outcome {
    if mask as u32 == 0 {
        return Err(Errno::EINVAL.into());
    }
    let (instance, mask) = (instance(call, fd)?, mask as u32);
    let follow = if mask & libc::IN_DONT_FOLLOW == 0 { Follow::Yes } else { Follow::No };
    let ino = call.find(HERE, path, follow)?.existing()?;
    if mask & libc::IN_ONLYDIR != 0 && !call.os.fs.inode(ino).is_folder() {
        return Err(Errno::ENOTDIR.into());
    }
    call.os.fs.allows(ino, libc::R_OK)?;
    Ok(call.os.fs.watches.add(instance, ino, mask)? as u64)
}

pub(super) fn sys_inotify_rm_watch(call: &mut Call<'_>, [fd, watch, ..]: Arguments) -> Outcome {
    let instance = instance(call, fd)?;
    done(call.os.fs.watches.remove(instance, watch as i32))
}

fn instance(call: &Call<'_>, fd: u64) -> Result<usize, Errno> {
    match call.open(call.file(fd)?).object {
        Object::Watcher(instance) => Ok(instance),
        _ => Err(Errno::EINVAL),
    }
}
