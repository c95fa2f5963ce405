//! The calls of inotify.

use nix::errno::Errno;
use syscalls::Sysno;

use super::call::{Call, HERE, only};
use super::{Abort, Outcome};
use crate::descriptors::Object;
use crate::paths::Follow;

pub(super) fn execute(call: &mut Call<'_>, number: Sysno) -> Outcome {
    let [first, second, third, ..] = call.arguments;
    let instance = |call: &Call<'_>| match call.open(call.file(first)?).object {
        Object::Watcher(instance) => Ok(instance),
        _ => Err(Errno::EINVAL),
    };
    match number {
        Sysno::inotify_init | Sysno::inotify_init1 => {
            let flags = if number == Sysno::inotify_init {
                0
            } else {
                only(first, libc::O_CLOEXEC | libc::O_NONBLOCK)?
            };
            let watcher = Object::Watcher(call.os.fs.watches.open());
            call.install_object(watcher, flags)
        }
        Sysno::inotify_add_watch if third as u32 == 0 => Err(Errno::EINVAL.into()),
        Sysno::inotify_add_watch => {
            let (instance, mask) = (instance(call)?, third as u32);
            let follow = if mask & libc::IN_DONT_FOLLOW == 0 { Follow::Yes } else { Follow::No };
            let ino = call.find(HERE, second, follow)?.existing()?;
            if mask & libc::IN_ONLYDIR != 0 && !call.os.fs.inode(ino).is_folder() {
                return Err(Errno::ENOTDIR.into());
            }
            call.os.fs.allows(ino, libc::R_OK)?;
            Ok(call.os.fs.watches.add(instance, ino, mask)? as u64)
        }
        Sysno::inotify_rm_watch => {
            let instance = instance(call)?;
            Ok(call.os.fs.watches.remove(instance, second as i32).map(|()| 0)?)
        }
        _ => Err(Abort::Unknown),
    }
}
